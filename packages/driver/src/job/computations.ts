/** Groups the jobs and events of a library's query or algorithm, by the async context in which they start. */

import { AsyncLocalStorage } from "node:async_hooks";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ComputationInfo } from "@volley/engine/rdd/rdd-context.js";
import { maskSecrets } from "../errors/code-frame.js";
import type { EventBody } from "../observe/events.js";

/** A query's text can hold a large literal, and a line of the event log is limited. */
const TEXT_LENGTH_MAX = 20_000;

const forLog = (text: string) => maskSecrets(text.slice(0, TEXT_LENGTH_MAX));

export class Computations {
  readonly #current = new AsyncLocalStorage<number>();
  readonly #post: (event: EventBody) => void;
  #count = 0;

  constructor(post: (event: EventBody) => void) {
    this.#post = post;
  }

  /** The innermost computation of the async context. */
  get currentId(): number | undefined {
    return this.#current.getStore();
  }

  async run<T>({ library, name, site, text }: ComputationInfo, body: () => Promise<T>): Promise<T> {
    const computationId = this.#count++;
    const described = { library, name, site: String(site), text: text && forLog(text) };
    this.#post({ kind: "computationStart", computationId, parentId: this.currentId, ...described });
    try {
      const result = await this.#current.run(computationId, body);
      this.#post({ kind: "computationEnd", computationId, outcome: "succeeded" });
      return result;
    } catch (error) {
      const outcome = VolleyError.is(error, "CANCELLED") ? "cancelled" : "failed";
      const message = forLog(error instanceof Error ? error.message : String(error));
      this.#post({ kind: "computationEnd", computationId, outcome, message });
      throw error;
    }
  }
}

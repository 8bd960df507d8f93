/** Logs the events of libraries, and groups the jobs of a query or an algorithm by the async context in which they start. */

import { AsyncLocalStorage } from "node:async_hooks";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { checkWarningCode } from "@volley/engine/lib/warning-codes.js";
import type { ComputationInfo, EventServices, LibraryEvent } from "@volley/engine/rdd/rdd-context.js";
import { maskSecrets } from "../errors/code-frame.js";
import type { Driver } from "../runtime/driver.js";

/** A query's text can hold a large literal, and a line of the event log is limited. */
const TEXT_LENGTH_MAX = 20_000;

const forLog = (text: string) => maskSecrets(text.slice(0, TEXT_LENGTH_MAX));

export class LibraryEvents implements EventServices {
  readonly #current = new AsyncLocalStorage<{ computationId: number; isInStream: boolean }>();
  readonly #driver: Pick<Driver, "post" | "warn" | "observers">;
  readonly #describe: () => string | undefined;
  /** One error can pass through several actions, as that of a save's job does. */
  readonly #logged = new WeakSet<object>();
  #count = 0;

  /** `describe` returns the description of the current job group. */
  constructor(driver: Pick<Driver, "post" | "warn" | "observers">, describe: () => string | undefined) {
    this.#describe = describe;
    this.#driver = driver;
  }

  /** The innermost computation of the async context. */
  get computationId(): number | undefined {
    return this.#current.getStore()?.computationId;
  }

  get isInStream(): boolean {
    return this.#current.getStore()?.isInStream === true;
  }

  postEvent(event: LibraryEvent): void {
    const { observers } = this.#driver;
    if (event.kind === "secrets") return observers.log.redactor.hide(event.values);
    if (event.kind === "advice") return observers.advise(event);
    if (event.kind === "warning") {
      checkWarningCode(event.code);
      return this.#driver.warn(event.code, event.message);
    }
    const computationId = event.kind === "log" ? undefined : this.computationId;
    this.#driver.post({ ...event, ...(computationId !== undefined && { computationId }) });
  }

  async runComputation<T>(info: ComputationInfo, body: (isRecorded: boolean) => Promise<T>): Promise<T> {
    const computationId = this.#postStart(info);
    try {
      const isInStream = this.isInStream || info.library === "streaming";
      const result = await this.#current.run(
        { computationId, isInStream },
        body,
        this.#driver.observers.recordsDetails,
      );
      this.#driver.post({ kind: "computationEnd", computationId, outcome: "succeeded" });
      return result;
    } catch (error) {
      this.#postFailure(computationId, error);
      throw error;
    }
  }

  /**
   * Logs an action that has failed outside of its jobs, as one does whose file is missing. It becomes a computation of its
   * own, unless it is part of one, which decides itself what the error means.
   */
  actionFailed(site: CallSite, error: unknown, hasFailedJob = false): void {
    if (this.computationId !== undefined || VolleyError.is(error, "CANCELLED")) return;
    const isLogged = hasFailedJob || this.#logged.has(Object(error));
    this.#logged.add(Object(error));
    if (!isLogged)
      this.#postFailure(this.#postStart({ library: "rdd", name: site.operator, site, text: undefined }), error);
  }

  #postStart({ library, name, site, text }: ComputationInfo): number {
    const computationId = this.#count++;
    const described = { library, name, site: String(site), text: text && forLog(text), description: this.#describe() };
    this.#driver.post({ kind: "computationStart", computationId, parentId: this.computationId, ...described });
    return computationId;
  }

  #postFailure(computationId: number, error: unknown): void {
    const outcome = VolleyError.is(error, "CANCELLED") ? "cancelled" : "failed";
    const message = forLog(error instanceof Error ? error.message : String(error));
    this.#driver.post({ kind: "computationEnd", computationId, outcome, message });
  }
}

/** Gives each action one tally of the calls that its asynchronous operators make. */

import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { KEPT_CALLS_KIND } from "@volley/engine/operators/narrow/kept-calls.js";
import type { Warnings } from "../warnings.js";
import { CallTally } from "./call-tally.js";
import type { JobHooks, JobListener, ObservedJob } from "./job-listeners.js";

export class CallTallies implements JobListener {
  readonly #warnings: Warnings;
  readonly #actionToTally = new WeakMap<object, CallTally>();
  /** The tallies of actions that have inferred types from kept rows. The action that reads those rows continues them. */
  readonly #keptToTally = new WeakMap<RddNode, CallTally>();
  readonly #inferred = new WeakSet<RddNode>();
  #hasKeptRows = false;

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  onJobStart({ action, request: { node, site } }: ObservedJob): JobHooks {
    const callTally =
      this.#actionToTally.get(action) ?? this.#takeInferenceTally(node) ?? this.#newTally(site.operator === "durable");
    this.#actionToTally.set(action, callTally);
    // Inference is the first job to read the kept rows, directly or through one operator.
    const kept = [node, ...node.inputs].find(({ kind }) => kind === KEPT_CALLS_KIND);
    if (kept !== undefined && !this.#inferred.has(kept)) {
      this.#inferred.add(kept);
      this.#keptToTally.set(kept, callTally);
      this.#hasKeptRows = true;
    }
    return { callTally };
  }

  onJobEnd({ action }: ObservedJob): void {
    this.#actionToTally.get(action)?.logFailures();
  }

  #newTally(isDurable: boolean): CallTally {
    const warn = (message: string) => this.#warnings.always("CALLS_FAILED", message);
    return new CallTally(warn, isDurable, this.#warnings.treatmentOf("CALLS_FAILED") === "error");
  }

  #takeInferenceTally(root: RddNode): CallTally | undefined {
    for (const node of this.#hasKeptRows ? parentsFirst([root], (at) => at.inputs) : []) {
      const tally = this.#keptToTally.get(node);
      if (tally === undefined) continue;
      this.#keptToTally.delete(node);
      return tally;
    }
    return undefined;
  }
}

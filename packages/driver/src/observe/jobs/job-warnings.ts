/** Passes on the warnings of tasks, and warns when a stored result cannot keep the values that made it. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Warnings } from "../warnings.js";
import type { JobHooks, JobListener } from "./job-listeners.js";

export class JobWarnings implements JobListener {
  readonly #warnings: Warnings;

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  onJobStart(): JobHooks {
    return { onWarning: (message) => this.#warnings.once(message) };
  }

  onEnvironmentChanged(node: RddNode, name: string): void {
    this.#warnings.once(
      `process.env.${name} has changed since the RDD of ${node.site} was cached, and a partition that is computed again ` +
        "would see the new value. Read it into a variable outside the function, or call unpersist()",
    );
  }

  onRowsReplaced(node: RddNode): void {
    this.#warnings.once(
      `the checkpoint of ${node.site} was written from later variables or random numbers than an RDD that was derived from ` +
        "it had used. That RDD now reads the checkpoint, so its rows may change. Checkpoint an RDD before its first action",
    );
  }
}

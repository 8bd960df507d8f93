/** Warns about a common mistake with lazy evaluation: a script that has transformations but never calls an action. */

import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Warnings } from "../warnings.js";
import type { JobListener } from "./job-listeners.js";

export class MissingAction implements JobListener {
  readonly #warnings: Warnings;
  #hasAction = false;
  #lastTransformation: CallSite | undefined;

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  onNodeCreated(node: RddNode): void {
    if (!this.#hasAction && operatorOf(node).shape !== "source") this.#lastTransformation = node.site;
  }

  onActionCalled(): void {
    this.#hasAction = true;
    this.#lastTransformation = undefined;
  }

  onStopping(): void {
    if (this.#lastTransformation === undefined) return;
    this.#warnings.once(
      "NO_ACTION",
      `no job has run, because ${this.#lastTransformation} is a lazy transformation. Call an action, such as collect(), count() or saveAsTextFile()`,
    );
  }
}

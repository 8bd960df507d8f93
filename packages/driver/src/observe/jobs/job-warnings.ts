/** Passes on the warnings of tasks, and warns when a stored result cannot keep the values that made it. */

import { digitsReportOf, Findings } from "@volley/engine/lib/task-warnings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { digitsRecorder } from "@volley/engine/lineage/rounding-reports.js";
import type { Warnings } from "../warnings.js";
import type { JobHooks, JobListener, ObservedJob } from "./job-listeners.js";

export class JobWarnings implements JobListener {
  readonly #warnings: Warnings;
  /** `take` runs several jobs, and what the first one has refuted stays refuted. */
  readonly #actionToFindings = new WeakMap<object, Findings>();

  constructor(warnings: Warnings) {
    this.#warnings = warnings;
  }

  onJobStart({ action, request }: ObservedJob): JobHooks {
    const findings = this.#actionToFindings.get(action) ?? new Findings();
    this.#actionToFindings.set(action, findings);
    const recordDigits = digitsRecorder(request.node);
    return {
      onWarning: (code, message) => this.#warnings.once(code, message),
      onFinding: (finding) => {
        const report = digitsReportOf(finding);
        if (report === undefined) findings.add(finding);
        else recordDigits(report);
      },
    };
  }

  onJobEnd({ action, request }: ObservedJob, hasSucceeded: boolean): void {
    if (!hasSucceeded) return;
    for (const [, warnings] of this.#actionToFindings.get(action)?.list() ?? []) {
      for (const [, [message, code]] of warnings) {
        // The files of the reused partitions may have the field.
        if (code !== "FIELD_NOT_READ" || request.continuesEarlierRun !== true) this.#warnings.once(code, message);
      }
    }
  }

  onRowsReplaced(node: RddNode): void {
    this.#warnings.once(
      "STALE_VARIABLES",
      `the checkpoint of ${node.site} was written from later variables or random numbers than an RDD that was derived from ` +
        "it had used. That RDD now reads the checkpoint, so its rows may change. Checkpoint an RDD before its first action",
    );
  }
}

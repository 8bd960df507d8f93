/**
 * An action that runs several jobs (the rounds of `take`, the partitions of an iterator) returns each row exactly once
 * only if all its jobs see the same shuffle data. With nondeterministic functions, recomputed rows may land in
 * different positions, so the action must fail instead of continuing.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { Driver } from "../runtime/driver.js";

export class RowsRead {
  /** Action -> shuffle -> version of its rows. */
  readonly #read = new WeakMap<object, Map<number, number>>();
  readonly #driver: Pick<Driver, "rowsVersion">;

  constructor(driver: Pick<Driver, "rowsVersion">) {
    this.#driver = driver;
  }

  /**
   * Called after each job of the action, before its rows are returned. Throws NONDETERMINISTIC_OUTPUT if the shuffle
   * data has changed.
   */
  check(action: object, { stages }: PlannedJob): void {
    const { stageId, parentShuffleIds } = stages.at(-1) as PlannedStage;
    const read = this.#read.get(action) ?? new Map<number, number>();
    this.#read.set(action, read);
    for (const shuffleId of parentShuffleIds) {
      const version = this.#driver.rowsVersion(shuffleId);
      if ((read.get(shuffleId) ?? version) !== version) {
        throw new VolleyError(
          "NONDETERMINISTIC_OUTPUT",
          "rows changed when they were recomputed after a loss, and some rows have already been returned; make the functions before the shuffle " +
            "depend only on their input rows, or checkpoint",
          { details: { stageId } },
        );
      }
      read.set(shuffleId, version);
    }
  }
}

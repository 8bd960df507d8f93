import type { CallScope } from "../calls/caller.js";
import type { InputPosition } from "../task/input-position.js";
import { RowRandom } from "../task/task-random.js";

/**
 * `$run` in generated code: a run of row operators, which may be computed for any row without the rows before it. It
 * knows the position of the current row, on which the row's random numbers depend.
 */
export class RowRun extends RowRandom {
  /** For an asynchronous operator at the start of the run. */
  calls: CallScope = {};
  /** Where the current row of a chunk is in its file. */
  inputPosition: InputPosition | undefined;
  /** What the current row is an element of, if a step has made several rows of one. Only the pipeline of a chunk sets it. */
  iterable: unknown;

  /** Moves on to the next row. Returns whether the row must be given to `offer`, which only an `OwnedRun` has. */
  begin(): boolean {
    this.position++;
    return false;
  }

  /** Returns the position of the next row that an asynchronous operator takes. Call it once for each row. */
  positionAfter(previous: number): number {
    return previous + 1;
  }
}

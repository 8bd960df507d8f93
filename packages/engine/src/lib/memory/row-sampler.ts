/**
 * Chooses the rows whose size a buffer measures, so that it notices large rows after any number of small ones. The choice
 * depends only on the rows, so a task that runs again fills the same batches.
 */

import { estimateSize } from "./size-estimate.js";

/** A prime, so that it sees every position of most periodic inputs. */
export const SAMPLE_GAP = 31;
/** After a row of this size, every row is measured for a while. */
const LARGE_ROW_BYTES = 16 << 10;
/** That lasts for one row per this many bytes, which costs about as much as handling the large row. */
const BYTES_PER_EXACT_ROW = 256;

/** Looks one level less deep than usual, because rows that refer to themselves are expensive to measure. */
export function sampledSize(row: unknown): number {
  return estimateSize(row, 1);
}

export class RowSampler {
  /** The caller decrements it for each row, and passes the row's size to `record` when it reaches 0. */
  countdown = SAMPLE_GAP;
  #gap = SAMPLE_GAP;
  #exactRows = 0;

  /** Returns the number of rows that the measured one stands for. */
  record(bytes: number): number {
    const rows = this.#gap;
    this.#exactRows = Math.max(this.#exactRows - 1, bytes < LARGE_ROW_BYTES ? 0 : bytes / BYTES_PER_EXACT_ROW);
    this.#gap = this.#exactRows > 0 ? 1 : SAMPLE_GAP;
    this.countdown = this.#gap;
    return rows;
  }
}

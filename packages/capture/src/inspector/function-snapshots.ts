/**
 * Fetches function scopes from the inspector in batches. Objects created by packages can contain hundreds of functions,
 * and one request per function takes three times as long.
 */

import type { FunctionSnapshot, Inspector } from "./inspector.js";

/**
 * The maximum batch size. Batches start small, because repeated functions with the same source may soon need no
 * inspection.
 */
const BATCH_SIZE_MAX = 256;

export class FunctionSnapshots {
  readonly #snapshots = new Map<Function, FunctionSnapshot>();
  #batchSize = 1;

  /**
   * `upcoming` lists the nodes that the capture will expand next. `isWanted` predicts whether a function will be
   * inspected.
   */
  of(
    fn: Function,
    inspector: Inspector,
    upcoming: Iterable<{ readonly value: unknown }>,
    isWanted: (fn: Function) => boolean,
  ): FunctionSnapshot {
    const known = this.#snapshots.get(fn);
    if (known !== undefined) return known;
    const fns = [fn];
    let visited = 0;
    for (const { value } of upcoming) {
      if (fns.length >= this.#batchSize || visited++ >= 4 * this.#batchSize) break;
      if (typeof value === "function" && !this.#snapshots.has(value) && isWanted(value)) fns.push(value);
    }
    this.#batchSize = Math.min(2 * this.#batchSize, BATCH_SIZE_MAX);
    const snapshots = fns.length === 1 ? [inspector.functionSnapshot(fn)] : inspector.functionSnapshots(fns);
    for (const [index, snapshot] of snapshots.entries()) this.#snapshots.set(fns[index]!, snapshot);
    return snapshots[0]!;
  }
}

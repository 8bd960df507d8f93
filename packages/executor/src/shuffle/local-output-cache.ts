/**
 * A slot's cache of fully local shuffles, so that only the first reduce task has to ask the main thread. The cache
 * references the outputs' bytes, so it is cleared as soon as any output is moved or removed. The executor counts such
 * changes in a shared cell.
 */

import { recordSharedBytes } from "../shared/shared-memory.js";
import { MEMORY } from "../shared/slot-messages.js";
import type { OutputTable } from "./output-table.js";

export class LocalOutputCache {
  readonly #cells: Int32Array;
  readonly #load = Atomics.load;
  readonly #shuffleToOutputs = new Map<number, OutputTable>();
  #generation = -1;

  constructor(cells: Int32Array) {
    this.#cells = cells;
  }

  get(shuffleId: number): OutputTable | undefined {
    this.clearIfStale();
    return this.#shuffleToOutputs.get(shuffleId);
  }

  /** Caches the outputs, unless they have changed since `generation`, which comes from the main thread's reply. */
  set(shuffleId: number, outputs: OutputTable, generation: number): void {
    this.clearIfStale();
    if (generation === this.#generation) this.#shuffleToOutputs.set(shuffleId, outputs);
  }

  clearIfStale(): void {
    const generation = this.#load(this.#cells, MEMORY.outputsGeneration);
    if (generation === this.#generation) return;
    this.#generation = generation;
    let bytes = 0;
    for (const outputs of this.#shuffleToOutputs.values()) {
      for (const { location } of outputs.outputs) {
        if (location.at === "memory") bytes += location.bytes.byteLength;
      }
    }
    this.#shuffleToOutputs.clear();
    recordSharedBytes(bytes);
  }
}

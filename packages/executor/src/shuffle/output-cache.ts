/**
 * A slot's cache of the map outputs of shuffles, so that only the first reduce task has to ask the main thread. The cache
 * references the bytes of local outputs, so it is cleared as soon as any output is moved or removed. The executor counts such
 * changes in a shared cell.
 */

import { recordSharedBytes } from "../shared/shared-memory.js";
import { MEMORY } from "../shared/slot-messages.js";
import type { OutputTable } from "./output-table.js";

export class OutputCache {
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

  /** Caches the outputs, unless they have changed since the main thread listed them. */
  set(shuffleId: number, outputs: OutputTable): void {
    this.clearIfStale();
    if (outputs.shuffle.generation === this.#generation) this.#shuffleToOutputs.set(shuffleId, outputs);
  }

  clearIfStale(): void {
    const generation = this.#load(this.#cells, MEMORY.outputsGeneration);
    if (generation === this.#generation) return;
    this.#generation = generation;
    let bytes = 0;
    for (const outputs of this.#shuffleToOutputs.values()) {
      for (const output of outputs.outputs) {
        if ("location" in output && output.location.at === "memory") bytes += output.location.bytes.byteLength;
      }
    }
    this.#shuffleToOutputs.clear();
    recordSharedBytes(bytes);
  }
}

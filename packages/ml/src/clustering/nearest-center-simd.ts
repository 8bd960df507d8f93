/** Runs nearest-center.wat on dense blocks. Each thread has one instance, whose memory holds the centers and a block. */

import type { Block } from "../data/block.js";
import { instantiate, memoryOf, type WasmExports } from "../math/wasm.js";
import { MODULE_BASE64 } from "./nearest-center-module.js";

interface Kernel extends WasmExports {
  assign(...addresses: number[]): void;
}

let kernel: Kernel | null | undefined;
let loadedCenters: WeakRef<object> | undefined;

/**
 * Returns the nearest center of each row and the squared distance to it, which are valid until the next call. Returns
 * undefined if the kernel cannot be used.
 */
export function nearestBySimd(
  { values, rowCount, size }: Block,
  centers: readonly Float64Array[],
): { readonly nearest: Int32Array; readonly costs: Float64Array } | undefined {
  const coordinateCount = 4 * Math.ceil(centers.length / 4) * size;
  const rowsAt = 8 * coordinateCount;
  const costsAt = rowsAt + values.byteLength;
  const nearestAt = costsAt + 8 * rowCount;
  const end = nearestAt + 4 * rowCount;
  if (kernel === undefined) kernel = instantiate<Kernel>(MODULE_BASE64);
  const buffer = values.length === 0 ? undefined : memoryOf(kernel, end);
  if (kernel === null || buffer === undefined) return undefined;
  if (loadedCenters?.deref() !== centers) {
    // The lanes that pad the last group are infinitely far away.
    const coordinates = new Float64Array(buffer, 0, coordinateCount).fill(Number.POSITIVE_INFINITY);
    for (const [index, center] of centers.entries()) {
      for (let j = 0; j < size; j++) coordinates[(index & ~3) * size + 4 * j + (index & 3)] = center[j]!;
    }
    loadedCenters = new WeakRef(centers);
  }
  new Float64Array(buffer, rowsAt).set(values);
  kernel.assign(0, rowsAt, rowsAt, costsAt, 8 * size, nearestAt, costsAt);
  return { nearest: new Int32Array(buffer, nearestAt, rowCount), costs: new Float64Array(buffer, costsAt, rowCount) };
}

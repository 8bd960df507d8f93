/** Runs nearest-center.wat on dense blocks. Each thread has one instance, whose memory holds the centers and a block. */

import type { Block } from "../data/block.js";
import { MODULE_BASE64 } from "./nearest-center-module.js";

interface Kernel {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): void };
  assign(...addresses: number[]): void;
}

/** TypeScript declares the WebAssembly global only for browsers. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { readonly exports: Kernel };
};

const PAGE_BYTES = 1 << 16;
/** The memory never shrinks, and no budget accounts for it. */
const MEMORY_BYTES_MAX = 32 << 20;

let kernel: Kernel | null | undefined;
let loadedCenters: WeakRef<object> | undefined;

function instantiate(): Kernel | null {
  try {
    return new WebAssembly.Instance(new WebAssembly.Module(Buffer.from(MODULE_BASE64, "base64"))).exports;
  } catch {
    // The processor lacks SIMD, or the address space is limited. The caller's loop gives the same results.
    return null;
  }
}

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
  if (kernel === undefined) kernel = instantiate();
  if (kernel === null || values.length === 0 || end > MEMORY_BYTES_MAX) return undefined;
  const { memory } = kernel;
  if (end > memory.buffer.byteLength) memory.grow(Math.ceil((end - memory.buffer.byteLength) / PAGE_BYTES));
  const { buffer } = memory;
  if (loadedCenters?.deref() !== centers) {
    // The lanes that pad the last group are infinitely far away.
    const coordinates = new Float64Array(buffer, 0, coordinateCount).fill(Number.POSITIVE_INFINITY);
    for (const [index, center] of centers.entries())
      for (let j = 0; j < size; j++) coordinates[(index & ~3) * size + 4 * j + (index & 3)] = center[j]!;
    loadedCenters = new WeakRef(centers);
  }
  new Float64Array(buffer, rowsAt).set(values);
  kernel.assign(0, rowsAt, rowsAt, costsAt, 8 * size, nearestAt, costsAt);
  return { nearest: new Int32Array(buffer, nearestAt, rowCount), costs: new Float64Array(buffer, costsAt, rowCount) };
}

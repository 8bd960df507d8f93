/**
 * Finds the pairs of vectors that may be close, by multiplying tiles of them in float32. The products only rule pairs
 * out, with a margin for their rounding errors. Callers measure the remaining pairs in float64, so results are exact.
 */

import { MODULE_BASE64 } from "./tile-product-module.js";
import { instantiate, memoryOf, type WasmExports } from "./wasm.js";

/** Vectors as seen from an origin near them, which keeps a large offset from using up the precision of float32. */
export interface Tile {
  readonly size: number;
  readonly lengths: Float64Array;
  /** The unit vectors, in the layout of tile-product.wat. Unlike the vectors, they cannot overflow float32. */
  readonly directions: Float32Array;
}

interface Kernel extends WasmExports {
  multiply(...addresses: number[]): void;
}

/** Two tiles of this many rows or values, and their product, fit in the processor's cache. */
const MAX_TILE_ROWS = 256;
const MAX_TILE_VALUES = 1 << 17;
/** The kernel takes this many vectors at a time. */
const ROWS_PER_STEP = 8;
/** Twice the relative rounding error of one operation in float32. */
const FLOAT32_EPSILON = 2 ** -23;
/** Smaller squared distances lose digits to underflow, so they are never ruled out. */
const TINY = 1e-290;

let kernel: Kernel | null | undefined;

export function rowsPerTile(size: number): number {
  return Math.min(padded(Math.ceil(MAX_TILE_VALUES / size)), MAX_TILE_ROWS);
}

function padded(count: number): number {
  return ROWS_PER_STEP * Math.ceil(count / ROWS_PER_STEP);
}

/** Returns the mean of vectors that are stored one after another. */
export function meanOf(values: Float64Array, size: number): Float64Array {
  const mean = new Float64Array(size);
  for (let at = 0; at < values.length; at++) mean[at % size]! += values[at]! / (values.length / size);
  return mean;
}

export function packTile(values: Float64Array, origin: Float64Array): Tile {
  const size = origin.length;
  const lengths = new Float64Array(values.length / size);
  const directions = new Float32Array(padded(lengths.length) * size);
  for (let row = 0; row < lengths.length; row++) {
    const length = Math.sqrt(squaredDistanceAt(values, row * size, origin, 0, size));
    const factor = length > 0 ? 1 / length : 0;
    lengths[row] = length;
    for (let j = 0, at = row * size, to = (row & ~3) * size + (row & 3); j < size; j++, at++, to += 4)
      directions[to] = (values[at]! - origin[j]!) * factor;
  }
  return { size, lengths, directions };
}

export function squaredDistanceAt(a: Float64Array, aAt: number, b: Float64Array, bAt: number, size: number): number {
  let total = 0;
  for (let j = 0; j < size; j++) {
    const difference = a[aAt + j]! - b[bAt + j]!;
    total += difference * difference;
  }
  return total;
}

/**
 * Visits, in order, at least the pairs whose squared distance is at most `limits[i]`. `visit` may lower that limit. With
 * `isNearestOnly`, pairs that cannot be the nearest of row `i` may be left out too. The tiles must have the same origin.
 */
export function forEachCandidate(
  left: Tile,
  right: Tile,
  limits: Float64Array,
  isNearestOnly: boolean,
  visit: (i: number, j: number) => void,
): void {
  const cosines = multiply(left, right);
  const { lengths } = right;
  // A dot product of unit vectors is off by at most one rounding for each element (Higham, 2002, section 3.1).
  const error = (left.size + 4) * FLOAT32_EPSILON;
  for (let i = 0; i < left.lengths.length; i++) {
    const a = left.lengths[i]!;
    const at = i * padded(lengths.length);
    let nearest = Infinity;
    for (let j = 0; isNearestOnly && j < lengths.length; j++) {
      const b = lengths[j]!;
      const atMost = (a * a + b * b) * (1 + error) - 2 * a * b * cosines[at + j]!;
      if (atMost < nearest) nearest = atMost;
    }
    for (let j = 0; j < lengths.length; j++) {
      const b = lengths[j]!;
      const atLeast = (a * a + b * b) * (1 - error) - 2 * a * b * cosines[at + j]! - TINY;
      if (!(atLeast > limits[i]! || atLeast > nearest)) visit(i, j);
    }
  }
}

/** Returns the dot products of the directions, row after row. They are valid until the next call. */
function multiply({ directions: left, size }: Tile, { directions: right }: Tile): Float32Array {
  const rows = left.length / size;
  const columns = right.length / size;
  const productAt = left.byteLength + right.byteLength;
  if (kernel === undefined) kernel = instantiate<Kernel>(MODULE_BASE64);
  const buffer = memoryOf(kernel, productAt + 4 * rows * columns);
  if (kernel === null || buffer === undefined) return multiplyWithoutSimd(left, right, size);
  new Float32Array(buffer).set(left);
  new Float32Array(buffer, left.byteLength).set(right);
  kernel.multiply(0, left.byteLength, left.byteLength, productAt, 16 * size, productAt, 4 * columns);
  return new Float32Array(buffer, productAt, rows * columns);
}

export function multiplyWithoutSimd(left: Float32Array, right: Float32Array, size: number): Float32Array {
  const columns = right.length / size;
  return new Float32Array((left.length / size) * columns).map((_, at) => {
    const i = Math.floor(at / columns);
    const j = at % columns;
    const from = (i & ~3) * size + (i & 3);
    const to = (j & ~3) * size + (j & 3);
    let total = 0;
    for (let step = 0; step < 4 * size; step += 4) total += left[from + step]! * right[to + step]!;
    return total;
  });
}

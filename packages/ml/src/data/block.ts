/** Blocks: a few thousand feature vectors and their labels, packed into typed arrays. */

import { isSparse, lowerBound, sizeOf, type Vector } from "./vector.js";

/** The layout of a block's rows: row after row if `offsets` is empty, and compressed sparse rows (CSR) otherwise. */
export interface BlockLayout {
  /** The partition and the position of the first row in it identify the block, for example in random seeds. */
  readonly partition: number;
  readonly firstRow: number;
  readonly rowCount: number;
  /** The size of each vector. */
  readonly size: number;
  /** The values of row `i` are at the positions `offsets[i]` to `offsets[i + 1] - 1`. */
  readonly offsets: Int32Array;
  /** The feature of each value. */
  readonly indices: Int32Array;
  readonly labels: Float64Array;
  /** The weight of each row, which is above 0. */
  readonly weights: Float64Array;
}

export interface Block extends BlockLayout {
  readonly values: Float64Array;
}

/** Large enough to make the cost per block negligible, and small enough (2 MiB of values) for any executor. */
const MAX_ROWS = 4096;
const MAX_VALUES = 1 << 18;

export function isDense(block: BlockLayout): boolean {
  return block.offsets.length === 0;
}

/** Packs vectors of one size into a block. */
export class BlockBuilder {
  readonly #vectors: Vector[] = [];
  readonly #labels: number[] = [];
  readonly #weights: number[] = [];
  #valueCount = 0;

  get rowCount(): number {
    return this.#vectors.length;
  }

  get isFull(): boolean {
    return this.rowCount >= MAX_ROWS || this.#valueCount >= MAX_VALUES;
  }

  add(vector: Vector, label: number, weight: number): void {
    this.#weights.push(weight);
    this.#vectors.push(vector);
    this.#labels.push(label);
    this.#valueCount += isSparse(vector) ? vector.values.length : vector.length;
  }

  /** The block is dense if all of its vectors are. */
  build(partition: number, firstRow: number): Block {
    const { rowCount } = this;
    const isCsr = this.#vectors.some(isSparse);
    const values = new Float64Array(this.#valueCount);
    const indices = new Int32Array(isCsr ? values.length : 0);
    const offsets = new Int32Array(isCsr ? rowCount + 1 : 0);
    let end = 0;
    for (const [row, vector] of this.#vectors.entries()) {
      const stored = isSparse(vector) ? vector.values : vector;
      values.set(stored, end);
      if (isSparse(vector)) {
        indices.set(vector.indices, end);
      } else if (isCsr) {
        for (let i = 0; i < stored.length; i++) indices[end + i] = i;
      }
      end += stored.length;
      if (isCsr) offsets[row + 1] = end;
    }
    const size = sizeOf(this.#vectors[0]!);
    const labels = new Float64Array(this.#labels);
    const weights = new Float64Array(this.#weights);
    return { partition, firstRow, rowCount, size, offsets, indices, values, labels, weights };
  }
}

/** Returns the dot product of a row with the weights that start at position `from`. */
export function dotRow(block: Block, row: number, weights: Float64Array, from: number): number {
  const { values, indices, offsets, size } = block;
  let total = 0;
  if (offsets.length === 0) {
    for (let j = 0, at = row * size; j < size; j++) total += values[at + j]! * weights[from + j]!;
  } else {
    for (let at = offsets[row]!; at < offsets[row + 1]!; at++) total += values[at]! * weights[from + indices[at]!]!;
  }
  return total;
}

/** Adds a multiple of a row to the elements of `target` that start at position `from`. */
export function addRow(block: Block, row: number, factor: number, target: Float64Array, from: number): void {
  const { values, indices, offsets, size } = block;
  if (offsets.length === 0) {
    for (let j = 0, at = row * size; j < size; j++) target[from + j]! += factor * values[at + j]!;
  } else {
    for (let at = offsets[row]!; at < offsets[row + 1]!; at++) target[from + indices[at]!]! += factor * values[at]!;
  }
}

/** Overwrites `target` with all elements of a row, and returns it. */
export function copyRow(block: Block, row: number, target: Float64Array = new Float64Array(block.size)): Float64Array {
  addRow(block, row, 1, target.fill(0), 0);
  return target;
}

/** Returns the squared Euclidean distance from a row to a point. Only sparse rows use the point's squared norm. */
export function squaredDistanceOfRow(block: Block, row: number, point: Float64Array, squaredNorm: number): number {
  const { values, indices, offsets, size } = block;
  let total = 0;
  if (offsets.length === 0) {
    for (let j = 0, at = row * size; j < size; j++) {
      const difference = values[at + j]! - point[j]!;
      total += difference * difference;
    }
    return total;
  }
  for (let at = offsets[row]!; at < offsets[row + 1]!; at++)
    total += values[at]! * (values[at]! - 2 * point[indices[at]!]!);
  return Math.max(total + squaredNorm, 0);
}

/** Visits the values that a block stores, which include zeros, with their features, positions in `values` and rows. */
export function forEachValue(
  block: Block,
  visit: (feature: number, value: number, position: number, row: number) => void,
): void {
  const { values, indices, offsets, size, rowCount } = block;
  for (let row = 0; row < rowCount; row++) {
    if (isDense(block)) {
      for (let j = 0, at = row * size; j < size; j++, at++) visit(j, values[at]!, at, row);
    } else {
      for (let at = offsets[row]!; at < offsets[row + 1]!; at++) visit(indices[at]!, values[at]!, at, row);
    }
  }
}

/** Keeps only some features, given in ascending order, and numbers them from 0. */
export function selectFeatures(block: Block, features: Int32Array): Block {
  const size = features.length;
  if (isDense(block)) {
    const values = new Float64Array(block.rowCount * size);
    for (let row = 0; row < block.rowCount; row++) {
      for (let j = 0; j < size; j++) values[row * size + j] = block.values[row * block.size + features[j]!]!;
    }
    return { ...block, size, values };
  }
  const indices = new Int32Array(block.values.length);
  const values = new Float64Array(block.values.length);
  const offsets = new Int32Array(block.rowCount + 1);
  let end = 0;
  for (let row = 0; row < block.rowCount; row++) {
    for (let at = block.offsets[row]!; at < block.offsets[row + 1]!; at++) {
      const index = lowerBound(features, block.indices[at]!);
      if (features[index] !== block.indices[at]) continue;
      indices[end] = index;
      values[end++] = block.values[at]!;
    }
    offsets[row + 1] = end;
  }
  return { ...block, size, offsets, indices: indices.slice(0, end), values: values.slice(0, end) };
}

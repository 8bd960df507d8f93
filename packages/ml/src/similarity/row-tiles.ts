/** The form in which `nearestNeighborsJoin` shuffles and stores rows: a few hundred at a time, next to their vectors. */

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TaskContext, VolleyError } from "volley";
import { type Batch, deserialize, serialize } from "volley/extend";
import { estimateSize, showValue } from "volley/internal";
import { columnError, directionOf, readVector } from "../data/columns.js";
import { forEachNonZero, isSparse, sizeOf, toArray, type Vector } from "../data/vector.js";
import { rowsPerTile, squaredDistanceAt } from "../math/tile-product.js";
import type { Consumer } from "../tasks/kernel.js";

export interface RowTile {
  /** The partition of the input, and the position of the first row in it. */
  readonly partition: number;
  readonly start: number;
  readonly count: number;
  readonly size: number;
  /** The stored elements of one vector after another. For the cosine, the vectors have the length 1. */
  readonly values: Float64Array;
  /** Set if zeros are left out: the index of each value in its vector, and where each vector starts and the last ends. */
  readonly sparse?: { readonly indices: Int32Array; readonly starts: Int32Array };
  /** The rows stay serialized if possible, because a task needs only those that it has matched. */
  readonly rows: Uint8Array | unknown[];
}

/** A tile ends early if its rows are larger than this. */
const MAX_ROW_BYTES = 2 << 20;
/** With a large `k`, a tile has fewer rows, so that its queries have about this many neighbors between them. */
const MAX_NEIGHBORS = 1 << 16;
const MIN_ROWS = 16;
/** With a larger share of stored elements, multiplying dense tiles is faster than merging sparse vectors. */
const MAX_SPARSE_SHARE = 1 / 32;
/** The square of a larger difference could overflow. */
const MAX_ELEMENT = 1e150;

export function packRowTiles(
  {
    inputCol,
    distanceMeasure,
    k = 1,
  }: { inputCol: string; distanceMeasure: "cosine" | "euclidean"; k?: number | undefined },
  emit: (tile: RowTile) => void,
  partition: number,
): Consumer<unknown> {
  const rows: unknown[] = [];
  const vectors: Vector[] = [];
  const maxRows = Math.max(MAX_NEIGHBORS / k, MIN_ROWS);
  let size: number | undefined;
  let start = 0;
  let bytes = 0;
  let stored = 0;
  const flush = () => {
    const count = rows.length;
    if (size === undefined || count === 0) return;
    const packed = stored <= MAX_SPARSE_SHARE * count * size ? packSparse(vectors) : packDense(vectors, size);
    const at = packed.values.findIndex((value) => Math.abs(value) > MAX_ELEMENT);
    if (at >= 0) {
      const row = packed.sparse?.starts.findLastIndex((first) => first <= at) ?? Math.floor(at / size);
      throw columnError(inputCol, `has ${packed.values[at]}, whose square overflows`, rows[row], "rescale it");
    }
    emit({ partition, start, count, size, ...packed, rows: trySerialize(rows.splice(0)) });
    vectors.length = 0;
    start = start + count;
    bytes = 0;
    stored = 0;
  };
  return {
    add(row) {
      const vector = readVector(row, inputCol, size);
      size = sizeOf(vector);
      if (size === 0) throw columnError(inputCol, "has an empty vector", row, "drop such rows with filter");
      vectors.push(distanceMeasure === "cosine" ? directionOf(vector, inputCol, row) : vector);
      bytes += estimateSize(row);
      stored += isSparse(vector) ? vector.values.length : size;
      rows.push(row);
      const width = Math.min(size, stored / rows.length / MAX_SPARSE_SHARE);
      if (rows.length >= Math.min(rowsPerTile(width), maxRows) || bytes >= MAX_ROW_BYTES) flush();
    },
    end: flush,
  };
}

function packDense(vectors: readonly Vector[], size: number): Pick<RowTile, "values" | "sparse"> {
  const values = new Float64Array(vectors.length * size);
  for (const [index, vector] of vectors.entries())
    values.set(isSparse(vector) ? toArray(vector) : vector, index * size);
  return { values };
}

function packSparse(vectors: readonly Vector[]): Pick<RowTile, "values" | "sparse"> {
  const values: number[] = [];
  const indices: number[] = [];
  const starts = new Int32Array(vectors.length + 1);
  for (const [row, vector] of vectors.entries()) {
    forEachNonZero(vector, (index, value) => {
      indices.push(index);
      values.push(value);
    });
    starts[row + 1] = values.length;
  }
  return { values: Float64Array.from(values), sparse: { indices: Int32Array.from(indices), starts } };
}

/** Returns the squared distance of two vectors, in time that is linear in their stored elements. */
export function squaredDistanceOf(a: RowTile, aRow: number, b: RowTile, bRow: number): number {
  const { size } = a;
  const aStart = a.sparse?.starts[aRow] ?? aRow * size;
  const bStart = b.sparse?.starts[bRow] ?? bRow * size;
  if (a.sparse === undefined && b.sparse === undefined)
    return squaredDistanceAt(a.values, aStart, b.values, bStart, size);
  const aEnd = a.sparse?.starts[aRow + 1] ?? aStart + size;
  const bEnd = b.sparse?.starts[bRow + 1] ?? bStart + size;
  let total = 0;
  for (let i = aStart, j = bStart; i < aEnd || j < bEnd;) {
    const aIndex = i < aEnd ? (a.sparse?.indices[i] ?? i - aStart) : size;
    const bIndex = j < bEnd ? (b.sparse?.indices[j] ?? j - bStart) : size;
    let difference = 0;
    if (aIndex <= bIndex) difference += a.values[i++]!;
    if (bIndex <= aIndex) difference -= b.values[j++]!;
    total += difference * difference;
  }
  return total;
}

function trySerialize(rows: unknown[]): Uint8Array | unknown[] {
  try {
    return serialize(rows);
  } catch (error) {
    // Only the shuffle knows the user's classes. It also reports the values that it cannot send.
    if (VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) return rows;
    throw error;
  }
}

export function rowsOf({ rows }: RowTile): unknown[] {
  return Array.isArray(rows) ? rows : (deserialize(rows) as unknown[]);
}

export function bytesOf({ values, sparse, rows }: RowTile): number {
  return (
    values.byteLength + (sparse?.indices.byteLength ?? 0) + (Array.isArray(rows) ? estimateSize(rows) : rows.byteLength)
  );
}

/** The error shows a row of each tile, because either may be the wrong one. */
export function requireSameSize(a: RowTile, b: RowTile, column: string): void {
  if (a.size === b.size) return;
  const shown = [a, b].map((tile) => `\n  row with the size ${tile.size}: ${showValue(rowsOf(tile)[0])}`);
  throw columnError(column, `must contain vectors of one size, but has sizes ${a.size} and ${b.size}${shown.join("")}`);
}

/** Tiles that a task reads many times, in the order of the input. Those that do not fit in memory are in scratch files. */
export class TileStore {
  rowCount = 0;
  readonly #entries: { partition: number; start: number; tileOrPath: RowTile | string }[] = [];

  static async of(batches: AsyncIterable<Batch<RowTile>>, maxBytes: number): Promise<TileStore> {
    const task = TaskContext.get()!;
    const store = new TileStore();
    let heldBytes = 0;
    let directory: string | undefined;
    for await (const batch of batches) {
      task.signal.throwIfAborted();
      for (const tile of batch.rows()) {
        let tileOrPath: RowTile | string = tile;
        if (heldBytes + bytesOf(tile) <= maxBytes && task.memory.reserve(bytesOf(tile))) heldBytes += bytesOf(tile);
        else {
          directory ??= mkdtempSync(join(task.scratchDirectory(), "tiles-"));
          tileOrPath = join(directory, String(store.tileCount));
          writeFileSync(tileOrPath, serialize(tile));
        }
        store.#entries.push({ partition: tile.partition, start: tile.start, tileOrPath });
        store.rowCount += tile.count;
      }
    }
    store.#entries.sort((a, b) => a.partition - b.partition || a.start - b.start);
    return store;
  }

  get tileCount(): number {
    return this.#entries.length;
  }

  get(index: number): RowTile {
    const { tileOrPath } = this.#entries[index]!;
    return typeof tileOrPath === "string" ? (deserialize(readFileSync(tileOrPath)) as RowTile) : tileOrPath;
  }
}

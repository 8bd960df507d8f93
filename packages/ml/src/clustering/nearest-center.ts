/** Assigns rows to their nearest centers. Of centers at the same distance, the first is chosen. */

import { addRow, type Block, isDense } from "../data/block.js";
import { addInto } from "../data/vector.js";
import { innerProduct } from "../math/functions.js";
import { forEachCandidate, meanOf, packTile, rowsPerTile, squaredDistanceAt, type Tile } from "../math/tile-product.js";
import type { Aggregator } from "../tasks/kernel.js";
import { nearestBySimd } from "./nearest-center-simd.js";

type Visitor = (row: number, center: number, cost: number) => void;

/** With at least this many centers and features, ruling out centers in float32 is faster than measuring all of them. */
const MIN_TILED_SIZE = 32;

/** Calls `visit` with the nearest center of each row, and the squared distance to it. */
export function forEachNearest(block: Block, centers: readonly Float64Array[], visit: Visitor): void {
  const findNearest = Math.min(centers.length, block.size) >= MIN_TILED_SIZE ? nearestByTiles : nearestBySimd;
  const found = isDense(block) ? findNearest(block, centers) : undefined;
  if (found !== undefined) {
    for (let row = 0; row < block.rowCount; row++) visit(row, found.nearest[row]!, found.costs[row]!);
    return;
  }
  const measure = isDense(block) ? denseDistances : sparseDistances;
  const packed = packCenters(centers);
  const distances = new Float64Array(packed.norms.length);
  for (let row = 0; row < block.rowCount; row++) {
    measure(block, row, packed, distances);
    let nearest = 0;
    for (let center = 1; center < centers.length; center++) {
      if (distances[center]! < distances[nearest]!) nearest = center;
    }
    visit(row, nearest, distances[nearest]!);
  }
}

const tiledCenters = new WeakMap<object, { readonly origin: Float64Array; readonly tiles: readonly Tile[] }>();

function nearestByTiles({ values, rowCount, size }: Block, centers: readonly Float64Array[]) {
  const step = rowsPerTile(size);
  if (!tiledCenters.has(centers)) {
    const all = new Float64Array(centers.length * size);
    for (const [index, center] of centers.entries()) all.set(center, index * size);
    const origin = meanOf(all, size);
    const tiles = Array.from({ length: Math.ceil(centers.length / step) }, (_, index) =>
      packTile(all.subarray(index * step * size, (index + 1) * step * size), origin),
    );
    tiledCenters.set(centers, { origin, tiles });
  }
  const { origin, tiles } = tiledCenters.get(centers)!;
  const nearest = new Int32Array(rowCount);
  const costs = new Float64Array(rowCount).fill(Infinity);
  for (let first = 0; first < rowCount; first += step) {
    const rows = packTile(values.subarray(first * size, (first + step) * size), origin);
    for (const [index, tile] of tiles.entries()) {
      forEachCandidate(rows, tile, costs.subarray(first), true, (i, j) => {
        const cost = squaredDistanceAt(values, (first + i) * size, centers[index * step + j]!, 0, size);
        if (cost >= costs[first + i]!) return;
        costs[first + i] = cost;
        nearest[first + i] = index * step + j;
      });
    }
  }
  return { nearest, costs };
}

/** The centers, padded with zeros to a multiple of four. */
interface PackedCenters {
  /** The first coordinate of every center, then the second, and so on. */
  readonly coordinates: Float64Array;
  /** The squared norm of each center. */
  readonly norms: Float64Array;
}

const packedCenters = new WeakMap<object, PackedCenters>();

/** Computed once per task. */
function packCenters(centers: readonly Float64Array[]): PackedCenters {
  let packed = packedCenters.get(centers);
  if (packed !== undefined) return packed;
  const count = 4 * Math.ceil(centers.length / 4);
  packed = { coordinates: new Float64Array(count * centers[0]!.length), norms: new Float64Array(count) };
  for (const [index, center] of centers.entries()) {
    for (let j = 0; j < center.length; j++) packed.coordinates[j * count + index] = center[j]!;
    packed.norms[index] = innerProduct(center, center);
  }
  packedCenters.set(centers, packed);
  return packed;
}

/** Measures four centers at a time, because the processor computes independent sums in parallel. */
function denseDistances({ values, size }: Block, row: number, { coordinates }: PackedCenters, distances: Float64Array) {
  const count = distances.length;
  const end = (row + 1) * size;
  for (let center = 0; center < count; center += 4) {
    let sum0 = 0;
    let sum1 = 0;
    let sum2 = 0;
    let sum3 = 0;
    for (let at = row * size, from = center; at < end; at++, from += count) {
      const value = values[at]!;
      const difference0 = value - coordinates[from]!;
      const difference1 = value - coordinates[from + 1]!;
      const difference2 = value - coordinates[from + 2]!;
      const difference3 = value - coordinates[from + 3]!;
      sum0 += difference0 * difference0;
      sum1 += difference1 * difference1;
      sum2 += difference2 * difference2;
      sum3 += difference3 * difference3;
    }
    distances[center] = sum0;
    distances[center + 1] = sum1;
    distances[center + 2] = sum2;
    distances[center + 3] = sum3;
  }
}

/** Starts from the distances to the origin, and corrects them for the stored values. */
function sparseDistances(block: Block, row: number, { coordinates, norms }: PackedCenters, distances: Float64Array) {
  const { values, indices, offsets } = block;
  const count = distances.length;
  distances.set(norms);
  for (let at = offsets[row]!; at < offsets[row + 1]!; at++) {
    const value = values[at]!;
    const from = indices[at]! * count;
    for (let center = 0; center < count; center++)
      distances[center]! += value * (value - 2 * coordinates[from + center]!);
  }
  for (let center = 0; center < count; center++) distances[center] = Math.max(distances[center]!, 0);
}

export interface Assignment {
  /** The number of rows of each center. */
  readonly sizes: Float64Array;
  /** The sum of the rows of each center, one after another. Empty unless it was requested. */
  readonly sums: Float64Array;
  /** The sum of the squared distances. */
  cost: number;
}

export const assignRows: Aggregator<{ centers: readonly Float64Array[]; withSums: boolean }, Block, Assignment> = {
  zero: ({ centers, withSums }) => ({
    sizes: new Float64Array(centers.length),
    sums: new Float64Array(withSums ? centers.length * centers[0]!.length : 0),
    cost: 0,
  }),
  add(assignment, block, { centers, withSums }) {
    forEachNearest(block, centers, (row, center, cost) => {
      assignment.sizes[center]!++;
      assignment.cost += cost;
      if (withSums) addRow(block, row, 1, assignment.sums, center * block.size);
    });
  },
  merge: (a, b) => ({ sizes: addInto(a.sizes, b.sizes), sums: addInto(a.sums, b.sums), cost: a.cost + b.cost }),
};

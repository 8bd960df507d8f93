/** An exact join of vectors. Both sides are cut into tiles, and every pair of tiles is compared on its own. */

import { RDD, VolleyError } from "volley";
import { estimateSize } from "volley/extend";
import { z } from "zod";
import { columnError, readVector, wrongSize } from "../data/columns.js";
import { toArray, type VectorLike } from "../data/vector.js";
import { column, parseParams } from "../model/schemas.js";
import { applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";

/** The parameters of `nearestNeighborsJoin`. Give `k`, `maxDistance` or both. */
export interface NearestNeighborsParams<Input extends string> {
  /** The column of vectors, on both sides. */
  readonly inputCol: Input;
  /** The largest number of items for each query. Of equally distant items, the earlier ones are kept. */
  readonly k?: number | undefined;
  /** The largest distance of a pair, inclusive. */
  readonly maxDistance?: number | undefined;
  /** The cosine distance is 1 minus the cosine similarity, from 0 to 2. Default: "cosine". */
  readonly metric?: "cosine" | "euclidean" | undefined;
}

const NAME = "nearestNeighborsJoin";
const PARAMS = {
  inputCol: column,
  k: z.int().min(1).optional(),
  maxDistance: z.number().min(0).optional(),
  metric: z.enum(["cosine", "euclidean"]).default("cosine"),
};
type Settings = z.output<z.ZodObject<typeof PARAMS>>;

/** A tile ends at either limit, which bounds the memory of a comparison and of its results. */
const TILE_ROWS = 256;
const TILE_BYTES = 4 << 20;

interface Tile {
  readonly partition: number;
  /** The position of the first row in its partition. */
  readonly start: number;
  readonly rows: readonly unknown[];
  readonly size: number;
  /** One vector after another. For the cosine, they have the length 1. */
  readonly values: Float64Array;
}

interface Neighbor {
  readonly row: unknown;
  readonly distance: number;
  readonly partition: number;
  readonly position: number;
}

interface Matches {
  readonly query: unknown;
  readonly neighbors: readonly Neighbor[];
}

/**
 * Pairs each query with its nearest items, by exact search. The result is lazy and in no particular order. If an RDD is
 * joined with itself, each row also matches itself. Actions fail with INVALID_DATA for vectors of different sizes, for
 * NaN, and for a zero vector under the cosine.
 *
 * @example nearestNeighborsJoin(questions, documents, { inputCol: "embedding", k: 10 })
 * @see scikit-learn's NearestNeighbors with algorithm="brute"
 */
export function nearestNeighborsJoin<
  Input extends string,
  A extends Readonly<Record<Input, VectorLike>>,
  B extends Readonly<Record<Input, VectorLike>>,
>(
  queries: RDD<A>,
  items: RDD<B>,
  params: NearestNeighborsParams<Input>,
): RDD<{ datasetA: A; datasetB: B; distCol: number }> {
  const settings = parseParams(NAME, params, PARAMS);
  if (!(queries instanceof RDD && items instanceof RDD))
    throw new VolleyError("INVALID_ARGUMENT", `${NAME} takes two RDDs`);
  if (settings.k === undefined && settings.maxDistance === undefined)
    throw new VolleyError("INVALID_OPTION", `${NAME} needs k, maxDistance or both`);
  // The product reads each partition many times. After a shuffle, that does not compute the embeddings again.
  const tilesOf = (rows: RDD<unknown>) =>
    applyKernel(NAME, rows, packTiles, settings).repartition(rows.context.defaultParallelism);
  const left = tilesOf(queries as RDD<unknown>);
  const right = (items as unknown) === queries ? left : tilesOf(items as RDD<unknown>);
  const matches = left.cartesian(right).flatMap(withArgs(compareTiles, settings));
  const nearest = settings.k === undefined ? matches : matches.reduceByKey(withArgs(mergeMatches, settings.k));
  return nearest.flatMap(toPairs) as never;
}

function packTiles(
  { inputCol, metric }: Settings,
  emit: (tile: Tile) => void,
  partition: number,
): Consumer<unknown, Tile> {
  let rows: unknown[] = [];
  let vectors: number[][] = [];
  let size: number | undefined;
  let [start, bytes] = [0, 0];
  const flush = () => {
    if (size === undefined || rows.length === 0) return;
    const values = new Float64Array(rows.length * size);
    for (const [index, vector] of vectors.entries()) values.set(vector, index * size);
    emit({ partition, start, rows, size, values });
    [start, bytes, rows, vectors] = [start + rows.length, 0, [], []];
  };
  return {
    add(row) {
      const vector = toArray(readVector(row, inputCol, size));
      size = vector.length;
      const length = metric === "cosine" ? vector.reduce((total, value) => Math.hypot(total, value), 0) : 1;
      if (length === 0)
        throw columnError(
          inputCol,
          "has a zero vector, which has no cosine distance",
          row,
          "drop such rows with filter",
        );
      rows.push(row);
      vectors.push(vector.map((value) => value / length));
      bytes += estimateSize(row) + size * Float64Array.BYTES_PER_ELEMENT;
      if (rows.length === TILE_ROWS || bytes >= TILE_BYTES) flush();
    },
    end: flush,
  };
}

function compareTiles(settings: Settings, [queries, items]: readonly [Tile, Tile]): [string, Matches][] {
  const { inputCol, metric, k, maxDistance = Infinity } = settings;
  const { size, partition } = items;
  if (queries.size !== size) throw wrongSize(inputCol, queries.size, size, items.rows[0]);
  return queries.rows.flatMap((query, index): [string, Matches][] => {
    const found: Neighbor[] = [];
    for (const [item, row] of items.rows.entries()) {
      // Unlike a dot product, differences give equal vectors the distance 0 exactly.
      const squared = squaredDistance(queries.values, index * size, items.values, item * size, size);
      const distance = metric === "cosine" ? Math.min(2, squared / 2) : Math.sqrt(squared);
      if (distance <= maxDistance) found.push({ row, distance, partition, position: items.start + item });
    }
    const neighbors = k === undefined ? found : nearestOf(found, k);
    return found.length === 0 ? [] : [[`${queries.partition} ${queries.start + index}`, { query, neighbors }]];
  });
}

function squaredDistance(a: Float64Array, aStart: number, b: Float64Array, bStart: number, size: number): number {
  let sum = 0;
  for (let at = 0; at < size; at++) {
    const difference = a[aStart + at]! - b[bStart + at]!;
    sum += difference * difference;
  }
  return sum;
}

function nearestOf(neighbors: Neighbor[], k: number): Neighbor[] {
  return neighbors
    .sort((a, b) => a.distance - b.distance || a.partition - b.partition || a.position - b.position)
    .slice(0, k);
}

function mergeMatches(k: number, a: Matches, b: Matches): Matches {
  return { query: a.query, neighbors: nearestOf([...a.neighbors, ...b.neighbors], k) };
}

function toPairs([, { query, neighbors }]: readonly [string, Matches]): object[] {
  return neighbors.map(({ row, distance }) => ({ datasetA: query, datasetB: row, distCol: distance }));
}

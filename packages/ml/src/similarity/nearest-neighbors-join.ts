/** An exact join of vectors. Both sides are cut into tiles, and each task compares some of the queries with all items. */

import { RDD, TaskContext, VolleyError } from "volley";
import { type Batch, declareFacts, mapBatchesAsync, replicate } from "volley/extend";
import { withOwnRows } from "volley/internal";
import * as z from "zod";
import type { VectorLike } from "../data/vector.js";
import { forEachCandidate, meanOf, packTile, type Tile } from "../math/tile-product.js";
import { column, parseParams } from "../model/schemas.js";
import { applyKernel, withArgs } from "../tasks/kernel.js";
import {
  bytesOf,
  packRowTiles,
  type RowTile,
  requireSameSize,
  rowsOf,
  squaredDistanceOf,
  TileStore,
} from "./row-tiles.js";

/** The parameters of `nearestNeighborsJoin`. Give `k`, `maxDistance` or both. */
export interface NearestNeighborsParams<Input extends string> {
  /** The column of vectors, on both sides. */
  readonly inputCol: Input;
  /** The largest number of items for each query. Of equally distant items, the earlier ones are kept. */
  readonly k?: number | undefined;
  /** The largest distance of a pair, inclusive. */
  readonly maxDistance?: number | undefined;
  /** The cosine distance is 1 minus the cosine similarity, from 0 to 2. Default: "cosine". */
  readonly distanceMeasure?: "cosine" | "euclidean" | undefined;
}

const NAME = "nearestNeighborsJoin";
const PARAMS = {
  inputCol: column,
  k: z.int().min(1).optional(),
  maxDistance: z.number().min(0).optional(),
  distanceMeasure: z.enum(["cosine", "euclidean"]).default("cosine"),
};
type Settings = z.output<z.ZodObject<typeof PARAMS>>;

/** The queries that a task holds, and the items that it keeps in memory, each take at most this part of its share. */
const MEMORY_SHARE = 0.25;
/** The estimated size of a `Neighbor`. */
const NEIGHBOR_BYTES = 80;
/** Scaling vectors to the length 1 moves them by less than this, so smaller differences of their distances are ties. */
const UNIT_VECTOR_ERROR = 1e-12;
/** The digits of a cosine distance that the scaling leaves intact. */
const COSINE_DIGITS = 14;

/** A tile of queries during the search. */
interface Queries {
  readonly tile: RowTile;
  /** Undefined for sparse vectors. */
  readonly packed: Tile | undefined;
  /** For each query, the squared distance beyond which items are of no interest. */
  readonly limits: Float64Array;
  /** The nearest items of each query so far. With `k`, they are in ascending order of distance. */
  readonly neighbors: Neighbor[][];
  rows?: unknown[];
}

interface Neighbor {
  readonly queries: Queries;
  readonly query: number;
  readonly itemTile: number;
  readonly item: number;
  readonly squared: number;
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
    throw new VolleyError("INVALID_ARGUMENT", `${NAME} needs k, maxDistance or both`);
  // Every task reads all items. After a shuffle, that does not compute the embeddings again.
  const taskCount = queries.context.defaultParallelism;
  const tilesOf = (rows: RDD<unknown>) => applyKernel(NAME, rows, packRowTiles, settings).repartition(taskCount);
  const left = tilesOf(queries as RDD<unknown>);
  const right = (items as unknown) === queries ? left : tilesOf(items as RDD<unknown>);
  const pairs = mapBatchesAsync([left, replicate(right, taskCount)], withArgs(joinTiles, settings), { name: NAME });
  return withOwnRows(declareFacts(pairs, { yields: "newRows", partitionCount: "default" })) as never;
}

/** Takes as many queries at a time as fit in memory, and passes over the items for each such group. */
async function* joinTiles(
  settings: Settings,
  queryBatches: AsyncIterable<Batch<RowTile>>,
  itemBatches: AsyncIterable<Batch<RowTile>>,
): AsyncGenerator<object> {
  const { memory } = TaskContext.get()!;
  const maxBytes = Math.floor(MEMORY_SHARE * memory.slotShare);
  let items: TileStore | undefined;
  const group: RowTile[] = [];
  let groupBytes = 0;
  for await (const batch of queryBatches) {
    items ??= await TileStore.of(itemBatches, maxBytes);
    for (const tile of batch.rows()) {
      // Deserialized rows are larger than their bytes, and the vectors get a copy in float32.
      const bytes = 2 * bytesOf(tile) + tile.count * Math.min(settings.k ?? 0, items.rowCount) * NEIGHBOR_BYTES;
      group.push(tile);
      const isReserved = groupBytes + bytes <= maxBytes && memory.reserve(bytes);
      if (isReserved) groupBytes += bytes;
      else {
        yield* search(group.splice(0), items, settings);
        memory.release(groupBytes);
        groupBytes = 0;
      }
    }
  }
  if (group.length > 0) yield* search(group, items!, settings);
}

function* search(tiles: readonly RowTile[], items: TileStore, settings: Settings): Generator<object> {
  const { inputCol, distanceMeasure, k, maxDistance = Infinity } = settings;
  const { signal } = TaskContext.get()!;
  const first = tiles[0]!;
  for (const tile of tiles) requireSameSize(first, tile, inputCol);
  const dense = tiles.find(({ sparse }) => sparse === undefined);
  const origin = dense && meanOf(dense.values, dense.size);
  const pack = ({ values, sparse }: RowTile) => (origin && sparse === undefined ? packTile(values, origin) : undefined);
  // The margin covers the rounding of the square. A Euclidean distance is then checked against `maxDistance` itself.
  const limit = distanceMeasure === "cosine" ? withRounding(2 * maxDistance) : maxDistance ** 2 * (1 + 1e-9);
  const group = tiles.map(
    (tile): Queries => ({
      tile,
      packed: pack(tile),
      limits: new Float64Array(tile.count).fill(limit),
      neighbors: Array.from({ length: tile.count }, () => []),
    }),
  );
  for (let itemTile = 0; itemTile < items.tileCount; itemTile++) {
    const tile = items.get(itemTile);
    requireSameSize(first, tile, inputCol);
    const packed = pack(tile);
    let rows: unknown[] | undefined;
    for (const queries of group) {
      signal.throwIfAborted();
      compare(queries, tile, packed, itemTile, settings);
      if (k !== undefined) continue;
      for (const ofQuery of queries.neighbors) {
        while (ofQuery.length > 0) yield toPair(ofQuery.pop()!, (rows ??= rowsOf(tile)), settings);
      }
    }
  }
  // The rows of the items that were found are read in a second pass, so that only one tile of them is held at a time.
  const found = group.flatMap(({ neighbors }) => neighbors.flat()).sort((a, b) => a.itemTile - b.itemTile);
  let rows: unknown[] = [];
  for (const [index, neighbor] of found.entries()) {
    if (neighbor.itemTile !== found[index - 1]?.itemTile) rows = rowsOf(items.get(neighbor.itemTile));
    yield toPair(neighbor, rows, settings);
  }
}

/** Adds the items of a tile to the neighbors of the queries. Items arrive in order, so the earlier one wins a tie. */
function compare(queries: Queries, items: RowTile, packed: Tile | undefined, itemTile: number, settings: Settings) {
  const { k, maxDistance = Infinity } = settings;
  const isCosine = settings.distanceMeasure === "cosine";
  const { limits, tile } = queries;
  const visit = (query: number, item: number) => {
    const squared = squaredDistanceOf(tile, query, items, item);
    if (squared > limits[query]! || (!isCosine && Math.sqrt(squared) > maxDistance)) return;
    const neighbors = queries.neighbors[query]!;
    const tied = isCosine ? withRounding(squared) : squared;
    let position = neighbors.length;
    if (k !== undefined) {
      while (position > 0 && neighbors[position - 1]!.squared > tied) position--;
    }
    neighbors.splice(position, 0, { queries, query, itemTile, item, squared });
    if (k === undefined || neighbors.length < k) return;
    neighbors.length = k;
    limits[query] = neighbors[k - 1]!.squared;
  };
  if (queries.packed && packed) {
    forEachCandidate(queries.packed, packed, limits, k === 1 && !isCosine, visit);
  } else {
    for (let query = 0; query < tile.count; query++) {
      for (let item = 0; item < items.count; item++) visit(query, item);
    }
  }
}

/** Returns the largest squared distance of unit vectors that may differ from `squared` only by rounding. */
function withRounding(squared: number): number {
  return (Math.sqrt(squared) + UNIT_VECTOR_ERROR) ** 2;
}

/** The cosine distance of unit vectors is half of their squared distance. */
function distanceOf(squared: number, { distanceMeasure, maxDistance = Infinity }: Settings): number {
  if (distanceMeasure === "euclidean") return Math.sqrt(squared);
  if (squared <= withRounding(0)) return 0;
  return Math.min(2, maxDistance, Number((squared / 2).toPrecision(COSINE_DIGITS)));
}

function toPair({ queries, query, item, squared }: Neighbor, itemRows: readonly unknown[], settings: Settings): object {
  queries.rows ??= rowsOf(queries.tile);
  return { datasetA: queries.rows[query], datasetB: itemRows[item], distCol: distanceOf(squared, settings) };
}

/**
 * The layout of ratings for ALS. Users and items are each hashed to partitions, and the ratings are stored twice: with
 * their user and with their item. To solve one side, each partition needs the factors of the other side's ids that occur
 * in its ratings. Sender and receiver both list these ids in ascending order, so messages hold factors and no ids.
 */

import type { RDD } from "volley";
import { partitionOfKey, shuffleBlocks } from "volley/extend";
import { asRow, compareIds, type Id, readId, readNumber } from "../data/columns.js";
import { type Aggregator, aggregate, applyKernel, type Consumer, inChunks } from "../tasks/kernel.js";
import { type FitRun, noRows } from "../tasks/run.js";

/** The ratings of one partition's ids, in compressed sparse rows. */
export interface RatingBlock {
  /** The ids of this side, in ascending order. */
  readonly ids: Id[];
  /** The ratings of `ids[i]` are at the positions `offsets[i]` to `offsets[i + 1] - 1`. */
  readonly offsets: Int32Array;
  readonly ratings: Float64Array;
  /** For each rating, the position of the other side's factor among the received ones. */
  readonly sources: Int32Array;
  /** For each partition of the other side, the positions in `ids` of the factors that it needs. */
  readonly routes: Int32Array[];
}

export interface Ratings {
  /** Each partition of these holds exactly one block. */
  readonly byUser: RDD<RatingBlock>;
  readonly byItem: RDD<RatingBlock>;
  readonly count: number;
  readonly numPartitions: number;
  /** Whether the ids of the users and of the items were bigints, which the model then returns too. */
  readonly hasBigints: InputChunk["hasBigints"];
}

interface RatingColumns {
  readonly userCol: string;
  readonly itemCol: string;
  readonly ratingCol: string;
}

/** Some ratings, as columns. `own` holds the ids of the side by which they are grouped, at first the users. */
interface Chunk {
  readonly own: Id[];
  readonly other: Id[];
  readonly ratings: number[];
}

interface InputChunk extends Chunk {
  readonly hasBigints: [users: boolean, items: boolean];
}

const RATINGS_PER_CHUNK = 16_384;
/** A task holds one block and the factors that it refers to, so more ratings get more partitions. */
const RATINGS_PER_PARTITION = 200_000;
/**
 * Iterations and recommendations do some work for each pair of partitions. Beyond a few partitions, a further slot therefore
 * gets one only if there are this many ratings for it.
 */
const RATINGS_PER_SLOT_MIN = 10_000;
const FEW_PARTITIONS = 4;

/** Returns both layouts, which are persisted until the run ends. */
export async function layOutRatings(run: FitRun, rows: RDD<unknown>, columns: RatingColumns): Promise<Ratings> {
  const chunks = run.persist(applyKernel(run.name, rows, packRatings, columns));
  const { count, hasBigints } = await aggregate(run, chunks, ratingCount, undefined);
  if (count === 0) throw noRows(run);
  const usefulSlots = Math.max(FEW_PARTITIONS, Math.ceil(count / RATINGS_PER_SLOT_MIN));
  const slots = Math.min(rows.context.defaultParallelism, usefulSlots);
  const numPartitions = Math.max(slots, Math.ceil(count / RATINGS_PER_PARTITION));
  const groupBy = async (side: "user" | "item") => {
    const routed = applyKernel(run.name, chunks, routeRatings, { side, numPartitions });
    const shuffle = shuffleBlocks(routed, numPartitions, { name: run.name });
    await shuffle.runMapStage(run.action);
    return run.persist(applyKernel(run.name, shuffle.rdd, buildRatingBlock, numPartitions));
  };
  const byUser = await groupBy("user");
  const byItem = await groupBy("item");
  await run.unpersist(chunks);
  return { byUser, byItem, count, numPartitions, hasBigints };
}

function emptyChunk(): Chunk {
  return { own: [], other: [], ratings: [] };
}

function packRatings(
  { userCol, itemCol, ratingCol }: RatingColumns,
  emit: (chunk: InputChunk) => void,
): Consumer<unknown> {
  return inChunks(RATINGS_PER_CHUNK, (rows) =>
    emit({
      own: rows.map((row) => readId(row, userCol)),
      other: rows.map((row) => readId(row, itemCol)),
      ratings: rows.map((row) => readNumber(row, ratingCol)),
      hasBigints: [typeof asRow(rows[0])[userCol] === "bigint", typeof asRow(rows[0])[itemCol] === "bigint"],
    }),
  );
}

const ratingCount: Aggregator<undefined, InputChunk, { count: number; hasBigints: InputChunk["hasBigints"] }> = {
  zero: () => ({ count: 0, hasBigints: [false, false] }),
  add(total, chunk) {
    if (total.count === 0) total.hasBigints = chunk.hasBigints;
    total.count += chunk.ratings.length;
  },
  merge: (a, b) => ({ count: a.count + b.count, hasBigints: (a.count > 0 ? a : b).hasBigints }),
};

function routeRatings(
  { side, numPartitions }: { side: "user" | "item"; numPartitions: number },
  emit: (message: [partition: number, chunk: Chunk]) => void,
): Consumer<Chunk> {
  return {
    add(chunk) {
      const [own, other] = side === "user" ? [chunk.own, chunk.other] : [chunk.other, chunk.own];
      const parts = Array.from({ length: numPartitions }, emptyChunk);
      for (const [index, id] of own.entries()) {
        const part = parts[partitionOfKey(id, numPartitions)]!;
        part.own.push(id);
        part.other.push(other[index]!);
        part.ratings.push(chunk.ratings[index]!);
      }
      for (const [partition, part] of parts.entries()) {
        if (part.own.length > 0) emit([partition, part]);
      }
    },
  };
}

function buildRatingBlock(numPartitions: number, emit: (block: RatingBlock) => void): Consumer<Chunk> {
  const all = emptyChunk();
  return {
    add({ own, other, ratings }) {
      all.own.push(...own);
      all.other.push(...other);
      all.ratings.push(...ratings);
    },
    end: () => emit(toBlock(all, numPartitions)),
  };
}

function toBlock({ own, other, ratings }: Chunk, numPartitions: number): RatingBlock {
  const ids = [...new Set(own)].sort(compareIds);
  // Factors arrive in the order of the senders' partitions. The second sort is stable.
  const sourceIds = [...new Set(other)].sort(compareIds).map((id) => ({ id, from: partitionOfKey(id, numPartitions) }));
  sourceIds.sort((a, b) => a.from - b.from);
  const positionOfId = new Map(ids.map((id, position) => [id, position]));
  const positionOfSource = new Map(sourceIds.map(({ id }, position) => [id, position]));

  const owners = own.map((id) => positionOfId.get(id)!);
  const offsets = new Int32Array(ids.length + 1);
  for (const owner of owners) offsets[owner + 1]!++;
  for (let owner = 0; owner < ids.length; owner++) offsets[owner + 1]! += offsets[owner]!;
  const block = { ids, offsets, ratings: new Float64Array(own.length), sources: new Int32Array(own.length) };
  const ends = offsets.slice();
  for (const [index, owner] of owners.entries()) {
    const at = ends[owner]!++;
    block.ratings[at] = ratings[index]!;
    block.sources[at] = positionOfSource.get(other[index]!)!;
  }

  const routes = Array.from({ length: numPartitions }, (): number[] => []);
  for (let owner = 0; owner < ids.length; owner++) {
    for (const source of block.sources.subarray(offsets[owner], offsets[owner + 1])) {
      const route = routes[sourceIds[source]!.from]!;
      if (route.at(-1) !== owner) route.push(owner);
    }
  }
  return { ...block, routes: routes.map((route) => new Int32Array(route)) };
}

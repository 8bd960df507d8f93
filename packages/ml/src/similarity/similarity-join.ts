/**
 * Finds the pairs of rows that share a bucket and are closer than a threshold.
 *
 * Most buckets hold a single row, so at first only fingerprints are shuffled, and rows are sent only to buckets in which
 * they have a partner. There, each side is cut into chunks, and every pair of chunks is a cell that is compared on its
 * own. No step holds more than a cell, however many rows a bucket has.
 */

import type { RDD } from "volley";
import { withOwnRows } from "volley/internal";
import { wrongSize } from "../data/columns.js";
import type { SparseVector } from "../data/vector.js";
import { createRandom } from "../math/random.js";
import { applyKernel, type Consumer, withArgs } from "../tasks/kernel.js";
import { type Found, lookUp } from "../tasks/look-up.js";
import { warn } from "../tasks/run.js";
import { bucketFinder, chooseBandSize, familyOf, fingerprint, type LshSettings, recallOf } from "./hash-families.js";

export interface JoinSettings extends LshSettings {
  readonly bandSize?: number | undefined;
  readonly threshold: number;
  readonly distCol: string;
}

interface Join extends JoinSettings {
  /** A row of an RDD that is joined with itself is on both sides, but is hashed and counted once. */
  readonly isSelfJoin: boolean;
}

const NAME = "approxSimilarityJoin";
/** The mean number of rows in a full chunk. A row is sent once for each chunk of the other side. */
const ROWS_PER_CHUNK = 512;
/** A join fails if it may find a smaller share of the pairs at its threshold. */
const MIN_RECALL = 0.9;

type Side = 0 | 1;
type Sizes = [ofA: number, ofB: number];
type Bucket = [bucket: number, ...Sizes];
type Cell = [bucket: number, chunkOfA: number, chunkOfB: number];

interface Member {
  readonly row: unknown;
  /** The buckets in which the row has partners, in ascending order. */
  readonly buckets: number[];
  readonly isA: boolean;
  readonly isB: boolean;
}

export function similarityJoin(a: RDD<unknown>, b: RDD<unknown>, settings: JoinSettings): RDD<unknown> {
  const join: Join = { ...settings, isSelfJoin: a === b };
  refuseLowRecall(a, settings);
  const ofSides = <T>(kernel: (args: Join & { side: Side }, emit: (item: T) => void) => Consumer<unknown>) =>
    a.context.union(
      (join.isSelfJoin ? [a] : [a, b]).map((rows, side) =>
        applyKernel(NAME, rows, kernel, { ...join, side: side as Side }),
      ),
    );

  const entries = ofSides(listBuckets);
  const sizes = entries.map(countEntry).reduceByKey(addSizes).filter(withArgs(hasPairs, join));
  const bucketsById = lookUp(NAME, sizes, entries).flatMap(toMembership).reduceByKey(mergeBuckets);
  const members = applyKernel(NAME, lookUp(NAME, bucketsById, ofSides(identifyRows)), sendToCells, join);
  return withOwnRows(members.groupByKey().flatMap(withArgs(compareCell, join)));
}

/** A user who sets `bandSize` has chosen the recall. Vectors of size 1 are the worst case of random projections. */
function refuseLowRecall(rows: RDD<unknown>, settings: JoinSettings): void {
  const { threshold, numHashTables, bandSize, bucketLength } = settings;
  const recall = recallOf(familyOf(settings).collisionProbability(threshold, 1), numHashTables, 1);
  if (bandSize !== undefined || recall >= MIN_RECALL) return;
  const problem = `it may find only ${Math.round(100 * recall)}% of the pairs near the threshold ${threshold}`;
  const options = bucketLength === undefined ? "numHashTables" : "bucketLength or numHashTables";
  warn(
    rows,
    "LOW_RECALL",
    NAME,
    `${problem}; lower the threshold, or raise ${options}. To accept that, pass bandSize: 1`,
  );
}

/** The lowest bit is the side. Different vectors may share an id, which only adds candidates. */
function idOf({ indices, values }: SparseVector, side: Side): number {
  return 2 * fingerprint(fingerprint(0, values) % 2 ** 31, indices) + side;
}

function listBuckets(
  join: Join & { side: Side },
  emit: (entry: [bucket: number, id: number]) => void,
): Consumer<unknown> {
  const { numHashTables, threshold, side } = join;
  const family = familyOf(join);
  let size: number | undefined;
  let bucketsOf: ((vector: SparseVector) => number[]) | undefined;
  return {
    add(row) {
      const vector = family.read(row, size);
      if (size === undefined) emit([SIZE_CHECK, vector.size]);
      size = vector.size;
      bucketsOf ??= bucketFinder(
        family,
        numHashTables,
        join.bandSize ?? chooseBandSize(family.collisionProbability(threshold, size), numHashTables),
      );
      const id = idOf(vector, side);
      for (const bucket of bucketsOf(vector)) emit([bucket, id]);
    },
  };
}

function identifyRows(
  join: Join & { side: Side },
  emit: (identified: [id: number, row: unknown]) => void,
): Consumer<unknown> {
  const family = familyOf(join);
  return { add: (row) => emit([idOf(family.read(row), join.side), row]) };
}

/** Vectors of different sizes would silently share no bucket. Each task reports its size under this key. */
const SIZE_CHECK = -1;

/** Under SIZE_CHECK, the sizes are the negated sizes of vectors, minus 1. */
function countEntry([bucket, id]: [number, number]): [number, Sizes] {
  return [bucket, bucket === SIZE_CHECK ? [-id - 1, -id - 1] : [1 - (id % 2), id % 2]];
}

function addSizes(a: Sizes, b: Sizes): Sizes {
  return a[0] < 0 ? [Math.min(a[0], b[0]), Math.max(a[1], b[1])] : [a[0] + b[0], a[1] + b[1]];
}

function hasPairs({ isSelfJoin, inputCol }: Join, [bucket, [ofA, ofB]]: [number, Sizes]): boolean {
  if (bucket === SIZE_CHECK && ofA !== ofB) throw wrongSize(inputCol, -ofA - 1, -ofB - 1);
  return isSelfJoin ? ofA > 1 : ofA > 0 && ofB > 0;
}

function toMembership([bucket, id, sizes]: Found<number, Sizes>): [id: number, buckets: Bucket[]][] {
  return sizes === undefined ? [] : [[id, [[bucket, ...sizes]]]];
}

function mergeBuckets(a: Bucket[], b: Bucket[]): Bucket[] {
  return [...a, ...b.filter(([bucket]) => !a.some((known) => known[0] === bucket))];
}

function sendToCells(
  { isSelfJoin, seed }: Join,
  emit: (sent: [Cell, Member]) => void,
  partition: number,
): Consumer<Found<unknown, Bucket[]>> {
  const random = createRandom(seed, "chunks", partition);
  return {
    add([id, row, found]) {
      // A row without partners still matches itself.
      const shared: Bucket[] = found ?? (isSelfJoin ? [[-id - 1, 1, 0]] : []);
      const buckets = shared.map(([bucket]) => bucket).sort((a, b) => a - b);
      const side = id % 2;
      for (const [bucket, ...sizes] of shared) {
        const chunks = sizes.map((size) => Math.ceil(size / ROWS_PER_CHUNK));
        const own = Math.floor(random() * chunks[side]!);
        for (let other = 0; other < chunks[isSelfJoin ? 0 : 1 - side]!; other++) {
          const isBoth = isSelfJoin && other === own;
          if (side === 0) emit([[bucket, own, other], { row, buckets, isA: true, isB: isBoth }]);
          if (side === 1 || (isSelfJoin && !isBoth))
            emit([[bucket, other, own], { row, buckets, isA: false, isB: true }]);
        }
      }
    },
  };
}

/** A pair is compared only in the lowest bucket that it shares, so it is returned once. */
function* compareCell(join: Join, [[bucket], members]: [Cell, Member[]]): Generator<unknown> {
  const family = familyOf(join);
  const points = members.map((member) => ({ ...member, vector: family.read(member.row) }));
  const others = points.filter(({ isB }) => isB);
  for (const a of points) {
    if (!a.isA) continue;
    for (const b of others) {
      if (lowestShared(a.buckets, b.buckets) !== bucket) continue;
      const distance = family.distance(a.vector, b.vector);
      if (distance < join.threshold) yield { datasetA: a.row, datasetB: b.row, [join.distCol]: distance };
    }
  }
}

function lowestShared(a: readonly number[], b: readonly number[]): number | undefined {
  for (let i = 0, j = 0; i < a.length && j < b.length;) {
    if (a[i] === b[j]) return a[i];
    if (a[i]! < b[j]!) i++;
    else j++;
  }
  return undefined;
}

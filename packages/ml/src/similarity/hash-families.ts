/** Families of locality-sensitive hash functions, under which nearby vectors tend to have equal values. */

import { INT32_MAX } from "volley/internal";
import { columnError, readVector } from "../data/columns.js";
import { forEachNonZero, isSparse, type SparseVector, sizeOf, type Vector } from "../data/vector.js";
import { createRandom, drawGaussian } from "../math/random.js";

export interface LshSettings {
  readonly inputCol: string;
  readonly numHashTables: number;
  readonly seed: number;
  /** Only random projections have it. */
  readonly bucketLength?: number | undefined;
}

export interface HashFamily {
  /** Reads a row's vector, and keeps its non-zero elements. */
  read(row: unknown, size?: number): SparseVector;
  distance(a: SparseVector, b: SparseVector): number;
  /** The probability that one function has the same value for two vectors of this size at this distance. */
  collisionProbability(distance: number, size: number): number;
  /** Returns a function that computes the first `count` hash values of a vector. They are integers. */
  hasher(count: number): (vector: SparseVector) => ArrayLike<number>;
}

export function familyOf(settings: LshSettings): HashFamily {
  return settings.bucketLength === undefined ? minHash(settings) : randomProjection(settings, settings.bucketLength);
}

/** The finalizer of MurmurHash3, a permutation of the 32-bit integers. */
function mix(value: number): number {
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  value = Math.imul(value ^ (value >>> 13), 0xc2b2ae35);
  return value ^ (value >>> 16);
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

/** Hashes some elements of a list to an integer below 2^52. */
export function fingerprint(salt: number, values: ArrayLike<number>, from = 0, to = values.length): number {
  let high = mix(salt + 1);
  let low = mix(~salt);
  for (let i = from; i < to; i++) {
    // Adding zero turns -0 into 0.
    double[0] = values[i]! + 0;
    high = mix(high ^ halves[0]!) + halves[1]!;
    low = mix(low ^ halves[1]!) ^ mix(high);
  }
  return (mix(high) >>> 12) * 2 ** 32 + (mix(low) >>> 0);
}

function nonZerosOf(vector: Vector): SparseVector {
  if (isSparse(vector) && !vector.values.includes(0)) return vector;
  const indices: number[] = [];
  const values: number[] = [];
  forEachNonZero(vector, (index, value) => {
    indices.push(index);
    values.push(value);
  });
  return { size: sizeOf(vector), indices: new Int32Array(indices), values: new Float64Array(values) };
}

/** A vector stands for the set of its non-zero positions, and a function is the minimum of a permutation (Broder, 1997). */
function minHash({ inputCol, seed }: LshSettings): HashFamily {
  return {
    read(row, size) {
      const vector = nonZerosOf(readVector(row, inputCol, size));
      if (vector.indices.length > 0) return vector;
      throw columnError(inputCol, "has an empty set, which MinHash cannot compare", row, "drop such rows with filter");
    },
    distance({ indices: a }, { indices: b }) {
      let shared = 0;
      for (let i = 0, j = 0; i < a.length && j < b.length;) {
        const difference = a[i]! - b[j]!;
        if (difference === 0) shared++;
        if (difference <= 0) i++;
        if (difference >= 0) j++;
      }
      return 1 - shared / (a.length + b.length - shared);
    },
    collisionProbability: (distance) => Math.max(1 - distance, 0),
    hasher(count) {
      const random = createRandom(seed, "minHash");
      const salts = new Int32Array(count).map(() => random() * 2 ** 32);
      return ({ indices }) => {
        const minima = new Int32Array(count).fill(INT32_MAX);
        for (const index of indices) {
          const mixed = mix(index);
          for (let h = 0; h < count; h++) minima[h] = Math.min(minima[h]!, mix(mixed ^ salts[h]!));
        }
        return minima;
      };
    },
  };
}

/** A task remembers at most 16 MiB of random directions, and draws others again when it needs them. */
const MAX_REMEMBERED_COORDINATES = 1 << 21;
const INTEGRATION_STEPS = 200;

/**
 * A function projects onto a random direction, and cuts the line into buckets from a random offset (Datar et al., 2004).
 * Directions have a length of about 1, so `bucketLength` means what it does in Spark.
 */
function randomProjection({ inputCol, seed }: LshSettings, bucketLength: number): HashFamily {
  return {
    read: (row, size) => nonZerosOf(readVector(row, inputCol, size)),
    distance(a, b) {
      let total = 0;
      for (let i = 0, j = 0; i < a.indices.length || j < b.indices.length;) {
        const ofA = i < a.indices.length ? a.indices[i]! : a.size;
        const ofB = j < b.indices.length ? b.indices[j]! : b.size;
        total += ((ofA <= ofB ? a.values[i++]! : 0) - (ofB <= ofA ? b.values[j++]! : 0)) ** 2;
      }
      return Math.sqrt(total);
    },
    collisionProbability(distance, size) {
      // Projections that are t deviations apart share a bucket with the probability 1 - t / width.
      const width = (bucketLength * Math.sqrt(size)) / distance;
      const step = Math.min(width, 8) / INTEGRATION_STEPS;
      let total = 0;
      for (let i = 0.5; i < INTEGRATION_STEPS; i++)
        total += Math.exp(-((i * step) ** 2) / 2) * (1 - (i * step) / width);
      return width === 0 ? 0 : Math.min(total * step * Math.sqrt(2 / Math.PI), 1);
    },
    hasher(count) {
      const offsets = new Float64Array(count).map(createRandom(seed, "offsets"));
      const featureToCoordinates = new Map<number, Float64Array>();
      const coordinatesOf = (feature: number) => {
        let coordinates = featureToCoordinates.get(feature);
        if (coordinates !== undefined) return coordinates;
        const random = createRandom(seed, "directions", feature);
        coordinates = new Float64Array(count).map(() => drawGaussian(random));
        if (featureToCoordinates.size * count < MAX_REMEMBERED_COORDINATES)
          featureToCoordinates.set(feature, coordinates);
        return coordinates;
      };
      return ({ size, indices, values }) => {
        const projections = new Float64Array(count);
        for (let i = 0; i < indices.length; i++) {
          const coordinates = coordinatesOf(indices[i]!);
          for (let h = 0; h < count; h++) projections[h]! += values[i]! * coordinates[h]!;
        }
        const scale = bucketLength * Math.sqrt(size || 1);
        for (let h = 0; h < count; h++) projections[h] = Math.floor(projections[h]! / scale + offsets[h]!);
        return projections;
      };
    },
  };
}

/** Pairs at the threshold of a join are found with this probability, and closer ones with a higher one. */
const TARGET_RECALL = 0.99;
/** Longer bands would take more hashing, and hardly remove more candidates. */
const MAX_BAND_SIZE = 16;

/** Returns the probability that a pair shares a bucket in some table. */
export function recallOf(collisionProbability: number, numHashTables: number, bandSize: number): number {
  return 1 - (1 - collisionProbability ** bandSize) ** numHashTables;
}

/** Returns the largest number of hash values per table that reaches the target recall, or else 1. */
export function chooseBandSize(collisionProbability: number, numHashTables: number): number {
  let bandSize = 1;
  while (bandSize < MAX_BAND_SIZE && recallOf(collisionProbability, numHashTables, bandSize + 1) >= TARGET_RECALL)
    bandSize++;
  return bandSize;
}

/** Returns a function that computes a vector's bucket in each table, from a band of hash values. */
export function bucketFinder(
  family: HashFamily,
  numHashTables: number,
  bandSize: number,
): (vector: SparseVector) => number[] {
  const hash = family.hasher(numHashTables * bandSize);
  return (vector) => {
    const hashes = hash(vector);
    const buckets: number[] = [];
    for (let table = 0; table < numHashTables; table++)
      buckets.push(fingerprint(table, hashes, table * bandSize, (table + 1) * bandSize));
    return buckets;
  };
}

/**
 * Partitioners map keys to reduce partitions (Spark's Partitioner). Two RDDs with equal partitioners can be joined
 * without a shuffle.
 */

import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { VolleyError } from "../lib/errors.js";
import { hashKey, partitionOfHash } from "../lib/keys/hash.js";
import { compareValues, isGreater } from "../lib/keys/ordering.js";
import { threeWayComparator } from "../lib/keys/three-way-comparator.js";

/**
 * The base class for custom partitioners. `getPartition` runs on executors, so an instance is serialized with its class
 * and fields like any other captured value.
 *
 * @example
 * class ByFirstLetter extends Partitioner {
 *   constructor() { super(26); }
 *   getPartition(key) { return key.charCodeAt(0) % 26; }
 * }
 */
export abstract class Partitioner {
  /** The count passed to the constructor. A subclass may omit it and define a `numPartitions` getter instead. */
  protected partitionCount = 0;

  /** Omit the argument if the subclass assigns `numPartitions` itself or defines it as a getter. */
  constructor(numPartitions = 0) {
    this.partitionCount = checkedCount(numPartitions);
  }

  /** The number of partitions. Subclasses may assign it: `this.numPartitions = n`. */
  get numPartitions(): number {
    return this.partitionCount;
  }

  protected set numPartitions(count: number) {
    this.partitionCount = checkedCount(count);
  }

  /** Returns the partition of a key, an integer from 0 to numPartitions - 1. */
  abstract getPartition(key: unknown): number;

  /** Returns whether `other` assigns every key to the same partition. By default, a partitioner equals only itself. */
  equals(other: unknown): boolean {
    return this === other;
  }
}

function checkedCount(count: number): number {
  if (Number.isInteger(count) && count >= 0) return count;
  throw new VolleyError("INVALID_ARGUMENT", `numPartitions must be an integer of at least 0, not ${String(count)}`);
}

/** Partitions keys by their portable hash, so keys that are equal by value go to the same partition. */
export class HashPartitioner extends Partitioner {
  /** Returns the key's portable hash modulo the number of partitions. Throws UNSUPPORTED_KEY if it cannot be hashed. */
  getPartition(key: unknown): number {
    return partitionOfHash(hashKey(key), this.numPartitions);
  }

  /** @internal False while `numPartitions` is an estimate. */
  get isKnown(): boolean {
    return true;
  }

  /** Returns whether `other` is a hash partitioner with the same number of partitions. */
  override equals(other: unknown): boolean {
    if (this === other) return true;
    if (!partitionsByHash(this) || !partitionsByHash(other) || !this.isKnown || !other.isKnown) return false;
    return other.numPartitions === this.numPartitions;
  }
}

/** Returns whether the partitioner uses only the key's portable hash. A subclass may override `getPartition`. */
export function partitionsByHash(partitioner: unknown): partitioner is HashPartitioner {
  return partitioner instanceof HashPartitioner && partitioner.getPartition === HashPartitioner.prototype.getPartition;
}

export type Compare = (a: never, b: never) => number;

/** Describes the RDD whose keys a range partitioner has yet to sample. */
export interface RangeSource {
  /** If true, use as many ranges as the sampled RDD has partitions, instead of the requested number. */
  readonly sameCount?: boolean;
  /** The lineage node whose rows' keys are sampled. */
  readonly node: unknown;
  /** Extracts the key of a row. If undefined, the key is the row's first element. */
  readonly keyOf: ((row: never) => unknown) | undefined;
}

/** Stored outside the partitioners because functions may capture a partitioner, and lineage is not serializable. */
const sourceOf = new WeakMap<RangePartitioner, RangeSource>();

/**
 * Partitions keys into ranges with roughly equal numbers of rows. The bounds are determined by sampling the keys when
 * an action first needs them. Until then, `numPartitions` is the requested number and `getPartition` throws. If there
 * are few distinct keys, there may be fewer ranges than requested.
 */
export class RangePartitioner extends Partitioner {
  /** If false, the first range holds the largest keys. */
  readonly ascending: boolean;
  /** The key comparator, or undefined for Volley's default total order. */
  readonly compare: Compare | undefined;
  /** The upper bounds of all ranges except the highest, in ascending order. Undefined until the keys are sampled. */
  bounds: readonly unknown[] | undefined = undefined;

  /** `rdd` is the RDD of pairs to sample. `compare` orders the keys and defaults to Volley's total order. */
  constructor(
    numPartitions: number,
    rdd: { readonly node: unknown } | RangeSource,
    ascending = true,
    compare?: Compare,
  ) {
    super(numPartitions);
    this.ascending = ascending;
    this.compare = compare;
    sourceOf.set(this, "keyOf" in rdd ? rdd : { node: rdd.node, keyOf: undefined });
  }

  /** @internal Returns the RDD to sample, or undefined in a copy of the partitioner that a function captured. */
  source(): RangeSource | undefined {
    return sourceOf.get(this);
  }

  /** @internal Also drops the sampled RDD, which the partitioner would otherwise keep alive beyond a checkpoint. */
  setBounds(bounds: readonly unknown[]): void {
    this.bounds = bounds;
    sourceOf.delete(this);
  }

  /** The requested number of partitions, or the actual number of ranges once the bounds are known. */
  override get numPartitions(): number {
    return this.bounds === undefined ? this.partitionCount : this.bounds.length + 1;
  }

  /** Returns the index of the key's range. Throws INVALID_ARGUMENT if the bounds are not known yet. */
  getPartition(key: unknown): number {
    if (this.bounds === undefined) {
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "the ranges of this RangePartitioner are not known before an action has used it",
      );
    }
    return rangeOf(key, this.bounds, this.compare, this.ascending);
  }

  /** Returns whether `other` is a range partitioner with the same bounds, direction and comparator. */
  override equals(other: unknown): boolean {
    if (this === other) return true;
    if (!(other instanceof RangePartitioner) || this.bounds === undefined || other.bounds === undefined) return false;
    const mine = this.bounds;
    const theirs = other.bounds;
    return (
      this.ascending === other.ascending &&
      this.compare === other.compare &&
      mine.length === theirs.length &&
      mine.every((bound, index) => compareValues(bound, theirs[index]) === 0)
    );
  }
}

/**
 * Finds the range of a key by binary search over ascending upper bounds, which are inclusive. Descending order uses the
 * same ranges, numbered in reverse.
 */
export function rangeOf(
  key: unknown,
  bounds: readonly unknown[],
  compare: Compare | undefined,
  ascending: boolean,
): number {
  const order = compare === undefined ? undefined : threeWayComparator(compare as typeof compareValues);
  let low = 0;
  let high = bounds.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (order === undefined ? isGreater(key, bounds[middle]) : order(key, bounds[middle]) > 0) low = middle + 1;
    else high = middle;
  }
  return ascending ? low : bounds.length - low;
}

rejectSurplusArguments(Partitioner, HashPartitioner, RangePartitioner);

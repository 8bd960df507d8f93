/** The unit in which state is stored, and the order of the entries in a segment. */

import { keysEqual, partitionOfKey } from "volley/extend";
import { roundedKeysEqual } from "volley/internal";

/** Marks a key without state or without input. `undefined` cannot, because it is a valid total. */
export const ABSENT = Symbol("absent");
export type Maybe<T> = T | typeof ABSENT;

export const NEVER = Number.POSITIVE_INFINITY;
/** A hash and the index of a batch's key must fit into one number together. */
export const HASH_VALUES = 2 ** 28;

/** Most operators have one entry per key. A join has many, which `side`, `time` and `batchId` tell apart. */
export interface Entry {
  readonly hash: number;
  readonly key: unknown;
  /** ABSENT hides the entry in older segments. */
  readonly value: unknown;
  readonly side: number;
  readonly time: number;
  readonly batchId: number;
  /** The operator visits the key when the watermark reaches this time. */
  readonly eventTimer: number;
  /** The operator visits the key when the clock reaches this time. */
  readonly clockTimer: number;
  /** The clock time at which the entry's time to live ends. */
  readonly expiresAt: number;
  /** 1 if Volley 0.1 stored the key, and so dropped the digits of its Dates below a millisecond. Otherwise 0. */
  readonly isRounded: number;
}

export function hashOf(key: unknown): number {
  return partitionOfKey(key, HASH_VALUES);
}

export function createEntry(hash: number, key: unknown, value: unknown) {
  return {
    hash,
    key,
    value,
    side: 0,
    time: 0,
    batchId: 0,
    eventTimer: NEVER,
    clockTimer: NEVER,
    expiresAt: NEVER,
    isRounded: 0,
  };
}

export function isEntryOf(entry: Entry, key: unknown): boolean {
  return entry.isRounded === 1 ? roundedKeysEqual(entry.key, key) : keysEqual(entry.key, key);
}

export function compareEntries(a: Entry, b: Entry): number {
  return a.hash - b.hash || a.side - b.side || a.time - b.time || a.batchId - b.batchId;
}

/** Takes entries from newest to oldest, and returns the newest version of each, in order. */
export function newestVersions(entries: Entry[]): Entry[] {
  if (entries.length < 2) return entries;
  // Usually all are versions of one entry, and calling `sort` would take longer than the rest.
  for (let at = 1; at < entries.length; at++) {
    if (compareEntries(entries[at - 1]!, entries[at]!) <= 0) continue;
    entries.sort(compareEntries);
    break;
  }
  const newest: Entry[] = [];
  for (const entry of entries) {
    let isHidden = false;
    for (let at = newest.length - 1; !isHidden && at >= 0 && compareEntries(newest[at]!, entry) === 0; at--)
      isHidden = keysEqual(newest[at]!.key, entry.key);
    if (!isHidden) newest.push(entry);
  }
  return newest;
}

export function isLive(entry: Entry): boolean {
  return entry.value !== ABSENT;
}

/**
 * Converts a key table's keys to a column directly from their stored form: strings as bytes, numbers as they are, and
 * tuples as one column per element. Keys are materialized only if the column falls back to kind `any`.
 */
import { type ColumnPlan, plan, planStruct, withLazyValues } from "../../columnar/encode/column-plan.js";
import { planTyped } from "../../columnar/encode/plan-values.js";
import { WORD_BYTES } from "../../columnar/strings/string-words.js";
import type { KeyBytes } from "./key-bytes.js";
import type { KeyIndex } from "./key-index.js";
import type { TupleTable } from "./tuple-table.js";

/** A numeric key and its aggregate state take 12 or 16 bytes. */
const NUMBER_BYTES = 16;

/** Whether the keys can be copied directly into columns. */
export function haveColumns({ strings, numbers, tuples }: KeyIndex): boolean {
  if (strings !== undefined) return !strings.hasLoneSurrogates;
  if (tuples !== undefined) return tuples.indices.every((index) => index === undefined || haveColumns(index));
  return numbers !== undefined;
}

/**
 * Yields columns of the keys with the given group ids, each with at most `rowsMax` rows and about `bytesMax` bytes.
 * Requires `haveColumns(keys)`.
 */
export function* keyPlans(
  keys: KeyIndex,
  groupIds: Uint32Array,
  rowsMax: number,
  bytesMax: number,
): Generator<ColumnPlan> {
  const bytesAt = columnBytes(keys);
  for (let from = 0; from < groupIds.length;) {
    let until = from;
    let byteLength = 0;
    while (until < groupIds.length && until - from < rowsMax && (byteLength < bytesMax || until === from))
      byteLength += bytesAt(groupIds[until++]!);
    yield planKeys(keys, groupIds.subarray(from, until));
    from = until;
  }
}

/** Returns a function that estimates a key's size in a column, in bytes. */
function columnBytes({ strings, tuples }: KeyIndex): (groupId: number) => number {
  if (strings !== undefined) return (groupId) => strings.lengthOf(groupId);
  if (tuples === undefined) return () => NUMBER_BYTES;
  const bytesOf = tuples.indices.map((index) => (index === undefined ? undefined : columnBytes(index)));
  return (groupId) =>
    bytesOf.reduce((sum, bytesAt, position) => sum + (bytesAt?.(tuples.codeAt(groupId, position)) ?? NUMBER_BYTES), 0);
}

function planKeys(keys: KeyIndex, groupIds: Uint32Array): ColumnPlan {
  const { strings, numbers, tuples } = keys;
  if (strings !== undefined) return planStringKeys(strings, groupIds);
  return tuples === undefined ? planNumbers(numbers as Int32Array, groupIds) : planTuples(tuples, groupIds);
}

function planNumbers(numbers: Int32Array | Float64Array, groupIds: Uint32Array): ColumnPlan {
  const own = numbers instanceof Int32Array ? new Int32Array(groupIds.length) : new Float64Array(groupIds.length);
  for (let i = 0; i < groupIds.length; i++) own[i] = numbers[groupIds[i]!]!;
  return planTyped(own) as ColumnPlan;
}

/** The strings must not contain lone surrogates. */
function planStringKeys(strings: KeyBytes, groupIds: Uint32Array): ColumnPlan {
  let byteLength = 0;
  for (let i = 0; i < groupIds.length; i++) byteLength += strings.lengthOf(groupIds[i]!);
  const data = new Uint8Array(byteLength + WORD_BYTES);
  const offsets = new Int32Array(groupIds.length + 1);
  strings.copyStrings(groupIds, data, offsets);
  const column = plan({ kind: "utf8", nulls: "none" }, [], groupIds.length, {
    data: data.subarray(0, byteLength),
    offsets,
  });
  return withLazyValues(column, () => Array.from(groupIds, (groupId) => strings.stringAt(groupId)));
}

function planTuples(tuples: TupleTable, groupIds: Uint32Array): ColumnPlan {
  const children = tuples.indices.map((index, position) => {
    const codes = new Uint32Array(groupIds.length);
    for (let i = 0; i < groupIds.length; i++) codes[i] = tuples.codeAt(groupIds[i]!, position);
    return index === undefined ? (planTyped(new Int32Array(codes.buffer)) as ColumnPlan) : planKeys(index, codes);
  });
  return planStruct(tuples.names, children, groupIds.length);
}

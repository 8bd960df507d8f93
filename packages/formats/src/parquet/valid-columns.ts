/** Decides from the footer whether a column that a job does not read could make a bad record. */

import type { RowGroup, SchemaElement, Statistics } from "hyparquet";
import { isValidDate, type ValueType } from "volley/schema";
import type { ValueDecoder } from "./parquet-types.js";

/** Whether all values of a flat column convert to valid ones of `type`. Statistics do not tell whether a float is NaN. */
export function isAlwaysValid(
  element: SchemaElement,
  decoder: ValueDecoder,
  type: ValueType,
  groups: readonly RowGroup[],
): boolean {
  const everyChunk = (test: (statistics: Statistics) => boolean) =>
    groups.every(({ columns }) => {
      const chunk = columns.find(({ meta_data: one }) => one?.path_in_schema[0] === element.name)?.meta_data;
      return chunk?.statistics !== undefined && test(chunk.statistics);
    });
  const hasBounds = (test: (bound: unknown) => boolean) =>
    everyChunk(({ min_value: min, max_value: max }) => test(min) && test(max));
  const mayRejectNull = type.isNullable !== true && element.repetition_type !== "REQUIRED";
  if (mayRejectNull && !everyChunk(({ null_count: nulls }) => nulls === 0n)) return false;
  if (type.kind === "date") return decoder.type === "Date" && hasBounds(isValidDate);
  if (type.kind !== "number" && type.kind !== "safeint") return decoder.type === type.kind;
  if (decoder.type === "number") return element.type === "INT32";
  const isSigned = decoder.type === "bigint" && !("stored" in decoder.stored);
  return isSigned && hasBounds((bound) => typeof bound === "bigint" && Number.isSafeInteger(Number(bound)));
}

/** Parquet has no durations. pyarrow and Polars store them as integers, and state their units in the footer's `ARROW:schema`. */

import { FIELD, SCHEMA } from "./ipc/arrow-schema.js";
import { FlatbufferReader } from "./ipc/flatbuffer-reader.js";

const DURATION = 18;
const UNITS = ["s", "ms", "us", "ns"];
/** Ends the walk of damaged metadata in which a field contains itself. */
const FIELDS_MAX = 100_000;

/** Returns the units of the durations in each column that has any. `base64` is the value of `ARROW:schema`. */
export function durationUnits(base64: string): Map<string, string[]> {
  const columnToUnits = new Map<string, string[]>();
  try {
    const bytes = Buffer.from(base64, "base64");
    const reader = new FlatbufferReader(bytes.subarray(bytes.readInt32LE(0) === -1 ? 8 : 4));
    const elements = (vector: number) =>
      Array.from({ length: vector && reader.vectorLength(vector, 4) }, (_, index) => reader.element(vector, index));
    const columns = elements(reader.reference(reader.reference(reader.root(), 2), SCHEMA.fields));
    const fields = columns.map((field) => ({ field, column: field }));
    for (const { field, column } of fields) {
      if (fields.length > FIELDS_MAX) break;
      for (const child of elements(reader.reference(field, FIELD.children))) fields.push({ field: child, column });
      if (reader.uint8(field, FIELD.typeKind, 0) !== DURATION) continue;
      const unit = UNITS[reader.int16(reader.reference(field, FIELD.type), 0, 1)] ?? "?";
      columnToUnits.getOrInsert(reader.string(reader.reference(column, FIELD.name)), []).push(unit);
    }
  } catch {
    // The columns can be read without this metadata, so a file in which it is damaged is not refused.
  }
  return columnToUnits;
}

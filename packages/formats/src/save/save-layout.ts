/** Derives the columns and the partition keys of a save from the type of its rows and from the existing table. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { type Field, type StructType, typeOfPart, type ValueType } from "volley/schema";
import { withoutEmptyStructs } from "../base/json-columns.js";
import type { ReferenceColumns } from "../read/format-reader.js";
import { dateStyleOf } from "../write/column-text.js";
import type { PartitionKey } from "../write/partition-keys.js";
import type { ColumnPlan } from "./plan-columns.js";
import { isTyped, type SaveLayout, type SaveSettings } from "./save-task.js";
import { adoptColumns } from "./table-columns.js";

/** What a save has found at its target. */
export interface SaveTarget {
  readonly method: string;
  readonly keys: readonly PartitionKey[];
  /** Some of the table's files, which show how its directories spell dates. It is empty only for a new table. */
  readonly files: readonly InputFile[];
  readonly isTargetEmpty: boolean;
  readonly reference: ReferenceColumns | undefined;
}

export function saveLayout(
  { type: given, isComplete }: Pick<ColumnPlan, "type" | "isComplete">,
  target: SaveTarget,
  settings: SaveSettings,
): SaveLayout {
  const type = settings.format === "parquet" ? withoutEmptyStructs(given) : given;
  const { method, keys, files, isTargetEmpty, reference } = target;
  const partitionBy = keys.map(({ name }) => name);
  const fields = isComplete
    ? storedColumns(type, { ...settings, partitionBy }, method)
    : type.fields.filter(({ name }) => !partitionBy.includes(name));
  // Some writers store the partition keys in the files too.
  const repeated = type.fields.filter(
    ({ name }) => partitionBy.includes(name) && reference?.columns.some((one) => one.name === name),
  );
  const columns =
    reference === undefined ? fields : adoptColumns(method, [...fields, ...repeated], reference, settings);
  return {
    columns,
    keys: keys.map((key) => savedKey(key, typeOfPart(type, key), files, settings)),
    // Other engines cannot read a Parquet file without columns.
    writesEmptyFiles: isTargetEmpty && (columns.length > 0 || !isTyped(settings.format)),
  };
}

/** `field` is the type that the rows give the key. */
function savedKey(key: PartitionKey, field: ValueType, files: readonly InputFile[], { schema }: SaveSettings) {
  const dateStyle = dateStyleOf(key.name, field, files);
  // A schema can state that a key whose values have been whole numbers so far may have fractions.
  const allowsFractions = key.type === "integer" && schema !== undefined && field.kind === "number";
  const isNewDate = files.length === 0 && dateStyle === "day";
  return { ...key, dateStyle, type: allowsFractions ? undefined : isNewDate ? ("date" as const) : key.type };
}

export function storedColumns({ fields }: StructType, { format, partitionBy }: SaveSettings, method: string): Field[] {
  const invalid = (problem: string) => new VolleyError("INVALID_ARGUMENT", `${method}: ${problem}`);
  const names = fields.map(({ name }) => name);
  const missing = partitionBy.find((name) => !names.includes(name));
  if (missing !== undefined)
    throw invalid(`partitionBy names "${missing}", but the fields of the rows are ${names.join(", ")}`);
  const columns = fields.filter(({ name }) => !partitionBy.includes(name));
  if (columns.length > 0 || format === "json") return columns;
  if (partitionBy.length > 0) throw invalid("partitionBy must leave at least one field to store in the files");
  throw new VolleyError("INVALID_DATA", `${method}: the rows have no fields`);
}

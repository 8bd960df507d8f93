/**
 * Decides the columns of every write. The order of authority is the table, the schema, the types of the source, and then
 * the rows. Rows that one write accepts must give the same table when they arrive in two.
 */

import { type FileFormat, type RDD, VolleyError } from "volley";
import { type Batch, createSource, mapBatchesAsync, type Planner } from "volley/extend";
import { discardAccumulatorUpdates, type keepableRows, warnOnce } from "volley/internal";
import {
  childPath,
  combineTypes,
  completeType,
  containsKind,
  type Field,
  rowTypeOf,
  type StructType,
  TypeInference,
  typeOfPart,
  typeOfSchema,
  UNKNOWN_TYPE,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { isJsonColumn, withoutJsonValues } from "../base/json-columns.js";
import { requireRecord } from "../write/row-mismatch.js";
import { isTyped, validated } from "./save-task.js";

const NO_FIELDS: StructType = { kind: "struct", fields: [] };

/** Each round of inference reads this many times more partitions than the one before, as `take` does. */
const SCALE_UP_FACTOR = 4;
/** Inference reads the first rows of a partition, and more of them while some field has only been null. */
const SAMPLE_ROWS_MIN = 1000;
const SAMPLE_ROWS_MAX = 100_000;
const USUAL_COLUMNS_MAX = 1000;

export interface ColumnSettings {
  readonly format: FileFormat;
  readonly schema: ZodSchema | undefined;
  /** "all" is for cached rows. Where they disagree, the first decides, and the writer then rejects the others. */
  readonly examine: "first" | "all";
  /** Returns the row that is stored, or undefined if there is none. The default applies the schema. */
  readonly storedRow?: ((row: unknown) => unknown) | undefined;
}

/** What is known of the rows without reading them. */
export interface KnownColumns {
  readonly declared: StructType;
  /** The columns of the existing table. */
  readonly table: readonly Field[];
}

export interface ColumnPlan extends KnownColumns {
  /** The declared type, completed by the rows. A field that has only been null is `unknown`. */
  readonly type: StructType;
  /** False if the type needs rows, and none were read. */
  readonly isComplete: boolean;
  /** Whether the rows were examined, and there are some. */
  readonly hasRows: boolean;
}

/** See `keepableRows`. */
export type Keep = ReturnType<typeof keepableRows>["keep"];

interface ColumnRequest {
  readonly table?: readonly Field[];
  /** Fields that the stored rows have, even if the declared type lacks them. */
  readonly required?: readonly string[];
  /** Without it, the plan has only what is known already. */
  readonly readsRows: boolean;
}

/**
 * Returns the function that plans the columns, which may be called once. Call this one when the user calls the writer, so
 * that the job has the user's call site. `keep` runs the jobs, if the rows are needed.
 */
export function columnPlanner(
  rdd: RDD<unknown>,
  settings: ColumnSettings,
  method: string,
  keep: Keep = (infer) => infer(1),
) {
  const { format, schema, examine } = settings;
  let known: KnownColumns;
  const knownForEach = async (planner: Planner) =>
    new Array<KnownColumns>(await planner.numPartitions(rdd)).fill(known);
  const knowns = createSource(rdd.context, knownForEach, (columns) => [columns], { name: method });
  const types = mapBatchesAsync([rdd, knowns], examinePartition.bind(undefined, settings), { name: method });
  return async (planner: Planner, { table = [], required = [], readsRows }: ColumnRequest): Promise<ColumnPlan> => {
    const given = schema === undefined ? await rowTypeOf(rdd, planner) : typeOfSchema(schema, "out");
    const listed = given.kind === "struct" && given.isTuple !== true ? given : NO_FIELDS;
    const lacking = required.filter(
      (name) => schema !== undefined && listed === given && !listed.fields.some((field) => field.name === name),
    );
    const declared = {
      ...listed,
      fields: [...lacking.map((name) => ({ name, type: UNKNOWN_TYPE })), ...listed.fields],
    };
    known = { declared, table };
    const lacksFields = isTyped(format) ? keepsOtherFields(declared) : declared.otherFields === "kept";
    const isComplete = listed === given && !lacksFields && hasTypes(format, table, declared);
    if (isComplete || !readsRows) return { ...known, type: declared, isComplete, hasRows: false };
    const count = await planner.numPartitions(types);
    const collect = (partitions: number[]) => planner.collect(types, examine === "all" ? undefined : partitions);
    const suffices = (type: StructType) => hasTypes(format, table, type);
    const type = await keep((width) =>
      mergeTypes({ count, first: examine === "all" ? count : 1, width }, collect, suffices),
    );
    return { ...known, type: type ?? declared, isComplete: type !== undefined, hasRows: type !== undefined };
  };
}

/**
 * Returns the table's columns, followed by the other fields of the rows. The one thing that the rows decide about an
 * existing column is whether they have free-form values for it, or their text.
 */
export function withTableColumns(table: readonly Field[], type: StructType): StructType {
  const columns = combineTypes({ kind: "struct", fields: table }, type, (column, field) => {
    if (isJsonColumn(column) && field.kind === "string") return field;
    return column.kind === "string" && isJsonColumn(field) ? field : column;
  });
  return completeType(columns as StructType, type);
}

function hasTypes(format: FileFormat, table: readonly Field[], type: StructType): boolean {
  return !isTyped(format) || !containsKind(withTableColumns(table, type), "unknown");
}

/** Whether an object at any depth may have fields that the schema does not list. */
function keepsOtherFields(type: ValueType): boolean {
  if (type.kind === "struct")
    return type.otherFields === "kept" || type.fields.some((field) => keepsOtherFields(field.type));
  return type.kind === "list" ? keepsOtherFields(type.item) : type.kind === "map" && keepsOtherFields(type.value);
}

async function* examinePartition(
  settings: ColumnSettings,
  batches: AsyncIterable<Batch<unknown>>,
  knowns: AsyncIterable<Batch<KnownColumns>>,
): AsyncGenerator<StructType | null> {
  let known!: KnownColumns;
  for await (const batch of knowns) {
    for (const columns of batch.rows()) known = columns;
  }
  const type = await examineRows(settings, known, batches);
  // The rows that are not cached are computed again for the write.
  if (settings.examine === "first") discardAccumulatorUpdates();
  yield type ?? null;
}

/** Completes the declared type in a task. Returns undefined if there are no rows. `keep` gets the validated rows. */
export async function examineRows(
  { format, schema, examine, storedRow = (row) => validated(schema, row) }: ColumnSettings,
  { declared, table }: KnownColumns,
  batches: AsyncIterable<Batch<unknown>>,
  keep?: (rows: readonly unknown[]) => void,
): Promise<StructType | undefined> {
  const known = withTableColumns(table, declared);
  // Only the names of the fields matter to a format without types.
  const sampleOf = (row: Record<string, unknown>) =>
    isTyped(format) ? withoutJsonValues(row, known) : Object.fromEntries(Object.keys(row).map((name) => [name, null]));
  const newInference = () => new TypeInference({ subject: "cannot save a row", isRow: true });
  let inference = newInference();
  // The type before `inference` began. It starts again after each row that has no type in common with the others.
  let settled = declared;
  let type = declared;
  let count = 0;
  const add = (given: readonly unknown[]): void => {
    try {
      const stored = given.map((row) => storedRow(row));
      const rows = stored
        .filter((row) => examine === "first" || row !== undefined)
        .map((row) => requireRecord(row, ""));
      const seen = inference.addAll(rows.map(sampleOf)).type();
      type = completeType(settled, seen);
      keep?.(rows);
      count += rows.length;
    } catch (error) {
      if (examine === "first" || !VolleyError.is(error, "INVALID_DATA")) throw error;
      [settled, inference] = [type, newInference()];
      if (given.length <= 1) return;
      add(given.slice(0, given.length >> 1));
      add(given.slice(given.length >> 1));
    }
  };
  for await (const batch of batches) {
    add(batch.rows());
    if (examine === "first" && count >= (hasTypes(format, table, type) ? SAMPLE_ROWS_MIN : SAMPLE_ROWS_MAX)) break;
  }
  if (isTyped(format)) warnOfManyColumns(type, known);
  return count > 0 ? type : undefined;
}

/** So many inferred columns usually come from an object whose keys are ids. Later rows then have yet other keys. */
function warnOfManyColumns(type: StructType, known: StructType): void {
  const parts: [ValueType, ValueType, string][] = [[type, known, ""]];
  let columns = 0;
  let widest = 0;
  let widestPath = "";
  for (const [part, declared, path] of parts) {
    if (part.kind === "list") parts.push([part.item, typeOfPart(declared, "item"), `${path}[]`]);
    else if (part.kind === "struct") {
      for (const field of part.fields)
        parts.push([field.type, typeOfPart(declared, field), childPath(path, field.name)]);
      if (part.fields.length > widest) {
        widest = part.fields.length;
        widestPath = path;
      }
    } else if (declared.kind === "unknown") columns++;
  }
  if (columns <= USUAL_COLUMNS_MAX) return;
  const subject = widestPath === "" ? "the rows" : `field ${JSON.stringify(widestPath)}`;
  warnOnce(
    "SCHEMA_GUESSED",
    `this save has more than ${USUAL_COLUMNS_MAX} columns, because each key of ${subject} becomes one. If those keys are ids, ` +
      "pass a schema that declares the object as z.json(), or as a map with z.record(z.string(), ...)",
  );
}

/**
 * Merges the types of the `first` partitions, and then of ever more, until the result `suffices`. A job examines at least
 * `width` partitions, but those that decide do not depend on that, so that every machine infers the same columns.
 */
async function mergeTypes(
  { count, first, width }: { count: number; first: number; width: number },
  collect: (partitions: number[]) => Promise<readonly (StructType | null)[]>,
  suffices: (type: StructType) => boolean,
): Promise<StructType | undefined> {
  let found: (StructType | null)[] = [];
  let merged: StructType | undefined;
  for (let start = 0, end = first; start < count; start = end, end *= SCALE_UP_FACTOR) {
    const length = Math.min(Math.max(end, width), count) - found.length;
    if (length > 0) found = [...found, ...(await collect(Array.from({ length }, (_, index) => found.length + index)))];
    for (const other of found.slice(start, end)) {
      if (other !== null) merged = completeType(merged ?? NO_FIELDS, other);
    }
    if (merged !== undefined && suffices(merged)) break;
  }
  return merged;
}

/** Converts rows to the result of `toArrow`: one Table whose record batches all have the same schema. */

import type { Field, Schema, Table } from "apache-arrow";
import { type RDD, VolleyError } from "volley";
import type { CallSite } from "volley/extend";
import {
  type Field as Column,
  combineTypes,
  completeType,
  containsKind,
  isRecord,
  isZodSchema,
  requireStorable,
  rowTypeOf,
  storedRow,
  TypeInference,
  typeOfSchema,
  UNKNOWN_TYPE,
  type ValueType,
  writerSchema,
  type ZodSchema,
} from "volley/schema";
import { isJsonColumn } from "../base/json-columns.js";
import { recordBatchOf, takeStored } from "./arrow-arrays.js";
import { ARROW, arrowLeafTypes, arrowSchema } from "./arrow-types.js";
import { type Arrow, applicationArrow, type ImportArrow } from "./load-arrow.js";
import { structColumn } from "./stored-values.js";

/** Large partitions are split, because a batch holds at most 2 GiB of strings or bytes per column. */
const BATCH_ROWS_MAX = 65_536;
/** The name of the only column when the rows are not records or tuples. */
const VALUE_COLUMN = "value";

/** Returns the rows of each partition in order. Decoding on demand keeps only one partition's rows on the heap. */
type ReadPartitions = () => Iterable<readonly unknown[]>;
type BuildTable = (read: ReadPartitions) => Table;

/** The RDD, whose source may know the column types, and the user's call. */
interface TableSource {
  readonly rdd: RDD<unknown>;
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
}

/**
 * Implements `RDD.toArrow`. Returns the function that converts a job's result, or rejects with INVALID_ARGUMENT if the
 * schema is not supported. To infer types, that function reads the partitions twice.
 */
export async function tableBuilder(
  schema: unknown,
  importArrow: ImportArrow,
  { rdd, site, signal }: TableSource,
): Promise<BuildTable> {
  const zod = isZodSchema(schema) ? writerSchema(rdd, schema) : undefined;
  const arrow = await applicationArrow(zod === undefined ? schema : undefined, importArrow);
  if (zod === undefined && schema !== undefined) {
    const build = builderFor(arrow, schema as Schema);
    return (given) => build(() => validated(undefined, given()));
  }
  const declared = zod === undefined ? storedType(await rowTypeOf(rdd, { site, signal })) : declaredType(zod);
  return (given) => {
    const read = () => validated(zod, given());
    return builderFor(
      arrow,
      arrowSchema(arrow, inferColumns(declared, read), arrowLeafTypes(arrow, new arrow.Null())),
    )(read);
  };
}

function storedType(type: ValueType): ValueType {
  if (type.kind !== "struct") return UNKNOWN_TYPE;
  // A table has the values of a JSON column, so their type is inferred.
  return combineTypes(type, type, (part) => (isJsonColumn(part) ? UNKNOWN_TYPE : part));
}

function declaredType(schema: ZodSchema): ValueType {
  const type = typeOfSchema(schema, "out");
  for (const column of columnsOf(type)) requireStorable("toArrow", column.type, ARROW, column.name);
  // The keys of a `z.record` are the columns.
  return type.kind === "map" && type.isObject === true ? UNKNOWN_TYPE : type;
}

function* validated(schema: ZodSchema | undefined, partitions: Iterable<readonly unknown[]>): Generator<unknown[]> {
  const invalid = (problem: string) => new VolleyError("INVALID_DATA", `toArrow: ${problem}`);
  for (const rows of partitions) yield rows.map((row) => storedRow(schema, row, invalid));
}

function inferColumns(declared: ValueType, read: ReadPartitions): readonly Column[] {
  const isOpen = declared.kind === "struct" && declared.otherFields === "kept";
  if (!isOpen && !containsKind(declared, "unknown")) return columnsOf(declared);
  const inference = new TypeInference({ subject: "toArrow", isRow: true });
  let isEmpty = true;
  for (const rows of read()) {
    isEmpty &&= rows.length === 0;
    inference.addAll(rows);
  }
  return isEmpty && declared.kind === "unknown" ? [] : columnsOf(completeType(declared, inference.type()));
}

function columnsOf(type: ValueType): readonly Column[] {
  return type.kind === "struct" ? type.fields : [{ name: VALUE_COLUMN, type }];
}

function builderFor(arrow: Arrow, schema: Schema): BuildTable {
  const { buffer, append } = structColumn({ arrow, size: { bytes: 0 } }, new arrow.Struct(schema.fields), "");
  const [only] = schema.fields.length === 1 ? schema.fields : [];
  const build = (rows: readonly unknown[]) => {
    for (const row of rows) append(only !== undefined && isCell(arrow, row, only) ? [row] : row);
    return recordBatchOf(arrow, schema, takeStored(buffer));
  };
  return (read) => {
    const batches = [];
    for (const rows of read()) {
      for (let start = 0; start < rows.length; start += BATCH_ROWS_MAX)
        batches.push(build(rows.slice(start, start + BATCH_ROWS_MAX)));
    }
    // A Table without batches has no columns to get, and loses its schema when it is serialized.
    return new arrow.Table(schema, batches.length > 0 ? batches : [build([])]);
  };
}

/** Whether a row is itself the value of the only column, as opposed to a record or tuple that contains the value. */
function isCell({ DataType: is }: Arrow, row: unknown, { name, type }: Field): boolean {
  if (!Array.isArray(row)) return !isRecord(row);
  return name !== "0" && (is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type));
}

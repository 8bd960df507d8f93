/** Saves an RDD to a Delta table, and prepares one for an upsert. */

import type { DeltaCommit, RDD, SaveDeltaOptions } from "volley";
import {
  type Batch,
  CallSite,
  keepableRows,
  mapBatchesAsync,
  mergeSmallPartitions,
  type Planner,
  withCallSite,
} from "volley/extend";
import {
  completeType,
  type Field,
  fieldOf,
  isRecord,
  requireStorable,
  rowTypeOf,
  type StructType,
  TypeInference,
  typeOfSchema,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { withoutEmptyStructs } from "../base/json-columns.js";
import { checkFormatOptions } from "../base/options.js";
import { warnOfRepeatedTransforms } from "../base/repeated-transforms.js";
import { explainingUnknownFields, rowField, withJsonColumns, writeDataFiles } from "../delta/data-files.js";
import { deltaTypeOf, fieldsJson } from "../delta/new-columns.js";
import { DeltaTransaction } from "../delta/transaction.js";
import type { DeltaBatch, DeltaCall, EncodedDeltaRows } from "../delta/transaction-types.js";
import { parquetWriter } from "../parquet/parquet-writer.js";
import type { TableField } from "../table/table-snapshot.js";
import { encodeInMemory } from "../write/part-files.js";
import { requireFields } from "../write/row-mismatch.js";
import { CHANGE_FIELD } from "./change-rows.js";
import { isWholeType, rowTypeFinder } from "./save-records.js";
import { validated } from "./save-task.js";
import { attemptWith, attemptWithoutColumns, commonRowType, type TrialWrite } from "./trial-write.js";

const NO_FIELDS: StructType = { kind: "struct", fields: [] };

/** The rows of an upsert are passed to SQL as files of about this size. */
const FILE_BYTES = 4 << 20;
/** The field that says which columns a row of an upsert has. No column can have this name. */
const GIVEN = "\0given";

/** Throws INVALID_ARGUMENT for a schema that Delta cannot store. */
export function checkDeltaSave(method: string, options: SaveDeltaOptions): void {
  const schema = options.schema as ZodSchema | undefined;
  if (schema === undefined) return;
  const type = typeOfSchema(schema, "out");
  requireStorable(method, type, { name: "Delta Lake", holds: "columns", hasJson: true });
  // A nested field may get further fields from the rows, and is checked when its column is created.
  const isScalar = (field: TableField) => field.type.kind === "primitive";
  if (type.kind === "struct") fieldsJson(method, deltaFields(type).filter(isScalar));
  warnOfRepeatedTransforms(schema, "writer", method);
}

/** Implements `RDD.saveAsDeltaTable`. Call that instead. */
export function saveAsDeltaTable(rdd: RDD<unknown>, path: string, options: SaveDeltaOptions): Promise<DeltaCommit> {
  const method = "saveAsDeltaTable";
  checkFormatOptions("save", "delta", options, method);
  return saveDelta({ context: rdd.context, path, site: new CallSite(method), signal: options.signal }, rdd, options);
}

/** Saves rows in one commit. With `batch`, it does nothing if the table already has that batch of a streaming query. */
export async function saveDelta(
  call: DeltaCall,
  rdd: RDD<unknown>,
  options: SaveDeltaOptions,
  batch?: DeltaBatch,
): Promise<DeltaCommit> {
  const { site } = call;
  const method = site.operator;
  if (batch === undefined) checkDeltaSave(method, options);
  const schema = options.schema as ZodSchema | undefined;
  const transaction = new DeltaTransaction(call, { name: "WRITE", options, batch });
  const { rdd: rows, keep, release } = site.attribute(() => keepableRows(mergeSmallPartitions(rdd, method), method));
  const findRowType = rowTypeFinder(rows, { format: "parquet", schema }, method, keep);
  // A batch is cached, so all of its rows can be examined. A field that the first ones lack would stop the query for good.
  const allTypes = batch && !schema && mapBatchesAsync(rdd, inferFields.bind(undefined, undefined), { name: method });
  const layoutFor = (given: StructType) => {
    const rowType = withoutEmptyStructs(given);
    return { layout: transaction.layoutFor(deltaFields(rowType)), rowType };
  };
  const prepare = async (planner: Planner) => {
    // Inference would compute the first rows twice, and the values are checked against the columns anyway.
    if (transaction.exists && options.mergeSchema !== true && options.overwriteSchema !== true) {
      const declared = schema === undefined ? await rowTypeOf(rows, planner) : typeOfSchema(schema, "out");
      const rowType = declared.kind === "struct" ? declared : NO_FIELDS;
      return schema === undefined ? { layout: transaction.layoutFor([]), rowType } : layoutFor(rowType);
    }
    const { type } = await findRowType(planner);
    const others = allTypes ? await planner.collect(allTypes) : [];
    return layoutFor(others.reduce(completeType, type));
  };
  try {
    if (batch !== undefined) {
      // An empty batch is checked against the log too, because it may come from a restored checkpoint.
      const isNew = await transaction.begin();
      const needsNoRows = transaction.exists ? options.mode === "overwrite" : schema !== undefined;
      if (!isNew || (!needsNoRows && (await site.attribute(() => rdd.isEmpty())))) return await transaction.commit();
    }
    const write = writeDataFiles.bind(undefined, validated.bind(undefined, schema));
    return await site.attribute(() => transaction.write(rows, write, prepare));
  } catch (error) {
    throw withCallSite(error, site);
  } finally {
    await release();
  }
}

/** Prepares a trial of `saveDelta`. */
export async function trialDeltaSave(
  call: DeltaCall,
  rdd: RDD<unknown>,
  options: SaveDeltaOptions,
): Promise<TrialWrite> {
  const schema = options.schema as ZodSchema | undefined;
  const transaction = new DeltaTransaction(call, { name: "WRITE", options });
  await transaction.begin();
  const addsColumns = !transaction.exists || options.mergeSchema === true;
  const rowType = addsColumns ? await commonRowType(rdd, { format: "parquet", schema }, isWholeType) : NO_FIELDS;
  if (!transaction.exists && rowType.fields.length === 0) return { attempt: attemptWithoutColumns };
  // A schema that does not fit the table is not the fault of a row.
  const declared = addsColumns || schema === undefined ? rowType : typeOfSchema(schema, "out");
  const stored = withoutEmptyStructs(declared.kind === "struct" ? declared : NO_FIELDS);
  const layout = { layout: transaction.layoutFor(deltaFields(stored)), rowType: stored };
  const validate = validated.bind(undefined, schema);
  const attempt = attemptWith.bind(undefined, (batches, output) => writeDataFiles(validate, batches, output, layout));
  return addsColumns ? { attempt, rowType } : { attempt };
}

function deltaFields({ fields }: StructType): TableField[] {
  return fields.map(({ name, type }) => ({ name, physicalName: name, type: deltaTypeOf(type) }));
}

/** Yields the type of all rows of a partition. `names`, which are in lower case, limit it to some fields. */
async function* inferFields(names: readonly string[] | undefined, batches: AsyncIterable<Batch<unknown>>) {
  const inference = new TypeInference({ subject: "cannot save a row" });
  const select = (row: Record<string, unknown>) =>
    names === undefined
      ? row
      : Object.fromEntries(Object.entries(row).filter(([name]) => names.includes(name.toLowerCase())));
  for await (const batch of batches) inference.addAll(Array.from(batch.rows()).filter(isRecord).map(select));
  const type = inference.type();
  if (type.kind === "struct") yield type;
}

/** Returns the columns that would hold all rows of a cached RDD. */
export async function deltaFieldsOfRows(rdd: RDD<unknown>, schema?: SaveDeltaOptions["schema"]): Promise<TableField[]> {
  const settings = { format: "parquet", schema: schema as ZodSchema | undefined } as const;
  return deltaFields(withoutEmptyStructs(await commonRowType(rdd, settings, isWholeType)));
}

/**
 * Checks rows as a save does. Besides the columns, they may have the fields `otherNames`, which are in lower case. Finding
 * the types of those takes a pass over the rows, which should then be cached.
 */
export async function encodeDeltaRows(
  { site, signal }: DeltaCall,
  { rdd, columns, otherNames }: { rdd: RDD<unknown>; columns: readonly TableField[]; otherNames: readonly string[] },
): Promise<EncodedDeltaRows> {
  const named = { name: site.operator };
  const infer = () => mapBatchesAsync(rdd, inferFields.bind(undefined, otherNames), named).collect({ signal });
  const types = otherNames.length === 0 ? [] : await site.attribute(infer);
  const others = deltaFields(types.reduce(completeType, NO_FIELDS));
  const isEmpty = others.length < otherNames.length && (await site.attribute(() => rdd.isEmpty({ signal })));
  const encode = encodeRows.bind(undefined, columns, others, await rowTypeOf(rdd, { site, signal }));
  const files = site.attribute(() => mapBatchesAsync(rdd, encode, named));
  return { files, others, absent: isEmpty ? otherNames : [] };
}

async function* encodeRows(
  columns: readonly TableField[],
  others: readonly TableField[],
  rowType: ValueType,
  batches: AsyncIterable<Batch<unknown>>,
) {
  const fields = [
    ...withJsonColumns([...columns, ...others].map(rowField), rowType),
    { name: GIVEN, type: { kind: "string" } } as const,
  ];
  const inFile = [...[...columns, ...others].map(rowField), ...fields.slice(-1)].map(
    ({ type }, index): Field => ({ name: `c${index}`, type }),
  );
  const format = await parquetWriter({ columns: fields, partitionBy: [], compression: undefined }, inFile);
  const names = new Set([...columns, ...others].map(({ name }) => name));
  let file = encodeInMemory(format);
  const add = explainingUnknownFields(
    (row) => {
      const record = requireFields(row, names, "");
      const isWhole = fieldOf(record, CHANGE_FIELD) === "replace";
      const given = columns.map(({ name }) => (isWhole || fieldOf(record, name) !== undefined ? "1" : "0"));
      file.add(
        Object.fromEntries([...Array.from(names, (name) => [name, fieldOf(record, name)]), [GIVEN, given.join("")]]),
      );
    },
    [...columns, ...others],
  );
  let rows = 0;
  for await (const batch of batches) {
    for (const row of batch.rows()) {
      add(row);
      rows++;
      if (file.bytes() < FILE_BYTES) continue;
      yield { first: true, rows, bytes: file.finish() };
      [file, rows] = [encodeInMemory(format), 0];
    }
  }
  if (rows > 0) yield { first: true, rows, bytes: file.finish() };
}

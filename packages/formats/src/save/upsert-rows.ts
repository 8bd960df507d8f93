/** Checks the rows of an upsert as a save does, and passes them to `volley/sql` as Parquet files. */

import type { RDD } from "volley";
import { type Batch, declareFacts, mapBatchesAsync } from "volley/extend";
import { warnOnce } from "volley/internal";
import { type Field, fieldOf, isRecord, plannerOfAction, withJsonResults } from "volley/schema";
import { explainingUnknownFields, rowField, withRowType } from "../delta/data-files.js";
import type { DeltaTarget } from "../delta/open-delta.js";
import { type DeltaPlan, planTable } from "../delta/plan-table.js";
import type { DeltaBatch, DeltaOperation } from "../delta/transaction-types.js";
import { parquetWriter } from "../parquet/parquet-writer.js";
import type { TableField } from "../table/table-snapshot.js";
import { encodeInMemory } from "../write/part-files.js";
import { requireFields } from "../write/row-mismatch.js";
import { CHANGE_FIELD } from "./change-rows.js";
import { type DeltaColumns, deltaPlanner, type UpsertFields } from "./delta-columns.js";
import { blankRemover } from "./untyped-fields.js";
import { type UpsertPart, upsertParts } from "./upsert-parts.js";

const FILE_BYTES = 4 << 20;
/** No column can have these names. */
const GIVEN = "\0given";
const POSITION = "\0position";
/** The position of a row has its partition above these bits. */
const INDEX_BITS = 40n;

export interface EncodedUpsert {
  readonly plan: DeltaPlan;
  /**
   * Their columns are `c0`, `c1` and so on: those of the table, then `others`, then a string with one character for each
   * of `upsertParts`, which is "1" if the row sets it, and last a `long` that increases from row to row.
   */
  readonly files: RDD<{ first: boolean; rows: number; bytes: Uint8Array }>;
  readonly others: readonly TableField[];
  /** The other names that were asked for, if there are no rows that could have them. */
  readonly absent: readonly string[];
}

/** What the tasks need. It is plain data. */
export type UpsertLayout = Omit<DeltaColumns, "fields"> & {
  readonly method: string;
  readonly columns: readonly TableField[];
};

export function upsertOperation(
  {
    key,
    deleteWhere,
    sequenceBy,
  }: { key: readonly string[]; deleteWhere?: string | undefined; sequenceBy?: string | undefined },
  options: {
    readonly mergeSchema?: boolean | undefined;
    readonly partitionBy?: string | readonly string[] | undefined;
  },
  batch?: DeltaBatch,
): DeltaOperation {
  const parameters = {
    key: JSON.stringify(key),
    ...(deleteWhere && { deleteWhere }),
    ...(sequenceBy && { sequenceBy }),
  };
  return {
    name: "MERGE",
    parameters,
    options: { mergeSchema: options.mergeSchema, partitionBy: options.partitionBy },
    batch,
  };
}

/** Finding the types of new columns or of `otherNames` takes a pass over the rows, which should then be cached. */
export async function encodeUpsert(
  target: DeltaTarget,
  rdd: RDD<unknown>,
  fields: UpsertFields,
): Promise<EncodedUpsert> {
  const { call } = target;
  const { site, signal } = call;
  const planRows = deltaPlanner(rdd, { schema: undefined, examine: "all" }, site.operator);
  const planned = await planRows(target, plannerOfAction(call), fields);
  const plan = planTable(target, planned.fields);
  const { others } = planned;
  const lacking = fields.otherNames.filter((name) => !others.some((field) => field.name.toLowerCase() === name));
  const isEmpty = lacking.length > 0 && !planned.hasRows && (await site.attribute(() => rdd.isEmpty({ signal })));
  return { plan, files: upsertFiles(rdd, plan, planned), others, absent: isEmpty ? lacking : [] };
}

export function upsertLayout({ target, definition }: DeltaPlan, planned: DeltaColumns): UpsertLayout {
  return { ...planned, method: target.call.site.operator, columns: definition.columns };
}

export function upsertFiles(rdd: RDD<unknown>, plan: DeltaPlan, planned: DeltaColumns): EncodedUpsert["files"] {
  const { site } = plan.target.call;
  const encode = encodeRows.bind(undefined, upsertLayout(plan, planned));
  return site.attribute(() =>
    declareFacts(mapBatchesAsync(rdd, encode, { name: site.operator }), { reads: "serializes" }),
  );
}

export async function* encodeRows(layout: UpsertLayout, batches: AsyncIterable<Batch<unknown>>, partition: number) {
  const { method, columns, others, rowType, deferred, declaredNames } = layout;
  const all = [...columns, ...others];
  const extras: Field[] = [
    { name: GIVEN, type: { kind: "string" } },
    { name: POSITION, type: { kind: "bigint" } },
  ];
  const fields = [...withRowType(all.map(rowField), rowType), ...extras];
  const inFile = [...all.map(rowField), ...extras].map(({ type }, index): Field => ({ name: `c${index}`, type }));
  const format = await parquetWriter({ columns: fields, partitionBy: [], compression: undefined }, inFile);
  const names = new Set(all.map(({ name }) => name));
  const declared = new Set(declaredNames);
  const parts = upsertParts(columns);
  const trim = blankRemover(deferred);
  let position = BigInt(partition) << INDEX_BITS;
  let file = encodeInMemory(format);
  const encode = (row: unknown) => {
    const record = requireFields(row, names, "");
    const isWhole = fieldOf(record, CHANGE_FIELD) === "replace";
    const given = isWhole ? "1".repeat(parts.length) : flagsOf(record, parts, declared);
    const values = Array.from(names, (name) => [name, fieldOf(record, name)]);
    file.add(Object.fromEntries([...values, [GIVEN, given], [POSITION, position]]));
  };
  const add = explainingUnknownFields(method, encode, all);
  let rows = 0;
  for await (const batch of batches) {
    for (const row of batch.rows()) {
      add(trim(withJsonResults(row)));
      position++;
      rows++;
      if (file.bytes() < FILE_BYTES) continue;
      yield { first: true, rows, bytes: file.finish() };
      file = encodeInMemory(format);
      rows = 0;
    }
  }
  if (rows > 0) yield { first: true, rows, bytes: file.finish() };
}

/** A value that is not an object, such as null, sets all fields of its struct. */
function flagsOf(row: Record<string, unknown>, parts: readonly UpsertPart[], declared: ReadonlySet<string>): string {
  const found: { value: unknown; isSet: boolean; isDeclared: boolean }[] = [];
  for (const { field, parent } of parts) {
    const owner =
      parent === undefined ? { value: row, isSet: true, isDeclared: declared.has(field.name) } : found[parent]!;
    const { value, isDeclared } = owner;
    if (!isRecord(value)) found.push(owner);
    else found.push({ value: fieldOf(value, field.name), isSet: setsField(value, field.name, isDeclared), isDeclared });
  }
  return found.map(({ isSet }) => (isSet ? "1" : "0")).join("");
}

/** Readers return an empty value as undefined if its field is optional. Without a declared type, undefined may mean "no change". */
function setsField(row: Record<string, unknown>, name: string, isDeclared: boolean): boolean {
  if (fieldOf(row, name) !== undefined) return true;
  if (!Object.hasOwn(row, name)) return false;
  if (isDeclared) return true;
  warnOnce(
    "UNDEFINED_IN_UPSERT",
    `the field "${name}" is undefined in a row of an upsert, so its column keeps its value. ` +
      "Set it to null to empty the column, or leave it out to silence this warning",
  );
  return false;
}

/** Applies the plan of a write's columns to a Delta table. */

import type { RDD } from "volley";
import { type Planner, postEvent } from "volley/extend";
import type { Field, StructType } from "volley/schema";
import { JSON_TYPE, withoutEmptyStructs } from "../base/json-columns.js";
import type { RowLayout } from "../delta/data-files.js";
import { deltaTypeOf, schemaAdvice } from "../delta/new-columns.js";
import type { DeltaTarget } from "../delta/open-delta.js";
import type { DeltaPlan } from "../delta/plan-table.js";
import { constraintsOf } from "../delta/table-properties.js";
import { isSameName } from "../delta/table-schema.js";
import { cannotChange } from "../delta/writer-features.js";
import type { TableField } from "../table/table-snapshot.js";
import { storedTypeOf } from "../table/table-types.js";
import { type ColumnSettings, columnPlanner, type Keep, withTableColumns } from "./plan-columns.js";
import { isUntyped, untypedPaths, withoutUntypedFields } from "./untyped-fields.js";

export interface DeltaColumns {
  /** The fields that need columns, for `planTable`. */
  readonly fields: readonly TableField[];
  /** The fields of `otherNames` that the rows have, or that are declared. */
  readonly others: readonly TableField[];
  /** The names of the fields that the schema or the source declares. */
  readonly declaredNames: readonly string[];
  readonly rowType: StructType;
  /** The argument of `blankRemover`, if the columns of untyped fields are deferred. */
  readonly deferred: StructType | undefined;
  /** False if the columns depend on rows, and there are none. */
  readonly isComplete: boolean;
  /** If it is false, there may still be rows, which have not been examined. */
  readonly hasRows: boolean;
}

export type PlannedLayout = RowLayout & Pick<DeltaColumns, "deferred">;

/** What an upsert needs besides the columns. */
export interface UpsertFields {
  /** The key and `sequenceBy`. */
  readonly required: readonly string[];
  /** The fields, in lower case, that only `deleteWhere` uses. */
  readonly otherNames: readonly string[];
}

/** Like `columnPlanner`, for a Delta table. */
export function deltaPlanner(rdd: RDD<unknown>, settings: Omit<ColumnSettings, "format">, method: string, keep?: Keep) {
  const planColumns = columnPlanner(rdd, { ...settings, format: "parquet" }, method, keep);
  return async (target: DeltaTarget, planner: Planner, upsert?: UpsertFields): Promise<DeltaColumns> => {
    const { required = [], otherNames = [] } = upsert ?? {};
    const { mergeSchema = false, overwriteSchema = false, partitionBy } = target.options;
    const existing = overwriteSchema ? [] : (target.state?.columns ?? []);
    const table = existing.map(({ name, type }) => ({ name, type: storedTypeOf(type, JSON_TYPE) }));
    const addsColumns = table.length === 0 || mergeSchema;
    // Otherwise inference would compute the rows twice for nothing, since the values are checked against the columns.
    const plan = await planColumns(planner, { table, required, readsRows: addsColumns || otherNames.length > 0 });
    const rowType = withTableColumns(table, withoutEmptyStructs(plan.type));
    const isOther = ({ name }: { name: string }) => otherNames.includes(name.toLowerCase());

    // A key or a partition column cannot wait for its first value, and neither can the only column of the files.
    const isNeeded = ({ name }: Field) => [...partitionBy, ...required].some((other) => isSameName(other, name));
    const withText = (field: Field): Field =>
      isNeeded(field) && isUntyped(field.type) ? { ...field, type: { kind: "string" } } : field;
    const wanted = { ...rowType, fields: rowType.fields.filter((field) => !isOther(field)).map(withText) };
    const typed = withoutUntypedFields(wanted);
    const defers = mergeSchema && typed.fields.length > partitionBy.length;
    if (addsColumns && plan.hasRows && !mergeSchema) warnOfUntypedFields(target, untypedPaths(wanted));
    // A schema that does not fit the table is not the fault of a row, so its fields are always checked.
    const isChecked = addsColumns || settings.schema !== undefined;
    return {
      fields: isChecked ? deltaFields(defers ? typed : wanted) : [],
      others: deltaFields({ ...rowType, fields: rowType.fields.filter(isOther) }),
      declaredNames: plan.declared.fields.map(({ name }) => name),
      rowType,
      deferred: defers ? wanted : undefined,
      isComplete: plan.isComplete,
      hasRows: plan.hasRows,
    };
  };
}

export function layoutOfRows(
  { target, layout, definition }: DeltaPlan,
  { rowType, deferred }: DeltaColumns,
): PlannedLayout {
  const [constraint] = constraintsOf(definition).keys();
  // The rows of an upsert are written by a query, which checks them.
  if (constraint !== undefined && target.operation.name === "WRITE")
    throw cannotChange(
      target.table.path,
      `it has the feature checkConstraints (the constraint ${constraint}), which only SQL can check. Save a DataFrame, as in session.createDataFrame(rdd).write.delta(path, options)`,
    );
  return { method: target.call.site.operator, layout, rowType, deferred };
}

export function deltaFields({ fields }: StructType): TableField[] {
  return fields.map(({ name, type }) => ({ name, physicalName: name, type: deltaTypeOf(type) }));
}

function warnOfUntypedFields({ call, table }: DeltaTarget, paths: readonly string[]): void {
  if (paths.length === 0) return;
  const method = call.site.operator;
  const message =
    `${method} stores ${paths.map((path) => JSON.stringify(path)).join(", ")} as text in ${table.path}, because no value tells ` +
    `the type. ${schemaAdvice(method)}, or pass mergeSchema: true, which adds a column with its first value`;
  postEvent(call.context, { kind: "warning", code: "SCHEMA_GUESSED", message });
}

/** Applies the plan of a write's columns to a Delta table. */

import type { RDD } from "volley";
import { type Planner, postEvent } from "volley/extend";
import type { StructType } from "volley/schema";
import { JSON_TYPE, withoutEmptyStructs } from "../base/json-columns.js";
import type { RowLayout } from "../delta/data-files.js";
import { deltaTypeOf, schemaAdvice } from "../delta/new-columns.js";
import type { DeltaTarget } from "../delta/open-delta.js";
import type { DeltaPlan } from "../delta/plan-table.js";
import { isSameName } from "../delta/table-schema.js";
import type { TableField } from "../table/table-snapshot.js";
import { storedTypeOf } from "../table/table-types.js";
import { type ColumnSettings, columnPlanner, withTableColumns } from "./plan-columns.js";
import { untypedPaths, withoutUntypedFields } from "./untyped-fields.js";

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
export function deltaPlanner(
  rdd: RDD<unknown>,
  settings: Omit<ColumnSettings, "format">,
  method: string,
  beforeReading?: () => void,
) {
  const planColumns = columnPlanner(rdd, { ...settings, format: "parquet" }, method, beforeReading);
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
    const all = { ...rowType, fields: rowType.fields.filter((field) => !isOther(field)) };

    const isIn = (names: readonly string[], { name }: { name: string }) => names.some((one) => isSameName(one, name));
    const optional = { ...all, fields: all.fields.filter((field) => !isIn([...partitionBy, ...required], field)) };
    const typed = withoutUntypedFields(optional).fields;
    // A table needs a column in its files.
    const defers = mergeSchema && (typed.length > 0 || required.length > 0);
    const kept = all.fields.flatMap((field) =>
      defers && optional.fields.includes(field) ? typed.filter(({ name }) => name === field.name) : field,
    );
    const columns = { ...all, fields: kept };
    if (table.length === 0 && plan.hasRows && !mergeSchema) warnOfUntypedFields(target, untypedPaths(optional));
    // A schema that does not fit the table is not the fault of a row, so its fields are always checked.
    const isChecked = addsColumns || settings.schema !== undefined;
    return {
      fields: isChecked ? deltaFields(columns) : [],
      others: deltaFields({ ...rowType, fields: rowType.fields.filter(isOther) }),
      declaredNames: plan.declared.fields.map(({ name }) => name),
      rowType,
      deferred: defers ? optional : undefined,
      isComplete: plan.isComplete,
      hasRows: plan.hasRows,
    };
  };
}

export function layoutOfRows({ target, layout }: DeltaPlan, { rowType, deferred }: DeltaColumns): PlannedLayout {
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
  postEvent(call.context, { kind: "log", level: "warn", message });
}

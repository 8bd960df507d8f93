/** The second step of a change to a Delta table: it decides the table that the data files are written for. */

import { postEvent } from "volley/extend";
import type { DeltaSnapshot, TableField } from "../table/table-snapshot.js";
import { describeType } from "../table/table-types.js";
import { CHANGE_TYPE, hasChangeFeed } from "./change-feed.js";
import { FileList } from "./file-list.js";
import { indexedFields } from "./file-statistics.js";
import { withKeptComments } from "./kept-comments.js";
import { neededProtocol, newProblem } from "./metadata-rules.js";
import { createTable, hasJson, withNewFields, withOtherColumns } from "./new-columns.js";
import { type DeltaTarget, invalidOperation } from "./open-delta.js";
import { parseSelection } from "./partition-values.js";
import { snapshotOf } from "./snapshot.js";
import type { TableDefinition } from "./table-log.js";
import { withDeclaration } from "./table-properties.js";
import type { DeltaFileLayout } from "./transaction-types.js";

export interface DeltaPlan {
  readonly target: DeltaTarget;
  /** It is the state of the target itself if neither the metadata nor the protocol changes. */
  readonly definition: TableDefinition;
  readonly layout: DeltaFileLayout;
}

/**
 * Adds or rejects the fields that have no column. The name of a primitive type that Delta lacks may be any other text,
 * which an error then shows.
 */
export function planTable(target: DeltaTarget, fields: readonly TableField[]): DeltaPlan {
  const definition = definitionFor(target, fields);
  const declaration = target.operation.name === "WRITE" ? target.operation.declaration : undefined;
  if (declaration === undefined) return planOf(target, definition);
  const commented = target.state === undefined ? definition : withKeptComments(definition, target.state);
  return planOf(target, withDeclaration(commented, declaration));
}

function definitionFor(target: DeltaTarget, fields: readonly TableField[]): TableDefinition {
  const { call, table, state } = target;
  const { partitionBy, mergeSchema = false, overwriteSchema = false } = target.options;
  const method = call.site.operator;
  if (state === undefined) return createTable(method, table.path, fields, partitionBy);
  if (!overwriteSchema) return withNewFields(method, table.path, state, fields, mergeSchema);
  const definition = withOtherColumns(method, table.path, state, fields, partitionBy);
  for (const { name, type } of definition.columns) {
    const old = state.columns.find((column) => column.name === name)?.type;
    if (old === undefined || !hasJson(old) || hasJson(type) || describeType(old) !== describeType(type)) continue;
    const message = `overwriteSchema makes the JSON in the column "${name}" of ${table.path} plain text. To keep it, cast it to JSON in SQL, or declare it as z.json()`;
    postEvent(call.context, { kind: "warning", code: "VALUE_STORED_DIFFERENTLY", message });
  }
  return definition;
}

export function planOf(target: DeltaTarget, wanted: TableDefinition): DeltaPlan {
  const { call, options } = target;
  const problem = newProblem(wanted, target.state);
  if (problem !== undefined) throw invalidOperation(call, problem);
  const protocol = neededProtocol(wanted);
  const definition = protocol === wanted.protocol ? wanted : { ...wanted, protocol };
  const { columns, partitionColumns } = definition;
  if (options.mode === "overwritePartitions" && partitionColumns.length === 0)
    throw invalidOperation(call, 'the mode "overwritePartitions" needs partitionBy, or a table that is partitioned');
  const stored = columns.filter((column) => !partitionColumns.includes(column));
  const subject = `${call.site.operator}: replaceWhere`;
  const allowed = parseSelection(subject, options.replaceWhere, partitionColumns, "INVALID_DATA");
  const indexed = indexedFields(definition, stored);
  const changeType = target.change === "rewrite" && hasChangeFeed(definition) ? CHANGE_TYPE : undefined;
  return { target, definition, layout: { stored, partitionColumns, indexed, allowed, changeType } };
}

/** The version that the change starts from, with statistics, and with the planned columns. */
export function plannedSnapshot({ target: { table, state }, definition }: DeltaPlan): DeltaSnapshot {
  const { version = -1, files = new FileList(table.path) } = state ?? {};
  return snapshotOf(table, { ...definition, version, files }, { withStatistics: true });
}

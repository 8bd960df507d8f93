/** The commits that add columns, and add or drop CHECK constraints. See "CHECK Constraints" in Delta's PROTOCOL.md. */

import type { DeltaCommit } from "volley";
import type { TableField } from "../table/table-snapshot.js";
import { redefineDelta } from "./commit.js";
import type { StringMap } from "./log-actions.js";
import { withNewFields } from "./new-columns.js";
import { existingState, invalidOperation, openDelta } from "./open-delta.js";
import { type DeltaPlan, planOf } from "./plan-table.js";
import type { Protocol } from "./protocol.js";
import type { TableDefinition } from "./table-log.js";
import { CONSTRAINT_PREFIX, constraintsOf } from "./table-properties.js";
import { isSameName } from "./table-schema.js";
import type { DeltaCall } from "./transaction-types.js";

const CONSTRAINTS_WRITER_VERSION = 3;

export async function addDeltaColumns(call: DeltaCall, fields: readonly TableField[]): Promise<DeltaCommit> {
  const parameters = { columns: JSON.stringify(fields.map(({ name }) => name)) };
  const target = await openDelta(call, { name: "ADD COLUMNS", parameters });
  const state = existingState(target);
  for (const { name, declaration } of fields) {
    if (state.columns.some((column) => isSameName(column.name, name)))
      throw invalidOperation(call, `the table already has the column "${name}"`);
    if (declaration?.isNotNull)
      throw invalidOperation(call, `the new column "${name}" cannot be NOT NULL, because it is null in existing rows`);
  }
  return redefineDelta(target, withNewFields(call.site.operator, target.table.path, state, fields, true));
}

/** `checkRows` throws if a row of the planned version violates the condition. */
export async function addDeltaConstraint(
  call: DeltaCall,
  name: string,
  condition: string,
  checkRows: (plan: DeltaPlan) => Promise<void>,
): Promise<DeltaCommit> {
  const target = await openDelta(call, { name: "ADD CONSTRAINT", parameters: { name, expr: condition } });
  const state = existingState(target);
  if (constraintsOf(state).has(name.toLowerCase()))
    throw invalidOperation(call, `the table already has the constraint ${name}. Drop it first`);
  await checkRows(planOf(target, state));
  const configuration = { ...state.metadata.configuration, [CONSTRAINT_PREFIX + name.toLowerCase()]: condition };
  return redefineDelta(target, { ...configured(state, configuration), protocol: withConstraints(state.protocol) });
}

export async function dropDeltaConstraint(call: DeltaCall, name: string, ifExists: boolean): Promise<DeltaCommit> {
  const target = await openDelta(call, { name: "DROP CONSTRAINT", parameters: { name } });
  const state = existingState(target);
  if (!ifExists && !constraintsOf(state).has(name.toLowerCase()))
    throw invalidOperation(call, `the table has no constraint ${name}`);
  const properties = Object.entries(state.metadata.configuration ?? {});
  const kept = properties.filter(([key]) => !isSameName(key, CONSTRAINT_PREFIX + name));
  return redefineDelta(target, configured(state, Object.fromEntries(kept)));
}

function configured(table: TableDefinition, configuration: StringMap): TableDefinition {
  return { ...table, metadata: { ...table.metadata, configuration } };
}

function withConstraints(protocol: Protocol): Protocol {
  const { writerFeatures, minWriterVersion } = protocol;
  if (writerFeatures) return { ...protocol, writerFeatures: [...new Set([...writerFeatures, "checkConstraints"])] };
  return { ...protocol, minWriterVersion: Math.max(minWriterVersion ?? 0, CONSTRAINTS_WRITER_VERSION) };
}

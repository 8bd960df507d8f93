/** The commits that write no data files: restoring a version, and setting properties. */

import { type DeltaCommit, type DeltaLogOptions, VolleyError } from "volley";
import { unpackFiles } from "../table/table-snapshot.js";
import { redefineDelta } from "./commit.js";
import { listOfAdds } from "./file-list.js";
import type { FileAction } from "./log-actions.js";
import { openDelta } from "./open-delta.js";
import { droppedFeature } from "./protocol.js";
import { readStateAsOf, snapshotOf } from "./snapshot.js";
import { accessOf, defineTable, mappingMode, vectorId } from "./table-log.js";
import { newConstraint, withProperties } from "./table-properties.js";
import type { TableState } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";
import { cannotChange, refuseClustered } from "./writer-features.js";

/** Implements `DeltaTable.restore`. The table keeps its protocol, its properties and its record of streaming batches. */
export async function restoreDelta(call: DeltaCall, asOf: DeltaLogOptions): Promise<DeltaCommit> {
  const table = accessOf(call);
  const old = await readStateAsOf(table, asOf, "statistics");
  const target = await openDelta(call, { name: "RESTORE", parameters: { version: String(old.version) } });
  const current = target.state!;
  if (mappingMode(old) !== mappingMode(current))
    throw new VolleyError(
      "FILE_UNSUPPORTED",
      `cannot restore version ${old.version} of ${table.path}, because its column mapping has changed since. ` +
        "Overwrite the table from a copy of that version",
      { details: { path: table.path } },
    );
  const dropped = droppedFeature(old.protocol, current.protocol);
  if (dropped !== undefined)
    throw cannotChange(
      table.path,
      `version ${old.version} has the feature ${dropped}, which has been dropped since. Overwrite the table from a copy of that version`,
    );
  const constraint = newConstraint(current, old);
  if (constraint !== undefined)
    throw cannotChange(
      table.path,
      `the rows of version ${old.version} may violate the later constraint ${constraint}. Drop it first`,
    );
  if (old.metadata.schemaString !== current.metadata.schemaString)
    refuseClustered(table.path, current, "replace its columns");
  const added = filesOnlyIn(old, current);
  const { files, open } = snapshotOf(table, { ...old, files: listOfAdds(table.path, added.values()) });
  // This fails if a vacuum has deleted a file. With its size, one in a cloud store would not be looked up.
  await open(unpackFiles(files).map((file) => ({ ...file, size: 0 })));
  const { schemaString, partitionColumns } = old.metadata;
  return redefineDelta(
    target,
    defineTable(table.path, current.protocol, { ...current.metadata, schemaString, partitionColumns }),
    Array.from(added.values(), ({ numRecords: _, ...add }) => add),
    [...filesOnlyIn(current, old).values()],
  );
}

function filesOnlyIn(state: TableState, other: TableState): Map<string, FileAction> {
  return new Map(
    [...state.files.all()].filter(([path, add]) => {
      const same = other.files.get(path);
      return same === undefined || vectorId(same) !== vectorId(add);
    }),
  );
}

/** Implements `DeltaTable.setProperties`. */
export async function setDeltaProperties(
  call: DeltaCall,
  properties: Readonly<Record<string, string>>,
): Promise<DeltaCommit> {
  const parameters = { properties: JSON.stringify(properties) };
  const target = await openDelta(call, { name: "SET TBLPROPERTIES", parameters });
  return redefineDelta(target, withProperties(target.state!, properties));
}

/** Decides which delete files apply to a data file. See "Scan Planning" in the Iceberg Table Spec. */

import type { InputFile } from "volley/extend";
import type { DataFile, EqualityDeletes, TableField } from "../table/table-snapshot.js";
import type { ManifestEntry } from "./manifests.js";
import type { FieldPath, SnapshotMetadata } from "./table-metadata.js";

const EVERYWHERE = "";

type Deletes = Pick<DataFile, "deletionVector" | "positionDeletes" | "equalityDeletes" | "rowCount">;

/**
 * Returns a function that finds the deletes of a data file. `fileOf` describes the file of an entry. Both functions throw
 * an Error if the metadata is not valid.
 */
export function indexDeletes(
  entries: readonly ManifestEntry[],
  { idToSpec, idToPath }: SnapshotMetadata,
  fileOf: (entry: ManifestEntry) => InputFile,
): (data: ManifestEntry) => Deletes {
  const partitionOf = ({ specId, partition }: ManifestEntry) => JSON.stringify([specId, partition]);
  const scopeOf = (entry: ManifestEntry) => {
    if (entry.dataPath !== undefined) return JSON.stringify(entry.dataPath);
    const isUnpartitioned = idToSpec.get(entry.specId)!.every(({ transform }) => transform === "void");
    return entry.content === "equality" && isUnpartitioned ? EVERYWHERE : partitionOf(entry);
  };
  const scopeToEntries = new Map<string, ManifestEntry[]>();
  const idsToColumns = new Map<string, readonly TableField[]>();
  const entryToEquality = new Map<ManifestEntry, EqualityDeletes>();
  for (const entry of entries) {
    if (entry.content === "data") continue;
    const scope = scopeOf(entry);
    if (!scopeToEntries.has(scope)) scopeToEntries.set(scope, []);
    scopeToEntries.get(scope)!.push(entry);
    if (entry.equalityIds === undefined) continue;
    const ids = [...new Set(entry.equalityIds)].sort((a, b) => a - b);
    const columns = idsToColumns.get(ids.join()) ?? reducedColumns(ids.map((id) => comparedPath(entry, id, idToPath)));
    idsToColumns.set(ids.join(), columns);
    entryToEquality.set(entry, { file: fileOf(entry), columns });
  }

  return (data) => {
    const candidates = [JSON.stringify(data.path), partitionOf(data), EVERYWHERE].flatMap(
      (scope) => scopeToEntries.get(scope) ?? [],
    );
    // Position deletes also apply to the rows of their own commit, and equality deletes do not.
    const equalities = candidates.filter(
      (entry) => entry.content === "equality" && entry.sequenceNumber > data.sequenceNumber,
    );
    const positions = candidates.filter(
      (entry) => entry.content === "positions" && entry.sequenceNumber >= data.sequenceNumber,
    );
    const [vector, other] = positions.filter(({ blob }) => blob !== undefined);
    if (other !== undefined) throw new Error(`${data.path} has several deletion vectors`);
    // A vector includes the position deletes that came before it.
    const files = vector === undefined ? positions.map(fileOf) : [];
    return {
      ...(vector !== undefined && {
        // The size of a blob includes its length and its checksum.
        deletionVector: {
          source: fileOf(vector),
          offset: vector.blob!.offset,
          size: vector.blob!.size - 8,
          cardinality: vector.recordCount,
        },
      }),
      ...(files.length > 0 && { positionDeletes: { files, dataPath: data.path } }),
      ...(equalities.length > 0 && { equalityDeletes: equalities.map((entry) => entryToEquality.get(entry)!) }),
      ...(files.length + equalities.length === 0 && { rowCount: data.recordCount - (vector?.recordCount ?? 0) }),
    };
  };
}

function comparedPath({ path }: ManifestEntry, id: number, idToPath: SnapshotMetadata["idToPath"]): FieldPath {
  const found = idToPath.get(id);
  const kind = found?.at(-1)?.type.kind;
  if (kind === "primitive" || kind === "decimal") return found!;
  throw new Error(
    `${path} deletes rows by the field ${id}, which is not supported, because no schema has it with a primitive type`,
  );
}

/** A dropped field and a current one may have the same name, so each name ends with the id. */
function reducedColumns(paths: readonly FieldPath[]): TableField[] {
  return [...new Map(paths.map(([first]) => [first!.id, first!])).values()].map((field) => {
    const name = `${field.name} (id ${field.id})`;
    if (field.type.kind !== "struct") return { ...field, name };
    const inner = paths.filter(([first]) => first!.id === field.id).map((path) => path.slice(1));
    const fields = reducedColumns(inner);
    const initialDefault =
      field.initialDefault === undefined ? undefined : fields.map((each) => each.initialDefault ?? null);
    return { ...field, name, initialDefault, type: { kind: "struct", fields } };
  });
}

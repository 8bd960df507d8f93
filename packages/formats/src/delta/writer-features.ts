/**
 * Decides whether a table can be changed. A writer that ignores a feature can damage the table for its other engines, so
 * whatever is not known to be honored, or known to be unused, is refused. See "Table Features" in Delta's PROTOCOL.md.
 */

import { VolleyError } from "volley";
import { typeName } from "../table/table-types.js";
import type { TableDefinition } from "./table-log.js";
import { isEnabled, propertyOf } from "./table-properties.js";
import type { StructJson, TypeJson } from "./table-schema.js";

export const WRITER_VERSION_MAX = 7;
/** See drop-table.ts. */
export const DROPPED_FEATURE = "volleyDroppedTable";
const MANIFEST_PROPERTY = "delta.compatibility.symlinkFormatManifest.enabled";

const HONORED = `appendOnly changeDataFeed columnMapping deletionVectors domainMetadata inCommitTimestamp timestampNtz
  checkConstraints checkpointProtection clustering typeWidening typeWidening-preview v2Checkpoint vacuumProtocolCheck`.split(
  /\s+/,
);

/** A protocol may list these although nothing uses them. `requireWritable` looks for their uses instead. */
const REFUSED_IN_USE = `invariants generatedColumns identityColumns allowColumnDefaults variantType variantType-preview
  variantShredding variantShredding-preview`.split(/\s+/);

/** The beginnings of the keys in a field's metadata, with the feature that each belongs to. */
const FIELD_FEATURES = Object.entries({
  "delta.invariants": "invariants",
  "delta.generationExpression": "generatedColumns",
  "delta.identity.": "identityColumns",
  CURRENT_DEFAULT: "allowColumnDefaults",
  __COLLATIONS: "collations",
  __CHAR_VARCHAR_TYPE_STRING: "CHAR and VARCHAR lengths",
});

/**
 * What a commit does to the rows that the table has. "overwrite" removes whole files, and "rewrite" parts of them. "insert"
 * keeps them too, but they decide which rows it adds.
 */
export type Change = "keep" | "insert" | "overwrite" | "rewrite";

/** Throws FILE_UNSUPPORTED, naming the feature, unless Volley can make this change. */
export function requireWritable(path: string, table: TableDefinition, change: Change): void {
  const problem = featureProblem(table) ?? changeProblem(table, change);
  if (problem !== undefined) throw cannotChange(path, problem);
}

export function isClustered({ protocol }: TableDefinition): boolean {
  return protocol.writerFeatures?.includes("clustering") === true;
}

/** Any writer may add files to a clustered table, but Volley neither clusters them nor changes the clustering columns. */
export function refuseClustered(path: string, table: TableDefinition, action: string): void {
  if (isClustered(table))
    throw cannotChange(path, `it has the feature clustering, so only the engine that created it can ${action}`);
}

export function cannotChange(path: string, problem: string): VolleyError {
  return new VolleyError("FILE_UNSUPPORTED", `cannot change the Delta table ${path}: ${problem}`, {
    details: { path },
  });
}

function featureProblem(table: TableDefinition): string | undefined {
  const { protocol, metadata, partitionColumns } = table;
  const lacking = (what: string) =>
    `it uses ${what}, which Volley cannot write. Change it with the engine that created it`;
  if (!((protocol.minWriterVersion ?? Number.NaN) <= WRITER_VERSION_MAX))
    return lacking(`version ${protocol.minWriterVersion} of the writer protocol`);
  if (protocol.writerFeatures?.includes(DROPPED_FEATURE))
    return "it is being dropped. If DROP TABLE was interrupted, run it again";
  const unknown = (protocol.writerFeatures ?? []).filter((name) => ![...HONORED, ...REFUSED_IN_USE].includes(name));
  if (unknown.length > 0) return lacking(`the feature ${unknown.join(" and ")}`);
  // The readers of a manifest that is not renewed would keep seeing deleted rows.
  if (isEnabled(table, MANIFEST_PROPERTY)) return lacking(`an automatic symlink manifest (${MANIFEST_PROPERTY})`);
  if (isEnabled(table, "delta.enableRowTracking")) return lacking("the feature rowTracking");
  if (propertyOf(table, "delta.universalFormat.enabledFormats")) return lacking("delta.universalFormat.enabledFormats");
  const provider = metadata.format?.provider ?? "parquet";
  if (provider.toLowerCase() !== "parquet") return lacking(`files of the format ${provider}`);
  const binary = partitionColumns.find(({ type }) => typeName(type) === "binary");
  if (binary !== undefined) return lacking(`the binary partition column "${binary.name}"`);
  const inSchema = unsupportedIn(JSON.parse(metadata.schemaString) as StructJson, "");
  return inSchema && lacking(inSchema);
}

function unsupportedIn(type: TypeJson, path: string): string | undefined {
  const inColumn = (what: string) => `${what} in the column "${path}"`;
  if (typeof type === "string")
    return type === "variant"
      ? inColumn("the feature variantType")
      : type === "void"
        ? inColumn("the type void")
        : undefined;
  if (type.type === "udt") return inColumn("a user-defined type");
  if (type.type === "array") return unsupportedIn(type.elementType, path);
  if (type.type === "map") return unsupportedIn(type.keyType, path) ?? unsupportedIn(type.valueType, path);
  for (const field of type.fields) {
    const name = path === "" ? field.name : `${path}.${field.name}`;
    const keys = Object.keys(field.metadata ?? {});
    const feature = FIELD_FEATURES.find(([start]) => keys.some((key) => key.startsWith(start)))?.[1];
    const found =
      feature === undefined ? unsupportedIn(field.type, name) : `the feature ${feature} in the column "${name}"`;
    if (found !== undefined) return found;
  }
  return undefined;
}

function changeProblem(table: TableDefinition, change: Change): string | undefined {
  if (change !== "keep" && change !== "insert" && isEnabled(table, "delta.appendOnly"))
    return "it has the feature appendOnly (delta.appendOnly), so rows can be added, but not changed or removed";
  return undefined;
}

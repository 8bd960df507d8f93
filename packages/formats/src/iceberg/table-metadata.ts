/** Parses a table's metadata file. See "Table Metadata" and "JSON serialization" in the Iceberg Table Spec. */

import { VolleyError } from "volley";
import { isRecord, parseJson } from "volley/schema";
import type { TableField, TableType, TableValue } from "../table/table-snapshot.js";
import { rowValue } from "../table/table-values.js";

const FORMAT_VERSION_MAX = 3;
const DECIMAL_DIGITS_MAX = 38;
const LISTED_SNAPSHOTS_MAX = 5;

/** The names of Iceberg's primitive types as `TableType` has them. */
const PRIMITIVES = new Map(
  Object.entries({
    boolean: "boolean",
    int: "integer",
    long: "long",
    float: "float",
    double: "double",
    date: "date",
    time: "time",
    timestamp: "timestamp_ntz",
    timestamptz: "timestamp",
    timestamp_ns: "timestamp_ntz_ns",
    timestamptz_ns: "timestamp_ns",
    string: "string",
    uuid: "uuid",
    binary: "binary",
    variant: "variant",
    unknown: "void",
  }),
);

type Json = Record<string, unknown>;

export interface PartitionField {
  readonly fieldId: number;
  /** Undefined for a transform of several fields. */
  readonly sourceId: number | undefined;
  /** Such as "identity", "day" or "bucket". */
  readonly transform: string;
  /** The number of buckets, or the width of "truncate". */
  readonly parameter: number;
}

/** A field that is not inside a list or a map, after the structs that contain it. */
export type FieldPath = readonly TableField[];

/** What a reader needs to know of one snapshot. */
export interface SnapshotMetadata {
  /** Undefined if the table has no snapshot. */
  readonly snapshotId: string | undefined;
  readonly columns: readonly TableField[];
  /** Also has the fields of other schemas, because deletes and partitions may use a field that has been dropped. */
  readonly idToPath: ReadonlyMap<number, FieldPath>;
  readonly idToSpec: ReadonlyMap<number, readonly PartitionField[]>;
  readonly manifestList: string | undefined;
  /** Version 1 may list the manifests in the snapshot itself. */
  readonly manifests: readonly string[];
  /** The number of data files according to the snapshot's summary, or NaN. */
  readonly dataFileCount: number;
  /** The same for delete files and deletion vectors. */
  readonly deleteFileCount: number;
}

/** Throws an Error if the metadata is invalid or unsupported. `table` is the name in messages. */
export function parseMetadata(table: string, json: unknown, wantedId: bigint | undefined): SnapshotMetadata {
  const metadata = object(json, "the metadata");
  const version = integer(metadata, "format-version");
  if (version < 1 || version > FORMAT_VERSION_MAX) throw new Error(`unsupported Iceberg format version ${version}`);
  const snapshot = findSnapshot(table, metadata, wantedId);
  if (snapshot?.["key-id"] != null) throw new Error("encrypted Iceberg tables are not supported");

  // As in Spark, the current snapshot has the current schema, which may have changed since the snapshot was made.
  const schemaId = (wantedId === undefined ? undefined : snapshot?.["schema-id"]) ?? metadata["current-schema-id"];
  const schemas = parseSchemas(metadata, version, schemaId);
  const hasOneSpec = version === 1 && metadata["partition-specs"] == null;
  const specs = hasOneSpec
    ? [{ "spec-id": 0, fields: metadata["partition-spec"] }]
    : objects(metadata, "partition-specs");
  return {
    ...schemas,
    idToSpec: new Map(
      specs.map((spec) => [integer(spec, "spec-id"), objects(spec, "fields").map(parsePartitionField)]),
    ),
    ...parseSnapshot(snapshot, version),
  };
}

/** Returns the columns of one schema. Deletes may also name fields that only the other schemas have. */
function parseSchemas(
  metadata: Json,
  version: number,
  schemaId: unknown,
): Pick<SnapshotMetadata, "columns" | "idToPath"> {
  const idToNames = nameMapping(metadata);
  const hasOneSchema = version === 1 && metadata["schemas"] == null;
  const schemas = hasOneSchema ? [object(metadata["schema"], '"schema"')] : objects(metadata, "schemas");
  const schema = hasOneSchema ? schemas[0] : schemas.find((each) => (each["schema-id"] ?? 0) === schemaId);
  if (schema === undefined) throw new Error(`it has no schema with the id ${schemaId}`);
  const columns = parseFields(schema, idToNames);
  const idToPath = new Map(schemas.flatMap((each) => (each === schema ? [] : otherPaths(each, idToNames))));
  for (const [id, path] of pathsOf(columns)) idToPath.set(id, path);
  return { columns, idToPath };
}

/** A table without rows may have no snapshot. One of version 1 may list its manifests itself, instead of in a file. */
function parseSnapshot(
  snapshot: Json | undefined,
  version: number,
): Omit<SnapshotMetadata, "columns" | "idToPath" | "idToSpec"> {
  const summary = snapshot?.["summary"] as Json | undefined;
  const hasOwnList = version === 1 && snapshot?.["manifest-list"] == null && snapshot?.["manifests"] != null;
  return {
    snapshotId: snapshot && String(snapshot["snapshot-id"]),
    manifestList: snapshot === undefined || hasOwnList ? undefined : text(snapshot, "manifest-list"),
    manifests: hasOwnList ? array(snapshot, "manifests").map(String) : [],
    dataFileCount: Number(summary?.["total-data-files"] ?? Number.NaN),
    deleteFileCount: Number(summary?.["total-delete-files"] ?? Number.NaN),
  };
}

export function locationOf(json: unknown): string {
  return text(object(json, "the metadata"), "location");
}

function findSnapshot(table: string, metadata: Json, wantedId: bigint | undefined): Json | undefined {
  const snapshots = metadata["snapshots"] == null ? [] : objects(metadata, "snapshots");
  const main = (metadata["refs"] as Record<string, Json | undefined> | undefined)?.["main"];
  const id = String(wantedId ?? metadata["current-snapshot-id"] ?? main?.["snapshot-id"] ?? -1);
  const ids = snapshots.map((snapshot) => String(snapshot["snapshot-id"]));
  if (ids.includes(id)) return snapshots[ids.indexOf(id)];
  if (wantedId === undefined && id === "-1") return undefined;
  if (wantedId === undefined) throw new Error(`its current snapshot ${id} is not among its snapshots`);
  const known = ids.length === 0 ? "It has none" : `Its latest are ${ids.slice(-LISTED_SNAPSHOTS_MAX).join(", ")}`;
  throw new VolleyError(
    "FILE_NOT_FOUND",
    `the Iceberg table ${table} has no snapshot ${id}, which may have expired. ${known}`,
  );
}

type IdToNames = ReadonlyMap<unknown, readonly string[]> | undefined;

function nameMapping({ properties }: Json): IdToNames {
  const mapping = (properties as Json | undefined)?.["schema.name-mapping.default"];
  if (mapping == null) return undefined;
  const entries = (parent: Json): [unknown, string[]][] =>
    objects(parent, "fields").flatMap((field): [unknown, string[]][] => [
      [field["field-id"], array(field, "names").map(String)],
      ...(field["fields"] == null ? [] : entries(field)),
    ]);
  return new Map(entries({ fields: parseJson(String(mapping)) }));
}

function parseFields(struct: Json, idToNames: IdToNames): TableField[] {
  const fields = objects(struct, "fields").map((field): TableField => {
    const id = integer(field, "id");
    const name = text(field, "name");
    const type = parseType(field["type"], name, idToNames);
    const initialDefault = parseValue(type, field["initial-default"]);
    // This throws if the value is not of the type.
    rowValue(type, initialDefault, { kind: "string" });
    return {
      name,
      physicalName: name,
      id,
      type,
      ...(idToNames !== undefined && { mappedNames: idToNames.get(id) ?? [] }),
      ...(initialDefault !== null && { initialDefault }),
    };
  });
  for (const key of ["id", "name"] as const) {
    if (new Set(fields.map((field) => field[key])).size < fields.length)
      throw new Error(`two fields have the same ${key}`);
  }
  return fields;
}

function parseType(json: unknown, column: string, idToNames: IdToNames): TableType {
  if (typeof json === "string") {
    const [, precision, scale] = (/^decimal\( *(\d+) *, *(\d+) *\)$/i.exec(json) ?? []).map(Number);
    if (precision !== undefined && precision <= DECIMAL_DIGITS_MAX && scale! <= precision)
      return { kind: "decimal", precision, scale: scale! };
    const name = PRIMITIVES.get(json.toLowerCase().replace(/^fixed\[ *\d+ *\]$/, "binary"));
    if (name !== undefined) return { kind: "primitive", name };
    throw new Error(`the column "${column}" has the unsupported type ${json}`);
  }
  const type = object(json, `the type of "${column}"`);
  const part = (key: string) => parseType(type[key], column, idToNames);
  if (type["type"] === "list") return { kind: "array", element: part("element") };
  if (type["type"] === "map") return { kind: "map", key: part("key"), value: part("value") };
  if (type["type"] === "struct") return { kind: "struct", fields: parseFields(type, idToNames) };
  throw new Error(`the column "${column}" has the unsupported type ${text(type, "type")}`);
}

/** See "JSON single-value serialization". */
function parseValue(type: TableType, json: unknown): TableValue {
  if (json === null || json === undefined) return null;
  if (type.kind === "array") return array({ default: json }, "default").map((item) => parseValue(type.element, item));
  if (type.kind === "map") {
    const [keys, values] = ["keys", "values"].map((key) => array(object(json, "a default"), key));
    return keys!.map((key, at) => [parseValue(type.key, key), parseValue(type.value, values![at])]);
  }
  if (type.kind === "struct") {
    const given = object(json, "a default");
    return type.fields.map(({ id, type, initialDefault = null }) =>
      id! in given ? parseValue(type, given[id!]) : initialDefault,
    );
  }
  const name = type.kind === "primitive" ? type.name : type.kind;
  const isHex = typeof json === "string" && /^([\da-f]{2})*$/i.test(json);
  if (typeof json === "object" || name === "variant" || name === "void" || (name === "binary" && !isHex))
    throw new Error(`a default is not of the type ${name}`);
  return Object.is(json, -0) ? "-0" : String(json);
}

function pathsOf(fields: readonly TableField[], parents: FieldPath = []): [number, FieldPath][] {
  return fields.flatMap((field): [number, FieldPath][] =>
    field.type.kind === "struct" ? pathsOf(field.type.fields, [...parents, field]) : [[field.id!, [...parents, field]]],
  );
}

function otherPaths(schema: Json, idToNames: IdToNames): [number, FieldPath][] {
  return objects(schema, "fields").flatMap((field) => {
    try {
      return pathsOf(parseFields({ fields: [field] }, idToNames));
    } catch {
      // A column of an unsupported type does no harm once it is dropped. A delete file that needs it fails.
      return [];
    }
  });
}

function parsePartitionField(field: Json, index: number): PartitionField {
  const [, transform = "", parameter] = /^(\w+)(?:\[ *(\d+) *\])?$/.exec(text(field, "transform").toLowerCase()) ?? [];
  const sourceIds = field["source-id"] == null ? array(field, "source-ids") : [integer(field, "source-id")];
  return {
    // Version 1 may leave out the ids, which then start at 1000.
    fieldId: field["field-id"] == null ? 1000 + index : integer(field, "field-id"),
    sourceId: sourceIds.length === 1 ? Number(sourceIds[0]) : undefined,
    transform,
    parameter: Number(parameter),
  };
}

function object(value: unknown, subject: string): Json {
  if (isRecord(value)) return value as Json;
  throw new Error(`${subject} is not a JSON object`);
}

function member<T>(parent: Json, key: string, isValid: (value: unknown) => boolean): T {
  if (isValid(parent[key])) return parent[key] as T;
  throw new Error(`"${key}" is missing or invalid`);
}

function integer(parent: Json, key: string): number {
  return member(parent, key, Number.isSafeInteger);
}

function text(parent: Json, key: string): string {
  return member(parent, key, (value) => typeof value === "string");
}

function array(parent: Json, key: string): unknown[] {
  return member(parent, key, Array.isArray);
}

function objects(parent: Json, key: string): Json[] {
  return array(parent, key).map((item) => object(item, `an item of "${key}"`));
}

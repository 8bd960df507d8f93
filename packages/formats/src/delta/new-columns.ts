/** Creates the schema of a table, and adds fields to it. It works on the schema's JSON, to keep all that other engines put there. */

import { randomUUID } from "node:crypto";
import { VolleyError } from "volley";
import { childPath, type ScalarKind, type ValueType } from "volley/schema";
import type { TableField, TableType } from "../table/table-snapshot.js";
import { typeName } from "../table/table-types.js";
import type { Metadata } from "./log-actions.js";
import { nameThatNeedsMapping } from "./metadata-rules.js";
import type { Protocol } from "./protocol.js";
import { defineTable, mappingMode, type TableDefinition } from "./table-log.js";
import { integerProperty } from "./table-properties.js";
import { type FieldJson, isPrimitive, isSameName, JSON_MARK, type StructJson, type TypeJson } from "./table-schema.js";

const MAX_ID_PROPERTY = "delta.columnMapping.maxColumnId";

/** As in plain Parquet files, a field that has only been null is a string. */
const NAMES_OF_KINDS: Readonly<Record<ScalarKind, string>> = {
  unknown: "string",
  string: "string",
  number: "double",
  int32: "integer",
  safeint: "long",
  bigint: "long",
  boolean: "boolean",
  date: "timestamp",
  bytes: "binary",
};

/** Delta lacks the other stored types, except for "date". */
const NAMES_OF_STORED: Readonly<Record<string, string>> = {
  int8: "byte",
  int16: "short",
  uint64: "long",
  float32: "float",
  uuid: "string",
  timestamp_ms: "timestamp",
  timestamp_us: "timestamp",
  local_timestamp_ms: "timestamp_ntz",
  local_timestamp_us: "timestamp_ntz",
};

/** Returns the type of a new column for these values. A type that Delta lacks keeps its own name. */
export function deltaTypeOf(type: ValueType): TableType {
  switch (type.kind) {
    case "struct":
      return {
        kind: "struct",
        fields: type.fields.map(({ name, type }) => ({ name, physicalName: name, type: deltaTypeOf(type) })),
      };
    case "list":
      return { kind: "array", element: deltaTypeOf(type.item) };
    case "map":
      return { kind: "map", key: deltaTypeOf(type.key), value: deltaTypeOf(type.value) };
    case "decimal":
      return { kind: "decimal", precision: type.precision, scale: type.scale };
    default: {
      if (type.isJson === true || type.stored === "json") return { kind: "primitive", name: "string", isJson: true };
      const stored = type.stored && (NAMES_OF_STORED[type.stored] ?? type.stored);
      return { kind: "primitive", name: type.opaque ?? stored ?? NAMES_OF_KINDS[type.kind] };
    }
  }
}

/** Gives a new field its metadata. */
type Annotate = (name: string) => Record<string, unknown>;

/** Throws INVALID_ARGUMENT for a type or a name that Delta cannot store. */
export function fieldsJson(method: string, fields: readonly TableField[], path = "", annotate: Annotate = () => ({})) {
  const invalid = (at: string, problem: string) =>
    new VolleyError("INVALID_ARGUMENT", `${method}: Delta Lake cannot store the field "${at}", ${problem}`);
  const typeJson = (type: TableType, at: string): TypeJson => {
    if (type.kind === "array")
      return { type: "array", elementType: typeJson(type.element, `${at}[]`), containsNull: true };
    if (type.kind === "map") {
      const keyType = typeJson(type.key, `${at}[].key`);
      const valueType = typeJson(type.value, `${at}[].value`);
      return { type: "map", keyType, valueType, valueContainsNull: true };
    }
    if (type.kind === "struct") {
      if (type.fields.length === 0) throw invalid(at, "which is an object without fields");
      return { type: "struct", fields: fieldsJson(method, type.fields, at, annotate) };
    }
    if (type.kind === "decimal" || isPrimitive(type.name)) return typeName(type);
    throw invalid(
      at,
      `which has the type ${type.name}. It has no unsigned integers, times of day, intervals or nanoseconds. ` +
        "Convert the field to another type first",
    );
  };
  const names = new Set<string>();
  return fields.map(({ name, type, declaration }): FieldJson => {
    const at = childPath(path, name);
    if (name === "" || names.has(name.toLowerCase()))
      throw invalid(at, "because its name is empty or differs from another only in case");
    names.add(name.toLowerCase());
    const metadata = {
      ...annotate(name),
      comment: declaration?.comment,
      ...(holdsJson(type) && { [JSON_MARK]: "true" }),
    };
    return { name, type: typeJson(type, at), nullable: declaration?.isNotNull !== true, metadata };
  });
}

/** Returns a new table, with the lowest protocol that its columns allow. */
export function createTable(
  method: string,
  path: string,
  fields: readonly TableField[],
  partitionBy: readonly string[],
): TableDefinition {
  const invalid = (problem: string) => new VolleyError("INVALID_ARGUMENT", `${method}: ${problem}`);
  if (fields.length === 0)
    throw new VolleyError(
      "INVALID_DATA",
      `${method}: no row has fields from which to create ${path}. ${schemaAdvice(method)}`,
    );
  const isMapped = nameThatNeedsMapping(fields) !== undefined;
  let maxId = 0;
  // The files keep the names, as they do when Spark adds column mapping to a table.
  const annotate: Annotate = (name) => (isMapped ? mappingMetadata(++maxId, name) : {});
  const schema: StructJson = {
    type: "struct",
    fields: fieldsJson(method, withPlainPartitions(fields, partitionBy), "", annotate),
  };
  const partitionColumns = partitionBy.map((name) => {
    const field = fields.find((each) => isSameName(each.name, name));
    if (field === undefined)
      throw invalid(
        `partitionBy names "${name}", but the fields of the rows are ${fields.map(({ name }) => name).join(", ")}`,
      );
    if (["struct", "array", "map", "binary"].includes(typeName(field.type)))
      throw invalid(
        `partitionBy needs scalars, such as strings or numbers, but "${name}" has the type ${typeName(field.type)}`,
      );
    return field.name;
  });
  if (new Set(partitionColumns).size < partitionColumns.length || partitionColumns.length === fields.length)
    throw invalid("partitionBy must name each column once, and leave at least one field to store in the files");
  return defineTable(path, lowestProtocol(fields, isMapped), {
    id: randomUUID(),
    format: { provider: "parquet", options: {} },
    schemaString: JSON.stringify(schema),
    partitionColumns,
    configuration: isMapped ? { "delta.columnMapping.mode": "name", [MAX_ID_PROPERTY]: String(maxId) } : {},
    createdTime: Date.now(),
  });
}

/** A list of features replaces the writer version 2, so it must name the two features of that version. */
function lowestProtocol(fields: readonly TableField[], isMapped: boolean): Protocol {
  if (!fields.some(({ type }) => hasLocalTimestamp(type)))
    return isMapped ? { minReaderVersion: 2, minWriterVersion: 5 } : { minReaderVersion: 1, minWriterVersion: 2 };
  const readerFeatures = isMapped ? ["timestampNtz", "columnMapping"] : ["timestampNtz"];
  const writerFeatures = [...readerFeatures, "appendOnly", "invariants"];
  return { minReaderVersion: 3, minWriterVersion: 7, readerFeatures, writerFeatures };
}

function mappingMetadata(id: number, physicalName: string): Record<string, unknown> {
  return { "delta.columnMapping.id": id, "delta.columnMapping.physicalName": physicalName };
}

/**
 * Returns the table with the fields that it lacks added at the end of their structs, or the same table if there are none.
 * Existing columns keep their types, against which the values are checked when they are written.
 *
 * @throws INVALID_DATA for a new field, unless `mergeSchema` is set and its struct has no `similarColumn`
 */
export function withNewFields(
  method: string,
  path: string,
  table: TableDefinition,
  fields: readonly TableField[],
  mergeSchema: boolean,
): TableDefinition {
  const isMapped = mappingMode(table) !== "none";
  let maxId = Math.max(integerProperty(table, MAX_ID_PROPERTY, 0), ...table.columns.flatMap(idsIn));
  const annotate: Annotate = () => (isMapped ? mappingMetadata(++maxId, `col-${randomUUID()}`) : {});
  let hasChanged = false;

  const merge = (json: TypeJson, type: TableType, at: string): void => {
    if (typeof json === "string") return;
    if (json.type === "array" && type.kind === "array") merge(json.elementType, type.element, `${at}[]`);
    if (json.type === "map" && type.kind === "map") {
      merge(json.keyType, type.key, `${at}[].key`);
      merge(json.valueType, type.value, `${at}[].value`);
    }
    if (json.type !== "struct" || type.kind !== "struct") return;
    const added = type.fields.filter(({ name, type: fieldType }) => {
      const known = json.fields.find((other) => isSameName(other.name, name));
      if (known !== undefined) merge(known.type, fieldType, childPath(at, name));
      return known === undefined;
    });
    for (const field of added) {
      const name = childPath(at, field.name);
      const problem = similarColumn(field.name, json.fields, at);
      if (problem !== undefined || !mergeSchema)
        throw new VolleyError("INVALID_DATA", `${method}: ${problem ?? lacksColumn(method, name, table.columns)}`);
      // The feature would raise the protocol, and lock out the table's older readers.
      if (hasLocalTimestamp(field.type) && table.protocol.readerFeatures?.includes("timestampNtz") !== true)
        throw new VolleyError(
          "FILE_UNSUPPORTED",
          `${method}: the new column "${name}" has timestamps without a time zone, but ${path} lacks the feature ` +
            "timestampNtz. Give it a time zone, as with a cast to TIMESTAMPTZ",
        );
      hasChanged = true;
    }
    json.fields.push(...fieldsJson(method, added, at, annotate));
  };
  const schema = JSON.parse(table.metadata.schemaString) as StructJson;
  merge(schema, { kind: "struct", fields }, "");
  if (!hasChanged) return table;
  const configuration = { ...table.metadata.configuration, ...(isMapped && { [MAX_ID_PROPERTY]: String(maxId) }) };
  const metadata: Metadata = { ...table.metadata, schemaString: JSON.stringify(schema), configuration };
  return defineTable(path, table.protocol, metadata);
}

/** Returns the table with other columns and partition columns. It keeps its id, its protocol and its properties. */
export function withOtherColumns(
  method: string,
  path: string,
  table: TableDefinition,
  fields: readonly TableField[],
  partitionBy: readonly string[],
): TableDefinition {
  const { partitionColumns } = createTable(method, path, fields, partitionBy).metadata;
  const schemaString = JSON.stringify({ type: "struct", fields: [] });
  // The old columns stay in the definition, so that new ones get other ids.
  const emptied = { ...table, metadata: { ...table.metadata, schemaString, partitionColumns } };
  return withNewFields(method, path, emptied, withPlainPartitions(fields, partitionBy), true);
}

/** An upsert has no option `schema`. */
export function schemaAdvice(method: string): string {
  return method === "upsert" ? "Create the table with a save that has a schema" : "Pass a schema";
}

/**
 * Returns the problem if a field that has no column differs from one of `stored` only in case or spaces, as " Total" does from
 * "total". A new column would divide the values between the two. `path` is that of their struct.
 */
export function similarColumn(name: string, stored: readonly { name: string }[], path = ""): string | undefined {
  const withoutSpaces = (text: string) => text.replace(/\s/g, "");
  const similar = stored.find((field) => isSameName(withoutSpaces(field.name), withoutSpaces(name)));
  if (similar === undefined) return undefined;
  return (
    `the field "${childPath(path, name)}" differs from the table's column "${childPath(path, similar.name)}" only in case or ` +
    `spaces, so it cannot get a column of its own. Rename it to "${similar.name}"`
  );
}

export function lacksColumn(method: string, name: string, columns: readonly TableField[]): string {
  // The other writers examine all rows.
  const ofSample = method === "saveAsDeltaTable" ? ", and a schema if the first rows have no value for the field" : "";
  return (
    `the table has no column "${name}". Its columns are ${columns.map((column) => column.name).join(", ")}. ` +
    `To add one, pass mergeSchema: true${ofSample}`
  );
}

function holdsJson(type: TableType): boolean {
  if (type.kind === "array") return holdsJson(type.element);
  return type.kind === "map" ? holdsJson(type.value) : type.kind === "primitive" && type.isJson === true;
}

/** The log has the values of a partition column, and readers take those for plain text. */
function withPlainPartitions(fields: readonly TableField[], partitionBy: readonly string[]): TableField[] {
  return fields.map((field) => {
    const isPartition = field.type.kind === "primitive" && partitionBy.some((name) => isSameName(name, field.name));
    return isPartition ? { ...field, type: { kind: "primitive", name: typeName(field.type) } } : field;
  });
}

function partsOf(type: TableType): readonly TableType[] {
  if (type.kind === "struct") return type.fields.map((field) => field.type);
  return type.kind === "array" ? [type.element] : type.kind === "map" ? [type.key, type.value] : [];
}

export function hasJson(type: TableType): boolean {
  return holdsJson(type) || partsOf(type).some(hasJson);
}

function hasLocalTimestamp(type: TableType): boolean {
  return typeName(type) === "timestamp_ntz" || partsOf(type).some(hasLocalTimestamp);
}

function idsIn({ fieldId = 0, type }: Pick<TableField, "fieldId" | "type">): number[] {
  const parts = type.kind === "struct" ? type.fields : partsOf(type).map((part) => ({ type: part }));
  return [fieldId, ...parts.flatMap(idsIn)];
}

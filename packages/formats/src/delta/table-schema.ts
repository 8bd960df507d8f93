/** Parses the schema in a table's metadata. See "Schema Serialization Format" in Delta's PROTOCOL.md. */

import type { TableField, TableType } from "../table/table-snapshot.js";

export interface FieldJson {
  name: string;
  type: TypeJson;
  nullable?: boolean;
  metadata?: Record<string, unknown>;
}

export interface StructJson {
  type: "struct";
  fields: FieldJson[];
}

export type TypeJson =
  | string
  | StructJson
  | { type: "array"; elementType: TypeJson; containsNull?: boolean }
  | { type: "map"; keyType: TypeJson; valueType: TypeJson; valueContainsNull?: boolean }
  | { type: "udt"; sqlType: TypeJson };

interface TypeChange {
  readonly fromType: string;
  readonly toType: string;
}

/**
 * The metadata of a field whose strings are JSON text. In an array or a map, it concerns the elements or the values. Its value
 * is "true", because `deltalake` turns a boolean into text. That is the first format, and a later one has its number.
 */
export const JSON_MARK = "volley.json";

/** See "Type Widening". An integer can also become a decimal, and a decimal can get more digits. */
const WIDER_TYPES: Readonly<Record<string, readonly string[]>> = {
  byte: ["short", "integer", "long", "double"],
  short: ["integer", "long", "double"],
  integer: ["long", "double"],
  float: ["double"],
  date: ["timestamp_ntz"],
};

const PRIMITIVES = new Set(
  "string byte short integer long float double boolean binary date timestamp timestamp_ntz variant void".split(" "),
);

/** `mappingMode` is the property `delta.columnMapping.mode`. Throws an Error if the schema is invalid or unsupported. */
export function parseColumns(schemaString: string, mappingMode: string): readonly TableField[] {
  if (!["none", "name", "id"].includes(mappingMode)) throw new Error(`unsupported column mapping mode ${mappingMode}`);
  const type = parseType(JSON.parse(schemaString) as TypeJson, mappingMode);
  if (type.kind !== "struct") throw new Error("the schema of the table is not a struct");
  return type.fields;
}

function parseType(json: TypeJson, mode: string, isJson = false): TableType {
  if (typeof json === "string") {
    if (isJson && json === "string") return { kind: "primitive", name: json, isJson };
    const [, precision, scale] = /^decimal\((\d+), *(\d+)\)$/.exec(json) ?? [];
    if (precision !== undefined) return { kind: "decimal", precision: Number(precision), scale: Number(scale) };
    if (isPrimitive(json)) return { kind: "primitive", name: json };
    throw new Error(`unsupported column type ${json}`);
  }
  switch (json.type) {
    case "array":
      return { kind: "array", element: parseType(json.elementType, mode, isJson), ...constraint(json.containsNull) };
    case "map":
      return {
        kind: "map",
        key: parseType(json.keyType, mode),
        value: parseType(json.valueType, mode, isJson),
        ...constraint(json.valueContainsNull),
      };
    // Spark's user-defined types, such as ML vectors, are stored as their underlying type, whose fields are not mapped.
    case "udt":
      return parseType(json.sqlType, "none");
    case "struct": {
      const fields = json.fields.map(({ name, type, nullable, metadata }) => {
        const physicalName = mode === "none" ? name : metadata?.["delta.columnMapping.physicalName"];
        const id = mode === "id" ? metadata?.["delta.columnMapping.id"] : undefined;
        if (typeof physicalName !== "string" || (mode === "id" && typeof id !== "number"))
          throw new Error(`the column "${name}" has no physical name or id, although the table maps columns`);
        for (const { fromType, toType } of (metadata?.["delta.typeChanges"] ?? []) as TypeChange[]) {
          if (!isWidening(fromType, toType))
            throw new Error(`unsupported change of the column "${name}" from ${fromType} to ${toType}`);
        }
        const unused =
          mode === "none" ? (metadata?.["delta.columnMapping.physicalName"] as string | undefined) : undefined;
        const fieldId = mode === "none" ? undefined : (metadata?.["delta.columnMapping.id"] as number | undefined);
        const field = {
          name,
          physicalName,
          id: id as number | undefined,
          fieldId,
          type: parseType(type, mode, isMarkedAsJson(name, metadata?.[JSON_MARK])),
          ...constraint(nullable),
        };
        return unused === undefined ? field : { ...field, unusedPhysicalName: unused };
      });
      return { kind: "struct", fields };
    }
    default:
      throw new Error(`unsupported column type ${JSON.stringify(json)}`);
  }
}

function constraint(isNullable: boolean | undefined): { forbidsNull?: true } {
  return isNullable === false ? { forbidsNull: true } : {};
}

export function isPrimitive(name: string): boolean {
  return PRIMITIVES.has(name);
}

/** The names of columns and fields are not case-sensitive. */
export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

function isWidening(fromType: string, toType: string): boolean {
  const from = parseType(fromType, "none");
  const to = parseType(toType, "none");
  if (to.kind !== "decimal") return WIDER_TYPES[fromType]?.includes(toType) === true;
  if (from.kind !== "decimal") return ["byte", "short", "integer", "long"].includes(fromType);
  return to.scale >= from.scale && to.precision - to.scale >= from.precision - from.scale;
}

function isMarkedAsJson(name: string, mark: unknown): boolean {
  if (Number(mark) > 1) throw new Error(`a newer version of Volley has written the JSON of the column "${name}"`);
  return mark === "true";
}

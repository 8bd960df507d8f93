/**
 * Avro schemas: parsed from their JSON, and derived from the type of a zod schema.
 *
 * @see https://avro.apache.org/docs/1.12.0/specification/
 */

import { childPath, describeKind, type ValueType } from "volley/extend";
import { invalidArgument } from "../core/arguments.js";
import type { ResolvedSchema } from "./schema-registry.js";

const PRIMITIVES = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"] as const;

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  readonly default?: unknown;
}

/** A schema whose names are resolved. A recursive record contains itself. */
export type AvroType = (
  | { readonly kind: (typeof PRIMITIVES)[number] }
  | { readonly kind: "fixed"; readonly size: number }
  | { readonly kind: "enum"; readonly symbols: readonly string[] }
  | { readonly kind: "array" | "map"; readonly item: AvroType }
  | { readonly kind: "union"; readonly branches: readonly AvroType[] }
  | { readonly kind: "record"; readonly fields: AvroField[] }
) & { readonly logicalType?: string | undefined; readonly precision?: number; readonly scale?: number };

/** Which members exist depends on `type`. */
interface Declaration extends Record<"type" | "items" | "values", unknown> {
  readonly name: string;
  readonly namespace?: string;
  readonly size: number;
  readonly symbols: string[];
  readonly fields: { name: string; type: unknown }[];
  readonly logicalType?: string;
  readonly precision: number;
  readonly scale?: number;
}

export function parseAvro({ text, references }: ResolvedSchema): AvroType {
  const nameToType = new Map<string, AvroType>();
  const qualify = (name: string, namespace: string) =>
    name.includes(".") || !namespace ? name : `${namespace}.${name}`;
  const parse = (schema: unknown, enclosing: string): AvroType => {
    if (Array.isArray(schema)) return { kind: "union", branches: schema.map((branch) => parse(branch, enclosing)) };
    if (typeof schema === "string") {
      const kind = PRIMITIVES.find((primitive) => primitive === schema);
      const type = kind ? { kind } : (nameToType.get(qualify(schema, enclosing)) ?? nameToType.get(schema));
      if (type === undefined) throw new Error(`the type "${schema}" is not defined`);
      return type;
    }
    const { type, name, namespace = enclosing, logicalType, precision, scale = 0, ...rest } = schema as Declaration;
    const logical = { logicalType, precision, scale };
    const define = <T extends AvroType>(named: T) => {
      nameToType.set(qualify(name, namespace), named);
      return named;
    };
    if (type === "array" || type === "map") return { kind: type, item: parse(rest.items ?? rest.values, enclosing) };
    if (type === "enum") return define({ kind: "enum", symbols: rest.symbols });
    if (type === "fixed") return define({ kind: "fixed", size: rest.size, ...logical });
    if (type === "record" || type === "error") {
      const record = define({ kind: "record", fields: [] as AvroField[] });
      const inner = qualify(name, namespace).split(".").slice(0, -1).join(".");
      for (const field of rest.fields) record.fields.push({ ...field, type: parse(field.type, inner) });
      return record;
    }
    return PRIMITIVES.includes(type as never) ? { ...parse(type, enclosing), ...logical } : parse(type, enclosing);
  };
  for (const reference of references) parse(JSON.parse(reference.text), "");
  return parse(JSON.parse(text), "");
}

const LOGICAL_TYPES: Readonly<Record<string, object>> = {
  date: { type: "int", logicalType: "date" },
  uuid: { type: "string", logicalType: "uuid" },
  timestamp_ms: { type: "long", logicalType: "timestamp-millis" },
  timestamp_us: { type: "long", logicalType: "timestamp-micros" },
  timestamp_ns: { type: "long", logicalType: "timestamp-nanos" },
};

const SCALAR_TYPES: Partial<Record<ValueType["kind"], unknown>> = {
  string: "string",
  number: "double",
  int32: "int",
  safeint: "long",
  bigint: "long",
  boolean: "boolean",
  bytes: "bytes",
  date: LOGICAL_TYPES["timestamp_ms"],
};

/** Returns the JSON of the Avro schema for a type. Throws INVALID_ARGUMENT if Avro cannot hold it. */
export function deriveAvro(root: ValueType, name: string): unknown {
  let records = 0;
  const unsupported = (path: string, what: string) =>
    invalidArgument(
      `kafkaSink: Avro cannot hold ${path === "" ? "the schema" : `the field "${path}"`}, which is ${what}`,
    );
  const present = (type: ValueType, path: string): unknown => {
    if (type.kind === "decimal")
      return { type: "bytes", logicalType: "decimal", precision: type.precision, scale: type.scale };
    if (type.kind === "list") return { type: "array", items: derive(type.item, path) };
    if (type.kind === "map") {
      if (type.key.kind !== "string") throw unsupported(path, "a map whose keys are not strings");
      return { type: "map", values: derive(type.value, path) };
    }
    if (type.kind !== "struct") {
      const scalar = LOGICAL_TYPES[type.stored ?? ""] ?? SCALAR_TYPES[type.kind];
      if (scalar === undefined) throw unsupported(path, describeKind(type.kind));
      return scalar;
    }
    const recordName = `${name.replace(/\W|^(?=\d)/g, "_")}${records++ || ""}`;
    const fields = type.fields.map((field) => {
      const at = childPath(path, field.name);
      if (!/^[A-Za-z_]\w*$/.test(field.name)) throw unsupported(at, "not named with letters, digits and underscores");
      const schema = derive(field.type, at);
      return { name: field.name, type: schema, ...(Array.isArray(schema) && { default: null }) };
    });
    return { type: "record", name: recordName, fields };
  };
  const derive = (type: ValueType, path: string) =>
    type.isNullable || type.isOptional ? ["null", present(type, path)] : present(type, path);
  return present(root, "");
}

/**
 * Derives an Avro schema from the type of a zod schema.
 *
 * @see https://avro.apache.org/docs/1.12.0/specification/
 */

import type { AvroType } from "volley/formats";
import { childPath, describeKind, type ValueType } from "volley/schema";
import { invalidArgument } from "../core/arguments.js";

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
  date: LOGICAL_TYPES["timestamp_us"],
};

/** Returns the logical type of the field at `path`, or of its items. */
function logicalTypeAt(type: AvroType | undefined, path: readonly string[]): string | undefined {
  if (type === undefined) return undefined;
  if (type.kind === "union") return type.branches.flatMap((branch) => logicalTypeAt(branch, path) ?? [])[0];
  if ("item" in type) return logicalTypeAt(type.item, path);
  if (type.kind !== "record") return type.logicalType;
  return logicalTypeAt(type.fields.find(({ name }) => name === path[0])?.type, path.slice(1));
}

/**
 * Returns the JSON of the Avro schema for a type. Throws INVALID_ARGUMENT if Avro cannot hold it. A Date keeps the unit that
 * it has in the subject's `previous` schema, whose consumers would take another unit for theirs.
 */
export function deriveAvro(root: ValueType, name: string, previous?: AvroType): unknown {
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
      const isOpen = type.kind === "date" && type.stored?.startsWith("timestamp") !== true && type.stored !== "date";
      const logicalType = isOpen ? logicalTypeAt(previous, path.split(".")) : undefined;
      if (logicalType?.includes("timestamp") === true) return { type: "long", logicalType };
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

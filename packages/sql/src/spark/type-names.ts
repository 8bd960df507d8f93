/** Writes types as Spark shows them. */

import type { TableType } from "volley/formats";

/** The types for which Spark shows another name than Delta's log has. */
const SHOWN_TYPES: Readonly<Record<string, string>> = {
  byte: "tinyint",
  short: "smallint",
  integer: "int",
  long: "bigint",
};

export function sparkTypeName(type: TableType): string {
  switch (type.kind) {
    case "primitive":
      return SHOWN_TYPES[type.name] ?? type.name.toLowerCase();
    case "decimal":
      return `decimal(${type.precision},${type.scale})`;
    case "array":
      return `array<${sparkTypeName(type.element)}>`;
    case "map":
      return `map<${sparkTypeName(type.key)},${sparkTypeName(type.value)}>`;
    case "struct":
      return `struct<${type.fields.map((field) => `${field.name}:${sparkTypeName(field.type)}`).join(",")}>`;
  }
}

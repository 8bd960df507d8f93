import { escapeControls } from "volley/internal";
import type { Field } from "./sql-type.js";

/** Returns the text of `printSchema`, which has Spark's layout. */
export function schemaTree(columns: readonly Field[]): string {
  const lines = (fields: readonly Field[], indent: string): string[] =>
    fields.flatMap(({ name, type }) => [
      `${indent}-- ${name}: ${(type.children.length > 0 ? type.id : type.sql).toLowerCase()}`,
      ...lines(type.children, `${indent}    |`),
    ]);
  return ["root", ...lines(columns, " |").map(escapeControls)].join("\n");
}

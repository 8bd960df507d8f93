/** As in Delta for Spark 4.5, CREATE OR REPLACE TABLE keeps the comment of each field of the same name that states none. */

import type { TableDefinition } from "./table-log.js";
import { isSameName, type StructJson, type TypeJson } from "./table-schema.js";

export function withKeptComments(table: TableDefinition, replaced: TableDefinition): TableDefinition {
  const schema = JSON.parse(table.metadata.schemaString) as StructJson;
  copyComments(JSON.parse(replaced.metadata.schemaString) as StructJson, schema);
  return { ...table, metadata: { ...table.metadata, schemaString: JSON.stringify(schema) } };
}

function copyComments(from: TypeJson, to: TypeJson): void {
  if (typeof from === "string" || typeof to === "string") return;
  if (from.type === "array" && to.type === "array") copyComments(from.elementType, to.elementType);
  if (from.type === "map" && to.type === "map") {
    copyComments(from.keyType, to.keyType);
    copyComments(from.valueType, to.valueType);
  }
  if (from.type !== "struct" || to.type !== "struct") return;
  for (const field of to.fields) {
    const old = from.fields.find(({ name }) => isSameName(name, field.name));
    if (old === undefined) continue;
    field.metadata = { comment: old.metadata?.comment, ...field.metadata };
    copyComments(old.type, field.type);
  }
}

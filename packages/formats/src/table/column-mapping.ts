/**
 * Presents a Parquet file with the schema of its table. Columns and nested fields may have been renamed, dropped, added
 * or widened since the file was written. See "Column Mapping" in Delta's PROTOCOL.md, and "Column Projection" in the
 * Iceberg Table Spec.
 */

import { type FileMetaData, parquetSchema, type SchemaTree } from "hyparquet";
import type { ValueType } from "volley/schema";
import type { TableElement } from "../parquet/parquet-types.js";
import type { TableField, TableType } from "./table-snapshot.js";
import { rowValue } from "./table-values.js";

/** A struct whose stored fields have all been dropped keeps one under this name, which tells whether it is null. */
const PLACEHOLDER = "\0";

/** Returns the metadata with the names that users see, and without the fields that the table does not have. */
export function mapMetadata(metadata: FileMetaData, columns: readonly TableField[]): FileMetaData {
  const root = parquetSchema(metadata);
  const schema: TableElement[] = [];
  const paths = new Map<string, string[]>();

  // `typeOf` returns the type of this node, or of the node below it that holds the elements, keys or values.
  const visit = (node: SchemaTree, path: string[], typeOf: (node: SchemaTree) => TableType | undefined): void => {
    const type = typeOf(node);
    const children =
      type?.kind === "struct" && node.children.length > 0
        ? mapFields(node, type.fields)
        : node.children.map((child) => ({ child, name: child.element.name, typeOf: innerTypes(node, type) ?? typeOf }));
    const name = path.at(-1) ?? node.element.name;
    schema.push({
      ...node.element,
      ...readingAs(type, node),
      name,
      ...(children.length > 0 && { num_children: children.length }),
    });
    paths.set(JSON.stringify(node.path), path);
    for (const each of children) visit(each.child, [...path, each.name], each.typeOf);
  };
  visit(root, [], () => ({ kind: "struct", fields: columns }));

  const row_groups = metadata.row_groups.map((group) => ({
    ...group,
    columns: group.columns.flatMap((chunk) => {
      const path = paths.get(JSON.stringify(chunk.meta_data?.path_in_schema));
      return path === undefined ? [] : [{ ...chunk, meta_data: { ...chunk.meta_data!, path_in_schema: path } }];
    }),
  }));
  return { ...metadata, schema, row_groups };
}

/** Returns what the decoder must know of the table's type. */
function readingAs(type: TableType | undefined, { element, children }: SchemaTree): Partial<TableElement> {
  if (type?.kind === "struct") {
    const added = type.fields.filter((field) => field.initialDefault !== undefined && !findStored(field, children));
    const defaults = added.map(({ name, type, initialDefault }) => ({
      name,
      create: (requested: ValueType) => rowValue(type, initialDefault!, requested),
    }));
    return { defaults };
  }
  if (type?.kind === "decimal") return { widensTo: type };
  if (type?.kind !== "primitive") return {};
  if (type.isJson === true) return { converted_type: "UTF8", isJson: true };
  // Older versions of Spark store a variant as a plain struct.
  if (type.name === "variant") return { logical_type: { type: "VARIANT" } };
  if (type.name.startsWith("timestamp_ntz")) return { widensTo: { kind: "date" } };
  // Some writers leave out the annotations of these two types.
  if (type.name === "uuid" && element.type_length === 16) return { logical_type: { type: "UUID" } };
  if (type.name === "string" && element.type === "BYTE_ARRAY" && !element.converted_type && !element.logical_type)
    return { converted_type: "UTF8" };
  if (type.name === "time" && element.logical_type?.type === "TIME" && element.logical_type.unit !== "MICROS")
    throw new Error(`the time column "${element.name}" has the unsupported unit ${element.logical_type.unit}`);
  return type.name === "long" ? { widensTo: { kind: "bigint" } } : {};
}

function findStored({ id, mappedNames, physicalName }: TableField, children: readonly SchemaTree[]) {
  if (id !== undefined) return children.find(({ element }) => element.field_id === id);
  if (mappedNames !== undefined) return children.find(({ element }) => mappedNames.includes(element.name));
  // Delta's names are not case-sensitive, and CONVERT TO DELTA keeps files as they are.
  return (
    children.find(({ element }) => element.name === physicalName) ??
    children.find(({ element }) => element.name.toLowerCase() === physicalName.toLowerCase())
  );
}

function mapFields({ children }: SchemaTree, fields: readonly TableField[]) {
  const found = fields.flatMap((field) => {
    const child = findStored(field, children);
    return child === undefined ? [] : [{ child, name: field.name, typeOf: (): TableType | undefined => field.type }];
  });
  return found.length > 0 ? found : [{ child: children[0]!, name: PLACEHOLDER, typeOf: () => undefined }];
}

/** Finds the nodes of a list or map that hold its values. Returns undefined if `type` is undefined. */
function innerTypes(node: SchemaTree, type: TableType | undefined) {
  if (type === undefined) return undefined;
  const repeated = node.children[0]!;
  const [first, second] = repeated.children;
  const inner = new Map<SchemaTree | undefined, TableType>();
  if (type.kind === "map") inner.set(first, type.key).set(second, type.value);
  // See the backward-compatibility rules for lists in Parquet's LogicalTypes.md.
  const hasTwoLevels = first === undefined || second !== undefined || /^array$|_tuple$/.test(repeated.element.name);
  if (type.kind === "array") inner.set(hasTwoLevels ? repeated : first, type.element);
  return (other: SchemaTree) => inner.get(other);
}

/** Returns a copy of a value in which every struct has the table's fields, in order. Missing ones are null. */
export function withAllFields(value: unknown, type: TableType): unknown {
  if (value === null || value === undefined) return null;
  if (type.kind === "array") return (value as unknown[]).map((item) => withAllFields(item, type.element));
  if (type.kind === "map") {
    const entries = Array.from(value as Map<unknown, unknown>);
    return new Map(entries.map(([key, item]) => [withAllFields(key, type.key), withAllFields(item, type.value)]));
  }
  if (type.kind !== "struct") return value;
  const stored = value as Record<string, unknown>;
  return Object.fromEntries(
    type.fields.map(({ name, type }) => [name, Object.hasOwn(stored, name) ? withAllFields(stored[name], type) : null]),
  );
}

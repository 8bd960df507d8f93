/** The names that reach into a struct, such as `window.start` and `data.*`, where a method takes names of columns. */

import { VolleyError } from "volley";
import type { QueryBuilder } from "../execution/query-builder.js";
import {
  columnNode,
  columnsNamed,
  type FieldPath,
  fieldNode,
  fieldPathIfAny,
  findFieldPath,
  itemOf,
  itemsOf,
  matchingColumns,
  missingColumn,
  partsOfName,
  scopeOf,
  starColumns,
} from "../frame/columns.js";
import { project } from "../frame/merge.js";
import type { Frame, Item } from "../frame/node.js";
import type { Field } from "../types/sql-type.js";
import { declaredField } from "../types/zod-columns.js";

/** Returns the columns and the fields that names mean. As in Spark, a field is named like the last part of its name. */
export async function itemsNamed(input: Frame, names: readonly string[], builder: QueryBuilder): Promise<Item[]> {
  const items: Item[] = [];
  for (const name of names) {
    if (meansColumns(input, name)) items.push(...columnsNamed(input, [name]).map((column) => itemOf(column)));
    else if (name.endsWith(".*")) items.push(...(await allFields(input, name, builder)));
    else items.push(fieldItem(findFieldPath(input.columns, name)));
  }
  return items;
}

/** Appends a hidden column for each of the names that is a field, so that `columnsNamed` finds it by that name. */
export function withFieldColumns(input: Frame, names: readonly string[]): Frame {
  const nested = names.filter((name) => !meansColumns(input, name) && !name.endsWith(".*"));
  const added = Array.from(new Set(nested), (name) => ({
    ...fieldItem(findFieldPath(input.columns, name)),
    qualifier: partsOfName(name).slice(0, -1).join("."),
    isHidden: true,
  }));
  return added.length === 0 ? input : project(input, [...itemsOf(input), ...added]);
}

/** Applies a step that keeps the columns of its input, and that may name fields. */
export async function usingFields(
  input: Frame,
  names: readonly string[],
  apply: (rows: Frame) => Frame | Promise<Frame>,
): Promise<Frame> {
  const rows = withFieldColumns(input, names);
  const result = await apply(rows);
  return rows === input ? result : project(result, itemsOf(result).slice(0, input.columns.length));
}

/**
 * A method that ignores missing columns must not ignore `user.password`, which would stay in the rows.
 *
 * @throws SQL_ANALYSIS if a name reaches into a struct, a list or a map
 */
export async function refuseFields(input: Frame, names: readonly string[], builder: QueryBuilder): Promise<void> {
  for (const name of names) {
    const path = meansColumns(input, name) ? undefined : fieldPathIfAny(input.columns, name);
    if (path === undefined) continue;
    const type = await builder.typeIfValid(columnNode(path.column), scopeOf(input));
    if (["STRUCT", "LIST", "MAP"].includes(type?.id ?? ""))
      throw missingColumn(input.columns, [path.column.name, ...path.fields].join("."));
  }
}

function meansColumns(input: Frame, name: string): boolean {
  return matchingColumns(input.columns, name).length > 0 || starColumns(input, name).length > 0;
}

function fieldItem({ column, fields }: FieldPath): Item {
  return {
    name: fields.at(-1) ?? column.name,
    value: fieldNode(columnNode(column), fields),
    declared: fields.reduce((type, field) => declaredField(type, field), column.declared),
  };
}

async function allFields(input: Frame, starred: string, builder: QueryBuilder): Promise<Item[]> {
  const name = starred.slice(0, -".*".length);
  const { column, fields } = findFieldPath(input.columns, name);
  const [{ type }] = (await builder.describe(project(input, [fieldItem({ column, fields })]))) as [Field];
  if (type.id !== "STRUCT")
    throw new VolleyError("SQL_ANALYSIS", `"${starred}" needs a struct, but "${name}" is a ${type.sql}`);
  return type.children.map((child) => fieldItem({ column, fields: [...fields, child.name] }));
}

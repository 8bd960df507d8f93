/** The frames of those DataFrame methods that keep, compute or rename columns. */

import { VolleyError } from "volley";
import { quoteString } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { exactCast } from "../execution/saved-columns.js";
import { footprintOf, hasTrait } from "../expression/footprint.js";
import { type Bound, call, type Expression, literal, template } from "../expression/node.js";
import { LIST_COLUMN, mayDiffer, repeatedListsIn, replaceNode } from "../expression/repeated-lists.js";
import type { Scope } from "../frame/columns.js";
import {
  columnNode,
  columnsNamed,
  findColumn,
  itemOf,
  itemsOf,
  matchingColumns,
  sameName,
  scopeOf,
  starColumns,
  visibleColumns,
  withIds,
} from "../frame/columns.js";
import { project, visible } from "../frame/merge.js";
import type { AggregateFrame, Frame, Item } from "../frame/node.js";
import { namesOf } from "../logical/nodes.js";
import { containsMap } from "../spark/ordering.js";
import { type Field, isInteger } from "../types/sql-type.js";
import { declaredField } from "../types/zod-columns.js";
import type { Key } from "./column-arguments.js";
import { FILE_NAME, readsFileName, withFileName, withFileNameFor } from "./file-names.js";
import { itemsNamed, refuseFields } from "./named-fields.js";

/** The names of a DataFrame's columns, or undefined if only an action can find them. */
export type Names = readonly string[] | undefined;

export function withoutNames(names: Names, dropped: readonly string[]): Names {
  return names?.filter((name) => !dropped.some((other) => sameName(other, name)));
}

/** Returns `names`, unless one may be qualified, quoted or a star. `known` are those of the input. */
export function plainNames(names: readonly string[], known: Names): Names {
  return names.every((name) => !/[.*`]/.test(name) || known?.includes(name)) ? names : undefined;
}

/** Marks items whose order the user has written. */
export function placed(items: readonly Item[]): Item[] {
  return items.map((item) => ({ ...item, isPlaced: true }));
}

/**
 * Binds names and computed columns, and passes them to `use`. `posexplode` reads its list twice, so a list that could differ the
 * second time first becomes a column of the input.
 */
export async function withBoundItems(
  columns: readonly Key[],
  input: Frame,
  builder: QueryBuilder,
  use: (input: Frame, items: Item[]) => Frame,
): Promise<Frame> {
  const [list] = columns.flatMap((key) => (typeof key === "string" ? [] : repeatedListsIn(key[1].node)));
  const value = list && (await builder.bind(list, scopeOf(input)));
  const bindAndUse = async (rows: Frame, prepare?: (node: Expression) => Expression) => {
    const items = await bindItems(columns, rows, builder, prepare);
    return use(await withFileNameFor(valuesOf(items), rows, builder), items);
  };
  if (list === undefined || value === undefined || !mayDiffer(footprintOf(value))) return bindAndUse(input);
  const rows = project(input, [...itemsOf(input), { name: LIST_COLUMN, value }]);
  const stored: Expression = { kind: "name", name: LIST_COLUMN };
  const result = await bindAndUse(rows, (node) => replaceNode(node, list, stored));
  return project(
    result,
    itemsOf(result).filter(({ name }) => name !== LIST_COLUMN),
  );
}

/** Binds names and computed columns. A column that keeps its name also keeps its qualifier. */
export async function bindItems(
  columns: readonly Key[],
  input: Frame,
  builder: QueryBuilder,
  prepare = (node: Expression) => node,
): Promise<Item[]> {
  const items: Item[] = [];
  const own = scopeOf(input);
  // As in Spark, a name that the input lacks may be that of an earlier item. Its expression is repeated.
  const findEarlier = (name: string) => {
    const earlier = items.find((item) => sameName(item.name, name))?.value;
    const canRepeat = earlier !== undefined && !hasTrait(footprintOf(earlier), "random", "draw", "udf", "generator");
    return canRepeat && matchingColumns(input.columns, name).length === 0 ? earlier : undefined;
  };
  const scope: Scope = { ...own, findEarlier, find: (name, side) => findEarlier(name) ?? own.find(name, side) };
  for (const key of columns) {
    if (typeof key === "string") {
      items.push(...(await itemsNamed(input, [key], builder)));
      continue;
    }
    const [name, column] = key;
    const value = await builder.bind(prepare(column.node), scope);
    const kept =
      value.kind === "column" && sameName(value.name, name)
        ? input.columns.find(({ id }) => id === value.id)
        : undefined;
    items.push({ name, value, qualifier: kept?.qualifier, origins: kept?.origins, declared: column.declared(input) });
  }
  return items;
}

/** Replaces the columns that have the names of `added`, and appends the others. */
export function withItems(input: Frame, added: readonly Item[]): Frame {
  const nameToItem = new Map(added.map((item) => [item.name.toLowerCase(), item]));
  const kept = input.columns
    .filter((column) => column !== FILE_NAME)
    .map((column) => (column.isHidden ? undefined : nameToItem.get(column.name.toLowerCase())) ?? itemOf(column));
  const inPlace = kept.map((item, index) => ({ ...item, isPlaced: input.columns[index]?.isPlaced }));
  const items = [...inPlace, ...added.filter((item) => !kept.includes(item))];
  return input.wider === undefined ? project(input, items) : narrow(input, items);
}

/** Like `project`, but a later filter or sort can use the columns that it leaves out, as in Spark. */
export function narrow(input: Frame, items: readonly Item[]): Frame {
  const wider = () => {
    const rows = input.wider?.() ?? input;
    const taken = new Set(items.flatMap(({ name, isHidden }) => (isHidden ? [] : name.toLowerCase())));
    const isTaken = (other: Item) => taken.has(other.name.toLowerCase());
    const isKept = (other: Item) =>
      other.qualifier === undefined
        ? other.isHidden || isTaken(other)
        : items.some(({ name, qualifier }) => sameName(name, other.name) && qualifier === other.qualifier);
    // A column whose name is taken can be found only by its qualifier, so the ids of `items` stay the same.
    const others = itemsOf(rows).filter((other) => !isKept(other));
    return project(rows, [
      ...items,
      ...others.map((other) => ({ ...other, isHidden: other.isHidden || isTaken(other) })),
    ]);
  };
  return { ...project(input, items), wider };
}

/** Applies a filter or a sort. If its expressions name a column that was left out, they see those too. */
export async function withWiderRows(
  input: Frame,
  expressions: readonly Expression[],
  builder: QueryBuilder,
  apply: (rows: Frame, bound: Bound[]) => Frame,
): Promise<Frame> {
  const rows = input.wider?.() ?? input;
  const scope = scopeOf(rows);
  const bound: Bound[] = [];
  for (const expression of expressions) bound.push(await builder.bind(expression, scope));
  if (readsFileName(bound)) {
    const named = apply(await withFileName(rows, builder), bound);
    const first = ({ columns }: Frame) => project(named, itemsOf(named).slice(0, columns.length));
    return { ...first(input), wider: () => first(rows) };
  }
  if (rows === input) return apply(input, bound);
  const wide = apply(rows, bound);
  const isUsed = (id: string) => bound.some((node) => footprintOf(node).columns.has(id.toLowerCase()));
  const needsMore = rows.columns.slice(input.columns.length).some(({ id }) => isUsed(id));
  const result = needsMore ? project(wide, itemsOf(wide).slice(0, input.columns.length)) : apply(input, bound);
  return { ...result, wider: () => wide };
}

/** A plain name drops all columns that have it, and a name that the input lacks drops none. */
export async function drop(input: Frame, names: readonly string[], builder: QueryBuilder): Promise<Frame> {
  await refuseFields(input, names, builder);
  const dropped = names.flatMap((name) => {
    const found = matchingColumns(input.columns, name);
    return (found.length > 0 ? found : starColumns(input, name)).map(({ id }) => id);
  });
  const kept = input.columns.filter(({ id }) => !dropped.includes(id));
  return narrow(
    input,
    kept.map((column) => itemOf(column)),
  );
}

/** Renames columns one after the other. A new name has no qualifier. */
export async function rename(
  input: Frame,
  pairs: readonly (readonly [from: string, to: string])[],
  builder: QueryBuilder,
): Promise<Frame> {
  await refuseFields(
    input,
    pairs.map(([from]) => from),
    builder,
  );
  let { columns } = input;
  for (const [from, name] of pairs) {
    const found = matchingColumns(columns, from);
    columns = columns.map((column) =>
      found.includes(column) ? { name, id: column.id, isPlaced: column.isPlaced, declared: column.declared } : column,
    );
  }
  return narrow(
    input,
    columns.map((column) => itemOf(column)),
  );
}

export function alias(input: Frame, qualifier: string): Frame {
  const frame = visible(input);
  return { ...frame, columns: frame.columns.map((column) => ({ ...column, qualifier })), wider: undefined };
}

/** Sorts the entries of the maps in the columns with these ids, so that equal maps are one key. */
export async function withComparableKeys(input: Frame, ids: readonly string[], builder: QueryBuilder): Promise<Frame> {
  if (!builder.hasStoredMaps) return input;
  const fields = await builder.describe(input);
  const maps = namesOf(fields.filter(({ name, type }) => ids.includes(name) && containsMap(type)));
  if (maps.length === 0) return input;
  return project(
    input,
    input.columns.map((column) => ({
      ...column,
      value: maps.includes(column.id) ? call("distinct_key", columnNode(column)) : columnNode(column),
    })),
  );
}

/** Returns the columns of a schema. One that the input lacks is null, and a value that does not fit its type is an error. */
export async function withSchema(input: Frame, schema: readonly Field[], builder: QueryBuilder): Promise<Frame> {
  const stored = await builder.describe(input);
  const missing = schema.filter(({ name }) => !stored.some((field) => sameName(field.name, name)));
  if (missing.length > 0)
    builder.warn(
      "FIELD_NOT_READ",
      `No file has the column "${missing[0]?.name}" of the schema, so it is null in all rows`,
    );
  const items = schema.map((column) => {
    const { name, type } = column;
    const found = stored.find((field) => sameName(field.name, name));
    if (found === undefined) return { name, value: literal(`CAST(NULL AS ${type.sql})`) };
    // The type of a `key=value` directory is only inferred.
    const isText = type.id === "VARCHAR" && (isInteger(found.type) || found.type.id === "DATE");
    const cast = (sql: string) =>
      isText ? `CAST(${sql} AS VARCHAR)` : exactCast(sql, found, column, "the files do not fit the schema");
    return { name, value: template([columnNode(findColumn(input.columns, name))], cast) };
  });
  return project(input, items);
}

/** Replaces a struct by its fields. */
export async function unnest(input: Frame, name: string, builder: QueryBuilder): Promise<Frame> {
  const struct = findColumn(input.columns, name);
  const { type } = (await builder.describe(input))[input.columns.indexOf(struct)] as Field;
  if (type.id !== "STRUCT")
    throw new VolleyError(
      "SQL_ANALYSIS",
      `unnest takes a struct, but "${name}" is a ${type.sql}. For a list, use explode`,
    );
  const fields = type.children.map((field) => ({
    name: field.name,
    value: template([columnNode(struct)], (sql) => `struct_extract(${sql}, ${quoteString(field.name)})`),
    declared: declaredField(struct.declared, field.name),
  }));
  const items = input.columns.flatMap((column): Item[] => (column === struct ? fields : [itemOf(column)]));
  const others = visibleColumns(input).filter((column) => column !== struct);
  const taken = fields.find((field) => others.some((other) => sameName(other.name, field.name)));
  if (taken === undefined) return project(input, items);
  throw new VolleyError(
    "SQL_ANALYSIS",
    `the result would have two columns named "${taken.name}". Rename or drop the other column first`,
  );
}

/** Returns a row for each of the columns `values`, with its name and its value. By default they are all but the `ids`. */
export function unpivot(
  input: Frame,
  ids: readonly string[],
  values: Names,
  [nameColumn, valueColumn]: readonly [string, string],
): Frame {
  const kept = columnsNamed(input, ids);
  const others = visibleColumns(input).filter(({ id }) => !kept.some((column) => column.id === id));
  const turned = values === undefined ? others : columnsNamed(input, values);
  if (turned.length === 0) throw new VolleyError("SQL_ANALYSIS", "unpivot needs a column that is not one of its ids");
  const names = literal(`[${turned.map(({ name }) => quoteString(name)).join(", ")}]`);
  const list = call("array", ...turned.map((column) => columnNode(column)));
  return project(input, [
    ...kept.map((column) => itemOf(column)),
    { name: nameColumn, value: explode(names) },
    { name: valueColumn, value: explode(list) },
  ]);
}

export function explode(list: Bound): Bound {
  return template([list], (sql) => `unnest(${sql})`, ["generator"]);
}

export function valuesOf(items: readonly Item[]): Bound[] {
  return items.map(({ value }) => value);
}

export function aggregate(
  input: Frame,
  keys: readonly Item[],
  aggregates: readonly Item[],
  grouping: AggregateFrame["grouping"] = "",
): Frame {
  const items = [...keys, ...aggregates];
  return { kind: "aggregate", input, keys: valuesOf(keys), grouping, values: valuesOf(items), columns: withIds(items) };
}

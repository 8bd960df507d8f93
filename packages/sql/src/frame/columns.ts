/** Finds the columns of a frame by their names and qualifiers, as Spark does. Names are not case-sensitive. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import type { Names } from "../expression/binder.js";
import { type Bound, type ColumnNode, call, stringLiteral } from "../expression/node.js";
import type { Frame, FrameColumn, Item } from "./node.js";
import { withoutOrigin } from "./origins.js";

type Columns = readonly FrameColumn[];

export function sameName(first: string | undefined, second: string): boolean {
  return first?.toLowerCase() === second.toLowerCase();
}

export function visibleColumns({ columns }: Frame): FrameColumn[] {
  return columns.filter(({ isHidden }) => !isHidden);
}

function qualifiedName({ name, qualifier }: FrameColumn): string {
  return qualifier === undefined ? name : `${qualifier}.${name}`;
}

/** Returns the words that can stand before a column's name. */
export function qualifiersOf({ qualifier, origins = [] }: Omit<FrameColumn, "id">): readonly string[] {
  return qualifier === undefined ? origins : [qualifier, ...origins];
}

/** Splits a name at the dots outside backticks. */
function writtenParts(name: string): string[] {
  return name.includes("`")
    ? Array.from(`${name}.`.matchAll(/((?:`[^`]*`)+|[^.]*)\./g), ([, part = ""]) => part)
    : name.split(".");
}

/** Returns the parts of a name without Spark's backticks, inside which a doubled one stands for itself. */
export function partsOfName(name: string): string[] {
  return writtenParts(name).map((part) => (/^`.+`$/s.test(part) ? part.slice(1, -1).replaceAll("``", "`") : part));
}

/** Returns the name of a column in the case in which a name that means it is written. */
export function spelledAs(written: string, { name }: FrameColumn): string {
  const end = written.slice(-name.length);
  return sameName(end, name) ? end : partsOfName(written).join(".").slice(-name.length);
}

/** Returns all columns that a name can mean. A column whose own name has a dot or a backtick wins over a qualifier or a quote. */
export function matchingColumns<Column extends FrameColumn>(columns: readonly Column[], name: string): Column[] {
  const named = (own: string) => columns.filter((column) => !column.isHidden && sameName(column.name, own));
  const plain = named(name);
  if (plain.length > 0 || !/[.`]/.test(name)) return plain;
  const parts = partsOfName(name);
  const path = parts.join(".");
  if (parts.length === 1) return named(path);
  return columns.filter((column) => qualifiersOf(column).some((each) => sameName(`${each}.${column.name}`, path)));
}

/** @throws SQL_ANALYSIS unless the name means exactly one column */
export function findColumn<Column extends FrameColumn>(columns: readonly Column[], name: string): Column {
  const found = matchingColumns(columns, name);
  const [column, another] = found;
  if (column === undefined) throw missingColumn(columns, name);
  if (another !== undefined)
    throw new VolleyError("SQL_ANALYSIS", `the name "${withoutOrigin(name)}" is ambiguous. ${howToChoose(found)}`);
  return column;
}

/** A column, and the names that lead from it to one of its nested fields. */
export interface FieldPath<Column = FrameColumn> {
  readonly column: Column;
  readonly fields: readonly string[];
}

/**
 * Finds what a name such as `window.start` means. The longest part that names a column wins, so a literal name comes first,
 * then a qualifier, and then a field.
 *
 * @throws SQL_ANALYSIS unless the name starts with exactly one column
 */
export function findFieldPath<Column extends FrameColumn>(columns: readonly Column[], name: string): FieldPath<Column> {
  const path = fieldPathIfAny(columns, name);
  if (path === undefined) throw missingColumn(columns, name);
  return path;
}

/** Like `findFieldPath`, but returns undefined if the name starts with no column. */
export function fieldPathIfAny<Column extends FrameColumn>(
  columns: readonly Column[],
  name: string,
): FieldPath<Column> | undefined {
  const parts = writtenParts(name);
  for (let length = parts.length; length > 0; length--) {
    const start = parts.slice(0, length).join(".");
    if (matchingColumns(columns, start).length > 0)
      return { column: findColumn(columns, start), fields: partsOfName(name).slice(length) };
  }
  return undefined;
}

/** Returns the expression that follows the names of nested fields from a struct. */
export function fieldNode(struct: Bound, fields: readonly string[]): Bound {
  return fields.reduce((value: Bound, field) => call("field", value, stringLiteral(field)), struct);
}

export function missingColumn(columns: Columns, name: string): VolleyError {
  const names = columns.map(qualifiedName);
  const own = withoutOrigin(name);
  if (own !== name)
    return new VolleyError(
      "SQL_ANALYSIS",
      `df.col("${own}") is not among the columns ${names.map(quoteName).join(", ")}. It names a column of that DataFrame that no step has changed. For any column of that name, write col("${own}")`,
    );
  const struct = columns.find((column) => name.toLowerCase().startsWith(`${column.name.toLowerCase()}.`));
  const hint = struct
    ? `. This method takes no field of a struct. Make it a column first, with withColumn or unnest("${struct.name}")`
    : "";
  return new VolleyError(
    "SQL_ANALYSIS",
    `there is no column "${name}"; the columns are ${names.map(quoteName).join(", ")}${hint}`,
  );
}

/** Says how to tell columns of one name apart. */
function howToChoose(columns: Columns): string {
  const [first, second] = columns.map(qualifiedName);
  const { name } = columns[0] as FrameColumn;
  if (first !== second && columns.every(({ qualifier }) => qualifier !== undefined))
    return `Choose one, as in select("${first}"), or remove the other, as in drop("${second}")`;
  return `Rename one of them. After a join, give each side a name, as in left.alias("l").join(right.alias("r"), …), and then write select("l.${name}") or drop("r.${name}")`;
}

/** @throws SQL_ANALYSIS if two columns have one name, which rows, files and views cannot have */
export function requireDistinctNames(columns: Columns): void {
  const { name } = columns.find((column) => column.id !== column.name && !column.isHidden) ?? {};
  if (name === undefined) return;
  const advice = howToChoose(matchingColumns(columns, name));
  throw new VolleyError("SQL_ANALYSIS", `the result would have two columns named "${name}". ${advice}`);
}

/** Gives each column its id. Columns that share a name all get generated ones, so that SQL text cannot silently read one of them. */
export function withIds(items: readonly (Omit<Item, "value"> & Partial<Item>)[]): FrameColumn[] {
  const nameToCount = new Map<string, number>();
  for (const { name, isHidden } of items) {
    if (!isHidden) nameToCount.set(name.toLowerCase(), (nameToCount.get(name.toLowerCase()) ?? 0) + 1);
  }
  return items.map(({ name, value, qualifier, origins, isHidden, isPlaced, declared }, index) => {
    const isUnique = !isHidden && nameToCount.get(name.toLowerCase()) === 1;
    return {
      name,
      id: isUnique ? name : `${GENERATED_PREFIX}column${index}_`,
      qualifier,
      origins: value === undefined || value.kind === "column" ? origins : undefined,
      isHidden,
      isPlaced,
      declared,
    };
  });
}

export function columnNode({ id, name }: FrameColumn, side?: string): ColumnNode {
  return { kind: "column", id, name, side };
}

/** Returns the item that passes a column through. */
export function itemOf(column: FrameColumn, side?: string): Item {
  return { ...column, value: columnNode(column, side) };
}

export function itemsOf({ columns }: Frame): Item[] {
  return columns.map((column) => itemOf(column));
}

/** Returns the columns that names mean, spelled as they are there. `s.*` means all with that qualifier, and `*` all. */
export function columnsNamed(frame: Frame, names: readonly string[]): FrameColumn[] {
  return names.flatMap((written) => {
    const starred = matchingColumns(frame.columns, written).length === 0 ? starColumns(frame, written) : [];
    if (starred.length > 0) return starred;
    const column = findColumn(frame.columns, written);
    return { ...column, name: spelledAs(written, column), isHidden: false };
  });
}

/** Returns the columns of `*` or `s.*`, and none for any other name. */
export function starColumns(frame: Frame, written: string): FrameColumn[] {
  if (written === "*") return visibleColumns(frame);
  const path = partsOfName(written).join(".");
  const columns = frame.columns.filter((column) => qualifiersOf(column).some((each) => sameName(`${each}.*`, path)));
  return columns.map((column) => ({ ...column, isHidden: false }));
}

/** The frames that an expression reads. Of several, each has the name of a side. */
export interface Scope extends Names {
  readonly inputs: readonly { readonly frame: Frame; readonly side?: string }[];
}

/** Returns the scope of an expression over one frame, or over the two sides of a join. */
export function scopeOf(frame: Frame, right?: Frame): Scope {
  const inputs: Scope["inputs"] =
    right === undefined
      ? [{ frame }]
      : [
          { frame, side: "left" },
          { frame: right, side: "right" },
        ];
  const columns = inputs.flatMap(({ frame, side }) => frame.columns.map((column) => ({ ...column, side })));
  return {
    inputs,
    has: (name) => columns.some((column) => !column.isHidden && column.name === name),
    find(name, side) {
      const own = side === undefined ? columns : columns.filter((each) => each.side === side);
      const { column, fields } = findFieldPath(own, name);
      return fieldNode(columnNode(column, column.side), fields);
    },
    findPath(path) {
      const [first = "", second = ""] = path;
      const isQualified = columns.some(({ qualifier, name }) => sameName(qualifier, first) && sameName(name, second));
      const name = isQualified ? `${first}.${second}` : first;
      const candidates = isQualified ? columns.filter(({ qualifier }) => sameName(qualifier, first)) : columns;
      if (matchingColumns(candidates, name).length === 0) return undefined;
      const { id, side } = findColumn(candidates, name);
      if (!isQualified && sameName(id, first)) return undefined;
      return [...(side === undefined ? [] : [side]), id, ...path.slice(isQualified ? 2 : 1)];
    },
  };
}

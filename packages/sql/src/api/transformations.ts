/** The SQL of those DataFrame methods that have to know the columns of their inputs. */

import { VolleyError } from "volley";
import type { ValueType } from "volley/schema";
import { requireDistinct } from "../analysis/schema.js";
import { quoteName, quoteString } from "../base/sql-text.js";
import { refuseConversion } from "../execution/converted-keys.js";
import { mixedColumn } from "../execution/mixed-columns.js";
import {
  declaredIn,
  declaredTypes,
  type QueryBuilder,
  type Resolved,
  wrongSeparatorHint,
} from "../execution/query-builder.js";
import type { Table } from "../sources/table.js";
import { containsMap, withSortedMaps } from "../spark/ordering.js";
import { typed } from "../spark/placeholders.js";
import { mixesLocalTime } from "../spark/repeated-hour.js";
import { isRoundedToFloat } from "../types/changed-values.js";
import { type Field, fieldType, INSTANT, isOneOf, type SqlType, scalarType, structType } from "../types/sql-type.js";
import { declaredField } from "../types/zod-columns.js";
import { invalidArgument } from "./arguments.js";
import type { Column } from "./column.js";
import type { JoinKind, JoinType } from "./row-types.js";

/** A column of a result: its name, the SQL of its value, and the type that a zod schema gave it. */
export type Item = readonly [name: string, sql: string, declared?: ValueType | undefined];

type Kind = JoinKind<JoinType>;

/** @throws INVALID_ARGUMENT */
export function joinKind(how: unknown): Kind {
  const name = String(how).toLowerCase().replaceAll("_", "");
  if (name === "inner" || name === "cross") return "inner";
  const [, side, filter] =
    /^(?:(left|right|full)(?:outer)?|(?:left)?(semi|anti))$/.exec(name === "outer" ? "full" : name) ?? [];
  if (side !== undefined || filter !== undefined) return (side ?? filter) as Kind;
  throw invalidArgument("join", "one of inner, left, right, full, semi, anti", how);
}

/** Returns the column that a named key means. After `alias`, that is the only column with a prefix before the name. */
function keyName(name: string, side: Resolved): string {
  if (side.names.some((other) => sameName(other, name))) return name;
  const [aliased, another] = side.names.filter((other) => sameName(other.slice(other.indexOf(".") + 1), name));
  return aliased !== undefined && another === undefined ? aliased : name;
}

/** The names of a DataFrame's columns, or undefined if only an action can find them. */
export type Names = readonly string[] | undefined;

export function sameName(first: string, second: string): boolean {
  return first.toLowerCase() === second.toLowerCase();
}

/** Returns the position of a column. Throws SQL_ANALYSIS if there is none. */
export function positionOf(name: string, { names }: Resolved): number {
  const position = names.findIndex((candidate) => sameName(candidate, name));
  if (position >= 0) return position;
  throw new VolleyError(
    "SQL_ANALYSIS",
    `there is no column "${name}"; the columns are ${names.map(quoteName).join(", ")}${wrongSeparatorHint(names)}`,
  );
}

/** Returns the items that pass columns through. Throws SQL_ANALYSIS for an unknown name. */
export function itemsOf(input: Resolved, names: readonly string[] = input.names, table = ""): Item[] {
  return names.map((name) => [
    name,
    `${table}${quoteName(names === input.names ? name : input.names[positionOf(name, input)]!)}`,
    declaredIn(input, name),
  ]);
}

export function selectFrom(items: readonly Item[], from: string, advice?: string): Resolved {
  const names = items.map(([name]) => name);
  if (names.length === 0) throw new VolleyError("SQL_ANALYSIS", "a DataFrame must have at least one column");
  requireDistinct(names, advice);
  const declared = declaredTypes(items.map(([name, , type]) => ({ name, declared: type })));
  return {
    sql: `SELECT ${items.map(([name, sql]) => `${sql} AS ${quoteName(name)}`).join(", ")} FROM ${from}`,
    names,
    declared,
  };
}

/** `on` is the names of the keys, the SQL of a condition over the tables `left` and `right`, or undefined for all pairs. */
export function join(left: Resolved, right: Resolved, on: readonly string[] | string | undefined, how: Kind): Resolved {
  const keys = typeof on === "object" ? on : [];
  const leftKeys = itemsOf(
    left,
    keys.map((key) => keyName(key, left)),
    '"left".',
  );
  const rightKeys = itemsOf(
    right,
    keys.map((key) => keyName(key, right)),
    '"right".',
  );
  const keyPairs = keys.map((name, index) => ({
    name,
    first: leftKeys[index]?.[1] as string,
    second: rightKeys[index]?.[1] as string,
  }));
  const condition =
    typeof on === "string" ? on : keyPairs.map(({ first, second }) => typed("=", first, second)).join(" AND ");
  const from = `(${left.sql}) AS "left" ${how.toUpperCase()} JOIN (${right.sql}) AS "right" ON ${condition || "TRUE"}`;
  const others = (side: Resolved, table: string) =>
    itemsOf(
      side,
      side.names.filter((name) => !keys.some((key) => sameName(key, name))),
      table,
    );
  const keyItems = keyPairs.map(({ name, first, second }): Item => {
    const value = how === "full" ? typed("coalesce", first, second) : how === "right" ? second : first;
    return [name, value, declaredIn(how === "right" ? right : left, name)];
  });
  if (how === "semi" || how === "anti") return selectFrom([...keyItems, ...others(left, '"left".')], from);
  const advice = "Rename or drop it on one side of the join, call alias on a side, or join by its name";
  return selectFrom([...keyItems, ...others(left, '"left".'), ...others(right, '"right".')], from, advice);
}

/** Returns the names of the result of `join`, from those of its sides. */
export function joinedNames(left: Names, right: Names, keys: readonly string[], how: Kind): Names {
  const hasKeys = (names: Names) => keys.every((key) => names?.some((name) => sameName(name, key)) ?? true);
  if (!hasKeys(left) || !hasKeys(right)) return undefined;
  const others = how === "semi" || how === "anti" ? left : left && right && [...left, ...right];
  return others && [...keys, ...withoutNames(others, keys)!];
}

export function withoutNames(names: Names, dropped: readonly string[]): Names {
  return names?.filter((name) => !dropped.some((other) => sameName(other, name)));
}

/** Matches the columns of the two sides by name. */
export function setOperation(left: Resolved, operator: string, right: Resolved): Resolved {
  for (const name of right.names) positionOf(name, left);
  const reordered = selectFrom(itemsOf(right, left.names), `(${right.sql})`);
  // Only a union has rows of the right side.
  const others = operator === "UNION ALL" ? (right.declared ?? []) : [];
  const declared = new Map([...others, ...(left.declared ?? [])]);
  return { sql: `(${left.sql}) ${operator} (${reordered.sql})`, names: left.names, declared };
}

/** For the results of set operations, a side's type of each column. Binding every link of a chain would take quadratic time. */
const resultToColumns = new WeakMap<Resolved, SqlType>();

/**
 * Adds a check to a set operation. DuckDB would turn numbers and dates into text if the other side has text, and round
 * numbers if it has a FLOAT. Those become doubles, as in Spark, and local times next to instants become Spark's instants.
 */
export function ofSameKinds(method: string, combine: (left: Resolved, right: Resolved) => Resolved) {
  return async (left: Resolved, right: Resolved, builder: QueryBuilder): Promise<Resolved> => {
    const result = combine(left, right);
    const columnsOf = async (side: Resolved) =>
      resultToColumns.get(side) ??
      structType(
        (await builder.describe(side.sql)).map(({ type }, index) => ({ name: side.names[index] ?? "", type })),
      );
    const sides = [await columnsOf(left), await columnsOf(right)] as const;
    const { timeZone } = builder.action.settings;
    // The type of a Date depends on what it meets, so only the result shows which columns have instants.
    const combined = timeZone !== "UTC" && mixesLocalTime(...sides) ? await columnsOf(result) : undefined;
    const conversions = new Map<string, Conversion>();
    const columns = result.names.map((name) => {
      const [one, other = one] = sides.flatMap((side) => fieldType(side, [name]) ?? []) as [SqlType, SqlType?];
      const conflict = mixedColumn(name, one, other);
      if (conflict !== undefined)
        throw new VolleyError("SQL_ANALYSIS", `${method}: ${conflict}. Cast one of them, or read both with one schema`);
      if (one.children.length === 0 && isRoundedToFloat(one, other)) {
        conversions.set(name.toLowerCase(), (sql) => `CAST(${typed("decimal_to_double", sql)} AS DOUBLE)`);
        return { name, type: scalarType("DOUBLE") };
      }
      const common = combined && fieldType(combined, [name]);
      if (common?.children.length === 0 && mixesLocalTime(one, other)) {
        if (common.id === INSTANT.id) conversions.set(name.toLowerCase(), (sql) => typed("instant", sql));
        return { name, type: common };
      }
      refuseConversion(method, { name, type: one }, other, timeZone);
      const isNarrower = isOneOf(one, "SQLNULL", "TINYINT", "UTINYINT", "SMALLINT", "USMALLINT", "DATE");
      return { name, type: isNarrower && other.id !== "SQLNULL" ? other : one };
    });
    const query =
      conversions.size === 0 ? result : combine(converted(left, conversions), converted(right, conversions));
    resultToColumns.set(query, structType(columns));
    return query;
  };
}

type Conversion = (sql: string) => string;

/** The keys of `conversions` are the names of columns in lower case. */
function converted(input: Resolved, conversions: ReadonlyMap<string, Conversion>): Resolved {
  const items = itemsOf(input).map((item): Item => {
    const [name, sql] = item;
    const convert = conversions.get(name.toLowerCase());
    return convert === undefined ? item : [name, convert(sql)];
  });
  return selectFrom(items, `(${input.sql})`);
}

/** Sorts the entries of the maps in the columns `keys`, so that equal maps are one key. */
export async function withComparableKeys(
  input: Resolved,
  keys: readonly string[],
  builder: QueryBuilder,
): Promise<Resolved> {
  if (!builder.hasStoredMaps) return input;
  const columns = await builder.describe(input.sql);
  const positions = keys.map((key) => positionOf(key, input));
  const items = itemsOf(input).map(([name, sql, declared], index): Item => {
    const { type } = columns[index] as Field;
    return [name, positions.includes(index) ? withSortedMaps(sql, type) : sql, declared];
  });
  const hasMaps = positions.some((index) => containsMap((columns[index] as Field).type));
  return hasMaps ? selectFrom(items, `(${input.sql})`) : input;
}

/** Appends the rows of the right side. A column that a side lacks is null there. */
export function unionWithMissing(left: Resolved, right: Resolved): Resolved {
  const declared = new Map([...(right.declared ?? []), ...(left.declared ?? [])]);
  const names = unitedNames(left.names, right.names) as string[];
  return { sql: `(${left.sql}) UNION ALL BY NAME (${right.sql})`, names, declared };
}

export function unitedNames(left: Names, right: Names): Names {
  const added = left && withoutNames(right, left);
  return added && [...(left ?? []), ...added];
}

/** Replaces a struct by its fields. */
export async function unnest(input: Resolved, name: string, builder: QueryBuilder): Promise<Resolved> {
  const position = positionOf(name, input);
  const { type } = (await builder.describe(input.sql))[position] as Field;
  if (type.id !== "STRUCT")
    throw new VolleyError(
      "SQL_ANALYSIS",
      `unnest takes a struct, but "${name}" is a ${type.sql}. For a list, use explode`,
    );
  const items = itemsOf(input).flatMap((item, index): Item[] => {
    if (index !== position) return [item];
    const [, struct, declared] = item;
    return type.children.map((field) => [
      field.name,
      `struct_extract(${struct}, ${quoteString(field.name)})`,
      declaredField(declared, field.name),
    ]);
  });
  return selectFrom(items, `(${input.sql})`, "Rename or drop the other column first");
}

/** Returns a row for each of the columns `values`, with its name and its value. By default they are all but the `ids`. */
export function unpivot(
  input: Resolved,
  ids: readonly string[],
  values: Names,
  [nameColumn, valueColumn]: readonly [string, string],
): Resolved {
  const items = itemsOf(input, values ?? withoutNames(input.names, ids));
  if (items.length === 0) throw new VolleyError("SQL_ANALYSIS", "unpivot needs a column that is not one of its ids");
  const names = `unnest([${items.map(([name]) => quoteString(name)).join(", ")}])`;
  const list = `unnest(${typed("array", ...items.map(([, sql]) => sql))})`;
  return selectFrom([...itemsOf(input, ids), [nameColumn, names], [valueColumn, list]], `(${input.sql})`);
}

export type Grouping = "" | "ROLLUP" | "CUBE";

export function aggregate(
  input: Resolved,
  keys: readonly string[],
  grouping: Grouping,
  aggregates: readonly Item[],
): Resolved {
  const keyItems = itemsOf(input, keys);
  const list = keyItems.map(([, sql]) => sql).join(", ");
  const clause = keys.length === 0 ? "()" : grouping === "" ? list : `${grouping} (${list})`;
  // Over no rows, Spark has no row for the grand total.
  const having = grouping === "" || keys.length === 0 ? "" : " HAVING count(*) > 0";
  return selectFrom([...keyItems, ...aggregates], `(${input.sql}) GROUP BY ${clause}${having}`);
}

export function renderItems(
  columns: readonly (readonly [string, Column])[],
  input: Resolved,
  builder: QueryBuilder,
): Item[] {
  return columns.map(([name, column]) => [name, column.render(builder), column.declared(input)]);
}

/** SQL has no syntax for a shuffle, so the input is planned as a query of its own and read as a table. */
export async function repartition(
  input: Resolved,
  count: number,
  names: readonly string[],
  builder: QueryBuilder,
): Promise<Resolved> {
  const keys = names.map((name) => positionOf(name, input));
  const columns = await builder.tableColumns(input.sql, await builder.columnsOf(input));
  const table: Table = {
    columns,
    estimatedRows: builder.largestTableRows(),
    label: "the result of repartition",
    mayVary: true,
    isUnordered: () => builder.isUnordered(input.sql),
    whole: "it calls repartition",
    scan: async () => ({
      source: { kind: "repartition", plan: await builder.logicalPlan(input.sql, columns.length), count, keys },
    }),
  };
  return builder.table(table);
}

/** Reads the arguments of a DataFrame's methods: names, columns, lists and objects of those, callbacks, and SQL text. */

import { VolleyError } from "volley";
import { isRecord } from "volley/schema";
import type { Expression } from "../expression/node.js";
import { SPARK_FUNCTIONS, type SparkFunctionName } from "../spark/function-table.js";
import { SYNONYMS } from "../spark/synonyms.js";
import { isSparkFunction } from "../spark/text/translate.js";
import { invalidArgument, requireNames } from "./arguments.js";
import { Column, namedColumn, nodeToKind, requireColumn, SortOrder, sparkFunction } from "./column.js";
import { defaultName } from "./default-names.js";
import { sparkExpr } from "./functions/general.js";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";
import type { Names } from "./projections.js";
import { callBack } from "./recorded-calls.js";

/** A name, which may be a field or a star, or else a computed column with its name. */
export type Key = string | readonly [name: string, column: Column];

export function nameOfKey(key: Key): string {
  return typeof key === "string" ? key : key[0];
}

/** Returns the columns that the arguments stand for. `list` returns the names of the input, for `{ ...c }`. */
export function keysOf(given: readonly unknown[], method: string, list?: () => Names): Key[] {
  const keys = given.flat().flatMap((each): Key[] => {
    if (typeof each !== "function" && (typeof each !== "object" || each === null)) return namesOf(each, method);
    const values = typeof each === "function" ? [evaluate(each, method, list)].flat() : [each];
    return values.flatMap((value) => (value instanceof Column ? [keyOf(value, method)] : entriesOf(value, method)));
  });
  requireOneGenerator(keys, method);
  return keys;
}

function keyOf(column: Column, method: string): Key {
  const { node, label } = requireColumn(column, method);
  return label === undefined && node.kind === "name" ? node.name : [label ?? defaultName(node), column];
}

function entriesOf(selection: unknown, method: string): Key[] {
  if (!isRecord(selection) || selection instanceof SortOrder)
    throw invalidArgument(method, "names, columns, or named columns such as (c) => ({ total: c.total })", selection);
  requireNames(Object.keys(selection), method, 1);
  return Object.entries(selection).map(([name, column]) => [name, requireColumn(column, method)]);
}

/** Returns the aggregates of PySpark's dictionary, such as `{ total: "sum" }`, and any other argument as it is. */
export function aggregatesOf(given: unknown): unknown[] {
  const entries = isRecord(given) ? Object.entries(given) : [];
  if (entries.length === 0 || entries.some(([, written]) => typeof written !== "string")) return [given].flat();
  return (entries as [string, string][]).map(([column, written]) => {
    const name = SYNONYMS.get(written.toLowerCase()) ?? (written.toLowerCase() as SparkFunctionName);
    if (!Object.hasOwn(SPARK_FUNCTIONS, name)) throw invalidArgument("agg", 'a function such as "sum"', written);
    return sparkFunction(name, column === "*" ? [] : [column]);
  });
}

/** Returns the names for a method that computes nothing. `col("a")` is the same as `"a"`. */
export function namesOf(given: unknown, method: string, minimum = 0): string[] {
  const isName = (each: unknown): each is Column => each instanceof Column && each.node.kind === "name";
  const names = [given].flat(2).map((each) => (isName(each) ? keyOf(each, method) : each));
  requireNames(names, method, minimum);
  return names;
}

/** Returns the column of a callback, or the column itself. */
export function columnOf(given: unknown, method: string): Column {
  return requireColumn(typeof given === "function" ? evaluate(given, method) : given, method);
}

export function conditionOf(given: unknown, method: string): Column {
  return columnOf(typeof given === "string" ? sparkExpr(given) : given, method);
}

/** Spark would combine the elements of two lists, and compute a window after the new rows. DuckDB does neither. */
export function requireOneGenerator(keys: readonly Key[], method: string): void {
  const nodes = new Set<Expression>(keys.flatMap((key) => (typeof key === "string" ? [] : key[1].node)));
  // The iteration also visits the nodes that it adds.
  for (const node of nodes) {
    const parent = node.kind === "text" ? node.read((name) => !isSparkFunction(name)) : node;
    for (const operand of "operands" in parent ? parent.operands : []) nodes.add(operand);
  }
  const kinds = Array.from(nodes, (node) => nodeToKind.get(node));
  const generators = kinds.filter((kind) => kind === "generator").length;
  if (generators > 1)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method} calls explode twice. For all combinations of the elements, use one withColumn for each list`,
    );
  if (generators > 0 && kinds.includes("window"))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method} has both explode and a window function. Use one withColumn for each, in the order that you mean`,
    );
}

export function unknownColumns(): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    "the columns cannot be listed or spread here, because only an action finds their names. Use withColumns to keep " +
      "all columns, drop to remove some, or await columns() for the names",
  );
}

/** Any name is a column, because the names may not be known until an action runs. `list` returns them if they are. */
export function columnsOf(side?: string, list = (): Names => undefined): object {
  const get = (_: object, name: string | symbol) =>
    typeof name === "string" ? namedColumn(name, { side }) : undefined;
  const ownKeys = () => {
    const names = list();
    if (names === undefined) throw unknownColumns();
    return [...new Set(names)];
  };
  return new Proxy({}, { get, ownKeys, getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }) });
}

export function evaluate(callback: CallableFunction, method: string, list?: () => Names): unknown {
  refuseIgnoredDefaults(callback, method, "rows");
  return callBack(callback, columnsOf(undefined, list));
}

/**
 * Follows a column of a query's result down to its scans. If a scan has a key, then the result's rows with some values in that
 * column depend only on those rows of the scan whose key has one of the same values.
 *
 * A dimension has no such key, but it is joined on equal values with rows that have one. The value by which it is joined then
 * takes the place of the key, and `KeySource` tells how to find the keys that belong to a value.
 *
 * A wrong rule here gives a refreshed table wrong rows. Add a query to test/data/delta/refresh-queries.ts for each condition.
 */

import { quotedParts, quoteName, replaceQuotedNames } from "../base/sql-text.js";
import {
  columnsOf,
  inputsOf,
  type JoinNode,
  type LogicalNode,
  type LogicalPlan,
  type ProjectNode,
  type ScanNode,
} from "./nodes.js";

/** DuckDB prints the generated names in quotes. */
const COLUMN = /^"(_\d+)"$/;
/** Each projection can multiply the length of a key's text. */
const KEY_LENGTH_MAX = 20_000;
/** Common tables can multiply the paths to a scan. */
const ORIGIN_STEPS_MAX = 1000;
const OTHER_COLUMNS = "a join on other columns";

/** SQL expressions over the generated columns of one operator. */
export interface Key {
  readonly sql: string;
  /** The values that operators have compared. The key holds only if equal values of their types are identical. */
  readonly compared: readonly string[];
}

/** A key, or a description of the operator that has stopped it. */
type Trace = Key | string;

/** A scan whose rows have both a key and the value by which they are joined with a dimension. */
export interface KeySource {
  readonly scan: ScanNode;
  readonly key: Key;
  readonly value: Key;
}

/** With `origins`, the trace is that of the joined value, and not that of the key. */
type Path<Node> = [node: Node, trace: Trace, origins?: readonly KeySource[] | undefined];

/** Returns one entry for each path from the result to a scan. `index` is the position of the column. */
export function traceKey(plan: LogicalPlan, index: number): Path<ScanNode>[] {
  const found: Path<ScanNode>[] = [];
  const visited = new Map<LogicalNode, Set<string>>();
  const stack: Path<LogicalNode>[] = [[plan.node, { sql: quoteName(plan.outputs[index] as string), compared: [] }]];
  for (let entry = stack.pop(); entry !== undefined; entry = stack.pop()) {
    const [node, trace, origins] = entry;
    // The references to a common table share its operators.
    const seen = visited.get(node) ?? new Set<string>();
    const id = JSON.stringify([trace, origins]);
    if (seen.has(id)) continue;
    visited.set(node, seen.add(id));
    if (node.kind === "scan") found.push([node, trace, origins]);
    const below = typeof trace === "string" ? trace : passKey(node, trace);
    for (const [at, input] of inputsOf(node).entries()) {
      const passed = Array.isArray(below) ? (below[at] as Trace) : below;
      const mayBeDimension = passed === OTHER_COLUMNS && origins === undefined;
      const dimension = mayBeDimension ? traceDimension(node, trace, at === 0 ? "left" : "right") : undefined;
      stack.push(dimension ?? [input, passed, origins]);
    }
  }
  return found;
}

/**
 * Starts the trace of the side of a join that the key does not reach. Only the current rows of the other side need to be
 * matched with its changes, because the key of a row that has left that side is a changed key anyway.
 */
function traceDimension(node: LogicalNode, key: Trace, side: "left" | "right"): Path<LogicalNode> | undefined {
  if (node.kind !== "join" || typeof key === "string") return undefined;
  if (node.asOf || node.keys.length === 0) return undefined;
  if (node.type === "mark" || node.type === "single") return undefined;
  const valueOf = (of: "left" | "right"): Key => {
    const columns = node.keys.map((pair) => quoteName(pair[of]));
    const fields = columns.map((column, at) => `value_${at} := ${column}`);
    return { sql: columns.length === 1 ? columns.join() : `struct_pack(${fields.join(", ")})`, compared: [] };
  };
  const other = side === "left" ? "right" : "left";
  const origins = findOrigins(node[other], key, valueOf(other));
  return origins && [node[side], valueOf(side), origins];
}

type OriginStep = [node: LogicalNode, key: Trace, value: Trace];

/** Returns scans such that each row of `root` has the key and the value of one of their rows, if there are such scans. */
function findOrigins(root: LogicalNode, rootKey: Key, rootValue: Key): KeySource[] | undefined {
  const origins: KeySource[] = [];
  const steps: OriginStep[] = [[root, rootKey, rootValue]];
  for (const [node, key, value] of steps) {
    if (typeof key === "string" || typeof value === "string") return undefined;
    if (node.kind === "scan") {
      origins.push({ scan: node, key, value });
      continue;
    }
    const below = originsBelow(node, key, value);
    if (below.length === 0 || steps.length > ORIGIN_STEPS_MAX) return undefined;
    steps.push(...below);
  }
  return origins;
}

/** Returns nothing if the operator can make up a key or a value, as an outer join does with its nulls. */
function originsBelow(node: LogicalNode, key: Key, value: Key): OriginStep[] {
  const read = [...columnsIn(key), ...columnsIn(value)];
  const from = (input: LogicalNode): OriginStep[] =>
    read.every((column) => columnsOf(input).includes(column)) ? [[input, key, value]] : [];
  if (node.kind === "window" || node.kind === "distinct") return from(node.input);
  if (node.kind === "join") {
    const left = node.type === "right" || node.type === "full" ? [] : from(node.left);
    const keepsRight = node.type === "inner" || node.type === "right";
    return left.length === 0 && keepsRight ? from(node.right) : left;
  }
  if (node.kind === "aggregate" && node.keys.length === 0) return [];
  const passed = (own: Key, at: number) => {
    const below = passKey(node, own);
    return Array.isArray(below) ? (below[at] as Trace) : below;
  };
  return inputsOf(node).map((input, at) => [input, passed(key, at), passed(value, at)]);
}

/** Replaces the columns of a key for which `sqlOf` returns an expression. */
export function substitute({ sql, compared }: Key, sqlOf: (column: string) => string | undefined): Key {
  const replace = (text: string) =>
    replaceQuotedNames(text, (name) => (COLUMN.test(name) ? (sqlOf(name.slice(1, -1)) ?? name) : name));
  return { sql: replace(sql), compared: [...new Set(compared.map(replace))] };
}

/** Returns the trace of all inputs, or one for each. */
function passKey(node: LogicalNode, key: Key): Trace | Trace[] {
  switch (node.kind) {
    case "filter":
    case "sort":
      return key;
    case "commonTable":
      return substitute(key, (column) =>
        reference(node.plan.outputs[node.bindings.find(({ name }) => name === column)?.index ?? -1]),
      );
    case "setOperation": {
      const above = node.operator === "UNION ALL" ? key : comparing(key);
      return node.inputs.map(({ outputs }) =>
        substitute(above, (column) => reference(outputs[node.columns.indexOf(column)])),
      );
    }
    case "project":
      return passProjection(node, key);
    case "aggregate":
      return node.sets === undefined ? passGroups(node, key, "an aggregation by other columns") : "grouping sets";
    case "window":
      return passGroups(node, key, "a window that is partitioned by other columns");
    case "distinct":
      return passGroups(node, key, "a DISTINCT ON other columns");
    case "join":
      return passJoin(node, key);
    case "opaque":
      return node.reason;
    default:
      return `a ${node.kind}`;
  }
}

function passProjection({ computed }: ProjectNode, key: Key): Trace {
  const read = computed.filter(({ name }) => columnsIn(key).includes(name));
  if (read.some(({ expression }) => expression.volatile)) return "a volatile or a JavaScript function";
  if (read.some(({ expression }) => expression.unnests)) return "unnest";
  const below = substitute(key, (column) => {
    const sql = computed.find(({ name }) => name === column)?.expression.sql;
    return sql && `(${sql})`;
  });
  return below.sql.length > KEY_LENGTH_MAX ? "a very long expression" : below;
}

/** All rows of a group have the same key if it reads only the columns that define the groups. */
function passGroups(node: { keys: readonly string[]; input: LogicalNode }, key: Key, obstacle: string): Trace {
  // An expression in both the select list and PARTITION BY is computed twice.
  const computed = node.input.kind === "project" ? node.input.computed : [];
  const copy = computed.find(({ name, expression }) => node.keys.includes(name) && key.sql === `(${expression.sql})`);
  const own = copy === undefined ? key : { ...key, sql: quoteName(copy.name) };
  return columnsIn(own).every((column) => node.keys.includes(column)) ? comparing(own) : obstacle;
}

function passJoin(node: JoinNode, key: Key): Trace | Trace[] {
  const { type, keys } = node;
  const read = columnsIn(key);
  const isFrom = (side: LogicalNode) => read.every((column) => columnsOf(side).includes(column));
  const across = (from: "left" | "right", to: "left" | "right"): Trace => {
    const equalOf = (column: string) => keys.find((pair) => pair[from] === column)?.[to];
    // One null on the right side of a mark join changes the result for all rows.
    if (type === "mark" || !read.every(equalOf)) return OTHER_COLUMNS;
    return substitute(comparing(key), (column) => reference(equalOf(column)));
  };
  if (isFrom(node.left) && type !== "right" && type !== "full") return [key, across("left", "right")];
  if (isFrom(node.right) && (type === "inner" || type === "right") && !node.asOf) return [across("right", "left"), key];
  return node.asOf ? "an as-of join" : `a join of the type ${type}`;
}

function comparing(key: Key): Key {
  return { ...key, compared: [...new Set([...key.compared, ...columnsIn(key).map(quoteName)])] };
}

function columnsIn({ sql }: Key): string[] {
  return quotedParts(sql).flatMap((part) => COLUMN.exec(part)?.[1] ?? []);
}

function reference(column: string | undefined): string | undefined {
  return column && quoteName(column);
}

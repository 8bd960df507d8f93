/**
 * Creates SELECT nodes, and merges each into the one below it where that is safe. DuckDB's planning time grows with the
 * number of nested queries times the number of their columns.
 */

import { isDeepStrictEqual } from "node:util";
import { VolleyError } from "volley";
import { footprintAlone, footprintOf, hasTrait } from "../expression/footprint.js";
import { type Bound, childrenOf } from "../expression/node.js";
import { SPARK_FUNCTIONS } from "../spark/function-table.js";
import { columnNode, itemOf, itemsOf, requireDistinctNames, visibleColumns, withIds } from "./columns.js";
import type { Frame, Item, SelectFrame } from "./node.js";

/** Substituting an expression that is used twice doubles its size, so a chain of them has to end. */
const MAX_SUBSTITUTED_NODES = 24;
/** A step that needs the types of its input binds that SELECT, and so every condition that was merged into it. */
const MAX_MERGED_CONDITIONS = 16;
/** How many SELECTs down a value may move. A long chain on one column would otherwise be searched at each step. */
const MAX_LOWERED_SELECTS = 8;
/** These change or depend on the other rows or columns of their SELECT. */
const OWN_SELECT_TRAITS = ["window", "generator", "aggregate", "subquery", "star", "draw"] as const;

/** Returns the columns `items`, which are expressions over `input`. */
export function project(input: Frame, items: readonly Item[]): Frame {
  if (items.every(({ isHidden }) => isHidden))
    throw new VolleyError("SQL_ANALYSIS", "a DataFrame must have at least one column");
  const values = items.map(({ value }) => value);
  const own = { kind: "select", input, columns: withIds(items), values, conditions: [] } as const;
  return { ...own, ...merged(values, input, MAX_LOWERED_SELECTS) };
}

type Merged = Pick<SelectFrame, "input" | "values" | "conditions">;

/** Returns one SELECT that computes `values` in place of `input`, or undefined if they need their own. */
function merged(values: readonly Bound[], input: Frame, depth: number): Merged | undefined {
  if (!isOpen(input) || !canShareSelect(input.values, values)) return undefined;
  const into = (select: SelectFrame | undefined) => {
    const rebased = select && rebase(values, select);
    return rebased && { input: select.input, values: rebased, conditions: select.conditions };
  };
  return into(input) ?? (depth > 0 ? into(lowered(input, values, depth - 1)) : undefined);
}

/**
 * Returns the same rows, with the values that `readers` compute from moved into the SELECT below. A loop that changes one column
 * after the other, each in two steps, then needs two SELECTs instead of one for each column.
 */
function lowered(frame: SelectFrame, readers: readonly Bound[], depth: number): SelectFrame | undefined {
  const { input, columns, values } = frame;
  if (frame.conditions.length > 0 || values.some(needsOwnSelect)) return undefined;
  const idsIn = (nodes: readonly Bound[]) => new Set(nodes.flatMap((node) => [...footprintOf(node).columns]));
  const wanted = idsIn(readers.filter(({ kind }) => kind !== "column"));
  const moves = columns.map(({ id }, index) => wanted.has(id.toLowerCase()) && values[index]?.kind !== "column");
  const idToValue = new Map(columns.flatMap(({ id }, index) => (moves[index] ? [[id, values[index] as Bound]] : [])));
  // Each value replaces the column below that has its id, which nothing else may read.
  const stillRead = idsIn(values.filter((_, index) => !moves[index]));
  const canReplace = (id: string) =>
    !stillRead.has(id.toLowerCase()) && input.columns.some((column) => column.id === id);
  if (idToValue.size === 0 || !idToValue.keys().every(canReplace)) return undefined;
  const below = merged(
    input.columns.map((column) => idToValue.get(column.id) ?? columnNode(column)),
    input,
    depth,
  );
  if (below === undefined) return undefined;
  const replaced = new Map(columns.filter((_, index) => moves[index]).map((column) => [column.id, column]));
  return {
    ...frame,
    input: { kind: "select", columns: input.columns.map((column) => replaced.get(column.id) ?? column), ...below },
    values: columns.map((column, index) => (moves[index] ? columnNode(column) : (values[index] as Bound))),
  };
}

/** Returns the rows of `input` that pass a condition. */
export function filter(input: Frame, condition: Bound): Frame {
  const values = itemsOf(input).map(({ value }) => value);
  const own = { kind: "select", input, columns: input.columns, values, conditions: [condition] } as const;
  if (!isOpen(input) || input.conditions.length >= MAX_MERGED_CONDITIONS) return own;
  if (!isPlain(condition) || input.values.some(needsOwnSelect)) return own;
  const rebased = rebase([...values, condition], input);
  if (rebased === undefined) return own;
  const conditions = [...input.conditions, ...rebased.slice(-1)];
  return { ...own, input: input.input, values: rebased.slice(0, -1), conditions };
}

/** Removes the hidden columns. */
export function visible(frame: Frame): Frame {
  const columns = visibleColumns(frame);
  if (columns.length === frame.columns.length) return frame;
  return project(
    frame,
    columns.map((column) => itemOf(column)),
  );
}

/** Returns a frame whose columns SQL can read by their names. Throws SQL_ANALYSIS if two have the same. */
export function withPlainNames(frame: Frame): Frame {
  requireDistinctNames(frame.columns);
  return visible(frame);
}

function needsOwnSelect(node: Bound): boolean {
  return hasTrait(footprintOf(node), ...OWN_SELECT_TRAITS);
}

/** A condition that is not plain could see other rows, or fail, if it were reordered with a later one. */
function isOpen(frame: Frame): frame is SelectFrame {
  return frame.kind === "select" && frame.conditions.every(isPlain);
}

/** Two steps with windows share a SELECT if all have the same keys, so that the rows keep the order of the last window. */
function canShareSelect(below: readonly Bound[], above: readonly Bound[]): boolean {
  const [first, ...others] = below.flatMap(windowKeysIn);
  const added = above.flatMap(windowKeysIn);
  if (added.length === 0) return !below.some(needsOwnSelect);
  return first !== undefined && [...others, ...added].every((keys) => isDeepStrictEqual(keys, first));
}

/** Returns the keys of each window in an expression, and undefined for anything else that needs its own SELECT. */
function windowKeysIn(node: Bound): unknown[] {
  if (!needsOwnSelect(node)) return [];
  const children = childrenOf(node);
  if (node.kind === "window" && node.directions !== undefined && !children.some(needsOwnSelect))
    return [[node.directions, childrenOf(children.at(-1) as Bound)]];
  return hasTrait(footprintAlone(node), ...OWN_SELECT_TRAITS) ? [undefined] : children.flatMap(windowKeysIn);
}

/** Whether an expression is cheap, and means the same wherever and however often it is written. */
function isPlain(node: Bound): boolean {
  const isCostly = node.kind === "call" && (Object.hasOwn(SPARK_FUNCTIONS, node.name) || node.name.endsWith("cast"));
  return !isCostly && node.kind !== "lambda" && footprintOf(node).traits.size === 0 && childrenOf(node).every(isPlain);
}

/** Whether each column that an expression reads is one of its operands, and not part of a text or a lambda. */
function showsAllColumns(node: Bound): boolean {
  return node.kind !== "lambda" && node.kind !== "fragment" && childrenOf(node).every(showsAllColumns);
}

function sizeOf(node: Bound): number {
  return childrenOf(node).reduce((size, child) => size + sizeOf(child), 1);
}

/** Returns expressions over the columns of `below` as expressions over its input, unless that could change values or errors. */
function rebase(nodes: readonly Bound[], below: SelectFrame): Bound[] | undefined {
  const idToValue = new Map(below.columns.map(({ id }, index) => [id.toLowerCase(), below.values[index] as Bound]));
  const inputIds = new Set(below.input.columns.map(({ id }) => id.toLowerCase()));
  const isChanged = (id: string) => {
    const value = idToValue.get(id);
    return value === undefined ? inputIds.has(id) : value.kind !== "column" || value.id.toLowerCase() !== id;
  };
  const substitute = (node: Bound): Bound => {
    if (node.kind === "column") {
      const value = idToValue.get(node.id.toLowerCase()) ?? node;
      // Some functions name their results after their operands.
      return value.kind === "column" ? { ...value, name: node.name } : value;
    }
    return "operands" in node ? { ...node, operands: node.operands.map(substitute) } : node;
  };
  // A parameter on its own takes its type from the expression around it, which a column does not.
  const isSubstitutable = (value: Bound | undefined) =>
    value !== undefined && isPlain(value) && footprintOf(value).columns.size > 0;

  const used = new Set<string>();
  const rebased: Bound[] = [];
  for (const node of nodes) {
    const changed = [...footprintOf(node).columns].filter(isChanged);
    // A column is either passed on once, or substituted where that makes no difference.
    const isPassed = node.kind === "column" && !used.has(node.id.toLowerCase());
    const value = changed.length === 0 ? node : substitute(node);
    const canSubstitute = () =>
      isPlain(node) &&
      changed.every((id) => isSubstitutable(idToValue.get(id))) &&
      sizeOf(value) <= MAX_SUBSTITUTED_NODES;
    const isRenamed = () => changed.every((id) => idToValue.get(id)?.kind === "column") && showsAllColumns(node);
    if (changed.length > 0 && !isPassed && !isRenamed() && !canSubstitute()) return undefined;
    for (const id of changed) used.add(id);
    rebased.push(value);
  }
  // An expression that is left out would no longer be checked.
  return [...idToValue].every(([id, value]) => used.has(id) || value.kind === "column") ? rebased : undefined;
}

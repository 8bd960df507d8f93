/** What is known of an expression or a query without its types. Rules decide by this footprint, and never by the SQL. */

import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { isRandom } from "../analysis/varying-expressions.js";
import { quoteString, ROW_POSITION } from "../base/sql-text.js";
import type { Trait } from "../base/traits.js";
import { aggregateNamed } from "../logical/aggregates.js";
import {
  type ExpressionTree,
  type FunctionCatalog,
  findAll,
  isExpression,
  type ModifierTree,
  readsClock,
} from "../logical/syntax-tree.js";
import { OPERATIONS, type OperationName } from "../spark/function-table.js";
import { operationIn } from "../spark/text/placeholders.js";
import { type Bound, childrenOf } from "./node.js";

export interface Footprint {
  /** The ids of the columns that it reads, in lower case. For SQL text, these are all names that could be columns. */
  readonly columns: ReadonlySet<string>;
  /** The names of its parameters. Its SQL may lack some, because a function can use a constant while it is written. */
  readonly parameters: ReadonlySet<string>;
  /** The constants in quotes that are part of its text, with their quotes. */
  readonly strings: ReadonlySet<string>;
  /** Its traits, each with the name of a function or a clause that has it, for errors. */
  readonly traits: ReadonlyMap<Trait, string>;
}

export const NO_FOOTPRINT: Footprint = {
  columns: new Set(),
  parameters: new Set(),
  strings: new Set(),
  traits: new Map(),
};

const HUGEINT = /\bu?(hugeint|int128)\b/i;

/** The window functions that give tied rows the same value. */
const BY_RANK = /^((dense_|percent_)?rank|cume_dist)$/;
const BY_POSITION = /^(row_number|ntile|lag|lead)$/;

/** Whether a window tells tied rows apart, by its function or by a frame of rows. `name` is that of the function. */
export function separatesTies(node: ExpressionTree, name = node.function_name ?? ""): boolean {
  return node.class === "WINDOW" && (BY_POSITION.test(name) || `${node.start} ${node.end}`.includes("ROWS"));
}

export function withTraits(traits: readonly Trait[], cause: string): Footprint {
  return { ...NO_FOOTPRINT, traits: new Map(traits.map((trait) => [trait, cause])) };
}

export function combineFootprints(all: readonly Footprint[]): Footprint {
  const [only, another] = all.filter((footprint) => footprint !== NO_FOOTPRINT);
  if (another === undefined) return only ?? NO_FOOTPRINT;
  return {
    columns: new Set(all.flatMap(({ columns }) => [...columns])),
    parameters: new Set(all.flatMap(({ parameters }) => [...parameters])),
    strings: new Set(all.flatMap(({ strings }) => [...strings])),
    traits: new Map(all.flatMap(({ traits }) => [...traits])),
  };
}

export function hasTrait({ traits }: Footprint, ...wanted: Trait[]): boolean {
  return wanted.some((trait) => traits.has(trait));
}

const nodeToFootprint = new WeakMap<Bound, Footprint>();

/** Returns the footprint of a node and of all that is below it. */
export function footprintOf(node: Bound): Footprint {
  const footprint =
    nodeToFootprint.get(node) ?? combineFootprints([...childrenOf(node).map(footprintOf), footprintAlone(node)]);
  nodeToFootprint.set(node, footprint);
  return footprint;
}

/** Returns the footprint of a node without that of its children. */
export function footprintAlone(node: Bound): Footprint {
  switch (node.kind) {
    case "column":
      return { ...NO_FOOTPRINT, columns: new Set([node.id.toLowerCase()]) };
    case "parameter":
      return { ...NO_FOOTPRINT, parameters: new Set([node.name]) };
    case "literal":
      if (HUGEINT.test(node.sql)) return withTraits(["hugeint"], "cast");
      return node.sql.startsWith("'") ? { ...NO_FOOTPRINT, strings: new Set([node.sql]) } : NO_FOOTPRINT;
    case "call":
      return withTraits(traitsOfCall(node.name, node.operands.length), node.name);
    case "window":
      return withTraits(overWindow(traitsOfCall(node.name, node.operands.length - 1)), node.name);
    case "template":
      return withTraits(node.traits, node.traits.join());
    case "lambda":
      return NO_FOOTPRINT;
    case "fragment":
      return node.footprint;
  }
}

function traitsOfCall(name: OperationName, operandCount: number): readonly Trait[] {
  const { traits = [] } = OPERATIONS[name];
  return typeof traits === "function" ? traits(operandCount) : traits;
}

function overWindow(traits: readonly Trait[]): Trait[] {
  return ["window", ...traits.filter((trait) => trait !== "aggregate")];
}

/** Returns the footprint of SQL text, from DuckDB's syntax tree of it. Only in Spark's SQL are ties broken for its own sake. */
export function footprintOfText(tree: object, functions: FunctionCatalog, isSpark: boolean): Footprint {
  const columns = new Set<string>();
  const parameters = new Set<string>();
  const strings = new Set<string>();
  const traits = new Map<Trait, string>([["text", "SQL"]]);
  // The operators of Spark's SQL become placeholders when it is printed.
  if (isSpark) traits.set("placeholder", "SQL");
  for (const node of findAll(tree, (node): node is object => !Array.isArray(node))) {
    if (!isExpression(node)) {
      for (const [trait, clause] of traitsOfClause(node)) traits.set(trait, clause);
      continue;
    }
    for (const name of node.column_names ?? []) columns.add(name.toLowerCase());
    if (node.identifier !== undefined) parameters.add(node.identifier);
    if (node.literal?.kind === "STRING") strings.add(quoteString(node.literal.text));
    // The placeholder of a cast has the name of its type as a string.
    if (HUGEINT.test(node.type_name ?? node.literal?.text ?? "")) traits.set("hugeint", "cast");
    const cause = operationIn(node) ?? node.function_name ?? node.column_names?.join(".") ?? node.class;
    for (const trait of traitsOfTree(node, functions)) traits.set(trait, cause);
    if (isSpark && separatesTies(node, cause)) traits.set("ordered", cause);
  }
  return { columns, parameters, strings, traits };
}

/** Returns the traits of one node of a syntax tree, without those of its operands. */
export function traitsOfTree(node: ExpressionTree, { aggregates, volatile }: FunctionCatalog): readonly Trait[] {
  const operation = operationIn(node);
  if (operation !== undefined) return ["placeholder", ...traitsOfCall(operation, (node.arguments?.length ?? 1) - 1)];
  const name = node.function_name?.toLowerCase() ?? "";
  if (node.class === "WINDOW") {
    const hasRows = `${node.start} ${node.end}`.includes("ROWS");
    if (followsInputOrder(node)) return ["window", "unstable", "ordered"];
    return hasRows ? ["window", "unstable"] : overWindow(traitsOfAggregate(name));
  }
  if (aggregates.has(name) || node.type === "GROUPING_FUNCTION") return traitsOfAggregate(name || "count");
  if (node.class === "COLLATE") return ["collation"];
  if (node.class === "SUBQUERY") return ["subquery"];
  if (node.class === "STAR" || node.class === "POSITIONAL_REFERENCE") return ["star"];
  if (/^(unnest|unlist|generate_subscripts|regexp_split_to_table)$/.test(name)) return ["generator"];
  if (name === ROW_POSITION) return ["draw", "ordered"];
  if (name.startsWith(FUNCTION_PREFIX)) return ["udf"];
  if (readsClock(node)) return ["clock"];
  return isRandom(node, volatile) ? ["random"] : [];
}

function traitsOfAggregate(name: string): Trait[] {
  const { result } = aggregateNamed(name);
  if (result === "exact" || BY_RANK.test(name)) return ["aggregate"];
  return ["aggregate", result === "summed" ? "sum" : "unstable"];
}

/** Generated ids have a window with this frame and without keys. */
export function followsInputOrder({ end, partitions = [], orders = [] }: ExpressionTree): boolean {
  return end === "CURRENT_ROW_ROWS" && partitions.length + orders.length === 0;
}

interface ClauseTree extends Partial<ModifierTree> {
  readonly sample?: { readonly seed?: number } | null;
  readonly modifiers?: readonly ModifierTree[];
  readonly group_expressions?: readonly unknown[];
}

function* traitsOfClause(node: ClauseTree): Generator<[Trait, string]> {
  const { type, sample, limit, offset, modifiers = [], distinct_on_targets: keys = [], group_expressions = [] } = node;
  if (sample) yield [Number(sample.seed) >= 0 ? "unstable" : "random", "SAMPLE"];
  if (limit || offset) yield ["limit", "LIMIT"];
  if (limit || offset || keys.length > 0) yield ["unstable", keys.length > 0 ? "DISTINCT ON" : "LIMIT"];
  if (group_expressions.length > 0) yield ["aggregate", "GROUP BY"];
  if (modifiers.some(({ orders = [] }) => orders.length > 0)) yield ["sort", "ORDER BY"];
  if (type === "DISTINCT_MODIFIER") yield ["distinct", "DISTINCT"];
  if (type === "JOIN") yield ["join", "JOIN"];
  if (type === "SET_OPERATION_NODE") yield ["set", "UNION, INTERSECT or EXCEPT"];
}

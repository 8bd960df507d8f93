/** Binds the SQL text of `expr` and `sparkExpr`. DuckDB parses it with a marker in place of each interpolated operand. */

import { VolleyError } from "volley";
import type { Analyzer } from "../analysis/analyzer.js";
import { GENERATED_PREFIX, withoutQuotedText } from "../base/sql-text.js";
import {
  type ExpressionTree,
  findAll,
  isExpression,
  isSelect,
  type QueryTree,
  rewrite,
  selectTree,
} from "../logical/syntax-tree.js";
import { withSparkClauses } from "../spark/text/clauses.js";
import { printSparkQuery } from "../spark/text/typed-calls.js";
import type { Binder, Names } from "./binder.js";
import { footprintOfText, NO_FOOTPRINT, withTraits } from "./footprint.js";
import { type Bound, type Expression, type Interpolated, interpolate, type TextNode, template } from "./node.js";
import { checkRepeatedLists } from "./repeated-lists.js";
import { withUserFunctions } from "./user-calls.js";

const OPERAND = `${GENERATED_PREFIX}operand`;
const MARKER = new RegExp(String.raw`\$?${OPERAND}(\d+)_`, "g");
const ALIAS = `${GENERATED_PREFIX}value`;

/** An operand may also be a part of the syntax, as in `${count()} OVER ()`. Then nothing can be ruled out. */
const UNKNOWN_FACTS = withTraits(["text", "star", "window", "unstable", "collation", "hugeint"], "expr");

const nodeToParsed = new WeakMap<TextNode, { readonly text: string; readonly tree: QueryTree }>();

export async function bindText(
  node: TextNode,
  scope: Names,
  builder: Binder,
  bindAll: (nodes: readonly Expression[]) => Promise<Bound[]>,
): Promise<Bound> {
  const { analyzer, functions } = builder.action;
  const { parts, operands: given } = node.read((name) => functions.has(name));
  const operands = await bindAll(given);
  const markers = given.map(({ kind }, index) => ` ${kind === "value" ? "$" : ""}${OPERAND}${index}_ `);
  // The line break ends a trailing comment.
  const text = `SELECT (${interpolate(parts, markers)}\n) AS ${ALIAS}`;
  const written = await parseExpression(node, text, analyzer);
  const verbatim = { parts: [...parts.slice(0, -1), `${parts.at(-1)}\n`], operands };
  if (written === undefined) return { kind: "fragment", ...verbatim, footprint: UNKNOWN_FACTS };

  // A subquery may have columns of its own.
  const readsEarlier = !findAll(written, isExpression).some((part) => part.class === "SUBQUERY");
  const findPath: Names["findPath"] = (path) => {
    const earlier = readsEarlier ? scope.findEarlier?.(path[0] ?? "") : undefined;
    if (earlier === undefined) return scope.findPath(path);
    operands.push(inBrackets(earlier));
    return [`${OPERAND}${operands.length - 1}_`, ...path.slice(1)];
  };
  const item = await withUserFunctions(withColumns(written, { findPath }), functions, builder);
  // The parameters of the tree are only markers.
  const footprint = { ...footprintOfText(item, analyzer.functions, node.isSpark), parameters: NO_FOOTPRINT.parameters };
  if (!node.isSpark) {
    if (item === written) return { kind: "fragment", ...verbatim, footprint };
    const [sql = ""] = await analyzer.print([selectTree(item)]);
    return { kind: "fragment", ...atMarkers(sql, operands), footprint };
  }
  const sql = await printSparkQuery(await withSparkClauses(selectTree(item), analyzer.functions), analyzer);
  const fragment = { kind: "fragment", ...atMarkers(sql, operands.map(inBrackets)), footprint } as const;
  checkRepeatedLists(item, builder.action.analyzer.functions);
  return fragment;
}

/** Returns undefined if text in DuckDB's SQL is no expression with the markers. Its real operands then decide. */
async function parseExpression(node: TextNode, text: string, analyzer: Analyzer): Promise<ExpressionTree | undefined> {
  const known = nodeToParsed.get(node);
  try {
    const tree = known?.text === text ? known.tree : await analyzer.parse(text);
    nodeToParsed.set(node, { text, tree });
    const [item, another] = isSelect(tree) && tree.from_table.type === "EMPTY" ? tree.select_list : [];
    if (item?.alias === ALIAS && another === undefined) return item;
    throw new VolleyError("SQL_PARSE", "the text must be one expression");
  } catch (error) {
    if (node.isSpark || !VolleyError.is(error, "SQL_PARSE")) throw error;
    return undefined;
  }
}

/** Gives qualified columns their ids. It returns the same tree if nothing changes. */
export function withColumns<Tree extends object>(tree: Tree, scope: Pick<Names, "findPath">): Tree {
  const nodes = findAll(tree, isExpression);
  const declared = nodes.flatMap(({ lhs }) => findAll(lhs, isExpression));
  const variables = new Set(declared.map(({ column_names }) => column_names?.join().toLowerCase()));
  const replacements = new Map<object, object>();
  for (const node of nodes) {
    const { column_names: path = [] } = node;
    const [first] = path;
    if (first === undefined || first.startsWith(OPERAND) || variables.has(first.toLowerCase())) continue;
    const found = scope.findPath(path);
    if (found !== undefined) replacements.set(node, { ...node, column_names: found });
  }
  return replacements.size === 0 ? tree : rewrite(tree, (node) => replacements.get(node));
}

/** Cuts the printed SELECT of the expression at its markers. */
function atMarkers(select: string, operands: readonly Bound[]): Interpolated<Bound> {
  const sql = select.slice("SELECT ".length, -` AS ${ALIAS}`.length);
  const parts: string[] = [];
  const used: Bound[] = [];
  let start = 0;
  for (const { 0: marker, 1: number, index } of withoutQuotedText(sql).matchAll(MARKER)) {
    parts.push(sql.slice(start, index));
    used.push(operands[Number(number)] as Bound);
    start = index + marker.length;
  }
  return { parts: [...parts, sql.slice(start)], operands: used };
}

/** DuckDB's printer drops the brackets around a marker. */
function inBrackets(operand: Bound): Bound {
  return "operands" in operand ? template([operand], (sql) => `(${sql})`) : operand;
}

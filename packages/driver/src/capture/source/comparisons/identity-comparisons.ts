/** Finds where code compares values by identity: equality operators, `Object.is`, `switch` and searches of collections. */

import { nameOf } from "@volley/engine/analysis/member-names.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, CallExpression } from "acorn";
import type { SyntaxTree } from "../syntax-tree.js";
import { OperandOrigins, type Origin } from "./operand-origins.js";
import { ANY_KEY, ANY_VALUE, type Path } from "./value-paths.js";

interface Operands {
  readonly node: AnyNode;
  readonly first: AnyNode;
  /** A `switch` has several. */
  readonly others: readonly AnyNode[];
  /** If `first` is a collection that is searched, the path to its entries. */
  readonly entries?: Path;
}

export interface Comparison extends Operands {
  /** Where the values on the two sides come from. */
  readonly origins: readonly [readonly Origin[], readonly Origin[]];
}

const PRIMITIVE_EXPRESSION = /^(?:Literal|TemplateLiteral|UnaryExpression|BinaryExpression|UpdateExpression)$/;
const TEXT_LENGTH_MAX = 80;
/** Compilers put such a name before an import. */
const MODULE_PREFIX = /\b(?:__vite_ssr_import_\d+__|import_\w+)\./g;

/** Returns the comparisons below `roots` whose operands may be objects. An outer one comes before those that it contains. */
export function identityComparisons(tree: SyntaxTree, roots: readonly AnyNode[] = [tree.root]): Comparison[] {
  const found = roots
    .flatMap((root) => [...nodesOf(root)])
    .flatMap((node) => operandsOf(node) ?? [])
    .filter(({ first, others }) => mayBeObject(first) && others.some(mayBeObject));
  if (found.length === 0) return [];
  const origins = new OperandOrigins(tree);
  return found.map((each) => ({
    ...each,
    origins: [origins.of(each.first, each.entries), each.others.flatMap((other) => origins.of(other))],
  }));
}

/** Returns a comparison as a message quotes it. `base` is the offset of `source` in the text that was parsed. */
export function textOf({ node, first }: Comparison, source: string, base = 0): string {
  const slice = ({ start, end }: AnyNode) => source.slice(start - base, end - base);
  const text = node.type === "SwitchStatement" ? `switch (${slice(first)})` : slice(node);
  return text.replace(MODULE_PREFIX, "").replace(/\s+/g, " ").slice(0, TEXT_LENGTH_MAX);
}

function operandsOf(node: AnyNode): Operands | undefined {
  if (node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator))
    return { node, first: node.left, others: [node.right] };
  if (node.type === "SwitchStatement")
    return { node, first: node.discriminant, others: node.cases.flatMap(({ test }) => test ?? []) };
  return node.type === "CallExpression" ? operandsOfCall(node) : undefined;
}

function operandsOfCall(node: CallExpression): Operands | undefined {
  const { callee } = node;
  const [value, other] = node.arguments;
  if (callee.type !== "MemberExpression" || value === undefined) return undefined;
  const method = nameOf(callee);
  if (nameOf(callee.object) === "Object" && method === "is") return other && { node, first: value, others: [other] };
  const search = { node, first: callee.object, others: [value] };
  if (/^(?:includes|indexOf|lastIndexOf)$/.test(method)) return { ...search, entries: [ANY_VALUE] };
  return /^(?:has|get|delete)$/.test(method) ? { ...search, entries: [ANY_KEY] } : undefined;
}

function mayBeObject(node: AnyNode): boolean {
  if (node.type === "Super" || node.type === "SpreadElement") return false;
  return !PRIMITIVE_EXPRESSION.test(node.type) && nameOf(node) !== "undefined";
}

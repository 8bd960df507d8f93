/**
 * Detects variables and buffers that a function overwrites before it reads them. What an earlier call has left there cannot
 * change its result, and an executor cannot see that from the values.
 */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { childrenOf, nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";

/** Methods that discard what their receiver holds. */
const RESETTING_METHOD = /^(?:clear|fill|reset|seed|setSeed|reseed)$/;
/** Methods of typed arrays, DataViews and Buffers that store a value. */
const STORING_METHOD = /^(?:set|write)/;
const BRANCHING_TYPES = new Set(["IfStatement", "ConditionalExpression", "LogicalExpression", "SwitchCase"]);

interface OtherUses {
  /** Other functions use the variable too. */
  readonly isShared?: boolean;
  /** Another variable is a view of the same bytes. */
  readonly isAliased?: boolean;
}

export function isOverwritten(
  { free, parsed }: FunctionAnalysis,
  name: string,
  value: unknown,
  { isShared = false, isAliased = false }: OtherUses = {},
): boolean {
  const [first, ...later] = [...(free?.names.get(name) ?? [])].sort((a, b) => a.start - b.start);
  if (parsed === undefined || first === undefined) return false;
  const contains = (node: AnyNode, use: NameUse) =>
    node.start <= parsed.base + use.start && parsed.base + use.end <= node.end;
  const path: AnyNode[] = [parsed.node];
  for (const node of path)
    path.push(
      ...childrenOf(node)
        .filter((child) => contains(child, first))
        .slice(0, 1),
    );
  const write = path.findLast(({ type }) => type === "AssignmentExpression" || type === "CallExpression");
  if (write === undefined || !overwrites(write, first, value, contains)) return false;
  // `state = next(state)` reads first, and after `if (x) last = x` the variable may still hold an earlier value.
  const branch = path[path.findLastIndex(({ type }) => BRANCHING_TYPES.has(type)) + 1] as AnyNode;
  const isRead = ({ access, memberWritten }: NameUse) => access !== "write" && memberWritten !== true;
  const isReadElsewhere = isAliased || isBitCast(value);
  const isReadAfter = later.some(isRead) || isReadElsewhere || (isShared && callsOnlyAfter(write, branch));
  return isReadAfter && later.every((use) => contains(branch, use) && !contains(write, use));
}

function overwrites(
  write: AnyNode,
  use: NameUse,
  value: unknown,
  contains: (node: AnyNode, use: NameUse) => boolean,
): boolean {
  if (write.type === "AssignmentExpression") {
    if (write.operator !== "=" || !contains(write.left, use)) return false;
    // `table[key] = x` adds to what earlier calls have stored.
    return use.access === "write" || (use.memberWritten === true && (use.member !== undefined || hasFixedSize(value)));
  }
  if (use.memberCalled === true) {
    const method = String(use.member);
    return RESETTING_METHOD.test(method) || (ArrayBuffer.isView(value) && STORING_METHOD.test(method));
  }
  // Libraries for vectors take the array for the result as an argument. The state of a generator has integers.
  return use.member === undefined && (value instanceof Float32Array || value instanceof Float64Array);
}

/** An entry point resets a variable, such as the position of a parser, and then calls the helpers that use it. */
function callsOnlyAfter(write: AnyNode, scope: AnyNode): boolean {
  const calls = [...nodesOf(scope)].filter((node) => node.type === "CallExpression" && node !== write);
  return calls.length > 0 && calls.every(({ start }) => start >= write.end);
}

function hasFixedSize(value: unknown): boolean {
  return ArrayBuffer.isView(value) || (Array.isArray(value) && value.length > 0);
}

/** One float is written in order to read its bits through another view. */
function isBitCast(value: unknown): boolean {
  return (value instanceof Float32Array || value instanceof Float64Array) && value.length === 1;
}

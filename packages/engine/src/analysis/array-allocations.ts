/** Finds the expressions that may allocate a typed array, and rewrites them to take it from an `ArrayPool`. */

import type { AnyNode, CallExpression, NewExpression } from "acorn";
import { HEAP_ARRAY_BYTES_MAX, POOL_NAMES, POOLED_TYPES } from "../lib/memory/pooled-arrays.js";
import { analyzeFunction } from "./function-analysis.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { staticKeyOf } from "./function-tree.js";

interface Allocation {
  readonly node: CallExpression | NewExpression;
  /** `new T(x)`, `T.from(x, f?)`, `x.map(f)` or `x.slice()`. The last two allocate a typed array if `x` is one. */
  readonly kind: "create" | "from" | "map" | "slice";
  /** `T` or `x`. */
  readonly subject: AnyNode;
}

/** The callback of `map` is duplicated, so deeply nested calls could make the source very long. */
const ALLOCATIONS_MAX = 12;

/**
 * `map` of a typed array. Each call gets its own copy of the loop, because V8 does not inline the callbacks of a loop
 * that has seen several. It is one line, which keeps the line numbers of the function.
 */
const MAP_LOOP =
  `((a, f) => { if (typeof f !== "function") return a.map(f); const b = ${POOL_NAMES.pool}.takeLike(a); ` +
  "for (let i = 0; i < b.length; i++) b[i] = f(a[i], i, a); return b; })";

/**
 * `map` of a plain array. V8's own allocates an array of integers, and calls the runtime to convert it at the first
 * double. An allocation in the loop's own code remembers the kind of its elements.
 */
const PLAIN_MAP_LOOP =
  `((a, f) => { if (typeof f !== "function") return a.map(f); const n = a.length, b = new ${POOL_NAMES.pool}.Array(n); ` +
  "for (let i = 0; i < n; i++) if (i in a) b[i] = f(a[i], i, a); return b; })";

/** Returns these functions and all the functions that they capture. */
export function functionsIn(values: readonly ValueInfo[]): FunctionInfo[] {
  const functions = new Set(values.filter((value) => value.kind === "function"));
  for (const info of functions) {
    for (const node of info.tree?.nodes ?? []) {
      const captured = info.resolve(node);
      if (captured?.kind === "function") functions.add(captured);
    }
  }
  return [...functions];
}

/**
 * Whether a function, or one that it calls, constructs a typed array that may be too large for V8's heap. In a pipeline
 * that has a pool, only the arrays that do not come from it count.
 */
export function constructsTypedArrays(value: ValueInfo, hasPool: boolean): boolean {
  return functionsIn([value]).some((info) =>
    allocationsOf(info).some(
      (allocation) => (allocation.kind === "create" || allocation.kind === "from") && !(hasPool && canPool(allocation)),
    ),
  );
}

/**
 * Returns the function's source with its typed arrays taken from the pool, or with the `map` of plain arrays as a loop.
 * Returns undefined if there is nothing to rewrite.
 */
export function pooledSource(info: FunctionInfo, arrays: "typed" | "plain"): string | undefined {
  const { source } = info;
  const allocations = allocationsOf(info)
    .filter((allocation) => canPool(allocation) && (arrays === "typed" || allocation.kind === "map"))
    .sort((a, b) => a.node.start - b.node.start || b.node.end - a.node.end);
  const { pool, receiver } = POOL_NAMES;
  if (allocations.length === 0 || allocations.length > ALLOCATIONS_MAX || source.includes(pool)) return undefined;
  const { base } = analyzeFunction(source).parsed!;
  const print = ({ start, end }: { start: number; end: number }): string => {
    let text = "";
    let at = start;
    for (const allocation of allocations) {
      if (allocation.node.start < at || allocation.node.end > end) continue;
      // The replacement starts with a space and a name, so it cannot continue the preceding token or statement.
      text += `${source.slice(at - base, allocation.node.start - base)} ${replacementOf(allocation)}`;
      at = allocation.node.end;
    }
    return text + source.slice(at - base, end - base);
  };
  const replacementOf = ({ node, kind, subject }: Allocation): string => {
    const args = node.arguments.map((arg) => `(${print(arg)})`);
    if (kind === "create" || kind === "from") return `${pool}.${kind}(${print(subject)}, ${args})`;
    // Other receivers keep a call site of their own, which V8 inlines.
    const typed = kind === "map" ? MAP_LOOP : `${pool}.slice`;
    const [test, fast] = arrays === "typed" ? ["handles", typed] : ["isPlainArray", PLAIN_MAP_LOOP];
    const choice = `${fast}(${[receiver, ...args]}) : ${receiver}.${kind}(${args})`;
    return `${pool}.same(${pool}.${test}(${receiver} = (${print(subject)})) ? ${choice})`;
  };
  return print({ start: base, end: base + source.length });
}

/** The pool has no `from` that takes a callback. */
function canPool({ node }: Allocation): boolean {
  return node.arguments.length <= 1;
}

function allocationsOf(info: FunctionInfo): Allocation[] {
  return info.tree?.nodes.flatMap((node) => allocationOf(node, info) ?? []) ?? [];
}

function allocationOf(node: AnyNode, info: FunctionInfo): Allocation | undefined {
  if (node.type !== "NewExpression" && node.type !== "CallExpression") return undefined;
  const { callee, arguments: args } = node;
  if (args[0]?.type === "SpreadElement" || isOptional(node)) return undefined;
  const typeOf = (name: AnyNode) => POOLED_TYPES.find((type) => type.name === info.globalPath(name));
  if (node.type === "NewExpression") {
    const type = typeOf(callee);
    const length = args[0];
    if (type === undefined || length === undefined || args.length > 1) return undefined;
    const isSmall = length.type === "Literal" && Number(length.value) * type.BYTES_PER_ELEMENT <= HEAP_ARRAY_BYTES_MAX;
    return isSmall ? undefined : { node, kind: "create", subject: callee };
  }
  if (callee.type !== "MemberExpression" || callee.object.type === "Super") return undefined;
  const kind = staticKeyOf(callee);
  const subject = callee.object;
  if (kind === "from") return typeOf(subject) && args.length > 0 ? { node, kind, subject } : undefined;
  if ((info.resolve(callee) ?? info.globalPath(callee)) !== undefined) return undefined;
  return (kind === "map" && args.length === 1) || (kind === "slice" && args.length === 0)
    ? { node, kind, subject }
    : undefined;
}

/** Whether an earlier `?.` may skip the expression. */
function isOptional(node: AnyNode): boolean {
  if (node.type === "CallExpression") return node.optional || isOptional(node.callee);
  return node.type === "MemberExpression" && (node.optional || isOptional(node.object));
}

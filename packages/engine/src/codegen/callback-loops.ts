/**
 * `x.reduce((sum, v, i) => sum + v * w[i], 0)` becomes `$loops0(x).reduce(...)`, and `Array.from({ length }, f)` becomes `$loops0(Array).from(...)`: see
 * `lib/vector-loops.ts`. Only where the callback looks like one of numbers, so that other texts stay as they read.
 */

import { type AnyNode, childrenOf, type FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { nodesOf } from "./param-pattern.js";
import { type Cut, replacing } from "./text-cut.js";
import { isIdentifier, isNamed, isTypedArrayName, methodOf } from "./vector-places.js";

/** What the changed text needs around it. */
export const LOOPS = "$loops0";

/** How many arguments a method is given, and where its callback takes the element. */
const METHODS = new Map([
  ["map", { args: 1, element: 0 }],
  ["forEach", { args: 1, element: 0 }],
  ["reduce", { args: 2, element: 1 }],
]);
const ARITHMETIC = /^(?:[-+*/]|\*\*)=?$/;

export interface CallbackLoop {
  readonly start: number;
  readonly end: number;
  /** Of the dot before the method's name. */
  readonly dot: number;
  readonly callback: AnyNode;
}

/** Those below `root` that no edit is in the way of, in the order of the text, outer ones first. `written` gives the text without edits. */
export function callbackLoops(root: AnyNode, written: Cut, edits: readonly Edit[]): readonly CallbackLoop[] {
  const found: CallbackLoop[] = [];
  const pending: (readonly [node: AnyNode, isChained: boolean])[] = [[root, false]];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const [node, isChained] = next;
    if (node.type === "ChainExpression") continue;
    const loop = node.type === "CallExpression" ? loopOf(node, written) : undefined;
    if (loop !== undefined && !edits.some((edit) => crosses(edit, loop, isChained))) found.push(loop);
    for (const child of childrenOf(node)) pending.push([child, node.type === "MemberExpression"]);
  }
  return found.sort((a, b) => a.start - b.start || b.end - a.end);
}

/** What is put in before the first call of a chain may belong to a later one. */
function crosses({ start, end }: Edit, loop: CallbackLoop, isChained: boolean): boolean {
  if (start === end) return isChained && start === loop.start;
  return (start <= loop.dot && end > loop.dot) || (start < loop.start && end > loop.start);
}

function loopOf(call: AnyNode, written: Cut): CallbackLoop | undefined {
  const method = methodOf(call);
  const args = call["arguments"] as readonly AnyNode[];
  if (method === undefined || args.some(({ type }) => type === "SpreadElement")) return undefined;
  const callback = method.name === "from" ? makingCallback(method.object, args) : numbersCallback(method.name, args);
  const callee = call["callee"] as AnyNode;
  const between = written(method.object.end, (callee["property"] as AnyNode).start);
  if (callback === undefined || callee.start !== call.start || !/^[\s)]*\.\s*$/.test(between)) return undefined;
  return { start: call.start, end: call.end, dot: method.object.end + between.indexOf("."), callback };
}

function makingCallback(made: AnyNode, args: readonly AnyNode[]): AnyNode | undefined {
  if (!isIdentifier(made) || args.length !== 2) return undefined;
  const isOfLength = made.name === "Array" && args[0]?.type === "ObjectExpression";
  return isOfLength || isTypedArrayName(made.name) ? args[1] : undefined;
}

/** An arrow that calculates with its element, or does not look at it. */
function numbersCallback(name: string, args: readonly AnyNode[]): AnyNode | undefined {
  const [arrow, method] = [args[0] as FunctionNode | undefined, METHODS.get(name)];
  if (arrow?.type !== "ArrowFunctionExpression" || method?.args !== args.length) return undefined;
  const element = arrow.params[method.element];
  if (!isIdentifier(element)) return undefined;
  const [nodes, isElement] = [[...nodesOf(arrow.body)], isNamed(element.name)];
  const calculates = nodes.some((node) => isCalculation(node) && childrenOf(node).some(isElement));
  return calculates || !nodes.some(isElement) ? arrow : undefined;
}

function isCalculation(node: AnyNode): boolean {
  if (node.type === "CallExpression") return methodOf(node)?.object["name"] === "Math";
  return ARITHMETIC.test(String(node["operator"]));
}

/** The same text with these calls changed, where the whole of one is asked for. The space is for `return[1].map(...)`. */
export function withCallbackLoops(loops: readonly CallbackLoop[], cut: Cut): Cut {
  const changed: Cut = replacing(
    cut,
    loops,
    ({ start, dot, end }) => ` ${LOOPS}(${changed(start, dot)})${changed(dot, end)}`,
  );
  return changed;
}

/**
 * Calls of functions that a text takes from outside, by what they are given: `isGood(row)`, `rules.accepts(row)`. Capture knows these functions, and says
 * what they read of it (`rememberHelper`), so that no more has to be made for them.
 */

import type { FunctionAnalysis } from "../closure/facts.js";
import { literalKey } from "../closure/name-analysis.js";
import type { AnyNode, FunctionNode, IdentifierNode } from "../closure/syntax.js";
import type { Path } from "./column-reads.js";
import { keptByText } from "./kept-by-text.js";
import { nodesOf } from "./param-pattern.js";

/** An argument of a call. */
export interface HelperCall {
  /** The way to the function: a free name, and the member of it that is called. */
  readonly helper: readonly [name: string, member?: string];
  readonly param: number;
}

export type HelperCalls = ReadonlyMap<AnyNode, HelperCall>;

const known = new WeakMap<FunctionAnalysis, HelperCalls>();

/** By the argument's expression. */
export function helperCalls(analysis: FunctionAnalysis): HelperCalls {
  const found = known.get(analysis) ?? callsIn(analysis);
  known.set(analysis, found);
  return found;
}

/** Whether a name, where it stands, is one from outside. */
export function freeIn({ parsed, free }: FunctionAnalysis): (node: IdentifierNode) => boolean {
  return ({ name, start }) => free?.names.get(name)?.some((use) => use.start === start - (parsed?.base ?? 0)) === true;
}

function callsIn(analysis: FunctionAnalysis): HelperCalls {
  const [{ parsed }, isFree] = [analysis, freeIn(analysis)];
  const calls = new Map<AnyNode, HelperCall>();
  if (parsed === undefined) return calls;
  for (const node of nodesOf((parsed.node as FunctionNode).body)) {
    if (node.type !== "CallExpression") continue;
    const args = node["arguments"] as readonly AnyNode[];
    const helper = args.some(({ type }) => type === "SpreadElement")
      ? undefined
      : helperOf(node["callee"] as AnyNode, isFree);
    if (helper === undefined) continue;
    for (const [param, arg] of args.entries())
      if (arg.type === "Identifier" || arg.type === "MemberExpression") calls.set(arg, { helper, param });
  }
  return calls;
}

/** `dot`, or `math.dot` for a member: the name by which a task finds the function that is called. */
export function helperName(callee: AnyNode, isFree: (name: IdentifierNode) => boolean): string | undefined {
  const [name, member] = helperOf(callee, isFree) ?? [];
  if (member === undefined) return name;
  return /^\w+$/.test(member) && callee["optional"] !== true ? `${name}.${member}` : undefined;
}

function helperOf(callee: AnyNode, isFree: (name: IdentifierNode) => boolean): HelperCall["helper"] | undefined {
  if (callee.type === "Identifier")
    return isFree(callee as IdentifierNode) ? [(callee as IdentifierNode).name] : undefined;
  // `(0, rules.isGood)(row)`, as compilers write it.
  const [first, second, third] = callee.type === "SequenceExpression" ? (callee["expressions"] as AnyNode[]) : [];
  if (first?.type === "Literal" && third === undefined) return helperOf(second as AnyNode, isFree);
  const object = callee["object"] as AnyNode;
  if (callee.type !== "MemberExpression" || object.type !== "Identifier" || !isFree(object as IdentifierNode))
    return undefined;
  const property = callee["property"] as AnyNode;
  const member = callee["computed"] === true ? literalKey(property) : (property as IdentifierNode).name;
  return typeof member === "string" ? [(object as IdentifierNode).name, member] : undefined;
}

const helpersByFunction = new WeakMap<Function, Map<string, readonly Path[] | undefined>>();

/** Says what the helper reads that the user function `f` calls so: the ways to it, or undefined where that may be all. */
export function rememberHelper(f: Function, call: HelperCall, reads: readonly Path[] | undefined): void {
  const helpers = helpersByFunction.get(f) ?? new Map<string, readonly Path[] | undefined>();
  const key = JSON.stringify(call);
  // A variable may hold another function in the next job, while this one is being planned: both get what either reads.
  const before = helpers.get(key);
  const isAll = reads === undefined || (helpers.has(key) && before === undefined);
  const all = new Map([...(before ?? []), ...(reads ?? [])].map((path) => [JSON.stringify(path), path]));
  helpers.set(key, isAll ? undefined : [...all.values()]);
  helpersByFunction.set(f, helpers);
}

export function helperReads(f: Function, call: HelperCall): readonly Path[] | undefined {
  return helpersByFunction.get(f)?.get(JSON.stringify(call));
}

const makersByFunction = new WeakMap<Function, readonly string[]>();

/** Says under which names `f` calls helpers that make the vector which they give. A task asks again: where it is no longer so, only time is lost. */
export function rememberMakers(f: Function, names: readonly string[]): void {
  makersByFunction.set(f, names);
}

/** As `keptByText`, for what depends on these too. */
export function keptByMakers<T>(
  analyze: (text: string, makers: readonly string[]) => T | undefined,
): (f: unknown) => T | undefined {
  const variantsOf = keptByText((text) => ({ text, byMakers: new Map<string, T | undefined>() }));
  return (f) => {
    const { text = "", byMakers } = variantsOf(f) ?? {};
    const makers = makersOf(f as Function);
    if (byMakers?.has(makers.join()) === false) byMakers.set(makers.join(), analyze(text, makers));
    return byMakers?.get(makers.join());
  };
}

function makersOf(f: Function): readonly string[] {
  return makersByFunction.get(f) ?? [];
}

/** All that has been said of the helpers of `f`. */
export function helpersText(f: Function): string {
  const helpers = helpersByFunction.get(f);
  return (helpers === undefined ? "" : JSON.stringify([...helpers])) + makersOf(f).join();
}

/**
 * Static analysis of a function's source, cached per source text. Closure capture uses it to find free variables, and
 * the stage compiler to learn how a function behaves.
 */

import type { AnyNode } from "acorn";
import { BoundedMap } from "../lib/bounded-map.js";
import { MUTATORS } from "../lib/values/mutators.js";
import { findFreeVariables } from "./free-variables.js";
import { keyOf } from "./member-names.js";
import type { FreeVariables, NameUse } from "./name-use.js";
import type { ParsedFunction } from "./parse-function.js";
import { parseFunctionSource } from "./parse-function.js";
import type { FunctionNode } from "./syntax.js";
import { childrenOf, identifierName, isClassNode } from "./syntax.js";

export interface FunctionInfo {
  /** `native` has no source (built-ins, bound functions). `unknown` means that the source could not be parsed. */
  readonly kind: "function" | "arrow" | "class" | "method" | "get" | "set" | "native" | "unknown";
  readonly isAsync: boolean;
  readonly isGenerator: boolean;
  /** The name of each simple parameter, and undefined for patterns, defaults and rest parameters. */
  readonly params: readonly (string | undefined)[];
  /** Sorted. */
  readonly freeNames: readonly string[];
  /** Free names that are assigned to: `count += x`. */
  readonly assignedNames: readonly string[];
  /** Free variables whose object is mutated: `seen[x] = 1`, `list.push(x)`, `delete cache.x`. */
  readonly mutatedNames: readonly string[];
  readonly usesThis: boolean;
  /** The members of `this` that are accessed (`this.a`). Undefined if `this` is used in any other way. */
  readonly thisMembers?: readonly string[] | undefined;
  readonly usesArguments: boolean;
  readonly usesNewTarget: boolean;
  readonly usesSuper: boolean;
  readonly usesEval: boolean;
  /** For an arrow function `x => expression`, the span of the expression in the source. */
  readonly expression?: { readonly start: number; readonly end: number } | undefined;
}

/** The function info, plus the data that capture needs to rewrite the source. */
export interface FunctionAnalysis {
  readonly info: FunctionInfo;
  readonly parsed: ParsedFunction | undefined;
  readonly free: FreeVariables | undefined;
}

/** Limits the cache, because a program that generates functions can have any number of sources. */
const ANALYSES_MAX = 20_000;
const analyses = new BoundedMap<string, FunctionAnalysis>(ANALYSES_MAX);

/**
 * Analyzes a function's source (`Function.prototype.toString`). Never throws: an unparsable source has kind `unknown`.
 */
export function functionInfo(text: string): FunctionInfo {
  return analyzeFunction(text).info;
}

export function analyzeFunction(text: string): FunctionAnalysis {
  return analyses.get(text) ?? cacheAnalysis(text, analyze(text));
}

/**
 * Redoes the analysis for sloppy mode, where a function declared in a block is visible throughout the enclosing
 * function.
 */
export function inSloppyCode(text: string, analysis: FunctionAnalysis): FunctionAnalysis {
  const { parsed, free } = analysis;
  if (parsed === undefined || free === undefined || free.blockFunctions.size === 0) return analysis;
  const key = `sloppy ${text}`;
  const cached = analyses.get(key);
  if (cached !== undefined) return cached;
  const seen = findFreeVariables(parsed, true);
  return cacheAnalysis(key, { info: Object.freeze(describe(parsed, seen)), parsed, free: seen });
}

function cacheAnalysis(key: string, analysis: FunctionAnalysis): FunctionAnalysis {
  analyses.set(key, analysis);
  return analysis;
}

function analyze(text: string): FunctionAnalysis {
  if (text.endsWith("{ [native code] }")) return { info: opaque("native"), parsed: undefined, free: undefined };
  const parsed = parseFunctionSource(text);
  if (parsed === undefined) return { info: opaque("unknown"), parsed: undefined, free: undefined };
  const free = findFreeVariables(parsed);
  return { info: Object.freeze(describe(parsed, free)), parsed, free };
}

function opaque(kind: "native" | "unknown"): FunctionInfo {
  return Object.freeze({
    kind,
    isAsync: false,
    isGenerator: false,
    params: [],
    freeNames: [],
    assignedNames: [],
    mutatedNames: [],
    usesThis: true,
    usesArguments: true,
    usesNewTarget: true,
    usesSuper: false,
    usesEval: false,
  });
}

function describe(parsed: ParsedFunction, free: FreeVariables): FunctionInfo {
  const isClass = isClassNode(parsed.node);
  const node = parsed.node as FunctionNode;
  const own = isClass ? NO_USES : ownUses(node);
  const names = [...free.names.keys()].sort();
  const isExpression = parsed.kind === "arrow" && node.expression;
  return {
    kind: parsed.kind,
    isAsync: !isClass && node.async,
    isGenerator: !isClass && node.generator,
    params: isClass ? [] : node.params.map(identifierName),
    freeNames: names,
    assignedNames: names.filter((name) => free.names.get(name)?.some((use) => use.access !== "read")),
    mutatedNames: names.filter((name) => free.names.get(name)?.some(isMutation)),
    usesThis: own.usesThis || free.thisUses.length > 0,
    thisMembers: own.thisMembers,
    usesArguments: own.usesArguments || free.argumentsUses.length > 0,
    usesNewTarget: own.usesNewTarget || free.newTargetUses.length > 0,
    usesSuper: free.superUses.length > 0,
    usesEval: free.usesEval,
    expression: isExpression ? { start: node.body.start - parsed.base, end: node.body.end - parsed.base } : undefined,
  };
}

/** Method calls are judged by name only, because their implementation is not known here. */
export function isMutation(use: NameUse): boolean {
  return use.memberWritten === true || (use.memberCalled === true && MUTATORS.has(String(use.member)));
}

interface OwnUses {
  readonly usesThis: boolean;
  readonly usesArguments: boolean;
  readonly usesNewTarget: boolean;
  readonly thisMembers: readonly string[] | undefined;
}

const NO_USES: OwnUses = { usesThis: false, usesArguments: false, usesNewTarget: false, thisMembers: undefined };

/** Finds uses of the function's own `this`, `arguments` and `new.target`, including those in nested arrow functions. */
function ownUses(root: FunctionNode): OwnUses {
  const found = { usesThis: false, usesArguments: false, usesNewTarget: false };
  const members = new Set<string>();
  let escapes = false;
  const pending: AnyNode[] = [...root.params, root.body];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    const member = memberOfThis(node);
    if (member !== undefined) {
      found.usesThis = true;
      members.add(member);
      continue;
    }
    if (node.type === "ThisExpression" || node.type === "Super") {
      found.usesThis = true;
      escapes = true;
    }
    if (identifierName(node) === "arguments") found.usesArguments = true;
    if (node.type === "MetaProperty") found.usesNewTarget = true;
    if (node.type === "FunctionExpression" || node.type === "FunctionDeclaration" || isClassNode(node)) continue;
    pending.push(...childrenOf(node));
  }
  return { ...found, thisMembers: escapes ? undefined : [...members] };
}

function memberOfThis(node: AnyNode): string | undefined {
  const isMember = node.type === "MemberExpression" && !node.computed && node.object.type === "ThisExpression";
  return isMember ? String(keyOf(node)) : undefined;
}

/**
 * Finds counters and seeded generators that belong to a slot: those of a package, of `vc.setup` and of `vc.resource`. Every
 * slot has the same sequence, so ids and random rows repeat. No task has a copy of that state to watch, so this reads the source.
 */

import { types } from "node:util";
import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { calleeOf, nameOf } from "@volley/engine/analysis/member-names.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { childrenOf, identifierName, isFunctionNode } from "@volley/engine/analysis/syntax.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { Resource } from "@volley/engine/runtime/slot/resource.js";
import type { AnyNode } from "acorn";
import { findVariable } from "../functions/bindings.js";
import type { CaptureRun } from "../graph/capture-run.js";
import { type FunctionCapture, isOfProgram } from "../graph/function-capture.js";
import type { GraphNode } from "../graph/graph.js";
import { isModuleValue, readMember } from "../modules/module-values.js";
import type { CaptureWarning } from "./capture-warnings.js";

/** A longer function numbers something of its own, such as its requests. */
const COUNTER_LENGTH_MAX = 200;
const SEEDS_ITS_RECEIVER = /^(seed|setSeed)$/;
const CREATES_GENERATOR = /^(seedrandom|alea|chance|mersennetwister|mulberry32|randomlcg|xoroshiro128plus)$/i;
/** The value of such an expression contains those of its parts. */
const KEEPS_ITS_PARTS = new Set(["ObjectExpression", "Property", "ArrayExpression", "TemplateLiteral"]);
const FORMATS_NUMBER = /^(String|BigInt|toString|padStart)$/;

export function repeatedSequences(run: CaptureRun, nodes: readonly GraphNode[]): CaptureWarning[] {
  const warnings: CaptureWarning[] = [];
  for (const node of nodes) {
    const { fn } = node;
    if (fn === undefined || !isOfProgram(fn)) continue;
    const warn = (variable: string, problem: string) => {
      const { operator, ...place } = run.options.describe(rootIndexOf(node));
      warnings.push({ code: "SEQUENCE_REPEATED", variable, place, message: `${operator} ${problem}` });
    };
    if (!runsOncePerSlot(node, run.options)) {
      for (const name of countersOf(fn, run))
        warn(
          name,
          `calls \`${name}\`, whose counter is separate in each slot, so its values repeat. Use zipWithIndex, zipWithUniqueId or crypto.randomUUID()`,
        );
    } else if (fn.analysis.parsed !== undefined && seedsGenerator(fn.analysis.parsed.node)) {
      warn(
        "seed",
        "gives a generator the same seed in every slot, so its numbers repeat. Seed it inside the function that draws from it instead, with the id or the index of the row",
      );
    }
  }
  return warnings;
}

function rootIndexOf(node: GraphNode): number {
  let root = node;
  while (root.from !== undefined) root = root.from;
  return root.step.kind === "root" ? root.step.index : 0;
}

function runsOncePerSlot({ step, from }: GraphNode, options: CaptureOptions): boolean {
  if (step.kind === "root") return options.isSetup === true;
  return !types.isProxy(from?.value) && from?.value instanceof Resource;
}

/** Returns the names of the counters that a function uses, apart from those that tasks copy and watch. */
function countersOf(fn: FunctionCapture, { graph }: CaptureRun): Set<string> {
  const names = new Set<string>();
  for (const [variable, uses] of fn.analysis.free?.names ?? []) {
    const holder = findVariable(fn, variable)?.value;
    for (const use of uses) {
      const [name, value] = resolve(variable, holder, use);
      if (typeof value !== "function" || (graph.has(value) && graph.node(value).fn !== undefined)) continue;
      if (isCounter(value)) names.add(name);
    }
  }
  return names;
}

/** Follows a chain of members. It calls only the getters of a module. */
function resolve(name: string, value: unknown, use: NameUse | undefined): [name: string, value: unknown] {
  if (use?.member === undefined || Object(value) !== value || types.isProxy(value)) return [name, value];
  const holder = value as object;
  const key = String(use.member);
  const isModule = typeof holder === "object" && isModuleValue(name, holder, undefined);
  const member = isModule ? readMember(holder, key) : Object.getOwnPropertyDescriptor(holder, key);
  return resolve(key, member?.value, use.below);
}

/** Whether a function increments an outer variable, and returns the number. */
function isCounter(fn: Function): boolean {
  const text = Function.prototype.toString.call(fn);
  if (text.length > COUNTER_LENGTH_MAX || !text.includes("++")) return false;
  const { parsed, info } = analyzeFunction(text);
  const isIncrement = (node: AnyNode) =>
    node.type === "UpdateExpression" && info.assignedNames.includes(nameOf(node.argument));
  return parsed !== undefined && returnedParts(parsed.node).some(isIncrement);
}

/** A generator that only fills a table, and is not returned, rightly gives every slot the same table. */
function seedsGenerator(fn: AnyNode): boolean {
  const callsWithConstant = (name: RegExp) => (node: AnyNode) => {
    if (node.type !== "CallExpression" && node.type !== "NewExpression") return false;
    const [seed] = node.arguments;
    const isConstant = seed?.type === "Literal" || (seed?.type === "Identifier" && seed.name !== "threadId");
    return isConstant && name.test(nameOf(calleeOf(node)));
  };
  return (
    ownNodes(fn).some(callsWithConstant(SEEDS_ITS_RECEIVER)) ||
    returnedParts(fn).some(callsWithConstant(CREATES_GENERATOR))
  );
}

/** Returns the expressions whose values are part of a function's result. */
function returnedParts(fn: AnyNode): AnyNode[] {
  const parts = new Set<AnyNode>(isFunctionNode(fn) ? [fn.body] : []);
  const nameToValue = new Map<string | undefined, AnyNode>();
  for (const node of ownNodes(fn)) {
    if (node.type === "ReturnStatement" && node.argument) parts.add(node.argument);
    if (node.type === "VariableDeclarator" && node.init) nameToValue.set(identifierName(node.id), node.init);
  }
  for (const node of parts) {
    if (node.type === "Identifier") parts.add(nameToValue.get(node.name) ?? node);
    for (const part of partsOf(node)) parts.add(part);
  }
  return [...parts];
}

function partsOf(node: AnyNode): AnyNode[] {
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate];
  if (node.type === "BinaryExpression" && node.operator === "+") return childrenOf(node);
  if (node.type === "CallExpression" && FORMATS_NUMBER.test(nameOf(node.callee)))
    return [...node.arguments, ...childrenOf(node.callee)];
  return KEEPS_ITS_PARTS.has(node.type) ? childrenOf(node) : [];
}

/** Returns the nodes of a function, without those of the functions inside it. */
function ownNodes(node: AnyNode): AnyNode[] {
  return childrenOf(node).flatMap((child) => (isFunctionNode(child) ? [] : [child, ...ownNodes(child)]));
}

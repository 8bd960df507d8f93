/** What the functions that users' functions call read of what they are given, told to the stage compiler (`codegen/helper-calls.ts`). */

import { types } from "node:util";
import { calledMembers } from "@volley/engine/codegen/called-members.js";
import { type HelperCall, helperCalls, rememberHelper, rememberMakers } from "@volley/engine/codegen/helper-calls.js";
import { isMovableFunction } from "@volley/engine/codegen/movable-code.js";
import { type Reads, readsOfParam } from "@volley/engine/codegen/param-reads.js";
import { relayCall, rememberRelayed } from "@volley/engine/codegen/relays.js";
import { makesVector } from "@volley/engine/codegen/tuned-text.js";
import type { Binding, FunctionCapture } from "./function-capture.js";
import type { CaptureGraph } from "./graph.js";
import { isReferent } from "./graph.js";
import { isModuleValue, readMember } from "./module-values.js";
import { mayWriteMember } from "./written-members.js";

/** A parameter whose reads are being looked for: a function may call itself. */
type Open = readonly (readonly [helper: Function, param: number])[];

export function rememberHelpers(roots: readonly unknown[], graph: CaptureGraph): void {
  for (const root of roots) {
    const capture = typeof root === "function" ? graph.get(root)?.fn : undefined;
    if (capture === undefined) continue;
    for (const call of helperCalls(capture.analysis).values())
      rememberHelper(capture.fn, call, readsOf(capture, call, graph, []));
    rememberMakers(capture.fn, makersIn(capture, graph));
    const relay = relayCall(capture.fn);
    const relayed = relay === undefined ? undefined : helperOf(capture, relay, graph);
    if (relayed === undefined || relayed === capture.fn) continue;
    rememberRelayed(capture.fn, relayed);
    rememberHelpers([relayed], graph);
  }
}

function makersIn(capture: FunctionCapture, graph: CaptureGraph): string[] {
  return capture.bindings
    .flatMap((binding) => [binding, ...steadyMembers(capture, binding, graph)])
    .flatMap(({ name, value }) => {
      const helper = typeof value === "function" ? graph.get(value)?.fn : undefined;
      return helper !== undefined && makesVector(helper.analysis) ? [name] : [];
    });
}

/** The members among a function's `calledNames`, and the variables of which it wants nothing else. */
export function steadyMemberNames(capture: FunctionCapture, graph: CaptureGraph): readonly string[] {
  return capture.bindings.flatMap((binding) => {
    const names = steadyMembers(capture, binding, graph).map(({ name }) => name);
    const areAllUses = names.length === capture.analysis.free?.names.get(binding.name)?.length;
    return [...new Set(names), ...(areAllUses ? [binding.name] : [])];
  });
}

/** For each call of a member of this variable that might as well be called by itself. */
function steadyMembers(
  from: FunctionCapture,
  { name, value }: Binding,
  graph: CaptureGraph,
): Pick<Binding, "name" | "value">[] {
  if (typeof value !== "object") return [];
  return calledMembers(from.analysis, name).flatMap((member) => {
    const helper = helperOf(from, { helper: [name, member] }, graph);
    const facts = helper && graph.get(helper)?.fn?.analysis.facts;
    return facts !== undefined && isMovableFunction(facts) ? [{ name: `${name}.${member}`, value: helper }] : [];
  });
}

function readsOf(from: FunctionCapture | undefined, call: HelperCall, graph: CaptureGraph, open: Open): Reads {
  const { param } = call;
  const helper = helperOf(from, call, graph);
  if (helper === undefined) return undefined;
  if (open.some(([fn, at]) => fn === helper && at === param)) return [];
  const inside: Open = [...open, [helper, param]];
  return readsOfParam(helper, param, (call) => readsOf(graph.get(helper)?.fn, call, graph, inside));
}

/** The function that is called, if it stays that for as long as a task runs. */
function helperOf(
  from: FunctionCapture | undefined,
  { helper: [name, member] }: Pick<HelperCall, "helper">,
  graph: CaptureGraph,
): Function | undefined {
  const binding = from?.bindings.find((each) => each.name === name);
  if (from === undefined || binding === undefined || binding.isAssigned || binding.isCell) return undefined;
  const helper = member === undefined ? binding.value : methodOf(from, binding, member, graph);
  return typeof helper === "function" ? helper : undefined;
}

/** The same of `name.member(...)`, if it stays that for as long as a task runs. */
function methodOf(from: FunctionCapture, { name, value }: Binding, member: string, graph: CaptureGraph): unknown {
  if (!isReferent(value) || typeof value === "symbol" || types.isProxy(value)) return undefined;
  const isModule = isModuleValue(name, value, from.script);
  if (!(isModule && isReadOnly(value, member)) && mayWriteMember(graph, member)) return undefined;
  if (isModule) return readMember(value, member).value;
  for (let at: object | null = value; at !== null; at = Object.getPrototypeOf(at) as object | null) {
    const found = Object.getOwnPropertyDescriptor(at, member);
    if (found !== undefined) return found.value;
  }
  return undefined;
}

/** As the exports of ES modules are, and those that compilers make of them. */
function isReadOnly(module: object, member: string): boolean {
  if (types.isModuleNamespaceObject(module)) return true;
  const { get, set } = Object.getOwnPropertyDescriptor(module, member) ?? {};
  return get !== undefined && set === undefined;
}

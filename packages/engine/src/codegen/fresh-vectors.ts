/**
 * Vectors that a function makes: `x.map((v) => v * 2)`, `new Float64Array(n)`. One that is only read before the call ends, or that is what the
 * function gives, may be put into an array that serves all rows: the text is changed to ask for it.
 *
 *     x.map((v) => v * scale)     becomes     $map0(x, (v) => v * scale)
 *     new Float64Array(n)         becomes     $scratch0.make(Float64Array, n)
 *     Float64Array.from(x)        becomes     $scratch0.from(Float64Array, x)
 *     scaled(x, 2)                becomes     $lend0scaled(x, 2), where that helper makes what it gives
 */

import type { ParsedFunction } from "../closure/parse-function.js";
import type { AnyNode, FunctionNode } from "../closure/syntax.js";
import type { Edit } from "../closure/text-edit.js";
import { elementsOfLiteral, exitValues, valuesOfLiteral } from "./body-text.js";
import { helperName } from "./helper-calls.js";
import { nodesOf } from "./param-pattern.js";
import { MEMBER_MARK } from "./scratch.js";
import { type Cut, editedCut } from "./text-cut.js";
import { loopedArrow } from "./vector-loop.js";
import type { Need } from "./vector-needs.js";
import { isIdentifier, isNamed, isTypedArrayName, methodOf } from "./vector-places.js";
import { VectorReads } from "./vector-reads.js";

/** A place for vectors. */
export interface ScratchUse {
  /** What must hold for it to be used again. */
  readonly needs: readonly Need[];
  /** How the text asks for it: `$map0`, `$scratch0`, `$lend0scaled`. */
  readonly names: readonly string[];
  /** Loops in place of the text ask for it too. */
  readonly isLooped: boolean;
}

export interface FreshVectors {
  /** In the offsets of the tree. */
  readonly edits: readonly Edit[];
  readonly scratches: readonly ScratchUse[];
  /** Which scratch what an exit gives lies in. */
  readonly exitToScratch: ReadonlyMap<AnyNode, number>;
}

/** An expression that makes a vector, and the constant that it is put into. */
interface Site {
  readonly node: AnyNode;
  readonly name: string | undefined;
  /** What the text asks, with a number behind it, and the name of the helper that is called. */
  readonly place: "$map" | "$scratch" | "$lend";
  readonly helper?: string;
  readonly edits: (scratch: number) => readonly Edit[];
}

/** `makers`: free names of helpers that make the vector which they give. */
export function freshVectors(
  reads: VectorReads,
  node: FunctionNode,
  parsed: ParsedFunction,
  free: readonly string[],
  makers: readonly string[],
): FreshVectors {
  const sites = sitesIn(node.body, editedCut(parsed, []), new Set(free), makers);
  const groups = exitGroups(exitValues(node));
  const exitToScratch = new Map<AnyNode, number>();
  const scratches: ScratchUse[] = [];
  const edits: Edit[] = [];
  // Groups of exits first: what is left is used inside only.
  const left = new Set(sites);
  for (const { exits: group, isHeld } of groups) {
    const made = sitesOfGroup(group, sites);
    if (made === undefined || !made.every((site) => left.has(site))) continue;
    const needs = needsOf(reads, made, new Set(group));
    if (needs === undefined) continue;
    for (const exit of group) exitToScratch.set(exit, scratches.length);
    const called = made.filter(({ node: site }) => isHeld || !group.includes(site) || loopedArrow(site) === undefined);
    for (const site of made) left.delete(site);
    for (const site of called) edits.push(...site.edits(scratches.length));
    scratches.push({ needs, names: namesOf(called, scratches.length), isLooped: called.length < made.length });
  }
  for (const site of left) {
    const needs = needsOf(reads, [site], new Set());
    if (needs === undefined) continue;
    edits.push(...site.edits(scratches.length));
    scratches.push({ needs, names: namesOf([site], scratches.length), isLooped: false });
  }
  return { edits, scratches, exitToScratch };
}

/** Of a helper that gives a vector which it has made, and keeps nothing of it: what has it ask `$scratch0` and `$map0` for that. */
export function lendingEdits(
  parsed: ParsedFunction,
  free: readonly string[],
): { readonly edits: readonly Edit[]; readonly needs: readonly Need[] } | undefined {
  const node = parsed.node as FunctionNode;
  const exits = exitValues(node);
  if (exits.length === 0 || !areAll(exits)) return undefined;
  const made = sitesOfGroup(exits, sitesIn(node.body, editedCut(parsed, []), new Set(free), []));
  const needs = made && needsOf(new VectorReads(node, free), made, new Set(exits));
  if (made === undefined || needs === undefined || needs.some(({ kind }) => kind === "plain")) return undefined;
  return { edits: made.flatMap((site) => site.edits(0)), needs };
}

function namesOf(sites: readonly Site[], scratch: number): readonly string[] {
  return [...new Set(sites.map(({ place, helper = "" }) => place + scratch + helper))];
}

function needsOf(reads: VectorReads, sites: readonly Site[], exits: ReadonlySet<AnyNode>): Need[] | undefined {
  const all: Need[] = [];
  for (const site of sites) {
    const needs = reads.uses((node) => node === site.node, { exits, mayWrite: true })?.needs;
    if (needs === undefined) return undefined;
    all.push(...needs);
  }
  return all;
}

/** The places where one thing is given. */
interface ExitGroup {
  readonly exits: readonly AnyNode[];
  /** It is a property's value: its literal may stay whole, with no room for a loop. */
  readonly isHeld: boolean;
}

/** What all exits give, or one element of the array literals, or one property of the object literals, that all of them give. */
function exitGroups(exits: readonly (AnyNode | undefined)[]): ExitGroup[] {
  const groups: ExitGroup[] = [];
  const visit = (nodes: readonly (AnyNode | undefined)[]): void => {
    const lists = nodes.map(elementsOfLiteral);
    const width = lists[0]?.length;
    if (width !== undefined && lists.every((list) => list?.length === width)) {
      for (let index = 0; index < width; index++) visit(lists.map((list) => list?.[index]));
      return;
    }
    const objects = nodes.map(valuesOfLiteral);
    for (const name of Object.keys(objects[0] ?? {})) {
      const values = objects.map((object) => object?.[name]);
      if (areAll(values)) groups.push({ exits: values, isHeld: true });
    }
    if (areAll(nodes)) groups.push({ exits: nodes, isHeld: false });
  };
  visit(exits);
  return groups;
}

function areAll(nodes: readonly (AnyNode | undefined)[]): nodes is readonly AnyNode[] {
  return nodes.every((node) => node !== undefined);
}

/**
 * All exits of a group give the constant of one site, or each a site of its own: these never live at once. Undefined when one of them gives
 * anything else.
 */
function sitesOfGroup(group: readonly AnyNode[], sites: readonly Site[]): readonly Site[] | undefined {
  const [first] = group;
  if (isIdentifier(first)) {
    const named = sites.filter(({ name }) => name === first.name);
    return named.length === 1 && group.every(isNamed(first.name)) ? named : undefined;
  }
  const made = group.map((exit) => sites.find(({ node }) => node === exit));
  return made.every((site) => site !== undefined) ? made : undefined;
}

function sitesIn(body: AnyNode, text: Cut, free: ReadonlySet<string>, makers: readonly string[]): Site[] {
  const constants = new Map<AnyNode, string>();
  for (const node of nodesOf(body)) {
    if (node.type !== "VariableDeclaration" || node["kind"] !== "const") continue;
    for (const { id, init } of node["declarations"] as readonly { id: AnyNode; init: AnyNode | null }[])
      if (init !== null && isIdentifier(id)) constants.set(init, id.name);
  }
  const sites: Site[] = [];
  for (const node of nodesOf(body)) {
    const name = constants.get(node);
    const mapped = mapEdits(node, text);
    const edits = mapped ?? newEdits(node, text, free) ?? fromEdits(node, text, free);
    if (edits !== undefined) sites.push({ node, name, place: mapped === undefined ? "$scratch" : "$map", edits });
    if (node.type !== "CallExpression") continue;
    const callee = node["callee"] as AnyNode;
    const helper = makers.find((maker) => maker === helperName(callee, () => true))?.replace(".", MEMBER_MARK);
    if (helper === undefined) continue;
    const { start, end } = callee;
    sites.push({
      node,
      name,
      place: "$lend",
      helper,
      edits: (scratch) => [{ start, end, text: `$lend${scratch}${helper}` }],
    });
  }
  return sites;
}

/** `object.map(arrow)`, of an arrow that does not ask for the vector itself. */
function mapEdits(call: AnyNode, text: Cut): Site["edits"] | undefined {
  const args = call.type === "CallExpression" ? (call["arguments"] as readonly AnyNode[]) : [];
  const method = args.length === 1 && call["optional"] !== true ? methodOf(call) : undefined;
  const [arrow] = args;
  if (method?.name !== "map" || arrow?.type !== "ArrowFunctionExpression" || arrow["async"] === true) return undefined;
  const params = arrow["params"] as readonly AnyNode[];
  if (params.length > 2 || params.some((param) => param.type === "RestElement")) return undefined;
  if (method.object.type === "Super") return undefined;
  const property = (call["callee"] as AnyNode)["property"] as AnyNode;
  const dot = /^[\s)]*(\.)\s*$/d.exec(text(method.object.end, property.start))?.indices?.[1];
  if (dot === undefined || !/^\s*\(\s*$/.test(text(property.end, arrow.start))) return undefined;
  return (scratch) => [
    { start: call.start, end: call.start, text: `$map${scratch}(` },
    { start: method.object.end + dot[0], end: arrow.start, text: ", " },
  ];
}

/** `new Float64Array(argument)`. */
function newEdits(node: AnyNode, text: Cut, free: ReadonlySet<string>): Site["edits"] | undefined {
  if (node.type !== "NewExpression") return undefined;
  const callee = node["callee"] as AnyNode;
  const [argument, ...more] = node["arguments"] as readonly AnyNode[];
  if (!isIdentifier(callee) || !isTypedArrayName(callee.name) || !free.has(callee.name)) return undefined;
  if (argument === undefined || argument.type === "SpreadElement" || more.length > 0) return undefined;
  if (!/^\s*\(\s*$/.test(text(callee.end, argument.start))) return undefined;
  return (scratch) => [{ start: node.start, end: argument.start, text: `$scratch${scratch}.make(${callee.name}, ` }];
}

/** `Float64Array.from(argument)`, with a function or without. */
function fromEdits(node: AnyNode, text: Cut, free: ReadonlySet<string>): Site["edits"] | undefined {
  const method = node.type === "CallExpression" && node["optional"] !== true ? methodOf(node) : undefined;
  if (method?.name !== "from" || !isIdentifier(method.object)) return undefined;
  const { name } = method.object;
  const [argument, ...more] = node["arguments"] as readonly AnyNode[];
  if (!isTypedArrayName(name) || !free.has(name)) return undefined;
  if (
    argument === undefined ||
    argument.type === "SpreadElement" ||
    more.length > 1 ||
    more[0]?.type === "SpreadElement"
  )
    return undefined;
  if (!/^\s*\(\s*$/.test(text((node["callee"] as AnyNode).end, argument.start))) return undefined;
  return (scratch) => [{ start: node.start, end: argument.start, text: `$scratch${scratch}.from(${name}, ` }];
}

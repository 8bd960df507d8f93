/**
 * Follows an expression backward to where its value comes from. Unlike `value-flow.ts`, it keeps apart the assignments of a
 * variable and the calls of a helper, because a program that replaces copies with their originals must get no warning.
 */

import { keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { isFunctionNode } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, ArrayExpression, ObjectExpression } from "acorn";
import { type SyntaxTree, unwrapped } from "../syntax-tree.js";
import { Definitions, type Invocation } from "./definitions.js";
import { sourcesOfParameter, sourcesOfResult } from "./standard-calls.js";
import { ANY_VALUE, isElement, type Part, type Path, partsOf } from "./value-paths.js";

/** A value that the search has reached, and how it got there. */
interface Visit extends Part {
  /** The calls of the helpers whose results are being followed. */
  readonly entered: ReadonlyMap<AnyNode, Invocation>;
  /** The call that was chosen for each other function whose parameter was followed. */
  readonly callers: ReadonlyMap<AnyNode, Invocation>;
  readonly isLoopCarried: boolean;
}

/** The node of a `variable` is the identifier that gets the value, and that of an `await` is the call that creates the promise. */
export interface Origin extends Visit {
  /** An `argument` is one of the function that is the root of the tree. Its path starts with its index. */
  readonly kind: "free variable" | "variable" | "argument" | "this" | "await";
}

/** These end the search in recursive code, such as `node = node.next`. */
const VISITS_MAX = 300;
const PATH_LENGTH_MAX = 8;

/** Whether two operands can have these origins in the same call of the function that compares them. */
export function haveSameCallers(a: Origin, b: Origin): boolean {
  return [...a.callers].every(([fn, call]) => (b.callers.get(fn) ?? call) === call);
}

export class OperandOrigins {
  readonly #root: AnyNode;
  readonly #definitions: Definitions;

  constructor(tree: SyntaxTree) {
    this.#root = tree.root;
    this.#definitions = new Definitions(tree);
  }

  /** Returns the origins of the value at `path` in an expression, including each variable on the way. */
  of(node: AnyNode, path: Path = []): Origin[] {
    const origins: Origin[] = [];
    const seen = new Set<string>();
    const visits: Visit[] = [{ node, path, entered: new Map(), callers: new Map(), isLoopCarried: false }];
    for (const visit of visits) {
      const key = keyOfVisit(visit);
      if (seen.has(key) || visit.path.length > PATH_LENGTH_MAX) continue;
      seen.add(key);
      const next = this.#follow({ ...visit, node: unwrapped(visit.node) }, origins);
      visits.push(...next.slice(0, VISITS_MAX - visits.length));
    }
    return origins;
  }

  /** Takes one step, and adds to `origins` if the value is one. */
  #follow(visit: Visit, origins: Origin[]): Visit[] {
    const { node, path } = visit;
    if (node === this.#root && !visit.entered.has(node)) {
      origins.push({ ...visit, kind: "argument" });
      return [];
    }
    if (node.type === "Identifier" || node.type === "ThisExpression") return this.#followVariable(visit, origins);
    if (node.type === "CallExpression" || node.type === "NewExpression") return this.#followCall(node, visit, origins);
    return isFunctionNode(node) ? this.#followParameter(visit) : visitsOf(sourcesOfExpression(node, path), visit);
  }

  #followVariable(visit: Visit, origins: Origin[]): Visit[] {
    const definitions = this.#definitions.reaching(visit.node);
    if (definitions.length === 0) origins.push({ ...visit, kind: "free variable" });
    return definitions.flatMap((definition) => {
      const isLoopCarried = visit.isLoopCarried || definition.isLoopCarried === true;
      const reached = { ...visit, node: definition.target, isLoopCarried };
      origins.push({ ...reached, kind: visit.node.type === "Identifier" ? "variable" : "this" });
      return visitsOf(this.#definitions.contentsOf(definition, visit.path), reached);
    });
  }

  #followCall(call: Invocation, visit: Visit, origins: Origin[]): Visit[] {
    const definitions = this.#definitions;
    const helper = definitions.functionOf(this.#argumentFor(call.callee, visit) ?? call.callee);
    const isDeclared = helper !== undefined && call.callee.type !== "MemberExpression";
    const standard = isDeclared ? undefined : sourcesOfResult(call, visit.path, definitions);
    // Arrays and RDDs both have `reduce`.
    const mayBeAction = !isDeclared && (standard === undefined || nameOf(call.callee) === "reduce");
    if (visit.isAwaited && mayBeAction) origins.push({ ...visit, kind: "await" });
    if (standard !== undefined) return visitsOf(standard, visit);
    // The operand `date.getTime()` counts as a part of `date`, like a field.
    const isAccessor = helper === undefined && call.callee.type === "MemberExpression" && call.arguments.length === 0;
    if (isAccessor && visit.path.length === 0 && !visit.isAwaited) return visitsOf(partsOf([call.callee], []), visit);
    // A call such as `retry(() => rows.collect())` is taken to resolve with the result of its callback.
    const ofCallbacks = visit.isAwaited ? call.arguments.flatMap((argument) => definitions.resultsOf(argument)) : [];
    const entered = helper === undefined ? visit.entered : new Map(visit.entered).set(helper, call);
    return visitsOf(partsOf([...definitions.resultsOf(helper), ...ofCallbacks], visit.path), { ...visit, entered });
  }

  /** If an expression names a parameter of a helper that the search has entered, returns what the call passes for it. */
  #argumentFor(expression: AnyNode, { entered }: Visit): AnyNode | undefined {
    const [definition] = this.#definitions.reaching(expression);
    const [index] = definition?.value?.path ?? [];
    if (definition?.value === undefined || typeof index !== "number") return undefined;
    return entered.get(definition.value.node)?.arguments[index];
  }

  #followParameter(visit: Visit): Visit[] {
    const { node: fn, path } = visit;
    const [index, ...rest] = path;
    if (typeof index !== "number") return [];
    const entry = visit.entered.get(fn);
    return (entry === undefined ? this.#definitions.callsOf(fn) : [entry]).flatMap((call) => {
      const isCallee = this.#definitions.functionOf(call.callee) === fn;
      const sources = isCallee ? partsOf([call.arguments[index]], rest) : sourcesOfParameter(call, path);
      const callers = entry === undefined ? new Map([[fn, call], ...visit.callers]) : visit.callers;
      return visitsOf(sources, { ...visit, callers });
    });
  }
}

function visitsOf(parts: readonly Part[], from: Visit): Visit[] {
  return parts.map((part) => ({ ...from, ...part, isAwaited: from.isAwaited === true || part.isAwaited === true }));
}

function keyOfVisit({ node, path, entered, callers, isAwaited, isLoopCarried }: Visit): string {
  const calls = [...entered.values(), ...callers.values()].map(({ end }) => end);
  return [node.start, node.end, path.map(String), calls, isAwaited, isLoopCarried].join(" ");
}

function sourcesOfExpression(node: AnyNode, path: Path): Part[] {
  switch (node.type) {
    case "AwaitExpression":
      return [{ node: node.argument, path, isAwaited: true }];
    case "MemberExpression":
      return partsOf([node.object], [keyOf(node) ?? ANY_VALUE, ...path]);
    case "SpreadElement":
      return partsOf([node.argument], [ANY_VALUE, ...path]);
    case "ConditionalExpression":
      return partsOf([node.consequent, node.alternate], path);
    case "LogicalExpression":
      return partsOf(node.operator === "&&" ? [node.right] : [node.left, node.right], path);
    case "AssignmentExpression":
      return partsOf([node.right], path);
    case "ArrayExpression":
      return sourcesOfElement(node, path);
    case "ObjectExpression":
      return sourcesOfProperty(node, path);
    default:
      return [];
  }
}

function sourcesOfElement({ elements }: ArrayExpression, [step, ...rest]: Path): Part[] {
  if (!isElement(step)) return [];
  const hasSpread = elements.some((item) => item?.type === "SpreadElement");
  if (typeof step === "number" && !hasSpread) return partsOf([elements[step]], rest);
  // The entries of a table are alike, and would use up the visits.
  return partsOf(elements.slice(0, VISITS_MAX / 10), rest);
}

function sourcesOfProperty({ properties }: ObjectExpression, path: Path): Part[] {
  if (path.length === 0) return [];
  const sources: Part[] = [];
  for (const property of properties.toReversed()) {
    if (property.type === "SpreadElement") sources.push({ node: property.argument, path });
    else if (keyOf(property) === path[0]) return [...sources, { node: property.value, path: path.slice(1) }];
  }
  return sources;
}

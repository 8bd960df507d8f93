/** Finds the assignments that can reach a use of a variable, and the calls and results of the functions in a tree. */

import { keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import {
  childrenOf,
  contains,
  type FunctionNode,
  isClassNode,
  isFunctionNode,
  isLoop,
} from "@volley/engine/analysis/syntax.js";
import type { AnyNode, CallExpression, NewExpression } from "acorn";
import type { Variable } from "eslint-scope";
import { type SyntaxTree, unwrapped } from "../syntax-tree.js";
import { ANY_KEY, ANY_VALUE, type Part, type Path, startsWith } from "./value-paths.js";

export type Invocation = CallExpression | NewExpression;

export interface Definition {
  /** The identifier that is declared or assigned. For `this`, it is the class. */
  readonly target: AnyNode;
  readonly value?: Part;
  /** It reaches the use only from an earlier iteration of a loop. */
  readonly isLoopCarried?: boolean;
}

interface Assignment extends Definition {
  readonly end: number;
  /** The block in which it runs unconditionally. */
  readonly block: AnyNode | undefined;
  readonly helper: AnyNode | undefined;
}

/** A value that is put into an object, as by `holder.list.push(value)`. */
interface Store {
  readonly holder: AnyNode;
  readonly path: Path;
  readonly value: Part;
}

/** Only generated code has more for one variable, and they are compared in pairs. */
const ASSIGNMENTS_MAX = 30;
const ASSIGNS_OPERAND = /^(?:\?\?|\|\||&&)?=$/;

export class Definitions {
  readonly #root: AnyNode;
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #nameToVariable = new Map<object, Variable | null>();
  readonly #variableToAssignments = new Map<Variable, Assignment[]>();
  readonly #stores: Store[] = [];
  readonly #targetToStores = new Map<AnyNode, Store[]>();
  readonly #nameToMethods = new Map<string, FunctionNode[]>();
  readonly #functionToResults = new Map<AnyNode | undefined, AnyNode[]>();
  readonly #functionToCalls = new Map<AnyNode, Invocation[]>();

  constructor({ root, scopes }: SyntaxTree) {
    this.#root = root;
    for (const { references, variables } of scopes.scopes) {
      for (const { identifier, resolved } of references) this.#nameToVariable.set(identifier, resolved);
      for (const variable of variables) {
        for (const name of variable.identifiers) this.#nameToVariable.set(name, variable);
      }
    }
    const nodes = [root];
    for (const node of nodes) {
      for (const child of childrenOf(node)) {
        this.#parents.set(child, node);
        nodes.push(child);
      }
      this.#visit(node);
    }
    for (const store of this.#stores) {
      for (const { target } of this.reaching(store.holder)) append(this.#targetToStores, target, store);
    }
    for (const call of nodes.filter(isInvocation)) {
      const functions = [call.callee, ...call.arguments].flatMap((node) => this.functionOf(node) ?? []);
      for (const fn of functions) append(this.#functionToCalls, fn, call);
    }
  }

  /** Returns nothing for a variable that the tree does not declare. */
  reaching(use: AnyNode): Definition[] {
    if (use.type === "ThisExpression") return [{ target: this.#around(use, isClassNode) ?? this.#root }];
    const variable = this.#nameToVariable.get(use);
    if (!variable) return [];
    const all = this.#variableToAssignments.get(variable)?.slice(0, ASSIGNMENTS_MAX);
    if (all === undefined) return variable.identifiers.map((name) => ({ target: name as AnyNode }));
    if (all.length === 1) return all;
    const helper = this.#helperAround(use);
    return all.flatMap((each): Definition | [] => {
      if (all.some((later) => overwrites(later, each, use))) return [];
      if (each.end <= use.start || each.helper !== helper) return each;
      const loop = this.#around(use, (node) => isLoop(node) && contains(node, each.target));
      const isReset = all.some((other) => contains(loop, other.block) && dominates(other, use));
      return loop === undefined || isReset ? [] : { ...each, isLoopCarried: true };
    });
  }

  /** Returns what a definition has at `path`, either from the start or because it is stored there later. */
  contentsOf({ target, value }: Definition, path: Path): Part[] {
    const stores = (this.#targetToStores.get(target) ?? []).filter((store) => startsWith(path, store.path));
    const stored = stores.map((store) => below(store.value, path.slice(store.path.length)));
    return value === undefined ? stored : [below(value, path), ...stored];
  }

  /** Resolves a function's name, a class's name to its constructor, and a method whose name is unique in the tree. */
  functionOf(expression: AnyNode): FunctionNode | undefined {
    const node = unwrapped(expression);
    if (isFunctionNode(node)) return node;
    if (node.type === "MemberExpression") {
      const methods = this.#nameToMethods.get(nameOf(node));
      return methods?.length === 1 ? methods[0] : undefined;
    }
    const [definition] = this.#nameToVariable.get(node)?.defs ?? [];
    if (definition === undefined || definition.type === "Parameter") return undefined;
    const declared = definition.node as AnyNode;
    const value = declared.type === "VariableDeclarator" ? declared.init : declared;
    if (!value) return undefined;
    if (isClassNode(value)) return this.#nameToMethods.get("constructor")?.find((fn) => contains(value, fn));
    return isFunctionNode(value) ? value : undefined;
  }

  /** Returns the expressions that a function returns. */
  resultsOf(expression: AnyNode | undefined): readonly AnyNode[] {
    const fn = expression && this.functionOf(expression);
    if (fn === undefined) return [];
    return fn.expression ? [fn.body] : (this.#functionToResults.get(fn) ?? []);
  }

  /** Returns the calls of a function, and those that take it as an argument. */
  callsOf(fn: AnyNode): readonly Invocation[] {
    return this.#functionToCalls.get(fn) ?? [];
  }

  #visit(node: AnyNode): void {
    const parent = this.#parents.get(node);
    const block = parent && this.#parents.get(parent);
    if (isFunctionNode(node)) {
      for (const [index, param] of node.params.entries()) this.#bind(param, { node, path: [index] }, param.end, node);
    } else if (node.type === "VariableDeclarator" && node.init) {
      this.#bind(node.id, { node: node.init, path: [] }, node.end, block);
    } else if (node.type === "AssignmentExpression" && ASSIGNS_OPERAND.test(node.operator)) {
      const isStatement = node.operator === "=" && parent?.type === "ExpressionStatement";
      const isInBlock = block?.type === "BlockStatement" || block?.type === "Program";
      this.#bind(node.left, { node: node.right, path: [] }, node.end, isStatement && isInBlock ? block : undefined);
    } else if (node.type === "ForOfStatement") {
      const target = node.left.type === "VariableDeclaration" ? node.left.declarations[0]?.id : node.left;
      this.#bind(target, { node: node.right, path: [ANY_VALUE], isAwaited: node.await }, node.right.end, node);
    } else if (node.type === "ReturnStatement" && node.argument) {
      append(this.#functionToResults, this.#around(node, isFunctionNode), node.argument);
    } else if ((node.type === "MethodDefinition" || node.type === "Property") && isFunctionNode(node.value)) {
      append(this.#nameToMethods, String(keyOf(node)), node.value);
    } else if (node.type === "CallExpression") {
      this.#visitCall(node);
    }
  }

  #visitCall({ callee, arguments: values }: CallExpression): void {
    if (callee.type !== "MemberExpression") return;
    const method = nameOf(callee);
    for (const [index, node] of values.entries()) {
      const isKey = index === 0 && (method === "set" || method === "add");
      const isValue = method === "set" ? index === 1 : /^(?:push|unshift|add)$/.test(method);
      if (isKey) this.#store(callee.object, [ANY_KEY], { node, path: [] });
      if (isValue) this.#store(callee.object, [ANY_VALUE], { node, path: [] });
    }
  }

  #bind(pattern: AnyNode | null | undefined, value: Part, end: number, block: AnyNode | undefined): void {
    if (!pattern) return;
    const target = unwrapped(pattern);
    const bindPart = (part: AnyNode | null, step: Path[number]) => {
      if (part?.type === "RestElement") this.#bind(part.argument, value, end, block);
      else this.#bind(part, below(value, [step]), end, block);
    };
    const variable = this.#nameToVariable.get(target);
    if (variable) {
      append(this.#variableToAssignments, variable, { target, value, end, block, helper: this.#helperAround(target) });
    } else if (target.type === "MemberExpression") {
      this.#store(target, [], value);
    } else if (target.type === "AssignmentPattern") {
      this.#bind(target.left, value, end, block);
    } else if (target.type === "ArrayPattern") {
      for (const [index, element] of target.elements.entries()) bindPart(element, index);
    } else if (target.type === "ObjectPattern") {
      for (const property of target.properties) {
        if (property.type === "Property") bindPart(property.value, keyOf(property) ?? ANY_VALUE);
      }
    }
  }

  #store(expression: AnyNode, path: Path, value: Part): void {
    const holder = unwrapped(expression);
    if (holder.type === "MemberExpression") this.#store(holder.object, [keyOf(holder) ?? ANY_VALUE, ...path], value);
    else if (holder.type === "AssignmentExpression") this.#store(holder.left, path, value);
    else this.#stores.push({ holder, path, value });
  }

  /** A callback is taken to run where it is written. Any other function can run at any time. */
  #helperAround(node: AnyNode): AnyNode | undefined {
    return this.#around(node, (outer) => isFunctionNode(outer) && !isInvocation(this.#parents.get(outer)));
  }

  #around(node: AnyNode, matches: (outer: AnyNode) => boolean): AnyNode | undefined {
    let outer = this.#parents.get(node);
    while (outer !== undefined && !matches(outer)) outer = this.#parents.get(outer);
    return outer;
  }
}

/** Whether `later` always runs between `earlier` and the use, unless an exception or a jump intervenes. */
function overwrites(later: Assignment, earlier: Assignment, use: AnyNode): boolean {
  if (later.end <= earlier.end || later.helper !== earlier.helper) return false;
  const isUsedBetween = earlier.end <= use.start && use.start < later.end;
  return dominates(later, use) || (contains(later.block, earlier.target) && !isUsedBetween);
}

function dominates({ end, block }: Assignment, use: AnyNode): boolean {
  return end <= use.start && contains(block, use);
}

function isInvocation(node: AnyNode | undefined): node is Invocation {
  return node?.type === "CallExpression" || node?.type === "NewExpression";
}

function below(part: Part, path: Path): Part {
  return { ...part, path: [...part.path, ...path] };
}

function append<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  const values = map.get(key) ?? [];
  values.push(value);
  map.set(key, values);
}

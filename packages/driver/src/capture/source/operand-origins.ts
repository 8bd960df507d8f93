/** Follows an expression back through members, variables, loops, helpers and the callbacks of arrays, to where its value comes from. */

import { keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { isFunctionNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, ArrayExpression, CallExpression, Function as FunctionNode, NewExpression } from "acorn";
import type { Variable } from "eslint-scope";
import { type SyntaxTree, unwrapped } from "./syntax-tree.js";

/** The step to any element or value of a collection. */
export const ANY_VALUE = Symbol("any value");
/** The step to any key of a Map or a Set. */
export const ANY_KEY = Symbol("any key");

export type Path = readonly (string | number | typeof ANY_VALUE | typeof ANY_KEY)[];

export interface Origin {
  /** An `argument` is one of the function that is the root of the tree. Its path starts with its index. */
  readonly kind: "free variable" | "variable" | "argument" | "this" | "await";
  /** For a `variable`, the identifier that declares it. For an `await`, the expression that creates the promise. */
  readonly node: AnyNode;
  /** Leads from the node's value to that of the expression. */
  readonly path: Path;
}

const PASSES_ELEMENTS = /^(?:map|flatMap|filter|some|every|forEach|find(?:Last)?(?:Index)?)$/;
const KEEPS_ELEMENTS = /^(?:filter|slice|sort|toSorted|reverse|toReversed|values)$/;
const ADDS_ELEMENT = /^(?:push|add|set)$/;
const RETURNS_ELEMENT = /^(?:find|findLast|at|get)$/;

/** Whether a step leads to an element of a collection, and not to a property such as `length`. */
export function isElement(step: Path[number] | undefined): boolean {
  return step !== undefined && typeof step !== "string";
}

export class OperandOrigins {
  readonly #root: AnyNode;
  readonly #nameToVariable = new Map<object, Variable | null>();
  /** Maps the identifier that declares a variable to the source of its first value. */
  readonly #nameToSource = new Map<object, { node: AnyNode; path: Path }>();
  /** Maps the identifier that declares a collection to the calls that add to it. */
  readonly #nameToAdditions = new Map<object, CallExpression[]>();

  constructor({ root, scopes }: SyntaxTree) {
    this.#root = root;
    for (const { identifier, resolved } of scopes.scopes.flatMap(({ references }) => references))
      this.#nameToVariable.set(identifier, resolved);
    const params = isFunctionNode(root) ? root.params : [];
    for (const [index, param] of params.entries()) this.#bind(param, root, [index]);
    for (const node of nodesOf(root)) {
      if (node.type === "VariableDeclarator" && node.init) this.#bind(node.id, node.init, []);
      if (node.type === "CallExpression") this.#bindCall(node);
      if (node.type === "ForOfStatement" && node.left.type === "VariableDeclaration")
        this.#bind(node.left.declarations[0]?.id, node.right, [ANY_VALUE]);
    }
  }

  /** Returns the origins of the value at `path` in an expression, including each variable on the way. */
  of(expression: AnyNode, path: Path = [], seen = new Set<AnyNode>()): Origin[] {
    const node = unwrapped(expression);
    if (seen.has(node)) return [];
    seen.add(node);
    if (node === this.#root) return [{ kind: "argument", node, path }];
    switch (node.type) {
      case "AwaitExpression":
        return this.#ofPromise(node.argument, path, seen);
      case "ThisExpression":
        return [{ kind: "this", node, path }];
      case "MemberExpression":
        return this.of(node.object, [keyOf(node) ?? ANY_VALUE, ...path], seen);
      case "ArrayExpression":
        return this.#ofArray(node, path, seen);
      case "NewExpression":
        return this.#ofCollection(node, path, seen);
      case "SpreadElement":
        return this.of(node.argument, [ANY_VALUE, ...path], seen);
      case "CallExpression":
        return this.#ofCall(node, path, seen);
      case "Identifier":
        return this.#ofVariable(node, path, seen);
      default:
        return [];
    }
  }

  #ofVariable(node: AnyNode, path: Path, seen: Set<AnyNode>): Origin[] {
    const [declaration] = this.#nameToVariable.get(node)?.identifiers ?? [];
    if (declaration === undefined) return [{ kind: "free variable", node, path }];
    const source = this.#nameToSource.get(declaration);
    const earlier = source === undefined ? [] : this.of(source.node, [...source.path, ...path], seen);
    const additions = isElement(path[0]) ? this.#nameToAdditions.get(declaration) : undefined;
    const added = (additions ?? [])
      .filter(({ callee }) => nameOf(callee) !== "set" || path[0] === ANY_KEY)
      .flatMap(({ arguments: [element] }) => (element === undefined ? [] : this.of(element, path.slice(1), seen)));
    return [{ kind: "variable", node: declaration as AnyNode, path }, ...earlier, ...added];
  }

  #ofPromise(expression: AnyNode, path: Path, seen: Set<AnyNode>): Origin[] {
    const node = unwrapped(expression);
    if (node.type !== "CallExpression") return [];
    const [promises] = node.arguments;
    const [index, ...rest] = path;
    if (nameOf(node.callee) === "all" && promises?.type === "ArrayExpression" && typeof index === "number") {
      const promise = promises.elements[index];
      return promise ? this.#ofPromise(promise, rest, seen) : [];
    }
    const body = this.#helperOf(node)?.body;
    const returned = body && lastResultOf(body);
    if (returned === undefined || seen.has(unwrapped(returned))) return [{ kind: "await", node, path }];
    return [...this.of(returned, path, seen), ...this.#ofPromise(returned, path, seen)];
  }

  /** Returns the function that a call names, if the tree declares it and uses it nowhere else. */
  #helperOf({ callee }: CallExpression): FunctionNode | undefined {
    const variable = this.#nameToVariable.get(callee);
    // The initializer of a variable is a reference too.
    if (!variable || variable.references.some(({ identifier, init }) => identifier !== callee && !init))
      return undefined;
    const [definition] = variable.defs;
    if (definition === undefined || definition.type === "Parameter") return undefined;
    const declared = definition.node as AnyNode;
    const value = declared.type === "VariableDeclarator" ? declared.init : declared;
    return value && value !== this.#root && isFunctionNode(value) ? value : undefined;
  }

  #ofArray({ elements }: ArrayExpression, [step, ...rest]: Path, seen: Set<AnyNode>): Origin[] {
    if (!isElement(step)) return [];
    const hasSpread = elements.some((item) => item?.type === "SpreadElement");
    const items = typeof step === "number" && !hasSpread ? [elements[step]] : elements;
    return items.flatMap((item) => (item ? this.of(item, rest, seen) : []));
  }

  #ofCollection({ callee, arguments: [entries] }: NewExpression, [step, ...rest]: Path, seen: Set<AnyNode>): Origin[] {
    if (entries === undefined || !isElement(step)) return [];
    if (nameOf(callee) === "Set") return this.of(entries, [ANY_VALUE, ...rest], seen);
    return nameOf(callee) === "Map" && step === ANY_KEY ? this.of(entries, [ANY_VALUE, 0, ...rest], seen) : [];
  }

  #ofCall({ callee, arguments: [argument] }: CallExpression, path: Path, seen: Set<AnyNode>): Origin[] {
    if (callee.type !== "MemberExpression") return [];
    if (RETURNS_ELEMENT.test(nameOf(callee))) return this.of(callee.object, [ANY_VALUE, ...path], seen);
    if (nameOf(callee) === "entries" && path[1] === 1)
      return this.of(argument ?? callee.object, [ANY_VALUE, ...path.slice(2)], seen);
    if (nameOf(callee) === "map" && argument?.type === "ArrowFunctionExpression" && isElement(path[0]))
      return this.of(argument.body, path.slice(1), seen);
    const collection = nameOf(callee.object) === "Object" ? argument : callee.object;
    return collection !== undefined && KEEPS_ELEMENTS.test(nameOf(callee)) ? this.of(collection, path, seen) : [];
  }

  #bindCall(call: CallExpression): void {
    const { callee } = call;
    const params = this.#helperOf(call)?.params ?? [];
    for (const [index, argument] of call.arguments.entries()) this.#bind(params[index], argument, []);
    this.#bindCallback(call);
    if (callee.type !== "MemberExpression" || !ADDS_ELEMENT.test(nameOf(callee))) return;
    const [declaration] = this.#nameToVariable.get(callee.object)?.identifiers ?? [];
    if (declaration !== undefined)
      this.#nameToAdditions.set(declaration, [...(this.#nameToAdditions.get(declaration) ?? []), call]);
  }

  #bindCallback({ callee, arguments: [callback] }: CallExpression): void {
    if (callee.type !== "MemberExpression" || callback === undefined || !isFunctionNode(callback)) return;
    if (PASSES_ELEMENTS.test(nameOf(callee))) this.#bind(callback.params[0], callee.object, [ANY_VALUE]);
    if (nameOf(callee) === "reduce") this.#bind(callback.params[1], callee.object, [ANY_VALUE]);
  }

  #bind(pattern: AnyNode | null | undefined, node: AnyNode, path: Path): void {
    if (pattern?.type === "Identifier") this.#nameToSource.set(pattern, { node, path });
    if (pattern?.type === "AssignmentPattern") this.#bind(pattern.left, node, path);
    if (pattern?.type === "ArrayPattern") {
      for (const [index, element] of pattern.elements.entries()) this.#bind(element, node, [...path, index]);
    }
    for (const property of pattern?.type === "ObjectPattern" ? pattern.properties : []) {
      if (property.type === "Property") this.#bind(property.value, node, [...path, keyOf(property) ?? ANY_VALUE]);
    }
  }
}

/** Returns the expression that the body of a function returns at its end. */
function lastResultOf(body: AnyNode): AnyNode | undefined {
  if (body.type !== "BlockStatement") return body;
  const last = body.body.at(-1);
  return last?.type === "ReturnStatement" ? (last.argument ?? undefined) : undefined;
}

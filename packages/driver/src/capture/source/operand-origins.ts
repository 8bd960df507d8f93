/** Follows an expression back through members, variables, loops and the callbacks of arrays, to where its value comes from. */

import { keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import { isFunctionNode, nodesOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode, CallExpression } from "acorn";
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
  readonly node: AnyNode;
  /** Leads from the node's value to that of the expression. */
  readonly path: Path;
}

const PASSES_ELEMENTS = /^(?:map|flatMap|filter|some|every|forEach|find(?:Last)?(?:Index)?)$/;
const KEEPS_ELEMENTS = /^(?:filter|slice|sort|toSorted|reverse|toReversed|values)$/;
const RETURNS_ELEMENT = /^(?:find|findLast|at|get)$/;

export class OperandOrigins {
  readonly #root: AnyNode;
  readonly #nameToVariable = new Map<object, Variable | null>();
  /** Maps the identifier that declares a variable to the source of its first value. */
  readonly #nameToSource = new Map<object, { node: AnyNode; path: Path }>();

  constructor({ root, scopes }: SyntaxTree) {
    this.#root = root;
    for (const { identifier, resolved } of scopes.scopes.flatMap(({ references }) => references))
      this.#nameToVariable.set(identifier, resolved);
    const params = isFunctionNode(root) ? root.params : [];
    for (const [index, param] of params.entries()) this.#bind(param, root, [index]);
    for (const node of nodesOf(root)) {
      if (node.type === "VariableDeclarator" && node.init) this.#bind(node.id, node.init, []);
      if (node.type === "CallExpression") this.#bindCallback(node);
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
        return [{ kind: "await", node, path }];
      case "ThisExpression":
        return [{ kind: "this", node, path }];
      case "MemberExpression":
        return this.of(node.object, [keyOf(node) ?? ANY_VALUE, ...path], seen);
      case "ArrayExpression":
        return node.elements.flatMap((item) => (item && path.length > 0 ? this.of(item, path.slice(1), seen) : []));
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
    return [{ kind: "variable", node, path }, ...earlier];
  }

  #ofCall({ callee, arguments: [argument] }: CallExpression, path: Path, seen: Set<AnyNode>): Origin[] {
    if (callee.type !== "MemberExpression") return [];
    if (RETURNS_ELEMENT.test(nameOf(callee))) return this.of(callee.object, [ANY_VALUE, ...path], seen);
    if (nameOf(callee) === "entries" && path[1] === 1)
      return this.of(argument ?? callee.object, [ANY_VALUE, ...path.slice(2)], seen);
    const collection = nameOf(callee.object) === "Object" ? argument : callee.object;
    return collection !== undefined && KEEPS_ELEMENTS.test(nameOf(callee)) ? this.of(collection, path, seen) : [];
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

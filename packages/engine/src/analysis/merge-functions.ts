/** Judges the source of a function that must merge two values. */

import type { AnyNode } from "acorn";
import { containsNode, editsOnlyArguments, readsClock } from "./effects.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { FunctionTree, type LocalVariable, staticKeyOf } from "./function-tree.js";
import { isFunctionNode } from "./syntax.js";

const ROUNDING_NAMES: ReadonlySet<unknown> = new Set(["ceil", "floor", "round", "toFixed", "trunc"]);

/**
 * Whether a reducer can be tried on copies of its values: nothing notices the calls, and their results are exact. A sum that
 * is rounded to cents at each step is right, although it depends on the grouping.
 */
export function mayTryReducer(f: ValueInfo): boolean {
  const isInexact = (node: AnyNode, info: FunctionInfo) => {
    if (node.type === "CallExpression" || node.type === "NewExpression") return readsClock(node, info);
    if (node.type === "MemberExpression") return ROUNDING_NAMES.has(staticKeyOf(node));
    if (node.type === "Identifier") return node.name === "parseInt";
    return "operator" in node && /^(~|\|=?|>>>?=?)$/.test(node.operator);
  };
  return f.kind === "function" && editsOnlyArguments(f) && !containsNode(f, isInexact);
}

/**
 * Whether a function ignores its second argument and adds a constant to its first, as `(n) => n + 1` does. A function
 * that only keeps or marks its first argument is a valid way to merge, and is not reported.
 */
export function countsItsCalls(f: Function): boolean {
  const tree = FunctionTree.parse(Function.prototype.toString.call(f));
  const [first, second] = tree?.root.params ?? [];
  if (tree === undefined || first?.type !== "Identifier") return false;
  if (second !== undefined && tree.localVariable(second)?.references.length !== 0) return false;
  const isOfFirst = (node: AnyNode): boolean =>
    node.type === "MemberExpression" ? isOfFirst(node.object) : tree.localVariable(node) === tree.localVariable(first);
  const isIncrement = (node: AnyNode) => {
    if (node.type === "UpdateExpression") return isOfFirst(node.argument);
    if (node.type !== "BinaryExpression" && node.type !== "AssignmentExpression") return false;
    if (node.operator !== "+" && node.operator !== "+=") return false;
    return (isOfFirst(node.left) && isStep(node.right)) || (isStep(node.left) && isOfFirst(node.right));
  };
  return tree.nodes.some(isIncrement);
}

function isStep(node: AnyNode): boolean {
  return node.type === "Literal" && Boolean(node.value) && typeof node.value !== "string";
}

/**
 * Whether a function adds a constant to a field of its first argument and stores the sum in that field, outside any loop or inner
 * function, and never reads that field of its second. `(a, b) => ({ n: a.n + 1 })` does, and so takes any `b` for one row.
 */
export function countsInField(f: Function): boolean {
  const tree = FunctionTree.parse(Function.prototype.toString.call(f));
  if (tree === undefined) return false;
  const parts = new ArgumentParts(tree);
  const increased = (value: AnyNode): (string | undefined)[] => {
    const node = parts.definitionOf(value);
    if (node.type === "ConditionalExpression") return [node.consequent, node.alternate].flatMap(increased);
    if (node.type !== "BinaryExpression" || node.operator !== "+") return [];
    if (isStep(node.left)) return [parts.pathOf(node.right)];
    return isStep(node.right) ? [parts.pathOf(node.left)] : [];
  };
  const storedAt = (key: unknown, value: AnyNode) => increased(value).filter((path) => path?.endsWith(`.${key}.`));
  const counted = (node: AnyNode): (string | undefined)[] => {
    if (node.type === "UpdateExpression") return [parts.pathOf(node.argument)];
    if (node.type === "Property") return storedAt(staticKeyOf(node), node.value);
    if (node.type === "ArrayExpression") return node.elements.flatMap((item, at) => (item ? storedAt(at, item) : []));
    if (node.type !== "AssignmentExpression" || node.left.type !== "MemberExpression") return [];
    if (node.operator === "=") return storedAt(staticKeyOf(node.left), node.right);
    return node.operator === "+=" && isStep(node.right) ? [parts.pathOf(node.left)] : [];
  };
  const isRepeated = (node: AnyNode): boolean => {
    const { parent } = tree.parentOf(node);
    if (parent === undefined || parent === tree.root) return false;
    return isFunctionNode(parent) || /^(For|While|DoWhile)/.test(parent.type) || isRepeated(parent);
  };
  const isLost = (path = "") => /^0\../.test(path) && !parts.mayRead(`1${path.slice(1)}`);
  return tree.nodes.some((node) => counted(node).some(isLost) && !isRepeated(node));
}

/** Follows the arguments of a function through members, patterns and variables. `0.stats.n.` is the path of `a.stats.n` in `(a, b)`. */
class ArgumentParts {
  readonly #tree: FunctionTree;
  readonly #variableToPath = new Map<LocalVariable | undefined, string>();
  /** The paths of the values that have gone where they are not followed. */
  readonly #escaped: string[] = [];

  constructor(tree: FunctionTree) {
    this.#tree = tree;
    for (const [at, parameter] of tree.root.params.entries()) this.#bind(parameter, `${at}.`);
    for (const node of tree.nodes.toSorted((a, b) => a.start - b.start)) {
      if (node.type !== "VariableDeclarator" || !node.init) continue;
      const path = this.pathOf(node.init);
      if (path !== undefined) this.#bind(node.id, path);
    }
  }

  #bind(pattern: AnyNode | null, path: string): void {
    if (pattern?.type === "Identifier") this.#variableToPath.set(this.#tree.localVariable(pattern), path);
    else if (pattern?.type === "AssignmentPattern") this.#bind(pattern.left, path);
    else if (pattern?.type === "ArrayPattern" || pattern?.type === "ObjectPattern") {
      const members = pattern.type === "ArrayPattern" ? pattern.elements : pattern.properties;
      for (const [at, member] of members.entries()) {
        const [key, target] = member?.type === "Property" ? [staticKeyOf(member), member.value] : [at, member];
        if (key === undefined || member?.type === "RestElement") this.#escaped.push(path);
        else this.#bind(target, `${path}${key}.`);
      }
    }
  }

  /** A value with a default, as in `a.n ?? 1`, and a copy such as `{ ...a }` have the path of the original. */
  pathOf(node: AnyNode): string | undefined {
    if (node.type === "Identifier") return this.#variableToPath.get(this.#tree.localVariable(node));
    if (node.type === "ChainExpression") return this.pathOf(node.expression);
    if (node.type === "LogicalExpression") return node.right.type === "Literal" ? this.pathOf(node.left) : undefined;
    const [first] = node.type === "ObjectExpression" ? node.properties : [];
    if (first?.type === "SpreadElement") return this.pathOf(first.argument);
    if (node.type !== "MemberExpression" || this.#tree.isCallee(node)) return undefined;
    const object = this.pathOf(node.object);
    const key = staticKeyOf(node);
    return object === undefined || key === undefined ? undefined : `${object}${key}.`;
  }

  /** Returns the initial value of a variable that is never assigned again, and any other expression itself. */
  definitionOf(node: AnyNode): AnyNode {
    const variable = this.#tree.localVariable(node);
    const declaration = variable?.defs[0]?.node as AnyNode | undefined;
    if (declaration?.type !== "VariableDeclarator" || declaration.id.type !== "Identifier") return node;
    return (variable?.references.filter((use) => use.isWrite()).length === 1 && declaration.init) || node;
  }

  /** Whether the function uses the value at a path, a part of it, or the whole of an object that has it. */
  mayRead(path: string): boolean {
    const used = this.#tree.nodes.flatMap((node) => (this.#isUse(node) ? (this.pathOf(node) ?? []) : []));
    return [...used, ...this.#escaped].some((other) => other.startsWith(path) || path.startsWith(other));
  }

  /** A spread into an object is no use, because the sum takes the place of the copied field. */
  #isUse(node: AnyNode): boolean {
    if (node.type === "ObjectExpression") return false;
    const { parent } = this.#tree.parentOf(node);
    if (
      node.type === "Identifier" &&
      !this.#tree.localVariable(node)?.references.some((use) => use.identifier === node && use.isRead())
    )
      return false;
    if (parent?.type === "SpreadElement") return this.#tree.parentOf(parent).parent?.type !== "ObjectExpression";
    if (parent?.type === "MemberExpression") return this.pathOf(parent) === undefined;
    return parent?.type !== "VariableDeclarator";
  }
}

/** The AST of one function together with parent links and resolved variables. */

import type {
  AnyNode,
  AssignmentProperty,
  Function as FunctionNode,
  Identifier,
  MemberExpression,
  ObjectExpression,
  Property,
} from "acorn";
import type { Variable } from "eslint-scope";
import { analyzeFunction } from "./function-analysis.js";
import { analyzeScopes, blockFunctionsOf } from "./scopes.js";
import { childrenOf } from "./syntax.js";

/** The part of an eslint-scope variable that the analyses read. It keeps eslint-scope out of the published types. */
export interface LocalVariable {
  readonly scope: { readonly variableScope: object };
  readonly defs: readonly {
    readonly type: string;
    readonly name: object;
    readonly node: object;
    readonly parent?: object | null;
  }[];
  readonly references: readonly {
    readonly identifier: object;
    readonly from: LocalVariable["scope"];
    isWrite(): boolean;
    isRead(): boolean;
  }[];
}

export class FunctionTree {
  readonly root: FunctionNode;
  /** Every node of the function, starting with the root. */
  readonly nodes: AnyNode[] = [];
  readonly #parents = new Map<AnyNode, AnyNode>();
  /** Maps each identifier that names a variable to that variable, or to null if the variable is free. */
  readonly #variables = new Map<object, Variable | null>();
  #hasBlockFunctions = false;

  /**
   * Parses the source of a function. Returns undefined for classes and native functions, and for functions whose
   * variables cannot be resolved statically because they use `arguments`, `eval`, `with` or block-level functions.
   */
  static parse(source: string): FunctionTree | undefined {
    const { parsed } = analyzeFunction(source);
    if (parsed === undefined || parsed.kind === "class") return undefined;
    const tree = new FunctionTree(parsed.node as FunctionNode);
    return tree.#hasBlockFunctions || tree.nodes.some(isDynamic) ? undefined : tree;
  }

  private constructor(root: FunctionNode) {
    this.root = root;
    this.nodes.push(root as AnyNode);
    for (const node of this.nodes) {
      for (const child of childrenOf(node)) {
        this.#parents.set(child, node);
        this.nodes.push(child);
      }
    }
    const scopes = analyzeScopes(root);
    this.#hasBlockFunctions = blockFunctionsOf(scopes).length > 0;
    for (const scope of scopes.scopes) {
      for (const { identifier, resolved } of scope.references) this.#variables.set(identifier, resolved);
      for (const variable of scope.variables) {
        for (const name of variable.identifiers) this.#variables.set(name, variable);
      }
    }
  }

  /** Returns the parent of a node, skipping the wrapper that ESTree puts around an optional chain. */
  parentOf(node: AnyNode): { readonly parent: AnyNode | undefined; readonly child: AnyNode } {
    const parent = this.#parents.get(node);
    return parent?.type === "ChainExpression" ? this.parentOf(parent) : { parent, child: node };
  }

  /** Returns the variable that a node names, if the node is an identifier declared inside the function. */
  localVariable(node: AnyNode): LocalVariable | undefined {
    return this.#variables.get(node) ?? undefined;
  }

  /** Whether a node is a reference to a captured or global variable. */
  isFree(node: AnyNode): node is Identifier {
    return this.#variables.get(node) === null;
  }

  /** Whether an expression is assigned to, updated or deleted. */
  isWritten(node: AnyNode): boolean {
    const { parent, child } = this.parentOf(node);
    switch (parent?.type) {
      case "AssignmentExpression":
      case "AssignmentPattern":
      case "ForInStatement":
      case "ForOfStatement":
        return parent.left === child;
      case "UpdateExpression":
      case "ArrayPattern":
      case "RestElement":
        return true;
      case "UnaryExpression":
        return parent.operator === "delete";
      case "Property":
        return parent.value === child && this.#parents.get(parent)?.type === "ObjectPattern";
      default:
        return false;
    }
  }

  /** Whether an expression is called, with or without `new`, or is the tag of a template. */
  isCallee(node: AnyNode): boolean {
    const { parent, child } = this.parentOf(node);
    if (parent?.type === "TaggedTemplateExpression") return parent.tag === child;
    return (parent?.type === "CallExpression" || parent?.type === "NewExpression") && parent.callee === child;
  }
}

function isDynamic(node: AnyNode): boolean {
  if (node.type === "Identifier") return node.name === "arguments" || node.name === "eval";
  return node.type === "WithStatement";
}

/** Returns the key of `object.key`, `object["key"]`, `object[0]` or a property, or undefined if it is computed. */
export function staticKeyOf(node: MemberExpression | Property | AssignmentProperty): string | number | undefined {
  const key = node.type === "MemberExpression" ? node.property : node.key;
  if (key.type === "Identifier") return node.computed ? undefined : key.name;
  if (key.type !== "Literal") return undefined;
  return typeof key.value === "string" || typeof key.value === "number" ? key.value : undefined;
}

export function isFunctionLiteral(node: AnyNode | undefined): node is AnyNode & FunctionNode {
  return node?.type === "ArrowFunctionExpression" || node?.type === "FunctionExpression";
}

/** Returns the expression of a function whose body is one expression or one `return` statement. */
export function soleReturnValue({ body }: FunctionNode): AnyNode | undefined {
  if (body.type !== "BlockStatement") return body;
  const [statement, ...others] = body.body;
  return statement?.type === "ReturnStatement" && others.length === 0 ? (statement.argument ?? undefined) : undefined;
}

/** Returns the properties of an object literal if all of them are data properties with distinct identifier names. */
export function plainProperties(node: ObjectExpression): Map<string, AnyNode> | undefined {
  const properties = new Map<string, AnyNode>();
  for (const property of node.properties) {
    if (property.type !== "Property" || property.kind !== "init") return undefined;
    const name = staticKeyOf(property);
    // Integer keys are reordered, and `__proto__` sets the prototype.
    if (typeof name !== "string" || /^\d|^__proto__$/.test(name) || properties.has(name)) return undefined;
    properties.set(name, property.value);
  }
  return properties.size > 0 ? properties : undefined;
}

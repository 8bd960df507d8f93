/**
 * Finds the names that a function takes from outside, and how it uses them. eslint-scope resolves the identifiers.
 * This module adds the bindings that it does not track: `this`, `new.target`, `super` and private names.
 *
 * A name is free if nothing inside the function binds it. `this`, `arguments` and `new.target` are free if the function
 * is an arrow function and only arrow functions enclose the use.
 */

import type { AnyNode } from "acorn";
import type { Reference, Scope, Variable } from "eslint-scope";
import { describeUse } from "./describe-use.js";
import type { FreeVariables, NameUse, Span } from "./name-use.js";
import type { ParsedFunction } from "./parse-function.js";
import { analyzeScopes, blockFunctionsOf } from "./scopes.js";
import type { ClassNode } from "./syntax.js";
import { childrenOf, isClassNode } from "./syntax.js";

/** The implicit bindings that are visible at a node. */
interface Context {
  /** `this`, `arguments` and `new.target` come from outside the analyzed function. */
  readonly lexicalThis: boolean;
  /** `super` is that of the analyzed function. */
  readonly ownSuper: boolean;
  readonly privates: ReadonlySet<string>;
}

/**
 * If the function is a class, its heritage, computed keys, static initializers and static blocks are ignored, because
 * they ran when the class was defined and never run again.
 */
export function findFreeVariables(parsed: ParsedFunction, isSloppy = false): FreeVariables {
  return new Analysis(parsed, isSloppy).found;
}

class Analysis {
  readonly found = {
    names: new Map<string, NameUse[]>(),
    thisUses: [] as Span[],
    argumentsUses: [] as Span[],
    newTargetUses: [] as Span[],
    superUses: [] as Span[],
    dynamicImports: [] as Span[],
    importMetas: [] as Span[],
    privateNames: new Set<string>(),
    usesOwnName: false,
    assignsOwnName: false,
    usesEval: false,
    blockFunctions: new Set<string>(),
    parameterUses: new Map<string, NameUse[]>(),
  };
  readonly #root: AnyNode;
  readonly #base: number;
  readonly #references = new Map<object, Reference>();
  readonly #hoisted: readonly Variable[];
  readonly #ancestors: AnyNode[] = [];

  constructor({ node, base, kind }: ParsedFunction, isSloppy: boolean) {
    this.#root = node;
    this.#base = base;
    const manager = analyzeScopes(node);
    for (const scope of manager.scopes) {
      for (const reference of scope.references) this.#references.set(reference.identifier, reference);
    }
    const blockFunctions = blockFunctionsOf(manager);
    this.#hoisted = isSloppy ? blockFunctions.filter(({ scope }) => !scope.isStrict) : [];
    if (!isSloppy) {
      for (const { name } of blockFunctions) this.found.blockFunctions.add(name);
    }
    this.#visit(node, { lexicalThis: kind === "arrow", ownSuper: kind !== "class", privates: new Set() });
  }

  #visit(node: AnyNode, context: Context): void {
    this.#record(node, context);
    this.#ancestors.push(node);
    if (isClassNode(node)) this.#visitClass(node, context);
    else {
      const rebinds =
        node !== this.#root && (node.type === "FunctionExpression" || node.type === "FunctionDeclaration");
      const inner = rebinds ? { ...context, lexicalThis: false, ownSuper: false } : context;
      for (const child of childrenOf(node)) this.#visit(child, inner);
    }
    this.#ancestors.pop();
  }

  #visitClass(node: ClassNode, context: Context): void {
    const isRoot = node === this.#root;
    if (node.superClass && !isRoot) this.#visit(node.superClass, context);
    const privates = new Set(context.privates);
    for (const member of node.body.body) {
      if (member.type !== "StaticBlock" && member.key.type === "PrivateIdentifier") privates.add(member.key.name);
    }
    for (const member of node.body.body) {
      const isStaticBlock = member.type === "StaticBlock";
      if (isRoot && (isStaticBlock || (member.type === "PropertyDefinition" && member.static))) continue;
      if (!isRoot && !isStaticBlock && member.computed) this.#visit(member.key, { ...context, privates });
      const code = isStaticBlock ? member : member.value;
      if (code) this.#visit(code, { lexicalThis: false, ownSuper: false, privates });
    }
  }

  #record(node: AnyNode, { lexicalThis, ownSuper, privates }: Context): void {
    const { found } = this;
    switch (node.type) {
      case "Identifier":
        this.#recordIdentifier(node, lexicalThis);
        break;
      case "ThisExpression":
        if (lexicalThis) found.thisUses.push(this.#span(node));
        break;
      case "Super":
        if (ownSuper) found.superUses.push(this.#span(node));
        break;
      case "MetaProperty":
        if (node.meta.name === "import") found.importMetas.push(this.#span(node));
        else if (lexicalThis) found.newTargetUses.push(this.#span(node));
        break;
      case "ImportExpression":
        found.dynamicImports.push(this.#span({ start: node.start, end: node.start + "import".length }));
        break;
      case "PrivateIdentifier":
        if (!privates.has(node.name)) found.privateNames.add(node.name);
        break;
      default:
    }
  }

  #recordIdentifier(node: AnyNode, lexicalThis: boolean): void {
    const reference = this.#references.get(node);
    if (reference === undefined || this.#refersToHoisted(reference, node)) return;
    const { found } = this;
    const { resolved, identifier } = reference;
    const { name } = identifier;
    if (resolved === null && name === "arguments") {
      if (lexicalThis) found.argumentsUses.push(this.#span(node));
    } else if (resolved === null) {
      const use = describeUse(reference, this.#ancestors, this.#base);
      if (name === "eval" && use.called === true) found.usesEval = true;
      addUse(found.names, name, use);
    } else if ((resolved.scope.block as object) !== this.#root) {
      return;
    } else if (resolved.scope.type !== "function") {
      found.usesOwnName = true;
      found.assignsOwnName ||= reference.isWrite();
    } else if (isParameter(resolved) && !(reference.init === true && !isInBody(node, resolved.scope))) {
      addUse(found.parameterUses, name, describeUse(reference, this.#ancestors, this.#base));
    }
  }

  /** Whether a function that is declared in a block of non-strict code hides the variable that eslint-scope found. */
  #refersToHoisted({ from, resolved, identifier }: Reference, node: AnyNode): boolean {
    return this.#hoisted.some(({ name, scope: { variableScope } }) => {
      if (name !== identifier.name || !isInBody(node, variableScope)) return false;
      for (let scope: Scope | null = from; scope !== null && scope !== resolved?.scope; scope = scope.upper) {
        if (scope === variableScope) return true;
      }
      return false;
    });
  }

  #span({ start, end }: Span): Span {
    return { start: start - this.#base, end: end - this.#base };
  }
}

/** `arguments` has no definition, and counts as a parameter because it exposes them all. */
function isParameter({ defs }: Variable): boolean {
  return defs.length === 0 || defs.some(({ type }) => type === "Parameter");
}

function isInBody(node: AnyNode, { block }: Scope): boolean {
  return node.start >= (block as unknown as { body: Span }).body.start;
}

function addUse(nameToUses: Map<string, NameUse[]>, name: string, use: NameUse): void {
  const uses = nameToUses.get(name);
  if (uses === undefined) nameToUses.set(name, [use]);
  else uses.push(use);
}

/**
 * Reads a file's imports, calls and assignments from its syntax tree, as the input of value-flow.ts. It understands the
 * output of the common compilers, because most files are read as they run.
 */

import { isBuiltin } from "node:module";
import { basename, dirname, extname, resolve } from "node:path";
import { soleReturnValue } from "@volley/engine/analysis/function-tree.js";
import { calleeOf, type KeyedNode, keyOf, literalKey, nameOf } from "@volley/engine/analysis/member-names.js";
import {
  type ClassNode,
  childrenOf,
  type FunctionNode,
  identifierName,
  isClassNode,
  isFunctionNode,
} from "@volley/engine/analysis/syntax.js";
import type {
  AnyNode,
  AssignmentExpression,
  CallExpression,
  ExportAllDeclaration,
  ExportNamedDeclaration,
  ImportDeclaration,
  NewExpression,
  VariableDeclarator,
} from "acorn";
import { isBundle, type SourceFile } from "../modules/user-sources.js";
import { type Load, loadAt } from "../source/module-loads.js";
import { SourceCode } from "../source/source-code.js";
import { decoratorsOf, isTypeOnly, type SyntaxTree, unwrapped } from "../source/syntax-tree.js";
import { type Call, Callable, Cell, type Term, termsOf } from "./value-flow.js";

/** Stands for a computed key in a member path. */
export const COMPUTED_MEMBER = "*";

/**
 * What happens to the value of an expression. `awaited` is dropped after `await`, `chained` is the receiver of a dropped
 * call, and `returned` is the result of the enclosing function.
 */
export type ResultUse = "dropped" | "awaited" | "chained" | "returned" | "used";

export interface Site {
  readonly text: string;
  readonly start: number;
  readonly within: Callable;
}

export interface CallSite extends Site, Call {
  /** The name of the function or method, as it is written. */
  readonly name: string;
  readonly result: ResultUse;
  readonly isNew: boolean;
  /** The first argument, if it is a string or a number. */
  readonly literal: string | number | undefined;
  readonly subject: string | undefined;
  readonly constants: Constants;
  /** The result is applied to a class or to one of its members. */
  isDecorator: boolean;
}

/** The literals among the arguments of a call or in an assigned value, by their position and keys, such as `1.precision`. */
export type Constants = readonly (readonly [path: string, value: string])[];

export interface WriteSite extends Site {
  /** The object whose property is assigned or deleted. */
  readonly holder: readonly Term[];
  readonly values: readonly Term[];
  readonly name: string;
  readonly constants: Constants;
}

export interface LoadSite extends Site {
  readonly specifier: string;
  readonly isPackage: boolean;
  readonly kind: Load["kind"];
  /** The module is loaded only for its side effects. */
  readonly isForEffects: boolean;
  /** That is only known because no code reads its variable. Compilers bind every import, and authors leave unused ones. */
  readonly isUnusedBinding: boolean;
}

/** Identifies one of the program's modules by its base name, which is the same for every loader and path alias. */
export function moduleKey(specifier: string, from: string): string {
  const path = resolve(dirname(from), specifier);
  const name = basename(path, extname(path));
  return name === "index" ? basename(dirname(path)) : name;
}

export class SourceIndex {
  readonly file: SourceFile;
  readonly top = new Callable();
  readonly calls: CallSite[] = [];
  /** Calls that are not written out, such as that of the callback of `forEach`. */
  readonly callbacks: Call[] = [];
  readonly writes: WriteSite[] = [];
  readonly loads: LoadSite[] = [];
  /** How the specifiers begin of the loads whose values cannot be followed. The empty string stands for any package. */
  readonly hiddenLoads: string[] = [];
  /** Some call is passed a prototype, so any call may have returned a decorator: `type(Animal.prototype, "legs")`. */
  passesPrototype = false;

  /** `properties` maps the names of properties and exports to their values. A program's files share it. */
  constructor(
    file: SourceFile,
    tree: SyntaxTree,
    properties: Map<string, Cell>,
    isPackage: (specifier: string) => boolean,
  ) {
    this.file = file;
    new FactReader(this, tree, properties, isPackage).read();
  }
}

/** A call, after `call` or `apply` has been taken away. `method` is the name of the method as it was written, or empty. */
interface CallParts {
  readonly target: AnyNode;
  readonly list: readonly AnyNode[];
  readonly self: Term[];
  readonly method: string;
}

/** Walks the tree once. The index outlives it, and does not refer to the tree. */
class FactReader {
  readonly #sourceIndex: SourceIndex;
  readonly #tree: SyntaxTree;
  readonly #properties: Map<string, Cell>;
  readonly #isBundle: boolean;
  readonly #isPackage: (specifier: string) => boolean;
  readonly #identifierToCell = new Map<unknown, Cell>();
  /** The declarations of the variables that are never read. */
  readonly #unused = new Set<unknown>();
  /** The calls that load a module into such a variable. */
  readonly #unusedLoads = new Set<AnyNode>();
  readonly #nodeToCall = new Map<AnyNode, CallSite>();
  /** The cells of the program's own modules. */
  readonly #modules = new Set<Cell>();
  /** The functions that assign to the `exports` of a parameter, as the entries in a bundler's table of modules do. */
  readonly #tableEntries = new Set<Callable>();
  #within: Callable;
  /** The value of `this` in the enclosing function that is not an arrow. */
  #receiver: Cell;

  constructor(
    sourceIndex: SourceIndex,
    tree: SyntaxTree,
    properties: Map<string, Cell>,
    isPackage: (specifier: string) => boolean,
  ) {
    this.#sourceIndex = sourceIndex;
    this.#tree = tree;
    this.#isBundle = isBundle(tree.text);
    this.#properties = properties;
    this.#isPackage = isPackage;
    this.#within = sourceIndex.top;
    this.#receiver = sourceIndex.top.receiver;
  }

  read(): void {
    if (this.#isBundle) this.#sourceIndex.hiddenLoads.push("");
    for (const { type, variables } of this.#tree.scopes.scopes) {
      for (const { name, identifiers, references } of variables) {
        // A class declares its name twice, inside and outside of its body.
        const declared = this.#identifierToCell.get(identifiers[0]);
        const cell = declared ?? (type === "module" || type === "global" ? this.#topLevel(name) : new Cell());
        for (const node of [...identifiers, ...references.map(({ identifier }) => identifier)])
          this.#identifierToCell.set(node, cell);
        if (this.#tree.isJavaScript && !references.some((reference) => reference.isRead()))
          this.#unused.add(identifiers[0]);
      }
    }
    this.#visit(this.#tree.root);
  }

  /** Records what a node does, and returns the values that it may have. */
  #visit(wrapped: AnyNode | null | undefined, use: ResultUse = "used"): Term[] {
    if (!wrapped) return [];
    const node = unwrapped(wrapped);
    if (isFunctionNode(node)) return this.#function(node);
    if (isClassNode(node)) return this.#class(node);
    switch (node.type) {
      case "Identifier":
        return this.#variable(node.name, node);
      case "ThisExpression":
        return termsOf(this.#receiver);
      case "MemberExpression":
        if (node.computed) this.#visit(node.property);
        return this.#member(this.#visit(node.object, use === "chained" ? use : "used"), keyText(node));
      case "CallExpression":
      case "NewExpression":
        return this.#call(node, use);
      case "ImportExpression":
        return this.#load(node, isDropped(use));
      case "AwaitExpression":
        return this.#visit(node.argument, use === "dropped" ? "awaited" : use);
      case "SequenceExpression":
        for (const item of node.expressions.slice(0, -1)) this.#visit(item, "dropped");
        return this.#visit(node.expressions.at(-1), use);
      case "LogicalExpression":
        return [...this.#visit(node.left), ...this.#visit(node.right, use)];
      case "ConditionalExpression":
        this.#visit(node.test);
        return [...this.#visit(node.consequent, use), ...this.#visit(node.alternate, use)];
      case "ArrayExpression":
        return node.elements.flatMap((item) => indirect(this.#visit(item)));
      case "AssignmentExpression": {
        const values = this.#visit(node.right);
        this.#findTableEntry(node);
        if (use === "dropped") this.#findDecorator(node.right);
        return this.#assign(node.left, values, node);
      }
      default:
        this.#visitForEffects(node, use);
        return [];
    }
  }

  #visitForEffects(node: AnyNode, use: ResultUse): void {
    if (node.type === "ExpressionStatement") {
      this.#visit(node.expression, "dropped");
    } else if (node.type === "UpdateExpression" || (node.type === "UnaryExpression" && node.operator === "delete")) {
      this.#assign(node.argument, [], node);
    } else if (node.type === "UnaryExpression") {
      this.#visit(node.argument, node.operator === "void" ? "dropped" : use);
    } else if (node.type === "ReturnStatement") {
      this.#within.result.sources.push(...this.#visit(node.argument, "returned"));
    } else if (node.type === "VariableDeclarator") {
      this.#declare(node);
    } else if (node.type === "ImportDeclaration") {
      this.#import(node);
    } else if (node.type === "ExportDefaultDeclaration") {
      this.#store("default", this.#visit(node.declaration));
    } else if (node.type === "ExportNamedDeclaration" || node.type === "ExportAllDeclaration") {
      this.#export(node);
    } else if (node.type === "Property" || node.type === "PropertyDefinition" || node.type === "MethodDefinition") {
      this.#decorate(node);
      const values = this.#visit(node.value);
      this.#store(keyText(node), "kind" in node && node.kind === "get" ? resultsOf(values) : values);
    } else if (node.type === "ForOfStatement") {
      const target = node.left.type === "VariableDeclaration" ? node.left.declarations[0]?.id : node.left;
      this.#assign(target, indirect(this.#visit(node.right)), node.left);
      this.#visit(node.body);
    } else {
      for (const child of childrenOf(node)) this.#visit(child);
    }
  }

  #findTableEntry({ left }: AssignmentExpression): void {
    if (left.type !== "MemberExpression" || keyOf(left) !== "exports") return;
    const module = this.#identifierToCell.get(left.object);
    const isParameter = module?.sources.some(({ cell }) => this.#within.parameters.includes(cell));
    if (isParameter === true) this.#tableEntries.add(this.#within);
  }

  #site(node: AnyNode): Site {
    return { text: this.#tree.text.slice(node.start, node.end), start: node.start, within: this.#within };
  }

  #variable(name: string, node: AnyNode): Term[] {
    const cell = this.#identifierToCell.get(node);
    if (cell !== undefined) return termsOf(cell);
    if (name !== "Object" && name !== "Reflect") return termsOf(this.#topLevel(name));
    return termsOf(new Cell({ specifier: "", file: "", path: [name], isIndirect: false }));
  }

  /** These are found by name, because the scope analysis does not resolve the names in decorators. */
  #topLevel(name: string): Cell {
    return this.#property(`${this.#sourceIndex.file.path} ${name}`);
  }

  #property(name: string): Cell {
    const cell = this.#properties.get(name) ?? new Cell();
    this.#properties.set(name, cell);
    return cell;
  }

  /** A module and its default export are not told apart, because loaders disagree about them. */
  #member(objects: readonly Term[], name: string): Term[] {
    if (name === "default") return [...objects];
    const members = objects.map((term) => ({ ...term, path: [...term.path, name] }));
    if (name === COMPUTED_MEMBER) return members;
    const isByName = !objects.some((term) => this.#isModule(term));
    // The packages in a bundle use every name for something else.
    if (isByName && this.#isBundle) return members;
    return [...members, { cell: this.#property(name), path: [], isIndirect: true, isByName }];
  }

  /** Whether a term is one of the program's modules, or a variable that was initialized with one. */
  #isModule({ cell, path, isIndirect }: Term): boolean {
    if (path.length > 0 || isIndirect === true) return false;
    const [first] = cell.sources;
    return this.#modules.has(cell) || (first?.path.length === 0 && this.#modules.has(first.cell));
  }

  #store(name: string, values: readonly Term[]): void {
    const isModule = name === "default" || name === "exports";
    this.#property(isModule ? `module ${moduleKey(this.#sourceIndex.file.path, "")}` : name).sources.push(...values);
  }

  #declare({ id, init }: VariableDeclarator): void {
    let call: AnyNode | null | undefined = this.#unused.has(id) ? init : undefined;
    if (call?.type === "AwaitExpression") call = call.argument;
    // The load may be the first argument of an interop helper, which a minifier renames.
    if (call?.type === "CallExpression" && loadAt(call, this.#tree) === undefined) [call] = call.arguments;
    if (call) this.#unusedLoads.add(call);
    this.#assign(id, this.#visit(init), id);
  }

  #assign(wrapped: AnyNode | null | undefined, values: Term[], statement: AnyNode): Term[] {
    if (!wrapped) return values;
    const target = unwrapped(wrapped);
    if (target.type === "Identifier") {
      this.#variable(target.name, target)[0]?.cell.sources.push(...values);
    } else if (target.type === "MemberExpression") {
      const name = keyText(target);
      const constants = statement.type === "AssignmentExpression" ? constantsOf(statement.right, "") : [];
      this.#sourceIndex.writes.push({
        ...this.#site(statement),
        holder: this.#visit(target.object),
        name,
        constants,
        values,
      });
      this.#store(name, values);
    } else if (target.type === "AssignmentPattern") {
      this.#assign(target.left, [...values, ...this.#visit(target.right)], statement);
    } else if (target.type === "ObjectPattern") {
      for (const item of target.properties) {
        if (item.type === "RestElement") this.#assign(item, this.#member(values, COMPUTED_MEMBER), statement);
        else this.#assign(item.value, this.#member(values, keyText(item)), statement);
      }
    } else if (target.type === "ArrayPattern") {
      for (const item of target.elements) this.#assign(item, indirect(values), statement);
    } else if (target.type === "RestElement") {
      this.#assign(target.argument, values, statement);
    }
    return values;
  }

  #function(node: FunctionNode): Term[] {
    const { loads, hiddenLoads } = this.#sourceIndex;
    const outer = this.#within;
    const callable = new Callable();
    outer.inner.push(callable);
    this.#within = callable;
    const outerReceiver = this.#receiver;
    if (node.type !== "ArrowFunctionExpression") this.#receiver = callable.receiver;
    for (const parameter of node.params) {
      const cell = new Cell();
      callable.parameters.push(cell);
      this.#assign(parameter, termsOf(cell), parameter);
    }
    const firstLoad = loads.length;
    callable.result.sources.push(...this.#visit(node.body, "returned"));
    // Other entries get these exports by a number, which cannot be followed.
    if (this.#tableEntries.has(callable))
      hiddenLoads.push(...loads.slice(firstLoad).map(({ specifier }) => `${specifier}/`));
    this.#within = outer;
    this.#receiver = outerReceiver;
    return this.#assign(node.id, termsOf(new Cell(callable)), node);
  }

  #class(node: ClassNode): Term[] {
    const constructors: Term[] = [];
    this.#visit(node.superClass);
    this.#decorate(node);
    for (const member of node.body.body) {
      if (member.type === "MethodDefinition" && member.kind === "constructor")
        constructors.push(...this.#visit(member.value));
      else this.#visit(member);
    }
    return this.#assign(node.id, constructors, node);
  }

  #specifierPrefix(argument: AnyNode | undefined): string {
    const references = this.#tree.scopes.scopes.flatMap((scope) => scope.references);
    const [definition] = references.find(({ identifier }) => Object.is(identifier, argument))?.resolved?.defs ?? [];
    const isConstant =
      definition?.type === "Variable" && definition.parent.kind === "const" && definition.node.id.type === "Identifier";
    const value = isConstant ? ((definition.node.init ?? undefined) as AnyNode | undefined) : argument;
    return this.#resolvesPath(value) ? "/" : prefixOf(value);
  }

  /** Other functions of that name, such as `require.resolve`, may return the file of a package. */
  #resolvesPath(node: AnyNode | undefined): boolean {
    if (node?.type !== "CallExpression") return false;
    let root: AnyNode = calleeOf(node);
    if (nameOf(root) !== "resolve") return false;
    while (root.type === "MemberExpression") root = root.object;
    const load = SourceCode.ofLoadedModule(this.#sourceIndex.file.source).importTable.names.get(nameOf(root));
    return /^(node:)?path$/.test(load?.specifier ?? "");
  }

  #load(node: AnyNode, isDroppedResult: boolean, isUnusedBinding = this.#unusedLoads.has(node)): Term[] {
    const load = loadAt(node, this.#tree);
    if (load === undefined) return [];
    const { kind, specifier = "", argument } = load;
    if (load.specifier === undefined) this.#sourceIndex.hiddenLoads.push(this.#specifierPrefix(argument));
    if (isBuiltin(specifier)) return [];
    const isPackage = this.#isPackage(specifier);
    const file = this.#sourceIndex.file.path;
    const isForEffects = isDroppedResult || isUnusedBinding;
    this.#sourceIndex.loads.push({ ...this.#site(node), specifier, isPackage, kind, isForEffects, isUnusedBinding });
    if (isPackage) return termsOf(new Cell({ specifier, file, path: [], isIndirect: false }));
    const module = this.#property(`module ${moduleKey(specifier, file)}`);
    this.#modules.add(module);
    return termsOf(module);
  }

  #import(node: ImportDeclaration): void {
    const { specifiers } = node;
    const isUnused = specifiers.length > 0 && specifiers.every(({ local }) => this.#unused.has(local));
    const module = this.#load(node, specifiers.length === 0, isUnused);
    for (const item of specifiers)
      this.#assign(
        item.local,
        item.type === "ImportSpecifier" ? this.#member(module, nameOf(item.imported)) : module,
        node,
      );
  }

  #export(node: ExportNamedDeclaration | ExportAllDeclaration): void {
    if (isTypeOnly(node)) return;
    const module = this.#load(node, false);
    if (node.type === "ExportAllDeclaration") {
      this.#store(node.exported ? nameOf(node.exported) : "default", module);
      return;
    }
    for (const { local, exported } of node.specifiers)
      this.#store(nameOf(exported), node.source ? this.#member(module, nameOf(local)) : this.#visit(local));
    const names = declaredNames(node.declaration);
    for (const name of names) this.#unused.delete(name);
    this.#visit(node.declaration);
    for (const name of names) this.#store(nameOf(name), this.#visit(name));
  }

  #call(node: CallExpression | NewExpression, use: ResultUse): Term[] {
    const target = calleeOf(node);
    const [first, ...others] = node.arguments;
    // esbuild wraps functions to keep their names.
    if (nameOf(target).startsWith("__name")) return this.#visit(first);
    if (loadAt(node, this.#tree) !== undefined) return this.#load(node, isDropped(use) && node.arguments.length === 1);
    const method = target.type === "MemberExpression" ? keyText(target) : "";
    if (target.type !== "MemberExpression" || !["bind", "call", "apply"].includes(method))
      return this.#plainCall(node, use, { target, list: node.arguments, self: [], method });
    // `f.call(self, a)` is `f(a)` with a receiver. The arguments of `apply` and `bind` are not followed into `f`.
    const self = this.#visit(first);
    if (method === "call") return this.#plainCall(node, use, { target: target.object, list: others, self, method });
    for (const item of others) this.#visit(item);
    if (method === "apply") return this.#plainCall(node, use, { target: target.object, list: [], self, method });
    const bound = this.#visit(target.object);
    this.#sourceIndex.callbacks.push({ callee: bound, args: [], receiver: self });
    return bound;
  }

  #plainCall(node: CallExpression | NewExpression, use: ResultUse, { target, list, self, method }: CallParts): Term[] {
    const { name, receiver, callee } = this.#callee(target, use, method);
    const args = list.map((item) => this.#visit(item));
    const isNew = node.type === "NewExpression";
    const constants = list.flatMap((item, index) => constantsOf(item, String(index)));
    const ofArguments = { args, constants, literal: literalKey(list[0]), subject: subjectOf(list[0]) };
    const own = { name, callee, isNew, result: isNew ? "used" : use, receiver: self, isDecorator: false } as const;
    const call: CallSite = { ...this.#site(node), ...own, ...ofArguments };
    this.#nodeToCall.set(node, call);
    this.#sourceIndex.calls.push(call);
    if (isDropped(use)) this.#findDecorator(node);
    this.#readHelper(name, list, args);
    this.#addCallbacks(method, receiver, args);
    const [firstArgument = []] = args;
    if (method === "then") return resultsOf(firstArgument);
    // Interop helpers, such as `__toESM(require("x"))`, and `Promise.all` return what they are given.
    const [first] = node.arguments;
    const isHelper = target.type !== "MemberExpression" || name.startsWith("_");
    const isInterop = isHelper && first?.type === "CallExpression" && loadAt(first, this.#tree) !== undefined;
    return isInterop || method === "all" ? firstArgument : resultsOf(callee);
  }

  /** For `a.b()`, returns the name "b", the values of `a` and those of `a.b`. For `f()`, both are the values of `f`. */
  #callee(target: AnyNode, use: ResultUse, method: string): { name: string; receiver: Term[]; callee: Term[] } {
    const useOfReceiver = use === "used" || use === "returned" ? "used" : "chained";
    if (target.type !== "MemberExpression") {
      const callee = this.#visit(target, useOfReceiver);
      return { name: nameOf(target), receiver: callee, callee };
    }
    const name = keyText(target);
    const receiver = this.#visit(target.object, useOfReceiver);
    return { name, receiver, callee: method === "then" ? [] : this.#member(receiver, name) };
  }

  /** `promise.then(f)` calls `f` with the promised value, and `list.forEach(f, self)` with the elements and a receiver. */
  #addCallbacks(method: string, receiver: Term[], [callee = [], self = []]: readonly Term[][]): void {
    const { callbacks } = this.#sourceIndex;
    if (method === "then") callbacks.push({ callee, args: [receiver] });
    if (method === "forEach" || method === "map")
      callbacks.push({ callee, args: [indirect(receiver)] }, { callee, args: [], receiver: self });
  }

  /** Reads the calls with which compilers define exports and apply decorators. */
  #readHelper(name: string, list: readonly AnyNode[], args: readonly Term[][]): void {
    const [first, second, third] = list;
    if (first === undefined || second === undefined) return;
    if (name === "__vite_ssr_exportName__") this.#store(nameOf(first), resultsOf(args[1] ?? []));
    if (name === "__export") this.#readGetters(second);
    if (name === "defineProperty" && third !== undefined) this.#readGetters(third, nameOf(second));
    else if (nameOf(first) === "prototype") this.#sourceIndex.passesPrototype = true;
    const isApplied = third === undefined ? second.type === "Identifier" : nameOf(second) === "prototype";
    // A minifier renames the helper, and Vite imports it as a default export.
    const isHelper = first.type === "ArrayExpression" && isApplied && (name.length <= 2 || name === "default");
    if (!isHelper && !name.includes("decorate")) return;
    for (const item of first.type === "ArrayExpression" ? first.elements : [first]) {
      for (const decorator of item?.type === "CallExpression" ? [item, ...item.arguments] : [])
        this.#markDecorator(decorator);
    }
  }

  /** Reads `{ name: () => value }`, or the descriptor `{ get() { return value; } }` of the export `exported`. */
  #readGetters(object: AnyNode, exported?: string): void {
    for (const property of propertiesOf(object)) {
      if (!isFunctionNode(property.value)) continue;
      const value = soleReturnValue(property.value);
      if (value?.type === "Identifier" || value?.type === "MemberExpression")
        this.#store(exported ?? keyText(property), this.#visit(value));
    }
  }

  /** Finds a decorator that is applied by a plain call: `Type(() => Leg)(Animal.prototype, "legs")`, `Entity()(Animal)`. */
  #findDecorator(call: AnyNode): void {
    if (call.type !== "CallExpression") return;
    const [target] = call.arguments;
    // By convention, the name of a class is capitalized. A minifier shortens it.
    const name = nameOf(target);
    const isClass = target?.type === "Identifier" && (name.length <= 2 || name[0] !== name[0]?.toLowerCase());
    if (isClass || name === "prototype") this.#markDecorator(call.callee);
  }

  #decorate(node: AnyNode): void {
    for (const decorator of decoratorsOf(node)) {
      this.#visit(decorator);
      this.#markDecorator(decorator);
    }
  }

  #markDecorator(node: AnyNode): void {
    const call = this.#nodeToCall.get(node);
    if (call !== undefined) call.isDecorator = true;
  }
}

export function isDropped(use: ResultUse): boolean {
  return use === "dropped" || use === "awaited";
}

function indirect(terms: readonly Term[]): Term[] {
  return terms.map((term) => ({ ...term, isIndirect: true }));
}

function resultsOf(callee: readonly Term[]): Term[] {
  return termsOf(new Cell(undefined, callee));
}

function keyText(node: KeyedNode): string {
  return String(keyOf(node) ?? COMPUTED_MEMBER);
}

/** Returns the properties of an object literal or a pattern, without a spread or a rest. */
function propertiesOf(node: AnyNode) {
  const all = node.type === "ObjectExpression" || node.type === "ObjectPattern" ? [...node.properties] : [];
  return all.filter((property) => property.type === "Property");
}

/** Returns the identifiers that an exported declaration binds. */
function declaredNames(declaration: ExportNamedDeclaration["declaration"]): AnyNode[] {
  if (!declaration) return [];
  const targets =
    declaration.type === "VariableDeclaration" ? declaration.declarations.map(({ id }) => id) : [declaration.id];
  const names = targets.flatMap((id) => (id ? [id, ...propertiesOf(id).map(({ value }) => value)] : []));
  return names.filter((name) => identifierName(name) !== undefined);
}

/** Summarizes a first argument: the name of a variable or a member, the keys of an object, or undefined if there is none. */
function subjectOf(node: AnyNode | undefined): string | undefined {
  if (node === undefined) return undefined;
  if (node.type === "ObjectExpression")
    return `{${node.properties.map((item) => (item.type === "Property" ? keyText(item) : COMPUTED_MEMBER)).sort()}}`;
  // Compilers turn a default import into a member.
  return nameOf(node) === "default" ? "" : nameOf(node);
}

function constantsOf(node: AnyNode, path: string): Constants {
  if (node.type === "Literal") return [[path, String(node.value)]];
  return propertiesOf(node).flatMap((item) => constantsOf(item.value, `${path}.${keyText(item)}`));
}

/** Returns the constant beginning of a computed specifier. A path or URL that a call builds names a file, as "/" does. */
function prefixOf(node: AnyNode | undefined): string {
  if (node?.type === "BinaryExpression") return prefixOf(node.left);
  if (node?.type === "TemplateLiteral") return node.quasis[0]?.value.raw || prefixOf(node.expressions[0]);
  const made = node?.type === "MemberExpression" ? node.object : node;
  const isPath =
    made?.type === "NewExpression" || (made?.type === "CallExpression" && buildsPath(nameOf(calleeOf(made))));
  return isPath ? "/" : String(literalKey(node) ?? "");
}

function buildsPath(name: string): boolean {
  return name === "join" || name === "pathToFileURL";
}

/**
 * Reads a file's imports, calls and assignments from its syntax tree, as the input of value-flow.ts. It understands the
 * output of the common compilers, because most files are read as they run.
 */

import { isBuiltin } from "node:module";
import { basename, dirname, extname, resolve } from "node:path";
import { literalKey, memberName } from "@volley/engine/analysis/member-names.js";
import { analyzeScopes } from "@volley/engine/analysis/scopes.js";
import { type AnyNode, childrenOf, isClassNode, isFunctionNode, isNode } from "@volley/engine/analysis/syntax.js";
import type { Program } from "acorn";
import { isBundle, type SourceFile } from "../modules/user-sources.js";
import { type Call, Callable, Cell, type Term, termsOf } from "./value-flow.js";

/** Stands for a computed key in a member path. */
const COMPUTED_MEMBER = "*";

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
  readonly name: string;
  readonly constants: Constants;
}

export interface LoadSite extends Site {
  readonly specifier: string;
  readonly isPackage: boolean;
  readonly kind: "import" | "require" | "dynamic";
  /** The module is loaded only for its side effects. */
  readonly isForEffects: boolean;
}

/** Identifies one of the program's modules by its base name, which is the same for every loader and path alias. */
export function moduleKey(specifier: string, from: string): string {
  const path = resolve(dirname(from), specifier);
  const name = basename(path, extname(path));
  return name === "index" ? basename(dirname(path)) : name;
}

/** These wrap an expression without changing its value. */
const WRAPPERS = new Set([
  "ChainExpression",
  "TSAsExpression",
  "TSNonNullExpression",
  "TSSatisfiesExpression",
  "TSTypeAssertion",
]);
const VITE_IMPORT = "__vite_ssr_import_";
const VITE_DYNAMIC_IMPORT = "__vite_ssr_dynamic_import__";

export class SourceFacts {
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

  readonly #properties: Map<string, Cell>;
  readonly #isBundle: boolean;
  readonly #isPackage: (specifier: string) => boolean;
  readonly #identifierToCell = new Map<unknown, Cell>();
  /** The variables that are never read. */
  readonly #unused = new Set<unknown>();
  readonly #nodeToCall = new Map<AnyNode, CallSite>();
  /** The cells of the program's own modules. */
  readonly #modules = new Set<Cell>();
  #within = this.top;
  /** The value of `this` in the enclosing function that is not an arrow. */
  #receiver = this.top.receiver;

  /** `properties` maps the names of properties and exports to their values. A program's files share it. */
  constructor(
    file: SourceFile,
    program: Program,
    properties: Map<string, Cell>,
    isPackage: (specifier: string) => boolean,
  ) {
    this.file = file;
    this.#isBundle = isBundle(file.source);
    if (this.#isBundle) this.hiddenLoads.push("");
    this.#properties = properties;
    this.#isPackage = isPackage;
    for (const { type, variables } of analyzeScopes(program).scopes) {
      for (const { name, identifiers, references } of variables) {
        // A class declares its name twice, inside and outside of its body.
        const declared = this.#identifierToCell.get(identifiers[0]);
        const cell = declared ?? (type === "module" || type === "global" ? this.#topLevel(name) : new Cell());
        for (const node of [...identifiers, ...references.map(({ identifier }) => identifier)])
          this.#identifierToCell.set(node, cell);
        if (references.length === 1) this.#unused.add(identifiers[0]);
      }
    }
    this.#visit(program as unknown as AnyNode);
    for (const held of [this.#identifierToCell, this.#unused, this.#nodeToCall]) held.clear();
  }

  /** Records the facts in a node, and returns the values that it may have. */
  #visit(node: unknown, use: ResultUse = "used"): Term[] {
    if (!isNode(node)) return [];
    if (WRAPPERS.has(node.type)) return this.#visit(node["expression"], use);
    if (isFunctionNode(node)) return this.#function(node);
    if (isClassNode(node)) return this.#class(node);
    switch (node.type) {
      case "Identifier":
        return this.#variable(node);
      case "ThisExpression":
        return termsOf(this.#receiver);
      case "MemberExpression":
        if (node["computed"] === true) this.#visit(node["property"]);
        return this.#member(this.#visit(node["object"], use === "chained" ? use : "used"), keyOf(node));
      case "CallExpression":
      case "NewExpression":
        return this.#call(node, use);
      case "ImportExpression":
        this.#findComputedLoad(node["source"] as AnyNode);
        return this.#load(node, node["source"] as AnyNode, "dynamic", isDropped(use));
      case "AwaitExpression":
        return this.#visit(node["argument"], use === "dropped" ? "awaited" : use);
      case "SequenceExpression":
        return listIn(node, "expressions")
          .map((item, index, all) => this.#visit(item, index === all.length - 1 ? use : "dropped"))
          .at(-1)!;
      case "LogicalExpression":
        return [...this.#visit(node["left"]), ...this.#visit(node["right"], use)];
      case "ConditionalExpression":
        this.#visit(node["test"]);
        return [...this.#visit(node["consequent"], use), ...this.#visit(node["alternate"], use)];
      case "ArrayExpression":
        return listIn(node, "elements").flatMap((item) => indirect(this.#visit(item)));
      case "AssignmentExpression": {
        const values = this.#visit(node["right"]);
        this.#findTableEntry(node);
        if (use === "dropped") this.#findDecorator(node["right"] as AnyNode);
        return this.#assign(node["left"], values, node);
      }
      default:
        this.#visitForEffects(node, use);
        return [];
    }
  }

  #visitForEffects(node: AnyNode, use: ResultUse): void {
    const { type, operator, argument } = node;
    if (type === "ExpressionStatement") {
      this.#visit(node["expression"], "dropped");
    } else if (type === "UpdateExpression" || operator === "delete") {
      this.#assign(argument, [], node);
    } else if (type === "UnaryExpression") {
      this.#visit(argument, operator === "void" ? "dropped" : use);
    } else if (type === "ReturnStatement") {
      this.#within.result.sources.push(...this.#visit(argument, "returned"));
    } else if (type === "VariableDeclarator") {
      this.#declare(node);
    } else if (type === "ImportDeclaration") {
      this.#import(node);
    } else if (type.startsWith("Export")) {
      this.#export(node);
    } else if (type === "Property" || type === "PropertyDefinition" || type === "MethodDefinition") {
      this.#define(node);
    } else if (type === "Decorator") {
      this.#decorator(node["expression"] as AnyNode);
    } else if (type === "ForOfStatement") {
      const left = node["left"] as AnyNode;
      this.#assign(listIn(left, "declarations")[0]?.["id"] ?? left, indirect(this.#visit(node["right"])), left);
      this.#visit(node["body"]);
    } else {
      for (const child of childrenOf(node)) this.#visit(child);
    }
  }

  /** Finds an external package in a bundler's table of modules: `(module) => { module.exports = require("x"); }`. */
  #findTableEntry(assignment: AnyNode): void {
    if (this.#within === this.top || nameOf(assignment["left"]) !== "exports") return;
    const load = this.loads.at(-1);
    if (load?.start === (assignment["right"] as AnyNode).start) this.hiddenLoads.push(`${load.specifier}/`);
  }

  #findComputedLoad(source: AnyNode | undefined): void {
    if (source !== undefined && literalKey(source) === undefined) this.hiddenLoads.push(prefixOf(source));
  }

  #site(node: AnyNode): Site {
    return { text: this.file.source.slice(node.start, node.end), start: node.start, within: this.#within };
  }

  #variable(node: AnyNode): Term[] {
    const name = node["name"] as string;
    const cell = this.#identifierToCell.get(node);
    if (cell !== undefined) return termsOf(cell);
    if (name !== "Object" && name !== "Reflect") return termsOf(this.#topLevel(name));
    return termsOf(new Cell({ specifier: "", file: "", path: [name], isIndirect: false }));
  }

  /** These are found by name, because the scope analysis does not resolve the names in decorators. */
  #topLevel(name: string): Cell {
    return this.#property(`${this.file.path} ${name}`);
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
    this.#property(isModule ? `module ${moduleKey(this.file.path, "")}` : name).sources.push(...values);
  }

  #define(node: AnyNode): void {
    for (const decorator of listIn(node, "decorators")) this.#visit(decorator);
    const values = this.#visit(node["value"]);
    this.#store(keyOf(node), node["kind"] === "get" ? resultsOf(values) : values);
  }

  #declare(node: AnyNode): void {
    const id = node["id"] as AnyNode;
    // Vite gives a name even to a module that is imported for its side effects.
    const isForEffects = String(id["name"]).startsWith(VITE_IMPORT) && this.#unused.has(id);
    this.#assign(id, this.#visit(node["init"], isForEffects ? "dropped" : "used"), node);
  }

  #assign(target: unknown, values: Term[], statement: AnyNode): Term[] {
    if (!isNode(target)) return values;
    if (target.type === "Identifier") {
      this.#variable(target)[0]?.cell.sources.push(...values);
    } else if (target.type === "MemberExpression") {
      const name = keyOf(target);
      const constants = constantsOf(statement["right"], "");
      this.writes.push({ ...this.#site(statement), holder: this.#visit(target["object"]), name, constants });
      this.#store(name, values);
    } else if (target.type === "AssignmentPattern") {
      this.#assign(target["left"], [...values, ...this.#visit(target["right"])], statement);
    } else if (target.type === "ObjectPattern") {
      for (const item of listIn(target, "properties"))
        this.#assign(item["value"] ?? item["argument"], this.#member(values, keyOf(item)), statement);
    } else if (target.type === "ArrayPattern") {
      for (const item of listIn(target, "elements")) this.#assign(item, indirect(values), statement);
    } else {
      this.#assign(target["expression"] ?? target["argument"] ?? target["parameter"], values, statement);
    }
    return values;
  }

  #function(node: AnyNode): Term[] {
    const outer = this.#within;
    const callable = new Callable();
    outer.inner.push(callable);
    this.#within = callable;
    const outerReceiver = this.#receiver;
    if (node.type !== "ArrowFunctionExpression") this.#receiver = callable.receiver;
    for (const parameter of listIn(node, "params")) {
      const cell = new Cell();
      callable.parameters.push(cell);
      this.#assign(parameter, termsOf(cell), parameter);
    }
    callable.result.sources.push(...this.#visit(node["body"], "returned"));
    this.#within = outer;
    this.#receiver = outerReceiver;
    return this.#assign(node["id"], termsOf(new Cell(callable)), node);
  }

  #class(node: AnyNode): Term[] {
    const constructors: Term[] = [];
    for (const item of [node["superClass"], ...listIn(node, "decorators")]) this.#visit(item);
    for (const member of listIn(node["body"] as AnyNode, "body")) {
      if (member["kind"] === "constructor") constructors.push(...this.#visit(member["value"]));
      else this.#visit(member);
    }
    return this.#assign(node["id"], constructors, node);
  }

  #load(node: AnyNode, source: AnyNode, kind: LoadSite["kind"], isForEffects: boolean): Term[] {
    const specifier = String(literalKey(source) ?? "");
    if (isBuiltin(specifier)) return [];
    const isPackage = this.#isPackage(specifier);
    const file = this.file.path;
    this.loads.push({ ...this.#site(node), specifier, isPackage, kind, isForEffects });
    if (isPackage) return termsOf(new Cell({ specifier, file, path: [], isIndirect: false }));
    const module = this.#property(`module ${moduleKey(specifier, file)}`);
    this.#modules.add(module);
    return termsOf(module);
  }

  #import(node: AnyNode): void {
    if (node["importKind"] === "type") return;
    const items = listIn(node, "specifiers");
    const module = this.#load(node, node["source"] as AnyNode, "import", items.length === 0);
    for (const { local, imported } of items)
      this.#assign(local, isNode(imported) ? this.#member(module, nameOf(imported)) : module, node);
  }

  #export(node: AnyNode): void {
    const { source, declaration, exported } = node;
    if (node["exportKind"] === "type") return;
    const module = isNode(source) ? this.#load(node, source, "import", false) : undefined;
    if (node.type === "ExportAllDeclaration")
      this.#store(isNode(exported) ? nameOf(exported) : "default", module ?? []);
    for (const item of listIn(node, "specifiers")) {
      const local = item["local"] as AnyNode;
      this.#store(nameOf(item["exported"]), module ? this.#member(module, nameOf(local)) : this.#visit(local));
    }
    if (!isNode(declaration)) return;
    const values = this.#visit(declaration);
    if (node.type === "ExportDefaultDeclaration") {
      this.#store("default", values);
    } else {
      for (const { id } of [declaration, ...listIn(declaration, "declarations")]) {
        for (const name of isNode(id) ? [id, ...listIn(id, "properties").map(({ value }) => value)] : []) {
          if (isNode(name) && name.type === "Identifier") this.#store(nameOf(name), this.#variable(name));
        }
      }
    }
  }

  #call(node: AnyNode, use: ResultUse): Term[] {
    let target = calleeOf(node);
    let list = listIn(node, "arguments");
    const method = target.type === "MemberExpression" ? keyOf(target) : "";
    const first = list[0];
    // esbuild wraps functions to keep their names.
    if (nameOf(target).startsWith("__name")) return this.#visit(first);
    if (target["name"] === "require" || target["name"] === VITE_DYNAMIC_IMPORT) this.#findComputedLoad(first);
    const kind = loadKind(node);
    if (kind !== undefined) return this.#load(node, first!, kind, isDropped(use) && list.length === 1);
    let self: Term[] = [];
    if (method === "bind" || method === "call" || method === "apply") {
      self = this.#visit(first);
      if (method !== "call") {
        for (const item of list.slice(1)) this.#visit(item);
      }
      [target, list] = [target["object"] as AnyNode, method === "call" ? list.slice(1) : []];
      if (method === "bind") {
        const bound = this.#visit(target);
        this.callbacks.push({ callee: bound, args: [], receiver: self });
        return bound;
      }
    }
    const name = nameOf(target);
    const chained = use === "used" || use === "returned" ? "used" : "chained";
    const isMethod = target.type === "MemberExpression";
    const receiver = this.#visit(isMethod ? target["object"] : target, chained);
    const callee = method === "then" ? [] : isMethod ? this.#member(receiver, name) : receiver;
    const args = list.map((item) => this.#visit(item));
    const isNew = node.type === "NewExpression";
    const literal = list[0] && literalKey(list[0]);
    const result = isNew ? "used" : use;
    const constants = list.flatMap((item, index) => constantsOf(item, String(index)));
    const facts = { name, callee, args, result, isNew, literal, constants, subject: subjectOf(list[0]) };
    const call: CallSite = { ...this.#site(node), ...facts, receiver: self, isDecorator: false };
    this.#nodeToCall.set(node, call);
    this.calls.push(call);
    if (isDropped(use)) this.#findDecorator(node);
    this.#readHelper(name, list, args);
    if (method === "forEach" || method === "map" || method === "then")
      this.callbacks.push({ callee: args[0] ?? [], args: [method === "then" ? receiver : indirect(receiver)] });
    if (method === "forEach" || method === "map")
      this.callbacks.push({ callee: args[0] ?? [], args: [], receiver: args[1] ?? [] });
    if (method === "then") return resultsOf(args[0] ?? []);
    // Interop helpers, such as `__toESM(require("x"))`, and `Promise.all` return what they are given.
    const isInterop = first !== undefined && loadKind(first) !== undefined && (!isMethod || name.startsWith("_"));
    return isInterop || method === "all" ? (args[0] ?? []) : resultsOf(callee);
  }

  /** Reads the calls with which compilers define exports and apply decorators. */
  #readHelper(name: string, list: readonly AnyNode[], args: readonly Term[][]): void {
    const [first, second, third] = list;
    if (first === undefined || second === undefined) return;
    if (name === "__vite_ssr_exportName__") this.#store(nameOf(first), resultsOf(args[1]!));
    if (name === "__export") this.#readGetters(second);
    if (name === "defineProperty" && third !== undefined) this.#readGetters(third, nameOf(second));
    else if (nameOf(first) === "prototype") this.passesPrototype = true;
    const isApplied = third === undefined ? second.type === "Identifier" : nameOf(second) === "prototype";
    // A minifier renames the helper, and Vite imports it as a default export.
    const isHelper = first.type === "ArrayExpression" && isApplied && (name.length <= 2 || name === "default");
    if (isHelper || name.includes("decorate")) {
      for (const item of first.type === "ArrayExpression" ? listIn(first, "elements") : [first]) {
        for (const decorator of [item, ...listIn(item, "arguments")]) this.#markDecorator(decorator);
      }
    }
  }

  /** Reads `{ name: () => value }`, or the descriptor `{ get() { return value; } }` of the export `exported`. */
  #readGetters(object: AnyNode, exported?: string): void {
    for (const property of listIn(object, "properties")) {
      const body = (property["value"] as AnyNode | undefined)?.["body"];
      const value = isNode(body) ? (listIn(body, "body")[0]?.["argument"] ?? body) : undefined;
      if (isNode(value) && (value.type === "Identifier" || value.type === "MemberExpression"))
        this.#store(exported ?? keyOf(property), this.#visit(value));
    }
  }

  /** Finds a decorator that is applied by a plain call: `Type(() => Leg)(Animal.prototype, "legs")`, `Entity()(Animal)`. */
  #findDecorator(call: AnyNode): void {
    const [target] = listIn(call, "arguments");
    // By convention, the name of a class is capitalized. A minifier shortens it.
    const name = nameOf(target);
    const isClass = target?.type === "Identifier" && (name.length <= 2 || name[0] !== name[0]?.toLowerCase());
    if (isClass || name === "prototype") this.#markDecorator(call["callee"] as AnyNode);
  }

  #decorator(node: AnyNode): void {
    this.#visit(node);
    this.#markDecorator(node);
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

function listIn(node: AnyNode, field: string): AnyNode[] {
  const list = node[field];
  return Array.isArray(list) ? list.filter(isNode) : [];
}

/** Compilers write `(0, module.f)(x)` to call a function without a receiver. */
function calleeOf(call: AnyNode): AnyNode {
  const callee = call["callee"] as AnyNode;
  return listIn(callee, "expressions").at(-1) ?? callee;
}

/** Returns the key of a member expression or of a property. */
function keyOf(node: AnyNode): string {
  const key = node["property"] ?? node["key"];
  if (!isNode(key)) return COMPUTED_MEMBER;
  return String(literalKey(key) ?? (node["computed"] === true ? COMPUTED_MEMBER : memberName(key)));
}

/** Returns the name of a variable or a member, or the value of a string. */
function nameOf(node: unknown): string {
  if (!isNode(node)) return "";
  return node.type === "MemberExpression" ? keyOf(node) : String(node["name"] ?? literalKey(node) ?? "");
}

/** Summarizes a first argument: the name of a variable or a member, the keys of an object, or undefined if there is none. */
function subjectOf(node: AnyNode | undefined): string | undefined {
  if (node === undefined) return undefined;
  if (node.type === "ObjectExpression") return `{${listIn(node, "properties").map(keyOf).sort()}}`;
  // Compilers turn a default import into a member.
  return nameOf(node) === "default" ? "" : nameOf(node);
}

function constantsOf(node: unknown, path: string): Constants {
  if (!isNode(node)) return [];
  if (node.type === "Literal") return [[path, String(node["value"])]];
  return listIn(node, "properties").flatMap((item) => constantsOf(item["value"], `${path}.${keyOf(item)}`));
}

/** Returns the constant beginning of a computed specifier. A path or URL that a call builds names a file, as "/" does. */
function prefixOf(node: AnyNode): string {
  if (node.type === "BinaryExpression") return prefixOf(node["left"] as AnyNode);
  if (node.type === "TemplateLiteral") {
    const head = (listIn(node, "quasis")[0]?.["value"] as { raw: string } | undefined)?.raw;
    return head || prefixOf(listIn(node, "expressions")[0] ?? { ...node, type: "Literal" });
  }
  const made = node.type === "MemberExpression" ? (node["object"] as AnyNode) : node;
  const isPath =
    made.type === "NewExpression" || (made.type === "CallExpression" && buildsPath(nameOf(calleeOf(made))));
  return isPath ? "/" : String(literalKey(node) ?? "");
}

function buildsPath(name: string): boolean {
  return name === "join" || name === "pathToFileURL";
}

/** Recognizes `require("x")`, also under a longer name or as `createRequire(file)("x")`, and the imports of Vite. */
function loadKind(node: AnyNode): LoadSite["kind"] | undefined {
  if (node.type !== "CallExpression" || typeof listIn(node, "arguments")[0]?.["value"] !== "string") return undefined;
  const callee = calleeOf(node);
  const name = nameOf(callee.type === "CallExpression" ? calleeOf(callee) : callee);
  if (name === `${VITE_IMPORT}_`) return "import";
  if (name === VITE_DYNAMIC_IMPORT) return "dynamic";
  if (name === "createRequire") return callee.type === "CallExpression" ? "require" : undefined;
  return callee.type === "Identifier" && name.toLowerCase().includes("require") ? "require" : undefined;
}

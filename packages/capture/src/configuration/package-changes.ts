/**
 * Decides whether a statement changes a package. It does if it assigns into the package, calls it and drops the result,
 * passes it to such a call, or imports it for its side effects. The called function is analyzed too: it may write to
 * outer variables or to `this` (`pluralize.addIrregularRule`), or pass such variables to a callback (`dayjs.extend`).
 * That finds the packages that hold the state, and the changes by calls whose result is used.
 */

import { analyzeFunction, type FunctionAnalysis, isMutation } from "@volley/engine/analysis/function-analysis.js";
import { nameOf } from "@volley/engine/analysis/member-names.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { type ClassNode, type FunctionNode, identifierName, nodesOf } from "@volley/engine/analysis/syntax.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { ADDERS, MUTATORS } from "@volley/engine/lib/values/mutators.js";
import type { AnyNode } from "acorn";
import { boundParts } from "../inspector/bound-functions.js";
import { urlOf } from "../inspector/function-urls.js";
import { type Inspector, type ScopeSnapshot, withInspector } from "../inspector/inspector.js";
import { scriptPath } from "../inspector/scripts.js";
import { isGlobalName } from "../modules/globals.js";
import { loadedExports, packageRoot } from "../modules/module-refs.js";
import { readMember } from "../modules/module-values.js";
import { hasAddon, withDependencies } from "../modules/package-dependencies.js";
import { isScratch } from "../source/scratch-variables.js";
import type { PackageAccess } from "./package-accesses.js";
import { isDropped } from "./source-index.js";

export interface PackageChange {
  /** The packages whose state may have changed. For example, configuring moment-timezone changes moment. */
  readonly roots: ReadonlySet<string>;
  /** Whether executors need the change. Many functions incidentally count their calls or write to internal buffers. */
  readonly isDeliberate: boolean;
  /** Only the form of the statement suggests a change: the analysis of the function has found none. */
  readonly isGuess: boolean;
  /** False if the state is in native code, or under a symbol of the global object. */
  readonly isCopyable: boolean;
  /** The call may be in a task, and looks like `traverse(tree, visitor)`, which only fills a cache deep in its package. */
  readonly mayWorkOnRow?: boolean;
}

/** Names that announce configuration, even if the call is awaited or its result is used. */
const CONFIGURES =
  /^(?:set|init|config|use|register|enable|disable|extend|install|mixin|connect)(?:ure|ialize|[A-Z]\w*)?$/;
/** The conventional names of functions that are called for another effect: loops, requests, logs and tests. */
const ACTS =
  /^(?:for(?:Each|In|Own)\w*|each|map|times|get|post|put|patch|delete|request|log|debug|info|warn|error|parse|assert\w*|expect|it|test|describe|(?:before|after)(?:All|Each)?)$/;
/** The conventional names of functions that change their first argument, if they have several. */
const CHANGES_TARGET = /^(?:(?:assign|merge|defaults|pull)\w*|extend|set|unset|remove|update)$/;

const accessToChange = new WeakMap<PackageAccess, PackageChange | undefined>();

/** `root` is the directory of the accessed package. */
export function changeOf(access: PackageAccess, root: string): PackageChange | undefined {
  if (!accessToChange.has(access)) accessToChange.set(access, findChange(access, root));
  return accessToChange.get(access);
}

function findChange(access: PackageAccess, root: string): PackageChange | undefined {
  const { kind, path, name, result, isIndirect, hasTarget } = access;
  if (kind === "escape") return undefined;
  const certain = { isDeliberate: true, isGuess: false, isCopyable: true };
  // `import "moment-timezone"` modifies moment, and inversify's decorators modify packages three levels down.
  if (kind === "import" || kind === "decorator")
    return isIndirect ? undefined : { ...certain, roots: withDependencies(root) };
  const members = membersAt(loadedExports(access.specifier, access.file), path);
  if (kind === "call") return changeByCall(access, root, members);
  const objects = members.map(({ value }) => value).filter(isHolder);
  if (objects.length === 0 && (isIndirect || kind === "argument")) return undefined;
  if (kind === "argument") {
    const isChanged = CHANGES_TARGET.test(name) ? hasTarget : !ACTS.test(name);
    // A call whose result is used may still change a whole package that it is given: `new MockAdapter(axios)`.
    if (isIndirect || !isChanged || (!isDropped(result) && path.length > 0)) return undefined;
    return { ...certain, isDeliberate: isDropped(result), roots: new Set([root]) };
  }
  return withInspector((inspector) => {
    const changes = new Changes(inspector);
    for (const object of objects) changes.recordWritten(object);
    return { ...certain, roots: changes.roots.add(root) };
  });
}

function changeByCall(access: PackageAccess, root: string, members: readonly Member[]): PackageChange | undefined {
  const { result, isIndirect, hasTarget, runs } = access;
  if (isIndirect && members.length === 0) return undefined;
  const { name, isAnnounced, isStatement } = shapeOfCall(access);
  const analyze = (depth: number) =>
    withInspector((inspector) => {
      const changes = new Changes(inspector);
      const writes = ({ value, holder }: Member) =>
        (MUTATORS.has(name) && isCollection(holder)) || changes.writes(value, depth, holder);
      return members.some(writes) ? changes : undefined;
    });
  const changes = analyze(result === "used" ? 1 : DEPTH_MAX);
  if (changes === undefined) return isStatement ? unseenChange(access, root, name, isAnnounced) : undefined;
  const isDeliberate = isStatement || isAnnounced || (isDropped(result) && analyze(1) !== undefined);
  const mayWorkOnRow = runs === "either" && hasTarget && !isAnnounced && analyze(1) === undefined;
  return { roots: changes.roots.add(root), isDeliberate, isGuess: false, isCopyable: !changes.isGlobal, mayWorkOnRow };
}

/** The name of `dayjs.extend(utc)` announces a configuration. A statement is a call that is made for its effect on the package. */
function shapeOfCall({ path, name: called, result, hasTarget, isPlugin }: PackageAccess) {
  const name = path.at(-1) ?? called;
  const isAction = ACTS.test(name) || path.at(-2) === "assert" || (hasTarget && CHANGES_TARGET.test(name));
  const isAnnounced = !isAction && CONFIGURES.test(name);
  // `axiosRetry(client)` changes only the client, which is sent by value.
  const isStatement = isDropped(result) && (isAnnounced || (result === "dropped" && !isAction && !isPlugin));
  return { name, isAnnounced, isStatement };
}

/** Returns what a statement is assumed to change if no write was found in the function that it calls. */
function unseenChange(
  access: PackageAccess,
  root: string,
  name: string,
  isAnnounced: boolean,
): PackageChange | undefined {
  if (hasAddon(root)) return { roots: new Set([root]), isDeliberate: true, isGuess: false, isCopyable: false };
  // `fs.ensureDirSync(out)` is treated like its awaited form.
  const hasOtherEffect = access.isIndirect || name.endsWith("Sync");
  if (access.runs === "either" || (hasOtherEffect && !isAnnounced)) return undefined;
  return { roots: withDependencies(root), isDeliberate: true, isGuess: true, isCopyable: true };
}

interface Member {
  readonly value: unknown;
  readonly holder: object;
}

/** Follows a member path from a module's exports, and from its default export. */
function membersAt(exported: object | undefined, path: readonly string[]): Member[] {
  if (exported === undefined) return [];
  // A module's exports are safe to read, even if they are getters.
  const inner = "default" in exported ? readMember(exported, "default").value : undefined;
  let members = [...new Set([exported, inner])].map((value) => ({ value, holder: exported }));
  for (const name of path) {
    const holders = members.map(({ value }) => value).filter(isHolder);
    members = holders.flatMap((holder) => {
      const found = holder === exported && name in holder ? readMember(holder, name) : memberOf(holder, name);
      return found === undefined ? [] : { value: found.value, holder };
    });
  }
  return members;
}

/** The maximum call depth to follow. For example, `enableMapSet()` only calls another function that writes. */
const DEPTH_MAX = 3;
/** Longer functions are entire libraries. */
const LENGTH_MAX = 20_000;

class Changes {
  readonly #inspector: Inspector;
  /** The package roots of the functions that write or are written to. */
  readonly roots = new Set<string>();
  /** Whether a function writes to the global object under a computed key, which is usually a symbol. */
  isGlobal = false;
  /** The depth to which each function has already been searched. */
  readonly #seen = new Map<Function, number>();

  constructor(inspector: Inspector) {
    this.#inspector = inspector;
  }

  /** `self` is the receiver of the call. */
  writes(called: unknown, depth: number, self?: object): boolean {
    if (typeof called !== "function" || depth === 0) return false;
    const isBound = called.name.startsWith("bound ");
    const [target, bound] = isBound ? boundParts(called, this.#inspector) : [called, self];
    if (typeof target !== "function") return false;
    return this.#writesItself(target, depth, isHolder(bound) ? bound : undefined);
  }

  #writesItself(fn: Function, depth: number, self: object | undefined): boolean {
    if ((this.#seen.get(fn) ?? 0) >= depth) return false;
    this.#seen.set(fn, depth);
    const text = Function.prototype.toString.call(fn);
    if (text.length > LENGTH_MAX || /^class\b|\{ \[native code\] \}$/.test(text)) return false;
    const analysis = analyzeFunction(text);
    if (writesToGlobalObject(analysis)) {
      this.isGlobal = true;
      return true;
    }
    const isWriter = writesOutside(analysis);
    const writes =
      isWriter || this.#callsOwnWriter(self, analysis, depth - 1) || this.#callsWriter(fn, text, analysis, depth - 1);
    if (writes) this.recordWritten(fn);
    if (!isWriter) return writes;
    const { scopes } = this.#inspector.functionSnapshot(fn);
    for (const name of analysis.info.mutatedNames) this.recordWritten(variableIn(scopes, name));
    return true;
  }

  recordWritten(written: unknown): void {
    const url = typeof written === "function" ? urlOf({ inspector: this.#inspector }, written) : "";
    if (isPackageFile(url)) this.roots.add(packageRoot(scriptPath(url)));
  }

  /** `defaults(options) { return this.add("defaults", options); }`, `registerClass(made) { this.classes.register(made); }` */
  #callsOwnWriter(self: object | undefined, { info, parsed }: FunctionAnalysis, depth: number): boolean {
    if (self === undefined || info.kind === "arrow" || parsed === undefined) return false;
    const paths = [
      ...(info.thisMembers ?? []).map((name) => [name]),
      ...[...nodesOf(parsed.node)].flatMap(calledOnThis),
    ];
    return paths.some((path) => this.#writesBelow(self, path, depth));
  }

  #writesBelow(value: unknown, path: readonly string[], depth: number): boolean {
    const holder = path.slice(0, -1).reduce(valueIn, value);
    return isHolder(holder) && this.writes(valueIn(holder, path.at(-1) ?? ""), depth, holder);
  }

  #callsWriter(fn: Function, text: string, { free }: FunctionAnalysis, depth: number): boolean {
    if (depth === 0 || free === undefined) return false;
    const uses = [...free.names].filter(([name]) => !isGlobalName(name));
    if (!uses.some(([, found]) => found.some((use) => use.called === true || callOf(use) !== undefined))) return false;
    const { scopes } = this.#inspector.functionSnapshot(fn);
    return uses.some(([name, found]) => {
      const value = variableIn(scopes, name);
      return found.some((use) => {
        // A constructor only writes to the new instance.
        if (use.called === true) return !/\bnew\s+$/.test(text.slice(0, use.start)) && this.writes(value, depth);
        return this.#writesBelow(value, callOf(use) ?? [], depth);
      });
    });
  }
}

/**
 * Returns the member path to the called function. Compiled code has `storage_1.storage.add(x)` for `storage.add(x)`.
 */
function callOf(use: NameUse): readonly string[] | undefined {
  const path: string[] = [];
  for (let at: NameUse | undefined = use; at?.member !== undefined; at = at.below) {
    path.push(String(at.member));
    if (at.memberCalled === true) return path;
  }
  return undefined;
}

/** Returns the member path of a call such as `this.classes.register(x)`. */
function calledOnThis(call: AnyNode): string[][] {
  const path: string[] = [];
  let at = call.type === "CallExpression" ? call.callee : undefined;
  for (; at?.type === "MemberExpression"; at = at.object) path.unshift(nameOf(at));
  return at?.type === "ThisExpression" && path.length > 1 ? [path] : [];
}

function valueIn(holder: unknown, name: string): unknown {
  return isHolder(holder) ? memberOf(holder, name)?.value : undefined;
}

function variableIn(scopes: readonly ScopeSnapshot[], name: string): unknown {
  return scopes.find(({ object }) => Object.hasOwn(object, name))?.object[name];
}

function isCollection(value: object): boolean {
  return Array.isArray(value) || value instanceof Map || value instanceof Set;
}

function isHolder(value: unknown): value is object {
  return (typeof value === "object" && value !== null) || typeof value === "function";
}

/** Finds an own or inherited member, ignoring `Object.prototype` and `Function.prototype`. */
function memberOf(holder: object, name: string): { readonly value?: unknown } | undefined {
  for (
    let at: object | null = holder;
    at !== null && !isBasePrototype(at);
    at = Object.getPrototypeOf(at) as object | null
  ) {
    const found = Object.getOwnPropertyDescriptor(at, name);
    if (found?.get !== undefined && ONLY_READS.test(Function.prototype.toString.call(found.get)))
      return readMember(holder, name);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Matches the getters that compilers generate for re-exports: `get: function () { return type_1.Type; }`. */
const ONLY_READS = /^(?:(?:function|get)\b[^{]*\{\s*return|\(\) =>)\s*(?!this\b)[\w$.[\]]+;?\s*\}?$/;

function isBasePrototype(value: object): boolean {
  return value === Object.prototype || value === Function.prototype;
}

/** Whether a function contains `globalThis[key] = value` or `Object.defineProperty(globalThis, key, ...)`. */
function writesToGlobalObject({ parsed }: FunctionAnalysis): boolean {
  return [...(parsed === undefined ? [] : nodesOf(parsed.node))].some((node) => {
    const [object, key] = definedMember(node);
    return (identifierName(object) === "globalThis" || identifierName(object) === "global") && key?.type !== "Literal";
  });
}

/** Returns the object and the key of `object[key] = value` or of `defineProperty(object, key)`. */
function definedMember(node: AnyNode): readonly AnyNode[] {
  if (node.type === "CallExpression") return calledMember(node) === "defineProperty" ? node.arguments : [];
  if (node.type !== "AssignmentExpression" || node.operator !== "=") return [];
  return node.left.type === "MemberExpression" && node.left.computed ? [node.left.object, node.left.property] : [];
}

/** Returns the name of the method that a node calls. */
function calledMember(node: AnyNode): string | undefined {
  return node.type === "CallExpression" && node.callee.type === "MemberExpression" ? nameOf(node.callee) : undefined;
}

/** Whether a function writes to a member of `this`, also under an alias (`var self = this`), or of itself. */
function writesToReceiver(fn: FunctionNode | ClassNode): boolean {
  const nodes = [...nodesOf(fn)];
  const isThis = (node: AnyNode | null | undefined) =>
    fn.type !== "ArrowFunctionExpression" && node?.type === "ThisExpression";
  const aliases = nodes.map((node) => {
    if (node.type === "VariableDeclarator" && isThis(node.init)) return node.id;
    return "right" in node && isThis(node.right) ? node.left : undefined;
  });
  const names = new Set([fn.id, ...aliases].map(identifierName));
  return nodes.some((node) => {
    let at = changedBy(node);
    if (at?.type !== "MemberExpression") return false;
    while (at.type === "MemberExpression") at = at.object;
    return isThis(at) || (at.type === "Identifier" && names.has(at.name));
  });
}

/** Returns the target of an assignment, or the collection to which a call adds. */
function changedBy(node: AnyNode): AnyNode | undefined {
  if (node.type === "AssignmentExpression") return node.left;
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  return ADDERS.has(nameOf(node.callee)) ? node.callee.object : undefined;
}

/** Whether a function assigns to or mutates an outer variable, or passes one to a callback parameter. */
function writesOutside(analysis: FunctionAnalysis): boolean {
  const { free, parsed } = analysis;
  if (free === undefined || parsed === undefined) return false;
  if (writesToReceiver(parsed.node)) return true;
  for (const [name, uses] of free.names) {
    if (isGlobalName(name)) continue;
    if (uses.some(isMutation)) return true;
    if (uses.some(({ access }) => access === "write") && !isScratch(analysis, name)) return true;
  }
  const isOutside = (node: AnyNode | undefined): boolean =>
    node?.type === "Identifier" && free.names.has(node.name) && !isGlobalName(node.name);
  // Compiled CommonJS has `exports.config` for an exported variable `config`.
  const isBelowOutside = (node: AnyNode | undefined): boolean =>
    node?.type === "MemberExpression" ? isBelowOutside(node.object) : isOutside(node);
  return [...nodesOf(parsed.node)].some((node) => {
    if (node.type !== "CallExpression") return false;
    const { callee, arguments: args } = node;
    if (callee.type === "Identifier") return free.parameterUses.has(callee.name) && args.some(isOutside);
    return (
      callee.type === "MemberExpression" &&
      identifierName(callee.object) === "Object" &&
      /^(assign|define)/.test(nameOf(callee)) &&
      isBelowOutside(args[0])
    );
  });
}

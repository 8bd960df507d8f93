/**
 * Detects whether the program has changed a package's state, by calling an export that writes to outer variables or to
 * `this` (`pluralize.addIrregularRule`, `Handlebars.registerHelper`), or that passes such variables to a callback
 * (`dayjs.extend(plugin)`). It analyzes the functions themselves rather than using a list of known packages.
 */

import {
  analyzeFunction,
  type FunctionAnalysis,
  isMutation,
  MUTATORS,
} from "@volley/engine/analysis/function-analysis.js";
import { memberName } from "@volley/engine/analysis/member-names.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import type { AnyNode } from "@volley/engine/analysis/syntax.js";
import { nodesOf } from "@volley/engine/analysis/syntax.js";
import { boundParts } from "../functions/bound-functions.js";
import { isScratch } from "../functions/scratch-variables.js";
import { urlOf } from "../inspector/function-urls.js";
import type { Inspector, ScopeSnapshot } from "../inspector/inspector.js";
import { scriptPath } from "../inspector/scripts.js";
import { isPackageFile, loadedExports, packageDirectory, packageRoot } from "../modules/module-refs.js";
import { readMember } from "../modules/module-values.js";
import { isGlobalName } from "../values/globals.js";
import {
  COMPUTED_MEMBER,
  type PackageAccess,
  packageAccesses,
  type SourceWords,
  sourceWords,
} from "./package-accesses.js";

/** One use of a package in a user's source file. */
interface Use {
  readonly specifier: string;
  readonly path: string;
  /** Undefined if the package object escapes, in which case any of its members may be called. */
  readonly touch?: PackageAccess;
}

const rootToUses = new Map<string, Use[]>();
const sources = new Set<string>();
const words: SourceWords[] = [];

export function recordPackageAccesses(source: string, path: string): void {
  const { touches, escaping } = packageAccesses(source, (specifier) => packageDirectory(specifier, path) !== undefined);
  const uses = touches.map((touch): Use => ({ specifier: touch.specifier, path, touch }));
  for (const specifier of escaping) uses.push({ specifier, path });
  for (const use of uses) {
    const root = packageDirectory(use.specifier, path) ?? "";
    const known = rootToUses.get(root);
    if (known === undefined) rootToUses.set(root, [use]);
    else known.push(use);
  }
  sources.add(source);
}

/** Returns the directories of the packages that the user's files use. */
export function accessedPackages(): Iterable<string> {
  return rootToUses.keys();
}

export interface PackageChange {
  /** The packages whose state has changed since loading. For example, configuring moment-timezone changes moment. */
  readonly roots: ReadonlySet<string>;
  /**
   * Whether the change looks deliberate. Many functions incidentally count their calls or write to internal buffers.
   */
  readonly isDeliberate: boolean;
  /** The member paths that the deliberate changes call or write to, such as `types.setTypeParser`, with their files. */
  readonly accesses: readonly { readonly member: string; readonly file: string }[];
}

/** Finds the changes that the program makes through its use of a package. */
export function packageChangesOf(root: string, inspector: Inspector): PackageChange {
  const changes = new Changes(inspector);
  let [isChanged, isDeliberate] = [false, false];
  const accesses: { member: string; file: string }[] = [];
  for (const { specifier, path, touch } of rootToUses.get(root) ?? []) {
    const holders = holdersIn(specifier, path);
    if (touch !== undefined && changes.byAccess(holders, touch)) {
      isChanged = true;
      if (touch.isStatement || touch.isWritten)
        accesses.push({
          member: touch.path.filter((name) => name !== "default" && name !== COMPUTED_MEMBER).join("."),
          file: path,
        });
      isDeliberate ||= touch.isStatement || touch.isWritten;
    }
    for (const holder of escapingObjects(holders ?? [], touch))
      if (changes.byAnyOf(holder, sourcesWords())) [isChanged, isDeliberate] = [true, true];
  }
  return { roots: isChanged ? changes.roots.add(root) : new Set(), isDeliberate, accesses };
}

/**
 * Returns a module's exports object and the objects that it exports. A user file may have bound any of them to any
 * name.
 */
function holdersIn(specifier: string, path: string): readonly object[] | undefined {
  const exported = loadedExports(specifier, path);
  if (exported === undefined) return undefined;
  const members = Object.keys(exported).map((name) => readMember(exported, name).value);
  return [...new Set([exported, ...members.filter(isHolder)])];
}

/** Returns the objects that the program may use under names of its own. */
function escapingObjects(exported: readonly object[], touch: PackageAccess | undefined): readonly object[] {
  if (touch === undefined) return exported;
  const members = touch.escapes ? membersAt(exported, touch.path) : [];
  const objects = members.map(({ value }) => value).filter(isHolder);
  const below = objects.flatMap((object) => Object.keys(object).map((name) => valueIn(object, name)));
  return [...objects, ...below.filter(isHolder)];
}

/** Follows a member path from each of the objects, and returns the values that it finds with their holders. */
function membersAt(exported: readonly object[], path: readonly string[]): { value: unknown; holder: object }[] {
  let holders = exported;
  for (const name of path.slice(0, -1)) {
    const found = holders.map((holder) => memberOf(holder, name)?.value).filter(isHolder);
    if (found.length > 0) holders = found;
    else if (name !== "default") return [];
  }
  const last = path.at(-1) ?? "";
  return holders.flatMap((holder) => {
    const member = last === COMPUTED_MEMBER ? {} : memberOf(holder, last);
    return member === undefined ? [] : [{ value: member.value, holder }];
  });
}

function sourcesWords(): readonly SourceWords[] {
  for (const source of sources) words.push(sourceWords(source));
  sources.clear();
  return words;
}

/** The maximum call depth to follow. For example, `enableMapSet()` only calls another function that writes. */
const DEPTH_MAX = 3;
/** Longer functions are entire libraries. */
const LENGTH_MAX = 20_000;

class Changes {
  readonly #inspector: Inspector;
  /** The package roots of the functions that write or are written to. */
  readonly roots = new Set<string>();
  /** The depth to which each function has already been searched. */
  readonly #seen = new Map<Function, number>();

  constructor(inspector: Inspector) {
    this.#inspector = inspector;
  }

  byAccess(
    exported: readonly object[] | undefined,
    { path, isWritten, isStatement, takesPackageValue }: PackageAccess,
  ): boolean {
    // A module that cannot be inspected may do anything.
    if (exported === undefined) return isStatement;
    const members = membersAt(exported, path);
    if (isWritten) for (const { holder } of members) this.#recordWritten(holder);
    if (isWritten) return members.length > 0;
    if (MUTATORS.has(path.at(-1) ?? "") && members.some(({ holder }) => isCollection(holder))) return true;
    if (takesPackageValue && members.some(({ value }) => writesToParameter(value))) return true;
    return members.some(({ value, holder }) => this.#writes(value, isStatement ? DEPTH_MAX : 1, holder));
  }

  /** The object escapes, so this checks every member whose name appears in the user's sources. */
  byAnyOf(holder: object, sources: readonly SourceWords[]): boolean {
    for (
      let at: object | null = holder;
      at !== null && !isBasePrototype(at);
      at = Object.getPrototypeOf(at) as object | null
    ) {
      for (const [name, { value, set }] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
        const isSetting =
          set !== undefined || (typeof value !== "function" && !["name", "length", "prototype"].includes(name));
        if (isSetting && sources.some(({ assigned }) => assigned.has(name))) return true;
        if (typeof value !== "function" || !sources.some(({ all }) => all.has(name))) continue;
        if (this.#writes(value, sources.some(({ called }) => called.has(name)) ? DEPTH_MAX : 1, holder)) return true;
      }
    }
    return false;
  }

  /** `self` is the receiver of the call. */
  #writes(called: unknown, depth: number, self?: object): boolean {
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
    const isWriter = writesOutside(text, analysis);
    const writes =
      isWriter || this.#callsOwnWriter(self, analysis, depth - 1) || this.#callsWriter(fn, text, analysis, depth - 1);
    if (writes) this.#recordWritten(fn);
    if (!isWriter) return writes;
    const { scopes } = this.#inspector.functionSnapshot(fn);
    for (const name of analysis.info.mutatedNames) this.#recordWritten(variableIn(scopes, name));
    return true;
  }

  #recordWritten(written: unknown): void {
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
    return isHolder(holder) && this.#writes(valueIn(holder, path.at(-1) ?? ""), depth, holder);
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
        if (use.called === true) return !/\bnew\s+$/.test(text.slice(0, use.start)) && this.#writes(value, depth);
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
  let at = call.type === "CallExpression" ? (call["callee"] as AnyNode) : undefined;
  for (; at?.type === "MemberExpression"; at = at["object"] as AnyNode)
    path.unshift(memberName(at["property"] as AnyNode));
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

function writesToParameter(fn: unknown): boolean {
  if (typeof fn !== "function") return false;
  const { free } = analyzeFunction(Function.prototype.toString.call(fn));
  return [...(free?.parameterUses.values() ?? [])].some((uses) => uses.some(isMutation));
}

const MEMBER_WRITTEN = String.raw`(?:\.[\w$]+|\[[^\]]+\])+\s*(?:[-+*/|&?]{0,2}=(?![=>])|\.(?:push|unshift|splice|set|add)\()`;
/** Matches `self` in `var self = this`. */
const ALIAS_OF_THIS = /(?<![\w$.])[\w$]+(?=\s*=\s*this\s*[;,)\n])/g;

/** Whether a function assigns to or mutates an outer variable, or passes one to a callback parameter. */
function writesOutside(text: string, analysis: FunctionAnalysis): boolean {
  const { free, parsed, info } = analysis;
  if (free === undefined || parsed === undefined) return false;
  const receivers = info.kind === "arrow" ? [] : ["this", ...(text.match(ALIAS_OF_THIS) ?? [])];
  const own = parsed.node.id?.name;
  if (own !== undefined) receivers.push(own);
  if (receivers.some((name) => new RegExp(`\\b${name.replaceAll("$", "\\$")}${MEMBER_WRITTEN}`).test(text)))
    return true;
  for (const [name, uses] of free.names) {
    if (isGlobalName(name)) continue;
    if (uses.some(isMutation)) return true;
    if (uses.some(({ access }) => access === "write") && !isScratch(analysis, name)) return true;
  }
  const isOutside = (node: AnyNode | undefined): boolean =>
    node?.type === "Identifier" && free.names.has(node["name"] as string) && !isGlobalName(node["name"] as string);
  // Compiled CommonJS has `exports.config` for an exported variable `config`.
  const isBelowOutside = (node: AnyNode | undefined): boolean =>
    node?.type === "MemberExpression" ? isBelowOutside(node["object"] as AnyNode) : isOutside(node);
  return [...nodesOf(parsed.node)].some((node) => {
    if (node.type !== "CallExpression") return false;
    const [callee, args] = [node["callee"] as AnyNode, node["arguments"] as AnyNode[]];
    if (callee.type === "Identifier") return free.parameterUses.has(callee["name"] as string) && args.some(isOutside);
    return (
      callee.type === "MemberExpression" &&
      (callee["object"] as AnyNode)["name"] === "Object" &&
      /^(assign|define)/.test(String((callee["property"] as AnyNode)["name"])) &&
      isBelowOutside(args[0])
    );
  });
}

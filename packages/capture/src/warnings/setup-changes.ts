/**
 * Finds changes that the driver has made to the result of `vc.setup`, which tasks do not see. Clients also change their
 * own caches and counters, so a difference counts only if a statement outside the set-up accounts for it.
 */

import { types } from "node:util";
import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { registeredName } from "@volley/engine/closure/known-values.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { MUTATORS } from "@volley/engine/lib/values/mutators.js";
import { isPlainObject } from "@volley/engine/lib/values/plain-object.js";
import { programConfiguration } from "../configuration/package-configuration.js";
import type { CallSite, WriteSite } from "../configuration/source-index.js";
import { urlOf } from "../inspector/function-urls.js";
import { type Inspector, withInspector } from "../inspector/inspector.js";
import { isNative, readVariable } from "../inspector/reflection.js";
import { mapPosition } from "../inspector/source-position.js";
import { readMember } from "../modules/module-values.js";
import { NAME_HELPER } from "../source/function-syntax.js";

/** Settings are near the top of a client. What lies beyond these limits is data or internal state. */
const VALUES_MAX = 2_000;
const MEMBERS_MAX = 200;
const DEPTH_MAX = 5;
/** Reading a function's variables takes about a millisecond, so only exported functions and their helpers are read. */
const FUNCTION_DEPTH_MAX = 2;

const SETTER = /^(?:set|use|switch|select|enable|disable|configure|update)(?:[A-Z_]\w*)?$/;
const RESULT_VARIABLE = /(?<![\w$])([\w$]+)\s*=\s*await\s+[\w$.]+\.setup\b/g;
/** Stands for any object, whose members are compared instead. */
const OBJECT = Symbol("object");

/** A value, and the name of the variable or property that holds it. */
type Named = readonly [name: string, value: unknown];

export interface SetupState {
  /** The names in a path are separated by line breaks. */
  readonly pathToValue: ReadonlyMap<string, unknown>;
  readonly methods: ReadonlySet<string>;
  /** The paths of the functions and instances of packages, which also change themselves. */
  readonly clientPaths: ReadonlySet<string>;
}

export interface SetupChange {
  /** False if a client may have changed itself, and a statement only happens to use one of its names. */
  readonly isCertain: boolean;
  readonly message: string;
}

type Path = readonly string[];

/** Reads the data of a result, and the variables of the user's functions in it. */
export function setupStateOf(result: unknown): SetupState {
  const pathToValue = new Map<string, unknown>();
  const methods = new Set<string>();
  const clientPaths = new Set<string>();
  const seen = new Set<unknown>();
  const partsOf = (value: object, path: readonly string[], inspector: Inspector) => {
    const members = membersOf(value, path.length === 0);
    if (!isInClient(path, clientPaths) && members.length > 0 && isOfPackage(value, inspector))
      clientPaths.add(path.join("\n"));
    if (typeof value !== "function") {
      for (const name of methodsOf(value)) methods.add(name);
    } else if (path.length <= FUNCTION_DEPTH_MAX && isOwn(value, inspector)) {
      members.push(...variablesOf(value, inspector));
    }
    return members;
  };
  const found: [path: string[], value: unknown][] = [[[], result]];
  withInspector((inspector) => {
    // The list grows while it is read, so the values nearest to the result come first.
    for (const [path, value] of found) {
      pathToValue.set(path.join("\n"), Object(value) === value ? OBJECT : value);
      if (typeof value === "function") methods.add(path.at(-1) ?? "");
      if (!isOpenable(value) || seen.has(value) || path.length === DEPTH_MAX || found.length > VALUES_MAX) continue;
      seen.add(value);
      for (const [name, member] of partsOf(value, path, inspector)) found.push([[...path, name], member]);
    }
  });
  return { pathToValue, methods, clientPaths };
}

/** The objects of the process are no state of a result, and reading a proxy would run code. */
function isOpenable(value: unknown): value is object {
  if (Object(value) !== value || types.isProxy(value)) return false;
  return value !== process && value !== process.env && value !== globalThis;
}

function isInClient(path: Path, clientPaths: ReadonlySet<string>): boolean {
  return path.some((_, length) => clientPaths.has(path.slice(0, length).join("\n")));
}

function isOfPackage(value: object, inspector: Inspector): boolean {
  if (typeof value === "function") return !isOwn(value, inspector);
  if (isPlainObject(value) || Array.isArray(value) || types.isMap(value) || types.isSet(value)) return false;
  return !isOwn(readMember(Object.getPrototypeOf(value), "constructor").value, inspector);
}

function isOwn(fn: unknown, inspector: Inspector): boolean {
  if (typeof fn !== "function" || registeredName(fn) !== undefined || isNative(fn)) return false;
  const url = urlOf({ inspector }, fn);
  return !url.startsWith("node:") && !isPackageFile(url);
}

/** Returns what a function captures. Of a plain object whose members it names, only those count. */
function variablesOf(fn: Function, inspector: Inspector): Named[] {
  const { free, info } = analyzeFunction(Function.prototype.toString.call(fn));
  const snapshot = inspector.functionSnapshot(fn);
  const scopes = snapshot.scopes.filter(({ description }) => description !== "Global");
  const found: Named[] = [];
  if (info.kind === "arrow" && (free?.thisUses.length ?? 0) > 0)
    found.push(["", inspector.evaluateInFrame(fn, "this", snapshot.location)?.[0]]);
  for (const [name, uses] of free?.names ?? []) {
    if (name === NAME_HELPER) continue;
    // Counters and caches change while the program runs.
    if (info.assignedNames.includes(name) || info.mutatedNames.includes(name)) continue;
    const value = readVariable(scopes.find(({ object }) => Object.hasOwn(object, name))?.object ?? {}, name);
    if (value === process || value === process.env) continue;
    const isRecord = typeof value === "object" && value !== null && !types.isProxy(value) && isPlainObject(value);
    if (!isRecord || uses.some(({ member }) => member === undefined)) {
      found.push([name, value]);
    } else {
      for (const { member } of uses) found.push([String(member), readMember(value, String(member)).value]);
    }
  }
  return found;
}

/** Calls no getter, except at the top level, where those are the exports of a compiled module. */
function membersOf(object: object, isTop: boolean): Named[] {
  if (ArrayBuffer.isView(object)) return [];
  if (types.isSet(object)) return [["size", object.size]];
  if (types.isMap(object) && object.size > MEMBERS_MAX) return [["size", object.size]];
  if (types.isMap(object)) return Array.from(object, ([key, value]) => [typeof key === "string" ? key : "", value]);
  if (Array.isArray(object) && object.length > MEMBERS_MAX) return [["length", object.length]];
  return Object.keys(object)
    .slice(0, MEMBERS_MAX)
    .map((key) => [key, isTop ? Reflect.get(object, key) : Object.getOwnPropertyDescriptor(object, key)?.value]);
}

function methodsOf(object: object): string[] {
  const prototype = Object.getPrototypeOf(object) as object | null;
  if (prototype === null || prototype === Object.prototype || types.isProxy(prototype)) return [];
  return [...Object.getOwnPropertyNames(prototype), ...methodsOf(prototype)];
}

/** Returns a change if a statement outside of `sources`, the code that `vc.setup` runs, may have changed the result. */
export function findSetupChange(
  before: SetupState,
  result: unknown,
  sources: readonly string[],
): SetupChange | undefined {
  const now = setupStateOf(result).pathToValue;
  const changed = [...new Set([...before.pathToValue.keys(), ...now.keys()])]
    .filter((path) => !Object.is(before.pathToValue.get(path), now.get(path)))
    .map((path) => path.split("\n"));
  if (changed.length === 0) return undefined;
  const suspects = statementsThatMayChange(changed, before, sources);
  const ofOwnData = changed.filter((path) => !isInClient(path, before.clientPaths));
  const certain =
    statementsThatMayChange(ofOwnData, before, sources)[0] ??
    suspects.find((suspect) => changed.some((path) => namesPath(suspect, path)));
  const statement = certain ?? suspects[0];
  if (statement === undefined) return undefined;
  const lines = statement.file.source.slice(0, statement.site.start).split("\n");
  const place = mapPosition(statement.file.path, lines.length, (lines.at(-1) ?? "").length + 1);
  const verb = certain === undefined ? "may change" : "changes";
  // The statement is not quoted, because it may contain a secret.
  const message = `the statement at ${place.file}:${place.line} ${verb} a value of vc.setup only on the driver, so tasks still use the value as the set-up has made it. Move the statement into the function passed to vc.setup`;
  return { isCertain: certain !== undefined, message };
}

interface Statement {
  readonly file: { readonly path: string; readonly source: string };
  readonly site: WriteSite | CallSite;
}

/** Whether a statement spells out a step of the path, as `client.region = "eu"` and `client.setRegion("eu")` do. */
function namesPath({ file, site }: Statement, path: Path): boolean {
  const setting = SETTER.test(site.name) ? site.name.replace(/^[a-z]+_?/, "").toLowerCase() : "";
  if (setting !== "" && path.some((name) => name.replaceAll("_", "").toLowerCase() === setting)) return true;
  const names = site.text.split(/[=,]/, 1)[0]?.match(/[\w$]+/g) ?? [];
  const results = Array.from(file.source.matchAll(RESULT_VARIABLE), ([, name]) => name);
  return path.some((name, at) => {
    const holders = at === 0 ? results : [path[at - 1]];
    return names.some((written, index) => written === name && index > 0 && holders.includes(names[index - 1]));
  });
}

function statementsThatMayChange(
  changed: readonly Path[],
  before: SetupState,
  sources: readonly string[],
): Statement[] {
  if (changed.length === 0) return [];
  const fields = new Set(changed.map((path) => path.at(-1)));
  const holders = new Set(changed.flat());
  const isHolder = (expression: string | undefined) => holders.has(/[\w$]+$/.exec(expression ?? "")?.[0] ?? "");
  const isWriter = ({ name, text }: WriteSite) =>
    !text.startsWith("this") &&
    (name === "*" ? isHolder(text.split("[")[0]) : fields.has(name) || (holders.has(name) && text.includes("{")));
  const isChanger = ({ name, text, result: use }: CallSite) => {
    if (text.startsWith("this")) return false;
    // Such a call changes its collection even if its result is used, as that of `getOrInsert` usually is.
    if (MUTATORS.has(name)) return isHolder(text.split(`.${name}(`)[0]);
    if (use === "used" || use === "returned") return false;
    if (text.startsWith("Object.assign(")) return isHolder(text.split(",")[0]);
    return SETTER.test(name) && before.methods.has(name);
  };
  const program = programConfiguration();
  const isSent = (text: string) => sources.some((source) => source.includes(text));
  const loaded = program.loadedBy(isSent).files;
  return program.files
    .filter(({ file }) => !loaded.has(file.path))
    .flatMap(({ file, writes, calls }) =>
      [...writes.filter(isWriter), ...calls.filter(isChanger)].map((site) => ({ file, site })),
    )
    .filter(({ site }) => !isSent(site.text));
}

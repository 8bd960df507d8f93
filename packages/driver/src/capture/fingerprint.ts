/** Hashes a function with the user's functions that it calls, and the strings and numbers that they capture. */

import { createHash } from "node:crypto";
import { types } from "node:util";
import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { parseFunctionSource } from "@volley/engine/analysis/parse-function.js";
import { isNode } from "@volley/engine/analysis/syntax.js";
import { registeredName } from "@volley/engine/closure/known-values.js";
import { isPlainObject } from "@volley/engine/lib/values/plain-object.js";
import { Accumulator } from "@volley/engine/lineage/accumulator.js";
import { Broadcast } from "@volley/engine/lineage/broadcast.js";
import { EnvironmentValues } from "./environment-values.js";
import { readVariable } from "./functions/bindings.js";
import { boundParts } from "./functions/bound-functions.js";
import { urlOf } from "./inspector/function-urls.js";
import { type Inspector, withInspector } from "./inspector/inspector.js";
import { isPackageFile } from "./modules/module-refs.js";
import { readMember } from "./modules/module-values.js";
import { isNative } from "./values/unserializable.js";

/** Prompts and settings are near the function. What lies beyond this many values is data. */
const VALUES_MAX = 10_000;

/** A value, and the name of the variable or property that holds it. */
type Named = readonly [name: string, value: unknown];

/** Returns eight hexadecimal digits. Environment variables and the objects of packages do not count. */
export function fingerprintOf(root: unknown): string {
  const hash = createHash("sha256");
  const environment = new EnvironmentValues();
  const values = [["", root]] as Named[];
  const seen = new Set<unknown>([process, process.env, globalThis]);
  withInspector((inspector) => {
    for (let at = 0; at < Math.min(values.length, VALUES_MAX); at++) {
      const [name, value] = values[at]!;
      if (typeof value === "string" || typeof value === "number" || value === undefined) {
        const text = environment.stableText(name, value);
        if (text !== "") hash.update(`${text}\0`);
      }
      if (Object(value) !== value || seen.has(value) || types.isProxy(value)) continue;
      seen.add(value);
      if (typeof value !== "function") values.push(...membersOf(value as object, inspector));
      else if (value.name.startsWith("bound "))
        values.push(...boundParts(value, inspector).map((part): Named => ["", part]));
      else if (value === root || isOwn(value, inspector)) {
        hash.update(syntaxOf(Function.prototype.toString.call(value)));
        if (isOwn(value, inspector)) values.push(...variablesOf(value, inspector));
      }
    }
  });
  return hash.digest("hex").slice(0, 8);
}

/** These fields of listed files and directories are valid for one application. */
export const VOLATILE_FIELDS: ReadonlySet<string> = new Set(["signature", "credentialsId"]);

/**
 * Like `fingerprintOf`, but for any number of values, of which everything counts: all plain data with its types and keys,
 * broadcast variables, and what the program has read from the environment.
 */
export function exactFingerprintOf(roots: Iterable<unknown>): string {
  const hash = createHash("sha256");
  const seen = new WeakSet<object>([process, process.env, globalThis]);
  withInspector((inspector) => {
    for (const root of roots) {
      const values: Named[] = [["", root]];
      // Whether two rows share an object can depend on how they were divided into partitions.
      const visited = new Set<unknown>();
      for (const [name, value] of values) {
        hash.update(`${name}\0${typeof value}\0`);
        if (typeof value !== "function" && (typeof value !== "object" || value === null))
          hash.update(`${String(value)}\0`);
        else if (seen.has(value) || visited.has(value) || types.isProxy(value)) continue;
        else if (typeof value === "function") {
          seen.add(value);
          for (const part of partsOfFunction(value, inspector)) values.push(part);
        } else if (ArrayBuffer.isView(value))
          hash.update(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
        else {
          visited.add(value);
          const members = allMembersOf(value, inspector);
          hash.update(`${members.length}\0`);
          for (const member of members) values.push(member);
        }
      }
    }
  });
  return hash.digest("hex").slice(0, 16);
}

function partsOfFunction(fn: Function, inspector: Inspector): Named[] {
  if (fn.name.startsWith("bound ")) return boundParts(fn, inspector).map((part): Named => ["", part]);
  if (!isOwn(fn, inspector)) return [["", registeredName(fn) ?? fn.name]];
  return [["", syntaxOf(Function.prototype.toString.call(fn))], ...variablesOf(fn, inspector)];
}

function allMembersOf(object: object, inspector: Inspector): Named[] {
  if (object instanceof Broadcast) return [["value", object.value]];
  // An accumulator has the counts of this run.
  if (object instanceof Accumulator) return [];
  if (types.isDate(object)) return [["", object.getTime()]];
  if (types.isRegExp(object) || object instanceof URL) return [["", String(object)]];
  if (types.isMap(object) || types.isSet(object))
    return Array.from(object as Iterable<unknown>, (item): Named => ["", item]);
  const members = membersOf(object, inspector, Number.POSITIVE_INFINITY);
  return "path" in object ? members.filter(([name]) => !VOLATILE_FIELDS.has(name)) : members;
}

/** The fields of a syntax tree that depend on the layout of the source. */
const LAYOUT_FIELDS: ReadonlySet<string> = new Set(["start", "end", "loc", "range", "raw", "shorthand"]);
/** The helper with which tsx keeps the names of functions. */
const NAME_HELPER = "__name";

/** Returns a text that is the same for a function under every loader, although they change its layout and comments. */
function syntaxOf(source: string): string {
  const tree = parseFunctionSource(source)?.node;
  if (tree === undefined) return source;
  return JSON.stringify(tree, (key, value: unknown) => {
    if (LAYOUT_FIELDS.has(key)) return undefined;
    if (Array.isArray(value)) return value.filter((item) => !isAddedStatement(item));
    if (typeof value === "bigint") return String(value);
    if (!isNode(value)) return value;
    if (value["operator"] === "void" && Object(value["argument"]).value === 0) return "undefined";
    return value.type === "Identifier" ? value["name"] : (namedFunction(value) ?? value);
  });
}

/** Returns `f` for the expression `__name(f, "f")`. */
function namedFunction(node: unknown): unknown {
  const isHelperCall = isNode(node) && Object(node["callee"]).name === NAME_HELPER;
  return isHelperCall ? (node["arguments"] as unknown[])[0] : undefined;
}

/** Removing a type may leave an empty statement, and tsx adds one that names each declared function. */
function isAddedStatement(node: unknown): boolean {
  if (!isNode(node)) return false;
  return node.type === "EmptyStatement" || namedFunction(node["expression"]) !== undefined;
}

export function isOwn(fn: unknown, inspector: Inspector): boolean {
  if (typeof fn !== "function" || registeredName(fn) !== undefined || isNative(fn)) return false;
  const url = urlOf({ inspector }, fn);
  return !url.startsWith("node:") && !isPackageFile(url);
}

/** Returns the contents of plain data, or the fields and methods of an instance of one of the user's classes. */
function membersOf(object: object, inspector: Inspector, countMax = VALUES_MAX): Named[] {
  if (types.isMap(object) && object.constructor === Map && object.size <= VALUES_MAX)
    return [...object].map(([key, value]): Named => [typeof key === "string" ? key : "", value]);
  const isInstance = !Array.isArray(object) && !isPlainObject(object);
  if (isInstance && !isOwn(object.constructor, inspector)) return [];
  const members = Object.keys(object)
    .slice(0, countMax)
    .map((key): Named => [key, Object.getOwnPropertyDescriptor(object, key)?.value]);
  if (!isInstance) return members;
  const privates = inspector.privateFields(object).map(({ name, value }): Named => [name.slice(1), value]);
  return [["", object.constructor], ...members, ...privates];
}

/** Returns what a function captures. Of a plain object whose members it names, only those count. */
export function variablesOf(fn: Function, inspector: Inspector): Named[] {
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

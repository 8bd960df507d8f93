/** Hashes a function with the user's functions that it calls, and the strings and numbers that they capture. */

import { createHash } from "node:crypto";
import { types } from "node:util";
import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { registeredName } from "@volley/engine/closure/known-values.js";
import { isPlainObject } from "@volley/engine/lib/plain-object.js";
import { readVariable } from "./functions/bindings.js";
import { urlOf } from "./inspector/function-urls.js";
import { withInspector } from "./inspector/inspector.js";
import { isPackageFile } from "./modules/module-refs.js";
import { readMember } from "./modules/module-values.js";

/** Prompts and settings are near the function. What lies beyond this many values is data. */
const VALUES_MAX = 10_000;
/** A shorter value of an environment variable may be part of a string by chance. */
const SECRET_LENGTH_MIN = 8;

/** Returns eight hexadecimal digits. Environment variables and the objects of packages do not count. */
export function fingerprintOf(root: unknown): string {
  const hash = createHash("sha256");
  // Paths are left out, because they change with the working directory.
  const variables = Object.values(process.env)
    .map(String)
    .filter((text) => !text.startsWith("/"));
  const secrets = variables.filter(({ length }) => length >= SECRET_LENGTH_MIN).sort((a, b) => b.length - a.length);
  const [values, seen] = [[root], new Set<unknown>([process, process.env, globalThis])];
  withInspector((inspector) => {
    const isOwn = (fn: unknown): boolean => {
      const url = typeof fn === "function" && registeredName(fn) === undefined ? urlOf({ inspector }, fn) : "node:";
      return !url.startsWith("node:") && !isPackageFile(url);
    };
    const addVariables = (fn: Function, text: string): void => {
      const { free, info } = analyzeFunction(text);
      const scopes = inspector.functionSnapshot(fn).scopes.filter(({ description }) => description !== "Global");
      for (const [name, uses] of free?.names ?? []) {
        // Counters and caches change while the program runs.
        if (info.assignedNames.includes(name) || info.mutatedNames.includes(name)) continue;
        const value = readVariable(scopes.find(({ object }) => Object.hasOwn(object, name))?.object ?? {}, name);
        const isRecord = typeof value === "object" && value !== null && !types.isProxy(value) && isPlainObject(value);
        if (!isRecord || seen.has(value) || uses.some(({ member }) => member === undefined)) values.push(value);
        else for (const { member } of uses) values.push(readMember(value, String(member)).value);
      }
    };
    for (let at = 0; at < Math.min(values.length, VALUES_MAX); at++) {
      const value = values[at];
      if (typeof value === "string" || typeof value === "number") {
        const text = String(value);
        const isVariable = text.length >= SECRET_LENGTH_MIN && variables.includes(text);
        hash.update(`${isVariable ? "" : secrets.reduce((rest, secret) => rest.replaceAll(secret, ""), text)}\0`);
      }
      if (Object(value) !== value || seen.has(value) || types.isProxy(value)) continue;
      seen.add(value);
      const object = value as object;
      if (typeof value === "function") {
        const text = Function.prototype.toString.call(value);
        if (value === root || isOwn(value)) hash.update(text);
        if (isOwn(value)) addVariables(value, text);
      } else if (Array.isArray(value) || isPlainObject(object) || isOwn(object.constructor)) {
        values.push(object.constructor);
        for (const key of Object.keys(object).slice(0, VALUES_MAX))
          values.push(Object.getOwnPropertyDescriptor(object, key)?.value);
      }
    }
  });
  return hash.digest("hex").slice(0, 8);
}

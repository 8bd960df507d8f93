/** Maps functions to the URLs of the scripts that define them. */

import type { Inspector } from "./inspector.js";
import { scriptOf } from "./scripts.js";

/** Cached because a function's script never changes, and inspecting a function copies every variable in its scopes. */
const functionToUrl = new WeakMap<Function, string>();

export function cachedUrl(fn: Function): string | undefined {
  return functionToUrl.get(fn);
}

/** Returns "node:..." for Node's built-in functions and for native functions. */
export function urlOf(run: { readonly inspector: Inspector }, fn: Function): string {
  const known = functionToUrl.get(fn);
  if (known !== undefined) return known;
  const { location } = run.inspector.functionSnapshot(fn);
  const text = Function.prototype.toString.call(fn);
  const url = location === undefined ? "node:" : (scriptOf({ ...location, text }, run.inspector)?.url ?? "");
  functionToUrl.set(fn, url);
  return url;
}

export function cacheUrl(fn: Function, url: string): void {
  functionToUrl.set(fn, url);
}

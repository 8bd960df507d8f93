/**
 * Finds the changes to built-in objects that matter although no function names an added property: methods that the
 * language calls by itself, such as `toJSON`, and standard methods that the program has replaced.
 */

import { IMPLICIT_METHODS } from "@volley/engine/closure/implicit-methods.js";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import type { Addition, CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { urlOf } from "../inspector/function-urls.js";
import { withInspector } from "../inspector/inspector.js";
import { isClass, isNative } from "../inspector/reflection.js";
import { scriptPath } from "../inspector/scripts.js";
import { isUserFile } from "../modules/user-sources.js";
import { HOLDERS } from "../values/builtin-additions.js";

interface Change {
  readonly holder: object;
  readonly key: string | symbol;
}

/** Error trackers and polyfills replace `Function.prototype.toString`, only to hide their own wrappers. */
const WATCHED = HOLDERS.filter((holder) => holder !== Function.prototype);
/** Spares reading the source of several hundred methods in each capture. */
const standard = new WeakSet<Function>();

/** Returns the methods that the program has put on built-in objects, unless `vc.setup` does the same on executors. */
function changesOf({ setups, isSetup }: CaptureOptions, keysOf: (holder: object) => readonly (string | symbol)[]) {
  const changes: Change[] = [];
  for (const holder of isSetup === true ? [] : WATCHED) {
    for (const key of keysOf(holder)) {
      const method: unknown = Object.getOwnPropertyDescriptor(holder, key)?.value;
      if (typeof method !== "function" || key === "prepareStackTrace" || isStandard(method, key)) continue;
      const text = Function.prototype.toString.call(method);
      if (setups?.sources.some((source) => source.includes(text)) !== true) changes.push({ holder, key });
    }
  }
  return changes;
}

/** The methods of packages are polyfills or instrumentation, which behave like the standard ones. `toJSON` has no standard. */
function isStandard(method: Function, key: string | symbol): boolean {
  if (standard.has(method)) return true;
  const url = isNative(method) ? "node:" : withInspector((inspector) => urlOf({ inspector }, method));
  if (!url.startsWith("node:") && (key === "toJSON" || isUserFile(scriptPath(url)) || scriptPath(url) === ""))
    return false;
  standard.add(method);
  return true;
}

/** Returns the changed methods that the language calls by itself, and that can be sent. */
export function implicitChanges(options: CaptureOptions): Addition[] {
  return changesOf(options, () => IMPLICIT_METHODS) as Addition[];
}

/** Warns of the changes that a closure may depend on, and that it does not carry. */
export function warnOfUnsentChanges(run: CaptureRun, nodes: readonly GraphNode[]): void {
  const sources = nodes.flatMap(({ fn }) => (fn === undefined || fn.isClass ? [] : fn.text));
  const runsCode = nodes.some(
    ({ value, step }) =>
      step.kind === "root" && typeof value === "function" && !isClass(value) && run.options.known(value) === undefined,
  );
  if (sources.length === 0 && !runsCode) return;
  for (const { holder, key } of changesOf(run.options, Reflect.ownKeys)) {
    if (typeof key === "string" && run.additions.get(holder)?.has(key) === true) continue;
    const isImplicit = typeof key === "symbol" ? Symbol.keyFor(key) === undefined : IMPLICIT_METHODS.includes(key);
    if (!isImplicit && !sources.some((text) => text.includes(`.${String(key)}(`))) continue;
    const name = `${nameOf(holder)}${typeof key === "symbol" ? `[${key.description}]` : `.${key}`}`;
    run.options.warnOnce?.(
      "DRIVER_ONLY_CHANGE",
      name,
      () =>
        `the program has changed ${name} only on the driver. Make the change in \`await vc.setup(() => { ... })\`, so that tasks have it too`,
    );
  }
}

function nameOf(holder: object): string {
  if (typeof holder === "function") return holder.name;
  if (Object.hasOwn(holder, "constructor")) return `${holder.constructor.name}.prototype`;
  return String(Reflect.get(holder, Symbol.toStringTag));
}

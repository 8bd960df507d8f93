/** Finds state that packages keep in the global object, as monitoring SDKs do. Neither a copy nor a fresh load has it. */

import { types } from "node:util";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { urlOf } from "../inspector/function-urls.js";
import { withInspector } from "../inspector/inspector.js";
import { scriptPath } from "../inspector/scripts.js";
import { isGlobalName } from "../modules/globals.js";
import { parsedFilesIn, requiredFiles } from "../modules/loaded-files.js";
import { packageRoot } from "../modules/module-refs.js";
import { familyOf, nameOfPackage } from "../modules/package-dependencies.js";
import { isVolleyFile, readSourceFile } from "../modules/user-sources.js";
import { type ProgramConfiguration, programConfiguration } from "./package-configuration.js";

/** A registered client is near the top of the state. */
const VALUES_MAX = 200;

const rootToMentions = new Map<string, Map<string | symbol, string | undefined>>();

const programToOwnKeys = new WeakMap<ProgramConfiguration, Map<string, boolean>>();

/** The keys of the objects that packages have put in the global object: neither Node has them, nor do the program's files. */
const keysOfPackages = memoizePerCapture(() =>
  Reflect.ownKeys(globalThis).filter((key) => {
    if (typeof key === "string" && isGlobalName(key)) return false;
    if (stateAt(key) === undefined) return false;
    return typeof key === "symbol" ? Symbol.keyFor(key) !== undefined : !isOfProgram(key);
  }),
);

function stateAt(key: string | symbol): object | undefined {
  const state: unknown = Object.getOwnPropertyDescriptor(globalThis, key)?.value;
  return typeof state === "object" && state !== null ? state : undefined;
}

function isOfProgram(key: string): boolean {
  const program = programConfiguration();
  const keyToIsOwn = programToOwnKeys.get(program) ?? new Map<string, boolean>();
  const isOwn = keyToIsOwn.get(key) ?? program.sources.some(({ source }) => source.includes(key));
  programToOwnKeys.set(program, keyToIsOwn.set(key, isOwn));
  return isOwn;
}

/** Whether a source has a key as a property or a string. The description of a symbol may have a computed end. */
function names(source: string, key: string | symbol): boolean {
  if (typeof key === "string") return new RegExp(`[."'\`]${key.replace(/\W/g, "\\$&")}(?![\\w$])`).test(source);
  const starts = source.matchAll(/Symbol\.for\(\s*["'`]([^"'`$]+)/g);
  const { description = "" } = key;
  return source.includes(description) || [...starts].some(([, start = ""]) => description.startsWith(start));
}

/** Whether a closure uses a property that a package has added to the global object, and that is not in `sent`. */
export function readsAddedGlobal(
  nodes: readonly { value: unknown; fn?: { text: string } | undefined }[],
  sent: ReadonlySet<string | symbol> | undefined,
): boolean {
  const keys = keysOfPackages().filter((key) => sent?.has(key) !== true);
  return nodes.some(({ value, fn }) => keys.some((key) => value === key || (fn !== undefined && names(fn.text, key))));
}

/** Whether other code has registered something, such as a client, in a property of the global object that a package names. */
export function hasGlobalState(root: string): boolean {
  return keysOfPackages().some((key) => {
    const owner = packageThatNames(key, root);
    return owner !== undefined && holdsForeignCode(stateAt(key) ?? {}, owner);
  });
}

function packageThatNames(key: string | symbol, root: string): string | undefined {
  const keyToOwner = rootToMentions.get(root) ?? new Map<string | symbol, string | undefined>();
  rootToMentions.set(root, keyToOwner);
  if (!keyToOwner.has(key)) {
    const owner = familyOf(root).find((one) => sourcesOf(one).some((source) => names(source, key)));
    keyToOwner.set(key, owner);
  }
  return keyToOwner.get(key);
}

const sourcesByRoot = memoizePerCapture(() => new Map<string, string[]>());

function sourcesOf(root: string): string[] {
  let sources = sourcesByRoot().get(root);
  if (sources === undefined) {
    const files = new Set([...parsedFilesIn(root), ...requiredFiles().filter((file) => file.startsWith(root))]);
    // A dependency that is installed inside the directory is another package.
    const own = [...files].filter((file) => !file.includes("node_modules", root.length));
    sources = own.map((file) => readSourceFile(file).source);
    sourcesByRoot().set(root, sources);
  }
  return sources;
}

function holdsForeignCode(state: object, owner: string): boolean {
  const found = new Set<object>([state]);
  const functions = new Set<Function>();
  for (const object of found) {
    if (types.isProxy(object) || ArrayBuffer.isView(object) || found.size > VALUES_MAX) continue;
    const members = Object.values(Object.getOwnPropertyDescriptors(object)).map(({ value }): unknown => value);
    for (const member of [Object.getPrototypeOf(object)?.constructor, ...members.slice(0, VALUES_MAX)]) {
      if (typeof member === "function") functions.add(member);
      else if (typeof member === "object" && member !== null) found.add(member);
    }
  }
  const files = withInspector((inspector) => [...functions].map((fn) => scriptPath(urlOf({ inspector }, fn))));
  // Another installation of the same package shares the state, and fills it in the same way.
  const isOwners = (file: string) => isPackageFile(file) && nameOfPackage(packageRoot(file)) === nameOfPackage(owner);
  return files.some((file) => file !== "" && !isOwners(file) && !isVolleyFile(file));
}

/** Finds state that packages keep in the global object, as monitoring SDKs do. Neither a copy nor a fresh load has it. */

import { types } from "node:util";
import { memoizePerCapture } from "../capture-memo.js";
import { urlOf } from "../inspector/function-urls.js";
import { withInspector } from "../inspector/inspector.js";
import { scriptPath } from "../inspector/scripts.js";
import { parsedFilesIn, requiredFiles } from "../modules/loaded-files.js";
import { isPackageFile, packageRoot } from "../modules/module-refs.js";
import { isVolleyFile, readSourceFile } from "../modules/user-sources.js";
import { isGlobalName } from "../values/globals.js";
import { familyOf, nameOfPackage } from "./package-dependencies.js";

/** A registered client is near the top of the state. */
const VALUES_MAX = 200;

const rootToMentions = new Map<string, Map<string, string | undefined>>();

/** Whether a closure reaches the global object, and names a property that was added to it and is not in `sent`. */
export function readsAddedGlobal(
  nodes: readonly { value: unknown; fn?: { text: string } | undefined }[],
  sent: ReadonlySet<string> | undefined,
): boolean {
  const holdsGlobal = nodes.some(({ value }) => value === globalThis);
  const sources = nodes.flatMap(({ fn }) => fn?.text ?? []);
  if (!holdsGlobal && !sources.some((text) => /\bglobal(?:This)?\b/.test(text))) return false;
  if (nodes.some(({ value }) => typeof value === "symbol" && isStateKey(value))) return true;
  const added = Object.keys(globalThis).filter((name) => !isGlobalName(name) && sent?.has(name) !== true);
  return sources.some((text) => added.some((name) => text.includes(`.${name}`)));
}

function isStateKey(key: symbol): boolean {
  return Symbol.keyFor(key) !== undefined && Object.hasOwn(globalThis, key);
}

/** Whether other code has registered something, such as a client, in a property of the global object that a package names. */
export function hasGlobalState(root: string): boolean {
  return Reflect.ownKeys(globalThis).some((key) => {
    // Packages choose keys that cannot collide with variables. Some end with a computed version.
    const name = typeof key === "symbol" ? Symbol.keyFor(key)?.replace(/\d+$/, "") : /^__.+/.exec(key)?.[0];
    const state: unknown = Object.getOwnPropertyDescriptor(globalThis, key)?.value;
    if (!name || typeof state !== "object" || state === null) return false;
    const owner = packageThatNames(name, root);
    return owner !== undefined && holdsForeignCode(state, owner);
  });
}

function packageThatNames(name: string, root: string): string | undefined {
  const nameToOwner = rootToMentions.get(root) ?? new Map<string, string | undefined>();
  rootToMentions.set(root, nameToOwner);
  if (!nameToOwner.has(name)) {
    const owner = familyOf(root).find((one) => sourcesOf(one).some((source) => source.includes(name)));
    nameToOwner.set(name, owner);
  }
  return nameToOwner.get(name);
}

const sourcesByRoot = memoizePerCapture(() => new Map<string, string[]>());

function sourcesOf(root: string): string[] {
  let sources = sourcesByRoot().get(root);
  if (sources === undefined) {
    const files = new Set([...parsedFilesIn(root), ...requiredFiles().filter((file) => file.startsWith(root))]);
    sources = [...files].map((file) => readSourceFile(file).source);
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

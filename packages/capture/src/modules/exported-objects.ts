/**
 * Finds an object among the exports of all loaded packages. Behind a bundler or an `import()`, no import declaration says
 * where an object comes from, and a function of `vc.setup` would configure a copy of it that no task uses.
 */

import { createRequire } from "node:module";
import { types } from "node:util";
import type { CaptureOptions } from "@volley/engine/closure/types.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { parsedFilesIn } from "./loaded-files.js";
import { entryOf, esmEntryOf, isEsm, type ModuleRef, namespaceOf, packageRoot } from "./module-refs.js";
import { isVolleyFile, scanLiveScripts } from "./user-sources.js";

const { cache } = createRequire(import.meta.url);
/** The objects that functions of `vc.setup` have used. Tasks must get the slot's own, too. */
const usedBySetups = new WeakMap<object, ModuleRef>();

export function exportUsedBySetup(value: object, { isSetup, setups }: CaptureOptions): ModuleRef | undefined {
  if (isSetup === true) {
    const found = exportedObjects().get(value)?.();
    if (found !== undefined) usedBySetups.set(value, found);
    return found;
  }
  const ref = usedBySetups.get(value);
  return ref !== undefined && setups?.packages.has(packageRoot(ref.specifier)) === true ? ref : undefined;
}

/** Calls no getter, because those of packages may load further files. */
const exportedObjects = memoizePerCapture(() => {
  const valueToRef = new Map<unknown, () => ModuleRef>();
  const add = (exported: unknown, specifier: string, entry: () => string): void => {
    if (Object(exported) !== exported || types.isProxy(exported)) return;
    const paths: [unknown, string[]][] = [[exported, []]];
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(exported)))
      paths.push([value, [key]]);
    for (const [value, path] of paths) {
      if (typeof value === "object" && !valueToRef.has(value))
        valueToRef.set(value, () => ({ specifier, file: entry(), path }));
    }
  };
  const isCandidate = (file: string) => isPackageFile(file) && !isVolleyFile(file);
  for (const [file, loaded] of Object.entries(cache)) {
    if (loaded?.loaded === true && isCandidate(file) && !isEsm(file))
      add(loaded.exports, file, () => entryOf(file, loaded));
  }
  scanLiveScripts();
  for (const file of parsedFilesIn("").filter((one) => isCandidate(one) && isEsm(one)))
    add(namespaceOf(file), file, () => esmEntryOf(file));
  return valueToRef;
});

/** Provides `import.meta` to a program whose entry is CommonJS. `scripts/bundle.mjs` inlines this into the entry. */
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";

type Resolve = (specifier: string, parent?: string) => string;

export function entryMeta(file: string): ImportMeta {
  let resolve: Resolve | undefined;
  return {
    url: pathToFileURL(file).href,
    // Only ES modules have `import.meta.resolve`. It is rarely needed, so the module that exports it is loaded lazily.
    resolve: (specifier: string, parent?: string) => {
      resolve ??= (createRequire(file)("./import-meta.js") as { resolve: Resolve }).resolve;
      return resolve(specifier, parent);
    },
  } as ImportMeta;
}

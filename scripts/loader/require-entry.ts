/** Loads a CommonJS entry from its ES module wrapper. `scripts/bundle.mjs` inlines this into the wrapper. */
import { createRequire } from "node:module";
import { bundledError } from "./bundled-error.ts";

/** `packages/volley/src/context/lazy-modules.ts` reads this property of the main entry. */
const IMPORT_ARROW = Symbol.for("volley.importArrow");

/** @param url the wrapper's `import.meta.url`, which is undefined if the user has bundled it into CommonJS */
export function requireEntry(url: string | undefined, path: string): Record<string, unknown> {
  try {
    const entry = createRequire(url as string)(path) as Record<string, unknown>;
    // An ES module application must get tables of the ES module build of apache-arrow, and bundles cannot `import()`.
    return Object.defineProperty(entry, IMPORT_ARROW, { value: () => import("apache-arrow"), configurable: true });
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "MODULE_NOT_FOUND" || code === "ERR_INVALID_ARG_VALUE") throw bundledError(error, url);
    throw error;
  }
}

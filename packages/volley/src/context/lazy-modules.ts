/** Loads the modules that only some programs need, so that other programs start without them. */

import { createRequire } from "node:module";
import type { Formats } from "@volley/engine/rdd/file-formats.js";
import type * as Arrow from "apache-arrow";

/** Not a literal in the calls below, because `volley/formats` imports this package. */
const FORMATS: string = "volley/formats";
/** The property that `scripts/loader/require-entry.ts` adds to an entry that is imported as an ES module. */
const IMPORT_ARROW = Symbol.for("volley.importArrow");

const isSource = import.meta.url.endsWith(".ts");

/** Returns a function that loads `volley/formats`. Sources cannot be loaded synchronously, so they are loaded now. */
export async function formatsLoader(): Promise<() => Formats> {
  let formats = isSource ? ((await import(FORMATS)) as Formats) : undefined;
  return () => (formats ??= createRequire(import.meta.url)("./libraries/formats.cjs") as Formats);
}

/** Loads the ES module build of `apache-arrow`. Returns undefined if Volley was only loaded with `require`. */
export function importArrow(): Promise<typeof Arrow> | undefined {
  if (isSource) return import("apache-arrow");
  // Code from V8's cache cannot call `import()`, so the ES module entry does it.
  const entry: { [IMPORT_ARROW]?: () => Promise<typeof Arrow> } = createRequire(import.meta.url)("./index.cjs");
  return entry[IMPORT_ARROW]?.();
}

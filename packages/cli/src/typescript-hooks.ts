/**
 * Module hooks that run TypeScript in projects without tsx.
 * See https://nodejs.org/api/module.html#customization-hooks.
 */

import { existsSync, readFileSync } from "node:fs";
import type { LoadHookSync, ResolveHookSync } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { keepHooksSource } from "@volley/engine/lib/call-sites/hooks-sources.js";
import { removeTypes } from "./remove-types.js";

/** As in tsc, a TypeScript file may import `./file.ts` as `./file.js` or `./file`. */
export const resolve: ResolveHookSync = (specifier, context, nextResolve) => {
  const { parentURL } = context;
  if (/^volley($|\/)/.test(specifier)) {
    try {
      return nextResolve(specifier);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
      // A script outside any project uses the package that provides the command.
      return nextResolve(specifier, { ...context, parentURL: pathToFileURL(__filename).href });
    }
  }
  if (parentURL === undefined || !isTypeScript(parentURL) || !specifier.startsWith(".")) return nextResolve(specifier);
  const candidates = [specifier.replace(/\.([cm]?)js$/, ".$1ts"), `${specifier}.ts`, `${specifier}/index.ts`];
  const found = candidates.find((path) => /\.[cm]?ts$/.test(path) && existsSync(new URL(path, parentURL)));
  return nextResolve(found ?? specifier);
};

export const load: LoadHookSync = (url, _context, nextLoad) => {
  if (!isTypeScript(url)) return nextLoad(url);
  const filePath = fileURLToPath(url);
  const source = removeTypes(readFileSync(filePath, "utf8"), filePath);
  keepHooksSource(url, source);
  return { format: filePath.endsWith(".cts") ? "commonjs" : "module", source, shortCircuit: true };
};

function isTypeScript(url: string): boolean {
  return url.startsWith("file:") && /\.[cm]?ts$/.test(new URL(url).pathname);
}

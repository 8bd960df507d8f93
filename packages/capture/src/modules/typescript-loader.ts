/**
 * Detects the driver's TypeScript loader. Executors need it too, for files that a function loads itself
 * (`import("./rates.ts")`).
 */

import { createRequire } from "node:module";
import { join } from "node:path";
import { splitNodeOptions } from "@volley/engine/lib/arguments/node-options.js";
import { scriptPath } from "../inspector/scripts.js";

/** Returns a file of the tsx installation that this process runs under, or "". Other loaders are not detected. */
export function typeScriptLoader(
  args: readonly string[] = [...process.execArgv, ...splitNodeOptions(process.env["NODE_OPTIONS"] ?? "")],
): string {
  for (const arg of args) {
    const value = arg.replace(/^--(import|require|loader|experimental-loader)=/, "");
    if (/[\\/]tsx[\\/]dist[\\/]/.test(value)) return scriptPath(value);
    if (/^tsx(\/(esm|cjs))?$/.test(value)) return createRequire(join(process.cwd(), "main.js")).resolve("tsx/cjs/api");
  }
  return "";
}

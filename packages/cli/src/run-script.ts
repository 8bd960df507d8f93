/** Runs a user's JavaScript or TypeScript file in a child process, as `node SCRIPT` would. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { constants } from "node:os";
import { dirname, join, resolve } from "node:path";
import { isatty } from "node:tty";
import { pathToFileURL } from "node:url";
import { VolleyError } from "@volley/engine/lib/errors.js";

/**
 * Passes on the script's input, output and signals, and resolves with its exit status. As in a shell, that is 128 plus
 * the signal's number if a signal ended it. Rejects with FILE_NOT_FOUND.
 */
export async function runScript(
  script: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  nodeFlags: readonly string[] = [],
): Promise<number> {
  const path = resolve(script);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new VolleyError("FILE_NOT_FOUND", `the script ${path} does not exist or is not a file`);
  const flags = /\.[cm]?ts$/.test(path) ? ["--import", typeScriptLoader(path)] : [];
  const child = spawn(process.execPath, [...nodeFlags, ...flags, path, ...args], {
    stdio: "inherit",
    env: { ...process.env, ...env },
  });
  const forward = (signal: NodeJS.Signals) => {
    // On Windows these are events of the console, which the script gets too, and `kill` would end it at once.
    if (process.platform === "win32") return;
    // A terminal sends Ctrl-C to the script too, and a second one would make it skip its cleanup.
    if (signal !== "SIGINT" || ![0, 1, 2].some(isatty)) child.kill(signal);
  };
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  for (const signal of signals) process.on(signal, forward);
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  for (const signal of signals) process.off(signal, forward);
  return code ?? 128 + constants.signals[signal];
}

/**
 * Returns the module to preload: the project's tsx if it has one, and otherwise the built-in hooks. In a CommonJS
 * package, tsx would compile a `.ts` file to CommonJS, which has no top-level await.
 */
function typeScriptLoader(script: string): string {
  try {
    if (!script.endsWith(".ts") || isInModulePackage(dirname(script)))
      return pathToFileURL(createRequire(script).resolve("tsx")).href;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
  }
  const hooks = JSON.stringify(new URL("./typescript-hooks.cjs", import.meta.url).href);
  const register = `module.registerHooks((await import(${hooks})).default)`;
  const source = `import module from "node:module"; process.setSourceMapsEnabled(true); ${register};`;
  return `data:text/javascript,${encodeURIComponent(source)}`;
}

function isInModulePackage(directory: string): boolean {
  const manifest = join(directory, "package.json");
  if (existsSync(manifest)) return /"type"\s*:\s*"module"/.test(readFileSync(manifest, "utf8"));
  return dirname(directory) !== directory && isInModulePackage(dirname(directory));
}

/** Runs a user's JavaScript or TypeScript file as `node SCRIPT` would. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire, type RegisterHooksOptions, registerHooks, runMain } from "node:module";
import { constants } from "node:os";
import { dirname, join, resolve } from "node:path";
import { isatty } from "node:tty";
import { pathToFileURL } from "node:url";
import { VolleyError } from "@volley/engine/lib/errors.js";

/** Resolved relative to the command's entry after bundling. */
const HOOKS = "./typescript-hooks.cjs";

export interface ScriptOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly nodeFlags?: readonly string[];
  /** Whether this process exits with a status also if a signal ends the script. */
  readonly outlivesScript?: boolean;
}

/**
 * Makes the script the main module of this process, unless its options or tsx need a child. The exit status of a child becomes
 * that of this process. Rejects with FILE_NOT_FOUND.
 */
export async function runScript(script: string, args: readonly string[], options: ScriptOptions): Promise<void> {
  const { env, nodeFlags = [], outlivesScript = false } = options;
  const path = resolve(script);
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw new VolleyError("FILE_NOT_FOUND", `the script ${path} does not exist or is not a file`);
  Object.assign(process.env, env);
  const isTypeScript = /\.[cm]?ts$/.test(path);
  const tsx = isTypeScript ? projectTsx(path) : undefined;
  const loader = isTypeScript ? ["--import", tsx ?? hooksModule()] : [];
  if (outlivesScript || nodeFlags.length > 0 || tsx !== undefined) {
    process.exitCode = await runNode([...nodeFlags, ...loader, path, ...args]);
    return;
  }
  process.argv.splice(1, Infinity, path, ...args);
  // The script's own `fork` passes these on.
  process.execArgv.push(...loader);
  if (isTypeScript) {
    process.setSourceMapsEnabled(true);
    registerHooks(createRequire(import.meta.url)(HOOKS) as RegisterHooksOptions);
  }
  // From the event loop, so that an error of the script is uncaught, and not one of the command.
  setImmediate(runMain);
}

/**
 * Passes on the child's input, output and signals, and resolves with its exit status. As in a shell, that is 128 plus the
 * signal's number if a signal ended it.
 */
async function runNode(args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, args, { stdio: "inherit" });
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

/** In a CommonJS package, tsx would compile a `.ts` file to CommonJS, which has no top-level await. */
function projectTsx(script: string): string | undefined {
  if (script.endsWith(".ts") && !isInModulePackage(dirname(script))) return undefined;
  try {
    return pathToFileURL(createRequire(script).resolve("tsx")).href;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "MODULE_NOT_FOUND") throw error;
    return undefined;
  }
}

/** Returns the URL of a module that registers the built-in hooks. */
function hooksModule(): string {
  const hooks = JSON.stringify(new URL(HOOKS, import.meta.url).href);
  const register = `module.registerHooks((await import(${hooks})).default)`;
  const source = `import module from "node:module"; process.setSourceMapsEnabled(true); ${register};`;
  return `data:text/javascript,${encodeURIComponent(source)}`;
}

function isInModulePackage(directory: string): boolean {
  const manifest = join(directory, "package.json");
  if (existsSync(manifest)) return /"type"\s*:\s*"module"/.test(readFileSync(manifest, "utf8"));
  return dirname(directory) !== directory && isInModulePackage(dirname(directory));
}

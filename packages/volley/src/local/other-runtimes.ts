/** Handles Node-compatible runtimes, which cannot capture closures, and single executables that embed Node. */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";

const NAMES = { bun: "Bun", deno: "Deno" } as const;

/** @throws VolleyError NO_EXECUTORS if the runtime is not Node. */
export function rejectOtherRuntimes(versions: Readonly<Record<string, string | undefined>>): void {
  for (const [key, name] of Object.entries(NAMES)) {
    if (versions[key] === undefined) continue;
    throw new VolleyError(
      "NO_EXECUTORS",
      `this is ${name} ${versions[key]}, and Volley runs on Node.js only: it reads captured variables through V8's inspector. Start the program with node`,
    );
  }
}

/**
 * Returns the executable that executors are started with. A single executable application would recursively launch
 * itself, so in that case the Node on the PATH is used.
 *
 * @throws VolleyError NO_EXECUTORS if a Node on the PATH is needed and there is none.
 */
export function nodeProgram(isPacked = isSingleExecutable(), path = process.env["PATH"] ?? ""): string {
  if (!isPacked) return process.execPath;
  const name = process.platform === "win32" ? "node.exe" : "node";
  const found = path.split(delimiter).find((directory) => directory !== "" && existsSync(join(directory, name)));
  if (found !== undefined) return join(found, name);
  throw new VolleyError(
    "NO_EXECUTORS",
    "this program is a single executable, and executors are separate Node processes: install Node.js on the PATH, or start the program with node",
  );
}

function isSingleExecutable(): boolean {
  const sea = process.getBuiltinModule("node:sea") as { isSea(): boolean } | undefined;
  return sea?.isSea() === true;
}

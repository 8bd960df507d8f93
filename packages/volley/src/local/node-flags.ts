/** The Node flags and environment for executor processes. */

import { existsSync, readFileSync } from "node:fs";
import { inheritedFlags } from "@volley/engine/lib/arguments/inherited-flags.js";
import { joinNodeOptions, splitNodeOptions } from "@volley/engine/lib/arguments/node-options.js";

const LIMITS_FILE = "/proc/self/limits";

export function executorNodeFlags(execArgv: readonly string[] = process.execArgv): string[] {
  return inheritedFlags(execArgv, "process");
}

/**
 * V8 reserves 10 GiB of address space for each memory of WebAssembly, and every slot that reads files has one. Under a limit,
 * such as that of `ulimit -v`, it must check each access instead. Only Linux has such limits.
 */
export function addressSpaceFlags(limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, "utf8") : ""): string[] {
  return /^Max address space +\d/m.test(limits) ? ["--disable-wasm-trap-handler"] : [];
}

/**
 * Returns the driver's environment, so that user code sees it, with NODE_OPTIONS filtered by the allowlist. Coverage is
 * disabled because deserialized functions are named after the user's files, so their counts would be attributed to the
 * wrong lines. NODE_V8_COVERAGE is set to undefined because Node adds it back if the key is absent. Volley's own
 * coverage, which looks only at the bundles, turns it on with the internal variable VOLLEY_COVERAGE_DIR.
 */
export function executorEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { NODE_OPTIONS: options, ...others } = env;
  const rest: NodeJS.ProcessEnv = { ...others, NODE_V8_COVERAGE: env["VOLLEY_COVERAGE_DIR"] };
  const kept = joinNodeOptions(inheritedFlags(splitNodeOptions(options ?? ""), "process"));
  return kept === "" ? rest : { ...rest, NODE_OPTIONS: kept };
}

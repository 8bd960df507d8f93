/** The Node flags and environment for executor processes. */

import { inheritedFlags } from "@volley/engine/lib/arguments/inherited-flags.js";
import { joinNodeOptions, splitNodeOptions } from "@volley/engine/lib/arguments/node-options.js";

export function executorNodeFlags(execArgv: readonly string[] = process.execArgv): string[] {
  return inheritedFlags(execArgv, "process");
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

/**
 * The Node flags and environment for executor processes.
 *
 * Executors run built JavaScript and deserialize user functions from source, so they need none of the driver's loaders
 * (tsx, vitest, coverage, a debugger), which would slow every start. Flags are therefore inherited through an
 * allowlist, mainly those for package resolution, networking and cryptography. Heap flags are excluded:
 * `--max-old-space-size` would also override the worker threads' limits, which the executor must set itself.
 */

import { joinNodeOptions, splitNodeOptions } from "@volley/engine/lib/arguments/node-options.js";

const FLAGS_WITH_VALUE = [
  "--conditions",
  "--dns-result-order",
  "--tls-cipher-list",
  "--icu-data-dir",
  "--openssl-config",
  "--stack-trace-limit",
  // For profiling executors. One profile is written per process and thread.
  "--cpu-prof-dir",
  "--cpu-prof-interval",
];
const FLAGS = [
  "--cpu-prof",
  "--perf-basic-prof",
  "--interpreted-frames-native-stack",
  "--preserve-symlinks",
  "--preserve-symlinks-main",
  "--use-openssl-ca",
  "--use-bundled-ca",
  "--use-system-ca",
  "--no-warnings",
  "--no-deprecation",
  "--enable-fips",
  "--force-fips",
  // For TypeScript files that a function loads itself. Node supports enums and similar syntax only with a flag.
  "--experimental-strip-types",
  "--experimental-transform-types",
];

/** The Yarn Plug'n'Play loader, which every process needs when there is no node_modules directory. */
const PLUG_AND_PLAY = /[\\/]\.pnp\.c?js$/;

export function executorNodeFlags(execArgv: readonly string[] = process.execArgv): string[] {
  return allowed(execArgv);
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
  const kept = joinNodeOptions(allowed(splitNodeOptions(options ?? "")));
  return kept === "" ? rest : { ...rest, NODE_OPTIONS: kept };
}

function allowed(args: readonly string[]): string[] {
  const kept: string[] = [];
  for (let index = 0; index < args.length; index++) {
    const arg = args[index]!;
    const name = arg.split("=", 1)[0]!;
    if (FLAGS.includes(arg) || (arg !== name && FLAGS_WITH_VALUE.includes(name))) {
      kept.push(arg);
    } else if (arg === "--require" && PLUG_AND_PLAY.test(args[index + 1] ?? "")) {
      kept.push(`${arg}=${args[++index]}`);
    } else if (FLAGS_WITH_VALUE.includes(arg)) {
      const value = args[++index];
      if (value !== undefined) kept.push(`${arg}=${value}`);
    }
  }
  return kept;
}

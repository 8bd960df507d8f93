/**
 * The Node flags that executors and their threads inherit from the driver.
 *
 * Executors run built JavaScript and deserialize user functions from source, so they need none of the driver's loaders
 * (tsx, vitest, coverage, a debugger), which would slow every start. Flags are therefore inherited through an
 * allowlist, mainly those for package resolution, networking and cryptography. Heap flags are excluded:
 * `--max-old-space-size` would also override the worker threads' limits, which the executor must set itself.
 */

type Scope = "process" | "thread";

/** A flag that ends in `=` takes a value. A thread has the flags of its process already, and Node rejects them there. */
export const INHERITED_FLAGS: Readonly<Record<Scope, readonly string[]>> = {
  process: `--tls-cipher-list= --use-openssl-ca --use-bundled-ca --openssl-config= --openssl-shared-config
    --openssl-legacy-provider --enable-fips --force-fips --force-fips= --icu-data-dir= --stack-trace-limit=
    --perf-basic-prof --interpreted-frames-native-stack`.split(/\s+/),
  thread: `--conditions= -C= --preserve-symlinks --preserve-symlinks-main --experimental-package-map=
    --no-global-search-paths --experimental-addon-modules --experimental-import-text --experimental-strip-types
    --use-env-proxy --no-use-env-proxy --dns-result-order= --no-network-family-autoselection
    --network-family-autoselection-attempt-timeout= --max-http-header-size= --insecure-http-parser
    --use-system-ca --no-use-system-ca --tls-min-v1.0 --tls-min-v1.1 --tls-min-v1.2 --tls-min-v1.3 --tls-max-v1.2
    --tls-max-v1.3 --no-warnings --no-deprecation --cpu-prof --cpu-prof-dir= --cpu-prof-interval=`.split(/\s+/),
};

/** The Yarn Plug'n'Play loader, which every process and thread needs when there is no node_modules directory. */
const PLUG_AND_PLAY = /[\\/]\.pnp\.c?js$/;

/**
 * Returns those of Node's arguments that a new process or thread gets, each joined with its value.
 *
 * @example inheritedFlags(["--import", "tsx", "-C", "staging"], "thread") // ["--conditions=staging"]
 */
export function inheritedFlags(args: readonly string[], scope: Scope): string[] {
  const flags = [...INHERITED_FLAGS.thread, ...(scope === "process" ? INHERITED_FLAGS.process : [])];
  const kept: string[] = [];
  for (let index = 0; index < args.length; index++) {
    let arg = args[index]!;
    const takesNext = arg === "--require" || (flags.includes(`${arg}=`) && !flags.includes(arg));
    if (takesNext && index + 1 < args.length) {
      index++;
      arg = `${arg}=${args[index]}`;
    }
    const name = arg.replace(/=.*/s, "=");
    if (flags.includes(name) || (name === "--require=" && PLUG_AND_PLAY.test(arg)))
      kept.push(arg.replace(/^-C=/, "--conditions="));
  }
  return kept;
}

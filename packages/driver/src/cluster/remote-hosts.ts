/** Serves the executors of a cluster, which have neither Volley nor the user's project. */

import { referencesOf } from "@volley/capture/references/references.js";
import { evenIfIncomplete } from "@volley/capture/source/answer.js";
import { OutputLimiter } from "@volley/engine/lib/text/output-limiter.js";
import { stripTerminalEscapes } from "@volley/engine/lib/text/terminal-text.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import type { JoinRequest } from "@volley/engine/wire/cluster.js";
import { executorVariables } from "../config/executor-variables.js";
import type { ResolvedOptions } from "../config/options.js";
import type { ClusterServices } from "../net/cluster-services.js";
import { HttpError } from "../net/http-error.js";
import { writeStderr } from "../observe/write-stderr.js";
import type { ClusterSupport } from "../runtime/cluster-support.js";
import type { ExecutorRegistry } from "../runtime/executors/executor-registry.js";
import { ShippedCode } from "./code/shipped-code.js";
import { posixLocale, timeZone } from "./host-environment.js";
import { packProgram } from "./program.js";
import { ServedFiles } from "./served-files.js";

/** Raised with `executorLossTimeoutMs`, so that one option lets a cluster tolerate longer pauses in both directions. */
const DRIVER_SILENCE_MIN_MS = 30_000;
/** All executors together may print this many characters at once. */
const OUTPUT_BURST = 1 << 20;

export class RemoteHosts implements ClusterSupport {
  readonly files = new ServedFiles();
  /** See `JoinReply`. */
  driverHost: string | undefined;
  readonly #options: ResolvedOptions;
  readonly #applicationId: string;
  readonly #code: ShippedCode;
  /** The environment variables that captured functions read by name. */
  readonly #namedVariables = new Set<string>();
  readonly #output = new OutputLimiter(OUTPUT_BURST);
  readonly #rejectedVersions = new Set<string>();
  #program: Promise<Buffer> | undefined;

  constructor(options: ResolvedOptions, applicationId: string) {
    this.#options = options;
    this.#applicationId = applicationId;
    this.#code = new ShippedCode(options.localDir);
  }

  services(registry: ExecutorRegistry, warn: Warn): ClusterServices {
    const options = this.#options;
    return {
      program: () => (this.#program ??= packProgram()),
      join: (request) => ({
        ...this.#admit(request, registry, warn),
        driverHost: this.driverHost,
        applicationId: this.#applicationId,
        slots: options.executorCores,
        memoryMiB: options.executorMemoryMiB,
        decommissionMs: options.decommissionTimeoutMs,
        driverSilenceMs: Math.max(DRIVER_SILENCE_MIN_MS, 2 * options.executorLossTimeoutMs),
        variables: { TZ: timeZone(), LC_ALL: posixLocale(), ...executorVariables(options.executorEnv) },
      }),
      exited: ({ executorId, incarnation, ...exit }) => registry.exited(executorId, incarnation, exit),
      file: (request, bytes) => this.files.serve(request, bytes, warn),
      code: (request) => this.#code.reply(request),
      archive: (hash) => this.#code.archives.pathOf(hash),
    };
  }

  /** Results of `Math.pow`, `Intl` and others differ between versions of V8, so equal keys could count as distinct. */
  #admit({ executorId, nodeVersion }: JoinRequest, registry: ExecutorRegistry, warn: Warn) {
    const identity = registry.join(executorId);
    const [theirs, ours] = [nodeVersion, process.versions.node].map((version) => Number.parseInt(version, 10));
    if (theirs === ours || this.#options.allowMixedNodeVersions) return identity;
    const detail = `the executor runs Node ${theirs}, but the driver runs Node ${ours}. Different major versions can compute different results, so use Node ${ours} on every host, or set allowMixedNodeVersions`;
    registry.exited(identity.executorId, identity.incarnation, { detail, isOutOfMemory: false });
    if (!this.#rejectedVersions.has(detail)) warn("CLUSTER_PROBLEM", `an executor was rejected: ${detail}`);
    this.#rejectedVersions.add(detail);
    throw new HttpError(409, "VERSION_MISMATCH", detail);
  }

  printTaskOutput(executorId: string, text: string): void {
    const lines = text.slice(0, OUTPUT_BURST).replace(/\n$/, "").split("\n");
    const prefixed = lines.map((line) => `[executor ${executorId}] ${line}\n`).join("");
    const allowed = this.#output.take(prefixed, performance.now());
    if (allowed !== "") writeStderr(stripTerminalEscapes(allowed));
  }

  captured(envelope: Uint8Array): void {
    const { modules, variables } = referencesOf(envelope);
    // Executors get only what the code names. The rest needs addFile, addPackage or executorEnv.
    for (const reference of evenIfIncomplete(modules)) this.#code.allow(reference);
    for (const name of evenIfIncomplete(variables)) this.#namedVariables.add(name);
  }

  addFile(path: string): void {
    this.#code.addFile(path);
  }

  addPackage(name: string): void {
    this.#code.addPackage(name);
  }

  restrict({ variables, workingDirectory }: StageEnvironment): StageEnvironment {
    const named = Object.entries(variables).filter(([name]) => this.#namedVariables.has(name));
    const allowed = { ...Object.fromEntries(named), TZ: timeZone() };
    return { variables: allowed, workingDirectory, additions: this.#code.additions };
  }

  localDirectory(): string {
    return this.#code.archives.directory();
  }

  close(): void {
    this.#code.archives.remove();
  }
}

/** Serves the executors of a cluster, which have neither Volley nor the user's project. */

import type { StageEnvironment } from "@volley/engine/runtime/task-spec.js";
import { executorVariables } from "../config/executor-variables.js";
import type { ResolvedOptions } from "../config/options.js";
import type { ClusterServices } from "../net/cluster-services.js";
import type { EventLog } from "../observe/event-log.js";
import type { ClusterSupport } from "../runtime/cluster-support.js";
import type { ExecutorRegistry } from "../runtime/executors/executor-registry.js";
import { referencesOf } from "./code/references.js";
import { ShippedCode } from "./code/shipped-code.js";
import { posixLocale, timeZone } from "./host-environment.js";
import { packProgram } from "./program.js";
import { ServedFiles } from "./served-files.js";

const MEMORY_MIB = 1024;
/** Raised with `executorLossTimeoutMs`, so that one option lets a cluster tolerate longer pauses in both directions. */
const DRIVER_SILENCE_MIN_MS = 30_000;

export class RemoteHosts implements ClusterSupport {
  readonly files = new ServedFiles();
  readonly executorMemoryMiB: number;
  stopTimeoutMs: number;
  readonly #options: ResolvedOptions;
  readonly #applicationId: string;
  readonly #code: ShippedCode;
  /** The environment variables that captured functions read by name. */
  readonly #namedVariables = new Set<string>();
  #program: Promise<Buffer> | undefined;

  constructor(options: ResolvedOptions, applicationId: string) {
    this.#options = options;
    this.#applicationId = applicationId;
    this.executorMemoryMiB = options.executorMemoryMiB ?? MEMORY_MIB;
    this.#code = new ShippedCode(options.localDir);
    this.stopTimeoutMs = options.stopTimeoutMs;
  }

  services(registry: ExecutorRegistry, events: EventLog): ClusterServices {
    const options = this.#options;
    return {
      program: () => (this.#program ??= packProgram()),
      join: ({ executorId }) => ({
        ...registry.join(executorId),
        applicationId: this.#applicationId,
        slots: options.executorCores,
        memoryMiB: this.executorMemoryMiB,
        decommissionMs: options.decommissionTimeoutMs,
        driverSilenceMs: Math.max(DRIVER_SILENCE_MIN_MS, 2 * options.executorLossTimeoutMs),
        variables: { TZ: timeZone(), LC_ALL: posixLocale(), ...executorVariables(options.executorEnv) },
      }),
      exited: ({ executorId, incarnation, ...exit }) => registry.exited(executorId, incarnation, exit),
      file: (request, bytes) =>
        this.files.serve(request, bytes, (message) => events.append({ kind: "log", level: "warn", message })),
      code: (request) => this.#code.reply(request),
      archive: (hash) => this.#code.archives.pathOf(hash),
    };
  }

  captured(envelope: Uint8Array): void {
    const { modules, variables } = referencesOf(envelope);
    for (const reference of modules) this.#code.allow(reference);
    for (const name of variables) this.#namedVariables.add(name);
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

  close(): void {
    this.#code.archives.remove();
  }
}

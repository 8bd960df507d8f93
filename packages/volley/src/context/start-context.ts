/** Starts the driver and the executors of a new context. */

import { isDebugged, isInspectorOpen } from "@volley/capture/inspector/is-debugged.js";
import { mapPosition } from "@volley/capture/inspector/source-position.js";
import { displayedOptions } from "@volley/driver/config/displayed-options.js";
import { executorSizeOf } from "@volley/driver/config/executor-size-of.js";
import { isLocalMaster, type Master, parseMaster } from "@volley/driver/config/master.js";
import { type ResolvedOptions, resolveOptions } from "@volley/driver/config/options.js";
import type { VolleyOptions } from "@volley/driver/config/volley-options.js";
import type { ContextOptions } from "@volley/driver/context/context-services.js";
import { DriverCore } from "@volley/driver/core/driver-core.js";
import { coreLimits, DEBUGGING_LIMITS } from "@volley/driver/runtime/core-limits.js";
import type { Driver } from "@volley/driver/runtime/driver.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { UserPlace } from "@volley/engine/lib/errors.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import type { OptimizeOption } from "@volley/engine/lib/optimizations.js";
import { checkPeerVersion } from "@volley/storage/peers/peer-versions.js";
import { rejectOtherRuntimes } from "../local/other-runtimes.js";
import { startLocal } from "../local/start-local.js";
import { formatsLoader, importArrow } from "./lazy-modules.js";
import { repeatedContextWarning } from "./repeated-contexts.js";

export interface ContextParts extends Pick<ContextOptions, "formats" | "importArrow" | "parallelism"> {
  readonly driver: Driver;
  readonly appName: string;
  readonly master: string;
  readonly optimize: OptimizeOption;
  /** Returns a link to the web UI. */
  readonly uiLink: (() => string) | undefined;
  /** Stops the driver and the executors. */
  readonly stop: (reason: string) => Promise<void>;
}

const REWRITING_OPTIMIZATIONS = [
  "byteScan",
  "lateMaterialization",
  "columnPruning",
  "scalarReplacement",
  "shufflePruning",
  "arrayPooling",
  "spreadRewrite",
] as const;

const INSPECTOR_WARNING =
  "the inspector is open, but breakpoints in tasks do not stop. Set the option debug (VOLLEY_DEBUG) to true to debug tasks, or to false if a monitoring tool has opened it";

export async function startContext(given: VolleyOptions, site: CallSite): Promise<ContextParts> {
  rejectOtherRuntimes(process.versions);
  const resolved = resolveOptions(given, process.env);
  const master = parseMaster(resolved.master);
  const size = executorSizeOf(resolved, master);
  if (master.kind === "kubernetes") checkPeerVersion("@kubernetes/client-node", "A Kubernetes master", import.meta.url);
  const debug = resolved.debug ?? isDebugged();
  const debugsTasks = debug && isLocalMaster(master);
  const options = debugsTasks ? optionsForDebugging(resolved) : resolved;
  const limits = { ...coreLimits(options, master), ...(debugsTasks && DEBUGGING_LIMITS) };
  const formats = await formatsLoader();
  const start = { options, size, core: new DriverCore(limits), mapLocation };
  const started = isLocalMaster(master)
    ? await startLocal({ ...start, master })
    : await (await import("../cluster/start-cluster.js")).startCluster({ ...start, master });
  const { warn } = started.driver;
  if (!debug && resolved.debug === undefined && isInspectorOpen() && isLocalMaster(master))
    warn("BREAKPOINTS_IGNORED", INSPECTOR_WARNING);
  const repeated = repeatedContextWarning(site, started.driver);
  if (repeated !== undefined) warn("MANY_CONTEXTS", repeated);
  if (debug) {
    const message = debugsTasks
      ? "the option debug is on, so executors run as threads of this process. Breakpoints in tasks stop if the debugger attaches to worker threads"
      : "breakpoints in tasks do not stop on a cluster. Use a local master to debug them";
    if (debugsTasks) started.driver.events.append({ kind: "log", level: "info", message });
    else warn("BREAKPOINTS_IGNORED", message);
  }
  if (started.driver.observers.recordsDetails)
    started.driver.events.append({ kind: "configuration", options: displayedOptions(given, process.env) });
  return {
    driver: started.driver,
    appName: options.appName,
    master: options.master,
    parallelism: parallelismOf(options, master, size.slots),
    optimize: options.optimize,
    formats,
    importArrow,
    uiLink: started.ui?.link,
    stop: (reason) => started.stop(reason),
  };
}

/** A paused task must not be repeated, and a function must run as it is written, with all fields of its row. */
function optionsForDebugging(options: ResolvedOptions): ResolvedOptions {
  const { optimize } = options;
  const disable = [...REWRITING_OPTIMIZATIONS, ...(typeof optimize === "object" ? optimize.disable : [])];
  // Threads print straight to the terminal, where they would collide with the progress line.
  const progress = options.progress ?? false;
  return { ...options, debug: true, speculation: false, progress, optimize: optimize !== false && { disable } };
}

function parallelismOf(options: ResolvedOptions, master: Master, slotsEach: number): Parallelism {
  if (master.kind === "local") return { slots: options.defaultParallelism ?? slotsEach, executors: 1 };
  const executors =
    master.kind === "local-cluster" ? master.executors : (options.dynamicAllocation?.maxExecutors ?? options.executors);
  return { slots: options.defaultParallelism ?? Math.max(2, executors * slotsEach), executors: Math.max(1, executors) };
}

function mapLocation(location: UserPlace): UserPlace {
  return { ...location, ...mapPosition(location.file, location.line, location.column) };
}

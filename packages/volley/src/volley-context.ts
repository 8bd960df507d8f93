/** The public entry point, which combines a driver and its executors in one object. */

import { mapPosition } from "@volley/driver/capture/inspector/source-position.js";
import { displayedOptions } from "@volley/driver/config/displayed-options.js";
import { isLocalMaster, type Master, parseMaster } from "@volley/driver/config/master.js";
import { type ResolvedOptions, resolveOptions } from "@volley/driver/config/options.js";
import type { VolleyOptions } from "@volley/driver/config/volley-options.js";
import { type ContextParts, DriverContext } from "@volley/driver/context/driver-context.js";
import { DriverCore } from "@volley/driver/core/driver-core.js";
import { coreLimits } from "@volley/driver/runtime/core-limits.js";
import { Driver } from "@volley/driver/runtime/driver.js";
import { rejectSurplusArguments } from "@volley/engine/lib/argument-count.js";
import { type UserPlace, VolleyError } from "@volley/engine/lib/errors.js";
import { formatsLoader, importArrow } from "./lazy-modules.js";
import { rejectOtherRuntimes } from "./local/other-runtimes.js";
import { startLocal } from "./local/start-local.js";

declare module "@volley/engine/rdd/rdd-context.js" {
  interface ContextTypes {
    readonly context: VolleyContext;
  }
}

/**
 * The main entry point of a Volley program, equivalent to Spark's SparkContext. It creates RDDs and runs their jobs on
 * executors, on this machine or on a cluster.
 *
 * @example
 * const vc = await VolleyContext.create({ master: "local[*]" });
 * const sum = await vc.parallelize([1, 2, 3]).map((x) => x * 2).sum();
 * await vc.stop();
 */
export class VolleyContext extends DriverContext {
  private constructor(dependencies: ContextParts) {
    // Plain JavaScript can call the private constructor, and Spark users are likely to try.
    if (!(dependencies?.driver instanceof Driver))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "create a context with `await VolleyContext.create({ ... })`, not with `new`",
      );
    super(dependencies);
  }

  /**
   * Starts a driver and its executors. Resolves without waiting for the executors; the first job waits until one is
   * available. The default master is `local[*]`, which is one executor process with one slot per core. Rejects with
   * INVALID_OPTION, INVALID_MASTER or NO_EXECUTORS.
   *
   * @example await using vc = await VolleyContext.create({ master: "local-cluster[2,1,512]", appName: "words" })
   * @see Spark's SparkContext's constructor
   */
  static async create(given: VolleyOptions = {}): Promise<VolleyContext> {
    rejectOtherRuntimes(process.versions);
    const options = resolveOptions(given, process.env);
    const master = parseMaster(options.master);
    const formats = await formatsLoader();
    const start = { options, core: new DriverCore(coreLimits(options, master)), mapLocation };
    const started = isLocalMaster(master)
      ? await startLocal({ ...start, master })
      : await (await import("./cluster/start-cluster.js")).startCluster({ ...start, master });
    if (started.driver.observers.recordsDetails)
      started.driver.events.append({ kind: "configuration", options: displayedOptions(given, process.env) });
    return new VolleyContext({
      driver: started.driver,
      appName: options.appName,
      master: options.master,
      defaultParallelism: options.defaultParallelism ?? defaultParallelism(options, master),
      optimize: options.optimize,
      formats,
      importArrow,
      uiLink: started.ui?.link,
      stop: (reason) => started.stop(reason),
    });
  }
}

function defaultParallelism(options: ResolvedOptions, master: Master): number {
  if (master.kind === "local") return master.slots;
  if (master.kind === "local-cluster") return Math.max(2, master.executors * master.slots);
  return Math.max(2, (options.dynamicAllocation?.maxExecutors ?? options.executors) * options.executorCores);
}

function mapLocation(location: UserPlace): UserPlace {
  return { ...location, ...mapPosition(location.file, location.line, location.column) };
}

rejectSurplusArguments(VolleyContext);

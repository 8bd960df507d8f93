/**
 * Starts a driver with local executors. `VolleyContext.create` uses it for `local`, `local[n]` and
 * `local-cluster[...]`.
 */

import { tmpdir } from "node:os";
import type { LocalMaster } from "@volley/driver/config/master.js";
import type { ResolvedOptions } from "@volley/driver/config/options.js";
import { guardProcess } from "@volley/driver/context/process-guard.js";
import { checkBind } from "@volley/driver/net/check-bind.js";
import { readTls } from "@volley/driver/net/read-tls.js";
import { createSecrets } from "@volley/driver/net/secrets.js";
import { initialExecutors } from "@volley/driver/runtime/core-limits.js";
import type { DriverConfig } from "@volley/driver/runtime/driver.js";
import type { SchedulerCore } from "@volley/driver/runtime/scheduler-core.js";
import type { ExecutorSize } from "@volley/engine/lib/memory/executor-size.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";
import { executorEntry } from "./entries.js";
import { LocalSource } from "./local-source.js";
import { newApplicationId, type StartedDriver, startDriver } from "./start-driver.js";

export interface StartLocalOptions {
  readonly options: ResolvedOptions;
  readonly master: LocalMaster;
  readonly size: ExecutorSize;
  readonly core: SchedulerCore;
  readonly mapLocation?: DriverConfig["mapLocation"];
  /** Called when the context is stopped by the end of the script or by a signal, rather than by the user. */
  readonly stop?: ((reason: string) => Promise<void>) | undefined;
}

export interface LocalDriver extends StartedDriver {
  readonly source: LocalSource;
}

/** Resolves as soon as the driver is listening. Executors register in the background. */
export async function startLocal(start: StartLocalOptions): Promise<LocalDriver> {
  const { options, master, core } = start;
  const tls = options.tls === undefined ? undefined : readTls(options.tls);
  const host = options.driverBindHost ?? options.driverHost ?? "127.0.0.1";
  // With `insecure`, the driver's server warns, once the context can log it.
  if (!options.insecure) checkBind(host, tls !== undefined, false);
  const executors = initialExecutors(options, master);
  const source = new LocalSource(
    {
      entry: executorEntry(),
      ...start.size,
      decommissionMs: options.decommissionTimeoutMs,
      // Local executors always listen on loopback, because no other machine needs to reach them.
      host: isLoopback(host) ? host : "127.0.0.1",
      tls,
      debug: options.debug,
      parentDir: options.localDir ?? tmpdir(),
    },
    executors,
  );
  let local: LocalDriver | undefined;
  const unguard = guardProcess({
    appName: options.appName,
    stop: async (reason, isSignal) => {
      if (isSignal) local?.driver.unfinished.drop();
      if (local === undefined) source.killNow();
      else await (start.stop ?? local.stop)(reason);
    },
    killNow: () => source.killNow(),
  });
  try {
    const config = {
      applicationId: newApplicationId(),
      host,
      advertisedHost: options.driverHost,
      core,
      source,
      localDirectory: () => source.directory,
      initialExecutors: executors,
      secrets: createSecrets(options.secret),
      tls,
      mapLocation: start.mapLocation,
    };
    local = { ...(await startDriver(options, config, unguard)), source };
    return local;
  } catch (error) {
    source.killNow();
    unguard();
    throw error;
  }
}

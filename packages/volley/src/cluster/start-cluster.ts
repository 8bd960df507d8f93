/** Starts a driver whose executors run on other hosts. `VolleyContext.create` uses it for every master but the local ones. */

import { createRequire } from "node:module";
import { hostname } from "node:os";
import { join } from "node:path";
import { listenAddressFor, localAddressTowards } from "@volley/driver/cluster/addresses.js";
import type { ClusterApplication, ClusterBackend, CreateClusterBackend } from "@volley/driver/cluster/backend.js";
import { distDirectory } from "@volley/driver/cluster/program.js";
import { RemoteHosts } from "@volley/driver/cluster/remote-hosts.js";
import type { ClusterMaster } from "@volley/driver/config/master.js";
import type { ResolvedOptions } from "@volley/driver/config/options.js";
import { guardProcess } from "@volley/driver/context/process-guard.js";
import { readTls } from "@volley/driver/net/read-tls.js";
import { createSecrets, randomSecret } from "@volley/driver/net/secrets.js";
import { bearerOf, checkSecret, pskOf, readSecretFile } from "@volley/driver/net/shared-secret.js";
import { initialExecutors } from "@volley/driver/runtime/core-limits.js";
import type { DriverConfig } from "@volley/driver/runtime/driver.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ExecutorSize } from "@volley/engine/lib/memory/executor-size.js";
import { isLoopback, isWildcard } from "@volley/engine/wire/loopback.js";
import type { Tls } from "@volley/engine/wire/tls.js";
import { newApplicationId, type StartedDriver, startDriver } from "../local/start-driver.js";

export interface StartClusterOptions extends Pick<DriverConfig, "core" | "mapLocation"> {
  readonly options: ResolvedOptions;
  readonly master: ClusterMaster;
  readonly size: ExecutorSize;
}

/** Resolves as soon as the driver is listening and has requested its executors. */
export async function startCluster({
  options,
  master,
  size,
  core,
  mapLocation,
}: StartClusterOptions): Promise<StartedDriver> {
  if (process.platform === "win32")
    throw new VolleyError(
      "INVALID_OPTION",
      "the driver of a cluster cannot run on Windows, because its hosts must use the same paths. Run it in WSL or a container, or use the master local or local-cluster",
    );
  const applicationId = newApplicationId();
  const secret = master.kind === "external" ? givenSecret(options) : randomSecret();
  const tls = tlsOf(options, secret);
  const cluster = new RemoteHosts(options, applicationId);
  let started: StartedDriver | undefined;
  const application: Omit<ClusterApplication, "master"> = {
    options,
    applicationId,
    executorMemoryMiB: size.memoryMiB,
    secret,
    bootOptions: ({ driverUrl, executorId }) => ({
      driver: driverUrl.replace(/^https?:\/\//, ""),
      executorId,
      tls: options.tls,
      insecure: tls === undefined || undefined,
    }),
    stop: (reason) => {
      application.log("error", reason);
      started?.stop(reason).catch((error: Error) => application.log("error", error.message));
    },
    warn: (code, message) => started?.driver.warn(code, message),
    log: (level, message) => started?.driver.events.append({ kind: "log", level, message }),
  };
  if (master.kind !== "external") checkCertificateFiles(options);
  const backend = master.kind === "external" ? undefined : await loadBackends()({ ...application, master });
  const unguard = guardProcess({
    appName: options.appName,
    stop: async (reason, isSignal) => {
      if (isSignal) started?.driver.unfinished.drop();
      await (started === undefined ? backend?.stopAll(reason) : started.stop(reason));
    },
    killNow: () => {
      backend?.killNow();
      cluster.close();
    },
  });
  try {
    const advertisedHost = await advertisedHostOf(options, backend);
    const host = options.driverBindHost ?? (await listenAddressFor(options.driverHost ?? advertisedHost));
    if (isWildcard(host)) cluster.driverHost = advertisedHost;
    const config = {
      applicationId,
      host,
      advertisedHost,
      advertisedPort: options.driverAdvertisePort,
      cluster,
      localDirectory: () => cluster.localDirectory(),
      core,
      source: backend,
      initialExecutors: initialExecutors(options, master),
      secrets: createSecrets(bearerOf(secret)),
      tls,
      mapLocation,
    };
    started = await startDriver(options, config, unguard);
    return started;
  } catch (error) {
    unguard();
    await backend?.stopAll("the driver did not start");
    throw error;
  }
}

function givenSecret({ secret, secretFile }: ResolvedOptions): string {
  if (secret !== undefined) return checkSecret(secret, "the option secret");
  if (secretFile !== undefined) return readSecretFile(secretFile);
  throw new VolleyError(
    "INVALID_OPTION",
    "the master external needs a secret to share with its executors: create a file with `volley secret FILE`, and set secretFile or VOLLEY_SECRET_FILE",
  );
}

function tlsOf({ tls, insecure }: ResolvedOptions, secret: string): Tls | undefined {
  if (tls !== undefined) return readTls(tls);
  return insecure ? undefined : pskOf(secret);
}

/** A manager passes these paths in an executor's arguments, where a private key itself must not appear. */
function checkCertificateFiles({ tls, master }: ResolvedOptions): void {
  if (!Object.values(tls ?? {}).some((value) => value.includes("-----BEGIN "))) return;
  throw new VolleyError(
    "INVALID_OPTION",
    `with the master ${master}, the option tls must name files that exist on every host; omit it to use a pre-shared key`,
  );
}

async function advertisedHostOf(options: ResolvedOptions, backend: ClusterBackend | undefined): Promise<string> {
  const given = [options.driverHost, options.driverBindHost].find((host) => host !== undefined && !isWildcard(host));
  if (given !== undefined) return given;
  if (backend?.managerHost === undefined) return hostname();
  const address = await localAddressTowards(backend.managerHost);
  // The manager runs on this machine, so its name is also the driver's, and other hosts can resolve it.
  const isOwnName = isLoopback(address) && isWildcard(await listenAddressFor(backend.managerHost));
  return isOwnName ? backend.managerHost : address;
}

/** The backends are a separate bundle, so that local applications do not pay for loading them. */
function loadBackends(): CreateClusterBackend {
  const library = createRequire(import.meta.url)(join(distDirectory(), "libraries/cluster.cjs"));
  return (library as { createClusterBackend: CreateClusterBackend }).createClusterBackend;
}

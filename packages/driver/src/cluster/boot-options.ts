import type { Certificates } from "@volley/engine/wire/tls.js";

/** How long an executor waits for its driver, at the start and after losing contact. */
export const DEFAULT_WAIT_MS = 60_000;
/** SIGTERM decommissions an executor, and the others stop it at once. */
export const STOP_SIGNALS = ["SIGTERM", "SIGINT", "SIGHUP"] as const;

/** The options of one executor on a cluster host. They appear in its arguments, so they hold no secrets. */
export interface BootOptions {
  /** The driver's address, as `host:port`. */
  readonly driver: string;
  /** Without it, the secret is the first line of standard input, and the executor stops when that input ends. */
  readonly secretFile?: string | undefined;
  /** The id from `ClusterManager.start`. Omitted with the `external` master. */
  readonly executorId?: string | undefined;
  /** Defaults to the application's `executorCores`. */
  readonly cores?: number | undefined;
  /** Defaults to the application's `executorMemoryMiB`. */
  readonly memoryMiB?: number | undefined;
  /** The address to listen on and to announce. Defaults to the local address of the connection to the driver. */
  readonly host?: string | undefined;
  /** Defaults to any free port. */
  readonly port?: number | undefined;
  /** The address that others dial, if a NAT translates it. The executor then listens on all addresses by default. */
  readonly advertiseHost?: string | undefined;
  /** The port that others dial, if a NAT translates `port`. */
  readonly advertisePort?: number | undefined;
  /** Where the executor creates its temporary directory. Defaults to the system's temporary directory. */
  readonly dir?: string | undefined;
  /** How long to wait for the driver to start listening or to return, in milliseconds. Defaults to 60000. */
  readonly waitMs?: number | undefined;
  /** The paths of PEM files on this host. Required if the driver has the `tls` option. */
  readonly tls?: Certificates | undefined;
  /** Connects without TLS. Required if the driver has the `insecure` option and no `tls`. */
  readonly insecure?: boolean | undefined;
}

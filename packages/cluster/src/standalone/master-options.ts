/** The options of a master, and their validation. */

import { resolve } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { hostOf } from "./protocol.js";

const DEFAULT_PORT = 7177;

/** The options of `startMaster`. They correspond to those of `volley master`. */
export interface MasterOptions {
  /** The cluster's secret, with at least 32 characters. */
  readonly secret: string;
  /** The directory for the log and snapshots. The `etcd` store does not use it. */
  readonly dir?: string | undefined;
  /** The address to listen on. Default: that of this master's entry in `peers`, or else 127.0.0.1. */
  readonly host?: string | undefined;
  /** 0 picks a free port. Default: that of this master's entry in `peers`, or else 7177. */
  readonly port?: number | undefined;
  /** The host that others dial, if a NAT translates it. The master then listens on all addresses by default. */
  readonly advertiseHost?: string | undefined;
  /** The port that others dial, if a NAT translates `port`. */
  readonly advertisePort?: number | undefined;
  /** Where the state is kept. Default: `"file"`. */
  readonly store?: "file" | "raft" | "paxos" | "etcd" | undefined;
  /** For `raft` and `paxos`: this master's key in `peers`. */
  readonly id?: string | undefined;
  /** For `raft` and `paxos`: the addresses of all masters by id, as `host:port`. */
  readonly peers?: Readonly<Record<string, string>> | undefined;
  /** For `etcd`: the client URLs of its members. */
  readonly etcd?: readonly string[] | undefined;
  /** The loopback port of the status page. Default: a free one. */
  readonly uiPort?: number | undefined;
  /** Receives a line for each notable event. By default, they are discarded. */
  readonly log?: ((message: string) => void) | undefined;
}

export type StoreSettings =
  | { readonly kind: "file"; readonly dir: string }
  | { readonly kind: "etcd"; readonly endpoints: readonly string[] }
  | {
      readonly kind: "raft" | "paxos";
      readonly dir: string;
      readonly id: string;
      readonly peers: Readonly<Record<string, string>>;
    };

/** Throws INVALID_OPTION. */
export function masterSettings(options: MasterOptions): { host: string; port: number; store: StoreSettings } {
  const store = storeSettings(options);
  const { advertiseHost, advertisePort, host = advertiseHost && "0.0.0.0" } = options;
  if (!("peers" in store)) return { host: host ?? "127.0.0.1", port: options.port ?? DEFAULT_PORT, store };
  const own = store.peers[store.id]!;
  const ownHost = hostOf(own);
  const ownPort = Number(own.split(":").at(-1));
  if ((advertisePort ?? options.port ?? ownPort) !== ownPort || (advertiseHost ?? ownHost) !== ownHost)
    throw invalid(
      `--peers says that "${store.id}" is at ${own}, which --port, --advertise-host and --advertise-port must not contradict. Behind a NAT, pass both --port and --advertise-port`,
    );
  return { host: host ?? ownHost, port: options.port ?? ownPort, store };
}

function storeSettings({ store: kind = "file", dir, id, peers, etcd }: MasterOptions): StoreSettings {
  if (!["file", "raft", "paxos", "etcd"].includes(kind)) throw invalid("--store must be file, raft, paxos or etcd");
  if (kind === "etcd") return { kind, endpoints: etcdEndpoints(etcd) };
  if (etcd !== undefined) throw invalid("--etcd needs --store etcd");
  if (dir === undefined) throw invalid(`--store ${kind} needs --dir`);
  if (kind === "file") {
    // Several masters with separate files would each lead a cluster of their own.
    if (peers !== undefined) throw invalid("--peers needs --store raft or --store paxos");
    return { kind, dir: resolve(dir) };
  }
  if (id === undefined || peers === undefined) throw invalid(`--store ${kind} needs --id and --peers`);
  if (!Object.hasOwn(peers, id)) throw invalid(`--peers has no entry for this master, "${id}"`);
  for (const address of Object.values(peers)) {
    if (!/^[^/@\s]+:[1-9]\d*$/.test(address) || !URL.canParse(`https://${address}`))
      throw invalid(`the addresses in --peers must have the form HOST:PORT, not "${address}"`);
  }
  return { kind, dir: resolve(dir), id, peers };
}

function etcdEndpoints(urls: readonly string[] = []): readonly string[] {
  if (urls.length === 0) throw invalid("--store etcd needs --etcd with the URLs of its members");
  if (urls.every((url) => /^https?:\/\/[^@]+$/.test(url) && URL.canParse(url))) return urls;
  throw invalid("the URLs in --etcd must have the form http://host:port or https://host:port");
}

function invalid(message: string): VolleyError {
  return new VolleyError("INVALID_OPTION", message);
}

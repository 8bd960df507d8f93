import { editDistance } from "@volley/engine/lib/arguments/edit-distance.js";
import { VolleyError } from "@volley/engine/lib/errors.js";

/** The maximum length of a master string quoted in an error message. */
const TEXT_MAX = 80;
/** The maximum edit distance for a "did you mean" suggestion. */
const TYPOS_MAX = 2;
const FORMS =
  /^(?:external|yarn)$|^local(?:\[(?:\*|[1-9]\d{0,2})\])?$|^local-cluster\[[1-9]\d{0,2},[1-9]\d{0,2},[1-9]\d{0,6}\]$/;
/** More worker threads or processes than this on one machine is a typing error. */
const SLOTS_MAX = 1024;

export type Master =
  /** One executor process on this machine with `slots` slots, or with as many as fit. */
  | { readonly kind: "local"; readonly slots: number | undefined }
  /** Several executor processes on this machine. */
  | { readonly kind: "local-cluster"; readonly executors: number; readonly slots: number; readonly memoryMiB: number }
  /** Executors that something else starts with `volley executor`. */
  | { readonly kind: "external" }
  /** Pods. Without `server`, the API server is taken from the kubeconfig or the pod's service account. */
  | { readonly kind: "kubernetes"; readonly server: string | undefined }
  /** Tasks of a Spark application. `master` is passed to spark-submit. `addresses` is empty for YARN. */
  | { readonly kind: "spark"; readonly master: string; readonly addresses: readonly Address[] }
  /** Volley's own masters, tried in order. */
  | { readonly kind: "standalone"; readonly addresses: readonly Address[] };

export type LocalMaster = Extract<Master, { kind: "local" | "local-cluster" }>;
/** A master whose executors run on other hosts. */
export type ClusterMaster = Exclude<Master, LocalMaster>;

export interface Address {
  /** An IPv6 address is in brackets. */
  readonly host: string;
  readonly port: number;
}

export function isLocalMaster(master: Master): master is LocalMaster {
  return master.kind === "local" || master.kind === "local-cluster";
}

/** Parses a master string, or throws INVALID_OPTION. `local` has one slot, and `local[*]` has as many as fit. */
export function parseMaster(text: string): Master {
  if (text === "local") return { kind: "local", slots: 1 };
  const local = /^local\[\s*(\*|\d+)\s*\]$/.exec(text);
  if (local !== null)
    return { kind: "local", slots: local[1] === "*" ? undefined : positive(text, local[1], SLOTS_MAX) };
  const cluster = /^local-cluster\[\s*(\d+)\s*,\s*(\d+)\s*,\s*(\d+)\s*\]$/.exec(text);
  if (cluster !== null) {
    return {
      kind: "local-cluster",
      executors: positive(text, cluster[1], SLOTS_MAX),
      slots: positive(text, cluster[2], SLOTS_MAX),
      memoryMiB: positive(text, cluster[3], 1 << 24),
    };
  }
  if (text === "external") return { kind: "external" };
  if (text === "k8s") return { kind: "kubernetes", server: undefined };
  if (text.startsWith("k8s://")) return { kind: "kubernetes", server: apiServer(text) };
  if (text === "yarn") return { kind: "spark", master: text, addresses: [] };
  if (text.startsWith("spark://")) return { kind: "spark", master: text, addresses: addresses(text) };
  if (text.startsWith("volley://")) return { kind: "standalone", addresses: addresses(text) };
  throw invalid(text, hint(text));
}

/** As in Spark, the scheme defaults to https. */
function apiServer(text: string): string {
  const rest = text.slice("k8s://".length);
  const server = rest.includes("://") ? rest : `https://${rest}`;
  if (/^https?:\/\/[^/]/.test(server) && URL.canParse(server)) return server.replace(/\/$/, "");
  throw invalid(text, `; ${JSON.stringify(rest.slice(0, TEXT_MAX))} is not the URL of an API server`);
}

function addresses(text: string): Address[] {
  const list = text.slice(text.indexOf("://") + "://".length);
  return list.split(",").map((part) => address(text, part));
}

function address(text: string, part: string): Address {
  const found = /^([a-z0-9](?:[a-z0-9.-]*[a-z0-9])?|\[[0-9a-f:.]+\]):(\d{1,5})$/i.exec(part.trim());
  if (found === null) throw invalid(text, `; ${JSON.stringify(part)} is not in host:port format`);
  return { host: found[1]!, port: positive(text, found[2], 65535) };
}

function positive(text: string, digits: string | undefined, max: number): number {
  const value = Number(digits);
  if (value >= 1 && value <= max) return value;
  throw invalid(text, `; ${digits} is not between 1 and ${max}`);
}

/** Suggests the intended master when its name or brackets are mistyped. */
function hint(text: string): string {
  const [, kind = "", rest = ""] = /^([a-z_-]*)\s*[[({]?([^\])}]*)/i.exec(text.slice(0, TEXT_MAX)) ?? [];
  const near = ["local", "local-cluster", "external", "yarn"].find(
    (known) => editDistance(kind.toLowerCase(), known) <= TYPOS_MAX,
  );
  if (near === undefined) return "";
  const suggestion = rest === "" ? near : `${near}[${rest}]`;
  // An invalid suggestion would be worse than none.
  return suggestion !== text && FORMS.test(suggestion) ? `; did you mean ${suggestion}?` : "";
}

function invalid(text: string, why: string): VolleyError {
  return new VolleyError(
    "INVALID_OPTION",
    `the master ${JSON.stringify(text.slice(0, TEXT_MAX))} is not one of local, local[n], local[*], local-cluster[executors,coresEach,memoryMiBEach], external, k8s, k8s://https://host:port, spark://host:port, yarn, volley://host:port[,host2:port2]${why}`,
  );
}

/**
 * Hosts for tests: network namespaces on a bridge, each with a mount namespace in which the project and the driver's
 * data are hidden. Creating them needs Linux, iproute2, and root or user namespaces.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";

const PROJECT = fileURLToPath(new URL("../..", import.meta.url));
const SUBNET = "198.18.0";
const BRIDGE = "cluster";

const ip = (...args: string[]) => execFileSync("ip", args, { stdio: ["ignore", "ignore", "pipe"] });

/** Set in a process that `SANDBOX` started. */
export const IS_IN_SANDBOX = process.env["VOLLEY_TEST_SANDBOX"] === "1";

/**
 * A command that runs its arguments in private network and mount namespaces. `Hosts` works only there, so it changes
 * nothing on the machine, and everything disappears with the last process.
 */
export const SANDBOX = [
  ...["unshare", "--net", "--mount", ...(process.getuid?.() === 0 ? [] : ["--user", "--map-root-user"])],
  ...["sh", "-c", 'mount -t tmpfs none /run && ip link set lo up && VOLLEY_TEST_SANDBOX=1 exec "$@"', "sh"],
];

/** Returns why hosts cannot be created on this machine, or undefined if they can. */
export function whyNoHosts(): string | undefined {
  const probe = ["ip", "netns", "add", "probe"];
  const { status, error, stderr } = spawnSync("unshare", [...SANDBOX.slice(1), ...probe], { encoding: "utf8" });
  if (status !== 0) return `cannot create namespaces: ${error?.message ?? stderr.trim()}`;
  return process.execPath.startsWith(PROJECT) ? "Node is installed inside the project" : undefined;
}

export class Hosts {
  /** The driver's address on the bridge. */
  readonly driverHost = `${SUBNET}.1`;

  readonly #count: number;

  constructor(count: number) {
    this.#count = count;
    if (!IS_IN_SANDBOX) throw new Error("hosts can be created only in a process that SANDBOX started");
    ip("link", "add", BRIDGE, "type", "bridge");
    ip("addr", "add", `${this.driverHost}/24`, "dev", BRIDGE);
    ip("link", "set", BRIDGE, "up");
    for (let index = 0; index < count; index++) this.#add(index);
  }

  addressOf(index: number): string {
    return `${SUBNET}.${index + 2}`;
  }

  /**
   * Returns a command that runs its arguments on a host. The host sees neither the project nor the temporary directory,
   * except for `shared`, a directory inside it.
   */
  command(index: number, shared: string): string[] {
    const script = [
      'exec 3<"$3"',
      'mount -t tmpfs none "$1"',
      'mount -t tmpfs none "$2"',
      'mkdir -p "$3"',
      'mount --no-canonicalize --bind /proc/self/fd/3 "$3"',
      "exec 3<&-",
      // The preloaded network guard is in the hidden project, and this namespace has no route to another machine.
      "unset NODE_OPTIONS",
      "shift 3",
      'exec "$@"',
    ].join(" && ");
    const enter = ["nsenter", `--net=/run/netns/host${index}`, "unshare", "--mount"];
    return [...enter, "sh", "-c", script, "sh", PROJECT, tmpdir(), shared];
  }

  /**
   * Returns a command that runs its arguments on a host that sees the project, and is set up like a Debian machine: it is
   * named `hostN`, and resolves that name to 127.0.1.1 and the names of the other hosts to their addresses.
   */
  namedCommand(index: number): string[] {
    const entry = (other: number) => `${other === index ? "127.0.1.1" : this.addressOf(other)} host${other}`;
    const entries = Array.from({ length: this.#count }, (_, other) => entry(other));
    writeFileSync(`/run/hosts${index}`, ["127.0.0.1 localhost", ...entries, ""].join("\n"));
    const script = `hostname host${index} && mount --bind /run/hosts${index} /etc/hosts && exec "$@"`;
    return ["nsenter", `--net=/run/netns/host${index}`, "unshare", "--mount", "--uts", "sh", "-c", script, "sh"];
  }

  /** Makes a host drop, or deliver again, its packets to the given addresses. Their connections to it time out. */
  setBlackhole(index: number, addresses: readonly string[], action: "add" | "delete"): void {
    for (const address of addresses) ip("-n", `host${index}`, "route", action, "blackhole", address);
  }

  /** Cuts or restores the link of the test process, which is the driver. */
  setDriverLink(state: "up" | "down"): void {
    for (let index = 0; index < this.#count; index++) this.setLink(index, state);
  }

  /** Cuts or restores a host's link. Packets are dropped silently, as when a cable is pulled. */
  setLink(index: number, state: "up" | "down"): void {
    ip("link", "set", `host${index}`, state);
  }

  #add(index: number): void {
    const name = `host${index}`;
    ip("netns", "add", name);
    ip("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", name);
    ip("link", "set", name, "master", BRIDGE, "up");
    ip("-n", name, "addr", "add", `${this.addressOf(index)}/24`, "dev", "eth0");
    ip("-n", name, "link", "set", "eth0", "up");
    ip("-n", name, "link", "set", "lo", "up");
  }
}

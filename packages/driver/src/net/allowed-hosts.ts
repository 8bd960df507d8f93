/** Checks the `Host` header of the servers that people and scrapers reach. See `ownHosts` for the attack. */

import { isIP } from "node:net";
import { hostname } from "node:os";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";

/**
 * Names that nobody can register in the public DNS: single labels, Kubernetes services, and the domains that are
 * reserved for private networks.
 */
const PRIVATE_NAME = /^[^.]+$|\.(?:svc|default|local|localhost|internal)$/;

/** Whether the header has one of the names of the option `allowedHosts`, with any port. */
export function isListedHost(header: string, allowedHosts: readonly string[]): boolean {
  const name = nameOf(header);
  return name !== undefined && allowedHosts.some((allowed) => nameOf(allowed) === name);
}

/** Whether the header has an IP address, or a name that a web page from the internet cannot have. */
export function isPrivateHost(header: string): boolean {
  const name = nameOf(header);
  return name !== undefined && (isIP(name) !== 0 || PRIVATE_NAME.test(name) || name === hostname().toLowerCase());
}

/** Whether the header has an IP address or `localhost`, with any port, as it does behind a forwarded port. */
export function isAddressWithPort(header: string): boolean {
  const name = nameOf(header);
  return name !== undefined && /:\d+$/.test(header) && (isIP(name) !== 0 || name === "localhost");
}

/** Throws INVALID_OPTION if other machines can reach `host`, and no names are allowed. The last arguments name the options. */
export function requireAllowedHosts(
  host: string,
  allowedHosts: readonly string[] | undefined,
  hostOption: string,
  listOption: string,
): void {
  if (isLoopback(host) || (allowedHosts ?? []).length > 0) return;
  throw new VolleyError(
    "INVALID_OPTION",
    `${hostOption} is ${host}, which other machines can reach: list the names of the proxy in ${listOption}, or keep the default and forward the port`,
  );
}

function nameOf(host: string): string | undefined {
  const [, address, name] = /^(?:\[([\da-f:.]+)\]|([\w.-]+?)\.?)(?::\d+)?$/.exec(host.toLowerCase()) ?? [];
  return address ?? name;
}

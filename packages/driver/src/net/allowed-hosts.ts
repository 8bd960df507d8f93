/** Checks the `Host` header of the servers that people and scrapers reach. See `ownHosts` for the attack. */

import { isIP } from "node:net";
import { hostname } from "node:os";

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

function nameOf(host: string): string | undefined {
  const [, address, name] = /^(?:\[([\da-f:.]+)\]|([\w.-]+?)\.?)(?::\d+)?$/.exec(host.toLowerCase()) ?? [];
  return address ?? name;
}

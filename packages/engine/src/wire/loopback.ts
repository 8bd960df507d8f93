/** Whether the address is reachable only from the local machine. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || /^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(host);
}

/** Whether the address means all interfaces of the machine. */
export function isWildcard(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}

/**
 * Returns the address to listen on so that other machines reach this one as `host`, which resolves here to `resolved`.
 * Debian and Ubuntu resolve a machine's own name to 127.0.1.1, although other machines resolve it to a network address.
 */
export function listenAddress(host: string, resolved: string): string {
  if (!isLoopback(resolved) || isLoopback(host) || /(^|[.-])localhost(\.|$)/i.test(host)) return host;
  return resolved.includes(":") ? "::" : "0.0.0.0";
}

/**
 * The client for services outside the cluster. It honors HTTP_PROXY, HTTPS_PROXY and NO_PROXY, in lower or upper case.
 * Drivers, executors, masters and replicas do not use it to reach each other.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Dispatcher } from "undici";

let current: { readonly key: string; readonly dispatcher: Promise<Dispatcher> } | undefined;

export function hasProxy(): boolean {
  return proxyOf("http_proxy") !== "" || proxyOf("https_proxy") !== "";
}

/** Returns the connections for the current environment. undici is loaded on first use. */
export function outsideDispatcher(): Promise<Dispatcher> {
  // Many proxies allow tunnels only to port 443, so plain HTTP is forwarded.
  const options = { httpProxy: proxyOf("http_proxy"), httpsProxy: proxyOf("https_proxy"), proxyTunnel: false };
  const key = JSON.stringify(options);
  if (current?.key !== key)
    current = { key, dispatcher: import("undici").then(({ EnvHttpProxyAgent }) => new EnvHttpProxyAgent(options)) };
  return current.dispatcher;
}

/**
 * Like `fetch`, but through the proxy that the environment names.
 *
 * @throws INVALID_OPTION if the address of the proxy is not a URL
 * @example const response = await fetchOutside(url, { redirect: "manual" })
 */
export async function fetchOutside(url: string | URL, init: RequestInit): Promise<Response> {
  // Node's types describe its own version of undici.
  return fetch(url, hasProxy() ? ({ ...init, dispatcher: await outsideDispatcher() } as unknown as RequestInit) : init);
}

function proxyOf(name: string): string {
  const value = process.env[name] || process.env[name.toUpperCase()] || "";
  // As for curl, the scheme is optional.
  const url = value === "" || value.includes("://") ? value : `http://${value}`;
  if (url === "" || URL.canParse(url)) return url;
  throw new VolleyError("INVALID_OPTION", `${name.toUpperCase()} must be a URL, such as http://proxy.example.com:3128`);
}

/**
 * The client for services outside the cluster. It honors HTTP_PROXY, HTTPS_PROXY and NO_PROXY, in lower or upper case.
 * Drivers, executors, masters and replicas do not use it to reach each other.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Dispatcher } from "undici";

export function hasProxy(): boolean {
  return proxyOf("http_proxy") !== "" || proxyOf("https_proxy") !== "";
}

/**
 * Creates the client. The caller supplies undici, which is loaded on first use, so that a slot's own bundle need not have it.
 * Requests fail with INVALID_OPTION if the address of the proxy is not a URL.
 *
 * @example const response = await outsideClient(() => import("undici")).fetch(url, { redirect: "manual" })
 */
export function outsideClient(load: () => Promise<{ EnvHttpProxyAgent: new (options: object) => Dispatcher }>) {
  let current: { readonly key: string; readonly dispatcher: Promise<Dispatcher> } | undefined;
  function dispatcher(): Promise<Dispatcher> {
    // Many proxies allow tunnels only to port 443, so plain HTTP is forwarded.
    const options = { httpProxy: proxyOf("http_proxy"), httpsProxy: proxyOf("https_proxy"), proxyTunnel: false };
    const key = JSON.stringify(options);
    if (current?.key !== key)
      current = { key, dispatcher: load().then(({ EnvHttpProxyAgent }) => new EnvHttpProxyAgent(options)) };
    return current.dispatcher;
  }
  return {
    dispatcher,
    async fetch(url: string | URL, init: RequestInit): Promise<Response> {
      // Node's types describe its own version of undici.
      return fetch(url, hasProxy() ? ({ ...init, dispatcher: await dispatcher() } as unknown as RequestInit) : init);
    },
  };
}

function proxyOf(name: string): string {
  const value = process.env[name] || process.env[name.toUpperCase()] || "";
  // As for curl, the scheme is optional.
  const url = value === "" || value.includes("://") ? value : `http://${value}`;
  if (url === "" || URL.canParse(url)) return url;
  throw new VolleyError("INVALID_OPTION", `${name.toUpperCase()} must be a URL, such as http://gateway:3128`);
}

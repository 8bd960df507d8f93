import type { FastifyInstance, FastifyRequest } from "fastify";
import { isAddressWithPort, isListedHost } from "../net/allowed-hosts.js";
import { ownHosts } from "../net/http-server.js";
import type { UiAccess } from "./access.js";

/** Security headers that block external resources and prevent the pages from being framed. */
const HEADERS = {
  "content-security-policy": "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "x-frame-options": "DENY",
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cache-control": "no-store",
} as const;

/** Sent to unauthenticated clients, so they reveal nothing about the application. */
const HINTS: Readonly<Record<number, string>> = {
  401: "Open the link that the application printed, or get a new one from vc.uiWebUrl. Each link works once.\n",
  421: "This host name is not allowed. Add it to the option allowedHosts, or to --allowed-hosts.\n",
};

interface GateOptions {
  readonly host: string;
  readonly allowedHosts: readonly string[];
  readonly isSecure: boolean;
}

/** Checks requests as in `net/server.ts`, but also accepts same-origin browser requests that have a session cookie. */
export function addGate(app: FastifyInstance, access: UiAccess, options: GateOptions): void {
  app.addHook("onRequest", (request, reply, done) => {
    const status = rejectionStatus(request, access, options);
    reply.headers(HEADERS);
    if (status === undefined) return done();
    // The body is left unread, so the connection cannot be reused.
    void reply
      .code(status)
      .header("connection", "close")
      .type("text/plain")
      .send(HINTS[status] ?? "");
  });
}

/** Returns the HTTP status with which to reject the request, or undefined to accept it. */
function rejectionStatus(
  request: FastifyRequest,
  access: UiAccess,
  { host: ownHost, allowedHosts, isSecure }: GateOptions,
): number | undefined {
  const { host, origin, authorization, upgrade } = request.headers;
  if (host === undefined) return 421;
  const isOwn = ownHosts(ownHost, request.socket.localPort as number).has(host) || isAddressWithPort(host);
  if (!isOwn && !isListedHost(host, allowedHosts)) return 421;
  // A proxy may end TLS, and may replace the Host header with the address of this server.
  const isProxyOrigin = origin !== undefined && isListedHost(origin.replace(/^https?:\/\//, ""), allowedHosts);
  if (origin !== undefined && origin !== `${isSecure ? "https" : "http"}://${host}` && !isProxyOrigin) return 403;
  if (request.method === "GET" && request.routeOptions.url === "/enter") return undefined;
  const scope = access.scopeOf(request);
  if (scope === undefined) return 401;
  if (scope === "executor") return 403;
  if (upgrade !== undefined) return 400;
  if (request.method !== "POST") return undefined;
  if (scope !== "submit") return 403;
  // Browsers always send Origin with a POST, so cookie-authenticated requests must have it.
  if (authorization === undefined && origin === undefined) return 403;
  return request.headers["content-type"] === "application/json" ? undefined : 415;
}

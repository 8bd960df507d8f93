/** What the driver's servers have in common: time-outs, bounds, whom they take themselves to be, and sockets that keep no script alive. */

import type { Socket } from "node:net";
import { VolleyError } from "@volley/engine/wire/errors.js";
import { APP_OPTIONS, SERVER_OPTIONS } from "@volley/engine/wire/http-options.js";
import { isWildcard } from "@volley/engine/wire/loopback.js";
import { type FastifyInstance, type FastifyRequest, fastify } from "fastify";

export interface HttpServer {
  readonly app: FastifyInstance;
  /** Each method and path that it serves, as the router knows them: tests try every one. */
  readonly routes: readonly { readonly method: string; readonly url: string }[];
}

/** A server without routes yet. `tls`: options of `https.createServer`. */
export function makeHttpServer(tls: object | undefined, connectionsMax: number): HttpServer {
  const app =
    tls === undefined
      ? fastify({ ...APP_OPTIONS, http: SERVER_OPTIONS })
      : // The same to all that follows: requests and answers do not differ.
        (fastify({ ...APP_OPTIONS, https: { ...tls, ...SERVER_OPTIONS } }) as unknown as FastifyInstance);
  const routes: { method: string; url: string }[] = [];
  app.addHook("onRoute", ({ method, url }) => {
    for (const one of [method].flat()) routes.push({ method: one, url });
  });
  app.server.maxConnections = connectionsMax;
  // A connection, open or idle, is no reason for a finished script to go on living: the driver holds its own reference while an action runs.
  app.server.on("connection", (socket: Socket) => socket.unref());
  return { app, routes };
}

export interface Listening {
  /** `http://127.0.0.1:40123`, or `https:`; of a server on every address, the loopback one. */
  readonly url: string;
  readonly port: number;
}

/** Rejects with NO_EXECUTORS, whose `cause` is Node's error. */
export async function listen(app: FastifyInstance, host: string, port: number, isSecure: boolean): Promise<Listening> {
  try {
    // Without `exclusive`, the workers of a node:cluster share one port and receive each other's requests.
    await app.listen({ host, port, exclusive: true });
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).code === "EADDRINUSE" ? "the port is in use" : String(error);
    throw new VolleyError("NO_EXECUTORS", `the driver cannot listen on ${host}:${port}: ${why}`, { cause: error });
  }
  app.server.unref();
  const address = app.server.address();
  if (address === null || typeof address === "string")
    throw new VolleyError("INTERNAL", "the driver's server has no port");
  return { url: `${isSecure ? "https" : "http"}://${urlHost(host)}:${address.port}`, port: address.port };
}

function urlHost(host: string): string {
  if (isWildcard(host)) return host === "::" ? "[::1]" : "127.0.0.1";
  return host.includes(":") ? `[${host}]` : host;
}

/** The `Host` headers that mean this server: a page in a browser must not reach it under a name of the page's own. */
export function ownHosts(host: string, port: number): ReadonlySet<string> {
  return new Set([
    host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`,
    `127.0.0.1:${port}`,
    `localhost:${port}`,
    `[::1]:${port}`,
  ]);
}

/** Node keeps the first of two Authorization headers and drops the other in silence. */
export function hasTwo(request: FastifyRequest, name: string): boolean {
  let count = 0;
  const raw = request.raw.rawHeaders;
  for (let index = 0; index < raw.length; index += 2) {
    if ((raw[index] as string).toLowerCase() === name) count++;
  }
  return count > 1;
}

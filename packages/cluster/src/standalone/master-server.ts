/** The master's HTTPS server. It serves the protocol, and on the same port the replication between masters. */

import type { AddressInfo } from "node:net";
import { createHttpServer } from "@volley/driver/net/http-server.js";
import { createSecrets, SecretCheck } from "@volley/driver/net/secrets.js";
import { bearerOf, pskOf } from "@volley/driver/net/shared-secret.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { AnonymousConnections } from "@volley/engine/wire/anonymous-connections.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";
import { serverTls } from "@volley/engine/wire/tls.js";
import type { FastifyInstance, FastifyReply } from "fastify";
import { ZodError } from "zod";
import type { ClusterStatus } from "./core/status.js";
import type { Leader } from "./leader.js";
import {
  API_PREFIX,
  ApplicationEnd,
  DriverHeartbeat,
  type ErrorReply,
  hostOf,
  WorkerDeparture,
  WorkerHeartbeat,
} from "./protocol.js";
import type { MetadataStore } from "./stores/metadata-store.js";

/** The master behind the server. `leader` and `status` throw NO_QUORUM if it does not lead. */
export interface MasterServices {
  /** Undefined while the master is starting. */
  readonly store: MetadataStore | undefined;
  /** The address that the master announces, as `host:port`. */
  readonly address: string;
  leader(): Leader;
  status(): Promise<ClusterStatus>;
}

export function createMasterServer(secret: string, master: MasterServices): FastifyInstance {
  const connections = new AnonymousConnections();
  const { app } = createHttpServer(serverTls(pskOf(secret)), connections);
  /** The network address at which a worker has last reached this master. */
  let networkHost: string | undefined;
  const secrets = new SecretCheck(createSecrets(bearerOf(secret)));
  app.addHook("onRequest", (request, reply, next) => {
    // The handshake has shown that the peer has the secret.
    connections.authenticated(request.socket);
    if (!request.url.startsWith("/standalone/") && master.store?.handleRequest !== undefined) {
      // The store checks the secret itself.
      reply.hijack();
      master.store.handleRequest(request.raw, reply.raw);
    } else if (secrets.scopeOf(request.headers.authorization) === undefined) {
      reply.code(401).header("connection", "close").send({ message: "UNAUTHORIZED: the secret is missing or wrong" });
    } else next();
  });
  app.setErrorHandler((error: Error, _request, reply) => {
    reply.code(statusCodeOf(error)).send({ message: error.message, leader: master.store?.leader } satisfies ErrorReply);
  });

  app.post(`${API_PREFIX}status`, () => master.status());
  app.post(`${API_PREFIX}worker-heartbeat`, ({ body, socket }, reply) => {
    const host = socket.localAddress?.replace(/^::ffff:/, "");
    if (host !== undefined && !isLoopback(host)) networkHost = host;
    return master.leader().workerHeartbeat(WorkerHeartbeat.parse(body), disconnectionOf(reply));
  });
  app.post(`${API_PREFIX}driver-heartbeat`, async ({ body }, reply) => ({
    ...(await master.leader().driverHeartbeat(DriverHeartbeat.parse(body), disconnectionOf(reply))),
    masterHost: networkHost ?? hostOf(master.address),
  }));
  app.post(`${API_PREFIX}remove-worker`, async ({ body }) => {
    await master.leader().removeWorker(WorkerDeparture.parse(body).workerId);
    return {};
  });
  app.post(`${API_PREFIX}end-application`, async ({ body }) => {
    const { applicationId, state } = ApplicationEnd.parse(body);
    await master.leader().endApplication(applicationId, state);
    return {};
  });
  return app;
}

/** Returns the port. Rejects with LISTEN_FAILED. */
export async function listen(app: FastifyInstance, host: string, port: number): Promise<number> {
  try {
    await app.listen({ host, port });
  } catch (cause) {
    const message = `the master cannot listen on ${host}:${port}: ${(cause as Error).message}`;
    throw new VolleyError("LISTEN_FAILED", message, { cause });
  }
  return (app.server.address() as AddressInfo).port;
}

function statusCodeOf(error: Error): number {
  if (VolleyError.is(error, "INVALID_ARGUMENT")) return 400;
  return error instanceof ZodError ? 422 : 503;
}

function disconnectionOf({ raw }: FastifyReply): AbortSignal {
  const controller = new AbortController();
  raw.once("close", () => raw.writableEnded || controller.abort());
  return controller.signal;
}

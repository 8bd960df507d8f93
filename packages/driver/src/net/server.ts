/**
 * The driver's HTTP server, called by executors. Routes and messages are defined in `engine/wire/messages.ts`.
 *
 * Before its body is read, every request is checked for its Host (against DNS rebinding), Origin, secret, application,
 * sender, method and exact content type. Add new routes only in `addRoutes`. Service functions respond immediately, so no request waits
 * for work.
 */

import { crc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { AnonymousConnections } from "@volley/engine/wire/anonymous-connections.js";
import { type BlockId, parseBlockName } from "@volley/engine/wire/block-id.js";
import { decodeFrames, FRAMES_TYPE } from "@volley/engine/wire/frames.js";
import { CRC_HEADER, REPORT_BYTES_MAX } from "@volley/engine/wire/limits.js";
import {
  type CallsReply,
  type CallsRequest,
  CallsRequestSchema,
  type LocationsReply,
  type LocationsRequest,
  LocationsRequestSchema,
  type LockReply,
  type LockRequest,
  LockRequestSchema,
  type PiecesReply,
  type PiecesRequest,
  PiecesRequestSchema,
  type RegisterReply,
  type RegisterRequest,
  RegisterRequestSchema,
  type ReportReply,
  type ReportRequest,
  ReportRequestSchema,
  WIRE_VERSION,
  WireVersionSchema,
} from "@volley/engine/wire/messages.js";
import { APPLICATION_HEADER, INCARNATION_HEADER } from "@volley/engine/wire/request-headers.js";
import {
  type CloudService,
  SETTINGS_SCHEMAS,
  type SettingsSource,
  StoreRequestSchema,
} from "@volley/engine/wire/store-settings.js";
import { checksHostHeader, serverTls, type Tls } from "@volley/engine/wire/tls.js";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { checkBind } from "./check-bind.js";
import { addClusterRoutes } from "./cluster-routes.js";
import type { ClusterServices } from "./cluster-services.js";
import { HttpError } from "./http-error.js";
import { createHttpServer, hasDuplicateHeader, listen, ownHosts } from "./http-server.js";
import { parseMessage } from "./parse-message.js";
import { type ApplicationSecrets, type Permission, SecretCheck } from "./secrets.js";

/** The handlers behind the routes. Each returns immediately or throws HttpError. */
export interface DriverServices {
  register(request: RegisterRequest): RegisterReply;
  report(request: ReportRequest, frames: readonly Uint8Array[]): ReportReply;
  locations(request: LocationsRequest): LocationsReply;
  lock(request: LockRequest): LockReply;
  /** Unlike the others, this handler may wait for storage. */
  calls(request: CallsRequest): Promise<CallsReply>;
  /** Returns the bytes of a block stored on the driver. */
  block(id: BlockId): Uint8Array | undefined;
  /** Whether the block must be fetched in pieces (torrent broadcast). */
  usesTorrent(id: BlockId, bytes: Uint8Array): boolean;
  pieces(request: PiecesRequest): PiecesReply;
}

export interface ServerOptions {
  readonly host: string;
  /** The name that executors dial, if it is not `host`. */
  readonly advertisedHost?: string | undefined;
  /** The port that executors dial, if it is not `port`. */
  readonly advertisedPort?: number | undefined;
  /** Enables the routes for executors on other hosts. */
  readonly cluster?: ClusterServices | undefined;
  /** Use 0 for any free port. */
  readonly port: number;
  readonly secrets: ApplicationSecrets;
  readonly tls?: Tls | undefined;
  /** Allows binding to a non-loopback address without TLS. */
  readonly insecure?: boolean | undefined;
  readonly applicationId: string;
  /** Whether an executor has registered with this incarnation and has not been lost since. */
  readonly isRegistered: (incarnation: string) => boolean;
  /** Resolves the settings and credentials that executors use for S3. */
  readonly storeSettings?: SettingsSource | undefined;
  /** Called for every error that results in HTTP 500. */
  readonly onDefect: (error: unknown) => void;
}

export interface DriverServer {
  /** Every method and path registered with the router, so that tests can cover them all. */
  readonly routes: readonly { readonly method: string; readonly url: string }[];
  /**
   * For example `http://127.0.0.1:40123`, or `https:` with TLS. Uses the loopback address if the server is bound to all
   * interfaces.
   */
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /** Stops listening and drops every connection. */
  close(): Promise<void>;
}

interface RouteConfig {
  readonly scope: Permission;
  readonly contentType?: string;
  /**
   * By default, only a registered executor may call a route. A `starting` one knows its application, and a `host` may
   * know only the secret.
   */
  readonly caller?: "starting" | "host";
}

export async function startServer(services: DriverServices, options: ServerOptions): Promise<DriverServer> {
  const { tls } = options;
  checkBind(options.host, tls !== undefined, options.insecure === true);
  const connections = new AnonymousConnections();
  const { app, routes } = createHttpServer(tls === undefined ? undefined : serverTls(tls), connections);
  addParsers(app);
  addGate(app, options, connections);
  addRoutes(app, services, options);
  if (options.cluster !== undefined) addClusterRoutes(app, options.cluster);
  const { advertisedHost, advertisedPort } = options;
  const { url, port } = await listen(
    app,
    options.host,
    options.port,
    tls !== undefined,
    advertisedHost,
    advertisedPort,
  );
  return { routes, url, host: options.host, port, close: () => app.close() };
}

/** Bodies are passed through unparsed. Each route validates its own body, after the request has been authorized. */
function addParsers(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("application/json", { parseAs: "string" }, (_request, body, done) => done(null, body));
  app.addContentTypeParser(FRAMES_TYPE, { parseAs: "buffer" }, (_request, body, done) => done(null, body));
}

function addGate(app: FastifyInstance, options: ServerOptions, connections: AnonymousConnections): void {
  const check = new SecretCheck(options.secrets);
  let hosts: ReadonlySet<string> | undefined;
  app.addHook("onRequest", (request, reply, done) => {
    if (checksHostHeader(options.tls))
      hosts ??= ownHosts(
        options.advertisedHost ?? options.host,
        request.socket.localPort as number,
        options.advertisedPort,
      );
    const rejection = rejectionStatus(request, hosts, check);
    reply.header(APPLICATION_HEADER, options.applicationId);
    if (rejection === undefined) {
      connections.authenticated(request.socket);
      const refusal = refusalOfSender(request, options);
      return refusal === undefined ? done() : void reply.code(410).header("connection", "close").send(refusal);
    }
    // The body is left unread, so the connection cannot be reused.
    void reply.code(rejection).header("connection", "close").send();
  });
  app.setNotFoundHandler((request, reply) => {
    const path = request.url.split("?", 1)[0]!;
    const other = request.method === "GET" ? "POST" : "GET";
    const known =
      app.findRoute({ method: other, url: path }) !== null || (other === "GET" && path.startsWith("/v1/blocks/"));
    void reply
      .code(known ? 405 : 404)
      .header("connection", "close")
      .send();
  });
  app.setErrorHandler((error, request, reply) => sendError(error, request, reply, options.onDefect));
}

/** Returns the HTTP status with which to reject the request, or undefined to accept it. */
function rejectionStatus(
  request: FastifyRequest,
  hosts: ReadonlySet<string> | undefined,
  check: SecretCheck,
): number | undefined {
  const { headers } = request;
  if (hosts !== undefined && !hosts.has(headers.host ?? "")) return 421;
  if (headers.origin !== undefined) return 403;
  if (hasDuplicateHeader(request, "authorization")) return 401;
  const scope = check.scopeOf(headers.authorization);
  if (scope === undefined) return 401;
  const config = request.routeOptions.config as Partial<RouteConfig>;
  if (request.is404) return undefined;
  if (config.scope !== scope) return 403;
  if (headers["content-encoding"] !== undefined) return 415;
  if (config.contentType !== undefined && headers["content-type"] !== config.contentType) return 415;
  return undefined;
}

function refusalOfSender({ headers, routeOptions, is404 }: FastifyRequest, options: ServerOptions) {
  const { caller } = routeOptions.config as Partial<RouteConfig>;
  const applicationId = headers[APPLICATION_HEADER];
  if (is404 || (caller === "host" && applicationId === undefined)) return undefined;
  if (applicationId !== options.applicationId)
    return { code: "CONTEXT_STOPPED", message: "another application is listening at the driver's address" };
  if (caller !== undefined || options.isRegistered(String(headers[INCARNATION_HEADER]))) return undefined;
  return { code: "EXECUTOR_LOST", message: "this executor is not registered, or was declared lost" };
}

function addRoutes(app: FastifyInstance, services: DriverServices, { storeSettings }: ServerOptions): void {
  const json: { config: RouteConfig } = { config: { scope: "executor", contentType: "application/json" } };
  app.post(
    "/v1/register",
    { config: { ...json.config, caller: "starting" } satisfies RouteConfig },
    (request, reply) => {
      const text = request.body as string;
      checkWireVersion(parseMessage(WireVersionSchema, text).wireVersion);
      sendJson(reply, services.register(parseMessage(RegisterRequestSchema, text)));
    },
  );
  app.post("/v1/pieces", json, (request, reply) => {
    sendJson(reply, services.pieces(parseMessage(PiecesRequestSchema, request.body as string)));
  });
  for (const service of Object.keys(SETTINGS_SCHEMAS) as CloudService[])
    app.post(`/v1/${service}`, json, async (request) => {
      const store = parseMessage(StoreRequestSchema, request.body as string);
      if (storeSettings === undefined) return { unavailable: "this driver has no settings for cloud stores" };
      return storeSettings({ service, ...store }).catch((error: Error) => ({ unavailable: error.message }));
    });
  app.post("/v1/locks", json, (request, reply) => {
    sendJson(reply, services.lock(parseMessage(LockRequestSchema, request.body as string)));
  });
  app.post("/v1/calls", json, async (request) =>
    services.calls(parseMessage(CallsRequestSchema, request.body as string)),
  );
  // The executors of a stage all get the same large reply, which is serialized once.
  const locationsToJson = new WeakMap<LocationsReply, Buffer>();
  app.post("/v1/locations", json, (request, reply) => {
    const locations = services.locations(parseMessage(LocationsRequestSchema, request.body as string));
    if (!locationsToJson.has(locations)) locationsToJson.set(locations, Buffer.from(JSON.stringify(locations)));
    void reply.header("content-type", "application/json").send(locationsToJson.get(locations));
  });
  app.post(
    "/v1/report",
    { config: { scope: "executor", contentType: FRAMES_TYPE } satisfies RouteConfig, bodyLimit: REPORT_BYTES_MAX },
    (request, reply) => {
      const { json: text, frames } = decodeFrames(request.body as Uint8Array);
      const answer = services.report(parseMessage(ReportRequestSchema, text), frames);
      // Reply after code awaiting the job's end has resumed. The reply is not urgent, and that code may launch the
      // executor's next tasks.
      setImmediate(() => sendJson(reply, answer));
    },
  );
  app.get("/v1/blocks/:name", { config: { scope: "executor" } satisfies RouteConfig }, (request, reply) => {
    const id = parseBlockName((request.params as { name: string }).name);
    if (id === undefined) throw new HttpError(400, "PROTOCOL", "invalid block name");
    const bytes = services.block(id);
    if (bytes === undefined) throw new HttpError(404, "BLOCK_LOST", "the driver has no such block");
    const { range } = request.query as { range?: unknown };
    if (range === undefined && services.usesTorrent(id, bytes)) return void reply.code(300).send();
    const part = range === undefined ? bytes : sliceRange(bytes, range);
    void reply
      .header("content-type", "application/octet-stream")
      .header(CRC_HEADER, String(crc32(part)))
      .send(Buffer.from(part.buffer, part.byteOffset, part.byteLength));
  });
}

/** Returns the slice for a `from-until` byte range. */
function sliceRange(bytes: Uint8Array, range: unknown): Uint8Array {
  const [, from, until] = (typeof range === "string" ? /^(\d{1,15})-(\d{1,15})$/.exec(range) : null) ?? [];
  const start = Number(from ?? Number.NaN);
  const end = Number(until ?? Number.NaN);
  if (!(start <= end && end <= bytes.byteLength)) throw new HttpError(416, "PROTOCOL", "the block has no such range");
  return bytes.subarray(start, end);
}

/**
 * Checked before full validation, because a message from another version may look malformed, which would hide the real
 * problem.
 */
function checkWireVersion(executorVersion: number): void {
  if (executorVersion === WIRE_VERSION) return;
  throw new HttpError(
    409,
    "VERSION_MISMATCH",
    `the driver uses protocol version ${WIRE_VERSION}, but the executor uses version ${executorVersion}: install the same version of volley on both`,
  );
}

function sendJson(reply: FastifyReply, body: unknown): void {
  void reply.header("content-type", "application/json").send(JSON.stringify(body));
}

/** Sends an error code and message to an authenticated caller. For internal errors, only the request id is revealed. */
function sendError(
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
  onDefect: (error: unknown) => void,
): void {
  if (error instanceof HttpError) {
    void reply.code(error.status).send({ code: error.code, message: error.message });
    return;
  }
  if (VolleyError.is(error, "PROTOCOL")) {
    void reply.code(400).send({ code: error.code, message: error.message });
    return;
  }
  const status = (error as { statusCode?: number }).statusCode;
  if (status !== undefined && status >= 400 && status < 500) {
    void reply.code(status).header("connection", "close").send({ code: "PROTOCOL" });
    return;
  }
  onDefect(error);
  void reply.code(500).send({ code: "INTERNAL", requestId: request.id });
}

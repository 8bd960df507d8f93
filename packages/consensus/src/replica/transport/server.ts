import { lookup } from "node:dns/promises";
import { isDeepStrictEqual } from "node:util";
import { WITHOUT_SCHEMAS } from "@volley/engine/wire/http-options.js";
import { listenAddress } from "@volley/engine/wire/loopback.js";
import { type FastifyInstance, fastify } from "fastify";
import { messageOf, volleyError } from "../../errors.js";
import { decode } from "../codec.js";
import { CONTENT_TYPE, Envelope, MESSAGES_PATH, PeerMessage } from "./messages.js";
import { isAuthorized, type Security } from "./security.js";

/** A snapshot is sent as one message. The body is read only after the sender has been authenticated. */
const MAX_BODY_BYTES = 1 << 30;
/** Closes connections that stop sending, so that they cannot accumulate. */
const IDLE_TIMEOUT_MS = 60_000;

export interface ServerOptions {
  readonly id: string;
  readonly url: string;
  readonly protocol: string;
  readonly founders: readonly string[];
  readonly security: Security;
  readonly listen: boolean;
  /** Resolves with the reason if the messages are refused. */
  receive(sender: Omit<Envelope, "messages">, messages: PeerMessage[]): Promise<Refusal | undefined>;
}

export interface Refusal {
  readonly status: number;
  readonly reason: string;
}

/** Listens for messages from other replicas. Throws LISTEN_FAILED. */
export async function startServer(own: ServerOptions): Promise<FastifyInstance> {
  const { id, url, security, receive } = own;
  const limits = { bodyLimit: MAX_BODY_BYTES, connectionTimeout: IDLE_TIMEOUT_MS };
  const options = { ...WITHOUT_SCHEMAS, ...limits, forceCloseConnections: true };
  const https = security.tls?.server;
  const app = (https === undefined ? fastify(options) : fastify({ ...options, https })) as FastifyInstance;

  app.addHook("onRequest", (request, reply, next) => {
    if (isAuthorized(security, request.headers.authorization)) next();
    else reply.code(401).header("connection", "close").send("UNAUTHORIZED: the secret is missing or wrong");
  });
  app.addContentTypeParser(CONTENT_TYPE, { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.post(MESSAGES_PATH, async (request, reply) => {
    const body = parse(request.body as Buffer);
    if (body === undefined) return reply.code(400).send("the body is not a batch of messages");
    const mismatch = mismatchOf(body, own);
    if (mismatch !== undefined) return reply.code(421).send(mismatch);
    const refusal = await receive(body, body.messages);
    return reply.code(refusal?.status ?? 204).send(refusal?.reason);
  });

  if (!own.listen) {
    await app.ready();
    return app;
  }
  const { hostname, port } = new URL(url);
  try {
    const name = hostname.replace(/^\[|\]$/g, "");
    const host = listenAddress(name, (await lookup(name)).address);
    await app.listen({ host, port: Number(port || (https ? 443 : 80)) });
    return app;
  } catch (error) {
    await app.close();
    throw volleyError("LISTEN_FAILED", `replica "${id}" cannot listen on ${url}: ${messageOf(error)}`, error);
  }
}

/** Replicas that were started with different members have different majorities, so their logs must never mix. */
function mismatchOf(sent: Omit<Envelope, "messages">, { id, protocol, founders }: ServerOptions): string | undefined {
  if (sent.to !== id || sent.protocol !== protocol) return `this address belongs to ${protocol} replica "${id}"`;
  if (founders.length === 0 || sent.founders.length === 0 || isDeepStrictEqual(sent.founders, founders))
    return undefined;
  const advice = "the first members need the same peers, and later ones need join: true and an empty directory";
  return `"${id}" belongs to another cluster, founded by ${founders.join(", ")}; ${advice}`;
}

function parse(body: Buffer) {
  try {
    const envelope = Envelope.parse(decode(body));
    return { ...envelope, messages: envelope.messages.map((message) => PeerMessage.parse(decode(message))) };
  } catch {
    // The caller answers with status 400, which the sender reports.
    return undefined;
  }
}

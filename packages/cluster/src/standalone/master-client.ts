/** Sends requests to whichever master leads. */

import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { types } from "node:util";
import { type Address, parseMaster } from "@volley/driver/config/master.js";
import { bearerOf, pskOf } from "@volley/driver/net/shared-secret.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { pskClientOptions } from "@volley/engine/wire/psk.js";
import { tlsRejectionReason } from "@volley/engine/wire/tls.js";
import { API_PREFIX, type ErrorReply, LONG_POLL_MS } from "./protocol.js";

/** A master that takes longer is passed over, because it may be suspended or cut off. */
const RESPONSE_TIMEOUT_MS = LONG_POLL_MS + 2_000;
const RETRY_MS = 150;

export interface CallOptions {
  /** How long to keep looking for a leader. With 0, each master is tried once. */
  readonly retryMs: number;
  /** A background call does not keep the process alive. */
  readonly isBackground?: boolean;
}

/** Returns the addresses in a `volley://` URL, or throws INVALID_OPTION. */
export function standaloneAddresses(url: string): readonly Address[] {
  const master = url.startsWith("volley://") ? parseMaster(url) : undefined;
  if (master?.kind === "standalone") return master.addresses;
  throw new VolleyError("INVALID_OPTION", `the master must have the form volley://host:port[,host2:port2], not ${url}`);
}

export class MasterClient {
  /** The master that answered last, as `host:port`. */
  leader: string | undefined;
  /** The given addresses, and those of leaders that other masters have named. */
  readonly #addresses: Set<string>;
  readonly #agent: Agent;
  readonly #authorization: string;
  #isClosed = false;

  constructor(addresses: readonly Address[], secret: string) {
    this.#addresses = new Set(addresses.map(({ host, port }) => `${host}:${port}`));
    this.#agent = new Agent({ ...pskClientOptions(pskOf(secret)), keepAlive: true, maxCachedSessions: 0 });
    this.#authorization = `Bearer ${bearerOf(secret)}`;
  }

  /**
   * Every request of the protocol may be repeated safely.
   *
   * @throws MASTER_UNREACHABLE if no leader has answered within `retryMs`
   * @throws TLS_REFUSED or UNAUTHORIZED if the masters have another secret
   * @throws INVALID_ARGUMENT or VERSION_MISMATCH if the leader rejects the request
   */
  async call<Reply>(method: string, body: object, { retryMs, isBackground = false }: CallOptions): Promise<Reply> {
    const deadline = performance.now() + retryMs;
    for (;;) {
      try {
        return (await this.#tryEachMaster(method, body, isBackground)) as Reply;
      } catch (error) {
        if (!VolleyError.is(error, "MASTER_UNREACHABLE") || this.#isClosed || performance.now() >= deadline)
          throw error;
      }
      await sleep(RETRY_MS, undefined, { ref: !isBackground });
    }
  }

  /** Makes the next call try all other masters before the one that answered last. */
  passOverLeader(): void {
    if (this.leader !== undefined && this.#addresses.delete(this.leader)) this.#addresses.add(this.leader);
    this.leader = undefined;
  }

  /** Ends all calls. */
  close(): void {
    this.#isClosed = true;
    this.#agent.destroy();
  }

  async #tryEachMaster(method: string, body: object, isBackground: boolean): Promise<unknown> {
    const failures = new Map<string, Error>();
    const untried = () => [...this.#addresses].find((address) => !failures.has(address));
    let address = this.leader ?? untried();
    while (address !== undefined && !this.#isClosed) {
      const outcome = await this.#post(address, method, body, isBackground).catch((error: Error) => error);
      if (!types.isNativeError(outcome) && outcome.status === 200) {
        this.leader = address;
        return outcome.body;
      }
      failures.set(address, types.isNativeError(outcome) ? outcome : failureOf(address, outcome));
      const named = types.isNativeError(outcome) ? undefined : outcome.body.leader;
      if (named !== undefined) this.#addresses.add(named);
      address = named === undefined || failures.has(named) ? untried() : named;
    }
    this.leader = undefined;
    throw noLeader(failures);
  }

  async #post(address: string, method: string, body: object, isBackground: boolean) {
    const headers = { authorization: this.#authorization, "content-type": "application/json" };
    const outgoing = request(`https://${address}${API_PREFIX}${method}`, {
      method: "POST",
      headers,
      agent: this.#agent,
    });
    // If this process was busy for the whole time, the response may be waiting unread. It gets one more turn.
    let isDone = false;
    const expire = () => isDone || outgoing.destroy(new Error("no response"));
    const timer = setTimeout(() => setTimeout(expire, RETRY_MS).unref(), RESPONSE_TIMEOUT_MS).unref();
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        if (isBackground) outgoing.on("socket", (socket) => socket.unref());
        outgoing.on("response", resolve).on("error", reject).end(JSON.stringify(body));
      });
      return { status: response.statusCode, body: JSON.parse(await text(response)) as ErrorReply };
    } finally {
      isDone = true;
      clearTimeout(timer);
    }
  }
}

/** Returns the failure if another master may succeed, and throws it if not. */
function failureOf(address: string, { status, body }: { status: number | undefined; body: ErrorReply }): Error {
  if (status === 400) throw new VolleyError("INVALID_ARGUMENT", body.message);
  if (status === 401) throw new VolleyError("UNAUTHORIZED", `the master at ${address} has a different secret`);
  if (status === 404 || status === 422)
    throw new VolleyError("VERSION_MISMATCH", `${address} is not a master of this version of Volley: ${body.message}`);
  return new Error(body.message);
}

function noLeader(failures: ReadonlyMap<string, Error>): VolleyError {
  const errors = [...failures.values()];
  const refused = [...failures].find(([, error]) => tlsRejectionReason(error) !== undefined)?.[0];
  // A master that answered has the same secret, and may know a leader soon.
  if (refused !== undefined && errors.every((error) => "code" in error))
    return new VolleyError("TLS_REFUSED", `${refused} has a different secret, or is not a Volley master`);
  const problems = [...failures].map(
    ([address, error]) => `${address}: ${error.message || String(Object(error).code)}`,
  );
  return new VolleyError(
    "MASTER_UNREACHABLE",
    `no leading master answered (${problems.join("; ")}). Check that the master, or a majority of the masters, is running`,
  );
}

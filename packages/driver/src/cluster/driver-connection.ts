/** The HTTP client of the boot script and the launcher. It uses only Node's own modules, to keep the script small. */

import { readFileSync } from "node:fs";
import { request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest } from "node:https";
import { buffer } from "node:stream/consumers";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { pskClientOptions } from "@volley/engine/wire/psk.js";
import { APPLICATION_HEADER } from "@volley/engine/wire/request-headers.js";
import type { Tls } from "@volley/engine/wire/tls.js";
import { bearerOf, pskOf } from "../net/shared-secret.js";
import type { BootOptions } from "./boot-options.js";

/** The driver shares its thread with the user's script, which may be busy for a while. */
const RESPONSE_TIMEOUT_MS = 30_000;
/** Errors that mean that the driver is not there yet or cannot be reached. Any other is a failed TLS handshake. */
const NETWORK_ERROR = /^(E(?!PROTO$|RR_)[A-Z_]+)$/;

export interface DriverResponse {
  readonly body: Buffer;
  /** This host's address on the route to the driver. */
  readonly localAddress: string;
}

export class DriverConnection {
  readonly url: string;
  readonly bearer: string;
  readonly tls: Tls | undefined;
  /** Once this is set, the driver of any other application answers as if the application had ended. */
  applicationId: string | undefined;

  /** Throws INVALID_OPTION if the address or the certificates are not valid. */
  constructor(options: BootOptions, secret: string) {
    this.bearer = bearerOf(secret);
    this.tls = tlsOf(options, secret);
    this.url = `${this.tls === undefined ? "http" : "https"}://${options.driver}`;
    if (!/^[^/@\s]+:0*[1-9]\d*$/.test(options.driver) || !URL.canParse(this.url))
      throw new VolleyError("INVALID_OPTION", `the driver's address must be HOST:PORT, not "${options.driver}"`);
  }

  /**
   * Sends a GET request, or a POST request if there is a `message`. Rejects with DRIVER_UNREACHABLE, which may be
   * retried, or with TLS_REFUSED, UNAUTHORIZED, CONTEXT_STOPPED, VERSION_MISMATCH or PROTOCOL.
   */
  async request(path: string, message?: object, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<DriverResponse> {
    let status: number | undefined;
    let result: DriverResponse;
    try {
      const response = await this.#send(path, message, timeoutMs);
      status = response.statusCode;
      result = { localAddress: response.socket.localAddress as string, body: await buffer(response) };
    } catch (error) {
      throw this.#connectionError(error as NodeJS.ErrnoException);
    }
    if (status === 200) return result;
    if (status === 401 || status === 403)
      throw new VolleyError("UNAUTHORIZED", `the driver at ${this.url} has a different secret`);
    if (status === 410) throw new VolleyError("CONTEXT_STOPPED", "the application has ended");
    const mismatch = /^\{"code":"VERSION_MISMATCH","message":"(.*)"\}$/.exec(result.body.subarray(0, 1000).toString());
    if (mismatch !== null) throw new VolleyError("VERSION_MISMATCH", mismatch[1]!);
    throw new VolleyError(
      "PROTOCOL",
      `${this.url}${path} responded with status ${status}: ${result.body.subarray(0, 300)}`,
    );
  }

  #send(path: string, message: object | undefined, timeout: number): Promise<IncomingMessage> {
    const { tls } = this;
    const options = {
      method: message === undefined ? "GET" : "POST",
      headers: {
        authorization: `Bearer ${this.bearer}`,
        ...(this.applicationId && { [APPLICATION_HEADER]: this.applicationId }),
        ...(message && { "content-type": "application/json" }),
      },
      agent: false,
      timeout,
      ...(tls !== undefined && "psk" in tls ? pskClientOptions(tls) : tls),
    };
    return new Promise((resolve, reject) => {
      const request = (tls === undefined ? httpRequest : httpsRequest)(this.url + path, options, resolve);
      request.on("error", reject);
      request.on("timeout", () => request.destroy(Object.assign(new Error("no response"), { code: "ETIMEDOUT" })));
      request.end(message && JSON.stringify(message));
    });
  }

  #connectionError(cause: NodeJS.ErrnoException): VolleyError {
    if (NETWORK_ERROR.test(cause.code ?? ""))
      return new VolleyError("DRIVER_UNREACHABLE", `cannot reach the driver at ${this.url}: ${cause.code}`, { cause });
    return new VolleyError(
      "TLS_REFUSED",
      `the TLS handshake with ${this.url} failed (${cause.code ?? cause.message}). Check that the driver and the executor use the same secret and the same tls and insecure options`,
      { cause },
    );
  }
}

function tlsOf({ tls, insecure }: BootOptions, secret: string): Tls | undefined {
  if (tls === undefined) return insecure === true ? undefined : pskOf(secret);
  try {
    return {
      key: readFileSync(tls.key, "utf8"),
      cert: readFileSync(tls.cert, "utf8"),
      ca: readFileSync(tls.ca, "utf8"),
    };
  } catch (cause) {
    throw new VolleyError("INVALID_OPTION", `cannot read a TLS file: ${(cause as Error).message}`, { cause });
  }
}

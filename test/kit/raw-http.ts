/** Sends raw HTTP that no ordinary client would send, and returns the response. */

import { connect, type Socket } from "node:net";
import { requestHeaders } from "@volley/engine/wire/request-headers.js";
import type { VolleyContext } from "volley";

export interface RawResponse {
  readonly status: number;
  readonly head: string;
  readonly body: string;
}

/** Sends the request and resolves when the response is complete or the connection closes. Rejects after `limitMs`. */
export function sendRaw(port: number, text: string | Uint8Array, limitMs = 60_000): Promise<RawResponse> {
  return new Promise((resolve, reject) => {
    let all = "";
    const socket = connect(port, "127.0.0.1", () => socket.write(text));
    const limit = setTimeout(() => socket.destroy(new Error(`no answer within ${limitMs} ms`)), limitMs);
    const answer = () => {
      const [head = "", ...rest] = all.split("\r\n\r\n");
      return { status: Number(head.slice(9, 12)), head, body: rest.join("\r\n\r\n") };
    };
    socket.setEncoding("latin1");
    socket.on("data", (chunk) => {
      all += String(chunk);
      const { head, body } = answer();
      if (all.includes("\r\n\r\n") && body.length >= Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0))
        socket.destroy();
    });
    let failure: Error | undefined;
    socket.on("error", (error) => {
      failure = error;
    });
    socket.on("close", () => {
      clearTimeout(limit);
      // A server that rejects a request early may reset the connection after its response.
      if (all === "" && failure !== undefined) reject(failure);
      else resolve(answer());
    });
  });
}

export type Credentials = Readonly<Record<string, string>>;

/** Returns the headers of a request from or to the first executor of a context. */
export function credentialsOf({ applicationId, driver }: VolleyContext): Credentials {
  return requestHeaders({ applicationId, secret: driver.secrets.executor }, driver.executors()[0]!.incarnation);
}

/** Builds a raw request. `headers` override the defaults, and an undefined value removes a header. */
export function requestText(
  port: number,
  line: string,
  credentials: Credentials,
  headers: Readonly<Record<string, string | readonly string[] | undefined>> = {},
  body = "",
): string {
  const all: Record<string, string | readonly string[] | undefined> = {
    host: `127.0.0.1:${port}`,
    ...credentials,
    "content-type": "application/json",
    "content-length": String(Buffer.byteLength(body)),
    ...headers,
  };
  const lines = Object.entries(all).flatMap(([name, value]) =>
    value === undefined ? [] : [value].flat().map((one) => `${name}: ${one}`),
  );
  return `${line} HTTP/1.1\r\n${lines.join("\r\n")}\r\n\r\n${body}`;
}

/** Opens `count` connections that send nothing. */
export async function idleSockets(port: number, count: number): Promise<readonly Socket[]> {
  const opened: Promise<Socket>[] = [];
  for (let index = 0; index < count; index++) {
    opened.push(
      new Promise((resolve) => {
        const socket = connect(port, "127.0.0.1", () => resolve(socket));
        socket.on("error", () => resolve(socket));
      }),
    );
  }
  return Promise.all(opened);
}

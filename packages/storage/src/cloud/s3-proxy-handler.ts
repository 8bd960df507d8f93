/** Sends the requests of the AWS SDK, which ignores the proxy variables, through the client for outside services. */

import { httpClient } from "../http/http-client.js";

/** The fields of the SDK's `HttpRequest` that describe a request. */
interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query?: Readonly<Record<string, string | string[] | null>>;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

export const s3ProxyHandler = {
  async handle(request: SdkRequest, { abortSignal }: { abortSignal?: AbortSignal } = {}) {
    const { method, protocol, hostname, port, path, query = {}, body = null } = request;
    // undici does not support this header, and the signature does not cover it.
    const headers = Object.entries(request.headers).filter(([name]) => name.toLowerCase() !== "expect");
    const search = Object.entries(query).flatMap(([name, values]) =>
      [values].flat().map((value) => `${encodeURIComponent(name)}=${encodeURIComponent(value ?? "")}`),
    );
    const response = await (await httpClient.dispatcher()).request({
      origin: `${protocol}//${hostname}${port === undefined ? "" : `:${port}`}`,
      path: search.length === 0 ? path : `${path}?${search.join("&")}`,
      method,
      headers: Object.fromEntries(headers),
      body,
      signal: abortSignal ?? null,
    });
    return { response: { statusCode: response.statusCode, headers: response.headers, body: response.body } };
  },
};

/**
 * Downloads a body with a `Content-Encoding`. Node's `fetch` decodes it without checking that the stream is complete, as browsers
 * do, and has no access to the encoded bytes. So those are requested again, and decoded here.
 */

import { pipeline, type Transform } from "node:stream";
import { createBrotliDecompress, createGunzip, createInflate, createZstdDecompress } from "node:zlib";
import { httpClient } from "./http-client.js";

const DECODERS = new Map<string | undefined, () => Transform>([
  ["gzip", createGunzip],
  ["x-gzip", createGunzip],
  ["deflate", createInflate],
  ["br", createBrotliDecompress],
  ["zstd", createZstdDecompress],
]);

/** Returns undefined unless the response is encoded. `headers` are those of the request for `requested`, which may have been redirected. */
export function checkedBody(
  response: Response,
  requested: URL,
  headers: Headers,
): AsyncGenerator<Uint8Array> | undefined {
  const encoding = response.headers.get("content-encoding");
  const decoder = DECODERS.get(encoding?.toLowerCase());
  if (decoder === undefined) return undefined;
  const { origin, pathname, search } = new URL(response.url);
  // As in `fetch`, a password does not follow a redirect to another origin.
  if (origin !== requested.origin) headers.delete("authorization");
  return (async function* () {
    await response.body?.cancel();
    const again = await (await httpClient.dispatcher()).request({
      method: "GET",
      origin,
      path: pathname + search,
      headers: { accept: "*/*", "user-agent": "node", ...Object.fromEntries(headers) },
    });
    if (again.statusCode !== 200 || again.headers["content-encoding"] !== encoding) {
      await again.body.dump();
      throw new Error(`a second request got the status ${again.statusCode}, or another encoding`);
    }
    // An error of either stream ends the iteration.
    yield* pipeline(again.body, decoder(), () => {});
  })();
}

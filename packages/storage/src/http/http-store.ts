/** Reads files from HTTP servers, in ranges if the server supports them (RFC 9110, section 14). */

import { unescape as unescapeUrl } from "node:querystring";
import { crc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { withoutSecrets } from "@volley/engine/lib/files/locations.js";
import type { InputCodec, InputFile } from "@volley/engine/runtime/files/stored-files.js";
import { fileChanged, networkReason } from "../file-errors.js";
import type { FileReader, StreamRequest } from "../object-store.js";
import { readAhead } from "../read-ahead.js";
import { downloadTo } from "./download.js";
import { checkedBody } from "./encoded-body.js";
import { httpClient } from "./http-client.js";
import { isTemporaryStatus, retryRequest, temporary, unanswered } from "./retry-request.js";

const ENCODING_TO_CODEC: ReadonlyMap<string | null, InputCodec> = new Map([
  ["gzip", "gzip"],
  ["x-gzip", "gzip"],
  ["deflate", "deflate"],
  ["br", "brotli"],
  ["zstd", "zstd"],
]);
/** The first bytes of compressed data, in hexadecimal. The other codecs have no signature. */
const CODEC_TO_SIGNATURE: Partial<Record<InputCodec, string>> = { gzip: "1f8b", zstd: "28b52ffd" };

/** The answer to a request for a range had the whole file, as any answer may. */
class RangeIgnored extends Error {}

/**
 * Finds the size and version of a file. It uses GET, because a presigned URL does not allow HEAD. A file without ranges is
 * downloaded to `directory` now, because its server may generate another one for each request. `codec` is the one that the file's name has,
 * and the result has it unless the transport has already decompressed the file.
 */
export async function describeHttpFile(
  url: string,
  codec: InputCodec | undefined,
  directory: () => string,
): Promise<InputFile> {
  if (!URL.canParse(url)) throw new VolleyError("INVALID_ARGUMENT", `${withoutSecrets(url)} is not a valid URL`);
  return retryRequest(() => describeOnce(url, codec, directory));
}

async function describeOnce(url: string, codec: InputCodec | undefined, directory: () => string): Promise<InputFile> {
  const path = withoutSecrets(url);
  const named = path === url ? { path, codec } : { path, url, codec };
  let response = await get(url, { range: "bytes=0-0" });
  if (response.status !== 200) {
    await response.body?.cancel();
    const size = totalSize(response);
    // Status 416 is the answer for an empty file, but also that of a server that refuses all ranges.
    if (size === 0 || (size !== undefined && response.status === 206))
      return { ...named, size, version: versionOf(response) };
    response = await get(url, {});
  }
  const { copy, size, start } = await downloadTo(directory(), wholeBodyOf(response, url), path);
  const file = { ...named, size, version: versionOf(response), isSequential: true, copy };
  if (codec === undefined || ENCODING_TO_CODEC.get(encodingOf(response)) !== codec) return file;
  // A server may have compressed a compressed file once more, and `fetch` passes on an encoding that it does not know.
  const signature = CODEC_TO_SIGNATURE[codec];
  return signature !== undefined && start.toString("hex").startsWith(signature) ? file : { ...file, codec: undefined };
}

const inRanges: Pick<FileReader, "readRange"> = {
  readRange: (file, start, length, signal) => retryRequest(() => readRangeOnce(file, start, length, signal), signal),
};

export const httpStore: FileReader = {
  async readRange(file, start, length, signal) {
    try {
      return await inRanges.readRange(file, start, length, signal);
    } catch (error) {
      if (!(error instanceof RangeIgnored)) throw error;
      return inRanges.readRange({ ...file, isSequential: true }, start, length, signal);
    }
  },
  stream: (request) => (request.file.isSequential ? readResuming(request) : readWhileRangesWork(request)),
};

/** Once the server ignores a range, one download has the rest, because each further range would start from the beginning. */
async function* readWhileRangesWork(request: StreamRequest): AsyncGenerator<Uint8Array> {
  let start = request.start;
  try {
    for await (const chunk of readAhead(inRanges, request)) {
      start += chunk.length;
      yield chunk;
    }
  } catch (error) {
    if (!(error instanceof RangeIgnored)) throw error;
    yield* readResuming({ ...request, start });
  }
}

async function readRangeOnce(file: InputFile, start: number, length: number, signal: AbortSignal | undefined) {
  const bytes = new Uint8Array(length);
  let filled = 0;
  const chunks = file.isSequential ? readSequentially({ file, start, signal }) : readPart(file, start, length, signal);
  for await (const chunk of chunks) {
    bytes.set(chunk.subarray(0, length - filled), filled);
    filled += chunk.length;
    if (filled >= length && file.isSequential) break;
  }
  if (filled < length) throw temporary(unreadable(file.path, "the response is truncated"));
  return bytes;
}

/**
 * Without ranges, a download that is cut off starts again, and skips the bytes that have been delivered. They must be the
 * same again, because a response that is generated on request has no version, and may have its rows in another order.
 */
async function* readResuming({ file, start, signal }: StreamRequest): AsyncGenerator<Uint8Array> {
  const delivered = { length: 0, checksum: 0 };
  let chunks = readSequentially({ file, start, signal });
  const nextChunk = () =>
    chunks.next().catch((error: unknown) => {
      chunks = skipDelivered(readSequentially({ file, start, signal }), { ...delivered }, file.path);
      throw error;
    });
  try {
    for (;;) {
      const { done, value } = await retryRequest(nextChunk, signal);
      if (done) return;
      delivered.length += value.length;
      delivered.checksum = crc32(value, delivered.checksum);
      yield value;
    }
  } finally {
    await chunks.return();
  }
}

async function* skipDelivered(
  chunks: AsyncIterable<Uint8Array>,
  delivered: { length: number; checksum: number },
  path: string,
) {
  let remaining = delivered.length;
  let checksum = 0;
  for await (const chunk of chunks) {
    const skipped = chunk.subarray(0, remaining);
    remaining -= skipped.length;
    if (skipped.length > 0) checksum = crc32(skipped, checksum);
    if (remaining === 0 && checksum !== delivered.checksum) throw fileChanged(path);
    if (skipped.length < chunk.length) yield chunk.subarray(skipped.length);
  }
}

async function* readPart(file: InputFile, start: number, length: number, signal: AbortSignal | undefined) {
  const range = `${start}-${start + length - 1}`;
  const response = await getVersion(file, { range: `bytes=${range}` }, signal);
  if (response.headers.get("content-range") !== `bytes ${range}/${file.size}`) {
    await response.body?.cancel();
    const isWhole = response.status === 200;
    const size = isWhole ? (announcedSize(response) ?? file.size) : totalSize(response);
    if (size !== file.size) throw fileChanged(file.path);
    if (isWhole) throw new RangeIgnored();
    throw unreadable(file.path, "the server did not return the requested range");
  }
  yield* bodyOf(response, file.path);
}

async function* readSequentially({ file, start, signal }: Omit<StreamRequest, "expectedLength">) {
  let position = 0;
  for await (const chunk of bodyOf(await getVersion(file, {}, signal), file.path)) {
    const skipped = Math.max(0, start - position);
    position += chunk.length;
    if (position > file.size) break;
    if (skipped < chunk.length) yield chunk.subarray(skipped);
  }
  if (position !== file.size) throw fileChanged(file.path);
}

/** Servers may ignore `If-Match`, and it needs a strong ETag, so the response's version is compared too. */
async function getVersion(file: InputFile, headers: Record<string, string>, signal: AbortSignal | undefined) {
  const condition = file.version?.startsWith('"') ? { "if-match": file.version } : {};
  const response = await get(file.url ?? file.path, { ...headers, ...condition }, signal);
  const version = versionOf(response);
  if (file.version === undefined || version === undefined || version === file.version) return response;
  await response.body?.cancel();
  throw fileChanged(file.path);
}

/** Moves the password of a URL to the headers. */
function requestOf(location: string, given: Record<string, string>): { url: URL; headers: Headers } {
  const url = new URL(location);
  const headers = new Headers(given);
  // `fetch` adds this header itself to a request for a range.
  if (!headers.has("range")) headers.set("accept-encoding", "identity");
  if (url.username !== "" || url.password !== "") {
    headers.set(
      "authorization",
      `Basic ${Buffer.from(unescapeUrl(`${url.username}:${url.password}`)).toString("base64")}`,
    );
    url.username = "";
    url.password = "";
  }
  return { url, headers };
}

/** Resolves with a response whose status is 200, or for a range also 206 or 416. */
async function get(location: string, given: Record<string, string>, signal?: AbortSignal): Promise<Response> {
  const path = withoutSecrets(location);
  const { url, headers } = requestOf(location, given);
  const response = await httpClient.fetch(url, { headers, signal: signal ?? null }).catch((error: unknown) => {
    throw unanswered(unreadable(path, networkReason(error)), error);
  });
  if (response.status === 200 || (headers.has("range") && [206, 416].includes(response.status))) return response;
  await response.body?.cancel();
  throw statusError(path, response);
}

function statusError(path: string, { status, headers }: Response): VolleyError {
  const reason = `the server responded with status ${status}`;
  if (status === 412) return fileChanged(path);
  if (status === 404 || status === 410)
    return new VolleyError("FILE_NOT_FOUND", `there is no file ${path}: ${reason}`, { details: { path } });
  if (status === 401 || status === 403)
    return new VolleyError("UNAUTHORIZED", `access to ${path} is denied: ${reason}`, { details: { path } });
  if (!isTemporaryStatus(status)) return unreadable(path, reason, true);
  return temporary(
    Object.assign(unreadable(path, reason), { retryAfterMs: 1000 * Number(headers.get("retry-after")) }),
  );
}

function announcedSize(response: Response): number | undefined {
  const length = response.headers.get("content-length");
  return length === null || encodingOf(response) !== null ? undefined : Number(length);
}

/** Returns the encoding that `fetch` removes, or that Google Cloud Storage has removed in its decompressive transcoding. */
function encodingOf({ headers }: Response): string | null {
  const isTranscoded = headers.get("x-goog-stored-content-encoding") === "gzip";
  return headers.get("content-encoding")?.toLowerCase() ?? (isTranscoded ? "gzip" : null);
}

async function* bodyOf(response: Response, path: string): AsyncGenerator<Uint8Array> {
  try {
    if (response.body !== null) yield* response.body;
  } catch (error) {
    throw temporary(unreadable(path, networkReason(error)));
  }
}

/** Like `bodyOf`, for a file whose size is not known yet, so that nothing else would show that it is cut short. */
async function* wholeBodyOf(response: Response, location: string): AsyncGenerator<Uint8Array> {
  const path = withoutSecrets(location);
  const { url, headers } = requestOf(location, {});
  const checked = checkedBody(response, url, headers);
  if (checked === undefined) return yield* bodyOf(response, path);
  try {
    yield* checked;
  } catch (error) {
    throw unanswered(
      unreadable(path, `its compressed body is cut short or unreadable: ${networkReason(error)}`),
      error,
    );
  }
}

function totalSize({ headers }: Response): number | undefined {
  const total = /\/(\d+)$/.exec(headers.get("content-range") ?? "")?.[1];
  // A range of content that the server compressed cannot be decoded on its own.
  return total === undefined || headers.has("content-encoding") ? undefined : Number(total);
}

function versionOf({ headers }: Response): string | undefined {
  return headers.get("etag") ?? headers.get("last-modified") ?? undefined;
}

function unreadable(path: string, reason: string, isPermanent = false): VolleyError {
  return new VolleyError("FILE_UNREADABLE", `cannot read ${path}: ${reason}`, { details: { path, isPermanent } });
}

/**
 * Google Cloud Storage. The parts of an upload are objects in the job's directory, which the commit composes.
 *
 * These are plain requests to the JSON API, and Google's SDK only finds the credentials. Its major versions differ in their
 * listings, errors and rules for proxies, and its downloads hang if the server closes the connection early.
 *
 * @see https://cloud.google.com/storage/docs/json_api/v1/objects
 */

import { createHash, randomUUID } from "node:crypto";
import { STATUS_CODES } from "node:http";
import { buffer } from "node:stream/consumers";
import zlib from "node:zlib";
import type { GcsSettings } from "@volley/engine/wire/store-settings.js";
import { fileChanged } from "../file-errors.js";
import { httpClient } from "../http/http-client.js";
import {
  type CloudClient,
  keyPrefix,
  type ObjectInfo,
  readBody,
  type VersionCondition,
  type WriteCondition,
} from "./cloud-client.js";
import { type CloudUrl, parseCloudUrl } from "./cloud-url.js";
import { Connection, type ConnectionHooks, type Failure, type ResolveSettings } from "./connection.js";

/** The CRC-32C (Castagnoli) of RFC 3720. @types/node 26.6 does not declare it yet. */
const { crc32c } = zlib as typeof zlib & { crc32c(bytes: Uint8Array): number };

/** The service's limit on the sources of one request. */
const COMPOSED_MAX = 32;
const TAG = "volley-write";
const ENDPOINT = "https://storage.googleapis.com";
const CONTENT_TYPE = "application/octet-stream";

interface GcsObject {
  readonly name: string;
  readonly size?: string;
  readonly generation: string;
  readonly updated?: string;
  readonly metadata?: Readonly<Record<string, string>>;
}

interface GcsListing {
  readonly items?: readonly GcsObject[];
  readonly prefixes?: readonly string[];
  readonly nextPageToken?: string;
}

interface GcsRequest {
  readonly method?: "POST" | "DELETE";
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

const objectsOf = ({ bucket }: CloudUrl) => `/storage/v1/b/${encodeURIComponent(bucket)}/o`;
const objectOf = (url: CloudUrl) => `${objectsOf(url)}/${encodeURIComponent(url.key)}`;
/** Generation 0 stands for an object that does not exist. */
const matching = (condition?: VersionCondition) => ({ ifGenerationMatch: condition && (condition.version ?? 0) });
const metadataOf = (condition?: WriteCondition) => condition && { [TAG]: condition.tag };

export function gcsClient(settings: ResolveSettings<GcsSettings>, hooks: ConnectionHooks = {}): CloudClient {
  const connection = new Connection<GcsSettings, GcsSettings>(settings, hooks, {
    name: "Google Cloud Storage",
    bucketNoun: "bucket",
    connect: (current) => ({ sdk: current, expiresAt: current.expiresAt }),
    describe,
  });

  /** Returns false if a source does not exist, or the condition does not hold. */
  const compose = (sources: readonly string[], path: string, condition?: WriteCondition): Promise<boolean> =>
    connection.request({
      path,
      isWrite: true,
      isTransfer: true,
      async send(gcs, url, aborted) {
        const sourceObjects = sources.map((source) => ({ name: parseCloudUrl(source).key }));
        await requestJson(gcs, `${objectOf(url)}/compose`, aborted, {
          method: "POST",
          query: matching(condition),
          headers: { "content-type": "application/json" },
          body: JSON.stringify({
            sourceObjects,
            destination: { contentType: CONTENT_TYPE, metadata: metadataOf(condition) },
          }),
        });
        return true;
      },
      onStatus: { 404: false, 412: false },
    });

  const client: CloudClient = {
    head: (path) =>
      connection.request({
        path,
        send: async (gcs, url, aborted) => infoOf(await requestJson<GcsObject>(gcs, objectOf(url), aborted)),
        onStatus: { 404: undefined },
      }),

    listPage: (path, { isDeep, limit, after }, pageToken) =>
      connection.request({
        path,
        async send(gcs, url, aborted) {
          const prefix = keyPrefix(url.key);
          const query = {
            prefix,
            delimiter: isDeep ? undefined : "/",
            startOffset: after === undefined ? undefined : prefix + after,
            maxResults: limit,
            pageToken,
          };
          const listing = await requestJson<GcsListing>(gcs, objectsOf(url), aborted, { query }).catch(missingBucket);
          const { items = [], prefixes = [], nextPageToken } = listing;
          const objects = items.map((item) => ({ name: item.name.slice(prefix.length), ...infoOf(item) }));
          const directories = prefixes.map((child) => ({ name: child.slice(prefix.length, -1) }));
          return { entries: [...objects, ...directories], next: nextPageToken || undefined };
        },
      }),

    async readRange({ path, version }, start, length, signal) {
      const bytes = await connection.request({
        path,
        signal,
        isTransfer: true,
        async send(gcs, url, aborted) {
          const { body, headers } = await download(gcs, url, aborted, version, `bytes=${start}-${start + length - 1}`);
          const read = await readBody(body, length);
          if (read === undefined) throw fileChanged(path);
          const isWhole = start === 0 && String(headers["content-range"] ?? `/${length}`).endsWith(`/${length}`);
          return isWhole ? verified(read, headers["x-goog-hash"]) : read;
        },
        // A generation that has been replaced no longer exists.
        onStatus: version === undefined ? {} : { 404: undefined },
      });
      return bytes ?? Promise.reject(fileChanged(path));
    },

    read: (path) =>
      connection.request({
        path,
        isTransfer: true,
        async send(gcs, url, aborted) {
          const { body, headers } = await download(gcs, url, aborted);
          const { "x-goog-generation": version, "last-modified": modified } = headers;
          return {
            bytes: verified(new Uint8Array(await buffer(body)), headers["x-goog-hash"]),
            version: String(version),
            modifiedMs: timeOf(modified?.toString()),
          };
        },
        onStatus: { 404: undefined },
      }),

    write: (path, bytes, condition) =>
      connection.request({
        path,
        isWrite: true,
        isTransfer: true,
        async send(gcs, url, aborted) {
          const upload = uploadRequest(url.key, bytes, condition);
          const written = requestJson<GcsObject>(gcs, `/upload${objectsOf(url)}`, aborted, upload);
          return infoOf(await written.catch(missingBucket)).version;
        },
        onStatus: condition === undefined ? {} : { 412: undefined },
      }),

    async remove(path, version) {
      const query = { ifGenerationMatch: version };
      await connection.request({
        path,
        isWrite: true,
        send: async (gcs, url, aborted) =>
          (await request(gcs, objectOf(url), aborted, { method: "DELETE", query })).body.dump(),
        onStatus: { 404: undefined, ...(version !== undefined && { 412: undefined }) },
      });
    },

    startUpload: async () => randomUUID(),

    async uploadPart({ uploadId }, directory, number, bytes) {
      await client.write(`${directory}/${uploadId}.${number}`, bytes);
      return "";
    },

    async completeUpload({ path, uploadId, parts }, directory, condition) {
      const sources = parts.map((_, index) => `${directory}/${uploadId}.${index + 1}`);
      for (let round = 1; sources.length > COMPOSED_MAX; round++) {
        const merged = `${directory}/${uploadId}.merged-${round}`;
        if (!(await compose(sources.splice(0, COMPOSED_MAX, merged), merged))) return false;
      }
      if (condition === undefined) return compose(sources, path);
      // If a response was lost, the retry conflicts with this very upload.
      return (
        (await compose(sources, path, { ...condition, tag: uploadId })) || (await client.head(path))?.tag === uploadId
      );
    },

    close: () => connection.close(),
  };
  return client;
}

function uploadRequest(name: string, bytes: Uint8Array, condition?: WriteCondition): GcsRequest {
  // The service stores nothing if the bytes that arrive have another hash.
  const md5Hash = createHash("md5").update(bytes).digest("base64");
  const object = JSON.stringify({ name, md5Hash, metadata: metadataOf(condition) });
  // Data could contain a fixed boundary.
  const boundary = randomUUID();
  const part = (type: string) => `--${boundary}\r\nContent-Type: ${type}\r\n\r\n`;
  const head = `${part("application/json; charset=UTF-8")}${object}\r\n${part(CONTENT_TYPE)}`;
  return {
    method: "POST",
    query: { uploadType: "multipart", name, ...matching(condition) },
    headers: { "content-type": `multipart/related; boundary=${boundary}` },
    body: Buffer.concat([Buffer.from(head), bytes, Buffer.from(`\r\n--${boundary}--`)]),
  };
}

function download(gcs: GcsSettings, url: CloudUrl, signal: AbortSignal, generation?: string, range?: string) {
  // Without this header, the service would decompress an object that is stored with gzip, and ignore the range.
  const headers = { "accept-encoding": "gzip", ...(range !== undefined && { range }) };
  return request(gcs, objectOf(url), signal, { query: { alt: "media", generation }, headers });
}

/** Checks a whole object against its stored hash. A composed object has only a CRC-32C, which is slower to compute. */
function verified(bytes: Uint8Array, header: string | string[] | undefined): Uint8Array {
  const stored = (name: string) => new RegExp(`\\b${name}=([^,\\s]+)`).exec(String(header))?.[1];
  const md5 = stored("md5");
  const crc = stored("crc32c");
  const isIntact =
    md5 === undefined
      ? crc === undefined || Buffer.from(crc, "base64").readUInt32BE() === crc32c(bytes)
      : md5 === createHash("md5").update(bytes).digest("base64");
  if (isIntact) return bytes;
  throw Object.assign(new Error("the downloaded bytes do not match the object's checksum"), { status: 200 });
}

async function requestJson<T>(gcs: GcsSettings, path: string, signal: AbortSignal, options: GcsRequest = {}) {
  return (await (await request(gcs, path, signal, options)).body.json()) as T;
}

async function request(gcs: GcsSettings, path: string, signal: AbortSignal, options: GcsRequest) {
  const { method = "GET", query = {}, headers, body = null } = options;
  const { origin, pathname } = new URL(gcs.endpoint ?? ENDPOINT);
  const search = Object.entries(query)
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${encodeURIComponent(value)}`))
    .join("&");
  const response = await (await httpClient.dispatcher()).request({
    method,
    origin,
    path: pathname.replace(/\/$/, "") + path + (search && `?${search}`),
    headers: { ...gcs.headers, ...headers },
    body,
    signal,
  });
  if (response.statusCode < 300) return response;
  // The error of a download or of a proxy is not JSON, and its status is enough.
  const failure = (await response.body.json().catch(() => null)) as { error?: { message?: string } } | null;
  const message = failure?.error?.message ?? STATUS_CODES[response.statusCode];
  throw Object.assign(new Error(message), { status: response.statusCode });
}

function infoOf({ size, generation, updated, metadata }: GcsObject): ObjectInfo {
  return {
    size: Number(size ?? 0),
    version: String(generation),
    modifiedMs: timeOf(updated),
    tag: metadata?.[TAG],
  };
}

function timeOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Date.parse(text);
}

/** For a request that names no existing object, status 404 can refer only to the bucket. */
function missingBucket(error: Error & Partial<Failure>): never {
  throw Object.assign(error, { isMissingBucket: error.status === 404 });
}

function describe({ status = 0, isMissingBucket = false, message }: Error & Partial<Failure>): Failure {
  // An upload that was damaged on its way can be sent again.
  const isTemporary = status === 400 && message.includes("MD5");
  // A token that has expired gets status 401.
  return { status, isMissingBucket, isTemporary, isFinal: status === 403 };
}

/** Google Cloud Storage. The parts of an upload are objects in the job's directory, which the commit composes. */

import { randomUUID } from "node:crypto";
import { STATUS_CODES } from "node:http";
import { buffer } from "node:stream/consumers";
import type { FileMetadata, Storage, StorageOptions } from "@google-cloud/storage";
import type { GcsSettings } from "@volley/engine/wire/store-settings.js";
import { fileChanged } from "../file-errors.js";
import { httpClient } from "../http-client.js";
import { type CloudClient, keyPrefix, type ObjectInfo, readBody, type VersionCondition } from "./cloud-client.js";
import { type CloudUrl, parseCloudUrl } from "./cloud-url.js";
import { Connection, type Failure } from "./connection.js";
import { EMULATOR_VARIABLE, loadGcsSdk } from "./gcs-settings.js";

/** The service's limit on the sources of one request. */
const COMPOSED_MAX = 32;
const TAG = "volley-write";
const ENDPOINT = "https://storage.googleapis.com";

interface Gcs {
  readonly storage: Storage;
  readonly settings: GcsSettings;
}

const fileOf = ({ storage }: Gcs, { bucket, key }: CloudUrl) => storage.bucket(bucket).file(key);

export function gcsClient(settings: () => Promise<GcsSettings>): CloudClient {
  const connection = new Connection<Gcs>({
    name: "Google Cloud Storage",
    bucketNoun: "bucket",
    connect: async () => connect(await settings()),
    describe,
  });

  /** Returns false if a source does not exist, or the condition does not hold. */
  const compose = (sources: readonly string[], path: string, condition?: VersionCondition): Promise<boolean> =>
    connection.request({
      path,
      isWrite: true,
      isTransfer: true,
      async send({ storage }, { bucket, key }) {
        await storage.bucket(bucket).combine(
          sources.map((source) => parseCloudUrl(source).key),
          key,
          condition === undefined ? {} : { ifGenerationMatch: condition.version ?? 0 },
        );
        return true;
      },
      onStatus: { 404: false, 412: false },
    });

  const client: CloudClient = {
    head: (path) =>
      connection.request({
        path,
        send: async (gcs, url) => infoOf((await fileOf(gcs, url).getMetadata())[0]),
        onStatus: { 404: undefined },
      }),

    listPage: (path, { isDeep, limit, after }, pageToken) =>
      connection.request({
        path,
        async send({ storage }, { bucket, key }) {
          const prefix = keyPrefix(key);
          const query = {
            prefix,
            autoPaginate: false,
            ...(!isDeep && { delimiter: "/" }),
            ...(after !== undefined && { startOffset: prefix + after }),
            ...(limit !== undefined && { maxResults: limit }),
            ...(pageToken !== undefined && { pageToken }),
          };
          const [files, , response] = await storage.bucket(bucket).getFiles(query).catch(missingBucket);
          const { prefixes = [], nextPageToken } = response as { prefixes?: string[]; nextPageToken?: string };
          const objects = files.map(({ name, metadata }) => ({ name: name.slice(prefix.length), ...infoOf(metadata) }));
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
          const { body } = await download(gcs, url, aborted, version, `bytes=${start}-${start + length - 1}`);
          return (await readBody(body, length)) ?? Promise.reject(fileChanged(path));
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
            bytes: new Uint8Array(await buffer(body)),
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
        async send(gcs, url) {
          const file = fileOf(gcs, url);
          const conditional = condition && {
            preconditionOpts: { ifGenerationMatch: condition.version ?? 0 },
            metadata: { metadata: { [TAG]: condition.tag } },
          };
          const contents = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
          // The SDK's default checksum is computed in JavaScript, which is several times slower than MD5.
          await file.save(contents, { resumable: false, validation: "md5", ...conditional }).catch(missingBucket);
          return String(file.metadata.generation);
        },
        onStatus: condition === undefined ? {} : { 412: undefined },
      }),

    async remove(path) {
      await connection.request({
        path,
        isWrite: true,
        send: (gcs, url) => fileOf(gcs, url).delete(),
        onStatus: { 404: undefined },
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
      return compose(sources, path, condition);
    },

    close: () => connection.close(),
  };
  return client;
}

/** The SDK's downloads hang if the server closes the connection early, so they are plain requests to the JSON API. */
async function download(
  { settings }: Gcs,
  { bucket, key }: CloudUrl,
  signal: AbortSignal,
  generation?: string,
  range?: string,
) {
  const { origin, pathname } = new URL(settings.endpoint ?? ENDPOINT);
  const query = new URLSearchParams({ alt: "media", ...(generation !== undefined && { generation }) });
  const path = `${pathname.replace(/\/$/, "")}/storage/v1/b/${bucket}/o/${encodeURIComponent(key)}?${query}`;
  // Without this header, the service would decompress an object that is stored with gzip, and ignore the range.
  const headers = { ...settings.headers, "accept-encoding": "gzip", ...(range !== undefined && { range }) };
  const response = await (await httpClient.dispatcher()).request({ method: "GET", origin, path, headers, signal });
  if (response.statusCode < 300) return response;
  await response.body.dump();
  throw Object.assign(new Error(STATUS_CODES[response.statusCode]), { code: response.statusCode });
}

function connect(settings: GcsSettings) {
  const { endpoint, headers, expiresAt } = settings;
  // The SDK needs only this method of a client. The token has come from the driver, so there is nothing to look up.
  const authClient = { getRequestHeaders: async () => ({ ...headers }) } as NonNullable<StorageOptions["authClient"]>;
  // The SDK would take this variable for the whole URL of the API. Other tools, and `endpoint`, take it for the host.
  const emulator = process.env[EMULATOR_VARIABLE];
  delete process.env[EMULATOR_VARIABLE];
  const storage = new (loadGcsSdk().Storage)({
    ...(endpoint !== undefined && { apiEndpoint: endpoint }),
    authClient,
    // Requests for objects name no project, but without one the SDK would search the environment for it.
    projectId: "unused",
    useAuthWithCustomEndpoint: true,
    retryOptions: { autoRetry: false },
  });
  if (emulator !== undefined) process.env[EMULATOR_VARIABLE] = emulator;
  return { sdk: { storage, settings }, expiresAt };
}

function infoOf({ size, generation, updated, metadata }: FileMetadata): ObjectInfo {
  return {
    size: Number(size ?? 0),
    version: String(generation),
    modifiedMs: timeOf(updated),
    tag: metadata?.[TAG]?.toString(),
  };
}

function timeOf(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Date.parse(text);
}

/** For a request that names no existing object, status 404 can refer only to the bucket. */
function missingBucket(error: Error & { code?: unknown }): never {
  throw Object.assign(error, { isMissingBucket: error.code === 404 });
}

function describe({ code, isMissingBucket = false }: Error & { code?: unknown; isMissingBucket?: boolean }): Failure {
  return {
    status: typeof code === "number" ? code : 0,
    isMissingBucket,
    isTemporary: code === "FILE_NO_UPLOAD",
  };
}

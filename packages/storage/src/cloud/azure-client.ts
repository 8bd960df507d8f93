/**
 * Azure Blob Storage, including accounts with a hierarchical namespace (Data Lake Storage). The parts of an upload are
 * the blocks of a blob in the job's directory, which the commit copies.
 */

import { randomUUID } from "node:crypto";
import { buffer } from "node:stream/consumers";
import type { BlobItem, BlobServiceClient } from "@azure/storage-blob";
import type { AzureSettings } from "@volley/engine/wire/store-settings.js";
import { fileChanged } from "../file-errors.js";
import { loadAzureSdk } from "./azure-settings.js";
import { type CloudClient, type CloudEntry, keyPrefix, readBody, type VersionCondition } from "./cloud-client.js";
import { type CloudUrl, parseCloudUrl } from "./cloud-url.js";
import { Connection, type ConnectionHooks, type Failure, type ResolveSettings } from "./connection.js";

const COPY_POLL_MS = 200;
/** Names of metadata must be C# identifiers. */
const TAG = "volley_write";

const blobOf = (azure: BlobServiceClient, { bucket, key }: CloudUrl) =>
  azure.getContainerClient(bucket).getBlockBlobClient(key);
/** Data Lake Storage and Hadoop show a directory as an empty blob with this metadata. */
const isDirectory = (metadata: Record<string, string> | undefined) => metadata?.["hdi_isfolder"] === "true";
/** Listings leave out the quotes that headers have. */
const quoted = (etag = "") => (etag.startsWith('"') ? etag : `"${etag}"`);
const matching = ({ version }: VersionCondition) =>
  version === undefined ? { ifNoneMatch: "*" } : { ifMatch: version };

export function azureClient(settings: ResolveSettings<AzureSettings>, hooks: ConnectionHooks = {}): CloudClient {
  const connection = new Connection<BlobServiceClient, AzureSettings>(settings, hooks, {
    name: "Azure",
    bucketNoun: "container",
    connect,
    describe,
  });

  return {
    head: (path) =>
      connection.request({
        path,
        async send(azure, url, abortSignal) {
          const {
            contentLength = 0,
            etag,
            lastModified,
            metadata,
          } = await blobOf(azure, url).getProperties({ abortSignal });
          if (isDirectory(metadata)) return undefined;
          return {
            size: contentLength,
            version: quoted(etag),
            modifiedMs: lastModified?.getTime(),
            tag: metadata?.[TAG],
          };
        },
        onStatus: { 404: undefined },
      }),

    listPage: (path, { isDeep = false, limit, after }, continuationToken) =>
      connection.request({
        path,
        async send(azure, { bucket, key }, abortSignal) {
          const prefix = keyPrefix(key);
          const container = azure.getContainerClient(bucket);
          const options = { prefix, includeMetadata: true, abortSignal };
          // Only a flat listing can start from a nested name. Older clients and Azurite ignore the option.
          const isFlat = isDeep || after !== undefined;
          const listing = isFlat
            ? container.listBlobsFlat({ ...options, ...(after !== undefined && { startFrom: prefix + after }) })
            : container.listBlobsByHierarchy("/", options);
          const paging = {
            ...(limit !== undefined && { maxPageSize: limit }),
            ...(continuationToken && { continuationToken }),
          };
          const page = (await listing.byPage(paging).next()).value as {
            segment: { blobItems: BlobItem[]; blobPrefixes?: { name: string }[] };
            continuationToken?: string;
          };
          const objects = page.segment.blobItems.map((blob) => entryOf(blob, prefix, isDeep));
          const directories = (page.segment.blobPrefixes ?? []).map(({ name }) => ({
            name: name.slice(prefix.length, -1),
          }));
          return { entries: [...objects, ...directories], next: page.continuationToken || undefined };
        },
      }),

    readRange: ({ path, version }, start, length, signal) =>
      connection.request({
        path,
        signal,
        isTransfer: true,
        async send(azure, url, abortSignal) {
          const conditions = version === undefined ? {} : { ifMatch: version };
          const response = await blobOf(azure, url).download(start, length, {
            conditions,
            abortSignal,
            maxRetryRequests: 0,
          });
          return (await readBody(response.readableStreamBody!, length)) ?? Promise.reject(fileChanged(path));
        },
      }),

    read: (path) =>
      connection.request({
        path,
        isTransfer: true,
        async send(azure, url, abortSignal) {
          const response = await blobOf(azure, url).download(0, undefined, { abortSignal, maxRetryRequests: 0 });
          const bytes = new Uint8Array(await buffer(response.readableStreamBody!));
          return { bytes, version: quoted(response.etag), modifiedMs: response.lastModified?.getTime() };
        },
        onStatus: { 404: undefined },
      }),

    write: (path, bytes, condition) =>
      connection.request({
        path,
        isWrite: true,
        isTransfer: true,
        async send(azure, url, abortSignal) {
          const conditional = condition && { conditions: matching(condition), metadata: { [TAG]: condition.tag } };
          return quoted(
            (await blobOf(azure, url).upload(toBuffer(bytes), bytes.length, { ...conditional, abortSignal })).etag,
          );
        },
        onStatus: condition === undefined ? {} : { 404: undefined, 412: undefined },
      }),

    async remove(path, version) {
      await connection.request({
        path,
        isWrite: true,
        async send(azure, url, abortSignal) {
          const blob = blobOf(azure, url);
          const conditions = version === undefined ? {} : { ifMatch: version };
          const removed = await blob.deleteIfExists({ conditions, abortSignal }).catch(unlessDirectoryHasFiles);
          if (removed?.succeeded !== false) return;
          if (!url.key.endsWith("/")) return;
          // A listing added the slash to the name of a directory's blob.
          const directory = blobOf(azure, { ...url, key: url.key.slice(0, -1) });
          if (isDirectory((await directory.getProperties({ abortSignal })).metadata))
            await directory.deleteIfExists({ abortSignal }).catch(unlessDirectoryHasFiles);
        },
        onStatus: { 404: undefined, ...(version !== undefined && { 412: undefined }) },
      });
    },

    async startUpload() {
      return randomUUID();
    },

    async uploadPart({ uploadId }, directory, number, bytes) {
      const blockId = btoa(String(number).padStart(6, "0"));
      await connection.request({
        path: `${directory}/${uploadId}`,
        isWrite: true,
        isTransfer: true,
        async send(azure, url, abortSignal) {
          // The service rejects an empty block, which is the only part of an empty file.
          if (bytes.length > 0)
            await blobOf(azure, url).stageBlock(blockId, toBuffer(bytes), bytes.length, { abortSignal });
        },
      });
      return bytes.length > 0 ? blockId : "";
    },

    async sealUpload({ uploadId, parts }, directory) {
      await connection.request({
        path: `${directory}/${uploadId}`,
        isWrite: true,
        send: (azure, url, abortSignal) => blobOf(azure, url).commitBlockList(parts.filter(Boolean), { abortSignal }),
      });
    },

    completeUpload: ({ path, uploadId }, directory, condition) =>
      connection.request({
        path,
        isWrite: true,
        isTransfer: true,
        async send(azure, url, abortSignal) {
          const source = blobOf(azure, parseCloudUrl(`${directory}/${uploadId}`)).url;
          const copy = await blobOf(azure, url).beginCopyFromURL(source, {
            abortSignal,
            intervalInMs: COPY_POLL_MS,
            ...(condition && { conditions: matching(condition) }),
          });
          await copy.pollUntilDone();
          return true;
        },
        onStatus: condition === undefined ? { 404: false } : { 404: false, 412: false },
      }),

    close: () => connection.close(),
  };
}

function connect({ endpoint, sasToken, accessToken, expiresAt }: AzureSettings) {
  const { BlobServiceClient } = loadAzureSdk();
  const token = accessToken === undefined ? undefined : { token: accessToken, expiresOnTimestamp: expiresAt ?? 0 };
  const url = sasToken === undefined ? endpoint : `${endpoint}?${sasToken}`;
  const sdk = new BlobServiceClient(url, token && { getToken: async () => token }, { retryOptions: { maxTries: 1 } });
  return { sdk, expiresAt };
}

function entryOf({ name, properties, metadata }: BlobItem, prefix: string, isDeep: boolean): CloudEntry {
  const relative = name.slice(prefix.length);
  if (!isDeep && relative.includes("/")) return { name: relative.slice(0, relative.indexOf("/")) };
  if (isDirectory(metadata)) return isDeep ? { name: `${relative}/`, size: 0 } : { name: relative };
  const { contentLength = 0, etag, lastModified } = properties;
  return { name: relative, size: contentLength, version: quoted(etag), modifiedMs: lastModified.getTime() };
}

function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Removing an object never removes the files in a directory of the same name. */
function unlessDirectoryHasFiles(error: Error): undefined {
  if (describe(error).code !== "DirectoryIsNotEmpty") throw error;
  return undefined;
}

function describe(error: Error & { statusCode?: number; code?: string; details?: { errorCode?: string } }): Failure {
  const code = error.details?.errorCode ?? error.code;
  return {
    // Azure reports this failed condition with status 409.
    status: /^(Blob|Path)AlreadyExists$/.test(code ?? "") ? 412 : (error.statusCode ?? 0),
    code,
    isFinal: /PermissionMismatch|Immutable|InvalidBlobType|Archived|Rehydrated|Snapshots|PathConflict/.test(code ?? ""),
    isMissingBucket: code === "ContainerNotFound",
    // The SDK reports a body that was cut off in the first two ways.
    isTemporary:
      error.name === "AbortError" ||
      error.message.startsWith("Data corruption failure") ||
      code === "PendingCopyOperation",
  };
}

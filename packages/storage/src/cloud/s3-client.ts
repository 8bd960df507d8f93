/** Amazon S3 and compatible servers. An upload is a multipart upload to the final key. */

import { createHash } from "node:crypto";
import type { PutObjectRequest, S3 } from "@aws-sdk/client-s3";
import type { S3Settings } from "@volley/engine/wire/store-settings.js";
import { fileChanged } from "../file-errors.js";
import { type CloudClient, keyPrefix, type OpenUpload, readBody, type VersionCondition } from "./cloud-client.js";
import type { CloudUrl } from "./cloud-url.js";
import {
  type CloudRequest,
  Connection,
  type ConnectionHooks,
  type Failure,
  type ResolveSettings,
} from "./connection.js";
import { errorCodeOf, RegionalClients } from "./s3-regions.js";
import { createClient } from "./s3-settings.js";

const CONNECT_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 120_000;
const TAG = "volley-write";
/** The names that saves and table logs use, whose absence decides a commit. */
const OWN_KEY = /\/(?:_temporary|_delta_log)\/|\/(?:_SUCCESS|_plan|part-\d+[^/]*)$/;

const objectOf = ({ bucket, key }: CloudUrl) => ({ Bucket: bucket, Key: key });
const matching = ({ version }: VersionCondition) =>
  version === undefined ? { IfNoneMatch: "*" } : { IfMatch: version };
/** The buckets of S3 Express One Zone, and their access points, have reserved suffixes. */
const isDirectoryBucket = (bucket: string) => /--xa?-s3$/.test(bucket);
/** A bucket with Object Lock's default retention requires a checksum. Directory buckets support neither. */
const checksumOf = ({ bucket }: CloudUrl, body: Uint8Array) =>
  isDirectoryBucket(bucket) ? {} : { ContentMD5: createHash("md5").update(body).digest("base64") };
const jobName = (directory: string) => directory.slice(directory.lastIndexOf("/") + 1);

export function s3Client(settings: ResolveSettings<S3Settings>, hooks: ConnectionHooks = {}): CloudClient {
  let hasCustomEndpoint = false;
  let encryption: Pick<PutObjectRequest, "ServerSideEncryption" | "SSEKMSKeyId"> = {};
  const connection = new Connection<RegionalClients, S3Settings>(settings, hooks, {
    name: "S3",
    bucketNoun: "bucket",
    hasTimeouts: true,
    connect(resolved, resolveAgain) {
      hasCustomEndpoint = resolved.endpoint !== undefined;
      encryption = { ServerSideEncryption: resolved.serverSideEncryption, SSEKMSKeyId: resolved.sseKmsKeyId };
      return { sdk: new RegionalClients(resolved.region, (region) => connect({ ...resolved, region }, resolveAgain)) };
    },
    describe,
    destroy: (clients) => clients.destroy(),
  });
  const request = <T, F = never>(given: CloudRequest<S3, T, F>) =>
    connection.request<T, F>({
      ...given,
      send: (clients, url, signal) => clients.send(url.bucket, (s3) => given.send(s3, url, signal)),
    });

  const client: CloudClient = {
    head: (path) =>
      request({
        path,
        async send(s3, url) {
          const { ContentLength = 0, ETag = "", LastModified, Metadata } = await s3.headObject(objectOf(url));
          return { size: ContentLength, version: ETag, modifiedMs: LastModified?.getTime(), tag: Metadata?.[TAG] };
        },
        // Status 400 is the answer to an expired token, and that of some servers to a key that they do not allow.
        deniedStatus: 400,
        onStatus: OWN_KEY.test(path) ? { 404: undefined } : { 400: undefined, 404: undefined },
      }),

    listPage: (path, { isDeep, limit, after }, ContinuationToken) =>
      request({
        path,
        async send(s3, { bucket, key }) {
          const Prefix = keyPrefix(key);
          const Delimiter = isDeep ? undefined : "/";
          const StartAfter = isDirectoryBucket(bucket) ? undefined : after && Prefix + after;
          const range = { StartAfter, ContinuationToken, MaxKeys: limit };
          const page = await s3.listObjectsV2({ Bucket: bucket, Prefix, Delimiter, ...range });
          const objects = (page.Contents ?? []).map(({ Key = "", Size = 0, ETag, LastModified }) => {
            return { name: Key.slice(Prefix.length), size: Size, version: ETag, modifiedMs: LastModified?.getTime() };
          });
          const directories = (page.CommonPrefixes ?? []).map((child) => ({
            name: child.Prefix?.slice(Prefix.length, -1) ?? "",
          }));
          return { entries: [...objects, ...directories], next: page.NextContinuationToken };
        },
      }),

    readRange: ({ path, version }, start, length, signal) =>
      request({
        path,
        signal,
        async send(s3, url, abortSignal) {
          const range = { ...objectOf(url), Range: `bytes=${start}-${start + length - 1}`, IfMatch: version };
          const { Body } = await s3.getObject(range, { abortSignal });
          return (await readBody(Body as AsyncIterable<Uint8Array>, length)) ?? Promise.reject(fileChanged(path));
        },
      }),

    read: (path) =>
      request({
        path,
        async send(s3, url) {
          const { Body, ETag = "", LastModified } = await s3.getObject(objectOf(url));
          const bytes = new Uint8Array((await Body?.transformToByteArray()) ?? []);
          return { bytes, version: ETag, modifiedMs: LastModified?.getTime() };
        },
        onStatus: { 404: undefined },
      }),

    write: (path, Body, condition) =>
      request({
        path,
        isWrite: true,
        async send(s3, url) {
          const conditional = condition && { ...matching(condition), Metadata: { [TAG]: condition.tag } };
          const object = { ...objectOf(url), ...checksumOf(url, Body), ...conditional, ...encryption, Body };
          return (await s3.putObject(object)).ETag ?? "";
        },
        onStatus: condition === undefined ? {} : { 404: undefined, 412: undefined },
      }),

    async remove(path, version) {
      const remove = (IfMatch: string | undefined) =>
        request({
          path,
          isWrite: true,
          send: (s3, url) => s3.deleteObject({ ...objectOf(url), IfMatch }),
          onStatus: IfMatch === undefined ? {} : { 404: "gone", 412: "replaced", 501: "unsupported" },
        });
      // Not every S3-compatible server has conditional deletion.
      if ((await remove(version)) === "unsupported") await remove(undefined);
    },

    async startUpload(path, directory) {
      const Metadata = { [TAG]: jobName(directory) };
      const { UploadId = "" } = await request({
        path,
        isWrite: true,
        send: (s3, url) => s3.createMultipartUpload({ ...objectOf(url), ...encryption, Metadata }),
      });
      return UploadId;
    },

    async uploadPart({ path, uploadId }, _, PartNumber, Body) {
      const { ETag = "" } = await request({
        path,
        isWrite: true,
        send: (s3, url) =>
          s3.uploadPart({ ...objectOf(url), ...checksumOf(url, Body), UploadId: uploadId, PartNumber, Body }),
      });
      return ETag;
    },

    async completeUpload({ path, uploadId, parts }, directory, condition) {
      const MultipartUpload = { Parts: parts.map((ETag, index) => ({ ETag, PartNumber: index + 1 })) };
      const completed = await request({
        path,
        isWrite: true,
        async send(s3, url) {
          const upload = { ...objectOf(url), UploadId: uploadId, MultipartUpload };
          const reply = await s3.completeMultipartUpload({ ...upload, ...(condition && matching(condition)) });
          // S3 sends the status before it knows the outcome, and the SDK does not recognize every error that follows.
          if (!reply.ETag)
            throw Object.assign(new Error("the upload was not completed"), { $metadata: reply.$metadata });
          return reply.ETag;
        },
        // After status 409, S3 requires a new upload, so repeating a conditional completion cannot succeed.
        onStatus: { 404: undefined, 412: undefined, ...(condition && { 409: undefined }) },
      });
      return completed !== undefined || (await client.head(path))?.tag === jobName(directory);
    },

    async abortUpload({ path, uploadId }) {
      await request({
        path,
        isWrite: true,
        send: (s3, url) => s3.abortMultipartUpload({ ...objectOf(url), UploadId: uploadId }),
        onStatus: { 404: undefined },
      });
    },

    listOpenUploads: (directory) =>
      request({
        path: directory,
        async send(s3, { root, bucket, key }) {
          // MinIO matches only whole keys against the prefix.
          const Prefix = hasCustomEndpoint || key === "" ? undefined : `${key}/`;
          const uploads: OpenUpload[] = [];
          for (let markers = {}; ;) {
            const page = await s3.listMultipartUploads({ Bucket: bucket, Prefix, ...markers });
            for (const { Key, UploadId = "" } of page.Uploads ?? [])
              uploads.push({ path: `${root}/${Key}`, uploadId: UploadId });
            if (page.IsTruncated !== true) return uploads.filter(({ path }) => path.startsWith(`${directory}/`));
            markers = { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker };
          }
        },
      }),

    close: () => connection.close(),
  };
  return client;
}

/** The SDK itself asks for new credentials before they expire. */
function connect({ endpoint, region, forcePathStyle }: S3Settings, settings: () => Promise<S3Settings>): S3 {
  return createClient({
    ...(endpoint === undefined ? {} : { endpoint }),
    // The driver has resolved the endpoint, and the configuration of an executor's host must not change it.
    ignoreConfiguredEndpointUrls: true,
    region,
    forcePathStyle,
    async credentials() {
      const { accessKeyId, secretAccessKey, sessionToken, expiresAt } = (await settings()).credentials;
      return {
        accessKeyId,
        secretAccessKey,
        ...(sessionToken === undefined ? {} : { sessionToken }),
        ...(expiresAt === undefined ? {} : { expiration: new Date(expiresAt) }),
      };
    },
    // The SDK's own retry corrects a skewed clock. It gives up within a second, and does not cover reading the body.
    maxAttempts: 2,
    // Several S3-compatible servers reject the SDK's optional checksums. The signature already covers the body.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    requestHandler: { connectionTimeout: CONNECT_TIMEOUT_MS, socketTimeout: IDLE_TIMEOUT_MS },
  });
}

function describe(error: Error & { $metadata?: { httpStatusCode?: number } }): Failure {
  const { name, $metadata } = error;
  return {
    status: $metadata?.httpStatusCode ?? 0,
    code: errorCodeOf(error),
    isMissingBucket: name === "NoSuchBucket",
    isDenied: /^(Expired|Invalid)Token/.test(name),
    // S3 reports an upload that stalled with status 400, and so does SDK 3.750 an error that follows status 200.
    isTemporary: ["RequestTimeout", "InternalError", "ServiceUnavailable", "SlowDown"].includes(name),
    isFinal: name === "AccessDenied" || name === "XMinioObjectExistsAsDirectory",
  };
}

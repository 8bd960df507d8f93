/**
 * Multipart uploads, which are invisible until they are completed. A task uploads the parts and records the upload in
 * the job's directory, and the driver completes the uploads of the accepted attempts.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { committedName } from "@volley/engine/runtime/output-name.js";
import type { S3Store } from "./s3-store.js";

/** The directory in a target that holds the state of saves. Each job has a directory in it. */
export const SAVE_STATE = "_temporary/volley";
/** The object in a job's directory that exists for as long as the job accepts files. */
export const JOB_OPEN = "open";

export interface OpenUpload {
  /** The URL that the object will have. */
  readonly path: string;
  readonly uploadId: string;
}

/** An upload that has all its parts. */
export interface PendingUpload extends OpenUpload {
  /** The ETag of each part. */
  readonly parts: readonly string[];
  readonly bytes: number;
}

/** `name` is the file's path in the target of the job that writes to `directory`. */
export async function startUpload(store: S3Store, directory: string, name: string): Promise<OpenUpload> {
  const path = `${directory.slice(0, directory.lastIndexOf(`/${SAVE_STATE}/`))}/${committedName(directory, name)}`;
  const Metadata = { "volley-job": jobName(directory) };
  const { UploadId = "" } = await store.connection.request({
    path,
    isWrite: true,
    send: (s3, object) => s3.createMultipartUpload({ ...object, Metadata }),
  });
  return { path, uploadId: UploadId };
}

/** Returns the part's ETag. Parts are numbered from 1. */
export async function uploadPart(store: S3Store, upload: OpenUpload, PartNumber: number, Body: Uint8Array) {
  const { ETag = "" } = await store.connection.request({
    path: upload.path,
    isWrite: true,
    send: (s3, object) => s3.uploadPart({ ...object, UploadId: upload.uploadId, PartNumber, Body }),
  });
  return ETag;
}

/** Stores an upload as `file` in the job's directory. Rejects if the job has ended, and then leaves no record. */
export async function recordUpload(
  store: S3Store,
  directory: string,
  file: string,
  upload: PendingUpload,
): Promise<void> {
  await store.write(`${directory}/${file}`, Buffer.from(JSON.stringify(upload)));
  // The driver removes this marker before it cleans up, so either it sees the record or this task sees no marker.
  if ((await store.head(`${directory}/${JOB_OPEN}`)) !== undefined) return;
  await store.removeObjects([`${directory}/${file}`]);
  throw new VolleyError("OUTPUT_FAILED", `cannot write ${upload.path}: the save has already ended`);
}

export async function readUpload(store: S3Store, directory: string, file: string): Promise<PendingUpload | undefined> {
  const bytes = await store.read(`${directory}/${file}`);
  return bytes === undefined ? undefined : (JSON.parse(Buffer.from(bytes).toString()) as PendingUpload);
}

/** Makes the object visible. It succeeds again if the job that writes to `directory` has already completed the upload. */
export async function completeUpload(store: S3Store, directory: string, { path, uploadId, parts }: PendingUpload) {
  const MultipartUpload = { Parts: parts.map((ETag, index) => ({ ETag, PartNumber: index + 1 })) };
  const completed = await store.connection.request({
    path,
    isWrite: true,
    send: (s3, object) => s3.completeMultipartUpload({ ...object, UploadId: uploadId, MultipartUpload }),
    onStatus: { 404: undefined },
  });
  if (completed !== undefined || (await store.head(path))?.Metadata?.["volley-job"] === jobName(directory)) return;
  throw new VolleyError("OUTPUT_FAILED", `cannot write ${path}: its upload has been aborted or has expired`);
}

export async function abortUpload(store: S3Store, { path, uploadId }: OpenUpload): Promise<void> {
  await store.connection.request({
    path,
    isWrite: true,
    send: (s3, object) => s3.abortMultipartUpload({ ...object, UploadId: uploadId }),
    onStatus: { 404: undefined },
  });
}

/** Lists the uploads under a directory that have been neither completed nor aborted. */
export function listOpenUploads({ connection }: S3Store, directory: string): Promise<OpenUpload[]> {
  return connection.request({
    path: directory,
    async send(s3, { Bucket, Key }) {
      // MinIO matches only whole keys against the prefix.
      const Prefix = connection.hasCustomEndpoint || Key === "" ? undefined : `${Key}/`;
      const uploads: OpenUpload[] = [];
      for (let markers = {}; ; ) {
        const page = await s3.listMultipartUploads({ Bucket, Prefix, ...markers });
        for (const { Key, UploadId = "" } of page.Uploads ?? [])
          uploads.push({ path: `s3://${Bucket}/${Key}`, uploadId: UploadId });
        if (page.IsTruncated !== true) return uploads.filter(({ path }) => path.startsWith(`${directory}/`));
        markers = { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker };
      }
    },
  });
}

function jobName(directory: string): string {
  return directory.slice(directory.lastIndexOf("/") + 1);
}

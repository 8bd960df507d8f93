/** The `ObjectStore` for S3. Paths are normalized `s3://` URLs, and a directory is a key prefix that ends in `/`. */

import type { StoredObject } from "@volley/engine/rdd/file-system.js";
import type { InputFile } from "@volley/engine/runtime/stored-files.js";
import { mapBounded } from "../bounded-concurrency.js";
import { fileChanged } from "../file-errors.js";
import type { ObjectStore, StreamRequest } from "../object-store.js";
import { readAhead } from "../read-ahead.js";
import type { S3Connection } from "./connection.js";
import { parseS3Url } from "./s3-url.js";

/** The limit on concurrent requests for one operation on many objects. */
export const S3_REQUESTS_MAX = 16;

/** An object or, without a size, a directory. The name is relative to the listed directory. */
export interface S3Entry {
  readonly name: string;
  readonly size?: number | undefined;
  readonly version?: string | undefined;
  readonly modifiedMs?: number | undefined;
}

interface S3Object {
  readonly bytes: Uint8Array;
  readonly version: string;
  readonly modifiedAt: Date;
}

export class S3Store implements ObjectStore {
  readonly connection: S3Connection;

  constructor(connection: S3Connection) {
    this.connection = connection;
  }

  readRange({ path, version }: InputFile, start: number, length: number, signal?: AbortSignal): Promise<Uint8Array> {
    return this.connection.request({
      path,
      signal,
      async send(s3, object) {
        const request = { ...object, Range: `bytes=${start}-${start + length - 1}`, IfMatch: version };
        const { Body } = await s3.getObject(request, signal === undefined ? {} : { abortSignal: signal });
        const bytes = new Uint8Array(length);
        let filled = 0;
        for await (const chunk of Body as AsyncIterable<Uint8Array>) {
          bytes.set(chunk, filled);
          filled += chunk.length;
        }
        if (filled < length) throw fileChanged(path);
        return bytes;
      },
    });
  }

  stream(request: StreamRequest): AsyncGenerator<Uint8Array> {
    return readAhead(this, request);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    return (await this.readWithVersion(path))?.bytes;
  }

  readWithVersion(path: string): Promise<S3Object | undefined> {
    return this.connection.request({
      path,
      async send(s3, object) {
        const { Body, ETag = "", LastModified = new Date() } = await s3.getObject(object);
        const bytes = new Uint8Array((await Body?.transformToByteArray()) ?? []);
        return { bytes, version: ETag, modifiedAt: LastModified };
      },
      onStatus: { 404: undefined },
    });
  }

  /** Returns undefined if there is no such object or bucket, or if the server does not allow such a key. */
  head(path: string) {
    return this.connection.request({
      path,
      send: (s3, object) => s3.headObject(object),
      onStatus: { 400: undefined, 404: undefined },
    });
  }

  async write(path: string, bytes: Uint8Array): Promise<void> {
    await this.connection.request({
      path,
      isWrite: true,
      send: (s3, object) => s3.putObject({ ...object, Body: bytes }),
    });
  }

  async create(path: string, bytes: Uint8Array): Promise<boolean> {
    return (await this.replace(path, undefined, bytes)) !== undefined;
  }

  /**
   * Writes an object only if it has this version or, for undefined, does not exist. Returns the new version, or
   * undefined if the condition does not hold.
   */
  async replace(path: string, version: string | undefined, bytes: Uint8Array): Promise<string | undefined> {
    const condition = version === undefined ? { IfNoneMatch: "*" } : { IfMatch: version };
    const Metadata = { "volley-write": crypto.randomUUID() };
    const written = await this.connection.request({
      path,
      isWrite: true,
      send: (s3, object) => s3.putObject({ ...object, ...condition, Metadata, Body: bytes }),
      onStatus: { 404: undefined, 409: undefined, 412: undefined },
    });
    if (written !== undefined) return written.ETag;
    // If a response was lost, the SDK's retry conflicts with this very write.
    const found = await this.head(path);
    return found?.Metadata?.["volley-write"] === Metadata["volley-write"] ? found.ETag : undefined;
  }

  async list(directory: string): Promise<string[]> {
    return [...new Set((await this.entries(directory)).map(({ name }) => name))].filter((name) => name !== "").sort();
  }

  /**
   * Lists a directory's objects and subdirectories or, with `isDeep`, its objects at any depth. The marker object that
   * some tools create for the directory itself has an empty name. With `limit`, only the first entries are listed.
   */
  async entries(directory: string, { isDeep = false, limit }: { isDeep?: boolean; limit?: number } = {}) {
    const entries: S3Entry[] = [];
    let ContinuationToken: string | undefined;
    do {
      ContinuationToken = await this.connection.request({
        path: directory,
        async send(s3, { Bucket, Key }) {
          const Prefix = Key === "" ? "" : `${Key}/`;
          const Delimiter = isDeep ? undefined : "/";
          const page = await s3.listObjectsV2({ Bucket, Prefix, Delimiter, ContinuationToken, MaxKeys: limit });
          for (const { Key = "", Size = 0, ETag, LastModified } of page.Contents ?? [])
            entries.push({
              name: Key.slice(Prefix.length),
              size: Size,
              version: ETag,
              modifiedMs: LastModified?.getTime(),
            });
          for (const child of page.CommonPrefixes ?? [])
            entries.push({ name: child.Prefix?.slice(Prefix.length, -1) ?? "" });
          return page.NextContinuationToken;
        },
      });
    } while (ContinuationToken !== undefined && entries.length < (limit ?? Number.POSITIVE_INFINITY));
    return entries;
  }

  async listDeep(directory: string): Promise<StoredObject[]> {
    // Some tools mark a directory with an empty object whose key ends in a slash.
    return (await this.entries(directory, { isDeep: true }))
      .filter(({ name }) => name !== "" && !name.endsWith("/"))
      .map(({ name, size = 0, modifiedMs = Date.now() }) => ({ name, size, modifiedMs, isLink: false }));
  }

  async remove(path: string): Promise<void> {
    const entries = await this.entries(path, { isDeep: true });
    await this.removeObjects([
      ...entries.map(({ name }) => `${path}/${name}`),
      ...(parseS3Url(path).Key === "" ? [] : [path]),
    ]);
  }

  /** Uses one request per object, because S3-compatible servers disagree on the checksum that batch deletion needs. */
  async removeObjects(paths: readonly string[]): Promise<void> {
    await mapBounded(paths, S3_REQUESTS_MAX, (path) =>
      this.connection.request({ path, isWrite: true, send: (s3, object) => s3.deleteObject(object) }),
    );
  }
}

import { isHttpUrl, isS3Url } from "@volley/engine/lib/locations.js";
import type { S3Options, S3Settings } from "@volley/engine/wire/s3-settings.js";
import { httpStore } from "./http-store.js";
import { localStore } from "./local-store.js";
import type { FileReader, ObjectStore } from "./object-store.js";
import { S3Connection } from "./s3/connection.js";
import { S3Store } from "./s3/s3-store.js";
import { s3SettingsResolver } from "./s3/sdk.js";

/** The options of a context that say how to reach the object stores. They are plain data. */
export interface StoreOptions {
  readonly s3?: S3Options | undefined;
}

/** Chooses the storage for a path by its scheme. The driver and each executor have one instance. */
export class Stores {
  readonly s3: S3Store;

  /** `s3Settings` is called when S3 is first used, and again when the credentials are about to expire. */
  constructor(s3Settings: () => Promise<S3Settings>) {
    this.s3 = new S3Store(new S3Connection(s3Settings));
  }

  /** Creates stores that find their credentials on this machine. */
  static onDriver({ s3 }: StoreOptions): Stores {
    return new Stores(s3SettingsResolver(s3));
  }

  readerOf(path: string): FileReader {
    return isHttpUrl(path) ? httpStore : this.storeOf(path);
  }

  /** `path` must not be an HTTP URL, which is read-only. */
  storeOf(path: string): ObjectStore {
    return isS3Url(path) ? this.s3 : localStore;
  }

  close(): void {
    this.s3.connection.close();
  }
}

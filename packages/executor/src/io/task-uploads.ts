/** Uploads the parts of one task's output files to S3, on the main thread. */

import { readFile, rm } from "node:fs/promises";
import { outputError } from "@volley/storage/file-errors.js";
import type { S3Store } from "@volley/storage/s3/s3-store.js";
import { abortUpload, type OpenUpload, recordUpload, startUpload, uploadPart } from "@volley/storage/s3/uploads.js";
import type { SlotRequest } from "../shared/slot-messages.js";

type PartRequest = SlotRequest & { op: "uploadPart" };

export class TaskUploads {
  readonly #store: S3Store;
  /** The unfinished uploads, by the attempt's name for the file. */
  readonly #open = new Map<string, OpenUpload & { parts: string[]; bytes: number }>();
  #uploading: Promise<void> = Promise.resolve();

  constructor(store: S3Store) {
    this.#store = store;
  }

  /**
   * Uploads one part at a time, while the task writes the next. Resolves when the previous part is stored or, for the
   * last part of a file, when the whole upload is recorded.
   */
  add(request: PartRequest): Promise<void> {
    const previous = this.#uploading;
    this.#uploading = previous.then(() => this.#upload(request));
    // The next request reports a failure.
    this.#uploading.catch(() => {});
    return request.isLast ? this.#uploading : previous;
  }

  /** Aborts the unfinished uploads. Failures are ignored, because the driver also aborts every upload that is left. */
  async abort(): Promise<void> {
    await Promise.allSettled([this.#uploading]);
    await Promise.allSettled(Array.from(this.#open.values(), (upload) => abortUpload(this.#store, upload)));
  }

  async #upload({ directory, file, name, partPath, isLast }: PartRequest): Promise<void> {
    const upload = this.#open.get(file) ?? {
      ...(await startUpload(this.#store, directory, name)),
      parts: [],
      bytes: 0,
    };
    this.#open.set(file, upload);
    const bytes = await takeFile(partPath);
    upload.parts.push(await uploadPart(this.#store, upload, upload.parts.length + 1, bytes));
    upload.bytes += bytes.length;
    if (!isLast) return;
    await recordUpload(this.#store, directory, file, upload);
    this.#open.delete(file);
  }
}

async function takeFile(path: string): Promise<Uint8Array> {
  try {
    const bytes = await readFile(path);
    await rm(path);
    return bytes;
  } catch (cause) {
    throw outputError(path, cause);
  }
}

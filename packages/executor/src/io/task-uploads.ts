/** Uploads the parts of one task's output files to a cloud store, on the main thread. */

import { readFile, rm } from "node:fs/promises";
import type { OpenUpload } from "@volley/storage/cloud/cloud-client.js";
import type { CloudStore } from "@volley/storage/cloud/cloud-store.js";
import { abortUpload, recordUpload, removeIfEnded, startUpload } from "@volley/storage/cloud/uploads.js";
import { outputError } from "@volley/storage/file-errors.js";
import type { SlotRequest } from "../shared/slot-messages.js";

type PartRequest = SlotRequest & { op: "uploadPart" };

export class TaskUploads {
  readonly #store: CloudStore;
  /** The unfinished uploads, by the attempt's name for the file. */
  readonly #open = new Map<string, OpenUpload & { parts: string[]; bytes: number }>();
  #directory: string | undefined;
  #uploading: Promise<void> = Promise.resolve();

  constructor(store: CloudStore) {
    this.#store = store;
  }

  /**
   * Uploads one part at a time, while the task writes the next. Resolves when the previous part is stored or, for the
   * last part of a file, when the whole upload is recorded.
   */
  add(request: PartRequest): Promise<void> {
    this.#directory = request.directory;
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
    if (this.#open.size > 0) await Promise.allSettled([removeIfEnded(this.#store, this.#directory!)]);
  }

  async #upload({ directory, file, name, partPath, isLast }: PartRequest): Promise<void> {
    const upload = this.#open.get(file) ?? {
      ...(await startUpload(this.#store, directory, name)),
      parts: [],
      bytes: 0,
    };
    this.#open.set(file, upload);
    const bytes = await takeFile(partPath);
    upload.parts.push(
      await this.#store.clientOf(directory).uploadPart(upload, directory, upload.parts.length + 1, bytes),
    );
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

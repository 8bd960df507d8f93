/** Serves the file access that slots cannot do themselves: remote files, decompression, objects and uploads. */

import { isRemote } from "@volley/engine/lib/files/locations.js";
import { type DirectoryHandle, objectPath } from "@volley/engine/runtime/files/stored-files.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import type { SettingsSource } from "@volley/engine/wire/store-settings.js";
import { Stores } from "@volley/storage/stores.js";
import type { ChunkSource } from "../io/chunk-source.js";
import { seesInput } from "../io/driver-files.js";
import { InflatedFile } from "../io/inflate-file.js";
import { StoredFile } from "../io/stored-file.js";
import { TaskUploads } from "../io/task-uploads.js";
import type { DriverStore } from "../net/driver-store.js";
import type { SlotRequest } from "../shared/slot-messages.js";

export class SlotFiles {
  readonly #stores: Stores;
  /** The uploads of each slot's running task. */
  readonly #uploads = new Map<number, TaskUploads>();

  /** Set on a cluster host. */
  readonly driverStore: DriverStore | undefined;

  constructor(storeSettings: SettingsSource, driverStore?: DriverStore) {
    this.driverStore = driverStore;
    this.#stores = new Stores(storeSettings);
  }

  open(split: FileSplit): ChunkSource {
    const stored = { ...split, ...split.copy };
    const onDriver = isRemote(stored.path) || seesInput(stored) ? undefined : this.driverStore;
    const file = new StoredFile(onDriver ?? this.#stores.readerOf(stored.path), stored);
    return split.codec === undefined ? file : new InflatedFile(split.path, split.codec, file);
  }

  readObject(directory: DirectoryHandle, name: string): Promise<Uint8Array | undefined> {
    const path = objectPath(directory, name);
    if (this.driverStore !== undefined && !isRemote(path))
      return this.driverStore.request({ op: "readObject", path, signature: directory.signature });
    return this.#stores.storeOf(path).read(path);
  }

  async writeObject(directory: DirectoryHandle, name: string, bytes: Uint8Array): Promise<undefined> {
    const path = objectPath(directory, name);
    if (this.driverStore !== undefined && !isRemote(path))
      await this.driverStore.request({ op: "writeObject", path, signature: directory.signature }, bytes);
    else await this.#stores.storeOf(path).write(path, bytes);
  }

  async uploadPart(slotId: number, request: SlotRequest & { op: "uploadPart" }): Promise<undefined> {
    const uploads = this.#uploads.get(slotId) ?? new TaskUploads(this.#stores.cloud);
    this.#uploads.set(slotId, uploads);
    await uploads.add(request);
  }

  /** Aborts the uploads that the slot's finished task left open. */
  release(slotId: number): void {
    void this.#uploads.get(slotId)?.abort();
    this.#uploads.delete(slotId);
  }

  close(): void {
    this.#stores.close();
  }
}

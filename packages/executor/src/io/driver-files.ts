/**
 * A local path means the driver's file. An executor on a cluster host opens such a file itself only where it provably
 * sees the same one, as on a shared file system. All other access goes through the driver.
 */

import { statSync } from "node:fs";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import { localVersion } from "@volley/storage/local/local-file-store.js";
import { parseVersion } from "@volley/storage/local/versions.js";
import { onSharedMemory } from "../shared/shared-memory.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { OutputDestination } from "./output-file.js";

const RANGE_BYTES = 2 << 20;

/** Whether this host has the listed file, with the same size and modification time. */
export function seesInput({ path, version }: FileSplit): boolean {
  try {
    return version !== undefined && localVersion(statSync(systemPath(path))) === parseVersion(version).listed;
  } catch {
    return false;
  }
}

/** Writes a task's output file on the driver's disk, one range at a time. */
export class DriverDestination implements OutputDestination {
  readonly #channel: SlotChannel;
  readonly #path: string;
  /** Grows with the file, because a partitioned save keeps many small files open. */
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #start = 0;

  constructor(channel: SlotChannel, path: string) {
    this.#channel = channel;
    this.#path = path;
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.byteLength; at += RANGE_BYTES) {
      // A copy, because the caller reuses its buffer.
      const piece = new Uint8Array(bytes.subarray(at, at + RANGE_BYTES));
      this.#pending.push(piece);
      this.#pendingBytes += piece.byteLength;
      if (this.#pendingBytes >= RANGE_BYTES) this.#send(false);
    }
  }

  close(): void {
    this.#send(true);
  }

  abort(): void {
    this.#channel.ask({ op: "driverFile", request: { op: "discard", path: this.#path } });
  }

  #send(isLast: boolean): void {
    const request = { op: "write", path: this.#path, start: this.#start, isLast } as const;
    this.#channel.ask({ op: "driverFile", request, bytes: onSharedMemory(Buffer.concat(this.#pending)) });
    this.#start += this.#pendingBytes;
    this.#pending = [];
    this.#pendingBytes = 0;
  }
}

/** Accesses the driver's local files over the network. See `io/driver-files.ts` for when that is needed. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import type { FileRequest } from "@volley/engine/wire/cluster.js";
import type { FileReader, StreamRequest } from "@volley/storage/object-store.js";
import { readAhead } from "@volley/storage/read-ahead.js";
import type { DriverClient } from "./driver-client.js";

export class DriverStore implements FileReader {
  readonly #driver: DriverClient;
  readonly #root: string;

  /** `root` is the directory of the files that were copied from the driver. */
  constructor(driver: DriverClient, root: string) {
    this.#driver = driver;
    this.#root = root;
  }

  async readRange({ path, signature, version }: InputFile, start: number, length: number): Promise<Uint8Array> {
    return (await this.request({ op: "read", path, signature, version, start, length })) as Uint8Array;
  }

  stream(request: StreamRequest): AsyncGenerator<Uint8Array> {
    return readAhead(this, request);
  }

  async request(request: FileRequest, bytes?: Uint8Array): Promise<Uint8Array | undefined> {
    // The path of an input or output that was also passed to `addFile` has been translated to that of the copy.
    const path = request.path.startsWith(this.#root) ? request.path.slice(this.#root.length) : request.path;
    try {
      return await this.#driver.file({ ...request, path }, bytes);
    } catch (cause) {
      // The save that owned the file has ended, or will remove the file with its directory.
      if (request.op === "discard") return undefined;
      // The scheduler would interpret FETCH_FAILED as a lost map output.
      if (!VolleyError.is(cause, "FETCH_FAILED")) throw cause;
      const code = request.op.startsWith("read") ? "FILE_UNREADABLE" : "OUTPUT_FAILED";
      throw new VolleyError(code, `cannot access ${path} through the driver: ${cause.message}`, { cause });
    }
  }
}

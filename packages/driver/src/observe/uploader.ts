/** Keeps objects in a store up to date in the background, for event logs and reports. */

import { spawnSync } from "node:child_process";
import { serialize } from "node:v8";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { StoreOptions } from "@volley/engine/wire/store-settings.js";
import { Stores } from "@volley/storage/stores.js";

/** A killed driver loses the events of about this much time. */
const INTERVAL_MS = 2_000;
/** Beyond this many objects the oldest is dropped, so that an outage of the store cannot exhaust memory. */
const PENDING_MAX = 64;
const EXIT_TIMEOUT_MS = 30_000;

/** Returns the object's contents when it is uploaded, or undefined to delete it. */
type Render = () => Uint8Array | undefined;

/** The standard input of `upload-main.ts`. */
export interface UploadRequest {
  readonly options: StoreOptions;
  readonly objects: readonly (readonly [url: string, contents: Uint8Array | undefined])[];
}

export class Uploader {
  readonly #options: StoreOptions;
  readonly #program: string;
  readonly #stores: Stores;
  readonly #warn: (message: string) => void;
  /** By URL. An entry stays until its upload has succeeded. */
  readonly #pending = new Map<string, { readonly render: Render }>();
  #running: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;
  #hasWarned = false;

  /** `program` is the path of the built `upload-main.ts`. */
  constructor(options: StoreOptions, program: string, warn: (message: string) => void) {
    this.#options = options;
    this.#program = program;
    this.#stores = Stores.onDriver(options);
    this.#warn = warn;
  }

  /** Writes the first version of an object. Rejects with INVALID_OPTION, which names `option`, if that fails. */
  async create(option: string, url: string, contents: Uint8Array): Promise<void> {
    try {
      await this.#stores.storeOf(url).write(url, contents);
    } catch (cause) {
      this.#stores.close();
      throw new VolleyError("INVALID_OPTION", `${option}: ${(cause as Error).message}`, { cause });
    }
  }

  /** Schedules an upload, which takes the place of any earlier one of this object. Never blocks. */
  update(url: string, render: Render): void {
    if (this.#pending.size === 0) process.off("exit", this.flushSync).on("exit", this.flushSync);
    this.#pending.set(url, { render });
    if (this.#pending.size > PENDING_MAX) {
      const [oldest] = this.#pending.keys();
      this.#pending.delete(oldest!);
      this.#warnOnce(`${oldest} was dropped, because the store does not keep up`);
    }
    this.#schedule();
  }

  /** Uploads what is pending, and warns about what cannot be. */
  async close(): Promise<void> {
    await this.#running;
    clearTimeout(this.#timer);
    this.#hasWarned = false;
    await this.#upload();
    this.#pending.clear();
    process.off("exit", this.flushSync);
    this.#stores.close();
  }

  /** Uploads what is pending while the process exits, as after a failed job. Only another process can still do IO. */
  readonly flushSync = (): void => {
    if (this.#pending.size === 0) return;
    const objects = Array.from(this.#pending, ([url, { render }]) => [url, render()] as const);
    this.#pending.clear();
    const input = serialize({ options: this.#options, objects } satisfies UploadRequest);
    const { status, stderr } = spawnSync(process.execPath, [this.#program], { input, timeout: EXIT_TIMEOUT_MS });
    if (status !== 0) this.#warn(`cannot write ${objects[0]![0]}: ${String(stderr).trim() || "the upload timed out"}`);
  };

  #schedule(): void {
    if (this.#timer !== undefined || this.#pending.size === 0) return;
    this.#timer = setTimeout(async () => {
      this.#running = this.#upload();
      await this.#running;
      this.#timer = undefined;
      this.#schedule();
    }, INTERVAL_MS).unref();
  }

  async #upload(): Promise<void> {
    for (const [url, entry] of [...this.#pending]) {
      try {
        await putObject(this.#stores, url, entry.render());
        if (this.#pending.get(url) === entry) this.#pending.delete(url);
      } catch (error) {
        return this.#warnOnce((error as Error).message);
      }
    }
  }

  #warnOnce(message: string): void {
    if (!this.#hasWarned) this.#warn(message);
    this.#hasWarned = true;
  }
}

/** Writes an object, or deletes it if there are no contents. */
export function putObject(stores: Stores, url: string, contents: Uint8Array | undefined): Promise<void> {
  const store = stores.storeOf(url);
  return contents === undefined ? store.remove(url) : store.write(url, contents);
}

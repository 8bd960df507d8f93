/** What RDDs and libraries do with files on the driver: reading formats, saving, `durable` and `memoize`. */

import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Formats } from "@volley/engine/rdd/file-formats.js";
import type { DurableRequest, FileServices, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import type { SaveResult } from "@volley/engine/rdd/save-result.js";
import type { Memo } from "@volley/engine/runtime/calls/call-host.js";
import { withStorageSignal } from "@volley/storage/cloud/outage.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { fingerprintsOfRevision, RESULTS_DIRECTORY } from "@volley/storage/memo-file.js";
import { type DurableParts, makeDurable } from "../durable/durable.js";
import { asCancellation } from "../errors/job-errors.js";
import { CodeFingerprint } from "../fingerprint/code-fingerprint.js";
import type { LazyModules } from "../job/actions.js";
import { currentEnvironment } from "../job/job-environment.js";

interface FileParts extends DurableParts {
  readonly modules: LazyModules;
}

export class Files implements FileServices {
  readonly fileSystem: DriverFileSystem;
  readonly #parts: FileParts;

  constructor(parts: FileParts) {
    this.#parts = parts;
    this.fileSystem = parts.fileSystem;
  }

  formats(): Formats {
    return this.#parts.modules.formats();
  }

  saveOutput(request: SaveRequest): Promise<SaveResult> {
    return this.#parts.actions.saveOutput(request);
  }

  async durable(request: DurableRequest): Promise<RddNode> {
    const { driver } = this.#parts;
    driver.assertRunning();
    const signal = request.options?.signal;
    try {
      return await withStorageSignal(signal, () => makeDurable(this.#parts, request));
    } catch (error) {
      const isCancelled = signal?.aborted === true || driver.isStopped;
      throw withCallSite(isCancelled ? asCancellation(error, request.site) : error, request.site);
    }
  }

  async openMemo(
    { path, revision }: Parameters<FileServices["openMemo"]>[0],
    f: unknown,
    site: CallSite,
  ): Promise<Memo> {
    const { driver } = this.#parts;
    driver.assertRunning();
    const sources =
      revision === undefined ? [await this.#fingerprintOf(f, site)] : fingerprintsOfRevision(String(revision));
    const directory = this.fileSystem.directory(path);
    // Executors get no access to the lock, or to other files that the user keeps in the directory.
    const { handle } = this.fileSystem.directory(`${directory.path}/${RESULTS_DIRECTORY}`);
    const opened = await driver.memos.open(directory, { sources, site, hasRevision: revision !== undefined });
    return { ...opened, directory: handle, source: sources[0]! };
  }

  async #fingerprintOf(f: unknown, site: CallSite): Promise<string> {
    const { driver, closures } = this.#parts;
    const fingerprint = new CodeFingerprint(
      this.#parts,
      currentEnvironment(driver.config, closures.setups.ids).variables,
    );
    fingerprint.add("function", String(site), fingerprint.hashOfValue(f, site));
    return (await fingerprint.finish()).hash.slice(0, 8);
  }
}

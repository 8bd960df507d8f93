/** The driver's implementation of `FileSystem`, which every reader, writer and checkpoint goes through. */

import { tmpdir } from "node:os";
import type { ListOptions } from "@volley/engine/compiler/prepare-tools.js";
import { isCloudUrl, isRemote } from "@volley/engine/lib/files/locations.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { InputListing } from "@volley/engine/lineage/input-listings.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type {
  AwsRequest,
  FileSystem,
  ListFilesOptions,
  StorageDirectory,
  TableFile,
  VendedAccess,
} from "@volley/engine/rdd/file-system.js";
import type { SaveMode, TableLog } from "@volley/engine/rdd/rdd-context.js";
import { type InputFile, lengthInFile, objectPath } from "@volley/engine/runtime/files/stored-files.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import type { StoreId } from "@volley/engine/wire/store-settings.js";
import { isUnder, requireUnderRoots } from "./allowed-roots.js";
import { parseCloudUrl } from "./cloud/cloud-url.js";
import { signAwsRequest } from "./cloud/s3-settings.js";
import { openOutput } from "./commit/open-output.js";
import type { Output } from "./commit/output.js";
import { recoverInput } from "./commit/recover-input.js";
import { listTableFiles, removeTableFiles } from "./commit/table-files.js";
import { TableFilesJob } from "./commit/table-files-job.js";
import type { WaitTools } from "./commit/wait.js";
import { CloudListing } from "./listing/cloud-listing.js";
import { absolutePath, startsWithTilde, TILDE_HINT } from "./listing/input-paths.js";
import { describeFiles, findFiles, listFiles } from "./listing/list-files.js";
import { applicationDirectoryName, createApplicationDirectory } from "./local/application-directory.js";
import { localFileStore } from "./local/local-file-store.js";
import { prefixVersion } from "./local/versions.js";
import { join } from "./paths.js";
import type { Stores } from "./stores.js";

/** Each attempt to list can repair one directory. */
const RECOVERIES_MAX = 16;

/** An input file can be read. The objects in a storage directory can be read and written. */
export type PathKind = "input" | "directory";

/** Permits executors on other hosts to access the paths that jobs use through the driver. */
export interface FileGrants {
  /** Returns the signature that an executor must present to access the path. */
  sign(kind: PathKind, path: string, version?: string): string;
  /** Lets executors have the credentials for a cloud store, because the program has used a URL in it. */
  allowStore(store: StoreId): void;
  isStoreAllowed(store: StoreId): boolean;
  /** Returns a function that withdraws the permission. */
  allowOutput(directory: string): () => void;
}

export class DriverFileSystem implements FileSystem {
  readonly #stores: Stores;
  readonly #grants: FileGrants | undefined;
  readonly #waits: Omit<WaitTools, "checkCancelled">;
  readonly #downloads: (() => string) | undefined;
  readonly #warnedPatterns = new Set<string>();
  readonly #warnOnce = (pattern: string, message: string, code: WarningCode): void => {
    if (!this.#warnedPatterns.has(`${code} ${pattern}`)) this.#waits.warn?.(code, message);
    this.#warnedPatterns.add(`${code} ${pattern}`);
  };

  /** `localDirectory` returns a directory that is removed with the context. */
  constructor(
    stores: Stores,
    grants?: FileGrants,
    waits: Omit<WaitTools, "checkCancelled"> = {},
    localDirectory?: () => string,
  ) {
    this.#downloads = localDirectory;
    this.#waits = waits;
    this.#grants = grants;
    this.#stores = stores;
  }

  async listFiles(paths: string | URL | readonly (string | URL)[], options: ListFilesOptions = {}) {
    const { subdirectories = "partitions", raw, includeHidden, isUnchecked, isStream, onSkipped } = options;
    const files = await this.#list((cloud) =>
      findFiles(
        [paths].flat().map(pathText),
        {
          subdirectories,
          raw,
          includeHidden,
          isUnchecked,
          isStream,
          onSkipped,
          warn: this.#warnOnce,
          downloads: this.#downloads,
        },
        localFileStore,
        cloud,
      ),
    );
    return files.map((file) => this.#signed("input", file));
  }

  describeFiles(
    paths: readonly string[],
    roots: readonly string[],
    sizes?: readonly (number | undefined)[],
  ): Promise<InputFile[]> {
    return this.withVendedAccess([]).describeFiles(paths, roots, sizes);
  }

  withVendedAccess(access: readonly VendedAccess[]): Pick<FileSystem, "describeFiles"> {
    const vended = access
      .map((each) => ({ root: absolutePath(each.directory), id: this.#stores.vended?.add(each) }))
      .filter(({ id }) => id !== undefined)
      .sort((a, b) => b.root.length - a.root.length);
    return {
      describeFiles: async (paths, roots, sizes = []) => {
        const allowed = await requireUnderRoots(paths, [...new Set([...roots, ...vended.map(({ root }) => root)])]);
        const ids = allowed.map((path) => vended.find(({ root }) => isUnder(path, root))?.id);
        const files = new Array<InputFile>(allowed.length);
        for (const credentialsId of new Set(ids)) {
          const indexes = ids.flatMap((id, index) => (id === credentialsId ? index : []));
          const described = await describeFiles(
            indexes.map((index) => allowed[index]!),
            indexes.map((index) => sizes[index]),
            localFileStore,
            new CloudListing(this.#stores.cloud.withCredentials(credentialsId)),
          );
          for (const [at, file] of described.entries())
            files[indexes[at]!] = this.#signed(
              "input",
              credentialsId === undefined ? file : { ...file, credentialsId },
            );
        }
        return files;
      },
    };
  }

  prefixOf(file: InputFile, size: number, hash: string): InputFile {
    return this.#signed("input", { ...file, size, version: prefixVersion(file.version, size, hash) });
  }

  async signAwsRequest(request: AwsRequest): Promise<Record<string, string>> {
    return signAwsRequest(await this.#stores.settings({ service: "s3" }), request);
  }

  /** Lists one of the paths of a listing again, as it is now. */
  listAgain(path: string, { subdirectories, includeHidden }: InputListing): Promise<InputFile[]> {
    const options = { subdirectories, includeHidden, raw: true, isUnchecked: true, downloads: this.#downloads };
    return findFiles([path], options, localFileStore, new CloudListing(this.#stores.cloud));
  }

  /** Lists files for the core's own sources, and returns their splits grouped by partition. */
  async listSplits(paths: readonly string[], options: ListOptions): Promise<readonly (readonly FileSplit[])[]> {
    const partitions = await this.#list((cloud) =>
      listFiles(paths, { ...options, warn: this.#warnOnce, downloads: this.#downloads }, localFileStore, cloud),
    );
    return partitions.map((splits) => splits.map((split) => this.#signed("input", split)));
  }

  async readRange(file: InputFile, start: number, length: number): Promise<Uint8Array> {
    const available = lengthInFile(file, start, length);
    const stored = { ...file, ...file.copy };
    return available === 0 ? new Uint8Array(0) : this.#stores.readerOf(stored.path).readRange(stored, start, available);
  }

  directory(location: string | URL): StorageDirectory {
    const path = absolutePath(withoutTilde(pathText(location)));
    const store = this.#stores.storeOf(path);
    const { rename, lock } = store;
    const handle = this.#signed("directory", { path });
    const pathOf = (name: string | undefined) => (name === undefined ? path : objectPath(handle, name));
    return {
      path,
      handle,
      read: async (name) => store.read(objectPath(handle, name)),
      write: async (name, bytes) => store.write(objectPath(handle, name), bytes),
      create: async (name, bytes) => store.create(objectPath(handle, name), bytes),
      list: async (subdirectory) => store.list(pathOf(subdirectory)),
      remove: async (name) => store.remove(pathOf(name)),
      rename: rename && (async (from, to) => rename(objectPath(handle, from), objectPath(handle, to))),
      lock: lock && (() => lock(path)),
    };
  }

  /** `checkCancelled` is called while the save waits for another save to the same target. */
  openOutput(path: string, mode: SaveMode = "errorIfExists", checkCancelled: () => void, singleFile = false): Output {
    if (isCloudUrl(path)) this.#grants?.allowStore(parseCloudUrl(path));
    return openOutput(withoutTilde(path), mode, {
      ...this.#waits,
      cloud: this.#stores.cloud,
      checkCancelled,
      singleFile,
    });
  }

  /** Returns the output of a save to a table whose log makes files visible. */
  openTableOutput(path: string, log: TableLog): Output {
    return new TableFilesJob(this.directory(path).path, log, this.#stores);
  }

  listTableFiles({ path }: StorageDirectory): Promise<TableFile[]> {
    return listTableFiles(this.#stores.storeOf(path), path);
  }

  listAfter({ path }: StorageDirectory, after: string): Promise<string[]> {
    return this.#stores.storeOf(path).list(path, after);
  }

  removeTableFiles(
    { path }: StorageDirectory,
    names: readonly string[],
    nameToVersion?: ReadonlyMap<string, string | undefined>,
  ): Promise<void> {
    return removeTableFiles(this.#stores.storeOf(path), path, names, nameToVersion);
  }

  #signed<T extends Pick<InputFile, "path" | "version" | "credentialsId" | "copy">>(kind: PathKind, target: T): T {
    if (target.copy !== undefined) return { ...target, copy: this.#signed(kind, target.copy) };
    if (isCloudUrl(target.path))
      this.#grants?.allowStore({ ...parseCloudUrl(target.path), credentialsId: target.credentialsId });
    if (this.#grants === undefined || isRemote(target.path)) return target;
    return { ...target, signature: this.#grants.sign(kind, target.path, target.version) };
  }

  async #list<T>(list: (cloud: CloudListing) => Promise<T>): Promise<T> {
    for (let recoveries = 0; ; recoveries++) {
      try {
        return await list(new CloudListing(this.#stores.cloud));
      } catch (error) {
        // A reader may lack the permission to repair the directory. The listing's own error is then the one to report.
        if (
          recoveries === RECOVERIES_MAX ||
          !(await recoverInput(error, this.#stores.cloud, this.#waits.warn).catch(() => false))
        )
          throw error;
      }
    }
  }

  temporaryDirectory(): StorageDirectory {
    const path = join(tmpdir(), applicationDirectoryName());
    createApplicationDirectory(path);
    return this.directory(path);
  }
}

/** A directory named `~` would hide the output, and invite the command `rm -r ~`. */
function withoutTilde(path: string): string {
  if (startsWithTilde(path)) throwInvalid(`cannot use the path ${path}, because ${TILDE_HINT}`);
  return path;
}

function pathText(path: string | URL): string {
  const text: unknown = path instanceof URL ? path.href : path;
  if (typeof text !== "string" || text === "") throwInvalid("a path must be a non-empty string or a URL");
  return text;
}

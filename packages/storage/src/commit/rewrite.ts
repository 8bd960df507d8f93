/**
 * An overwrite of files that the job itself has read. Its rows lack whatever another writer has committed since the input
 * was listed, so the input is listed again at the commit, when no other save can change the target.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import type { InputListing } from "@volley/engine/lineage/input-listings.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import { isUnder, resolveLinks } from "../allowed-roots.js";
import { absolutePath, joinPath } from "../listing/input-paths.js";
import { partitionOf } from "../listing/partition-directories.js";
import { tableRoot } from "../listing/table-logs.js";
import { basename, dirname } from "../paths.js";
import type { PartFile } from "./output.js";

export type ListAgain = (path: string, listing: InputListing) => Promise<InputFile[]>;

const NAMED_MAX = 5;

/**
 * What earlier saves of a listing's own rows have done, by real path: the size of a file that they wrote, or undefined for
 * one that they removed. A cached RDD can therefore be saved over its input more than once.
 */
const listingToOwnChanges = new WeakMap<InputListing, Map<string, number | undefined>>();

export class Rewrite {
  readonly #path: string;
  readonly #listings: readonly InputListing[];
  readonly #listAgain: ListAgain;
  readonly #directoryToReal = new Map<string, string>();
  /** The listings that include the target, with the real paths of their files that are replaced. */
  readonly #listingToReplaced = new Map<InputListing, string[]>();
  readonly #keptPartitions = new Set<string>();
  #target = "";

  constructor(path: string, listings: readonly InputListing[], listAgain: ListAgain) {
    this.#path = absolutePath(path);
    this.#listings = listings;
    this.#listAgain = listAgain;
  }

  /** Implements `CheckReplaced`. Rejects with TABLE_CONFLICT if the files to replace are not those that were listed. */
  async check(isReplaced: (name: string) => boolean): Promise<void> {
    this.#target = await resolveLinks(await this.#realPath(this.#path));
    for (const listing of this.#listings) {
      const listed = await this.#byName(listing.files);
      const current = await this.#currentFiles(listing, listed.size > 0);
      if (current === undefined) continue;
      const own = listingToOwnChanges.get(listing);
      for (const name of new Set([...current.keys(), ...listed.keys()])) {
        const before = listed.get(name);
        const now = current.get(name);
        const path = joinPath(this.#target, name);
        if (!isReplaced(name)) {
          const partition = partitionOf(name);
          const wasRead = before !== undefined && listing.scanned?.has(before.path) !== false;
          if (wasRead && partition !== undefined) this.#keptPartitions.add(partition);
        } else if (own?.has(path) === true ? own.get(path) !== now?.size : hasChanged(before, now)) {
          throw this.#conflict(name, now === undefined ? "removed" : before === undefined ? "added" : "changed");
        }
      }
      const replaced = [...current.keys()].filter(isReplaced).map((name) => joinPath(this.#target, name));
      this.#listingToReplaced.set(listing, replaced);
    }
  }

  /** Returns the listings in which `check` has found files to replace. */
  replacedListings(): InputListing[] {
    return [...this.#listingToReplaced].flatMap(([listing, replaced]) => (replaced.length > 0 ? listing : []));
  }

  /** Records the commit of the files. */
  committed(files: readonly PartFile[]): void {
    for (const [listing, replaced] of this.#listingToReplaced) {
      const own = listingToOwnChanges.get(listing) ?? new Map<string, number | undefined>();
      for (const path of replaced) own.set(path, undefined);
      const isSingleFile = replaced.includes(this.#target);
      for (const { name, bytes } of files) own.set(isSingleFile ? this.#target : joinPath(this.#target, name), bytes);
      listingToOwnChanges.set(listing, own);
    }
  }

  /** Returns the warning of an "overwritePartitions" whose result may not be what its user expects. */
  partitionsWarning(files: readonly PartFile[]): string | undefined {
    const kept = [...this.#keptPartitions].sort();
    const more = kept.length > NAMED_MAX ? ` and ${kept.length - NAMED_MAX} more` : "";
    const nothing = `overwritePartitions replaced no partition of ${this.#path}, because there were no rows to save`;
    if (kept.length === 0) return files.length === 0 ? nothing : undefined;
    return (
      `${files.length === 0 ? `${nothing}. It` : "overwritePartitions"} kept the old rows of ` +
      `${kept.slice(0, NAMED_MAX).join(", ")}${more} in ${this.#path}. The job read these partitions, but saved no rows to ` +
      'them. If it was meant to empty them, delete their directories, or save the whole table with the mode "overwrite"'
    );
  }

  /** Returns the files in the target that the listing would have now, or undefined if it does not concern the target. */
  async #currentFiles(listing: InputListing, hasFilesInTarget: boolean): Promise<Map<string, InputFile> | undefined> {
    const paths: string[] = [];
    for (const path of listing.paths) {
      const real = await resolveLinks(absolutePath(path));
      // The other partitions of the table do not matter, and other saves may be changing them.
      if (isUnder(this.#target, real) && isUnder(real, tableRoot(this.#target))) paths.push(this.#path);
      else if (hasFilesInTarget || isUnder(real, this.#target)) paths.push(path);
    }
    if (paths.length === 0) return undefined;
    const files: InputFile[][] = [];
    for (const path of paths) {
      try {
        files.push(await this.#listAgain(path, listing));
      } catch (error) {
        // The caller reports the files that are gone.
        if (!VolleyError.is(error, "FILE_NOT_FOUND")) throw error;
      }
    }
    return this.#byName(files.flat());
  }

  /** Returns the files that are in the target, by their paths in it. */
  async #byName<File extends { readonly path: string }>(files: readonly File[]): Promise<Map<string, File>> {
    const nameToFile = new Map<string, File>();
    for (const file of files) {
      const path = await this.#realPath(file.path);
      if (isUnder(path, this.#target)) nameToFile.set(path.slice(this.#target.length + 1), file);
    }
    return nameToFile;
  }

  /** The input and the target may reach the same directory through different symbolic links. */
  async #realPath(path: string): Promise<string> {
    if (isRemote(path)) return path;
    const directory = dirname(path);
    if (!this.#directoryToReal.has(directory)) this.#directoryToReal.set(directory, await resolveLinks(directory));
    return joinPath(this.#directoryToReal.get(directory)!, basename(path));
  }

  #conflict(name: string, change: string): VolleyError {
    return new VolleyError(
      "TABLE_CONFLICT",
      `cannot overwrite ${this.#path}: ${name || "it"} was ${change} after this job had listed its input there, and the save would ` +
        "undo that. Nothing was written. Read the table again, with a new RDD or an uncached DataFrame, and repeat the save",
      { details: { path: this.#path } },
    );
  }
}

/** Readers may leave an empty file out of their listing, and it has no rows to lose. */
function hasChanged(before: InputListing["files"][number] | undefined, now: InputFile | undefined): boolean {
  if (before === undefined) return now !== undefined && now.size > 0;
  return now === undefined || now.version !== before.version;
}

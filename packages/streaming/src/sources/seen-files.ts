/**
 * Knows which bytes a `fileSource` has read, and tells from a listing which are unread. A file continues one that was read
 * if it begins with all of its bytes, and has its path, its inode or a rotated form of its name, or is the compressed
 * form of a log that has been replaced.
 *
 * What a poll finds out is logged only with the next batch. So a query that restarts must be able to find it out again.
 *
 * @see Spark's FileStreamSource.SeenFilesMap
 */

import type { InputFile } from "volley/extend";
import type { Warn } from "volley/internal";
import {
  identify,
  identifyAll,
  isSameFile,
  isSampled,
  isUntouched,
  type ReadFile,
  type Rest,
} from "./file-identity.js";
import { type FileSettings, listOutside, readsLines, refuseLinesOutside } from "./file-listing.js";
import type { FileEntry } from "./file-log.js";
import { findRest, hasGrown, readStart } from "./grown-files.js";
import { byAge, findMoved, isInPlace, type Move, needsNewListing } from "./moved-files.js";
import { formerNames, originalNames, withoutCompression } from "./rotated-names.js";
import type { ReaderContext } from "./source.js";

interface UnreadFile extends Pick<ReadFile, "continues"> {
  readonly file: InputFile;
}

/** A listed file whose bytes are read in the file `original`. It has no `record` while it is still being written. */
interface Copy {
  readonly original: string;
  readonly record?: ReadFile;
}

interface NextBatch {
  /** Oldest first. */
  readonly files: readonly InputFile[];
  /** For `FileEntry.files`. */
  readonly identified: readonly ReadFile[];
  readonly hasMore: boolean;
}

type Listing = ReadonlyMap<string, InputFile>;

export class SeenFiles {
  readonly #query: ReaderContext;
  readonly #settings: FileSettings;
  /** The warnings of `#query` wait here until the listing has proved reliable. */
  readonly #warnings: Parameters<Warn>[] = [];
  readonly #warn: Warn;
  #pathToRead = new Map<string, ReadFile>();
  /** The changes of `#pathToRead` by rotations that no entry of the log has. */
  #renamed: ReadFile[] = [];
  /** The files that others have replaced since the last listing, which may have missed their new names. */
  #replaced: ReadFile[] = [];
  /** The files that were not found outside the source's pattern either. */
  readonly #deleted = new WeakSet<ReadFile>();
  /** The files that rotations have moved out of the source's pattern. */
  #outside: readonly InputFile[] = [];
  /** The `inodeStamp` of each file that the last poll left to a later batch. Those need no second comparison. */
  #pathToWaiting = new Map<string, string | undefined>();

  constructor(query: ReaderContext, settings: FileSettings) {
    this.#query = { ...query, warn: (...warning) => void this.#warnings.push(warning) };
    this.#warn = query.warn;
    this.#settings = settings;
  }

  /** For `FileEntry.renamed`. */
  get renamed(): ReadFile[] {
    return [...this.#renamed];
  }

  /** Adds the next entry of the log. */
  add({ files, earlier, renamed = [] }: FileEntry): void {
    const isCompacted = typeof earlier !== "string";
    if (isCompacted) this.#pathToRead = new Map(earlier.map((file) => [file.path, file]));
    // The renames came first, and a compacted entry has their result.
    for (const file of isCompacted ? files : [...renamed, ...files]) {
      const former = this.#pathToRead.get(file.path);
      const isRewritten = file.continues === undefined && file.contents !== former?.contents;
      // The new name of a renamed file is known. A second search for it could take the next log's.
      if (former && !file.isRenamed && (former.inode !== file.inode || isRewritten)) this.#replaced.push(former);
      this.#pathToRead.set(file.path, file);
    }
    this.#renamed = [];
  }

  /** Returns the files that still exist, so that a compacted log is never much larger than the directory's listing. */
  existing(listing: readonly InputFile[]): ReadFile[] {
    return [...listing, ...this.#outside].flatMap(({ path }) => this.#pathToRead.get(path) ?? []);
  }

  /**
   * Returns undefined, and changes nothing, if a rotation may have spoiled the listing. `attempt` counts such listings from 1.
   * `isFresh` is false for a listing that was fixed earlier.
   */
  async nextBatch(files: readonly InputFile[], isFresh: boolean, attempt: number): Promise<NextBatch | undefined> {
    const before = { pathToRead: new Map(this.#pathToRead), renamed: this.renamed, waiting: this.#pathToWaiting };
    const isExamined = (file: InputFile) => {
      const read = before.pathToRead.get(file.path);
      return !(read && isUntouched(file, read)) && before.waiting.get(file.path) !== file.inodeStamp;
    };
    const listing = new Map(files.map((file) => [file.path, file]));
    const { deleted, outside } = await this.#followMoves(listing);
    const batch = await this.#selectUnread(listing);
    const examined = [...files.filter(isExamined), ...batch.files, ...(deleted.length > 0 ? outside : [])];
    const warnings = this.#warnings.splice(0);
    if (await needsNewListing(attempt, deleted, examined)) {
      this.#pathToRead = before.pathToRead;
      this.#renamed = before.renamed;
      this.#pathToWaiting = before.waiting;
      return undefined;
    }
    for (const read of deleted) this.#deleted.add(read);
    if (isFresh) this.#replaced = [];
    for (const warning of warnings) this.#warn(...warning);
    return batch;
  }

  async #selectUnread(listing: Listing): Promise<NextBatch> {
    const unread: UnreadFile[] = [];
    const copies: Copy[] = [];
    const others: InputFile[] = [];
    const restored: ReadFile[] = [];
    // A file that is written in place is empty at first, and reading it then would lose all its lines.
    for (const file of listing.values().filter(({ size }) => size > 0)) {
      const copy = await this.#compareWithOriginals(file, listing);
      if (copy === undefined) others.push(file);
      else copies.push(copy);
    }
    // Only now is it known which logs were rotated.
    for (const file of others) {
      const part = await this.#unreadPart(file, restored);
      if (part !== undefined) unread.push(part);
    }
    this.#warnOfRestored(restored);
    const waiting = unread.sort((a, b) => byAge(a.file, b.file)).splice(this.#settings.maxFiles);
    this.#pathToWaiting = new Map(waiting.map(({ file }) => [file.path, file.inodeStamp]));
    // An original that waits for a later batch may be gone by then.
    for (const { original, record } of copies) if (record && !this.#pathToWaiting.has(original)) this.#note(record);
    const files = unread.map(({ file }) => file);
    const identified = (await identifyAll(files)).map((read, at) => {
      const continues = unread[at]?.continues;
      return continues === undefined ? read : { ...read, continues };
    });
    return { files, identified, hasMore: waiting.length > 0 };
  }

  #note(read: ReadFile): void {
    this.#pathToRead.set(read.path, read);
    this.#renamed.push(read);
  }

  /** Returns the read files that are nowhere to be found, and the files outside the pattern that were searched for them. */
  async #followMoves(listing: Listing): Promise<{ deleted: ReadFile[]; outside: InputFile[] }> {
    const current = [...this.#pathToRead.values()];
    const inodeToPath = new Map(this.#replaced.length > 0 ? current.map(({ inode, path }) => [inode, path]) : []);
    const files = [
      ...this.#replaced.filter(({ inode, path }) => (inodeToPath.get(inode) ?? path) === path),
      ...current,
    ];
    const moves = await findMoved(this.#query, [...listing.values()], files);
    const lost: ReadFile[] = [];
    for (const read of files) {
      if (read.inode === undefined || read.isRenamed || moves.has(read) || this.#deleted.has(read)) continue;
      if (!(await isInPlace(listing.get(read.path), read))) lost.push(read);
    }
    const outside = lost.length > 0 ? await listOutside(this.#query.context, this.#settings) : [];
    const movesOut = await findMoved(this.#query, outside, lost, listing);
    await this.#noteMoves(new Map([...moves, ...movesOut]));
    this.#outside = outside.filter(({ path }) => this.#pathToRead.has(path));
    // A program may write to its renamed log for a while, so every poll looks at these files.
    const watched = new Set<ReadFile>();
    for (const file of this.#outside) {
      const read = this.#pathToRead.get(file.path) as ReadFile;
      if (!(await isInPlace(file, read))) continue;
      watched.add(read);
      const rest = read.unread ?? (await this.#growthOf(file, read));
      if (rest !== undefined && rest.firstByte !== rest.size) refuseLinesOutside(this.#query, this.#settings, file);
    }
    return { deleted: lost.filter((read) => !watched.has(read) && !movesOut.has(read)), outside };
  }

  async #noteMoves(moves: ReadonlyMap<ReadFile, Move>): Promise<void> {
    for (const [read, { file, rest }] of moves) {
      if (this.#pathToRead.get(read.path) !== read) continue;
      // The log that follows a rotation is new, even if it begins alike. An editor, which renames to `a.txt~`, continues its file.
      const isRotated = rest !== undefined || formerNames(file.path).includes(read.path);
      this.#note({ ...(isRotated ? { path: read.path, version: "" } : read), isRenamed: true });
    }
    for (const [read, { file, rest }] of moves)
      this.#note(
        rest === undefined ? { ...read, path: file.path } : { ...(await continued(file, rest)), isCopy: read.isCopy },
      );
  }

  /** Compares a new file with those that it is named after and that still exist, as they do after logrotate's `copy`. */
  async #compareWithOriginals(file: InputFile, listing: Listing): Promise<Copy | undefined> {
    const read = this.#pathToRead.get(file.path);
    if (file.inodeStamp === undefined || this.#pathToWaiting.get(file.path) === file.inodeStamp) return undefined;
    if (read !== undefined && isUntouched(file, read)) return undefined;
    const originals = originalNames(file.path).flatMap((name) => listing.get(name) ?? []);
    if (originals.length === 0 || (await isInPlace(file, read))) return undefined;
    const whole = await readStart(this.#query, file);
    for (const original of originals) {
      if (whole === undefined && original.path === withoutCompression(file.path)) return { original: original.path };
      // The original may have grown since the listing. The copy then has lines that this batch does not read.
      const size = Math.max(original.size, whole?.size ?? 0);
      if ((await findRest(this.#query, { ...original, size }, whole?.contents)) === undefined) continue;
      if (size > original.size) return { original: original.path };
      return { original: original.path, record: { ...(await identify(file)), isCopy: true } };
    }
    for (const original of originals) {
      const { path } = original;
      const known = this.#pathToRead.get(path);
      const rest = known?.isRenamed ? undefined : await findRest(this.#query, file, (known?.unread ?? known)?.contents);
      if (rest === undefined) continue;
      this.#note(await continued(file, rest));
      // The log that follows a rotation is new, even if it begins alike.
      if (known && !isUntouched(original, known)) this.#note({ path, version: "", isRenamed: true });
      break;
    }
    return undefined;
  }

  /** Returns the part of a file that is unread, if any. Adds the file that was read to `restored` if this may be a copy of it. */
  async #unreadPart(file: InputFile, restored: ReadFile[]): Promise<UnreadFile | undefined> {
    const read = this.#pathToRead.get(file.path);
    if (read === undefined) return { file };
    const unreadRest = () => read.unread && this.#readableRest(file, read.unread, readsLines(this.#settings));
    if (isUntouched(file, read)) return unreadRest();
    const current = await identify(file);
    const isSame = isSameFile(current, read);
    if (isSame || (current.contents !== undefined && current.contents === read.contents)) {
      // The next poll need not look at the file again.
      this.#pathToRead.set(file.path, { ...read, ...current, isRenamed: undefined });
      const isReplaced = read.inode === undefined || current.inode !== read.inode;
      if (!isSame && (isReplaced || isSampled(read))) restored.push(read);
      return unreadRest();
    }
    const growth = await this.#growthOf(file, read);
    if (growth !== undefined) {
      const part = this.#readableRest(
        file,
        read.unread ?? growth,
        file.codec === undefined && readsLines(this.#settings),
      );
      // Further growth is still compared with the contents that were read.
      if (part === undefined) this.#pathToRead.set(file.path, { ...read, ...current, contents: read.contents });
      return part;
    }
    if (read.isRenamed) return { file };
    this.#query.warn(
      "STREAM_FILE_CHANGED",
      `reads ${file.path} again from its start, because the file was replaced. The rows that it had before are ` +
        "repeated, unless the sink replaces rows by key. To deliver a correction, write only the corrected rows to a " +
        "file with a new name",
    );
    return { file };
  }

  /** Returns what follows the stored bytes that were read, if the file has grown. */
  async #growthOf(file: InputFile, read: ReadFile): Promise<Rest | undefined> {
    const { contents } = read;
    if (contents === undefined || isUntouched(file, read) || !(await hasGrown(file, contents))) return undefined;
    const hasLines = file.codec === undefined && readsLines(this.#settings);
    return (
      (hasLines && (await findRest(this.#query, file, contents))) || { contents, firstByte: undefined, size: file.size }
    );
  }

  #readableRest(file: InputFile, rest: Rest, hasLines: boolean): UnreadFile | undefined {
    const { grownFiles } = this.#settings;
    if (hasLines && rest.firstByte !== undefined)
      return rest.firstByte === rest.size ? undefined : { file, continues: rest };
    if (grownFiles === undefined) {
      const reason = hasLines
        ? "its last line was unfinished then, or it is UTF-16"
        : "a file of its format cannot be read from the middle";
      this.#query.warn(
        "STREAM_FILE_GROWN",
        `cannot read only the new rows of ${file.path}, which has grown since it was read, because ${reason}. To read all ` +
          'of its rows again, give fileSource the option grownFiles: "reread". To do without the new ones, pass grownFiles: "ignore"',
      );
    }
    return grownFiles === "reread" ? { file } : undefined;
  }

  #warnOfRestored(copies: readonly ReadFile[]): void {
    const sampled = copies.find(isSampled);
    const example = sampled ?? copies[0];
    if (example === undefined) return;
    const others = copies.length > 1 ? ` and ${copies.length - 1} more files` : "";
    const doubt =
      sampled === undefined
        ? ""
        : " Only samples of so large a file are compared, so a correction can look like a copy.";
    this.#query.warn(
      "FILES_SKIPPED",
      `does not read ${example.path}${others} again. It was replaced by a file with the same contents, as after a ` +
        `restore.${doubt} To read it again, copy it to another name`,
    );
  }
}

/** Returns the record of a file whose start was read under another name. */
async function continued(file: InputFile, rest: Rest): Promise<ReadFile> {
  return { ...(await identify(file)), unread: rest.firstByte === rest.size ? undefined : rest };
}

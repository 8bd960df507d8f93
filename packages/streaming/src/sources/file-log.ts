/**
 * The log of the batches of a `fileSource`, in its checkpoint. Released versions have written these entries, so a field
 * can be added but not changed.
 *
 * @see Spark's FileStreamSourceLog
 */

import type { InputFile } from "volley/extend";
import type { CsvFindings } from "volley/formats";
import { encodeRecord, readRecord } from "../checkpoint/checksum.js";
import { removeOldEntries, sequenceOf } from "../checkpoint/retention.js";
import type { Offset } from "../core/log-records.js";
import type { ReadFile } from "./file-identity.js";
import type { SourceLog } from "./source.js";

/** An entry of the source's log. An offset is the name of an entry. */
export interface FileEntry {
  readonly files: readonly ReadFile[];
  /** The files of earlier batches that have been renamed or copied since the previous entry. */
  readonly renamed?: readonly ReadFile[] | undefined;
  /** The earlier versions of `files`, until the sink has told whether it has their rows. */
  readonly offered?: readonly ReadFile[] | undefined;
  /** The `key=value` directories of each file, which depend on the path that was listed. Text files have none. */
  readonly partitionValues?: readonly InputFile["partitionValues"][];
  /** The formats of numbers and dates that the CSV files up to this entry have shown, which later files keep. */
  readonly findings?: CsvFindings | undefined;
  /** The files of earlier batches: the name of the previous entry, or those files if this entry compacts the log. */
  readonly earlier: string | readonly ReadFile[];
}

const COMPACTION_INTERVAL = 20;

export class FileLog {
  readonly #log: SourceLog;
  /** The entry that this query has planned last, until `advance` is called. */
  #pending: { readonly name: string; readonly entry: FileEntry } | undefined;
  #position: Offset = null;

  constructor(log: SourceLog) {
    this.#log = log;
  }

  isPending(name: Offset): boolean {
    return name === this.#pending?.name;
  }

  /** Plans the entry after `start`, and returns its name. If it compacts the log, `earlierFiles` returns those to keep. */
  plan(start: Offset, batch: Omit<FileEntry, "earlier">, earlierFiles: () => ReadFile[]): string {
    const sequence = start === null ? 0 : sequenceOf(start as string) + 1;
    const earlier = sequence % COMPACTION_INTERVAL === 0 ? earlierFiles() : (start as string);
    this.#pending = { name: this.nameOf(sequence), entry: { ...batch, earlier } };
    return this.#pending.name;
  }

  nameOf(sequence: number): string {
    return `${sequence}-${this.#log.epoch}`;
  }

  async writePending(): Promise<void> {
    if (this.#pending === undefined) return;
    const { name, entry } = this.#pending;
    await this.write(name, entry);
    await removeOldEntries(this.#log.directory, this.#log.prefix, sequenceOf(name));
  }

  async write(name: Offset, entry: FileEntry): Promise<void> {
    await this.#log.directory.write(`${this.#log.prefix}/${name}`, encodeRecord(entry));
    if (this.isPending(name)) this.#pending = { name: name as string, entry };
  }

  async read(name: Offset): Promise<FileEntry> {
    if (this.#pending !== undefined && name === this.#pending.name) return this.#pending.entry;
    return readRecord(this.#log.directory, `${this.#log.prefix}/${name}`);
  }

  /** Returns the entries up to `offset`, oldest first. They begin after the previous call's, or with a compacted one. */
  async advance(offset: Offset): Promise<FileEntry[]> {
    const entries: FileEntry[] = [];
    for (let name = offset; name !== this.#position;) {
      const entry = await this.read(name);
      entries.push(entry);
      if (typeof entry.earlier !== "string") break;
      name = entry.earlier;
    }
    this.#position = offset;
    this.#pending = undefined;
    return entries.reverse();
  }
}

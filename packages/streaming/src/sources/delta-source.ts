import { type DeltaLogOptions, type RDD, type ReadDeltaOptions, type VolleyContext, VolleyError } from "volley";
import { CallSite } from "volley/extend";
import {
  checkFormatOptions,
  continuesOffset,
  type DeltaCall,
  type DeltaOffset,
  deltaOffsetAt,
  latestDeltaOffset,
  readDeltaBatch,
  readDeltaBatchOrBad,
} from "volley/formats";
import type { ZodSchema } from "volley/schema";
import { requireCount, requirePath } from "../core/arguments.js";
import type { Offset } from "../core/log-records.js";
import { BuiltInSource, locationOf, type ReaderContext, type SourceReader } from "./source.js";

/**
 * The options of `deltaSource`. Those of the reader mean the same as in `deltaTable`.
 *
 * @experimental
 */
export interface DeltaSourceOptions<T> extends Omit<ReadDeltaOptions<T>, "version" | "timestamp" | "minPartitions"> {
  /** The first commit that a new checkpoint reads. By default, the first batch has all rows of the current version. */
  readonly startingVersion?: number | undefined;
  /** The largest number of commits in one batch. The default is 1,000. */
  readonly maxCommitsPerTrigger?: number | undefined;
  /** Whether to return inserted and deleted rows, with the fields of `DeltaChange`. The default is false. */
  readonly changes?: boolean | undefined;
}

/**
 * The fields that `deltaSource` adds with `changes: true`. They have the names of Delta's change data feed.
 *
 * @experimental
 */
export interface DeltaChange {
  /** An update is a deletion of the old row, followed by an insertion of the new one. */
  _change_type: "insert" | "delete";
  /** The version of the commit, or that of the snapshot in the first batch. */
  _commit_version: number;
}

const METHOD = "deltaSource";
const COMMITS_PER_TRIGGER = 1000;

/**
 * Creates a source of the rows that each commit of a Delta Lake table has deleted and inserted, deletions first. Rows that a
 * commit has only copied to another file are left out. The table needs no change data feed.
 *
 * @example readStream(vc, deltaSource("gold", { changes: true }))
 * @experimental
 */
export function deltaSource<T = Record<string, unknown>>(
  path: string | URL,
  options: DeltaSourceOptions<T> & { readonly changes: true },
): BuiltInSource<T & DeltaChange>;
/**
 * Creates a source of the rows of a Delta Lake table, and of those that are appended to it. A batch has whole commits, in
 * order. Compactions give no rows, and a rebuild that keeps all earlier rows gives only its new ones.
 *
 * @throws FILE_UNSUPPORTED from the query, for a commit that removes rows, or changes the schema except by adding columns
 * @throws FILE_NOT_FOUND from the query, if there is no table, or an unread commit or file has been removed
 * @throws CHECKPOINT_MISMATCH from the query, if the table has been replaced, or put back from a backup
 * @example readStream(vc, deltaSource("bronze", { schema: Order }))
 * @see Delta Lake's `readStream.format("delta")`
 * @experimental
 */
export function deltaSource<T = Record<string, unknown>>(
  path: string | URL,
  options?: DeltaSourceOptions<T>,
): BuiltInSource<T>;
export function deltaSource(path: string | URL, options: DeltaSourceOptions<unknown> = {}): BuiltInSource<unknown> {
  requirePath(path, `${METHOD}: the table`);
  checkFormatOptions("read", "delta", options, METHOD, {
    without: ["version", "timestamp", "minPartitions"],
    own: {
      startingVersion: [(value) => Number.isSafeInteger(value) && (value as number) >= 0, "an integer of at least 0"],
      maxCommitsPerTrigger: undefined,
      changes: [(value) => typeof value === "boolean", "true or false"],
    },
  });
  requireCount(options.maxCommitsPerTrigger, `${METHOD}: maxCommitsPerTrigger`);
  return new DeltaSource(String(path), { ...options }, new CallSite(METHOD));
}

class DeltaSource extends BuiltInSource<unknown> {
  readonly kind = METHOD;
  override readonly startsOver = true;
  override readonly locations: readonly string[];
  override readonly schemas: readonly (ZodSchema | undefined)[];
  readonly #path: string;
  readonly #options: DeltaSourceOptions<unknown>;
  readonly #site: CallSite;

  constructor(path: string, options: DeltaSourceOptions<unknown>, site: CallSite) {
    super();
    this.locations = [locationOf(path)];
    this.#path = path;
    this.#options = options;
    this.schemas = [options.schema as ZodSchema | undefined];
    this.#site = site;
  }

  override async initialOffset(context: VolleyContext): Promise<Offset> {
    const { startingVersion } = this.#options;
    const call = { context, path: this.#path, site: this.#site, signal: undefined };
    const latest = await latestDeltaOffset(call, this.#options);
    if (startingVersion === undefined) return null;
    if (startingVersion <= latest.version + 1) return deltaOffsetAt(call, this.#options, latest, startingVersion - 1);
    const problem = `startingVersion is ${startingVersion}, but the latest version of ${this.#path} is ${latest.version}`;
    throw new VolleyError("FILE_NOT_FOUND", `${METHOD}: ${problem}`);
  }

  override async typedRows(context: VolleyContext): Promise<RDD<unknown>> {
    const { maxCommitsPerTrigger: _, changes = false, ...options } = this.#options;
    const call = { context, path: this.#path, site: this.#site, signal: undefined };
    const range = { start: undefined, end: await latestDeltaOffset(call, options), changes, async checkLatest() {} };
    return readDeltaBatch(call, range, { ...options, minPartitions: 1 });
  }

  open({ context, signal, numPartitions }: ReaderContext): SourceReader<unknown> {
    const { maxCommitsPerTrigger = COMMITS_PER_TRIGGER, changes = false, ...options } = this.#options;
    const call = { context, path: this.#path, site: this.#site, signal };
    /** The end that `limitToAvailable` has fixed. */
    let limit: DeltaOffset | undefined;
    let lastPolled = -1;
    /** The start that the last poll has found in the table. An idle query does not read that commit again. */
    let checked: DeltaOffset | undefined;
    const limited = (start: DeltaOffset | null, end: DeltaOffset) =>
      start === null ? end.version : Math.min(end.version, start.version + maxCommitsPerTrigger);
    const rangeOf = (start: DeltaOffset | null, end: DeltaOffset) => ({
      start: start ?? undefined,
      end,
      changes,
      async checkLatest(latest: DeltaOffset) {
        for (const read of start === null ? [end] : [start, end]) await requireSameTable(call, options, read, latest);
      },
    });
    const batchOptions = { ...options, minPartitions: numPartitions };
    return {
      async limitToAvailable() {
        limit = await latestDeltaOffset(call, options);
      },
      removeLimit() {
        limit = undefined;
      },
      async poll(start: DeltaOffset | null) {
        const latest = limit ?? (await latestDeltaOffset(call, options));
        const isIdle = start?.version === latest.version && start.tableId === latest.tableId;
        if (start !== null && !(isIdle && start === checked)) await requireSameTable(call, options, start, latest);
        checked = start ?? undefined;
        lastPolled = latest.version;
        return isIdle ? start : deltaOffsetAt(call, options, latest, limited(start, latest));
      },
      async replan(start: DeltaOffset | null, end: DeltaOffset) {
        const version = limited(start, end);
        return version === end.version ? end : deltaOffsetAt(call, options, end, version);
      },
      hasMore: async (end: DeltaOffset) => end.version < lastPolled,
      read: (start: DeltaOffset | null, end: DeltaOffset) => readDeltaBatch(call, rangeOf(start, end), batchOptions),
      readWithBadRecords: (start: DeltaOffset | null, end: DeltaOffset) =>
        readDeltaBatchOrBad(call, rangeOf(start, end), batchOptions),
    };
  }
}

/** Throws CHECKPOINT_MISMATCH unless the table continues the one that a stream has read. */
async function requireSameTable(
  call: DeltaCall,
  options: DeltaLogOptions,
  read: DeltaOffset,
  latest: DeltaOffset,
): Promise<void> {
  const { path } = call;
  const hasSameId = read.tableId === latest.tableId;
  if (hasSameId && (await continuesOffset(call, options, read, latest))) return;
  const history =
    read.version > latest.version ? `ends at version ${latest.version}` : "has another commit with that version";
  const problem = hasSameId
    ? `${history}, as after a restore from a backup`
    : "has been replaced by a table with another id";
  throw new VolleyError(
    "CHECKPOINT_MISMATCH",
    `the query has read ${path} up to version ${read.version}, but that table ${problem}. Use a new checkpointLocation, which starts without state`,
    { details: { path } },
  );
}

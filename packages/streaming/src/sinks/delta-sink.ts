import { type RDD, type SaveDeltaOptions, VolleyError } from "volley";
import { CallSite, postEvent } from "volley/extend";
import {
  checkDeltaSave,
  checkFormatOptions,
  type DeltaCall,
  planDeltaBatch,
  planKeyedBatch,
  SmallFiles,
} from "volley/formats";
import { DeltaTable, SqlSession } from "volley/sql";
import { invalidArgument, requirePath } from "../core/arguments.js";
import { currentQuery } from "./current-query.js";
import { changesIfGroupsAreGone } from "./gone-groups.js";
import {
  type AttachableSink,
  CHECK,
  DESTINATION,
  destinationOfPath,
  type Sink,
  type SinkContext,
  type SinkRole,
  WRITES_RECORD_FILES,
} from "./sink.js";
import { writeGoodRows } from "./write-good-rows.js";
import { writeOnce } from "./written-batches.js";

/** The options of `deltaSink`. `partitionBy` and `mergeSchema` mean the same as in `saveAsDeltaTable`. */
export interface DeltaSinkOptions<T = unknown, Output = unknown>
  extends Pick<SaveDeltaOptions, "partitionBy" | "mergeSchema"> {
  /** A zod schema that validates the rows and gives new columns their types. Without it, the rows of a batch do. */
  readonly schema?: { readonly _zod: { readonly input: T; readonly output: Output } } | undefined;
  /**
   * The columns that identify a row. With them, each batch is an upsert, and the removed keys of a table from `toTable` are
   * deleted. It needs the package that `volley/sql` needs.
   */
  readonly key?: string | readonly string[] | undefined;
  /**
   * With `key`, a column that orders the changes of a key, such as a time. A row that is older than the stored one is ignored.
   * It cannot be used for the changes of a table.
   */
  readonly sequenceBy?: string | undefined;
  /** Whether the sink compacts a partition that has 100 small files, with `volley/sql`. The default is true. */
  readonly autoOptimize?: boolean | undefined;
}

const METHOD = "deltaSink";

function areNames(value: unknown): boolean {
  const names = [value].flat();
  return names.length > 0 && names.every((name) => typeof name === "string" && name !== "");
}

/**
 * Creates a sink that writes each batch to a Delta Lake table in one commit, and creates the table if there is none. Every
 * row is written exactly once, because the commit records the query and the batch, and a batch that the log has is
 * skipped. Other queries and other engines can write to the table at the same time. An empty batch makes no commit.
 *
 * Without `key` it appends, and in the output mode "complete" it replaces the table's rows. With `key`, that mode
 * deletes the keys that this query wrote earlier and no longer has, unless there is a `sequenceBy`.
 *
 * @throws INVALID_ARGUMENT from `writeStream`, if Delta cannot store a field of `schema`, or if the query writes a table or
 *   totals in the output mode "update", and there is no `key`
 * @throws INVALID_DATA from the query, if a row does not fit the table and there is no `badRecordSink`
 * @throws OUTPUT_EXISTS from the query, if the table has batches that a restored checkpoint lacks
 * @throws CHECKPOINT_MISMATCH from the query, if the table lacks batches that the query has written to it
 * @throws TABLE_CONFLICT from the query, if the table's schema changes during a batch. A restart continues
 * @example deltaSink("orders", { schema: Order, partitionBy: ["day"] })
 */
export function deltaSink<T = unknown, Output = T>(
  path: string | URL,
  options: DeltaSinkOptions<T, Output> = {},
): Sink<T | Output> & { readonly acceptsTables?: true } {
  requirePath(path, `${METHOD}: the table`);
  checkFormatOptions("save", "delta", options, METHOD, {
    without: ["mode", "signal", "replaceWhere", "overwriteSchema", "idempotencyKey"],
    own: {
      key: [areNames, "the name of a column, or an array of them"],
      sequenceBy: [(value) => typeof value === "string" && value !== "", "the name of a column"],
      autoOptimize: [(value) => typeof value === "boolean", "true or false"],
    },
  });
  const { key, sequenceBy, autoOptimize = true, ...shared } = options;
  if (sequenceBy !== undefined && key === undefined)
    throw invalidArgument(`${METHOD}: sequenceBy needs the option key`);
  const append = { ...shared, mode: "append" } as SaveDeltaOptions;
  const site = new CallSite(METHOD);
  let smallFiles: SmallFiles | undefined;
  const requireKey = ({ isTable, totals }: SinkRole) => {
    if (isTable && sequenceBy !== undefined)
      throw invalidArgument(
        `${METHOD}: sequenceBy cannot order the changes of a table, because a deletion has only its key`,
      );
    if (key !== undefined || (!isTable && totals !== "changed")) return;
    const what = isTable ? "the changes of a table" : 'totals in outputMode "update"';
    throw invalidArgument(
      `${METHOD} needs the option key to write ${what}, because a later row replaces an earlier one`,
    );
  };
  const sink: Sink<T | Output> & AttachableSink & { readonly acceptsTables: true } = {
    acceptsTables: true,
    storesExactValues: true,
    unkeyed: key === undefined ? { name: METHOD, overwrites: "allTotals", isChangelog: false } : undefined,
    [DESTINATION]: destinationOfPath(path),
    [WRITES_RECORD_FILES]: true,
    [CHECK](_, role) {
      requireKey(role);
      checkDeltaSave(METHOD, append);
    },
    async addBatch(rdd, batchId, query: SinkContext | undefined) {
      const { context } = rdd;
      const { queryId, batchTimeMs, outputMode } = currentQuery(context, METHOD);
      if (query === undefined && outputMode !== "append")
        throw invalidArgument(
          `in outputMode "${outputMode}", ${METHOD} needs all three arguments of addBatch. Pass them on`,
        );
      requireKey(query ?? {});
      const replaces = key === undefined && query?.totals === "all";
      if (autoOptimize && !replaces) smallFiles ??= new SmallFiles();
      // Stopping the query cancels its jobs.
      const call = { context, path: String(path), site, signal: undefined };
      await writeOnce(METHOD, destinationOfPath(path), batchId, async (checkLastBatch, onWritten) => {
        const batch = { queryId, batchId, batchTimeMs, checkLastBatch: replaces ? undefined : checkLastBatch };
        const onCommit: DeltaCall["onCommit"] = (adds) => {
          smallFiles?.add(adds);
          onWritten();
        };
        const counted = { ...call, onCommit };
        if (key === undefined) {
          const prepareTrial = () =>
            planDeltaBatch(counted, rdd, replaces ? { ...append, mode: "overwrite" } : append, batch);
          await writeGoodRows(rdd, query, {
            destination: call.path,
            prepareTrial,
            write: async (rows, trial) => (trial ?? (await prepareTrial())).write(rows),
          });
        } else {
          // A deletion has no value of `sequenceBy`.
          const hasAllGroups = query?.totals === "all" && sequenceBy === undefined;
          const changes = hasAllGroups
            ? await changesIfGroupsAreGone(rdd, [key].flat(), destinationOfPath(path), batchId)
            : undefined;
          const isTable = query?.isTable === true || changes !== undefined;
          await upsertBatch(counted, changes ?? rdd, query, {
            options: append,
            key: [key].flat(),
            sequenceBy,
            isTable,
            batch,
          });
        }
      });
      if (smallFiles !== undefined) await compact(call, smallFiles, query?.signal);
    },
  };
  return sink;
}

async function tableOf({ context, path }: DeltaCall): Promise<DeltaTable> {
  return DeltaTable.forPath(await SqlSession.create(context), path);
}

async function upsertBatch(
  call: DeltaCall,
  rdd: RDD<unknown>,
  query: SinkContext | undefined,
  keyed: Parameters<typeof planKeyedBatch>[2],
): Promise<void> {
  const table = await tableOf(call);
  await writeGoodRows(rdd, query, {
    destination: call.path,
    prepareTrial: () => planKeyedBatch(call, rdd, keyed),
    async write(rows, trial) {
      // Bad rows must not add columns.
      const { upsert, encode } = trial !== undefined && rows === rdd ? trial : await planKeyedBatch(call, rows, keyed);
      const encoded = await encode();
      if (encoded !== undefined)
        await DeltaTable.upsertBatch(table, { ...upsert, isOrdered: query?.isOrdered }, encoded);
    },
  });
}

/** The batch is committed already, so a failure is only a warning. */
async function compact(call: DeltaCall, smallFiles: SmallFiles, signal: AbortSignal | undefined): Promise<void> {
  try {
    const isChosen = await smallFiles.takeDue(call);
    if (isChosen !== undefined) await DeltaTable.compact(await tableOf(call), call, isChosen);
  } catch (error) {
    // Another writer has changed the files, or the query is stopping.
    if (VolleyError.is(error, "TABLE_CONFLICT") || signal?.aborted) return;
    const message = `${METHOD} could not compact the small files of ${call.path}, and will try again later: ${(error as Error).message}`;
    postEvent(call.context, { kind: "warning", code: "CLEANUP_FAILED", message });
  }
}

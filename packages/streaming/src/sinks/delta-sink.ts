import type { SaveDeltaOptions } from "volley";
import { CallSite } from "volley/extend";
import { checkDeltaSave, checkFormatOptions, saveDelta, trialDeltaSave } from "volley/formats";
import { requirePath } from "../core/arguments.js";
import { currentQuery } from "./current-query.js";
import { type AttachableSink, CHECK, DESTINATION, destinationOfPath, type Sink } from "./sink.js";
import { writeGoodRows } from "./write-good-rows.js";

/** The options of `deltaSink`. They mean the same as in `saveAsDeltaTable`. */
export interface DeltaSinkOptions<T = unknown> extends Pick<SaveDeltaOptions, "partitionBy" | "mergeSchema"> {
  /** A zod schema that validates the rows and gives new columns their types. Without it, the rows of a batch do. */
  readonly schema?: { readonly _zod: { readonly input: T } } | undefined;
}

/**
 * Creates a sink that appends each batch to a Delta Lake table in one commit, and creates the table if there is none. Every
 * row is written exactly once, because the commit records the query and the batch, and a batch that the log has is
 * skipped. Other queries and other engines can write to the table at the same time. An empty batch makes no commit.
 *
 * @throws INVALID_ARGUMENT from `writeStream`, if Delta cannot store a field of `schema`
 * @throws INVALID_DATA from the query, if a row does not fit the table and there is no `badRecordSink`
 * @throws OUTPUT_EXISTS from the query, if the table has batches that a restored checkpoint lacks
 * @throws TABLE_CONFLICT from the query, if the table's schema changes during a batch. A restart continues
 * @example deltaSink("orders", { schema: Order, partitionBy: ["day"] })
 */
export function deltaSink<T = unknown>(path: string | URL, options: DeltaSinkOptions<T> = {}): Sink<T> {
  const method = "deltaSink";
  requirePath(path, `${method}: the table`);
  checkFormatOptions("save", "delta", options, method, { without: ["mode", "signal", "replaceWhere"] });
  const saveOptions = { ...options, mode: "append" } as SaveDeltaOptions;
  const site = new CallSite(method);
  const sink: Sink<T> & AttachableSink = {
    [DESTINATION]: destinationOfPath(path),
    [CHECK]: () => checkDeltaSave(method, saveOptions),
    async addBatch(rdd, batchId, query) {
      const { context } = rdd;
      const { queryId, batchTimeMs } = currentQuery(context, method);
      // Stopping the query cancels its jobs.
      const call = { context, path: String(path), site, signal: undefined };
      await writeGoodRows(rdd, query, {
        destination: call.path,
        prepareTrial: () => trialDeltaSave(call, rdd, saveOptions),
        write: (rows) => saveDelta(call, rows, saveOptions, { queryId, batchId, batchTimeMs }),
      });
    },
  };
  return sink;
}

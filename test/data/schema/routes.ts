/** Reads and writes files by each route, under one signature. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type RDD, type VolleyContext, VolleyError } from "volley";
import { type DataFrame, SqlSession } from "volley/sql";
import {
  type BadStreamRecord,
  type DataStream,
  deltaSink,
  deltaSource,
  fileSink,
  fileSource,
  memorySink,
  memorySource,
  readStream,
  type Sink,
  type Source,
} from "volley/streaming";
import { type Format, type Hop, readsWithSql, writesWithSql } from "./route-columns.ts";

const SAVE_METHODS = {
  csv: "saveAsCsvFile",
  json: "saveAsJsonFile",
  parquet: "saveAsParquetFile",
  arrow: "saveAsArrowFile",
  delta: "saveAsDeltaTable",
} as const;

const idOf = (row: unknown) => String((row as { id: unknown }).id);

/** The operators that return the rows of their input. All ids differ, so none of them drops a row. */
export const STREAM_STEPS: Readonly<
  Record<string, (rows: DataStream<unknown>, vc: VolleyContext) => DataStream<unknown>>
> = {
  filter: (rows) => rows.filter(() => true),
  transform: (rows) => rows.transform((rdd) => rdd.filter(() => true)),
  withWatermark: (rows) => rows.withWatermark(() => 1000, "1 second"),
  dropDuplicates: (rows) => rows.dropDuplicates(idOf),
  withinWatermark: (rows) => rows.withWatermark(() => 1000, "1 second").dropDuplicatesWithinWatermark(idOf),
  union: (rows) => rows.union(rows.filter(() => false)),
  unionWithEventTime(rows) {
    const timed = rows.withWatermark(() => 1000, "1 second");
    return timed.union(timed.filter(() => false));
  },
  unionWithIdleSource: (rows, vc) => rows.union(readStream(vc, memorySource())),
};

/** Calls a method by its name, because the types of the options depend on the format. */
function call<T>(target: object, method: string, ...args: unknown[]): T {
  return Reflect.apply(Reflect.get(target, method), target, args);
}

export async function startRoutes(vc: VolleyContext) {
  const session = await SqlSession.create(vc);
  const readRdd = (format: Format | "iceberg", path: string, options: object) =>
    call<RDD<object>>(vc, format + (format === "delta" || format === "iceberg" ? "Table" : "File"), path, options);
  const readFrame = (format: Format | "iceberg", path: string, options: object) =>
    call<DataFrame<object>>(session.read, format, path, options);
  const saveRdd = (rows: RDD<object>, format: Format, path: string, options: object) =>
    call<Promise<unknown>>(rows, SAVE_METHODS[format], path, options);
  const saveFrame = (rows: DataFrame<object>, format: Format, path: string, options: object) =>
    call<Promise<unknown>>(rows.write, format, path, options);
  const sourceOf = (format: Format, path: string, options: object) =>
    format === "delta" ? deltaSource(path, options) : fileSource(path, { format, ...options } as { format: "csv" });
  const sinkOf = (format: Format, path: string, options: object) =>
    format === "delta" ? deltaSink(path, options) : fileSink(path, { format, ...options } as { format: "csv" });

  async function runStream(source: Source<unknown>, sink: Sink<unknown>, hop?: Hop): Promise<void> {
    const stream = (hop?.steps ?? []).reduce((rows, name) => STREAM_STEPS[name]!(rows, vc), readStream(vc, source));
    const badRecordSink = hop?.hasBadRecordSink ? memorySink<BadStreamRecord>() : undefined;
    const checkpointLocation = await mkdtemp(join(tmpdir(), "route-"));
    try {
      const query = await stream.writeStream({
        sink,
        badRecordSink,
        checkpointLocation,
        trigger: { availableNow: true },
      });
      await query.awaitTermination();
    } finally {
      await rm(checkpointLocation, { recursive: true });
    }
    const bad = badRecordSink?.batches.flatMap(({ rows }) => rows)[0];
    if (bad !== undefined) throw new VolleyError("INVALID_DATA", bad.error);
  }

  /** SQL has no Arrow files. */
  function exists(hop: Hop): boolean {
    return !(readsWithSql(hop) && hop.from === "arrow") && !(writesWithSql(hop) && hop.to === "arrow");
  }

  async function copy(hop: Hop, path: string, readOptions: object, target: string): Promise<unknown> {
    const { route, from, to, options, isCached } = hop;
    if (route === "stream") return runStream(sourceOf(from, path, readOptions), sinkOf(to, target, options), hop);
    const read = readsWithSql(hop) ? readFrame(from, path, readOptions) : readRdd(from, path, readOptions);
    if (isCached) read.cache();
    try {
      if (route === "DataFrame") return await saveFrame(read as DataFrame<object>, to, target, options);
      const rows = ("rdd" in read ? await read.rdd({ bigints: hop.bigints }) : read).filter(() => true);
      if (route === "createDataFrame(rdd)") return await saveFrame(session.createDataFrame(rows), to, target, options);
      return await saveRdd(rows, to, target, options);
    } finally {
      await read.unpersist();
    }
  }

  return { session, readRdd, readFrame, saveRdd, saveFrame, sourceOf, sinkOf, runStream, exists, copy };
}

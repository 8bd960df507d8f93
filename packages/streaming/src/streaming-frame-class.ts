/** The class behind the interface `StreamingDataFrame`. */

import { type VolleyContext, VolleyError } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import { requireAnyFunction, showValue, withArgumentCheck } from "volley/internal";
import { isRecord } from "volley/schema";
import { DataFrame, type Row, type RowWith, SqlSession, type StreamInput } from "volley/sql";
import { invalidArgument, requireOneOf } from "./core/arguments.js";
import type { Duration } from "./core/duration.js";
import type { DataStream } from "./data-stream.js";
import { stateless, stepNodes } from "./frames/step-nodes.js";
import { columnsOfStream, typeOfStream } from "./frames/type-of-stream.js";
import { type StreamNode, withExpandedFrames } from "./query/stream-plan.js";
import { checkQuery, type StreamingQuery } from "./query/streaming-query.js";
import { parseWatermarkOptions, type WatermarkOptions, type WatermarkSettings } from "./query/watermark-options.js";
import { parseWriteOptions } from "./query/write-options.js";
import { deltaSink } from "./sinks/delta-sink.js";
import { foreachBatch, type Sink } from "./sinks/sink.js";
import type { StreamingDataFrame, StreamKind, WriteFrameOptions } from "./streaming-data-frame.js";

/** The stream that `toDF` was called on. */
interface SourceStream {
  readonly context: VolleyContext;
  readonly node: StreamNode;
  derive<T>(node: StreamNode): DataStream<T>;
}

interface FrameParts {
  readonly origin: SourceStream;
  readonly input: StreamInput;
  readonly watermark: WatermarkSettings | undefined;
}

const METHOD_TO_ADVICE: Readonly<Record<string, string>> = {
  union: "Unite the streams before toDF, or after toStream()",
  unionByName: "Unite the streams before toDF, or after toStream()",
  write: "Use writeStream, or write the DataFrame that foreachBatch receives",
};

let FrameClass: ReturnType<typeof defineFrameClass> | undefined;

export function streamingFrame(origin: SourceStream, session: SqlSession, schema: unknown): StreamingDataFrame {
  const columns = schema === undefined ? columnsOfStream(origin.node) : undefined;
  if (columns !== undefined) {
    const rows = stateless(origin.node, ([records]) => records.map(columns.toRow as never));
    return streamingFrame({ ...origin, node: rows }, session, columns.schema);
  }
  const site = new CallSite("toDF");
  const { context, node } = origin;
  const input = SqlSession.incrementalDataFrame().input(context, session, schema, () =>
    typeOfStream(context, node, site),
  );
  FrameClass ??= defineFrameClass();
  return new FrameClass<Row, unknown>({ origin, input, watermark: undefined }, input.node);
}

/** The class is defined on first use, because naming its base class loads `volley/sql`, which most streams do not need. */
function defineFrameClass() {
  const IncrementalDataFrame = SqlSession.incrementalDataFrame();
  class StreamingFrame<T, Q> extends IncrementalDataFrame<StreamKind, T, Q> implements StreamingDataFrame<T, Q> {
    readonly #parts: FrameParts;

    constructor(parts: FrameParts, node: StreamInput["node"]) {
      super(parts.input, node);
      this.#parts = parts;
    }

    protected create(node: StreamInput["node"]): StreamingFrame<T, Q> {
      return new StreamingFrame(this.#parts, node);
    }

    override withWatermark(name: string, delay: Duration, options: WatermarkOptions = {}): StreamingDataFrame<T, Q> {
      if (this.#parts.watermark !== undefined)
        throw IncrementalDataFrame.refusal("a second withWatermark", "Remove one, or call toStream() between them");
      const parts = { ...this.#parts, watermark: parseWatermarkOptions(delay, options) };
      return new StreamingFrame<T, Q>(parts, this.node).withEventTime(name);
    }

    transform<U, UQ>(f: (frame: never) => unknown): StreamingDataFrame<U, UQ> {
      requireAnyFunction(f, "transform");
      // A function that was written for DataFrames gets this frame too, and its other methods are refused.
      const result = f(this as never);
      if (result instanceof StreamingFrame) return result as StreamingFrame<U, UQ>;
      throw invalidArgument(`transform takes a function that returns a streaming DataFrame, not ${showValue(result)}`);
    }

    toStream<const O extends { readonly bigints?: boolean | undefined }>(
      options: O = {} as O,
    ): DataStream<RowWith<T, O>> {
      checkOptions(options, "toStream", ["bigints"]);
      const { bigints = false } = options;
      requireOneOf(bigints, "toStream: bigints", [true, false]);
      const { origin, watermark } = this.#parts;
      const site = new CallSite("toStream");
      return origin.derive<RowWith<T, O>>({
        ...stateless(origin.node, notExpanded),
        expand: async (parent, { outputMode, lateRowSink }) => {
          const { steps } = await this.plan({ bigints, keepsDigits: false }, site);
          if (lateRowSink !== undefined && watermark !== undefined) throw noLateRowSink();
          return stepNodes(parent, steps, { site, watermark, outputMode });
        },
      });
    }

    async writeStream(given: WriteFrameOptions<T>): Promise<StreamingQuery> {
      const site = new CallSite("writeStream");
      const { sink: givenSink, table, foreachBatch: f, ...options } = isRecord(given) ? given : ({} as typeof given);
      if ([givenSink, table, f].filter((destination) => destination !== undefined).length !== 1)
        throw invalidArgument("writeStream takes exactly one of the options sink, table and foreachBatch");
      if ("lateRowSink" in options && options.lateRowSink !== undefined) throw noLateRowSink();
      if (f !== undefined) requireAnyFunction(f, "writeStream: foreachBatch");
      const path = table === undefined ? undefined : this.pathOfTable(table);
      const ofRows = path === undefined ? givenSink : deltaSink(path);
      const form = { bigints: false, keepsDigits: ofRows?.storesExactValues === true };
      const { steps, frameOfBatch } = await this.plan(f === undefined ? form : "dataFrames", site);
      const sink =
        f === undefined ? ofRows : foreachBatch((rows, batchId) => f(frameOfBatch(rows) as DataFrame<T>, batchId));
      const { origin, watermark } = this.#parts;
      const output = stepNodes(origin.node, steps, { site, watermark, outputMode: options.outputMode ?? "append" });
      const stream = origin.derive(output);
      const settings = { ...options, sink: sink as Sink<unknown> };
      if (path !== undefined) {
        // As in Spark, the table exists before it has rows. A query that cannot start creates none.
        const parsed = parseWriteOptions(settings);
        checkQuery(origin.context, await withExpandedFrames(output, parsed), parsed);
        await site.attribute(() => frameOfBatch(origin.context.emptyRDD()).write.delta(path, { mode: "ignore" }));
      }
      return site.attribute(() => stream.writeStream(settings));
    }
  }
  withArgumentCheck(StreamingFrame);
  // A function that was written for DataFrames, or JavaScript, can call their other methods.
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(DataFrame.prototype))) {
    if (name in StreamingFrame.prototype) continue;
    const refuse = () => {
      throw IncrementalDataFrame.refusal(name, METHOD_TO_ADVICE[name]);
    };
    Object.defineProperty(StreamingFrame.prototype, name, value === undefined ? { get: refuse } : { value: refuse });
  }
  Object.defineProperty(StreamingFrame, "name", { value: "StreamingDataFrame" });
  return StreamingFrame;
}

function noLateRowSink(): VolleyError {
  return SqlSession.incrementalDataFrame().refusal(
    "lateRowSink",
    "numRowsDroppedByWatermark in the progress counts late rows. Only the watermark and the stateful operators of a typed stream can keep them",
  );
}

function notExpanded(): never {
  throw new VolleyError("INTERNAL", "a streaming DataFrame has not been planned");
}

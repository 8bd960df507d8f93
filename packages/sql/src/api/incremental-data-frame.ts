/** The part of a streaming DataFrame that knows about frames and SQL. `volley/streaming` adds its state and its sinks. */

import { type RDD, type VolleyContext, VolleyError } from "volley";
import { CallSite } from "volley/extend";
import type { ValueType } from "volley/schema";
import { resolveSchema } from "../analysis/schema.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import { findColumn, requireDistinctNames } from "../frame/columns.js";
import { visible } from "../frame/merge.js";
import type { DistinctFrame, ScanFrame } from "../frame/node.js";
import { notOnStreams, pathOfStream, requireIncremental } from "../incremental/refusals.js";
import { type StepOutput, type StepState, splitFrame } from "../incremental/split-frame.js";
import { type Perform, placeholderTable, StaticTable } from "../incremental/static-table.js";
import { type BatchOfStep, stepRdd } from "../incremental/step-rdd.js";
import { inferredColumns, measuredTable } from "../sources/pieces-table.js";
import type { GivenSchema, Table } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { type Field, isTimestamp } from "../types/sql-type.js";
import { givenSchema, namesInSchema, requireNames } from "./arguments.js";
import { BaseDataFrame, nodeOf } from "./base-data-frame.js";
import type { OneOrList } from "./column.js";
import { namesOf } from "./column-arguments.js";
import { DataFrame } from "./data-frame.js";
import { type FrameReader, frameReader } from "./frame-reader.js";
import type { FrameKind, FrameOf } from "./row-types.js";
import { type SessionState, stateOf } from "./session-state.js";
import { nameParts } from "./table-names.js";

/** The form of the rows that the last step yields: objects, or what `frameOfBatch` takes. */
export type StreamOutput = { readonly bigints: boolean; readonly keepsDigits: boolean } | "dataFrames";

/** @internal One query that is applied to each batch, and the state that follows it. */
export interface IncrementalStep {
  readonly hasWatermark: boolean;
  /** Set for the first step, if the schema has type names. */
  readonly frameReader: FrameReader | undefined;
  readonly state: StepState | undefined;
  apply(rows: RDD<unknown>, batch: BatchOfStep): Promise<RDD<unknown>>;
}

export interface IncrementalPlan {
  readonly steps: readonly IncrementalStep[];
  frameOfBatch(rows: RDD<unknown>): DataFrame;
}

/** @internal The arguments of `toDF`, once they are checked. */
export interface StreamInput {
  readonly session: SessionState;
  readonly schema: GivenSchema | undefined;
  readonly node: QueryNode;
}

export abstract class IncrementalDataFrame<Kind extends FrameKind, T, Q> extends BaseDataFrame<Kind, T, Q> {
  readonly #schema: GivenSchema | undefined;

  constructor({ session, schema }: StreamInput, node: QueryNode) {
    // Checking each node as it is built lets the error point to the user's call.
    const build: QueryNode["build"] = async (builder) => {
      const frame = await node.build(builder);
      requireIncremental(frame);
      return frame;
    };
    super(session, { ...node, build });
    this.#schema = schema;
  }

  /** `findType` returns the type of the stream's rows, and is called only without a schema. */
  static input(context: VolleyContext, given: object, types: unknown, findType: () => Promise<ValueType>): StreamInput {
    const session = stateOf(given, "toDF");
    if (session.context !== context)
      throw new VolleyError("INVALID_ARGUMENT", "toDF: the session belongs to another context");
    const schema = givenSchema(types, "toDF");
    const build: QueryNode["build"] = async (builder) => {
      if (schema?.kind === "zod") return builder.table(placeholderTable(schema.columns));
      if (schema !== undefined)
        return builder.table(placeholderTable(await resolveSchema(builder.action.analyzer, schema.types)));
      const type = await findType();
      const columns = inferredColumns(type, type);
      if (columns.length > 0) return builder.table(placeholderTable(columns));
      throw new VolleyError(
        "SQL_ANALYSIS",
        'toDF needs a schema, as in toDF(session, { value: "varchar" }), because this stream has no column types. ' +
          "Only the unchanged rows of Kafka, of a Delta table, of existing Parquet files or of files with a schema have them",
      );
    };
    return { session, schema, node: { site: new CallSite("toDF"), names: namesInSchema(schema), build } };
  }

  /** Returns the error for what a stream cannot do. */
  static refusal(name: string, advice?: string): VolleyError {
    return notOnStreams(name, advice);
  }

  get isStreaming(): boolean {
    return true;
  }

  dropDuplicatesWithinWatermark(...columns: OneOrList<string>[]): FrameOf<Kind, T, Q> {
    const method = "dropDuplicatesWithinWatermark";
    const names = namesOf(columns, method);
    const distinct = this.dropDuplicates(...(names as never[])) as this;
    return distinct.derive(method, (input) => ({ ...(input as DistinctFrame), isWithinWatermark: true }));
  }

  /** Returns these rows with a column as their event time. */
  protected withEventTime(name: string): FrameOf<Kind, T, Q> {
    requireNames([name], "withWatermark");
    return this.derive("withWatermark", async (input, builder) => {
      const column = findColumn(input.columns, name);
      const { type } = (await builder.describe(input))[input.columns.indexOf(column)] as Field;
      if (isTimestamp(type)) return { kind: "watermark", input, time: column.id, columns: input.columns };
      throw new VolleyError(
        "SQL_ANALYSIS",
        `withWatermark needs a timestamp, but "${name}" is a ${type.sql}. Convert it first, as with toTimestamp or timestampSeconds`,
      );
    });
  }

  protected override otherSide(other: unknown, method: string): QueryNode {
    const node = nodeOf(other, this.session, method);
    return { site: node.site, names: node.names, build: (builder) => StaticTable.scan(node, builder) };
  }

  protected pathOfTable(name: string): string {
    return this.session.tableToChange(nameParts(name, "writeStream: table")).path;
  }

  /** Resolves the frame and writes all of its SQL. */
  protected plan(form: StreamOutput, site: CallSite): Promise<IncrementalPlan> {
    const { session, node } = this;
    const schema = this.#schema;
    const perform: Perform = (use) => session.perform("the static side of a join with a stream", { site }, use);
    return session.perform("a stream", { site, isDryRun: true }, async (action) => {
      const builder = BoundQuery.builderFor(action);
      const result = visible(await builder.resolve(node));
      requireDistinctNames(result.columns);
      const { frame, columns } = (await BoundQuery.ofFrame(builder, result)).withBigintSums();
      const records = {
        columns: (pathOfStream(frame)[0] as ScanFrame).stored,
        timeZone: session.settings.timeZone,
        inferred: schema === undefined,
        schema: schema?.kind === "zod" ? schema.schema : undefined,
      };
      const output: StepOutput = form === "dataFrames" ? { kind: "cache" } : { kind: "rows", columns, ...form };
      const steps = await splitFrame(frame, records, output, builder);
      const shared = { site, perform, functions: await builder.declareFunctions() };
      const reader = schema?.kind === "names" ? frameReader(session, schema.types, records.columns, site) : undefined;
      return {
        steps: steps.map((step, index) => ({
          frameReader: index === 0 ? reader : undefined,
          hasWatermark: step.spec.timed !== undefined,
          state: step.state,
          apply: (rows, batch) => stepRdd(step, shared, rows, batch),
        })),
        frameOfBatch: (rows) => frameOfPieces(session, rows as RDD<Piece>, columns, site),
      };
    });
  }
}

function frameOfPieces(
  session: SessionState,
  pieces: RDD<Piece>,
  columns: readonly Field[],
  site: CallSite,
): DataFrame {
  let table: Table | undefined;
  return new DataFrame(session, {
    site,
    names: columns.map(({ name }) => name),
    origin: "a batch of a stream",
    async build(builder) {
      const count = await pieces.getNumPartitions();
      const rdd = count === 0 ? session.context.parallelize<Piece>([], 1) : pieces;
      const options = { label: "batch", rdd, partitions: Math.max(1, count), columns, distributedFor: undefined };
      table ??= await measuredTable(options, builder.action);
      return builder.table(table);
    },
  });
}

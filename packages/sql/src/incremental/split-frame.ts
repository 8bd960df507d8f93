/**
 * Cuts the frame of a stream into steps. Each step is one query over a partition of a batch, and ends where the rows need
 * state: at a deduplication or an aggregation. `volley/streaming` keeps that state. The SQL is written once, when the
 * streaming query starts.
 */

import { withSaltedUuids } from "../analysis/unique-ids.js";
import { GENERATED_PREFIX, quoteName } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { footprintOf, hasTrait } from "../expression/footprint.js";
import { literal } from "../expression/node.js";
import { columnNode, itemsOf } from "../frame/columns.js";
import {
  type AggregateFrame,
  type DistinctFrame,
  type Frame,
  type JoinFrame,
  type ScanFrame,
  type WatermarkFrame,
  wholeFootprint,
} from "../frame/node.js";
import { namedScan } from "../frame/print.js";
import type { PartialMerge } from "../logical/aggregates.js";
import { piecesSelect } from "../sources/table.js";
import { INGESTED, type IngestSpec } from "../task/ingest-rows.js";
import type { Output } from "../task/outputs.js";
import { type StepSpec, TIMED } from "../task/run-step.js";
import { encode } from "../types/exchange-encoding.js";
import { containsType, type Field, isOneOf, toTransfer } from "../types/sql-type.js";
import { stateType } from "../types/state-values.js";
import { rolesAfter, type TimeRole, type TimeRoles, withLateWatermark } from "./event-time.js";
import { splitAggregation } from "./partial-aggregates.js";
import { notOnStreams, pathOfStream } from "./refusals.js";
import { StaticTable } from "./static-table.js";

/**
 * What follows a step whose rows are `[time, values]`. The time is the least watermark, in epoch milliseconds, at which the
 * row is late, or `Number.MAX_SAFE_INTEGER` if it never is.
 */
export type StepState =
  /** The next step takes the values of the first row of each key. */
  | {
      readonly kind: "deduplication";
      /** The positions of the keys among the values. */
      readonly keys: readonly number[];
      /** A key is forgotten when the watermark reaches the time of its row, or that time plus the delay. */
      readonly expiry: "never" | "time" | "delay";
      readonly signature: string;
    }
  /** The values are the keys, a count of rows and partial results. The next step takes the keys and the merged results. */
  | {
      readonly kind: "aggregation";
      readonly keyCount: number;
      readonly merges: readonly PartialMerge[];
      /** Whether the watermark closes the groups. */
      readonly hasEventTime: boolean;
      readonly signature: string;
    };

export interface BatchQuery {
  readonly spec: StepSpec;
  /** The rows of `spec.tables`. */
  readonly tables: readonly StaticTable[];
  /** Undefined for the last step. */
  readonly state: StepState | undefined;
}

/** The last step yields these. */
export type StepOutput = Output & { readonly kind: "rows" | "cache" };

const POSITION = { name: `${GENERATED_PREFIX}position`, id: `${GENERATED_PREFIX}position` };

/** `root` has passed `requireIncremental`, and `records` describes the rows of its stream. */
export async function splitFrame(
  root: Frame,
  records: IngestSpec,
  output: StepOutput,
  builder: QueryBuilder,
): Promise<BatchQuery[]> {
  const { analyzer } = builder.action;
  const [scan, ...path] = await withLateWatermark(pathOfStream(root), analyzer);
  const splitter = new Splitter(root, scan as ScanFrame, records, builder);
  let roles: TimeRoles = new Map();
  for (const frame of path) {
    if (frame.kind === "watermark") await splitter.watermark(frame);
    else if (frame.kind === "distinct") await splitter.deduplicate(frame, roles);
    else if (frame.kind === "aggregate") await splitter.aggregate(frame, roles);
    else splitter.apply(frame);
    roles = await rolesAfter(frame, roles, analyzer);
  }
  return splitter.finish(output);
}

/** Receives the nodes of a stream in their order, and ignores their own inputs. */
class Splitter {
  readonly #root: Frame;
  readonly #builder: QueryBuilder;
  readonly #steps: BatchQuery[] = [];
  readonly #scanToSql = new Map<ScanFrame, string>();
  // These describe the current step.
  #input: StepSpec["input"];
  #timed: StepSpec["timed"];
  #staticScans: ScanFrame[] = [];
  #rows: Frame;

  constructor(root: Frame, scan: ScanFrame, records: IngestSpec, builder: QueryBuilder) {
    this.#root = root;
    this.#builder = builder;
    this.#input = { kind: "records", ...records };
    this.#rows = this.#scanOf(scan, scan.stored, restored(scan.stored, INGESTED));
  }

  /** Adds a node that works row by row. */
  apply(frame: Frame): void {
    const rows = this.#rows;
    if (frame.kind === "join") {
      const right = frame.right as ScanFrame;
      this.#scanToSql.set(right, namedScan(staticName(this.#staticScans.length), right));
      this.#staticScans.push(right);
      this.#rows = joinInOrder(frame, rows);
    } else if (frame.kind === "text") {
      this.#rows = { ...frame, inputs: frame.inputs.map(({ name }) => ({ name, frame: rows })) };
    } else if (frame.kind === "select") {
      // Without this barrier, DuckDB could pass a user's function the rows that an earlier filter or join removes.
      const callsFunction = frame.conditions.some((condition) => hasTrait(footprintOf(condition), "udf"));
      const barrier = { kind: "limit", input: rows, clause: "OFFSET", count: 0, columns: rows.columns } as const;
      this.#rows = { ...frame, input: callsFunction ? barrier : rows };
    }
  }

  /** The rows are stored, because the task reads them twice: for their largest time, and for the rest of the step. */
  async watermark({ time }: WatermarkFrame): Promise<void> {
    const { sql, fields } = await this.#print();
    const micros = `epoch_us(c${fields.findIndex(({ name }) => name === time)})`;
    this.#timed = { sql: await this.#salted(`SELECT * FROM ${numbered(sql, fields)}`), micros };
    this.#rows = this.#scanOf(this.#rows, fields, restored(fields, TIMED));
  }

  async deduplicate(frame: DistinctFrame, roles: TimeRoles): Promise<void> {
    const { sql, fields } = await this.#print();
    const keys = frame.keys.map((id) => fields.findIndex(({ name }) => name === id));
    const isEventTime = (index: number) => roles.get(fields[index]?.name ?? "")?.isEventTime === true;
    const time = [...keys, ...fields.keys()].find(isEventTime);
    if (frame.isWithinWatermark && time === undefined)
      throw notOnStreams(
        "dropDuplicatesWithinWatermark without event time",
        "Call withWatermark first, and keep its column",
      );
    const ofKeys = keys.some(isEventTime) ? "time" : "never";
    const expiry = frame.isWithinWatermark ? "delay" : ofKeys;
    const signature = describeKeys(frame, fields, keys, roles);
    const closing = time === undefined ? "NULL" : closingTime(time, roles.get(fields[time]?.name ?? ""));
    await this.#endStep(sql, fields, closing, { kind: "deduplication", keys, expiry, signature });
    this.#input = { kind: "state", columns: fields };
    this.#rows = this.#scanOf(frame, fields, restored(fields, INGESTED));
  }

  async aggregate(frame: AggregateFrame, roles: TimeRoles): Promise<void> {
    const builder = this.#builder;
    const input = await this.#print();
    const positions = frame.keys.map((key) =>
      input.fields.findIndex(({ name }) => key.kind === "column" && key.id === name),
    );
    const keys = positions.map((index) => input.fields[index] as Field);
    const split = await splitAggregation(frame, input, keys, builder);
    const { fields } = split;
    const time = keys.findIndex(({ name }) => roles.get(name)?.isEventTime);
    const closing = time < 0 ? "NULL" : closingTime(time, roles.get(keys[time]?.name ?? ""));
    await this.#endStep(split.partialSql, fields, closing, {
      kind: "aggregation",
      keyCount: keys.length,
      merges: split.merges,
      hasEventTime: time >= 0,
      signature: `groupBy(${describeKeys(frame.input, input.fields, positions, roles)}).agg(${split.signature})`,
    });
    const merged = fields.filter((_, index) => index !== keys.length);
    this.#input = { kind: "state", columns: merged };
    const sql = split.finalSql(restored(merged, INGESTED));
    this.#rows = this.#scanOf(frame, (await builder.print(frame)).fields, sql);
  }

  async finish(output: StepOutput): Promise<BatchQuery[]> {
    const { sql, fields } = await this.#print();
    const convert =
      output.kind === "rows" ? (value: string, type: Field["type"]) => toTransfer(value, type, true) : encode;
    const items = fields.map(({ type }, index) => `${convert(`step.c${index}`, type)} AS c${index}`);
    await this.#addStep(`SELECT ${items.join(", ")} FROM ${numbered(sql, fields)}`, output, undefined);
    return this.#steps;
  }

  #print(): Promise<{ sql: string; fields: Field[] }> {
    return this.#builder.print(this.#rows, (scan) => this.#scanToSql.get(scan) as string);
  }

  /** Returns a scan with the columns of `frame`, whose rows are those of `sql`. */
  #scanOf({ columns }: Frame, stored: readonly Field[], sql: string): ScanFrame {
    const scan = { kind: "scan", table: 0, stored, columns } as const;
    this.#scanToSql.set(scan, sql);
    return scan;
  }

  async #endStep(sql: string, columns: readonly Field[], closing: string, state: StepState): Promise<void> {
    const items = columns.map(({ type }, index) => {
      if (containsType(type, (part) => isOneOf(part, "UNION", "TUPLE", "VARIANT")))
        throw notOnStreams(`the type ${type.sql} in its state`, "Cast the column, or drop it first");
      return `CAST(step.c${index} AS ${stateType(type).sql}) AS c${index}`;
    });
    const rows = `SELECT CAST(coalesce(${closing}, ${Number.MAX_SAFE_INTEGER}) AS DOUBLE) AS time, ${items.join(", ")} FROM ${numbered(sql, columns)}`;
    await this.#addStep(rows, { kind: "state", columns }, state);
  }

  async #addStep(sql: string, output: Output, state: StepState | undefined): Promise<void> {
    const builder = this.#builder;
    const footprint = wholeFootprint(this.#root);
    const spec: StepSpec = {
      input: this.#input,
      tables: this.#staticScans.map(({ stored }, index) => ({ name: staticName(index), ...piecesSelect(stored) })),
      timed: this.#timed,
      sql: await this.#salted(sql),
      output,
      runsWithoutRows: state?.kind === "aggregation" && state.keyCount === 0,
      readsClock: hasTrait(footprint, "clock"),
      isRandom: hasTrait(footprint, "random"),
      timeZone: builder.action.settings.timeZone,
      parameters: builder.parameters.all,
    };
    this.#steps.push({ spec, tables: this.#staticScans.map((scan) => StaticTable.of(builder.tableOf(scan))), state });
    this.#timed = undefined;
    this.#staticScans = [];
  }

  async #salted(sql: string): Promise<string> {
    if (!hasTrait(wholeFootprint(this.#root), "random")) return sql;
    const { analyzer } = this.#builder.action;
    return (await analyzer.print([await withSaltedUuids(analyzer, await analyzer.parse(sql))])).join();
  }
}

function staticName(index: number): string {
  return `${GENERATED_PREFIX}static_${index}`;
}

/** Returns a query as the table `step`, with the columns `c0`, `c1` and so on. */
function numbered(sql: string, fields: readonly Field[]): string {
  return `(${sql}) AS step(${fields.map((_, index) => `c${index}`).join(", ")})`;
}

/** Returns the query that gives the numbered columns of a task's table their names and types. */
function restored(fields: readonly Field[], table: string): string {
  const items = fields.map(({ name, type }, index) => {
    const value = type.id === "SQLNULL" ? "NULL" : `CAST(${table}.c${index} AS ${type.sql})`;
    return `${value} AS ${quoteName(name)}`;
  });
  return `SELECT ${items.join(", ") || "NULL"} FROM ${table}`;
}

/** A time between two milliseconds is late only once the watermark has reached the later one. */
function closingTime(index: number, role: TimeRole | undefined): string {
  const time = role?.window === undefined ? `step.c${index}` : `struct_extract(step.c${index}, 'end')`;
  return `ceil(epoch_us(${time}) / 1000)`;
}

function describeKeys({ columns }: Frame, fields: readonly Field[], keys: readonly number[], roles: TimeRoles): string {
  const described = keys.map((index) => {
    const { name, type } = fields[index] as Field;
    const role = roles.get(name);
    const meaning = role?.window === undefined ? type.sql : `window of ${role.window}`;
    return `${columns[index]?.name} ${meaning}${role?.isEventTime ? " of event time" : ""}`;
  });
  return described.join(", ");
}

/** DuckDB returns the rows of a join in any order, but a stream keeps that of their arrival. */
function joinInOrder(join: JoinFrame, rows: Frame): Frame {
  const valuesOf = (frame: Frame) => itemsOf(frame).map(({ value }) => value);
  const values = [...valuesOf(rows), literal("row_number() OVER ()")];
  const left = { kind: "select", input: rows, values, conditions: [], columns: [...rows.columns, POSITION] } as const;
  const columns = [...join.columns, POSITION];
  const joined = { ...join, left, values: [...join.values, columnNode(POSITION, "left")], columns };
  const sorted = { kind: "sort", input: joined, keys: [columnNode(POSITION)], columns } as const;
  return { kind: "select", input: sorted, values: valuesOf(join), conditions: [], columns: join.columns };
}

/** Runs the stages of one query as RDD jobs, and plans the query again whenever a stage has been measured. */

import { randomBytes } from "node:crypto";
import { type CollectionAccumulator, type RDD, type VolleyContext, VolleyError } from "volley";
import type { QueryOperator } from "volley/extend";
import {
  type BlockShuffle,
  createSource,
  declareFacts,
  mapBatchesAsync,
  type QueryStage,
  replicate,
  shuffleBlocks,
  slicePartitions,
} from "volley/extend";
import { isOptimized } from "volley/internal";
import { quoteName, selectList, withTables } from "../base/sql-text.js";
import type { LogicalPlan } from "../logical/nodes.js";
import { MIN_BYTES_PER_PARTITION, type PlannerInput } from "../planner/context.js";
import { gather, groupForWrite, mergeForWrite } from "../planner/exchanges.js";
import {
  type AggregateStates,
  type Fragment,
  type Input,
  type KeySample,
  type Measurement,
  partitionCount,
  type Relation,
  type ShuffledRows,
  type Stage,
  stagesOf,
  taskCount,
} from "../planner/physical.js";
import { planQuery } from "../planner/plan-query.js";
import { broadcastMemory } from "../planner/rules/broadcast-cost.js";
import { type Action, piecesInput, type StoredColumn, type TableScan, type TaskInput } from "../sources/table.js";
import { reportSlotMemory } from "../task/kernel.js";
import { type Output, PARTITION_COLUMN } from "../task/outputs.js";
import type { Piece } from "../task/pieces.js";
import { type FragmentSpec, runFragment, type TaskReport, type WholeQuery } from "../task/run-fragment.js";
import type { UserFunction } from "../task/user-functions.js";
import { encode } from "../types/exchange-encoding.js";
import { decimalDigits, type SqlType, scalarType } from "../types/sql-type.js";
import { skewAdvice } from "./skew-advice.js";

export interface CompiledQuery {
  readonly plan: LogicalPlan;
  /** By the id of the scan node. */
  readonly scans: ReadonlyMap<string, TableScan>;
  readonly functions: readonly UserFunction[];
  /** Set if the plan is the whole query in one task. */
  readonly whole?: WholeQuery;
}

interface StageResult {
  readonly shuffle: BlockShuffle<Piece>;
  readonly columns: readonly StoredColumn[];
}

/** Receives a function that returns the message, given one that turns generated names into those of the user. */
type Advise = (message: (label: (columns: string) => string) => string) => void;

const SAMPLE_OUTPUT: Output = {
  kind: "rows",
  columns: [
    { name: "key", type: scalarType("VARCHAR") },
    { name: "weight", type: scalarType("DOUBLE") },
  ],
  bigints: false,
};

/** A sum has 38 digits, so that of a task cannot overflow with fewer than ten billion such decimals. */
const MAX_SUMMED_DIGITS = 28;

/** DuckDB's memory limit in the slots of a context. It takes a job to find out, which only a large exchange needs. */
const contextToSlotMemory = new WeakMap<VolleyContext, number>();

function hasLargeBroadcast(result: Relation): boolean {
  return [...stagesOf(result), result].some((stage) => broadcastMemory(stage) > MIN_BYTES_PER_PARTITION);
}

export class StageRunner {
  readonly #query: CompiledQuery;
  readonly #action: Action;
  readonly #broadcastShare: number;
  readonly #measurements = new Map<string, Measurement>();
  readonly #withoutState = new Set<string>();
  readonly #wideSums = new Set<string>();
  readonly #results = new Map<string, StageResult>();
  /** By the id of the stage. The result has none. */
  readonly #reports = new Map<string | undefined, CollectionAccumulator<TaskReport>>();
  /** It changes at most once in a query, because stages that were planned without it may have to run again. */
  #slotMemory: number | undefined;
  /** Whether one task must produce the whole result. */
  gathersResult = false;
  /** Whether one task should write the result if it is small. */
  mergesSmallResult = false;
  /** The positions of the columns by which the result is written to directories, or -1 for one that it lacks. */
  groupsResultBy: readonly number[] = [];

  constructor(query: CompiledQuery, action: Action, broadcastShare: number) {
    this.#broadcastShare = broadcastShare;
    this.#query = query;
    this.#action = action;
    this.#slotMemory = contextToSlotMemory.get(action.context);
  }

  get logicalPlan(): LogicalPlan {
    return this.#query.plan;
  }

  /** Whether a plan with smaller tasks could need less memory than the current one. */
  get hasLargeTasks(): boolean {
    const sources = [...this.#query.scans.values()].map(({ source }) => source);
    return (
      sources.some((source) => source.kind === "partitions" && source.hasLargeSplits) || hasLargeBroadcast(this.plan())
    );
  }

  /** Returns the plan for the measurements so far. */
  plan(): Relation {
    const input = this.#plannerInput();
    const result = planQuery(this.#query.plan, input);
    if (this.gathersResult) return gather(result, input);
    const merges = this.mergesSmallResult && isOptimized(this.#action.context, "mergeSmallPartitions");
    return merges ? mergeForWrite(result, input) : groupForWrite(result, this.groupsResultBy, input);
  }

  #plannerInput(): PlannerInput {
    const { settings, context } = this.#action;
    const splitsSkew = isOptimized(context, "skewJoin");
    return {
      settings: {
        ...settings,
        slots: context.defaultParallelism,
        slotMemory: this.#slotMemory,
        broadcastShare: this.#broadcastShare,
        splitsSkew,
      },
      sources: new Map([...this.#query.scans].map(([id, { source }]) => [id, source])),
      measurements: this.#measurements,
      withoutState: this.#withoutState,
      wideSums: this.#wideSums,
    };
  }

  /** Returns DuckDB's operators, once a query has run whole. */
  operators(): readonly QueryOperator[] | undefined {
    return this.#reports.get(undefined)?.value.at(-1)?.operators;
  }

  /** Returns what the tasks of a stage, or else of the result, have reported. */
  metricsOf(stageId?: string): QueryStage["metrics"] {
    // A task that has run again counts once.
    const reports = [
      ...new Map(this.#reports.get(stageId)?.value.map((report) => [report.partition, report])).values(),
    ];
    if (reports.length === 0) return undefined;
    const names = ["rows", "rowsScanned", "bytesScanned", "spilledBytes"] as const;
    const totals = names.map((name) => [name, reports.reduce((sum, report) => sum + report[name], 0)]);
    const measurement = stageId === undefined ? undefined : this.#measurements.get(stageId);
    return { ...Object.fromEntries(totals), ...(measurement && { bytes: measurement.bytes }) };
  }

  /**
   * Runs all stages, each as soon as its dependencies have finished, and returns the final plan of the result. `onPlan`
   * receives the plan at the start and after each stage.
   */
  async runStages(onPlan: (result: Relation) => void, advise: Advise): Promise<Relation> {
    const userSignal = this.#action.signal;
    const controller = new AbortController();
    const cancel = () => controller.abort(userSignal?.reason);
    userSignal?.addEventListener("abort", cancel);
    if (userSignal?.aborted) cancel();
    const running = new Map<string, Promise<string>>();
    const isFinished = (stage: Stage) => this.#measurements.has(stage.id);
    try {
      for (;;) {
        const result = this.plan();
        if (this.#slotMemory === undefined && (this.#hasLargeShuffle(result) || hasLargeBroadcast(result))) {
          this.#slotMemory = await this.#askSlotMemory(controller.signal);
          continue;
        }
        onPlan(result);
        const remaining = stagesOf(result).filter((stage) => !isFinished(stage));
        if (remaining.length === 0) {
          await this.#adviseOnSkew(result.fragments, advise, controller.signal);
          return result;
        }
        for (const stage of remaining) {
          if (running.has(stage.id) || !stage.dependencies.every(isFinished)) continue;
          const finished = this.#adviseOnSkew(stage.fragments, advise, controller.signal)
            .then(() => this.#runStage(stage, controller.signal))
            .then(() => stage.id);
          // A failure is reported by the race below, which may not be waiting at that moment.
          finished.catch(() => undefined);
          running.set(stage.id, finished);
        }
        running.delete(await Promise.race(running.values()));
      }
    } finally {
      // Stages are still running if another one failed, or if the plan no longer needs them.
      userSignal?.removeEventListener("abort", cancel);
      controller.abort();
      await Promise.allSettled(running.values());
    }
  }

  /** Returns the RDD that evaluates `items` over the rows of the fragments. Their input stages must have finished. */
  toRdd<T>(fragments: readonly Fragment[], items: readonly string[], output: Output, stageId?: string): RDD<T> {
    const reports = this.#action.context.collectionAccumulator<TaskReport>();
    this.#reports.set(stageId, reports);
    return this.#action.site.attribute(() => this.#createRdd(fragments, items, output, reports));
  }

  async #adviseOnSkew(fragments: readonly Fragment[], advise: Advise, signal: AbortSignal): Promise<void> {
    const sample = (relation: Relation) => this.#collectSamples(relation, "advice", signal);
    for (const input of fragments.flatMap(({ inputs }) => inputs)) {
      const message = input.kind === "exchange" ? await skewAdvice(input, this.#plannerInput(), sample) : undefined;
      if (message !== undefined) advise(message);
    }
  }

  #collectSamples({ fragments, columns }: Stage | Relation, id: string, signal: AbortSignal): Promise<KeySample[]> {
    return this.#action.site.attribute(() =>
      this.toRdd<KeySample>(fragments, columns, SAMPLE_OUTPUT, id).collect({ signal }),
    );
  }

  #hasLargeShuffle(result: Relation): boolean {
    const isLarge = (stage: Stage) =>
      (this.#measurements.get(stage.id)?.bytes ?? stage.estimatedBytes) >
      partitionCount(stage) * MIN_BYTES_PER_PARTITION;
    const isSized = this.#action.settings.shufflePartitions === undefined;
    return isSized && stagesOf(result).some((stage) => stage.output.kind === "shuffle" && isLarge(stage));
  }

  async #askSlotMemory(signal: AbortSignal): Promise<number> {
    const { context, site } = this.#action;
    const [bytes] = await site.attribute(() =>
      createSource(context, [0], reportSlotMemory, { name: "slotMemory" }).collect({ signal }),
    );
    contextToSlotMemory.set(context, bytes!);
    return bytes!;
  }

  #createRdd<T>(
    fragments: readonly Fragment[],
    items: readonly string[],
    output: Output,
    reports: CollectionAccumulator<TaskReport>,
  ): RDD<T> {
    const { context, settings } = this.#action;
    const name = this.#action.site.operator;
    let firstPartition = 0;
    const stageTasks = fragments.reduce((sum, { tasks }) => sum + tasks, 0);
    const hasChosenCount = [...this.#query.scans.values()].some(({ source }) => source.kind === "repartition");
    const rdds = fragments.map((fragment) => {
      const inputs = fragment.inputs.map((input) => this.#taskInput(input));
      const spec: FragmentSpec = {
        sql: `SELECT ${selectList(items)} FROM (${fragment.sql}) AS fragment`,
        inputs: inputs.map(({ name, empty, reader, keyFilters }) => ({ name, empty, reader, keyFilters })),
        output,
        firstPartition,
        stageTasks,
        timeZone: settings.timeZone,
        seed: Math.random(),
        uuidSalt: randomBytes(8).readBigUInt64LE(),
        whole: this.#query.whole,
      };
      firstPartition += fragment.tasks;
      const { tasks, firstPartition: start } = fragment;
      const [first = context.parallelize([], 1), ...others] = inputs.map(({ rdd, all }) =>
        all ? replicate(rdd, tasks) : start === undefined ? rdd : slicePartitions(rdd, start, start + tasks),
      );
      const functions = this.#query.functions.filter((candidate) => spec.sql.includes(candidate.macro.name));
      const shared = functions.filter(({ isSerial }) => !isSerial && !hasChosenCount);
      const run = runFragment.bind(undefined, spec, functions, reports) as never;
      const rows = mapBatchesAsync([first, ...others], run, { name, rowFunctions: shared.map(({ f }) => f) });
      const partitionCount = hasChosenCount ? "chosen" : "default";
      return declareFacts(rows as RDD<T>, { reads: "serializes", yields: "newRows", partitionCount, morePartitions });
    });
    return rdds.length === 1 ? rdds[0]! : context.union(rdds);
  }

  async #runStage(stage: Stage, signal: AbortSignal): Promise<void> {
    const { output, fragments } = stage;
    const { site } = this.#action;
    if (output.kind === "sample") {
      const samples = await this.#collectSamples(stage, stage.id, signal);
      this.#measurements.set(stage.id, { bytes: 0, samples });
      return;
    }

    const wideSums = await this.#findWideSums(stage.states);
    for (const column of wideSums) this.#wideSums.add(column);
    // The next plan exports their states, and no longer has this stage.
    if (wideSums.length > 0) return;

    let types: SqlType[];
    try {
      types = await this.#typesOf(fragments[0]!, stage.columns);
    } catch (error) {
      if (stage.states === undefined || stage.states.calls.length === 0 || !VolleyError.is(error, "SQL_UNSUPPORTED"))
        throw error;
      // The next plan aggregates the rows themselves, and no longer has this stage.
      for (const { column } of stage.states.calls) this.#withoutState.add(column);
      return;
    }
    const items = types.map((type, index) => {
      // The cast removes the mark of an aggregate state, which Parquet cannot store.
      const value = `CAST(fragment.${stage.columns[index]} AS ${type.sql})`;
      return `${encode(value, type)} AS c${index}`;
    });
    const partition = output.kind === "shuffle" ? [`${output.partition} AS ${PARTITION_COLUMN}`] : [];
    const exchange: Output =
      output.kind === "shuffle"
        ? { kind: "exchange", target: "column", count: output.count }
        : { kind: "exchange", target: output.kind === "gather" ? "first" : "own" };
    const pairs = this.toRdd<[number, Piece]>(fragments, [selectList(items), ...partition], exchange, stage.id);
    const shuffle = site.attribute(() => shuffleBlocks(pairs, partitionCount(stage), { name: site.operator }));
    const restorers = await this.#stateRestorers(stage.states);
    const columns = types.map((type, index) => ({ type, ...restorers.get(stage.columns[index]!) }));

    const sizes = await shuffle.runMapStage({ signal });
    this.#results.set(stage.id, { shuffle, columns });
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    const tasks: (ShuffledRows | undefined)[] = Array.from({ length: taskCount(stage) });
    for (const report of this.#reports.get(stage.id)!.value) tasks[report.partition] = report.shuffled;
    const rows = this.metricsOf(stage.id)?.["rows"] ?? 0;
    this.#measurements.set(stage.id, { bytes, rows, partitionBytes: sizes, tasks });
  }

  async #findWideSums(states: AggregateStates | undefined): Promise<string[]> {
    if (states === undefined || states.sums.columns.length === 0) return [];
    const types = await this.#typesOf(states.sums.arguments, ["*"]);
    const isWide = (type: SqlType | undefined) =>
      type?.id === "DECIMAL" && decimalDigits(type).precision > MAX_SUMMED_DIGITS;
    return states.sums.columns.filter((_, index) => isWide(types[index]));
  }

  /** Returns, for each column that holds an aggregate state, the function that marks a plain value as that state. */
  async #stateRestorers(states: AggregateStates | undefined): Promise<Map<string, Pick<StoredColumn, "restore">>> {
    if (states === undefined || states.calls.length === 0) return new Map();
    const argumentTypes = await this.#typesOf(states.arguments, ["*"]);
    return new Map(
      states.calls.map((call) => {
        const types = argumentTypes.splice(0, call.constants.length);
        const values = call.constants.map((constant, index) => constant ?? `a${index}`);
        const nulls = selectList(types.map(({ sql }, index) => `CAST(NULL AS ${sql}) AS a${index}`));
        // The type of a state has no name, but it is the type of the same call over any rows.
        const example = `SELECT ${quoteName(call.function)}(${values.join(", ")}) EXPORT_STATE FROM (SELECT ${nulls})`;
        const restore = (sql: string) => `cast_to_type(${sql}, (${example}))`;
        return [call.column, { restore }];
      }),
    );
  }

  async #typesOf(fragment: Fragment, columns: readonly string[]): Promise<SqlType[]> {
    if (columns.length === 0) return [];
    const tables = fragment.inputs.map((input) => ({ name: input.name, sql: this.#taskInput(input).empty }));
    const sql = withTables(tables, `SELECT ${columns.join(", ")} FROM (${fragment.sql})`);
    return (await this.#action.analyzer.columnsOf(sql)).map(({ type }) => type);
  }

  #taskInput(input: Input): TaskInput & Pick<Input, "name" | "all"> {
    const { name, all } = input;
    if (input.kind === "scan")
      return { name, all, keyFilters: input.keyFilters, ...(this.#query.scans.get(input.scan)?.input as TaskInput) };
    const { shuffle, columns } = this.#results.get(input.stage.id) as StageResult;
    const rdd = input.slices === undefined ? shuffle.rdd : shuffle.slices(input.slices);
    return { name, all, ...piecesInput(rdd, columns, input.bindings) };
  }
}

function morePartitions(count: number): string {
  return `Call repartition(${count}) on the DataFrame before the slow functions. That loses the order of the rows.`;
}

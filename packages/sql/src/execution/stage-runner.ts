/** Runs the stages of one query as RDD jobs, and plans the query again whenever a stage has been measured. */

import { randomBytes } from "node:crypto";
import { type RDD, VolleyError } from "volley";
import { mapBatchesAsync, replicate, shuffleBlocks } from "volley/extend";
import { quoteString, selectList, withTables } from "../base/sql-text.js";
import type { LogicalPlan } from "../logical/nodes.js";
import {
  type AggregateStates,
  type Fragment,
  type Input,
  type KeySample,
  type Measurement,
  partitionCount,
  type Relation,
  type Stage,
  stagesOf,
} from "../planner/physical.js";
import { planQuery } from "../planner/plan-query.js";
import { type Action, piecesInput, type StoredColumn, type TableScan, type TaskInput } from "../sources/table.js";
import { type Output, PARTITION_COLUMN } from "../task/outputs.js";
import type { Piece } from "../task/pieces.js";
import { type FragmentSpec, runFragment } from "../task/run-fragment.js";
import type { UserFunction } from "../task/user-functions.js";
import { encode } from "../types/exchange-encoding.js";
import { type SqlType, scalarType } from "../types/sql-type.js";

export interface CompiledQuery {
  readonly plan: LogicalPlan;
  /** By the id of the scan node. */
  readonly scans: ReadonlyMap<string, TableScan>;
  readonly functions: readonly UserFunction[];
}

interface StageResult {
  readonly rdd: RDD<Piece>;
  readonly columns: readonly StoredColumn[];
}

const SAMPLE_OUTPUT: Output = {
  kind: "rows",
  columns: [
    { name: "key", type: scalarType("VARCHAR") },
    { name: "weight", type: scalarType("DOUBLE") },
  ],
  bigints: false,
};

export class StageRunner {
  readonly #query: CompiledQuery;
  readonly #action: Action;
  readonly #measurements = new Map<string, Measurement>();
  readonly #withoutState = new Set<string>();
  readonly #results = new Map<string, StageResult>();

  constructor(query: CompiledQuery, action: Action) {
    this.#query = query;
    this.#action = action;
  }

  /** Returns the plan for the measurements so far. */
  plan(): Relation {
    const { settings, context } = this.#action;
    return planQuery(this.#query.plan, {
      settings: { ...settings, slots: context.defaultParallelism },
      sources: new Map([...this.#query.scans].map(([id, { source }]) => [id, source])),
      measurements: this.#measurements,
      withoutState: this.#withoutState,
    });
  }

  /** Runs all stages, each as soon as its dependencies have finished, and returns the final plan of the result. */
  async runStages(): Promise<Relation> {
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
        const remaining = stagesOf(result).filter((stage) => !isFinished(stage));
        if (remaining.length === 0) return result;
        for (const stage of remaining) {
          if (running.has(stage.id) || !stage.dependencies.every(isFinished)) continue;
          running.set(
            stage.id,
            this.#runStage(stage, controller.signal).then(() => stage.id),
          );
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
  toRdd<T>(fragments: readonly Fragment[], items: readonly string[], output: Output): RDD<T> {
    return this.#action.site.attribute(() => this.#createRdd(fragments, items, output));
  }

  #createRdd<T>(fragments: readonly Fragment[], items: readonly string[], output: Output): RDD<T> {
    const { context, settings } = this.#action;
    const name = this.#action.site.operator;
    let firstPartition = 0;
    const rdds = fragments.map((fragment) => {
      const inputs = fragment.inputs.map((input) => this.#taskInput(input));
      const spec: FragmentSpec = {
        sql: `SELECT ${selectList(items)} FROM (${fragment.sql}) AS fragment`,
        inputs: inputs.map(({ name, empty, reader }) => ({ name, empty, reader })),
        output,
        firstPartition,
        timeZone: settings.timeZone,
        seed: Math.random(),
        uuidSalt: randomBytes(8).readBigUInt64LE(),
      };
      firstPartition += fragment.tasks;
      const [first = context.parallelize([], 1), ...others] = inputs.map(({ rdd, all }) =>
        all ? replicate(rdd, fragment.tasks) : rdd,
      );
      const functions = this.#query.functions.filter((candidate) => spec.sql.includes(candidate.name));
      return mapBatchesAsync([first, ...others], runFragment.bind(undefined, spec, functions) as never, {
        name,
      }) as RDD<T>;
    });
    return rdds.length === 1 ? rdds[0]! : context.union(rdds);
  }

  async #runStage(stage: Stage, signal: AbortSignal): Promise<void> {
    const { output, fragments } = stage;
    const { site } = this.#action;
    if (output.kind === "sample") {
      const samples = await site.attribute(() =>
        this.toRdd<KeySample>(fragments, stage.columns, SAMPLE_OUTPUT).collect({ signal }),
      );
      this.#measurements.set(stage.id, { bytes: 0, samples });
      return;
    }

    let types: SqlType[];
    try {
      types = await this.#typesOf(fragments[0]!, stage.columns);
    } catch (error) {
      if (stage.states === undefined || stage.states.calls.length === 0 || !VolleyError.is(error, "SQL_UNSUPPORTED"))
        throw error;
      // An example is the sum of BIGNUM. The next plan aggregates the rows themselves, and no longer has this stage.
      for (const { column } of stage.states.calls) this.#withoutState.add(column);
      return;
    }
    const items = types.map((type, index) => {
      // The cast removes the mark of an aggregate state, which Parquet cannot store.
      const value = `CAST(fragment.${stage.columns[index]} AS ${type.sql})`;
      return `${encode(value, type)} AS c${index}`;
    });
    const partition = output.kind === "shuffle" ? [`${output.partition} AS ${PARTITION_COLUMN}`] : [];
    const target = ({ shuffle: "column", gather: "first", store: "own" } as const)[output.kind];
    const pairs = this.toRdd<[number, Piece]>(fragments, [selectList(items), ...partition], {
      kind: "exchange",
      target,
    });
    const shuffle = site.attribute(() => shuffleBlocks(pairs, partitionCount(stage), { name: site.operator }));
    const restorers = await this.#stateRestorers(stage.states);
    const columns = types.map((type, index) => ({ type, ...restorers.get(stage.columns[index]!) }));

    const sizes = await shuffle.runMapStage({ signal });
    this.#results.set(stage.id, { rdd: shuffle.rdd, columns });
    this.#measurements.set(stage.id, { bytes: sizes.reduce((sum, size) => sum + size, 0) });
  }

  /** Returns, for each column that holds an aggregate state, the function that marks a plain value as that state. */
  async #stateRestorers(states: AggregateStates | undefined): Promise<Map<string, Pick<StoredColumn, "restore">>> {
    if (states === undefined || states.calls.length === 0) return new Map();
    const argumentTypes = await this.#typesOf(states.arguments, ["*"]);
    return new Map(
      states.calls.map((call) => {
        const signature = argumentTypes.splice(0, call.arity).map(({ sql }) => quoteString(sql));
        const restore = (sql: string) => `to_aggregate_state(${sql}, '${call.function}', [${signature.join(", ")}])`;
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
    if (input.kind === "scan") return { name, all, ...(this.#query.scans.get(input.scan)?.input as TaskInput) };
    const { rdd, columns } = this.#results.get(input.stage.id) as StageResult;
    return { name, all, ...piecesInput(rdd, columns, input.bindings) };
  }
}

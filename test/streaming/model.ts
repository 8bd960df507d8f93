/**
 * Random streaming programs, each with its answer on plain arrays. To cover another operator or sink, add an entry to
 * `STEPS`, `ENDINGS` or `SINKS`. The operators of DataFrames are in frame-model.ts.
 */

import { mkdirSync, readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { Prng } from "@volley/engine/lib/math/prng.js";
import type { VolleyContext } from "volley";
import type { SqlSession } from "volley/sql";
import {
  type DataStream,
  deltaSink,
  deltaSource,
  fileSink,
  fileSource,
  memorySource,
  type OutputMode,
  readStream,
  type Sink,
  type StreamingDataFrame,
  type StreamTable,
  tableOf,
} from "volley/streaming";
import { z } from "zod";
import { addFile, savedLines } from "./kit.ts";

export interface Row {
  readonly id: number;
  readonly key: unknown;
  readonly time: number;
  /** Null deletes the key of a table. */
  readonly value: string | null;
  /** The row was written in this round, after the round's changes of the table. */
  readonly round: number;
}

/** Every program emits such rows. A later one with the same key replaces an earlier one, except in append mode. */
export interface Output {
  readonly key: string;
  readonly value: string | null;
}

/** What a program joins with, as streams and as arrays. */
interface Others<T> {
  readonly changes: T;
  readonly right: T;
  readonly fixed: readonly Row[];
  readonly session: SqlSession;
}
export interface Streams extends Others<() => DataStream<Row>> {
  readonly context: VolleyContext;
  /** Adds `END` again to the batch whose input had it. The result has no event time. */
  withEnd(rows: DataStream<Row>): DataStream<Row>;
  /** Declares the event time, and then removes `END`. */
  timed(rows: DataStream<Row>): DataStream<Row>;
}
export type Arrays = Others<readonly Row[]>;

/** An operator that passes rows on. */
export interface Step {
  stream(rows: DataStream<Row>, others: Streams): DataStream<Row>;
  array(rows: readonly Row[], others: Arrays): readonly Row[];
  /** Returns the result of the same DataFrame over all input, in any order. */
  dataFrame?(rows: readonly Row[], others: Arrays): Promise<Row[]>;
}

export interface Ending {
  readonly modes: readonly OutputMode[];
  /** Whether the sink must get the rows in the order of the array. */
  readonly isOrdered?: true;
  /** Whether the output is the changes of a table, which replace each other in every mode. */
  readonly isTable?: true;
  stream(
    rows: DataStream<Row>,
    others: Streams,
  ): DataStream<Output> | StreamTable<string, string> | StreamingDataFrame<Output>;
  array(rows: readonly Row[], others: Arrays): Output[];
  /** Returns the result of the same DataFrame over all input, in any order. */
  dataFrame?(rows: readonly Row[], others: Arrays): Promise<Output[]>;
}

/** No row is this much older than an earlier one, so none is late. */
export const DELAY_MS = 20_000;
/** Moves the watermark past every other row. */
export const END: Row = { id: -1, key: null, time: 1e8, value: null, round: 0 };
const KEYS = [
  "a",
  "b",
  1,
  "1",
  null,
  ["a", 1],
  ["a", "1"],
  ["a", null],
  { shop: 1, user: "a" },
  { shop: 1, user: null },
];

export const label = (value: unknown) => JSON.stringify(value);
export const matches = (a: Row, b: Row) => label(a.key) === label(b.key) && !label(a.key).includes("null");
const joined = (row: Row, value: unknown): Row => ({ ...row, value: `${row.value}+${value}` });
export const firstOfEachId = (rows: readonly Row[]) =>
  rows.filter((row) => rows.find(({ id }) => id === row.id) === row);
const idsOf = (ids: readonly number[]) => String(ids.toSorted((a, b) => a - b));

export function lookUp(rows: readonly Row[], joinType: "inner" | "left", tableAt: (row: Row) => readonly Row[]): Row[] {
  return rows.flatMap((row) => {
    const value = tableAt(row).findLast((other) => matches(row, other))?.value ?? undefined;
    return value === undefined && joinType === "inner" ? [] : joined(row, value);
  });
}

const tableJoin = (joinType: "inner" | "left", deduplicates: boolean): Step => ({
  stream(rows, { changes }) {
    const table = (deduplicates ? changes().dropDuplicates((row) => row.id) : changes()).toTable(
      (row) => row.key,
      (row) => row.value,
    );
    return rows.join(table, { key: (row) => row.key, joinType }).map(([row, value]) => joined(row, value));
  },
  array(rows, { changes }) {
    const all = deduplicates ? firstOfEachId(changes) : changes;
    return lookUp(rows, joinType, (row) => all.filter(({ round }) => round <= row.round));
  },
});

const lookupJoin = (joinType: "inner" | "left"): Step => ({
  stream: (rows, { context, fixed }) =>
    rows
      .join(
        tableOf(() => context.parallelize(fixed.filter(({ value }) => value !== null)), {
          key: (row) => row.key,
          keep: "last",
        }),
        { key: (row) => row.key, joinType },
      )
      // The change of the table's row must stay with this row.
      .map(([row, other]) => (other ? Object.assign(other, joined(row, other.value)) : joined(row, undefined))),
  array: (rows, { fixed }) => lookUp(rows, joinType, () => fixed.filter(({ value }) => value !== null)),
});

export const twice = (row: Row) => [row, joined(row, "again")];

export const STEPS: Record<string, Step> = {
  filter: {
    stream: (rows) => rows.filter(({ id }) => id % 5 > 0),
    array: (rows) => rows.filter(({ id }) => id % 5 > 0),
  },
  flatMap: { stream: (rows) => rows.flatMap(twice), array: (rows) => rows.flatMap(twice) },
  mapAsync: { stream: (rows) => rows.mapAsync(async (row) => row), array: (rows) => rows },
  dropDuplicates: { stream: (rows) => rows.dropDuplicates((row) => row.id), array: firstOfEachId },
  withinWatermark: { stream: (rows) => rows.dropDuplicatesWithinWatermark((row) => row.id), array: firstOfEachId },
  innerTable: tableJoin("inner", false),
  leftTable: tableJoin("left", false),
  deduplicatedTable: tableJoin("left", true),
  innerTableOf: lookupJoin("inner"),
  leftTableOf: lookupJoin("left"),
};

export function groups(rows: readonly Row[]): [string, Row[]][] {
  const keys = [...new Set(rows.map(({ key }) => label(key)))];
  return keys.map((key) => [key, rows.filter((row) => label(row.key) === key)]);
}

/** The windows of 5 seconds that start every 2 seconds, oldest first. */
function windows(rows: readonly Row[]): { key: string; start: number; value: string }[] {
  const starts = Array.from({ length: 100 }, (_, index) => index * 2000);
  return starts.flatMap((start) =>
    groups(rows.filter(({ time }) => time >= start && time < start + 5000)).map(([key, inside]) => ({
      key,
      start,
      value: idsOf(inside.map(({ id }) => id)),
    })),
  );
}

const windowIds = (rows: DataStream<Row>) =>
  rows
    .map(({ key, id }) => ({ key, ids: [id] }))
    .groupByKey((row) => row.key)
    .window(5000, 2000)
    .reduce((a, b) => {
      a.ids.push(...b.ids);
      return a;
    });

const intervalJoin = (joinType: "inner" | "left"): Ending => ({
  modes: ["append"],
  stream: (rows, { right }) =>
    rows
      .join(right(), { leftKey: (row) => row.key, rightKey: (row) => row.key, before: 2000, after: 6000, joinType })
      .map(([left, other]) => ({ key: `${left.id} ${other?.id}`, value: Object.assign(left, joined(left, 1)).value })),
  array: (rows, { right }) =>
    rows.flatMap((left) => {
      const near = right.filter(
        (row) => matches(left, row) && row.time >= left.time - 2000 && row.time <= left.time + 6000,
      );
      const others = near.length === 0 && joinType === "left" ? [undefined] : near;
      return others.map((other) => ({ key: `${left.id} ${other?.id}`, value: joined(left, 1).value }));
    }),
});

const keyAndValue = ({ key, value }: Row): Output => ({ key: label(key), value });

export const ENDINGS: Record<string, Ending> = {
  rows: {
    modes: ["append"],
    isOrdered: true,
    stream: (rows) => rows.map(keyAndValue),
    array: (rows) => rows.map(keyAndValue),
  },
  toTable: {
    modes: ["append", "update"],
    isTable: true,
    stream: (rows) =>
      rows.toTable(
        (row) => label(row.key),
        (row) => row.value,
      ),
    array: (rows) => rows.map(keyAndValue),
  },
  count: {
    modes: ["update", "complete"],
    stream: (rows) =>
      rows
        .groupByKey((row) => row.key)
        .count()
        .map(({ key, value }) => ({ key: label(key), value: String(value) })),
    array: (rows) => groups(rows).map(([key, own]) => ({ key, value: String(own.length) })),
  },
  customState: {
    modes: ["update"],
    stream: (rows) =>
      rows
        .groupByKey((row) => row.key)
        .flatMapGroupsWithState<unknown[], Output>((key, own, state) => {
          state.update([...(state.value ?? []), ...own.map(({ value }) => value)]);
          return [{ key: label(key), value: label(state.value) }];
        }),
    array: (rows) => groups(rows).map(([key, own]) => ({ key, value: label(own.map(({ value }) => value)) })),
  },
  windows: {
    modes: ["append", "update", "complete"],
    stream: (rows) =>
      windowIds(rows).map(({ key, window, value }) => ({
        key: `${label(key)} ${window.start}`,
        value: idsOf(value.ids),
      })),
    array: (rows) => windows(rows).map(({ key, start, value }) => ({ key: `${key} ${start}`, value })),
  },
  latestWindow: {
    modes: ["append", "update"],
    isTable: true,
    stream: (rows) =>
      windowIds(rows).toTable(
        ({ key }) => label(key),
        ({ window, value }) => `${window.start} ${idsOf(value.ids)}`,
      ),
    array: (rows) => windows(rows).map(({ key, start, value }) => ({ key, value: `${start} ${value}` })),
  },
  sessions: {
    modes: ["append"],
    stream: (rows) =>
      rows
        .groupByKey((row) => row.key)
        .sessionWindow(3000)
        .aggregate<number[]>(
          [],
          (ids, row) => {
            ids.push(row.id);
            return ids;
          },
          (a, b) => [...a, ...b],
        )
        .map(({ key, window, value }) => ({ key: `${label(key)} ${window.start} ${window.end}`, value: idsOf(value) })),
    array: (rows) =>
      groups(rows).flatMap(([key, own]) => {
        const times = [...new Set(own.map(({ time }) => time))].sort((a, b) => a - b);
        const firsts = times.filter((time) => !times.some((other) => other < time && other + 3000 >= time));
        const lasts = times.filter((time) => !times.some((other) => other > time && other - 3000 <= time));
        return firsts.map((first, at) => ({
          key: `${key} ${first} ${lasts[at]! + 3000}`,
          value: idsOf(own.filter(({ time }) => time >= first && time <= lasts[at]!).map(({ id }) => id)),
        }));
      }),
  },
  innerJoin: intervalJoin("inner"),
  leftJoin: intervalJoin("left"),
};

/** How the output of one batch relates to that of the earlier ones. */
export type Effect = "adds" | "updates" | "replaces";

/** Returns the rows that a sink holds after these batches. */
export function contentsAfter(batches: readonly Output[][], effect: Effect): Output[] {
  if (effect === "adds") return batches.flat();
  if (effect === "replaces") return batches.at(-1) ?? [];
  return [...new Map(batches.flat().map((row) => [row.key, row])).values()].filter(({ value }) => value !== null);
}

interface SinkKind {
  readonly effects: readonly Effect[];
  readonly keepsOrder: boolean;
  open(context: VolleyContext, path: string, effect: Effect): { sink: Sink<Output>; read(): Promise<Output[]> };
}

const OUTPUT = z.object({ key: z.string(), value: z.string().nullable() });

export const SINKS: Record<string, SinkKind> = {
  memory: {
    effects: ["adds", "updates", "replaces"],
    keepsOrder: true,
    open(_context, _path, effect) {
      const batches: Output[][] = [];
      const sink: Sink<Output> = {
        async addBatch(rdd, batchId) {
          batches[batchId] = await rdd.collect();
        },
      };
      return { sink, read: async () => contentsAfter(batches, effect) };
    },
  },
  files: {
    effects: ["adds", "updates", "replaces"],
    keepsOrder: true,
    open: (_context, path, effect) => ({
      sink: fileSink(path, { changelog: true }),
      read: async () => contentsAfter(savedBatches(path), effect),
    }),
  },
  delta: {
    effects: ["adds", "updates", "replaces"],
    keepsOrder: false,
    open(context, path, effect) {
      const sink = deltaSink<unknown>(path, { schema: OUTPUT, key: effect === "updates" ? "key" : undefined });
      // The values of a table must be rows.
      const withRow = ({ key, value }: Output) => ({ key, value: value === null ? null : { value } });
      return {
        sink: { addBatch: (rdd, id, query) => sink.addBatch(query.isTable ? rdd.map(withRow) : rdd, id, query) },
        read: () => context.deltaTable(path, { schema: OUTPUT }).collect(),
      };
    },
  },
};

function savedBatches(path: string): Output[][] {
  const names = readdirSync(path).filter((name) => name.startsWith("batch-"));
  return names.sort().map((name) => savedLines(path, name).map((line) => JSON.parse(line)));
}

/** A log of rows that every run of a query reads with another limit. */
export interface Log {
  write(rows: readonly Row[], context: VolleyContext): unknown;
  read(context: VolleyContext, limit: number): DataStream<Row>;
  /** Replaces the files of the last `write` by others with the same rows. */
  correct?(): void;
}

/** Five large rows fit in a file of this size. */
const FILE_BYTES = 8000;

/** With `reusesNames`, each write replaces the earlier files by others with their names, sizes and modification times. */
function fileLog(path: string, reusesNames: boolean): Log {
  mkdirSync(path);
  let count = 0;
  let latest: [time: number, text: string][] = [];
  function deliver(time: number, text: string): void {
    // The order of the names is the opposite of that of the times.
    const name = `${999 - time}.json`;
    addFile(path, name, [reusesNames ? text.padEnd(FILE_BYTES) : text]);
    utimesSync(join(path, name), time, time);
  }
  return {
    write(rows) {
      latest = [];
      if (reusesNames) count = 0;
      for (let at = 0; at < rows.length; at += 5)
        latest.push([
          ++count,
          rows
            .slice(at, at + 5)
            .map(label)
            .join("\n"),
        ]);
      for (const [time, text] of latest) deliver(time, text);
    },
    correct() {
      for (const [time, text] of latest) deliver(time, ` ${text}`);
    },
    read: (context, limit) => readStream(context, fileSource<Row>(path, { format: "json", maxFilesPerTrigger: limit })),
  };
}

export const LOGS: Record<string, (path: string, numPartitions: number) => Log> = {
  memory() {
    const source = memorySource<Row>();
    return { write: (rows) => source.addData(rows), read: (context) => readStream(context, source) };
  },
  custom(_path, numPartitions) {
    const all: Row[] = [];
    return {
      write: (rows) => all.push(...rows),
      read: (context, limit) =>
        readStream<Row, number>(context, {
          latestOffset: (start = 0) => Math.min(start + 5 * limit, all.length),
          getBatch: (vc, start, end) => vc.parallelize(all.slice(start, end), numPartitions),
        }),
    };
  },
  files: (path) => fileLog(path, false),
  replacedFiles: (path) => fileLog(path, true),
  delta(path) {
    const schema = z.object({ json: z.string() });
    const parsed = schema.transform(({ json }) => JSON.parse(json) as Row);
    return {
      async write(rows, context) {
        // The first commit creates the table, even without rows.
        for (let at = 0; at === 0 || at < rows.length; at += 10) {
          const stored = rows.slice(at, at + 10).map((row) => ({ json: label(row) }));
          await context.parallelize(stored, 1).saveAsDeltaTable(path, { schema, mode: "append" });
        }
      },
      read: (context, limit) =>
        readStream(context, deltaSource(path, { schema: parsed, startingVersion: 0, maxCommitsPerTrigger: limit })),
    };
  },
};

/** Returns the rows of each round. Some repeat the id and the time of a recent row, with another value. */
export function randomRounds(random: Prng, rounds: number, hasLargeState = false): Row[][] {
  const all: Row[] = [];
  let now = 20;
  const largeRow = (key: unknown): Row => {
    const value = Array.from({ length: 200 }, () => random.nextInt(1e6).toString(36)).join("");
    all.push({ id: all.length, time: now * 1000, key, value, round: 0 });
    return all.at(-1)!;
  };
  return Array.from({ length: rounds }, (_, round) =>
    hasLargeState && round === 0
      ? KEYS.map(largeRow)
      : Array.from({ length: 2 + random.nextInt(12) }, () => {
          now += random.nextInt(2);
          const repeated = random.nextInt(5) === 0 ? all.at(-1 - random.nextInt(3)) : undefined;
          const { id, time } = repeated ?? { id: all.length, time: (now - random.nextInt(7)) * 1000 };
          const value = random.nextInt(hasLargeState ? 3 : 8) === 0 ? null : `v${all.length}`;
          all.push({ id, time, key: KEYS[random.nextInt(KEYS.length)], value, round });
          return all.at(-1)!;
        }),
  );
}

export interface Program {
  readonly steps: readonly Step[];
  readonly ending: Ending;
  /** Plain data, which a failure shows. */
  readonly settings: ReturnType<typeof drawRuns> & {
    readonly seed: number;
    readonly steps: readonly string[];
    readonly ending: string;
    /** The option of `writeStream`. Only a DataFrame has others than `sink`. */
    readonly destination: "sink" | "table" | "foreachBatch";
  };
}

export function pickWith(random: Prng) {
  return <T>(choices: readonly T[]) => choices[random.nextInt(choices.length)]!;
}

export function drawProgram(seed: number): Program {
  const random = new Prng(seed);
  const pick = pickWith(random);
  const steps = Array.from({ length: random.nextInt(4) }, () => pick(Object.keys(STEPS)));
  const ending = pick(Object.keys(ENDINGS));
  return {
    steps: steps.map((name) => STEPS[name]!),
    ending: ENDINGS[ending]!,
    settings: { seed, steps, ending, destination: "sink", ...drawRuns(random, ENDINGS[ending]!) },
  };
}

/** Draws the output mode, the sink, the sources, and the runs of the query in each round. */
export function drawRuns(random: Prng, { modes, isTable }: Ending) {
  const pick = pickWith(random);
  const outputMode = pick(modes);
  const effect = ({ append: "adds", update: "updates", complete: "replaces" } as const)[
    isTable ? "update" : outputMode
  ];
  const sink = pick(Object.keys(SINKS).filter((name) => SINKS[name]!.effects.includes(effect)));
  const log = () => ({ kind: pick(Object.keys(LOGS)), numPartitions: 1 + random.nextInt(3) });
  const logs = { rows: log(), changes: log(), right: log() };
  const run = (crash?: "computing" | "beforeSink" | "afterSink") => ({
    limits: { rows: 1 + random.nextInt(3), changes: 1 + random.nextInt(3), right: 1 + random.nextInt(3) },
    numPartitions: 1 + random.nextInt(3),
    isAvailableNow: random.nextInt(2) === 0,
    crash,
    /** The number of the run's batches before the crash. */
    crashAfter: random.nextInt(2),
  });
  const rounds = Array.from({ length: 1 + random.nextInt(2) }, () => [
    ...(random.nextInt(2) === 0 ? [run(pick(["computing", "beforeSink", "afterSink"] as const))] : []),
    run(),
  ]);
  // Later batches keep a segment above 4 KiB, so their removals must hide its entries. Smaller segments are always rewritten.
  const hasLargeState = random.nextInt(2) === 0;
  if (hasLargeState) {
    const { numPartitions } = rounds[0]![0]!;
    rounds.unshift([{ ...run(), numPartitions, limits: { rows: 3, changes: 3, right: 3 } }]);
  }
  const correctsFiles = random.nextInt(2) === 0;
  if (correctsFiles) {
    // No sink gets a row of the last round before its files are corrected.
    const refused = { ...run(pick(["computing", "beforeSink"] as const)), crashAfter: 0 };
    rounds.at(-1)!.unshift(refused);
  }
  return { hasLargeState, correctsFiles, outputMode, effect, sink, logs, rounds };
}

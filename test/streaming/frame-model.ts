/**
 * The operators of streaming DataFrames, as steps and endings of the programs in model.ts. Each has two oracles: arrays, and
 * the same DataFrame over all input. To cover another operator, add an entry to `OPERATORS`, `GROUPINGS` or `AGGREGATES`.
 */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { expect } from "vitest";
import * as F from "volley/sql";
import type { DataStream, StreamingDataFrame } from "volley/streaming";
import { sorted } from "./kit.ts";
import {
  type Arrays,
  DELAY_MS,
  drawRuns,
  END,
  ENDINGS,
  type Ending,
  firstOfEachId,
  groups,
  label,
  lookUp,
  matches,
  type Output,
  type Program,
  pickWith,
  type Row,
  STEPS,
  type Step,
  type Streams,
  twice,
} from "./model.ts";

type Frame = F.DataFrame<F.Row>;

interface Operator {
  frame(rows: Frame, table: Frame): Frame;
  array(rows: readonly Row[], others: Arrays): readonly Row[];
  /** Set for a deduplication: the columns of its key. A DataFrame may keep any of the rows that have one key. */
  readonly keys?: readonly string[];
}

/** What a program does between `toDF` and the end of its DataFrame. */
interface Chain {
  readonly operators: readonly string[];
  readonly hasWatermark: boolean;
  readonly hasNullTimes: boolean;
}

const RECORD = "id int, key string, time bigint, value string, round int, n int, big string, wide string, at string";
const PASSED = ["id", "key", "time", "round", "n", "big", "wide", "at"];
const WIDE_SCALE = 9;

/** Returns values that a double or a Date cannot hold. `wide` is the unscaled value of a decimal. */
function measuresOf({ id, round, time }: Row, { hasNullTimes }: Chain) {
  const n = id % 4 === 1 ? null : BigInt(((id * 7919 + round * 31) % 201) - 100);
  return {
    n,
    big: n === null ? null : (n % 3n === 0n ? -1n : 1n) * (2n ** 53n + 101n + n),
    wide: n === null ? null : 12345678901234567890123456789n + n * 100_000_001n,
    micros: hasNullTimes && id % 7 === 3 ? null : BigInt(time * 1000 + ((Math.abs(id) * 37) % 1000)),
  };
}
type Measures = ReturnType<typeof measuresOf>;

function decimalText(unscaled: bigint | null): string | null {
  return unscaled === null ? null : `${String(unscaled).slice(0, -WIDE_SCALE)}.${String(unscaled).slice(-WIDE_SCALE)}`;
}

function timeText(micros: bigint | null): string | null {
  if (micros === null) return null;
  const seconds = new Date(Number(micros / 1000n)).toISOString().slice(0, 19).replace("T", " ");
  return seconds + `.${String(micros % 1_000_000n).padStart(6, "0")}`.replace(/\.?0*$/, "");
}

function recordOf(row: Row, chain: Chain) {
  const { n, big, wide, micros } = measuresOf(row, chain);
  const key = row.key === null ? null : JSON.stringify(row.key);
  return {
    ...row,
    key,
    n: n === null ? null : Number(n),
    big: big?.toString() ?? null,
    wide: decimalText(wide),
    at: timeText(micros),
  };
}

function typed(records: Frame): Frame {
  const casts = ["cast(big as bigint) as big", `cast(wide as decimal(38, ${WIDE_SCALE})) as wide`];
  return records.selectExpr("id", "key", "time", "value", "round", "n", ...casts, "cast(at as timestamp) as at");
}

/** Returns the SQL of what `String` makes of a value. */
const text = (sql: string) => `coalesce(cast(${sql} as string), 'null')`;
const spaced = (sqls: readonly string[]) => `concat_ws(' ', ${sqls.map(text).join(", ")})`;

const entries = ({ fixed }: Pick<Arrays, "fixed">) => fixed.filter(({ value }) => value !== null);

/** Has one row for each key, because the order among the matches of one row is not defined. A null key must match nothing. */
function staticTable(session: F.SqlSession, others: Pick<Arrays, "fixed">): Frame {
  const matching = entries(others).filter((row) => matches(row, row));
  const rows = groups(matching).map(([key, own]) => ({ key, other: own.at(-1)!.value }));
  return session.createDataFrame([...rows, { key: null, other: "of null" }], "key string, other string");
}

const staticJoin = (joinType: "inner" | "left"): Operator => ({
  frame: (rows, table) =>
    rows
      .join(table, "key", joinType)
      .selectExpr(...PASSED, `concat(${text("value")}, '+', coalesce(other, 'undefined')) as value`),
  array: (rows, others) => lookUp(rows, joinType, () => entries(others)),
});

const filteringJoin = (joinType: "semi" | "anti"): Operator => ({
  frame: (rows, table) => rows.join(table, "key", joinType),
  array: (rows, others) =>
    rows.filter((row) => entries(others).some((other) => matches(row, other)) === (joinType === "semi")),
});

const deduplication = (...keys: string[]): Operator => ({
  keys,
  frame: (rows) => rows.dropDuplicates(...keys),
  array: firstOfEachId,
});

const marked = F.udf((value: string | null) => `<${value}>`, {
  args: ["varchar"],
  returns: "varchar",
  passNulls: true,
});

const OPERATORS: Record<string, Operator> = {
  select: {
    frame: (rows) =>
      rows.select(() => ({
        value: F.upper(F.col("value")),
        ...Object.fromEntries(PASSED.map((name) => [name, F.col(name)])),
      })),
    array: (rows) => rows.map((row) => ({ ...row, value: row.value?.toUpperCase() ?? null })),
  },
  selectExpr: {
    frame: (rows) => rows.selectExpr("concat(value, '#', id) as value", ...PASSED),
    array: (rows) => rows.map((row) => ({ ...row, value: row.value === null ? null : `${row.value}#${row.id}` })),
  },
  // It keeps END, because a filter that does not read the time runs before the watermark.
  where: {
    frame: (rows) => rows.where(() => F.sparkExpr`id % 3 <> 0`),
    array: (rows) => rows.filter(({ id }) => id % 3 !== 0),
  },
  generator: {
    frame: (rows) => rows.selectExpr(...PASSED, `explode(array(value, concat(${text("value")}, '+again'))) as value`),
    array: (rows) => rows.flatMap(twice),
  },
  udf: {
    frame: (rows) => rows.withColumn("value", () => marked(F.col("value"))),
    array: (rows) => rows.map((row) => ({ ...row, value: `<${row.value}>` })),
  },
  innerJoin: staticJoin("inner"),
  leftJoin: staticJoin("left"),
  semiJoin: filteringJoin("semi"),
  antiJoin: filteringJoin("anti"),
  dropDuplicates: deduplication("id"),
  // Rows with one id have one time.
  dropDuplicatesByTime: deduplication("id", "at"),
  withinWatermark: {
    ...deduplication("id"),
    // Only a stream has this method.
    frame: (rows) => (rows as unknown as StreamingDataFrame).dropDuplicatesWithinWatermark("id") as unknown as Frame,
  },
};

function start(records: Frame, { hasWatermark }: Chain): Frame {
  if (!hasWatermark) return typed(records);
  return typed(records)
    .withWatermark("at", DELAY_MS)
    .where(() =>
      F.col("at")
        .isNull()
        .or(F.col("at").lt(new Date(END.time))),
    );
}

function chainOnStream(rows: DataStream<Row>, chain: Chain, others: Streams) {
  const table = staticTable(others.session, others);
  // A query's watermark is the earliest of all, so each of them needs END.
  const input = chain.hasWatermark ? others.withEnd(rows) : rows;
  return input
    .map((row) => recordOf(row, chain))
    .toDF(others.session, RECORD)
    .transform((records: Frame) =>
      chain.operators.reduce((frame, name) => OPERATORS[name]!.frame(frame, table), start(records, chain)),
    );
}

function chainOnArray(rows: readonly Row[], chain: Chain, others: Arrays): readonly Row[] {
  return chain.operators.reduce((array, name) => OPERATORS[name]!.array(array, others), rows);
}

/** After a deduplication, it checks the keys, and continues with the first arrivals, which are those that a stream keeps. */
async function chainOnAllInput(input: readonly Row[], chain: Chain, others: Arrays): Promise<Frame> {
  const frameOf = (rows: readonly Row[]) => {
    const records = rows.map((row) => recordOf(row, chain));
    return start(others.session.createDataFrame(records, RECORD), chain);
  };
  const table = staticTable(others.session, others);
  let rows = input;
  let frame = frameOf(rows);
  for (const name of chain.operators) {
    const operator = OPERATORS[name]!;
    rows = operator.array(rows, others);
    if (operator.keys === undefined) {
      frame = operator.frame(frame, table);
      continue;
    }
    const kept = frame.dropDuplicates(...operator.keys).select("id");
    expect(sorted(await kept.collect())).toEqual(sorted(rows.map(({ id }) => ({ id }))));
    frame = frameOf(rows);
  }
  return frame;
}

const withoutMeasures = (frame: Frame) =>
  frame.selectExpr<Row & { key: string }>("id", `${text("key")} as key`, "time", "value", "round");
const withParsedKey = (row: Row & { key: string }): Row => {
  const { id, key, time, value, round } = row;
  return { id, key: JSON.parse(key), time, value, round };
};

function frameStep(chain: Chain): Step {
  return {
    stream(rows, others) {
      const after = chainOnStream(rows, chain, others).transform(withoutMeasures).toStream().map(withParsedKey);
      return others.timed(others.withEnd(after));
    },
    array: (rows, others) => chainOnArray(rows, chain, others),
    async dataFrame(rows, others) {
      return (await withoutMeasures(await chainOnAllInput(rows, chain, others)).collect()).map(withParsedKey);
    },
  };
}

/** The last steps of a DataFrame, which turn its rows into `Output`. */
interface Finish extends Pick<Ending, "modes" | "isOrdered"> {
  frame(rows: Frame): F.DataFrame<Output>;
  array(rows: readonly Row[], chain: Chain): Output[];
}

function frameEnding(chain: Chain, { frame, array, ...rest }: Finish): Ending {
  return {
    ...rest,
    stream: (rows, others) => chainOnStream(rows, chain, others).transform(frame),
    array: (rows, others) => array(chainOnArray(rows, chain, others), chain),
    dataFrame: async (rows, others) => frame(await chainOnAllInput(rows, chain, others)).collect(),
  };
}

const ALL_ROWS: Finish = {
  modes: ["append"],
  isOrdered: true,
  frame: (rows) => rows.selectExpr(`${text("key")} as key`, `${spaced(["value", "big", "wide", "at"])} as value`),
  array: (rows, chain) =>
    rows.map((row) => {
      const { big, wide, micros } = measuresOf(row, chain);
      return { key: label(row.key), value: `${row.value} ${big} ${decimalText(wide)} ${timeText(micros)}` };
    }),
};

interface Aggregate {
  readonly column: F.Column<unknown>;
  /** The SQL that makes an exact value of the result `x`. `ns` is the number of values in the column `n`. */
  readonly exact?: (x: string) => string;
  array(rows: readonly Measures[]): unknown;
}

const valuesOf = (rows: readonly Measures[], name: keyof Measures) => rows.flatMap((row) => row[name] ?? []);
const fold = (name: keyof Measures, f: (a: bigint, b: bigint) => bigint) => (rows: readonly Measures[]) => {
  const values = valuesOf(rows, name);
  return values.length === 0 ? null : values.reduce(f);
};
const sumOf = (name: keyof Measures) => fold(name, (a, b) => a + b);
const minOf = (name: keyof Measures) => fold(name, (a, b) => (a - b < 0n ? a : b));
const maxOf = (name: keyof Measures) => fold(name, (a, b) => (a - b > 0n ? a : b));
const whole = (sql: string) => `cast(round(${sql}) as bigint)`;

/** Returns the sum of the squared differences of all pairs. Unlike a variance, it is an integer, so rounding cannot differ. */
function pairSquares(rows: readonly Measures[], minCount: number): bigint | null {
  const values = valuesOf(rows, "n");
  if (values.length < minCount) return null;
  return values.flatMap((a, index) => values.slice(index).map((b) => (a - b) ** 2n)).reduce((a, b) => a + b);
}

const AGGREGATES: Record<string, Aggregate> = {
  count: { column: F.count(), array: (rows) => rows.length },
  sumOfBig: { column: F.sum(F.col("big")), array: sumOf("big") },
  minOfBig: { column: F.min(F.col("big")), array: minOf("big") },
  maxOfBig: { column: F.max(F.col("big")), array: maxOf("big") },
  sumOfWide: { column: F.sum(F.col("wide")), array: (rows) => decimalText(sumOf("wide")(rows)) },
  minOfWide: { column: F.min(F.col("wide")), array: (rows) => decimalText(minOf("wide")(rows)) },
  earliest: { column: F.min(F.col("at")), array: (rows) => timeText(minOf("micros")(rows)) },
  latest: { column: F.max(F.col("at")), array: (rows) => timeText(maxOf("micros")(rows)) },
  mean: { column: F.avg(F.col("n")), exact: (x) => whole(`${x} * ns`), array: sumOf("n") },
  varPop: {
    column: F.varPop(F.col("n")),
    exact: (x) => whole(`${x} * ns * ns`),
    array: (rows) => pairSquares(rows, 1),
  },
  deviation: {
    column: F.stddev(F.col("n")),
    exact: (x) => whole(`${x} * ${x} * ns * (ns - 1)`),
    array: (rows) => pairSquares(rows, 2),
  },
};

interface Grouping {
  readonly byKey: boolean;
  readonly window?: readonly [sizeMs: number, slideMs: number];
}

const GROUPINGS: Record<string, Grouping> = {
  total: { byKey: false },
  byKey: { byKey: true },
  tumbling: { byKey: false, window: [4000, 4000] },
  tumblingByKey: { byKey: true, window: [7000, 7000] },
  sliding: { byKey: false, window: [6000, 3000] },
  slidingByKey: { byKey: true, window: [5000, 2000] },
};

/** Returns the rows of each group, by the start of its window and its key. */
function groupsOf(rows: readonly Row[], { byKey, window }: Grouping, chain: Chain): [string, readonly Row[]][] {
  const split = (inside: readonly Row[], name: string): [string, readonly Row[]][] =>
    byKey ? groups(inside).map(([key, own]) => [`${name} ${key}`, own]) : [[name, inside]];
  if (window === undefined) return split(rows, "all");
  const [sizeMs, slideMs] = window;
  const timed = rows.filter((row) => measuresOf(row, chain).micros !== null);
  return Array.from({ length: 100 }, (_, index) => index * slideMs).flatMap((from) => {
    const inside = timed.filter(({ time }) => time >= from && time < from + sizeMs);
    return inside.length === 0 ? [] : split(inside, String(timeText(BigInt(from * 1000))));
  });
}

function aggregation(grouping: Grouping, names: readonly string[], { hasWatermark }: Chain): Finish {
  const { byKey, window } = grouping;
  const keys = byKey ? ["key"] : [];
  const columns = () => ({
    ns: F.count(F.col("n")),
    ...Object.fromEntries(names.map((name) => [name, AGGREGATES[name]!.column])),
  });
  function totals(rows: Frame): Frame {
    if (window === undefined) return byKey ? rows.groupBy("key").agg(columns) : rows.agg(columns);
    const windowed = rows.withColumn("w", () =>
      F.window(F.col("at"), `${window[0]} milliseconds`, `${window[1]} milliseconds`),
    );
    return windowed.groupBy("w", ...keys).agg(columns);
  }
  return {
    modes: window !== undefined && hasWatermark ? ["append", "update", "complete"] : ["update", "complete"],
    frame: (rows) =>
      totals(rows).selectExpr(
        `${spaced([window === undefined ? "'all'" : "w.start", ...keys])} as key`,
        `${spaced(["ns", ...names.map((name) => AGGREGATES[name]!.exact?.(name) ?? name)])} as value`,
      ),
    array: (rows, chain) =>
      groupsOf(rows, grouping, chain).map(([key, own]) => {
        const measures = own.map((row) => measuresOf(row, chain));
        const results = names.map((name) => String(AGGREGATES[name]!.array(measures)));
        return { key, value: [valuesOf(measures, "n").length, ...results].join(" ") };
      }),
  };
}

/** Draws a program with a DataFrame among its typed steps, at its end, or both. */
export function drawFrameProgram(seed: number): Program {
  const random = Prng.fromParts(seed, 3);
  const pick = pickWith(random);
  function drawChain(minLength: number): Chain {
    const operators = Array.from({ length: minLength + random.nextInt(3) }, () => pick(Object.keys(OPERATORS)));
    // That operator forgets the key of a row without a time at once, so its result would depend on the batches.
    const forgetsNullTimes = operators.includes("withinWatermark");
    const hasWatermark = forgetsNullTimes || random.nextInt(4) > 0;
    return { operators, hasWatermark, hasNullTimes: !forgetsNullTimes && random.nextInt(2) === 0 };
  }
  const endsAsFrame = random.nextInt(4) > 0;
  const steps = Array.from({ length: random.nextInt(3) }, () => pick(Object.entries(STEPS)));
  if (!endsAsFrame || random.nextInt(4) === 0) {
    const chain = drawChain(1);
    steps.splice(random.nextInt(steps.length + 1), 0, [label(chain), frameStep(chain)]);
  }
  function drawEnding(): [string, Ending] {
    if (!endsAsFrame) return pick(Object.entries(ENDINGS));
    const isAggregation = random.nextInt(4) > 0;
    const chain = drawChain(isAggregation ? 0 : 1);
    if (!isAggregation) return [label(chain), frameEnding(chain, ALL_ROWS)];
    const [name, grouping] = pick(Object.entries(GROUPINGS));
    const aggregates = Object.keys(AGGREGATES).filter(() => random.nextInt(3) > 0);
    return [`${label(chain)} ${name} ${aggregates}`, frameEnding(chain, aggregation(grouping, aggregates, chain))];
  }
  const [endingName, ending] = drawEnding();
  const runs = drawRuns(random, ending);
  // A named table has no key to update.
  const ofFrames = runs.effect === "updates" ? ["foreachBatch" as const] : (["foreachBatch", "table"] as const);
  const destination = endsAsFrame ? pick(["sink" as const, ...ofFrames]) : "sink";
  const sink = { sink: runs.sink, foreachBatch: "memory", table: "delta" }[destination];
  return {
    steps: steps.map(([, step]) => step),
    ending,
    settings: { seed, steps: steps.map(([name]) => name), ending: endingName, ...runs, destination, sink },
  };
}

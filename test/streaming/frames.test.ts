/** Streaming DataFrames. Their oracle is the same DataFrame over all rows, and for files also DuckDB. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, expectTypeOf, it } from "vitest";
import * as F from "volley/sql";
import {
  deltaSink,
  deltaSource,
  fileSink,
  fileSource,
  memorySink,
  memorySource,
  readStream,
  type StreamingDataFrame,
  type WriteStreamOptions,
} from "volley/streaming";
import { z } from "zod";
import { warningsOf } from "../kit/warnings.ts";
import { errorOf, startFixture } from "../sql/fixture.ts";
import { expectedRows } from "../sql/oracle.ts";
import { AVAILABLE_NOW, addFile, allRows, feed, sorted, temporaryDirectories } from "./kit.ts";

const { vc, duckDb } = await startFixture({ master: "local[2]", logLevel: "silent" });
const newDirectory = temporaryDirectories();
const session = await F.SqlSession.create(vc, { warehouse: newDirectory(), timeZone: "Asia/Kolkata" });

const TRADE = { id: "integer", symbol: "varchar", price: "decimal(12, 2)", at: "timestamptz" } as const;
type Trade = F.RowOf<typeof TRADE>;
type Options = Omit<WriteStreamOptions<unknown>, "sink" | "lateRowSink">;

const minute = (n: number) => new Date(Date.UTC(2024, 0, 1, 0, n));
const trade = (id: number, symbol: string | null, price: number | null, at: number | null): Trade => ({
  id,
  symbol,
  price,
  at: at === null ? null : minute(at),
});
const BATCHES = [
  [trade(1, "a", 1.1, 0), trade(2, "b", 2.25, 1), trade(3, "a", null, 4), trade(4, null, 7, null)],
  [trade(5, "c", 0.1, 6), trade(6, "a", 0.2, 7), trade(7, "a", -3, 11)],
  [trade(8, "b", 1e9, 12), trade(9, "\u{1F600}", 5, 12), trade(10, "\uFFFD", 5, 30)],
];
const NAMES = session.createDataFrame(
  [
    { symbol: "b", name: "Beta" },
    { symbol: "a", name: "Alpha" },
  ],
  { symbol: "varchar", name: "varchar" },
);

const trades = (source = memorySource<Trade>()) => readStream(vc, source).toDF(session, TRADE);

/** Returns the rows of each batch. */
async function run<U>(
  f: (frame: StreamingDataFrame<Trade>) => Pick<StreamingDataFrame<U>, "writeStream">,
  options: Options = {},
  batches = BATCHES,
) {
  const source = memorySource<Trade>();
  const sink = memorySink<U>();
  await using query = await f(trades(source)).writeStream({ sink, ...options });
  await feed(query, source, ...batches);
  return { rows: allRows(sink), last: sink.batches.at(-1)?.rows ?? [], progress: query.recentProgress };
}

type Step = (frame: F.DataFrame<Trade>) => F.DataFrame<F.Row>;

const overAllRows = (f: Step) => f(session.createDataFrame(BATCHES.flat(), TRADE)).collect();
const isKnown = F.udf((symbol: string | null) => (symbol as string).toUpperCase() !== "B", {
  args: ["varchar"],
  returns: "boolean",
  passNulls: true,
});

describe("row by row", () => {
  it.each<[string, Step]>([
    [
      "columns",
      (df) =>
        df
          .withColumn("hour", (c) => F.hour(c.at))
          .withColumnRenamed("id", "n")
          .fillna({ price: 0 })
          .drop("at"),
    ],
    ["SQL text", (df) => df.selectExpr("*", "price / 3 as third", "explode(array(1, 2)) as copy")],
    ["a Date", (df) => df.where((c) => c.at.gt(minute(5))).select((c) => ({ id: c.id, nothing: F.lit(null) }))],
    ["a guarded function", (df) => df.where((c) => c.symbol.isNotNull()).where((c) => isKnown(c.symbol))],
    [
      "sliding windows",
      (df) => df.withWatermark("at", "1 day").withColumn("w", (c) => F.window(c.at, "10 minutes", "4 minutes")),
    ],
    ["unpivot", (df) => df.unpivot("symbol", ["id", "price"], "measure", "value")],
  ])("%s give the rows of a DataFrame, in their order", async (_, f) => {
    expect((await run((df) => df.transform(f))).rows).toEqual(await overAllRows(f));
  });

  it.each(["inner", "left", "semi", "anti"] as const)(
    "a join of the type %s keeps the order of the stream",
    async (how) => {
      const f: Step = (df) => df.alias("t").join(NAMES.alias("n"), "symbol", how).select("t.id", "symbol");
      expect((await run((df) => df.transform(f))).rows).toEqual(await overAllRows((df) => f(df).orderBy("id")));
    },
  );

  it("has the types and the schema of a DataFrame", async () => {
    const totals = trades().join(NAMES, "symbol", "left").groupBy("name").count();
    expectTypeOf(totals).toEqualTypeOf<StreamingDataFrame<{ name: string | null; count: number }>>();
    expect(await totals.schema()).toEqual([
      { name: "name", type: "VARCHAR" },
      { name: "count", type: "BIGINT" },
    ]);
    // @ts-expect-error The column does not exist.
    expect((await errorOf(trades().select("nothing").schema())).code).toBe("SQL_ANALYSIS");
  });

  it("reads the static side again when it has changed", async () => {
    const files = newDirectory();
    addFile(files, "1.csv", ["symbol,rank", "a,1"]);
    await NAMES.write.saveAsTable("names");
    const source = memorySource<Trade>();
    const sink = memorySink();
    const joined = trades(source).join(session.table("names"), "symbol").join(session.read.csv(files), "symbol");
    await using query = await joined.select("name", "rank").writeStream({ sink });
    await feed(query, source, [trade(1, "a", 1, 0), trade(2, "b", 1, 0)]);
    await session.execute("update names set name = upper(name)");
    addFile(files, "2.csv", ["symbol,rank", "b,2"]);
    await feed(query, source, [trade(3, "b", 1, 0)]);
    expect(allRows(sink)).toEqual([
      { name: "Alpha", rank: 1 },
      { name: "BETA", rank: 2 },
    ]);
  });

  it("repeats the clock and the random values of a batch, and of no other", async () => {
    const source = memorySource<Trade>();
    const stamped = () =>
      trades(source)
        .select((c) => ({ id: c.id, now: F.currentTimestamp(), uuid: F.uuid(), draw: F.rand() }))
        .toStream();
    const attempts: { timeMs: number; rows: { now: Date; uuid: string; draw: number }[] }[] = [];
    await using query = await stamped()
      .union(stamped())
      .writeStream({
        retry: { attempts: 2, minDelayMs: 1 },
        sink: {
          async addBatch(rdd, _, { batchTimeMs }) {
            if (attempts.push({ timeMs: batchTimeMs, rows: await rdd.collect() }) === 1) throw new Error("once");
          },
        },
      });
    await feed(query, source, ...BATCHES.slice(0, 2));
    expect(attempts[1]).toEqual(attempts[0]);
    for (const { timeMs, rows } of attempts)
      expect(new Set(rows.map(({ now }) => Number(now)))).toEqual(new Set([timeMs]));
    const rows = attempts.slice(1).flatMap(({ rows }) => rows);
    expect(new Set(rows.map(({ uuid }) => uuid)).size).toBe(14);
    expect(new Set(rows.map(({ draw }) => draw)).size).toBe(14);
  });

  it("takes the columns from a source that has types", async () => {
    const [parquet, delta, json] = [join(newDirectory(), "files"), newDirectory(), newDirectory()];
    const stored = session.createDataFrame(BATCHES.flat(), TRADE).withColumn("day", (c) => F.toDate(c.at));
    await stored.write.parquet(parquet);
    await stored.write.delta(delta);
    for (const source of [fileSource(parquet, { format: "parquet" }), deltaSource(delta)]) {
      const frame = readStream(vc, source)
        .filter(() => true)
        .toDF(session);
      expect(await frame.schema()).toEqual(await stored.schema());
      const sink = memorySink();
      await (await frame.writeStream({ sink, trigger: AVAILABLE_NOW })).awaitTermination();
      expect(allRows(sink)).toEqual(await stored.collect());
    }
    const declared = readStream(vc, fileSource(json, { format: "json", schema: z.object({ n: z.int32() }) }));
    expect(await declared.toDF(session).schema()).toEqual([{ name: "n", type: "INTEGER" }]);
    const changed = declared.map((row) => row).toDF(session);
    expect((await errorOf(changed.schema())).message).toMatch(/toDF needs a schema/);
  });
});

describe("input", () => {
  it("keeps the microseconds of a Delta table and of Parquet files, also in a partition column", async () => {
    const stored = session.sql`select 1 as id, make_timestamptz(1704067200123000 + n) as "at", make_timestamp(n) as local,
      date '2024-01-02' as day, make_timestamptz(7) as part from (values (456), (789)) t(n)`;
    const [parquet, delta] = [join(newDirectory(), "files"), newDirectory()];
    await stored.write.parquet(parquet);
    await stored.write.delta(delta, { partitionBy: ["day", "part"] });
    const strings = (df: F.DataFrame) =>
      df.dropDuplicates("id", "at").selectExpr("concat_ws('|', at, local, day, part) as text");
    for (const source of [fileSource(parquet, { format: "parquet" }), deltaSource(delta)]) {
      const sink = memorySink();
      const query = await readStream(vc, source)
        .toDF(session)
        .transform(strings)
        .writeStream({ sink, trigger: AVAILABLE_NOW });
      await query.awaitTermination();
      expect(sorted(allRows(sink))).toEqual(sorted(await strings(stored).collect()));
      // Functions on typed rows still get Dates.
      const typed = memorySink<F.Row>();
      await (await readStream(vc, source).writeStream({ sink: typed, trigger: AVAILABLE_NOW })).awaitTermination();
      expect(allRows(typed)[0]?.at).toBeInstanceOf(Date);
    }
  });

  it("takes an instant as text only with its zone, and says how to convert other values", async () => {
    const read = (at: unknown) => session.createDataFrame([{ at }], "at timestamp").collect();
    expect(await read("2024-01-01T05:31:00+05:30")).toEqual([{ at: minute(1) }]);
    expect((await errorOf(read("2024-01-01 05:31:00"))).message).toMatch(/varchar, and cast/);
    for (const type of ["date", "timestamp_ntz"]) {
      const shifted = session.createDataFrame([["2024-01-02T23:00:00-05:00"]], `at ${type}`);
      expect((await errorOf(shifted.collect())).code).toBe("INVALID_DATA");
    }
    expect((await errorOf(read(1704067200000))).message).toMatch(/new Date/);
  });

  it("warns of a field in another case, and of a batch without any event time", async () => {
    const warnings = warningsOf(vc);
    const source = memorySource<object>();
    const timed = readStream(vc, source).toDF(session, "at timestamp").withWatermark("at", 0);
    await using query = await timed.writeStream({ sink: memorySink() });
    await feed(query, source, [{ at: minute(0) }], new Array(100).fill({ At: minute(0) }));
    expect(warnings).toEqual([
      expect.stringMatching(/"at" is null .* "At"/),
      expect.stringMatching(/100 rows .* is null/),
    ]);
  });

  it("converts Kafka's bytes to text, and rows to JSON", async () => {
    const messages = session.createDataFrame(
      [{ value: Buffer.from("café") }, { value: Buffer.from("café", "latin1") }],
      "value binary",
    );
    const strings = messages.selectExpr("try_cast(value as string) as text", "1 as `a b`");
    expect(await strings.selectExpr("to_json(struct(*)) as value").collect()).toEqual([
      { value: '{"text":"café","a b":1}' },
      { value: '{"a b":1}' },
    ]);
    expect((await errorOf(messages.selectExpr("cast(value as string)").collect())).message).toMatch(
      /not UTF-8.*try_cast/,
    );
  });
});

describe("state", () => {
  const aggregates = (c: F.Columns<Trade>) => ({
    rows: F.count(),
    prices: F.count(c.price),
    ids: F.sum(c.id),
    total: F.sum(c.price),
    mean: F.avg(c.price),
    meanId: F.round(F.avg(c.id), 6),
    spread: F.max(c.price).minus(F.min(c.price)),
    symbol2: F.max(c.symbol),
    open: F.min(F.struct({ at: c.at, price: c.price })).getField("price"),
    deviations: F.array(F.round(F.stddev(c.id), 9), F.round(F.varPop(c.id), 9)),
    large: F.countIf(c.price.gt(2)),
    text: F.sparkExpr`avg(price) filter (where id > 1) + count(*)`,
  });

  it.each<[string, Step]>([
    ["by key", (df) => df.groupBy("symbol").agg(aggregates)],
    ["of all rows", (df) => df.agg(aggregates)],
    [
      "by window, with later steps",
      (df) =>
        df
          .withWatermark("at", 0)
          .withColumn("window", (c) => F.window(c.at, "10 minutes", "5 minutes"))
          .groupBy("window", "symbol")
          .agg(aggregates)
          .join(NAMES, "symbol", "left")
          .where((c) => c.ids.gt(2))
          .unnest("window"),
    ],
  ])("aggregates %s equal those of a DataFrame", async (_, f) => {
    const { last } = await run((df) => df.transform(f), { outputMode: "complete" });
    expect(sorted(last)).toEqual(sorted(await overAllRows(f)));
  });

  it("passes every type through deduplication, as a key and as a value", async () => {
    const every = F.expr`{
      big: 9007199254740993 + id % 3, huge: (1::hugeint << 100) + id % 3, wide: 12345678901234567890.123456789 + id % 3,
      negative: -0.05 * (id % 3), nan: 'nan'::double, bytes: '\xFF\x00'::blob, day: date '1969-12-31', empty: []::int[],
      micros: timestamptz '2024-01-01 00:00:00.000001Z', nanos: timestamp_ns '2024-01-01 00:00:00.123456789',
      span: interval '1 month 2 days 3 seconds', map: map {1: [null, 'x']}, mark: chr(65279) || 'x', "7": null::int }`;
    const f: Step = (df) =>
      df
        .select((c) => ({ id: c.id, key: every, copy: every, zero: F.expr`-0.0::double * (id % 2 - 0.5)` }))
        .dropDuplicates("key")
        .dropDuplicates("zero")
        .select((c) => ({ id: c.id, strings: F.expr`[key::varchar, copy::varchar]` }));
    const { rows } = await run(
      (df) => df.transform(f),
      {},
      BATCHES.flat()
        .map((row) => [row])
        .slice(0, 4),
    );
    expect(rows).toEqual(await overAllRows((df) => f(df.where((c) => c.id.eq(1)))));
  });

  it("counts late rows and rows without a time as input rows", async () => {
    const late = [trade(1, "a", 1, 1), trade(2, "a", 1, 2), trade(3, "a", 1, null), trade(4, "a", 1, 41)];
    const { rows, progress } = await run(
      (df) =>
        df
          .withWatermark("at", "5 minutes")
          .selectExpr<{ time: Date }>("at as time")
          .withColumn("window", (c) => F.window(c.time, "10 minutes"))
          .groupBy("window")
          .count(),
      {},
      [[trade(0, "a", 1, 3), trade(0, "a", 1, 40)], late, [trade(5, "a", 1, 60)]],
    );
    expect(rows).toEqual([
      { window: { start: minute(0), end: minute(10) }, count: 1 },
      { window: { start: minute(40), end: minute(50) }, count: 2 },
    ]);
    const total = (name: "numRowsDroppedByWatermark" | "numRowsWithoutEventTime") =>
      progress.reduce((sum, report) => sum + report[name], 0);
    expect([total("numRowsDroppedByWatermark"), total("numRowsWithoutEventTime")]).toEqual([2, 1]);
  });

  it("continues from a checkpoint, unless the keys, the windows or the aggregates differ", async () => {
    const [files, checkpointLocation] = [newDirectory(), newDirectory()];
    const sink = memorySink<F.Row>();
    const start = async ({ key = "k", size = "1 hour", total = F.sum(F.col("n")) as F.Column<unknown> }) => {
      const query = await readStream(vc, fileSource(files, { format: "json" }))
        .toDF(session, "k string, j string, n int, m int")
        .withColumn("window", () => F.window(F.lit(minute(0)), size))
        .groupBy("window", key)
        .agg(() => ({ total }))
        .writeStream({ sink, checkpointLocation, outputMode: "update", trigger: AVAILABLE_NOW });
      await query.awaitTermination();
    };
    addFile(files, "1.json", ['{"k":"x","n":1}']);
    await start({});
    addFile(files, "2.json", ['{"k":"x","n":2}']);
    for (const change of [
      { key: "j" },
      { size: "2 hours" },
      { total: F.max(F.col("n")) },
      { total: F.sum(F.col("m")) },
    ])
      expect((await errorOf(start(change))).code).toBe("CHECKPOINT_MISMATCH");
    await start({ total: F.sum(F.col("n")).times(10) });
    expect(allRows(sink).map(({ total }) => total)).toEqual([1, 30]);
  });
});

describe("sinks", () => {
  const LINES = [
    "9007199254740993|12345678901234567890.123456789|2024-01-01 00:00:00.000001Z",
    "1|0.5|2024-01-01 00:00:00Z",
  ];
  const exact = (files: string) =>
    readStream(vc, fileSource(files))
      .map((line) => ({ line }))
      .toDF(session, { line: "varchar" })
      .selectExpr<{ id: number; amount: number; at: Date }>(
        "cast(split(line, '[|]')[0] as bigint) as id",
        "cast(split(line, '[|]')[1] as decimal(38, 9)) as amount",
        "cast(split(line, '[|]')[2] as timestamp) as at",
      )
      .dropDuplicates("id")
      .groupBy("id")
      .agg((c) => ({ amount: F.sum(c.amount), at: F.max(c.at), nested: F.max(F.struct({ id: c.id, at: c.at })) }));

  it("built-in sinks and foreachBatch keep all digits", async () => {
    const files = newDirectory();
    addFile(files, "lines", LINES);
    const [parquet, keyed, batches, json] = [newDirectory(), newDirectory(), newDirectory(), newDirectory()];
    await session.execute("create database market");
    const destinations = [
      { sink: fileSink(parquet, { format: "parquet", changelog: true }) },
      { sink: fileSink(json, { format: "json", changelog: true }) },
      { sink: deltaSink(keyed, { key: "id" }) },
      { table: "market.totals" },
      { foreachBatch: (df: F.DataFrame) => df.write.delta(batches) },
    ];
    for (const destination of destinations) {
      const query = await exact(files).writeStream({
        ...destination,
        checkpointLocation: newDirectory(),
        outputMode: "complete",
        trigger: AVAILABLE_NOW,
      });
      await query.awaitTermination();
    }
    const select = 'select concat_ws(\'|\', id, amount, epoch_us("at"), nested.id, epoch_us(nested."at")) as text';
    const expected = [
      { text: "1|0.500000000|1704067200000000|1|1704067200000000" },
      { text: "9007199254740993|12345678901234567890.123456789|1704067200000001|9007199254740993|1704067200000001" },
    ];
    expect(await expectedRows(duckDb, `${select} from '${parquet}/batch-*/*.parquet' order by 1`)).toEqual(
      expected.map(({ text }) => [text]),
    );
    const ofJson = session.read.json(json, {
      schema: "id bigint, amount decimal(38, 9), at timestamp, nested struct<id: bigint, at: timestamp>",
    });
    for (const table of [
      session.read.delta(keyed),
      session.table("market.totals"),
      session.read.delta(batches),
      ofJson,
    ]) {
      table.createOrReplaceTempView("stored");
      expect(await session.sql(`${select} from stored order by 1`).collect()).toEqual(expected);
    }
  });

  it("a table exists before its first row, and keeps its closed windows if the output mode changes", async () => {
    const [files, checkpointLocation] = [newDirectory(), newDirectory()];
    const start = async (outputMode: Options["outputMode"]) => {
      const query = await readStream(vc, fileSource(files, { format: "json" }))
        .toDF(session, "at timestamp")
        .withWatermark("at", 0)
        .groupBy("at")
        .count()
        .writeStream({ table: "minutes", outputMode, checkpointLocation, trigger: AVAILABLE_NOW });
      await query.awaitTermination();
      return session.table("minutes").collect();
    };
    expect((await errorOf(start("update"))).code).toBe("INVALID_ARGUMENT");
    expect(await session.catalog.tableExists("minutes")).toBe(false);
    expect(await start("append")).toEqual([]);
    addFile(files, "1.json", [JSON.stringify({ at: minute(1) })]);
    expect(await start("append")).toEqual([{ at: minute(1), count: 1 }]);
    expect((await errorOf(start("complete"))).code).toBe("CHECKPOINT_MISMATCH");
  });

  it("writes the totals of an earlier DataFrame to a table", async () => {
    const source = memorySource<Trade>();
    const totals = trades(source).agg(() => ({ n: F.count() }));
    const again = totals.toStream().toDF(session, "n long");
    await using query = await again.writeStream({ table: "again", outputMode: "complete" });
    await feed(query, source, ...BATCHES.slice(0, 2));
    expect(await session.table("again").collect()).toEqual([{ n: 7 }]);
  });

  it("other sinks get the values of collect", async () => {
    const files = newDirectory();
    addFile(files, "lines", LINES);
    const options = { sink: memorySink<F.Row>(), outputMode: "update", trigger: AVAILABLE_NOW } as const;
    const failed = await exact(files).select("id").writeStream(options);
    expect((await errorOf(failed.awaitTermination())).message).toMatch(/toStream\(\{ bigints: true \}\)/);
    await (await exact(files).select("id").toStream({ bigints: true }).writeStream(options)).awaitTermination();
    expect(new Set(allRows(options.sink).map(({ id }) => id))).toEqual(new Set([1n, 9007199254740993n]));
  });

  it("foreachBatch gets a DataFrame in the order of the rows, also for an empty batch", async () => {
    const source = memorySource<Trade>();
    const firsts: unknown[] = [];
    await using query = await trades(source)
      .withWatermark("at", 0)
      .dropDuplicatesWithinWatermark("id")
      .writeStream({
        async foreachBatch(df, batchId) {
          firsts.push([batchId, await df.dropDuplicates("symbol").select("id").orderBy("id").collect()]);
        },
      });
    await feed(query, source, BATCHES[1] as Trade[]);
    expect(firsts).toEqual([
      [0, [{ id: 5 }, { id: 6 }]],
      [1, []],
    ]);
  });
});

describe("refusals", () => {
  const byTime = (c: F.Columns<Trade>) => F.Window.orderBy(c.at);
  const stream = trades() as unknown as F.DataFrame<Trade>;

  it.each<[RegExp, Step]>([
    [/orderBy.*foreachBatch/, (df) => df.orderBy("id")],
    [/limit/, (df) => df.limit(1)],
    [/sample/, (df) => df.sample(0.5)],
    [/union/, (df) => df.union(df)],
    [/rollup/, (df) => df.rollup("id").count()],
    [/pivot/, (df) => df.groupBy("id").pivot("symbol").count()],
    [/window function row_number/, (df) => df.withColumn("n", (c) => F.rowNumber().over(byTime(c)))],
    [/window function sum/, (df) => df.selectExpr("sum(price) over (order by id) as total")],
    [/window function lag/, (df) => df.withColumn("n", () => F.expr`lag(id) over ()`)],
    [/monotonically_increasing_id/, (df) => df.withColumn("n", () => F.monotonicallyIncreasingId())],
    [/aggregate max here/, (df) => df.selectExpr("max(id)")],
    [/aggregate count here/, (df) => df.select(() => ({ n: F.count() }))],
    [/DISTINCT/, (df) => df.selectExpr("distinct symbol")],
    [/subquery/, (df) => df.selectExpr("(select 1 from selected_rows) as n")],
    [/seed/, (df) => df.withColumn("n", () => F.rand(1))],
    [/countDistinct.*groupByKey/, (df) => df.agg((c) => ({ n: F.countDistinct(c.id) }))],
    [/aggregate last/, (df) => df.groupBy("symbol").agg((c) => ({ n: F.last(c.id).plus(1) }))],
    [/collect_list/, (df) => df.agg(() => ({ n: F.sparkExpr`collect_list(id)` }))],
    [/sum\(DISTINCT/, (df) => df.agg(() => ({ n: F.sparkExpr`sum(distinct id)` }))],
    [/aggregate median/, (df) => df.agg(() => ({ n: F.expr`median(id)` }))],
    [/max of the type INTERVAL/, (df) => df.agg(() => ({ n: F.expr`max(to_days(id))` }))],
    [
      /agg after an aggregation/,
      (df) =>
        df
          .groupBy("id")
          .count()
          .groupBy("count")
          .agg(() => ({ n: F.count() })),
    ],
    [/dropDuplicates after an aggregation/, (df) => df.groupBy("id").count().distinct()],
    [/second withWatermark/, (df) => df.withWatermark("at", 0).withWatermark("at", 1)],
    [/right join/, (df) => df.join(NAMES, "symbol", "right")],
    [/full join/, (df) => df.join(NAMES, "symbol", "outer")],
    [/two streams/, (df) => df.join(stream, "id")],
    [/stream.join/, (df) => NAMES.join(df, "symbol")],
    [/sql cannot take a streaming/, (df) => session.sql`from ${df}`],
  ])("%s", async (message, f) => {
    const checkpointLocation = newDirectory();
    const start = async () =>
      trades().transform(f).writeStream({ sink: memorySink(), outputMode: "update", checkpointLocation });
    const error = await errorOf(start());
    expect(error).toMatchObject({ code: "SQL_UNSUPPORTED", message: expect.stringMatching(message) });
    expect(error.stack).toContain("frames.test.ts");
    expect(readdirSync(checkpointLocation)).toEqual([]);
  });

  it("says what a query lacks", async () => {
    const sink = memorySink();
    const windowed = trades().withColumn("window", (c) => F.window(c.at, "1 hour"));
    const expectError = async (message: RegExp, start: Promise<unknown>) =>
      expect((await errorOf(start)).message).toMatch(message);
    await expectError(
      /added after withWatermark/,
      windowed.withWatermark("at", 0).groupBy("window").count().writeStream({ sink }),
    );
    await expectError(/Call withWatermark first/, trades().dropDuplicatesWithinWatermark("id").writeStream({ sink }));
    await expectError(/needs a timestamp/, trades().withWatermark("id", 0).writeStream({ sink }));
    await expectError(/"complete" needs/, trades().writeStream({ sink, outputMode: "complete" }));
    await expectError(/exactly one/, trades().writeStream({ sink, table: "t" } as never));
    await expectError(/lateRowSink/, trades().writeStream({ sink, lateRowSink: memorySink() } as never));
    await expectError(
      /lateRowSink/,
      trades().withWatermark("at", 0).toStream().writeStream({ sink, lateRowSink: memorySink() }),
    );
    expect(() => F.window(F.col("at"), "1 minute", "2 minutes")).toThrow(/not longer/);
  });
});

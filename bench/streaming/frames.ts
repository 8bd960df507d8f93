/**
 * `npm run bench streaming frames`: the two queries of examples/flight-stream.ts, on files of JSON messages. Each side runs in a
 * new process on two cores, and must store the same rows. The targets are at most 0.1 CPU seconds of the driver for each batch
 * after the first, at most 1.5 times the CPU time of typed operators, and less than Spark's.
 *
 * Options: `--rows 100000 --batches 10`. `--spark` adds PySpark, which needs Python and Java 25. All sides write Parquet files.
 * With `--delta`, which excludes `--spark`, they merge the flights into a Delta table and append the delays to another.
 *
 * `--memory` instead samples the memory of the DataFrames over many small batches: `--rows 100 --batches 2000 --samples 10`.
 */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import {
  type DataStream,
  deltaSink,
  fileSink,
  fileSource,
  iterableSource,
  readStream,
  type Sink,
  type StreamingQuery,
  tableOf,
} from "volley/streaming";
import { datasetFile } from "../../examples/data/vega.ts";
import {
  cleanFlights,
  deliverFile,
  type Flight,
  hourlyDelays,
  type Message,
  readAirports,
  readFlights,
  toDeliveries,
} from "../../examples/flight-stream.ts";
import { installPython } from "../../test/kit/install.ts";
import { FIGURE_HEADINGS, type Figure, figureRow } from "../kit/figure.ts";
import { usageOfTree } from "../kit/process-tree.ts";

const PARTITIONS = 2;
const HOUR_MS = 3_600_000;
/** Each batch has the flights of this much time, so that it closes windows and evicts keys. */
const BATCH_MS = 6 * HOUR_MS;
const MIB = 2 ** 20;
const QUERIES = ["flights", "delays"] as const;
type Query = (typeof QUERIES)[number];
/** The sides store numbers in columns of different types. */
const COMPARED_COLUMNS: Record<Query, string> = {
  flights: 'id::int, epoch_ms("at"), origin, delay::int, city',
  delays: "epoch_ms(hour), origin, city, flights::int, mean::double, worst::int",
};

const { values } = parseArgs({
  options: {
    rows: { type: "string" },
    batches: { type: "string" },
    samples: { type: "string", default: "10" },
    spark: { type: "boolean", default: false },
    delta: { type: "boolean", default: false },
    memory: { type: "boolean", default: false },
    // These two are for the processes that this program starts.
    side: { type: "string" },
    directory: { type: "string" },
  },
});
const rows = Number(values.rows ?? (values.memory ? 100 : 100_000));
const batches = Number(values.batches ?? (values.memory ? 2000 : 10));
if (!(rows >= 1 && batches >= 2)) throw new Error("--rows must be at least 1, and --batches at least 2");
if (values.spark && values.delta) throw new Error("Spark only writes Parquet here. Leave out --spark or --delta");

/** Repeats the real flights with new ids and times. */
function deliveries(): Message[][] {
  const real = readFlights();
  const flights = Array.from({ length: rows * batches }, (_, id) => ({
    ...real[id % real.length]!,
    id,
    at: new Date(Date.UTC(2001, 0, 1) + Math.floor((id * BATCH_MS) / rows)),
  }));
  return toDeliveries(flights, rows);
}

function parseFlight(message: string): Flight[] {
  try {
    const { id, at, origin, delay } = JSON.parse(message);
    const time = new Date(at);
    if (typeof id !== "number" || Number.isNaN(time.getTime())) return [];
    return [{ id, at: time, origin, delay: typeof delay === "number" ? delay : null }];
  } catch {
    // The DataFrames also leave out malformed messages.
    return [];
  }
}

function typedFlights(session: SqlSession, messages: DataStream<string>) {
  const airports = tableOf(() => readAirports(session), { key: (airport) => airport.origin });
  return messages
    .flatMap(parseFlight)
    .withWatermark((flight) => flight.at, "1 hour")
    .dropDuplicatesWithinWatermark((flight) => flight.id)
    .join(airports, { key: (flight) => flight.origin })
    .map(([{ id, at, origin, delay }, { city }]) => ({ id, at, origin, delay, city }));
}

function typedDelays(flights: ReturnType<typeof typedFlights>) {
  return flights
    .groupByKey(({ origin, city }) => ({ origin, city }))
    .window("1 hour")
    .aggregate(
      { flights: 0, count: 0, sum: 0, worst: Number.NEGATIVE_INFINITY },
      (total, { delay }) => {
        total.flights++;
        if (delay === null) return total;
        total.count++;
        total.sum += delay;
        total.worst = Math.max(total.worst, delay);
        return total;
      },
      (a, b) => ({
        flights: a.flights + b.flights,
        count: a.count + b.count,
        sum: a.sum + b.sum,
        worst: Math.max(a.worst, b.worst),
      }),
    )
    .map(({ key, window, value: { flights, count, sum, worst } }) => ({
      ...key,
      flights,
      // SQL rounds halves away from zero.
      mean: count === 0 ? null : (Math.sign(sum) * Math.round((Math.abs(sum) * 100) / count)) / 100,
      worst: count === 0 ? null : worst,
      hour: new Date(window.start),
    }));
}

interface Output {
  writeStream(options: {
    sink: Sink<unknown>;
    checkpointLocation: string;
    trigger: { availableNow: true } | undefined;
  }): Promise<StreamingQuery>;
}

const SIDES: Record<string, (session: SqlSession, messages: DataStream<string>) => Record<Query, Output>> = {
  frames(session, messages) {
    const flights = cleanFlights(session, messages);
    return { flights, delays: flights.transform(hourlyDelays) };
  },
  typed(session, messages) {
    const flights = typedFlights(session, messages);
    return { flights, delays: typedDelays(flights) };
  },
};

/** Runs a query to the end of its input, and calls `afterBatch` whenever the sink has stored a batch. */
async function runQuery(output: Output, name: Query, directory: string, afterBatch: (batchId: number) => unknown) {
  const path = join(directory, name);
  const target: Sink<unknown> = values.delta
    ? deltaSink(path, { key: name === "flights" ? "id" : undefined })
    : fileSink(path, { format: "parquet", changelog: true });
  const sink: Sink<unknown> = {
    ...target,
    async addBatch(rdd, batchId, context) {
      await target.addBatch(rdd, batchId, context);
      await afterBatch(batchId);
    },
  };
  const trigger = values.memory ? undefined : ({ availableNow: true } as const);
  const query = await output.writeStream({ sink, checkpointLocation: `${path}-checkpoint`, trigger });
  await query.awaitTermination();
}

async function withSession<T>(use: (session: SqlSession, vc: VolleyContext) => Promise<T>): Promise<T> {
  const vc = await VolleyContext.create({ master: `local[${PARTITIONS}]`, progress: false, logLevel: "error" });
  try {
    return await use(await SqlSession.create(vc, { timeZone: "UTC" }), vc);
  } finally {
    await vc.stop();
  }
}

function driverCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** The CPU seconds of one side, after the first batch of each query and at the end of each. */
interface Marks {
  readonly all: number[];
  readonly driver: number[];
  /** The number of each query's batches after the first. */
  readonly laterBatches: number[];
}

async function runSide(side: string, directory: string): Promise<void> {
  const marks: Marks = { all: [], driver: [], laterBatches: [] };
  function mark(): void {
    marks.all.push(usageOfTree(process.pid).cpuSeconds);
    marks.driver.push(driverCpuSeconds());
  }
  await withSession(async (session, vc) => {
    const outputs = SIDES[side]!(
      session,
      readStream(vc, fileSource(join(directory, "input"), { maxFilesPerTrigger: 1 })),
    );
    for (const [index, name] of QUERIES.entries()) {
      await runQuery(outputs[name], name, join(directory, side), (batchId) => {
        if (batchId === 0) mark();
        marks.laterBatches[index] = batchId;
      });
      mark();
    }
  });
  writeFileSync(join(directory, `${side}.json`), JSON.stringify(marks));
}

function measureVolley(side: string, directory: string): Marks {
  const args = [...process.execArgv, ...process.argv.slice(1), `--side=${side}`, `--directory=${directory}`];
  execFileSync(process.execPath, args, { stdio: "inherit" });
  return JSON.parse(readFileSync(join(directory, `${side}.json`), "utf8"));
}

async function measureSpark(directory: string): Promise<Marks> {
  const python = join(installPython("pyspark", "pyspark==4.3.0", "numpy", "scikit-learn"), "python");
  const script = fileURLToPath(new URL("../peers/flight_stream.py", import.meta.url));
  const settings = JSON.stringify({ directory, airports: datasetFile("airports.csv"), partitions: PARTITIONS });
  const spark = spawn(python, [script, settings], { stdio: ["pipe", "pipe", "inherit"] });
  const all: number[] = [];
  createInterface({ input: spark.stdout }).on("line", (line) => {
    if (line !== "mark") return;
    all.push(usageOfTree(spark.pid as number).cpuSeconds);
    spark.stdin.write("\n");
  });
  const [code] = await once(spark, "close");
  if (code !== 0) throw new Error(`Spark exited with status ${code}`);
  return { all, driver: [], laterBatches: [] };
}

async function requireEqualResults(session: SqlSession, directory: string, other: string): Promise<void> {
  for (const name of QUERIES) {
    for (const side of ["frames", other]) {
      const path = join(directory, side, name);
      (values.delta ? session.read.delta(path) : session.read.parquet(path)).createOrReplaceTempView(side);
    }
    const select = (side: string) => `select ${COMPARED_COLUMNS[name]} from ${side}`;
    const onlyIn = (a: string, b: string) => session.sql(`${select(a)} except all ${select(b)}`).count();
    const differing = (await onlyIn("frames", other)) + (await onlyIn(other, "frames"));
    const count = await session.table("frames").count();
    if (differing > 0 || count === 0)
      throw new Error(`${name}: ${differing} of ${count} rows differ on the side ${other}`);
    console.log(`${name}: the sides frames and ${other} stored the same ${count} rows`);
  }
}

/** Returns the CPU seconds of each query after its first batch. They include the last batch, which only closes windows. */
const afterFirst = (marks: readonly number[]) => QUERIES.map((_, index) => marks[2 * index + 1]! - marks[2 * index]!);
const warm = ({ all }: Marks) => afterFirst(all).reduce((a, b) => a + b);
const total = ({ all }: Marks) => all.at(-1)!;
const rounded = (value: number) => Number(value.toFixed(2));

function printFigures(figures: readonly Figure[]): void {
  console.log([...FIGURE_HEADINGS, ...figures.map(figureRow)].join("\n"));
}

function driverFigure(name: Query, value: number): Figure {
  return { name: `the driver's CPU time for a batch of ${name}`, value: value * 1000, unit: "ms", goal: 100 };
}

async function compare(directory: string): Promise<void> {
  const input = join(directory, "input");
  mkdirSync(input);
  for (const [index, messages] of deliveries().entries()) {
    deliverFile(input, `${index}.json`, messages);
    // Both engines read the oldest file first.
    utimesSync(join(input, `${index}.json`), 1e9 + index, 1e9 + index);
  }
  const frames = measureVolley("frames", directory);
  const others: Record<string, Marks> = { typed: measureVolley("typed", directory) };
  if (values.spark) others.spark = await measureSpark(directory);
  await withSession(async (session) => {
    for (const side of Object.keys(others)) await requireEqualResults(session, directory, side);
  });
  console.table(
    Object.entries({ frames, ...others }).map(([side, marks]) => ({
      side,
      ...Object.fromEntries(afterFirst(marks.all).map((seconds, index) => [`${QUERIES[index]}, s`, rounded(seconds)])),
      "both after their first batch, s": rounded(warm(marks)),
      "of those in the driver, s": rounded(afterFirst(marks.driver).reduce((a, b) => a + b)),
      "with start-up, s": rounded(total(marks)),
    })),
  );
  printFigures([
    ...afterFirst(frames.driver).map((seconds, index) =>
      driverFigure(QUERIES[index]!, seconds / frames.laterBatches[index]!),
    ),
    ...Object.entries(others).flatMap(([side, marks]) => {
      const common = { unit: "times", goal: side === "typed" ? 1.5 : 1 };
      return [
        { ...common, name: `CPU time against ${side}, after the first batch`, value: warm(frames) / warm(marks) },
        { ...common, name: `CPU time against ${side}, with start-up`, value: total(frames) / total(marks) },
      ];
    }),
  ]);
}

/** Returns the name of the calling thread, and the bytes of its heap after a garbage collection. */
function liveHeap(): [thread: string, bytes: number] {
  process.getBuiltinModule("node:v8").setFlagsFromString("--expose-gc");
  process.getBuiltinModule("node:vm").runInNewContext("gc")();
  return [`${process.pid} ${process.getBuiltinModule("node:worker_threads").threadId}`, process.memoryUsage().heapUsed];
}

async function sampleMemory(vc: VolleyContext) {
  const [, driverHeap] = liveHeap();
  // With several tasks for each slot, every thread gets one.
  const tasks = 4 * PARTITIONS;
  const threadToHeap = new Map(await vc.range(0, tasks, 1, tasks).map(liveHeap).collect());
  const executors = vc.driver.executors().reduce((sum, { pid }) => sum + usageOfTree(pid).residentBytes, 0);
  return {
    driverHeapMiB: rounded(driverHeap / MIB),
    driverRssMiB: rounded(process.memoryUsage.rss() / MIB),
    executorThreads: threadToHeap.size,
    executorHeapMiB: rounded([...threadToHeap.values()].reduce((a, b) => a + b) / MIB),
    executorRssMiB: rounded(executors / MIB),
  };
}

async function measureMemory(directory: string): Promise<void> {
  const messages = deliveries().flatMap((delivery) => delivery.map(({ value }) => value));
  const maxRowsPerTrigger = Math.ceil(messages.length / batches);
  const interval = Math.max(1, Math.floor(batches / Number(values.samples)));
  const figures: Figure[] = [];
  for (const name of QUERIES) {
    await withSession(async (session, vc) => {
      const samples: object[] = [];
      const driverSeconds: number[] = [];
      let resumedAt = 0;
      const output = SIDES.frames!(session, readStream(vc, iterableSource(messages, { maxRowsPerTrigger })))[name];
      await runQuery(output, name, directory, async (batchId) => {
        if (batchId > 0) driverSeconds.push(driverCpuSeconds() - resumedAt);
        if ((batchId + 1) % interval === 0)
          samples.push({ query: name, batches: batchId + 1, ...(await sampleMemory(vc)) });
        resumedAt = driverCpuSeconds();
      });
      console.table(samples);
      figures.push(driverFigure(name, driverSeconds.reduce((a, b) => a + b) / driverSeconds.length));
    });
  }
  printFigures(figures);
}

if (values.side !== undefined && values.directory !== undefined) {
  await runSide(values.side, values.directory);
} else {
  const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
  try {
    await (values.memory ? measureMemory(directory) : compare(directory));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

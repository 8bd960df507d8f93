/** `DeltaTable.refresh`: the recipe, each reason for a rebuild, and the files that it reads. refresh-model.test.ts has the queries. */

import { cpSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { expect, it, onTestFinished } from "vitest";
import { type DataFrame, DeltaTable, type RefreshOptions, SqlSession, udf } from "volley/sql";
import { deliver, deliverAirports, deliveries, runPipeline } from "../../../examples/daily-table.ts";
import { strictContext, warningsOf } from "../../kit/warnings.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { actionsOf, commitPath, plainRows, unpackSparkTables, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const tableOf = (path: string) => DeltaTable.forPath(session, path);
const append = (path: string, sql: string, partitionBy: string[] = []) =>
  session.sql(sql).write.delta(path, { mode: "append", partitionBy });
const dataFiles = (path: string) =>
  readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".parquet") && !name.startsWith("_"))
    .map((name) => join(path, name));
const blank = (file: string) => writeFileSync(file, Buffer.alloc(statSync(file).size));

/** Refreshes, compares the table with the query, and returns the reason or else the mode. */
async function refresh(path: string, query: DataFrame<object>, options: RefreshOptions = { by: "id" }) {
  const { reason, mode } = await tableOf(path).refresh(query, options);
  expect(plainRows(await session.read.delta(path).collect())).toEqual(plainRows(await query.collect()));
  return reason ?? mode;
}

async function newInput() {
  const input = newPath();
  await append(input, "select range as id, 0 as n from range(4)");
  return {
    input,
    output: newPath(),
    rows: session.read.delta(input),
    add: (id: number) => append(input, `select ${id} as id, 1 as n`),
  };
}

it("runs the recipe", async () => {
  const [root, instance] = [newPath(), await DuckDBInstance.create(":memory:", { threads: "1" })];
  const duckdb = await instance.connect();
  onTestFinished(() => instance.closeSync());
  const reports: unknown[] = [];
  const strict = await strictContext();
  async function run(lateMinutes = 15, context = strict) {
    const { silver, gold } = await runPipeline(context, root, lateMinutes);
    reports.push([silver.reason ?? silver.mode, gold.keys ?? gold.reason ?? gold.mode]);
    const files = readdirSync(`${root}/landing`).filter((name) => name !== "wrong-header.csv");
    const bronze = `select id::int as id, seq::int as seq, op, day::date as day, origin, try_cast(delay as int) as delay
      from read_csv([${files.map((name) => `'${root}/landing/${name}'`)}], all_varchar = true)
      where try_cast(delay as int) is not null`;
    const latest = `select id, day, origin, name as airport, delay
      from (select arg_max(columns(*), seq) from (${bronze}) group by id) t(id, seq, op, day, origin, delay)
      left join read_csv('${root}/airports.csv', all_varchar = true) on origin = iata where op <> 'D'`;
    const totals = `select day, airport, median(delay) as delay, count_if(delay > ${lateMinutes})::int as late
      from (${latest}) group by all`;
    for (const [table, sql] of Object.entries({ bronze, silver: latest, gold: totals })) {
      const expected = await duckdb.runAndReadAll(sql);
      const stored = vc.deltaTable(`${root}/${table}`, { columns: expected.columnNames() });
      expect(plainRows(await stored.collect()), table).toEqual(plainRows(expected.getRowObjectsJS()));
    }
  }
  deliverAirports(root);
  for (const [name, changes] of deliveries()) {
    if (name === "new-day") {
      deliver(root, name, [{ ...changes[0], delay: "n/a" }, ...changes.slice(1)]);
      deliver(root, "wrong-header", [{ flight: 1, delay: 5 }]);
      await run();
    }
    deliver(root, name, changes);
    // That delivery replaces a file that has been read, which a strict context refuses.
    await run(15, name === "new-day" ? vc : strict);
  }
  deliverAirports(root, "Golden Gate");
  await run();
  await run(30);
  const incremental = [1, 1, 1, 2, 1, 2, 6].map((days) => ["incremental", days]);
  expect(reports).toEqual([["created", "created"], ...incremental, ["unchanged", "definition"]]);
  const bronze = session.read.delta(`${root}/bronze`);
  expect((await bronze.schema()).map(({ type }) => type).join(" ")).toBe(
    "INTEGER INTEGER VARCHAR DATE VARCHAR INTEGER VARCHAR",
  );
  expect(await bronze.select("file").distinct().count()).toBe(6);
  expect(await vc.deltaTable(`${root}/rejected`).count()).toBe(3);
  expect(dataFiles(`${root}/silver/day=2001-01-06`).length).toBeLessThanOrEqual(3);
}, 300_000);

it("commits only what has changed, and shows it in the history", async () => {
  const { input, output, rows, add } = await newInput();
  await refresh(output, rows);
  expect(await tableOf(output).refresh(rows)).toEqual({ version: 0, mode: "unchanged" });
  await add(7);
  expect(await tableOf(output).refresh(rows, { by: "id" })).toEqual({ version: 1, mode: "incremental", keys: 1 });
  await tableOf(input).optimize();
  await tableOf(output).optimize();
  await tableOf(output).setProperties({ owner: "me" });
  expect(await tableOf(output).refresh(rows)).toEqual({ version: 4, mode: "unchanged" });
  await add(8);
  expect(await refresh(output, rows, {})).toBe("untraced");
  const history = (await tableOf(output).history()).filter(({ operation }) => operation === "REFRESH");
  expect(history.map(({ operationParameters }) => operationParameters)).toEqual([
    { mode: "full", reason: "untraced" },
    { mode: "unchanged" },
    { mode: "incremental", keys: "1" },
    { mode: "full", reason: "created" },
  ]);
});

it("rebuilds a table that was modified, or whose input has lost its history", async () => {
  const warnings = warningsOf(vc);
  const { input, output, rows, add } = await newInput();
  await refresh(output, rows);
  await tableOf(output).delete("id = 1");
  expect(await refresh(output, rows)).toBe("modified");
  await tableOf(input).delete("id = 2");
  await tableOf(input).vacuum({ retainHours: 0, force: true });
  expect(await refresh(output, rows)).toBe("expired");
  // After its restore, the backup reaches the recorded version with another commit.
  const backup = newPath();
  cpSync(input, backup, { recursive: true });
  await add(5);
  expect(await refresh(output, rows)).toBe("incremental");
  rmSync(input, { recursive: true });
  cpSync(backup, input, { recursive: true });
  await add(6);
  expect(await refresh(output, rows)).toBe("expired");
  const { version } = await tableOf(input).setProperties({ "delta.checkpointInterval": "1" });
  await add(7);
  rmSync(commitPath(input, version));
  expect(await refresh(output, rows)).toBe("expired");
  expect(warnings).toEqual(
    [/modified/, /VACUUM/, /does not continue/, /has expired/].map((text) => expect.stringMatching(text)),
  );
});

it("rebuilds for a query whose rows can change without a commit", async () => {
  const warnings = warningsOf(vc);
  const { output, rows, add } = await newInput();
  await refresh(output, rows);
  const conditions = [
    "random() < 2",
    "current_date > '2000-01-01'",
    "now() > '2000-01-01'",
    "age(date '2000-01-01') > interval 1 day",
  ];
  for (const condition of conditions) {
    rows.createOrReplaceTempView("rows");
    expect(await refresh(output, session.sql(`from rows where ${condition}`))).toBe("unversioned");
  }
  expect(await refresh(output, session.createDataFrame([{ id: 1 }]))).toBe("unversioned");
  expect(warnings.join()).toMatch(/random.*current_date.*now.*age.*an array/);

  const seen = vc.collectionAccumulator<number>();
  const doubled = () => {
    const twice = (id: number) => {
      seen.add(id);
      return 2 * id;
    };
    session.udf.register("twice", udf(twice, { args: ["double"], returns: "double" }));
    return session.sql`select id, twice(id) as n from ${rows}`;
  };
  expect(await refresh(output, doubled())).toBe("unversioned");
  expect(await refresh(output, doubled(), { by: "id", revision: "1" })).toBe("definition");
  await add(9);
  const calls = seen.value.length;
  expect(await tableOf(output).refresh(doubled(), { by: "id", revision: "1" })).toMatchObject({ keys: 1 });
  expect(seen.value.slice(calls)).toEqual([9]);
  expect(await refresh(output, doubled(), { by: "id", revision: "2" })).toBe("definition");
});

it("rejects bad calls, and leaves the table unchanged", async () => {
  const { input, output, rows, add } = await newInput();
  const codeOf = async (path: string, query: unknown, options = {}) =>
    (await failureOf(tableOf(path).refresh(query as typeof rows, options))).code;
  expect(await codeOf(output, rows, { by: "other" })).toBe("INVALID_ARGUMENT");
  expect(await codeOf(output, rows, { key: "id" })).toBe("INVALID_ARGUMENT");
  expect(await codeOf(output, vc.range(0, 1))).toBe("INVALID_ARGUMENT");
  expect(await codeOf(input, rows, { full: true })).toBe("INVALID_ARGUMENT");
  await append(output, "select 'x' as other");
  expect(await codeOf(output, rows)).toBe("OUTPUT_EXISTS");
  const checked = session.sql`select id, if(n > 0, error('bad n'), n) as n from ${rows}`;
  expect(await refresh(output, checked, { full: true })).toBe("requested");
  await add(5);
  expect(await codeOf(output, checked, { by: "id" })).toBe("SQL_EXECUTION");
  expect(await tableOf(output).history()).toHaveLength(2);
});

it.each(["id", "ts::date", "day + 1"])("reads no file between two changed values of %s", async (key) => {
  // The directories put the blanked file after the first one, whose footer every query reads.
  const partitionBy = ["day"];
  const [input, output] = [newPath(), newPath()];
  const rowsOf = (days: number[]) =>
    `select day, day * 10 as id, timestamp '2026-01-01 12:00' + to_days(day) as ts from unnest([${days}]) t(day)`;
  for (const day of [0, 1, 2]) await append(input, rowsOf([day]), partitionBy);
  session.read.delta(input).createOrReplaceTempView("days");
  const query = session.sql(`select ${key} as key, count(*) as n from days group by all`);
  await refresh(output, query, { by: "key" });
  await append(input, rowsOf([0, 2]), partitionBy);
  const expected = plainRows(await query.collect());
  const between = join(input, String(actionsOf(input, 1).at(-1)?.["add"]?.["path"]));
  blank(between);
  expect(await tableOf(output).refresh(query, { by: "key" })).toMatchObject({ mode: "incremental", keys: 2 });
  expect(plainRows(await session.read.delta(output).collect())).toEqual(expected);
});

it("upserts without reading the files between its keys", async () => {
  const table = newPath();
  await append(table, "select range as id, range // 10 as day, 0 as n from range(50)", ["day"]);
  dataFiles(`${table}/day=2`).forEach(blank);
  await tableOf(table).upsert(session.sql("from (values (3, 0, 1), (50, 5, 1)) t(id, day, n)"), { key: "id" });
  expect(await session.sql`from ${session.read.delta(table)} where day <> 2 and n = 1`.count()).toBe(2);
  // The log has the number of rows.
  expect(await session.read.delta(table).count()).toBe(51);
});

it("follows Spark's deletion vectors", async () => {
  const [input, output] = [join(unpackSparkTables(newPath()), "deletion-vectors"), newPath()];
  const modes: string[] = [];
  for (const version of [2, 3, 5]) {
    const query = session.sql`select id % 7 as id, count(*) as n from ${session.read.delta(input, { version })} group by 1`;
    modes.push(await refresh(output, query));
  }
  expect(modes).toEqual(["created", "incremental", "incremental"]);
});

it("notices a change of the table's schema that keeps its files", async () => {
  const { output, rows } = await newInput();
  await refresh(output, rows);
  const { metaData } = actionsOf(output, 0).find((action) => action["metaData"])!;
  writeCommit(output, 1, [
    { metaData: { ...metaData, schemaString: String(metaData?.["schemaString"]).replace('"n"', '"m"') } },
  ]);
  expect(await refresh(output, rows, {})).toBe("modified");
});

it.each(["auto", "always"] as const)(
  "writes one file for each partition after a window, with distribute: %s",
  async (distribute) => {
    const own = await SqlSession.create(vc, { distribute, maxPartitionBytes: 1 << 20, shufflePartitions: 8 });
    const [input, output] = [newPath(), newPath()];
    await append(input, "select range % 1000 as id, range as seq, range % 5 as day from range(2000)");
    const spread = own.read.delta(input).repartition(4);
    const rows = distribute === "always" ? spread : own.read.delta(input);
    await own.sql`from ${rows} qualify row_number() over (partition by id order by seq desc) = 1`.write.delta(output, {
      partitionBy: "day",
    });
    expect(dataFiles(output)).toHaveLength(5);
  },
);

it("computes only the keys that match the changed rows of a dimension", async () => {
  const [facts, dimension, output] = [newPath(), newPath(), newPath()];
  const overwrite = (name: string, note: string) =>
    session
      .sql(`select range::int as code, ${name} as name, '${note}' as note from range(10)`)
      .write.delta(dimension, { mode: "overwrite" });
  await append(facts, "select range as id, range % 10 as code from range(100)");
  await overwrite("'old'", "a");
  const [f, d] = [session.read.delta(facts), session.read.delta(dimension)];
  const query = session.sql`select id, name from ${f} f left join ${d} d on f.code = d.code`;
  const untraced = session.sql`select id, name from ${f} f join ${d} d on f.code < d.code`;
  const [other, plain] = [newPath(), newPath()];
  const refreshAll = async () => [
    await refresh(output, query),
    await refresh(other, untraced),
    await refresh(plain, query, {}),
  ];
  await refreshAll();
  await overwrite("'old'", "b");
  expect(await refreshAll()).toEqual(["unchanged", "unchanged", "unchanged"]);
  await overwrite("if(range = 3, 'new', 'old')", "b");
  await append(facts, "select 100 as id, 4 as code");
  expect(await refreshAll()).toEqual(["incremental", "untraced", "untraced"]);
  expect((await tableOf(output).history())[0]?.operationParameters).toMatchObject({ keys: "11" });
});

it("rebuilds into files that are ordered by the key, so that a change rewrites few rows", async () => {
  const [input, output] = [newPath(), newPath()];
  await append(input, "select range * 7919 % 600000 as id from range(600000)");
  const query = session.read.delta(input);
  const addedRows = (version: number) =>
    actionsOf(output, version).flatMap(({ add }) => (add ? JSON.parse(String(add["stats"])).numRecords : []));
  await tableOf(output).refresh(query, { by: "id" });
  expect(Math.max(...addedRows(0))).toBeLessThan(250_000);
  await append(input, "select range as id from range(1000, 1100)");
  expect(await tableOf(output).refresh(query, { by: "id" })).toMatchObject({ mode: "incremental", keys: 100 });
  expect(addedRows(1).reduce((a, b) => a + b)).toBeLessThan(250_000);
  expect(await session.read.delta(output).count()).toBe(600_100);
});

it("says what a refresh can do about a change data feed", async () => {
  const { output, rows, add } = await newInput();
  await refresh(output, rows);
  const { metaData } = actionsOf(output, 0).find((action) => action["metaData"])!;
  writeCommit(output, 1, [{ metaData: { ...metaData, configuration: { "delta.enableChangeDataFeed": "true" } } }]);
  await add(7);
  await expect(refresh(output, rows)).rejects.toThrow(/incremental refresh\. Pass full: true/);
  expect(await refresh(output, rows, { full: true })).toBe("requested");
});

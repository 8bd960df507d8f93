/** Catalogs, dynamic overwrite, SHOW, DESCRIBE and earlier versions. spark.long.test.ts compares them with Spark. */

import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type DataFrame, DeltaTable, identifier, type SqlOptions, SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { errorOf, startFixture } from "../../sql/fixture.ts";

const { vc, directory } = await startFixture();
const linesOf = async (rows: DataFrame) => (await rows.collect()).map((row) => Object.values(row).join(":")).sort();
const newDirectory = () => mkdtempSync(join(directory, "warehouse-"));
const DYNAMIC = "set spark.sql.sources.partitionOverwriteMode = dynamic";

async function newSession(options: SqlOptions = {}) {
  const warehouse = newDirectory();
  const session = await SqlSession.create(vc, { warehouse, ...options });
  const day = (n: number, day: string) => session.sparkSql("select :n as n, :day as day", { n, day });
  const both = day(1, "a").union(day(2, "b"));
  await both.write.saveAsTable("t", { partitionBy: "day" });
  return { session, warehouse, day, both, rows: (name = "t") => linesOf(session.table(name)) };
}

it("overwrites only the partitions that get rows, on every route of that session", async () => {
  const { session, warehouse, day, both, rows } = await newSession({ partitionOverwriteMode: "dynamic" });
  const writes = [
    (n: number) => session.execute("insert overwrite t values (:n, 'b')", { n }),
    (n: number) => day(n, "b").write.insertInto("t", { overwrite: true }),
    (n: number) => day(n, "b").write.saveAsTable("t", { mode: "overwrite" }),
    (n: number) => day(n, "b").write.delta(join(warehouse, "t"), { mode: "overwrite", partitionBy: "day" }),
  ];
  for (const [n, write] of writes.entries()) {
    await write(n + 3);
    expect(await rows(), String(write)).toEqual(["1:a", `${n + 3}:b`]);
  }
  const reader: Record<"parquet" | "csv" | "json", (path: string) => DataFrame> = session.read;
  for (const format of ["parquet", "csv", "json"] as const) {
    const path = join(warehouse, format);
    await both.write[format](path, { mode: "overwrite", partitionBy: "day" });
    await day(3, "b").write[format](path, { mode: "overwrite", partitionBy: "day" });
    expect(await linesOf(reader[format](path)), format).toEqual(["1:a", "3:b"]);
  }
  const other = await SqlSession.create(vc, { warehouse });
  const earlier = other.sql("select 7 as n, 'b' as day").write.saveAsTable("t", { mode: "overwrite" });
  await other.execute(DYNAMIC);
  await earlier;
  expect(await rows()).toEqual(["7:b"]);
  await session.execute(DYNAMIC.replace("dynamic", "STATIC"));
  await day(8, "c").write.saveAsTable("t", { mode: "overwrite" });
  expect(await rows()).toEqual(["8:c"]);
});

it("leaves the other overwrites as they are in the dynamic mode", async () => {
  const { session, warehouse, day, both, rows } = await newSession();
  await session.execute(DYNAMIC);
  const path = join(warehouse, "t");
  const table = DeltaTable.forName(session, "t");
  const row = day(3, "b");
  const rdd = vc.parallelize([{ n: 3, day: "b" }], 1);
  const replacements = [
    () => row.write.saveAsTable("t", { mode: "overwrite", replaceWhere: { day: ["a", "b"] } }),
    () => row.write.saveAsTable("t", { mode: "overwrite", overwriteSchema: true, partitionBy: "day" }),
    () => session.execute("create or replace table t partitioned by (day) as select 3 as n, 'b' as day"),
    () => rdd.saveAsDeltaTable(path, { mode: "overwrite" }),
    () => table.refresh(row, { full: true, partitionBy: "day" }),
    () => table.restore({ version: 1 }),
    () =>
      session.execute(`merge into t using (select 'b' as day) s on t.day = s.day
        when matched then update set n = 3 when not matched by source then delete`),
  ];
  for (const replace of replacements) {
    await replace();
    expect(await rows(), String(replace)).toEqual(["3:b"]);
    await day(1, "a").write.insertInto("t");
  }
  await session.execute("truncate table t");
  expect(await rows()).toEqual([]);

  await session.execute("create table totals partitioned by (key) as select 'a' as key, 1D as value");
  const pages = memorySource<string>();
  await using query = await readStream(vc, pages)
    .groupByKey((page) => page)
    .count()
    .writeStream({ sink: deltaSink(join(warehouse, "totals")), outputMode: "complete" });
  pages.addData(["b"]);
  await query.processAllAvailable();
  expect(await rows("totals")).toEqual(["b:1"]);

  await both.write.saveAsTable("plain", { mode: "overwrite" });
  await row.write.saveAsTable("plain", { mode: "overwrite" });
  expect(await rows("plain")).toEqual(["3:b"]);
  await session.execute("insert overwrite plain values (4, 'c')");
  expect(await rows("plain")).toEqual(["4:c"]);
  for (const each of [both, row]) await each.write.parquet(join(warehouse, "files"), { mode: "overwrite" });
  expect(await linesOf(session.read.parquet(join(warehouse, "files")))).toEqual(["3:b"]);
});

it("refuses any other setting by its full name, and without its value", async () => {
  const session = await SqlSession.create(vc);
  for (const key of ["spark.hadoop.fs.s3a.secret-key", "spark.sql.sources.partitionoverwritemode"]) {
    const { code, message } = await errorOf(session.execute(`set ${key}=hunter2`));
    expect([code, message]).toEqual(["SQL_UNSUPPORTED", expect.stringContaining(`SET ${key} is not`)]);
    expect(message).not.toContain("hunter2");
  }
  await expect(session.execute(`${DYNAMIC}s`)).rejects.toThrow("STATIC or DYNAMIC");
  expect(() => session.sparkSql(DYNAMIC)).toThrow("execute");
  await expect(SqlSession.create(vc, { partitionOverwriteMode: "DYNAMIC" as "dynamic" })).rejects.toThrow('"dynamic"');
});

it("takes names of three parts wherever it takes a name", async () => {
  const catalogs = { Main: newDirectory(), dev: newDirectory() };
  const { session, day, rows } = await newSession({ catalogs });
  const { catalog } = session;
  await day(1, "a").write.saveAsTable("main.shop.t");
  await session.execute("create table dev.shop.t as select 2 as n, 'a' as day");
  await day(3, "b").write.insertInto("DEV.shop.t");
  const joined =
    "select main.shop.t.n, dev.shop.t.n as m from main.shop.t join dev.shop.t on main.shop.t.day = dev.shop.t.day";
  expect([await linesOf(session.sql(joined)), await linesOf(session.sparkSql(joined))]).toEqual([["1:2"], ["1:2"]]);
  await expect(session.sql("select shop.t.n from main.shop.t, dev.shop.t").count()).rejects.toThrow("aliases");
  await session.execute(`merge into main.shop.t using dev.shop.t on main.shop.t.day = dev.shop.t.day
    when matched then update set n = dev.shop.t.n * 10 when not matched then insert *`);
  await DeltaTable.forName(session, "main.shop.t").delete("main.shop.t.n = 3 and shop.t.n = 3");
  expect([await catalog.tableExists("main.shop.t"), await catalog.tableExists("shop.t")]).toEqual([true, false]);
  expect([await catalog.listTables("dev.shop"), await catalog.listDatabases()]).toEqual([["t"], ["default"]]);

  const earlier = session.sql("from t");
  await session.execute("use catalog main");
  expect([await rows("shop.t"), await catalog.listDatabases()]).toEqual([["20:a"], ["default", "shop"]]);
  expect(await linesOf(earlier)).toEqual(await rows("spark_catalog.default.t"));
  await session.execute("use dev.shop");
  await session.execute("use catalog dev");
  expect(await linesOf(session.sparkSql("select shop.t.n from t"))).toEqual(["2", "3"]);
  await session.execute("drop table main.shop.t");
  const exists = (root: string) => DeltaTable.isDeltaTable(session, join(root, "shop.db/t"));
  expect([await exists(catalogs.Main), await exists(catalogs.dev)]).toEqual([false, true]);
  expect(await DeltaTable.isDeltaTable(session, new URL(import.meta.url))).toBe(false);

  await expect(session.execute("use catalog other")).rejects.toThrow("option catalogs");
  await expect(session.sql("from other.shop.t").count()).rejects.toThrow("option catalogs");
  expect(() => session.table("dev.shop.t.x")).toThrow("too many parts");
  await expect((await SqlSession.create(vc, { catalogs })).sql("from shop.t").count()).rejects.toThrow("USE CATALOG");
  for (const invalid of [{ "a.b": "x" }, { "..": "x" }, { a: "x", A: "y" }])
    expect((await errorOf(SqlSession.create(vc, { catalogs: invalid }))).code).toBe("INVALID_ARGUMENT");
});

it("returns SHOW and DESCRIBE as DataFrames, and reads earlier versions", async () => {
  const { session, warehouse, day } = await newSession({ distribute: "always" });
  const query = (text: string, parameters = {}) => linesOf(session.sparkSql(text, parameters));
  const tables = session.sparkSql("show tables");
  const history = session.sparkSql<{
    version: number;
    timestamp: Date;
  }>`describe history ${identifier("default", "t")}`;
  day(3, "c").createOrReplaceTempView("v");
  await session.execute("insert into t select * from v");
  expect(await linesOf(tables)).toEqual([":v:true", "default:t:false"]);
  expect(await query("show tables like 'x'")).toEqual([]);
  expect(await linesOf(session.sparkSql<{ col_name: string }>("desc t;").where((c) => c.col_name.eq("n")))).toEqual([
    "n:int:",
  ]);
  const [first] = await history.where((c) => c.version.eq(0)).collect();
  expect(await query("select n from t timestamp as of :time", { time: first?.timestamp })).toEqual(["1", "2"]);
  expect(await query("select * from t except select * from t version as of :v", { v: 0 })).toEqual(["3:c"]);
  expect(await query("select max(a) from t timestamp as of (current_timestamp() + interval 1 day) x(a, b)")).toEqual([
    "3",
  ]);
  expect(await session.sparkSql("select * from t version as of 0").explain()).toContain("version 0");
  const pinned = session.read.delta(join(warehouse, "t"), { version: 0 });
  expect((await errorOf(pinned.write.insertInto("t", { overwrite: true }))).code).toBe("TABLE_CONFLICT");
  await session.execute("insert overwrite t select * from t version as of 0 where n = 1");
  expect(await query("select n from t")).toEqual(["1"]);
  const refused = {
    "DESCRIBE EXTENDED": "describe extended t",
    "SHOW COLUMNS": "show columns in t",
    "no earlier versions": "with t as (select 1) select * from t version as of 0",
    "number of a commit": "select * from t version as of 0.5",
    "needs a time": "select * from t timestamp as of null",
    brackets: "select * from t timestamp as of current_date() - 1",
  };
  for (const [message, text] of Object.entries(refused))
    await expect(async () => query(text), text).rejects.toThrow(message);
  await expect(session.sql("from t at (version => 0)").count()).rejects.toThrow("VERSION AS OF");
});

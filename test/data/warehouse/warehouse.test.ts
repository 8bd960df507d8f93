/** Names, the typed API of merges, and what statements refuse. The long tests compare the rows with Spark's and DuckDB's. */

import {
  appendFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type DataFrame, DeltaTable, lit, type SqlOptions, SqlSession } from "volley/sql";
import { warningsOf, warningWith } from "../../kit/warnings.ts";
import { errorOf, startFixture } from "../../sql/fixture.ts";
import { actionsOf } from "../delta/kit.ts";

const { vc, directory } = await startFixture();
const linesOf = async (rows: DataFrame) => (await rows.collect()).map((row) => Object.values(row).join(":")).sort();
const entries = (path: string) => readdirSync(path, { recursive: true }).sort();

/** The table `shop.t` has the ids 1 and 2, each in a file of its own. */
async function newWarehouse(options: SqlOptions = {}) {
  const warehouse = mkdtempSync(join(directory, "warehouse-"));
  const session = await SqlSession.create(vc, { warehouse, ...options });
  await session
    .sql("from (values (1, 10, 'a'), (2, 20, 'b')) v(id, n, day)")
    .write.saveAsTable("Shop.T", { partitionBy: "day" });
  const table = DeltaTable.forName<{ id: number; n: number; day: string }>(session, "shop.t");
  return {
    session,
    table,
    warehouse,
    path: join(warehouse, "shop.db/t"),
    rows: () => linesOf(session.table("shop.t")),
  };
}

it("resolves a name to a common table, then a view, and then a table", async () => {
  const { session } = await newWarehouse();
  const query = (text: string) => linesOf(session.sparkSql(text));
  await session.execute("create table t as select 2 as id, 7 as n");
  expect(
    await query("select shop.t.n, default.t.n as m from shop.t join default.t on shop.t.id = default.t.id"),
  ).toEqual(["20:7"]);
  expect(await query("with t as (select n + 1 as n from t) select t.n from t")).toEqual(["8"]);
  session.sql("select n * 2 as n from t").createOrReplaceTempView("t");
  expect(await query("select n from t union all select t.n from SHOP.t")).toEqual(["10", "14", "20"]);
  await expect(session.execute("delete from t")).rejects.toThrow("is a view");
  await session.execute("drop view t");
  const earlier = session.sql("select n from t");
  await session.execute("use shop");
  expect([await linesOf(earlier), await session.table("t").count()]).toEqual([["7"], 2]);
  const { catalog } = session;
  expect([await catalog.listDatabases(), await catalog.listTables("default")]).toEqual([["default", "shop"], ["t"]]);
  expect([await catalog.tableExists("shop.t"), await catalog.tableExists("u")]).toEqual([true, false]);
  await expect(session.table("u").count()).rejects.toThrow("no view or table shop.u");
  await expect((await SqlSession.create(vc)).sql("from shop.t").count()).rejects.toThrow("option warehouse");
});

it("skips files and refreshes by name, and inserts by position", async () => {
  const { session, rows } = await newWarehouse();
  expect(await session.sql("from shop.t where id = 2").explain()).toContain("files: 1 of 2");
  const refresh = () =>
    DeltaTable.forName(session, "totals").refresh(session.sql("select day, max(n) as n from shop.t group by day"), {
      by: "day",
    });
  await refresh();
  await session.sql("select 3.9 as n, '30' as id, 'b' as x").write.insertInto("shop.t");
  expect(await rows()).toEqual(["1:10:a", "2:20:b", "3:30:b"]);
  expect(await refresh()).not.toHaveProperty("reason");
  expect(await linesOf(session.table("totals"))).toEqual(["a:10", "b:30"]);
  const warnings = warningsOf(vc);
  await session.execute("insert overwrite shop.t partition (day = :day) values (4, 40)", { day: "b" });
  expect([await rows(), warnings]).toEqual([["1:10:a", "4:40:b"], []]);
  await session.execute("insert overwrite shop.t partition (day) values (5, 50, 'b')");
  expect([await rows(), warnings]).toEqual([
    ["5:50:b"],
    [warningWith("PARTITIONS_EMPTIED", /day=a.*partitionOverwriteMode/)],
  ]);
});

it("merges with callbacks, computes the source once, and scans only the files with its keys", async () => {
  const { session, table, path, rows } = await newWarehouse();
  const calls = join(directory, "calls");
  const given = vc.parallelize([1, 3], 1).map((id) => {
    appendFileSync(calls, "x");
    return { id, n: 1 };
  });
  const skipped = join(path, "day=b", readdirSync(join(path, "day=b")).join());
  const bytes = readFileSync(skipped);
  writeFileSync(skipped, "");
  const result = await table
    .alias("t")
    .merge(session.createDataFrame(given, { id: "bigint", n: "integer" }).alias("s"), (t, s) => t.id.eq(s.id), {
      day: "c",
    })
    .whenMatchedDelete({ condition: "s.n > 5 and current_date() > date '2000-01-01'" })
    .whenMatchedUpdate({ set: { n: (t, s) => t.n.plus(s.n) } })
    .whenNotMatchedInsert({ condition: (s) => s.id.gt(0), values: { id: "id", "t.day": ":day" } })
    .execute();
  writeFileSync(skipped, bytes);
  expect([result, readFileSync(calls, "utf8")]).toEqual([{ version: 1, inserted: 1, updated: 1, deleted: 0 }, "xx"]);
  await table.update(
    { condition: "id = $id and current_timestamp() > '2000-01-01'", set: { n: () => lit(3.5) } },
    { id: 3 },
  );
  expect(await rows()).toEqual(["1:11:a", "2:20:b", "3:3:c"]);
  expect(actionsOf(path, 2).filter(({ remove }) => remove)).toHaveLength(1);
  expect(await table.update({ condition: "id = 9", set: { n: "0" } })).toEqual({ version: 2 });
  await expect(table.delete(`"day" <> 'a'`)).rejects.toThrow("is a string");
  for (const statement of [
    `update shop.t set n = 0 where "day" <> 'a'`,
    `update shop.t set day = upper("day")`,
    `merge into shop.t using (select 1 as one) s on id = one when matched and "day" <> 'a' then delete`,
  ])
    await expect(session.execute(statement)).rejects.toThrow("is a string");
  await session.execute(
    'delete from shop.t x where day = "c" or exists (select 1 from shop.t y where y.id > x.id + 1)',
  );
  await session.execute("delete from shop.t where shop.t.n < 0 or t.n < 0");
  expect(await rows()).toEqual(["2:20:b"]);
});

it("enforces a constraint on every route, or refuses the table", async () => {
  const { session, table, path, rows } = await newWarehouse();
  await expect(session.execute("alter table shop.t add constraint big check (n > 10)")).rejects.toThrow("for 1 of");
  await session.execute("alter table shop.t add constraint positive check (n > 0 and day <> 'z')");
  const bad = session.sql<{ id: number }>("select 1 as id, -1 as n, 'a' as day");
  const rdd = vc.parallelize([{ id: 1, n: -1, day: "a" }], 1);
  for (const write of [
    () => bad.write.delta(path, { mode: "append" }),
    () => session.execute("insert into shop.t (id, day) values (3, 'a')"),
    () => table.update({ set: { day: "'z'" } }),
    () =>
      table
        .merge(bad, (t, s) => t.id.eq(s.id))
        .whenMatchedUpdateAll()
        .execute(),
    () => table.upsert(rdd, { key: "id" }),
    () => table.refresh(bad, { full: true }),
    () => table.restore({ version: 0 }),
    () => rdd.saveAsDeltaTable(path, { mode: "append" }),
  ])
    await expect(write(), String(write)).rejects.toThrow("constraint positive");
  await session.execute("insert into shop.t select 3, n, 'a' from values (-1), (5) as v(n) where n > 0");
  expect(await rows()).toEqual(["1:10:a", "2:20:b", "3:5:a"]);
});

it("assigns scalar subqueries, only in the rows that pass the condition", async () => {
  const { session, table, rows } = await newWarehouse();
  await session.execute("update shop.t set n = (select sum(n) from shop.t) / (2 - id) where id = 1");
  const set = { n: "(select max(o.n) + :more from shop.t o where o.id <> t.id)" };
  await table.update({ set }, { more: 1 });
  expect(await rows()).toEqual(["1:21:a", "2:31:b"]);
});

it("keeps the fields that a source's struct lacks, under schema evolution", async () => {
  const { session } = await newWarehouse();
  await session.execute("create table u as select 1 as id, named_struct('a', 1, 'b', 2) as s");
  const merge = `into u using (select id, named_struct('a', 7) as s from range(1, 3)) v on u.id = v.id
    when matched then update set * when not matched then insert *`;
  await expect(session.execute(`merge ${merge}`)).rejects.toThrow("cannot be assigned");
  await session.execute(`merge with schema evolution ${merge}`);
  expect(await linesOf(session.sparkSql("select id, s.a, s.b from u"))).toEqual(["1:7:2", "2:7:"]);
});

it("takes a schema in Spark's DDL, and says what is wrong with one", async () => {
  const { session, warehouse } = await newWarehouse();
  const rows = session.createDataFrame([[1, ["a"]], { id: 2 }], "id INT NOT NULL, `the tags`: ARRAY<STRING>");
  expect(await linesOf(rows)).toEqual(["1:a", "2:"]);
  const years = session.createDataFrame([[7, 24, 23]], "id int, `2024` int, `2023` int");
  expect(await years.columns()).toEqual(["id", "2024", "2023"]);
  expect(await years.collect()).toEqual([{ id: 7, 2024: 24, 2023: 23 }]);
  await expect(session.createDataFrame([[null]], "id int not null").collect()).rejects.toThrow("not null");
  await expect(session.createDataFrame([[1, 2]], "id int").collect()).rejects.toThrow("must have 1 values");
  await session.sql("select 1.5::double as x").write.parquet(join(warehouse, "x"));
  await expect(session.read.parquet(join(warehouse, "x"), { schema: "x int" }).collect()).rejects.toThrow("1.5");
  for (const schema of ["", "id", "id int,", "id uuid", "id int; drop table t"])
    expect(() => session.read.csv("a.csv", { schema }), schema).toThrow("read.csv takes a schema in Spark's DDL");
});

it("refuses other statements and clauses by name, and changes nothing", async () => {
  const { session, warehouse } = await newWarehouse();
  const before = entries(warehouse);
  const refused = {
    "USING PARQUET": "create table u (id int) using parquet",
    "CLUSTERED BY": "create table u (id int) clustered by (id) into 4 buckets",
    DEFAULT: "create table u (id int default 1)",
    GENERATED: "create table u (id int, n int generated always as (id))",
    VARCHAR: "create table u (id varchar(3))",
    "CREATE VIEW": "create view v as select 1",
    RENAME: "alter table shop.t rename to u",
    FIRST: "alter table shop.t add columns (x int first)",
    GRANT: "grant select on shop.t to all",
    "SET spark.sql.ansi.enabled ": "set spark.sql.ansi.enabled = false",
    DIRECTORY: "insert overwrite directory 'out' select 1",
    "REPLACE WHERE": "insert into shop.t replace where id = 1 select 1, 1, 'a'",
    PARTITION: "truncate table shop.t partition (day = 'a')",
    ZORDER: "optimize shop.t zorder by (id)",
    "More than one": "delete from shop.t; select 1",
    subquery: "update shop.t set n = 1 where id = (select 1)",
    window: "update shop.t set n = row_number() over (order by id)",
    "may vary": "update shop.t set n = 0 where rand() < 0.5",
    nested: "update shop.t set n.x = 0",
  };
  for (const [name, text] of Object.entries(refused)) {
    const { code, message } = await errorOf(session.execute(text));
    expect([code, message], text).toEqual(["SQL_UNSUPPORTED", expect.stringContaining(name)]);
  }
  for (const text of [
    "delete from shop.t where id = 1 limit 1",
    "update shop.t set n = 1 from u",
    "delete from shop.t limit 1",
  ])
    expect((await errorOf(session.execute(text))).code, text).toMatch(/^SQL_/);
  expect(() => session.sql("-- nightly\nDELETE from shop.t")).toThrow("execute");
  expect(() => session.sparkSql("with x as (select 1) insert into shop.t select * from x")).toThrow("execute");
  expect(entries(warehouse)).toEqual(before);
});

it("lets no name and no LOCATION reach outside the configured paths", async () => {
  const { path: secret } = await newWarehouse();
  const { path: listed } = await newWarehouse();
  const { session } = await newWarehouse({
    tables: { "main.shop.t": listed },
    catalogs: { dev: join(directory, "dev") },
  });
  const before = entries(directory);
  const paths = [
    secret,
    `..${secret.slice(directory.length)}`,
    `file://${secret}`,
    "..",
    "a/b",
    "a\\b",
    "%2e%2e",
    "*",
    "",
    "t\n",
    "_delta_log",
  ];
  for (const name of paths.flatMap((path) => [
    `\`${path}\``,
    `delta.\`${path}\``,
    `\`${path}\`.t`,
    `dev.\`${path}\`.t`,
    `\`${path}\`.shop.t`,
    `'${path}'`,
  ])) {
    for (const attempt of [
      async () => session.table(name).count(),
      async () => session.sparkSql(`select * from ${name}`).count(),
      async () => DeltaTable.forName(session, name).delete("true"),
      ...[`describe ${name}`, `describe history ${name}`, `show tables in ${name}`, `show databases in ${name}`].map(
        (text) => async () => session.sparkSql(text).count(),
      ),
      () => session.catalog.listTables(name),
      () => session.range(1).write.saveAsTable(name),
      ...[
        `create table ${name} (id int)`,
        `create database ${name}`,
        `drop table if exists ${name}`,
        `vacuum ${name}`,
        `use catalog ${name}`,
      ].map((text) => () => session.execute(text)),
    ])
      expect((await errorOf(attempt())).code, name).toMatch(/^(INVALID_ARGUMENT|SQL_)/);
  }
  for (const start of ["create table u", "create or replace table main.shop.t (id int)", "create database d"]) {
    for (const location of [secret, `${listed}/..`, "dbfs:/t"])
      await expect(session.execute(`${start} location '${location}'`)).rejects.toThrow("option tables");
  }
  await session.execute(`create table main.shop.t using delta location '${listed}/'`);
  await expect(session.execute("drop table main.shop.t")).rejects.toThrow("cannot be dropped");
  expect(await linesOf(session.sql("select main.shop.t.id from main.shop.t"))).toEqual(["1", "2"]);
  expect(entries(directory)).toEqual(before);
});

it("drops only the files of the table", async () => {
  const other = await newWarehouse();
  const { session, path } = await newWarehouse();
  writeFileSync(join(path, "notes.txt"), "");
  symlinkSync(join(other.path, "day=a"), join(path, "day=z"));
  await session.execute("drop table shop.t");
  expect([readdirSync(path).sort(), await other.rows()]).toEqual([
    ["day=z", "notes.txt"],
    ["1:10:a", "2:20:b"],
  ]);
  await other.session.execute("drop table shop.t");
  expect(existsSync(other.path)).toBe(false);
});

it("refuses a struct whose fields Spark may pair by position in an INSERT by name", async () => {
  const { session } = await newWarehouse();
  await session.execute("create table u (s struct<a: int, b: int>)");
  await expect(session.execute("insert into u (s) select named_struct('b', 1, 'a', 2)")).rejects.toThrow(
    "needs the type",
  );
});

it("takes no number for a condition", async () => {
  const { session, rows } = await newWarehouse();
  for (const text of [
    "delete from shop.t where id = 7 or 8",
    "delete from shop.t where id",
    "update shop.t set n = 1 and id = 2",
  ])
    await expect(session.execute(text)).rejects.toThrow("must be true or false");
  expect(await rows()).toEqual(["1:10:a", "2:20:b"]);
  const flags =
    "select f, count(*) from (select id = 1 as f from shop.t) where f or not f and true or null group by f having not f";
  expect(await linesOf(session.sparkSql(flags))).toEqual(["false:1"]);
});

it("drops neither a table behind a link, nor a Parquet file of the user's", async () => {
  const { session, warehouse, path } = await newWarehouse();
  symlinkSync(path, join(warehouse, "linked"));
  await expect(session.execute("drop table linked")).rejects.toThrow("symbolic link");
  writeFileSync(join(path, "export.parquet"), "");
  await session.execute("drop table shop.t");
  expect(entries(path)).toEqual(["export.parquet"]);
});

it("a replaced table keeps the comments that the statement does not state, as in Delta for Spark 4.5", async () => {
  const warehouse = mkdtempSync(join(directory, "warehouse-"));
  const session = await SqlSession.create(vc, { warehouse });
  await session.execute(`create table t (id int comment 'key', s struct<a:int comment 'field'>,
    l array<struct<b:int comment 'item'>>, m map<string, struct<c:int comment 'value'>>,
    e int comment 'old', gone int comment 'gone') comment 'table'`);
  await session.execute(`create or replace table t (ID long, s struct<A:int>, l array<struct<b:int>>,
    m map<string, struct<c:int>>, e int comment '', added int)`);
  const { description, schemaString } = actionsOf(join(warehouse, "t"), 1).find((action) => action.metaData)!.metaData!;
  const comments = Array.from(String(schemaString).matchAll(/"comment":"(\w*)"/g), ([, comment]) => comment);
  expect([description, ...comments]).toEqual(["table", "key", "field", "item", "value", ""]);
});

it("checks a constraint with BETWEEN, and stores it as written", async () => {
  const warehouse = mkdtempSync(join(directory, "warehouse-"));
  const session = await SqlSession.create(vc, { warehouse });
  await session.execute("create table t (n int)");
  await session.execute("alter table t add constraint small check (n between -1 and 100)");
  await session.execute("insert into t values (-1), (100)");
  await expect(session.execute("insert into t values (101)")).rejects.toThrow("constraint small");
  expect(JSON.stringify(actionsOf(join(warehouse, "t"), 1))).toContain("n between -1 and 100");
});

/** Scans read only what a query needs, and still return what DuckDB returns. */

import { appendFileSync, mkdirSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { VolleyContext } from "volley";
import type { QueryStage } from "volley/extend";
import { SqlSession, udf } from "volley/sql";
import { z } from "zod";
import { expectRefusal, warningsOf } from "../kit/warnings.ts";
import { errorOf, startFixture } from "./fixture.ts";
import { actualRows, comparable, expectedRows } from "./oracle.ts";

const { vc, duckDb, directory } = await startFixture();
const auto = await SqlSession.create(vc);
const always = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 1_500_000 });
const pathOf = (name: string) => join(directory, name);

const server = createServer((request, response) => {
  const bytes = readFileSync(pathOf(request.url!));
  const range = /bytes=(\d+)-(\d*)/.exec(request.headers.range ?? "");
  const start = Number(range?.[1] ?? 0);
  const body = bytes.subarray(start, range?.[2] ? Number(range[2]) + 1 : undefined);
  const contentRange = range ? { "content-range": `bytes ${start}-${start + body.length - 1}/${bytes.length}` } : {};
  const headers = { "accept-ranges": "bytes", etag: '"1"', "content-length": body.length, ...contentRange };
  response.writeHead(range ? 206 : 200, headers).end(body);
});
await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
afterAll(() => void server.close().closeAllConnections());

await duckDb.run(
  `CREATE VIEW source AS SELECT i AS id, md5(i::VARCHAR) AS tag, {n: i, text: sha256(i::VARCHAR), deep: {m: -i}} AS s,
     CASE WHEN i = 7 THEN 'nan'::DOUBLE ELSE i / 10 END AS x, (i / 100)::DECIMAL(9, 2) AS price,
     DATE '2000-01-01' + (i // 10)::INTEGER AS day, printf('é%06d', i) AS name, nullif(i, 30000) AS gap FROM range(40960) t(i);
   COPY source TO '${pathOf("t.parquet")}' (ROW_GROUP_SIZE 2048); CREATE VIEW t AS FROM '${pathOf("t.parquet")}'`,
);
const remote = await SqlSession.create(vc);
remote.read
  .parquet(`http://127.0.0.1:${(server.address() as AddressInfo).port}/t.parquet`)
  .createOrReplaceTempView("t");
for (const session of [auto, always]) session.read.parquet(pathOf("t.parquet")).createOrReplaceTempView("t");

/** Compares a query with DuckDB, and returns what its tasks have read. */
async function measure(session: SqlSession, sql: string, inDuckDb = sql) {
  const before = { ...vc.summary() };
  const rows = await actualRows(session, sql);
  const { bytesRead, rowsRead } = vc.summary();
  expect(comparable(rows, false)).toEqual(comparable(await expectedRows(duckDb, inDuckDb), false));
  return { bytes: bytesRead - before.bytesRead, rows: rowsRead - before.rowsRead };
}

describe.each(Object.entries({ auto, always, remote }))("%s", (_, session) => {
  it.each([
    "from t limit 5 offset 2046",
    "from t where id in (5, 20000, 40000)",
    "from t where price = 123.45 and name >= 'é012345' and day < timestamp '2004-01-01 12:00'",
    "from t where x > 4095 and id < 3000",
    "from t where gap is null",
    "from t where id::double = 9.0",
    "select id, tag, s.text from t where s.deep.m = -9000",
    "select sum(s.n), min(s.deep.m) from t",
    "select t.* from t join (select range as k from range(9000, 9003)) on id = k",
    "from t where id in (select range from range(0))",
  ])("reads a small part of Parquet for %s", async (sql) => {
    const { bytes } = await measure(session, sql);
    expect(bytes).toBeLessThan(statSync(pathOf("t.parquet")).size / 4);
  });

  it("keeps the rows that statistics do not show, and those that an outer join preserves", async () => {
    await measure(session, "select id from t where x > 4095");
    await measure(session, "from t where id < 3 or id between 20000 and 20001 or gap is null order by tag limit 4");
    await measure(session, "select id from t where price::integer = 20 and id % 50 = 0");
    await measure(session, "select count(*), count(k) from t left join (select range as k from range(3)) on id = k");
    await measure(
      session,
      "select count(*) from (from t limit 3000) join (select range as k from range(2990, 5000)) on id = k",
    );
  });

  it("counts the scanned rows before the filter", async () => {
    expect((await measure(session, "select sum(id) from t where id % 10 = 1")).rows).toBe(40_960);
  });
});

it("reads a field of remote files whose structs differ", async () => {
  await duckDb.run(
    `COPY (SELECT {text: s.text, n: s.n::INTEGER, deep: s.deep} AS s FROM source) TO '${pathOf("u.parquet")}'`,
  );
  const urls = ["t", "u"].map((name) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}.parquet`);
  const total = remote.sql`select sum(s.n) as n from ${remote.read.parquet(urls)}`;
  expect(await total.first()).toEqual({ n: 40_959 * 40_960 });
});

it("skips row groups by join keys of another type", async () => {
  for (const session of [always, remote]) {
    session.createDataFrame([{ k: 7000 }, { k: 7001 }]).createOrReplaceTempView("keys");
    const { bytes } = await measure(
      session,
      "select t.* from t join keys on id = k",
      "from t where id in (7000, 7001)",
    );
    expect(bytes).toBeLessThan(statSync(pathOf("t.parquet")).size / 4);
  }
});

it("skips row groups by computed join keys if one task reads both tables", async () => {
  const path = pathOf("few-keys.parquet");
  await duckDb.run(`COPY (SELECT range AS k FROM range(3500, 3502)) TO '${path}'`);
  await using oneSlot = await VolleyContext.create({ master: "local[1]" });
  const session = await SqlSession.create(oneSlot, { distribute: "always" });
  session.read.parquet(pathOf("t.parquet")).createOrReplaceTempView("t");
  session.read.parquet(path).createOrReplaceTempView("keys");
  expect(
    comparable(await actualRows(session, "select t.* from t join (select 2 * k as k from keys) on id = k"), false),
  ).toEqual(comparable(await expectedRows(duckDb, "from t where id in (7000, 7002)"), false));
  expect(oneSlot.summary().bytesRead).toBeLessThan(statSync(pathOf("t.parquet")).size / 4);
});

it("reads further splits until a limit has its rows", async () => {
  const sql = "select id from t where id % 9000 = 8999 limit 3";
  expect(await actualRows(always, sql)).toEqual(await expectedRows(duckDb, sql));
});

it.each(["csv", "json"] as const)(
  "reads only the start of %s for a limit, however many lines are blank",
  async (format) => {
    const path = pathOf(`long.${format}`);
    const line = (id: number) =>
      format === "csv" ? `${id},${"x".repeat(90)}\n` : `{"id":${id},"text":"${"x".repeat(80)}"}\n`;
    writeFileSync(path, Array.from({ length: 80_000 }, (_, id) => `${line(id)}\n`).join(""));
    const schema = { id: "integer", text: "varchar" } as const;
    const frame =
      format === "csv" ? always.read.csv(path, { schema, header: false }) : always.read.json(path, { schema });
    const before = vc.summary().bytesRead;
    expect((await frame.take(3)).map(({ id }) => id)).toEqual([0, 1, 2]);
    expect(vc.summary().bytesRead - before).toBeLessThan(statSync(path).size / 2);
    expect((await frame.take(25_000)).at(-1)).toMatchObject({ id: 24_999 });
  },
);

describe.each(Object.entries({ auto, always }))("%s", (name, session) => {
  it("reads many partition directories, and the keys of a join skip some", async () => {
    const path = pathOf(`days-${name}`);
    await duckDb.run(
      `COPY (SELECT range AS id, range % 60 AS d, 'x' || chr(39) || range % 2 AS e FROM range(600)) TO '${path}' (FORMAT parquet, PARTITION_BY (d, e))`,
    );
    session.read.parquet(path).createOrReplaceTempView("days");
    await duckDb.run(`CREATE OR REPLACE VIEW days AS FROM '${path}/*/*/*.parquet'`);
    await measure(session, "select d, e, sum(id) from days group by all");
    await measure(session, "from days where d + id > 90 order by id limit 3");
    await measure(session, "select a.id, b.id from days a join days b on a.id + 1 = b.id where a.d = 3 and b.d < 9");
    if (session === auto) return;
    const splitting = await SqlSession.create(vc, { distribute: "always", maxPartitionBytes: 8000 });
    splitting.read.parquet(path).createOrReplaceTempView("days");
    expect((await measure(splitting, "select id from days join range(3, 5) on d = range")).rows).toBe(20);
    await measure(splitting, "from (select d, unnest([id, 0]) u from days) join range(3, 5) on d = range where u > 9");
  });

  it("merges the schemas of Parquet files", async () => {
    const path = pathOf(`evolving-${name}`);
    mkdirSync(path);
    await duckDb.run(`COPY (SELECT 1 AS id, {a: 1} AS s) TO '${path}/0.parquet';
      COPY (SELECT 'x' AS added, 2.5::DOUBLE AS id, {a: 2, b: 'y'} AS s) TO '${path}/1.parquet'`);
    const splitting = await SqlSession.create(vc, { distribute: name as "auto", maxPartitionBytes: 1 });
    splitting.read.parquet(path, { mergeSchema: true }).createOrReplaceTempView("m");
    await duckDb.run(`CREATE OR REPLACE VIEW m AS FROM read_parquet('${path}/*', union_by_name = true)`);
    await measure(splitting, "from m");
    await measure(splitting, "select s.b from m where added is null");
  });

  it("casts each file to the types of the table's first file, and does not round", async () => {
    const path = pathOf(`mixed-${name}`);
    const rows = [
      "0.5::DOUBLE x, {a: 1, b: 2} s, 1 n, 1 z",
      "1 x, {a: 1} s, 2::DOUBLE n",
      "2.5::DOUBLE x, {a: 1, b: 7} s, 2.5 n",
    ];
    for (const [k, row] of rows.entries()) {
      mkdirSync(`${path}/k=${k}`, { recursive: true });
      await duckDb.run(`COPY (SELECT ${row}) TO '${path}/k=${k}/0.parquet'`);
    }
    session.read.parquet(path).createOrReplaceTempView("mixed");
    // Only the first file has z, and the oracle reads every column of a view.
    await duckDb.run(
      `CREATE OR REPLACE VIEW mixed AS SELECT * REPLACE (n::INTEGER AS n) FROM read_parquet('${path}/*/*.parquet', union_by_name = true)`,
    );
    await measure(session, "select x, s.b from mixed where k > 0");
    await measure(session, "select n from mixed where k < 2");
    expect((await errorOf(session.sql("select n from mixed").collect())).message).toContain("would round");
    expect((await errorOf(session.sql("select z from mixed").collect())).message).toContain("mergeSchema");
  });

  it("reports the fields that only later files have", async () => {
    const path = pathOf(`added-${name}`);
    mkdirSync(path);
    await duckDb.run(`COPY (SELECT 1 x, [{a: 1}] s) TO '${path}/0.parquet';
      COPY (SELECT 2 X, [{A: 2, ${name}_field: 3}] s, 4 ${name}_column) TO '${path}/1.parquet'`);
    const warnings = warningsOf(vc);
    await session.read.parquet(path, { mergeSchema: true }).collect();
    expect(warnings).toEqual([]);
    const ignored = `ignores "s[].${name}_field", "${name}_column"`;
    await expectRefusal("COLUMNS_LEFT_OUT", session.read.parquet(path).collect(), ignored);
    await session.read.parquet(path).select("x").collect();
    expect(warnings).toEqual([expect.stringContaining(ignored)]);
  });

  it.each([
    ["top", "1 total", '2 " Total"', "total"],
    ["nested", "[{total: 1}] s", '[{" Total": 2}] s', "s"],
  ])("does not divide values between names that differ only by spaces: %s", async (level, first, second, column) => {
    const path = pathOf(`spaces-${level}-${name}`);
    mkdirSync(path);
    await duckDb.run(`COPY (SELECT 1 id, ${first}) TO '${path}/0.parquet';
      COPY (SELECT 2 id, ${second}) TO '${path}/1.parquet'`);
    for (const mergeSchema of [false, true]) {
      const frame = session.read.parquet(path, { mergeSchema });
      for (const query of [frame, frame.select(column)]) {
        const { message } = await errorOf(query.collect());
        expect(message).toContain('Rename it to "total"');
        expect(message).not.toContain("mergeSchema");
      }
      expect(await frame.select("id").orderBy("id").collect()).toEqual([{ id: 1 }, { id: 2 }]);
    }
  });

  it("warns of an optional field whose column has other spaces", async () => {
    const path = pathOf(`optional-${name}.parquet`);
    await duckDb.run(`COPY (SELECT 1 id, 2 " ${name}") TO '${path}'`);
    const warnings = warningsOf(vc);
    await session.read.parquet(path, { schema: z.object({ id: z.int(), [name]: z.int().optional() }) }).collect();
    expect(warnings).toEqual([expect.stringContaining(`column is named " ${name}"`)]);
  });

  it("merges files that all have two names that differ only by spaces", async () => {
    const path = pathOf(`both-${name}`);
    mkdirSync(path);
    await duckDb.run(`COPY (SELECT 1 ab, 2 "a b") TO '${path}/0.parquet';
      COPY (SELECT 3 "a b", 4 ab, 5 c) TO '${path}/1.parquet'`);
    expect(await session.read.parquet(path, { mergeSchema: true }).orderBy("ab").collect()).toEqual([
      { ab: 1, "a b": 2, c: null },
      { ab: 4, "a b": 3, c: 5 },
    ]);
  });

  it("carries VARIANT values through scans, exchanges and caches", async () => {
    const path = pathOf(`variants-${name}`);
    mkdirSync(path);
    const value =
      "CASE i % 4 WHEN 0 THEN {k: i % 3}::VARIANT WHEN 1 THEN [1.5, 2]::VARIANT WHEN 2 THEN 'x'::VARIANT END";
    for (const file of [0, 1])
      await duckDb.run(`COPY (SELECT i, ${value} AS v FROM range(12) t(i)) TO '${path}/${file}.parquet'`);
    await duckDb.run(`CREATE OR REPLACE VIEW v AS FROM '${path}/*.parquet'`);
    const splitting = await SqlSession.create(vc, { distribute: name as "auto", maxPartitionBytes: 1 });
    const frame = splitting.read.parquet(path);
    frame.createOrReplaceTempView("v");
    await measure(splitting, "select v, count(*), max(v.k::integer), first([v]) from v group by v");
    await measure(splitting, "select a.i, b.v from v a join v b using (v) order by all");
    expect(await frame.schema()).toContainEqual({ name: "v", type: "VARIANT" });
    frame.cache();
    await measure(splitting, "select distinct v, variant_typeof(v) from v");
  });
});

it("checks only the first rows with zod for a limit", async () => {
  writeFileSync(pathOf("late-error.csv"), "id\n1\n2\n3\nfour\n");
  const frame = auto.read.csv(pathOf("late-error.csv"), { schema: z.object({ id: z.int() }) });
  expect(await frame.take(2)).toEqual([{ id: 1 }, { id: 2 }]);
  expect((await errorOf(frame.collect())).code).toBe("INVALID_DATA");
});

it("inflates one compressed file for one query, but only its start for a limit", async () => {
  const [path, rows] = [
    pathOf("hashes.csv.gz"),
    "SELECT i, md5(i::VARCHAR) || chr(10) AS hash FROM range(300000) t(i)",
  ];
  await duckDb.run(`COPY (${rows}) TO '${path}'`);
  const frame = auto.read.csv(path);
  expect(statSync(path).size).toBeGreaterThan(4 << 20);
  expect(await frame.explain()).toMatch(/^One DuckDB query/);
  expect(await auto.sql`SELECT sum(i) AS i, count(DISTINCT hash) AS hashes FROM ${frame}`.first()).toEqual({
    i: 44_999_850_000,
    hashes: 300_000,
  });
  // A scan of the whole file would now fail.
  truncateSync(path, 9 << 19);
  expect(await frame.select("i").take(2)).toEqual([{ i: 0 }, { i: 1 }]);
  expect((await errorOf(frame.count())).message).toContain(path);
});

it("reads CSV with quoted line breaks in one query, and says why another query is distributed", async () => {
  const path = pathOf("quoted.csv");
  writeFileSync(
    path,
    `id,text\n${Array.from({ length: 3000 }, (_, id) => `${id},"${"1,a\n".repeat(900)}"\n`).join("")}`,
  );
  const frame = auto.read.csv(path, { schema: { id: "integer", text: "varchar" } });
  expect(await frame.explain()).toMatch(/^One DuckDB query.*2 threads/);
  expect(await frame.count()).toBe(3000);
  expect(await frame.repartition(2).explain()).toMatch(/^Distributed, because it calls repartition/);
  expect(await always.range(3).explain()).toMatch(/^Distributed, because distribute is "always"/);
});

it("fails if a file changes while it is read in place", async () => {
  const path = pathOf("changing.csv");
  writeFileSync(path, "1\n");
  const touch = udf((id) => appendFileSync(path, "2\n") ?? id, { args: ["integer"], returns: "integer" });
  const frame = always.read.csv(path, { header: false, schema: { id: "integer" } });
  expect((await errorOf(frame.select((c) => ({ id: touch(c.id) })).collect())).code).toBe("FILE_UNREADABLE");
});

it("checks a zod schema of plain types in DuckDB, with the values and errors of the RDD reader", async () => {
  const path = pathOf("plain");
  await duckDb.run(`COPY (SELECT id, id::INTEGER AS small, id AS wide, tag, day, gap, id % 2 AS part, id / 3 AS third
    FROM source WHERE id BETWEEN 29990 AND 30010) TO '${path}' (FORMAT parquet, PARTITION_BY (part))`);
  const fields = {
    id: z.int(),
    small: z.bigint(),
    wide: z.number(),
    tag: z.string(),
    day: z.date(),
    part: z.int32(),
    third: z.number(),
  };
  const schema = z.object({ ...fields, gap: z.int32().optional() });
  const rows = await auto.read.parquet(path, { schema }).collect();
  expect(rows).toEqual(await vc.parquetFile(path, { schema }).collect());
  const strict = z.object({ ...fields, gap: z.int32() });
  const expected = await errorOf(vc.parquetFile(path, { schema: strict }).count());
  const { code, message } = await errorOf(auto.read.parquet(path, { schema: strict }).count());
  expect([code, message.split("\n")[0]]).toEqual([expected.code, expected.message.split("\n")[0]]);
});

it("posts the plan with the metrics of each stage", async () => {
  let stages: readonly QueryStage[] | undefined;
  vc.addListener({
    onEvent(event) {
      if (event.kind === "queryPlan") stages = event.stages;
    },
  });
  await always.sql("select id % 3, count(*) from t group by 1").collect();
  await expect.poll(() => stages?.at(-1)).toMatchObject({ inputs: [1], output: "result", metrics: { rows: 3 } });
  expect(stages![0]!.metrics).toMatchObject({ rowsScanned: 40_960, rows: 3 * stages![0]!.tasks, spilledBytes: 0 });
  expect(stages![0]!.metrics!["bytes"]).toBeGreaterThan(0);
});

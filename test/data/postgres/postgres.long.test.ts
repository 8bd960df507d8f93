/** `volley/postgres` against a real server. psql prepares the tables and checks what was written. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { postgresQuery, postgresSink, postgresTable, saveToPostgres } from "volley/postgres";
import { SqlSession } from "volley/sql";
import { memorySource, readStream } from "volley/streaming";
import { z } from "zod";
import { exportNorthernAirports } from "../../../examples/airports-in-postgres.ts";
import { datasetFile } from "../../../examples/data/vega.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { appears, blockUntil, temporaryDirectory } from "../../kit/marker-files.ts";
import { type Postgres, startPostgres } from "../../kit/postgres.ts";
import { PACKAGE_ENTRY } from "../../kit/script-process.ts";
import { expectRefusal, strictContext, warningsOf, warningWith } from "../../kit/warnings.ts";
import { backedUpQuery } from "../../streaming/backed-up-query.ts";

const POLL = { timeout: 30_000 };
let server: Postgres;
let vc: VolleyContext;
let url: string;

const sql = (text: string) => server.sql(text);
const stagingTables = () => sql("SELECT count(*) FROM pg_tables WHERE tablename LIKE 'volley%'");

beforeAll(async () => {
  server = await startPostgres();
  url = server.url;
  await sql("ALTER ROLE volley SET TimeZone = 'Asia/Kolkata'; ALTER ROLE volley SET DateStyle = 'German'");
  vi.stubEnv("TZ", "America/Los_Angeles");
  vc = await VolleyContext.create({ master: "local-cluster[2,1,256]", logLevel: "silent", maxTaskAttempts: 4 });
}, INSTALL_TIMEOUT_MS);

afterEach(async () => expect(await stagingTables()).toBe("0"));

afterAll(async () => {
  vi.unstubAllEnvs();
  await vc?.stop();
  await server?.stop();
});

describe("types", () => {
  const columns: [type: string, literal: string, value: unknown][] = [
    ["int8", "9007199254740993", 9007199254740993n],
    ["int4", "-7", -7],
    ["float8", "0.30000000000000004", 0.1 + 0.2],
    ["float8", "NaN", Number.NaN],
    ["numeric(30,10)", "12345678901234567890.0000000001", "12345678901234567890.0000000001"],
    ["boolean", "false", false],
    ["text", "a\tb\n\\N\r\n\\.\n😀", "a\tb\n\\N\r\n\\.\n😀"],
    ["text", "", ""],
    ["date", "2026-03-01", new Date("2026-03-01T00:00Z")],
    ["date", "0044-03-15 BC", new Date("-000043-03-15T00:00Z")],
    ["timestamp", "2026-03-01 02:30:00.25", new Date("2026-03-01T02:30:00.250Z")],
    ["timestamptz", "2026-03-01 02:30+02", new Date("2026-03-01T00:30Z")],
    ["bytea", "\\x00ff5c", Uint8Array.of(0, 255, 92)],
    ["jsonb", '{"a": [1, "x\\ny"]}', { a: [1, "x\ny"] }],
    ["jsonb[]", '{"[1]","\\"s\\""}', [[1], "s"]],
    [
      "int8[]",
      "{{1,NULL},{3,4}}",
      [
        [1n, null],
        [3n, 4n],
      ],
    ],
    ["numeric[]", "{0.10000000000000000001}", ["0.10000000000000000001"]],
    ["text[]", '{"NULL",NULL,"a\\"b\\\\,}",""}', ["NULL", null, 'a"b\\,}', ""]],
    ["mood[]", "{glad}", ["glad"]],
    ["time", "12:30:00", "12:30:00"],
  ];

  it("reads and writes every type without loss, whatever the time zones", async () => {
    await sql(`CREATE TYPE mood AS ENUM ('glad');
      CREATE TABLE types (${columns.map(([type], i) => `c${i} ${type}`)}); CREATE TABLE copied (LIKE types);
      INSERT INTO types VALUES (${columns.map(([, literal]) => `'${literal}'`)}), (${columns.map(() => "NULL")})`);
    const rows = postgresTable(vc, { url, table: "types" });
    expect((await rows.collect()).map(Object.values)).toEqual([
      columns.map(([, , value]) => value),
      columns.map(() => null),
    ]);
    await saveToPostgres(rows, { url, table: "copied" });
    expect(await sql("TABLE copied")).toBe(await sql("TABLE types"));
  });

  it("keeps microseconds as text and in Dates", async () => {
    await sql(`CREATE TABLE times (at timestamptz, day date, n smallint);
      INSERT INTO times VALUES ('1969-12-31 23:59:59.999999Z', '2026-03-01', 1), ('2026-03-01 10:00:00.000001Z', NULL, 2)`);
    const warnings: string[] = [];
    vc.addListener({
      onEvent: (event) => void (event.kind === "log" && event.level === "warn" && warnings.push(event.message)),
    });
    const [before, copy] = [await sql("TABLE times"), join(temporaryDirectory(), "times")];
    const schema = z.object({ at: z.iso.datetime(), day: z.iso.date().nullable(), n: z.number() });
    await postgresTable(vc, { url, table: "times", schema }).saveAsParquetFile(copy);
    expect(await vc.parquetFile(copy, { columns: ["day"] }).first()).toEqual({ day: new Date("2026-03-01") });
    await saveToPostgres(vc.parquetFile(copy, { schema }), { url, table: "times", mode: "overwrite" });
    expect([await sql("TABLE times"), warnings]).toEqual([before, []]);
    const dates = postgresTable(vc, { url, table: "times", partitionColumn: "n", numPartitions: 2 });
    await saveToPostgres(vc.parallelize(await dates.collect(), 1), { url, table: "times", mode: "overwrite" });
    expect([await sql("TABLE times"), warnings]).toEqual([before, []]);
  });

  it("converts to a schema, and names the value that does not fit", async () => {
    const schema = z.object({ id: z.number(), price: z.number(), note: z.string().optional(), day: z.date() });
    const query = "SELECT $1::int8 AS id, 1.50 AS price, NULL AS note, $2::date AS day, 1 AS other;";
    const day = new Date("2026-03-01");
    const read = (id: bigint) => postgresQuery(vc, { url, query, values: [id, day], schema }).collect();
    expect(await read(5n)).toEqual([{ id: 5, price: 1.5, day }]);
    await expect(read(2n ** 53n + 1n)).rejects.toMatchObject({
      code: "INVALID_DATA",
      message: expect.stringContaining('field "id" has the value 9007199254740993n'),
    });
    await expect(postgresQuery(vc, { url, query: "SELECT 'infinity'::date" }).count()).rejects.toThrow("infinity");
  });
});

describe("reading", () => {
  beforeAll(() =>
    sql(`CREATE SCHEMA "My ""Data"""; CREATE TABLE "My ""Data"""."a.b" AS
      SELECT i, i + 9223372036854774000 AS big, i / 7.0 AS exact, (i / 3.0)::real AS "a ""real""",
        date '2020-01-01' + i AS day, timestamptz '2020-01-01' + i * interval '1 us' AS at, 'x' AS name
      FROM generate_series(1, 1000) i;
      INSERT INTO "My ""Data"""."a.b" VALUES (0, NULL, NULL, NULL, NULL, NULL), (-1, NULL, 'NaN', '-Infinity', 'infinity', '-infinity')`),
  );
  const table = 'My "Data".a.b';

  it.each(["i", "big", "exact", 'a "real"', "day", "at"])(
    "reads each row once in ranges of %s",
    async (partitionColumn) => {
      const options = {
        url,
        table,
        columns: ["i"],
        where: "i <> 5 OR false -- comment",
        partitionColumn,
        numPartitions: 4,
      };
      const partitions = await postgresTable(vc, options)
        .map(({ i }) => i as number)
        .glom()
        .collect();
      expect(partitions.map(({ length }) => Math.round(length / 10))).toEqual([25, 25, 25, 25]);
      const expected = Array.from({ length: 1002 }, (_, i) => i - 1).filter((i) => i !== 5);
      expect(partitions.flat().sort((a, b) => a - b)).toEqual(expected);
    },
  );

  it("reads all partitions from one snapshot, and detects a TRUNCATE", async () => {
    await sql("CREATE TABLE moving AS SELECT generate_series(1, 100) AS id");
    const ids = postgresTable(vc, {
      url,
      table: "moving",
      partitionColumn: "id",
      numPartitions: 4,
      schema: z.object({ id: z.number() }),
    });
    expect(await ids.first()).toEqual({ id: 1 });
    await sql("UPDATE moving SET id = id + 1000");
    expect(await ids.map(({ id }) => id).sum()).toBe(5050);
    await sql("TRUNCATE moving");
    await expect(ids.count()).rejects.toMatchObject({ code: "POSTGRES_SNAPSHOT_LOST" });
    await sql("SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE application_name = 'volley'");
    await expect(ids.count()).rejects.toThrow("the driver's connection that held it has ended");
    expect(await postgresTable(vc, { url, table: "moving", partitionColumn: "id" }).count()).toBe(0);
  });

  it("releases its snapshots when the context stops", async () => {
    const other = await VolleyContext.create({ master: "local[1]" });
    const rows = postgresTable(other, {
      url: `${url}?application_name=other`,
      table,
      partitionColumn: "i",
      numPartitions: 2,
    });
    await rows.getNumPartitions();
    const sessions = () => sql("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'other'");
    await expect.poll(sessions, POLL).toBe("1");
    await other.stop();
    await expect.poll(sessions, POLL).toBe("0");
  });

  it("keeps more snapshots than the server has connections, each of its own moment", async () => {
    await sql("CREATE TABLE growing AS SELECT generate_series(1, 2) AS id");
    const read = () => postgresTable(vc, { url, table: "growing", partitionColumn: "id", numPartitions: 2 });
    const early = Array.from({ length: Number(await sql("SHOW max_connections")) + 5 }, read);
    await Promise.all(early.map((rdd) => rdd.getNumPartitions()));
    await sql("INSERT INTO growing VALUES (3)");
    expect([await read().count(), await early[0]!.count(), await early.at(-1)!.count()]).toEqual([3, 2, 2]);
  });

  it("streams a result that would not fit in memory", async () => {
    const query = "SELECT generate_series(1, 1000000000) AS n, repeat('x', 1000)";
    expect((await postgresQuery(vc, { url, query }).take(3000)).at(-1)).toMatchObject({ n: 3000 });
  });

  it("stops the statement of a cancelled job", async () => {
    const controller = new AbortController();
    const running = () => sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    const counting = postgresQuery(vc, { url, query: "SELECT pg_sleep(600)" }).count({ signal: controller.signal });
    await expect.poll(running, POLL).toBe("1");
    controller.abort();
    await expect(counting).rejects.toMatchObject({ code: "CANCELLED" });
    await expect.poll(running, POLL).toBe("0");
  });

  it("reports bad input without a retry and without the password", async () => {
    const withUrl = (other: string) => postgresTable(vc, { url: other, table });
    const cases = [
      ["POSTGRES_TABLE_NOT_FOUND", "DROP TABLE", postgresTable(vc, { url, table: "x; DROP TABLE types" })],
      ["INVALID_DATA", 'no column "z"', postgresTable(vc, { url, table, schema: z.object({ z: z.number() }) })],
      ["INVALID_ARGUMENT", "type text", postgresTable(vc, { url, table, partitionColumn: "name" })],
      ["POSTGRES_QUERY_FAILED", "nope", postgresTable(vc, { url, table, where: "nope" })],
      ["POSTGRES_QUERY_FAILED", "syntax error", postgresQuery(vc, { url, query: "CREATE TABLE t ()" })],
      ["POSTGRES_QUERY_FAILED", "read-only", postgresQuery(vc, { url, query: "SELECT FROM pg_am FOR UPDATE" })],
      ["UNAUTHORIZED", "volley", withUrl(url.replace("@", "x@"))],
      ["UNAUTHORIZED", "volley", postgresQuery(vc, { url: url.replace("@", "x@"), query: "SELECT 1" })],
      ["POSTGRES_UNAVAILABLE", "127.0.0.1:1", withUrl(url.replace(/:\d+\//, ":1/"))],
      ["INVALID_ARGUMENT", "not valid", withUrl(url.replace(/:\d+\//, ":port/"))],
    ] as const;
    for (const [code, text, rdd] of cases) {
      const error = await rdd.count().catch((thrown) => thrown);
      expect([error.code, error.message, error.details.attempt ?? 0]).toEqual([code, expect.stringContaining(text), 0]);
      expect(inspect(error, { depth: 9 })).not.toContain(server.password);
    }
    const valid = withUrl(url);
    expect(`${await valid.explain()}${await valid.toDebugString()}`).not.toContain(server.password);
  });
});

describe("writing", () => {
  let tables = 0;
  async function newTable(): Promise<string> {
    const table = `numbers_${++tables}`;
    await sql(`CREATE TABLE ${table} (n int CHECK (n < 1000000)); INSERT INTO ${table} VALUES (-1)`);
    return table;
  }
  const summary = (table: string) => sql(`SELECT count(*), count(DISTINCT n), min(n) FROM ${table}`);
  const numbers = (count: number, partitions: number) => vc.range(0, count, 1, partitions).map((n) => ({ n }));

  it("writes every row once although attempts fail, are killed, or finish without being accepted", async () => {
    const table = await newTable();
    const rows = numbers(90_000, 3).map((row) => {
      const task = TaskContext.get() as TaskContext;
      if (task.attemptNumber > 0) return row;
      if (row.n === 29_000) throw new Error("in the middle of COPY");
      if (row.n === 59_000) process.kill(process.pid, "SIGKILL");
      // Completion listeners run after the attempt has committed its rows to the staging table.
      if (row.n === 89_000) task.addTaskCompletionListener(() => JSON.parse("{"));
      return row;
    });
    await saveToPostgres(rows, { url, table });
    expect(await summary(table)).toBe("90001|90001|-1");
  });

  it("overwrites the table that it reads from, and shows the old rows until then", async () => {
    const [table, markers] = [await newTable(), temporaryDirectory()];
    const rows = postgresTable(vc, { url, table }).map(({ n }) => {
      writeFileSync(join(markers, "started"), "");
      blockUntil(join(markers, "go"));
      return { n: Number(n) + 8 };
    });
    const saving = saveToPostgres(rows, { url, table, mode: "overwrite" });
    await appears(join(markers, "started"));
    expect(await saveToPostgres(vc.parallelize([{ n: 3 }], 1), { url, table })).toEqual({ rows: 1 });
    expect(await summary(table)).toBe("2|2|-1");
    writeFileSync(join(markers, "go"), "");
    await saving;
    expect(await summary(table)).toBe("1|1|7");
    await saveToPostgres(vc.emptyRDD<object>(), { url, table, mode: "overwrite" });
    expect(await summary(table)).toBe("0|0|");
  });

  it("writes the result of a shuffle, with the captured values at the time of the call", async () => {
    const table = await newTable();
    let offset = -10;
    const sums = vc
      .range(0, 9, 1, 2)
      .map((n): [number, number] => [n % 3, 1])
      .reduceByKey((a, b) => a + b);
    const saving = saveToPostgres(
      sums.sortByKey().map(([key]) => ({ n: key + offset })),
      { url, table },
    );
    offset = 100;
    await saving;
    expect(await summary(table)).toBe("4|4|-10");
  });

  it("uses the defaults of missing fields, and skips generated columns", async () => {
    await sql(`CREATE TABLE defaults (id int GENERATED ALWAYS AS IDENTITY, name text DEFAULT 'none', "constructor" text,
      size int GENERATED ALWAYS AS (length(name)) STORED)`);
    await saveToPostgres(vc.parallelize<object>([{}, { id: 8, name: null }, { id: 9, name: "ab", size: 0 }], 2), {
      url,
      table: "defaults",
    });
    expect(await sql("TABLE defaults ORDER BY id")).toBe("8|||\n9|ab||2\n10|none||4");
  });

  it.each<[unknown, string]>([
    [{ n: 1.5 }, 'column n: "1.5"'],
    [{ m: 1 }, 'no column "m"'],
    [{ n: {} }, 'field "n"'],
    [[1], "rows must be objects"],
    [{ n: 1_000_000 }, "check constraint"],
  ])("leaves the table unchanged if a row is %o", async (bad, text) => {
    const table = await newTable();
    const saving = saveToPostgres(vc.parallelize([{ n: 1 }, bad as object], 2), { url, table, mode: "overwrite" });
    await expect(saving).rejects.toMatchObject({ code: "INVALID_DATA", message: expect.stringContaining(text) });
    expect(await summary(table)).toBe("1|1|-1");
  });

  it("upserts by key, and leaves the columns of missing fields unchanged", async () => {
    await sql(`CREATE TABLE stock (shop int, item text, count int DEFAULT 0, note text, UNIQUE (item, shop) INCLUDE (note));
      INSERT INTO stock VALUES (1, 'a', 5, 'old'), (1, 'b', 6, 'old'), (2, 'a', 7, 'old'), (3, 'a', 8, 'old')`);
    const upsert = (rows: object[], key: string | string[] = ["shop", "item"]) =>
      saveToPostgres(vc.parallelize(rows, 2), { url, table: "stock", mode: "upsert", key });
    const [first, second] = [
      { shop: 1, item: "a" },
      { shop: 1, item: "b" },
    ];
    const rows = [
      { ...first, count: 9 },
      { ...second, note: null },
      { shop: 2, item: "a" },
      { shop: 2, item: "b" },
    ];
    await upsert(rows);
    await upsert(rows);
    await expect(
      upsert([
        { ...first, count: 1 },
        { ...first, note: "x" },
      ]),
    ).rejects.toThrow("= (1,a)");
    await expect(upsert([{ shop: 1, item: null }])).rejects.toThrow("must have a value");
    await expect(upsert([first], "shop")).rejects.toThrow("CREATE UNIQUE INDEX");
    await expect(saveToPostgres(numbers(1, 1), { url, table: "stock", mode: "upsert" })).rejects.toThrow("option key");
    await expect(saveToPostgres(numbers(1, 1), { url, table: "stock", key: "shop" })).rejects.toThrow("needs mode");
    expect(await sql("TABLE stock ORDER BY 1, 2")).toBe("1|a|9|old\n1|b|6|\n2|a|7|old\n2|b|0|\n3|a|8|old");
  });

  const save = (table: string, rows: object[], key?: string) =>
    saveToPostgres(vc.parallelize(rows, 1), { url, table, ...(key !== undefined && { mode: "upsert", key }) });

  it("stores a value exactly or not at all, also through domains", async () => {
    await sql(`CREATE DOMAIN cents AS numeric(8,2); CREATE DOMAIN price AS cents;
      CREATE TABLE exact (at timestamp, day date, total price, totals price[])`);
    const misfits = [{ day: new Date("2026-01-05T05:00Z") }, { total: "0.004" }, { totals: [0.004] }];
    for (const row of misfits) await expect(save("exact", [row])).rejects.toThrow("cannot hold that exactly");
    await save("exact", [{ at: "2026-01-05T09:00:00.000001+09:00", day: "2026-01-05", total: 19.99, totals: ["1.5"] }]);
    expect(await sql("SET DateStyle = ISO; TABLE exact")).toBe("2026-01-05 00:00:00.000001|2026-01-05|19.99|{1.50}");
  });

  it("upserts without touching unchanged rows or drawing ids for existing ones", async () => {
    await sql(`CREATE TABLE users (id int GENERATED ALWAYS AS IDENTITY, name text UNIQUE, mail text NOT NULL UNIQUE, data json);
      CREATE TABLE audit (entry text);
      CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO audit VALUES (TG_OP || NEW.name); RETURN NEW; END $$;
      INSERT INTO users (name, mail, data) VALUES ('a', 'a@', '[1]'), ('b', 'b@', '[2]');
      CREATE TRIGGER note BEFORE INSERT OR UPDATE ON users FOR EACH ROW EXECUTE FUNCTION note()`);
    const rows = [
      { name: "a", mail: "a@", data: [1] },
      { name: "b", mail: "new@", data: [2] },
      { name: "c", mail: "b@", data: null },
    ];
    await save("users", rows, "name");
    await save("users", rows, "name");
    await save("users", [{ id: 1, name: "a", data: [] }], "name");
    await expect(save("users", [{ id: 7, name: "a" }], "name")).rejects.toThrow("GENERATED ALWAYS");
    expect(await sql("TABLE users ORDER BY id")).toBe("1|a|a@|[]\n2|b|new@|[2]\n3|c|b@|");
    expect(await sql("TABLE audit")).toBe("UPDATEb\nINSERTc\nUPDATEa");
  });

  it("completes concurrent upserts of the same new keys, whatever fields their rows have", async () => {
    await sql(`CREATE TABLE raced (k int PRIMARY KEY, a int, b int);
      CREATE FUNCTION dawdle() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(0.3); RETURN NEW; END $$;
      CREATE TRIGGER dawdle AFTER INSERT ON raced FOR EACH ROW EXECUTE FUNCTION dawdle()`);
    const upsert = (first: number, second: number) =>
      save(
        "raced",
        [
          { k: first, a: 1 },
          { k: second, b: 2 },
        ],
        "k",
      );
    await Promise.all([upsert(1, 2), upsert(2, 1)]);
    expect(await sql("TABLE raced ORDER BY k")).toBe("1|1|2\n2|1|2");
  });

  it("updates a key that another session inserts during the upsert", async () => {
    await sql("CREATE TABLE overtaken (k int PRIMARY KEY, a int)");
    const inserting = sql(`INSERT INTO overtaken VALUES (1, 0); DO $$ BEGIN
      WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP PERFORM pg_sleep(0.05); END LOOP; END $$`);
    await expect.poll(() => sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), POLL).toBe("1");
    await Promise.all([save("overtaken", [{ k: 1, a: 5 }], "k"), inserting]);
    expect(await sql("TABLE overtaken")).toBe("1|5");
  });

  it("advances sequences past explicit ids, and never moves them back", async () => {
    await sql(`CREATE SEQUENCE "it's down" INCREMENT -1;
      CREATE TABLE ids (a serial PRIMARY KEY, b bigint GENERATED BY DEFAULT AS IDENTITY (START 100), c int DEFAULT nextval('"it''s down"'))`);
    const next = () => sql("INSERT INTO ids DEFAULT VALUES RETURNING *");
    await save("ids", [{ a: 1, b: 5, c: -7 }]);
    expect(await next()).toBe("2|100|-8");
    await save("ids", [{ a: 50, b: 2n ** 53n + 1n, c: -2 }], "a");
    await save("ids", [{ a: 10, b: 6, c: 4 }]);
    expect(await next()).toBe("51|9007199254740994|-9");
  });

  it("warns if the role may not advance a sequence", async () => {
    await sql(`CREATE TABLE foreign_ids (id serial PRIMARY KEY); CREATE ROLE clerk LOGIN PASSWORD 'clerk-password';
      GRANT CREATE ON SCHEMA public TO clerk; GRANT ALL ON foreign_ids TO clerk`);
    const warnings = warningsOf(vc);
    const asClerk = Object.assign(new URL(url), { username: "clerk", password: "clerk-password" }).href;
    await saveToPostgres(vc.parallelize([{ id: 7 }]), { url: asClerk, table: "foreign_ids" });
    expect(warnings).toEqual([warningWith("SEQUENCE_NOT_ADVANCED", "SELECT and UPDATE")]);
  });

  it("stores all digits of a DataFrame, and refuses times that were rounded on the way", async () => {
    await sql("CREATE TABLE moments (at timestamptz PRIMARY KEY, id bigint, rate numeric)");
    const session = await SqlSession.create(vc);
    const rows = session.sql(`select timestamptz '2026-01-05 10:00:00.123456+00' as "at", 9007199254740993 as id,
      0.12345678901234567891::decimal(38, 20) as rate`);
    const target = { url, table: "moments" };
    await saveToPostgres(rows, target);
    await saveToPostgres(postgresTable(vc, target), { ...target, mode: "overwrite" });
    await saveToPostgres(postgresTable(vc, target), { ...target, mode: "upsert", key: "at" });
    const rounded = postgresTable<{ at: Date }>(vc, target).map((row) => ({ ...row, at: new Date(row.at) }));
    await expectRefusal(
      "ROUNDED_COLUMN_SAVED",
      saveToPostgres(rounded, { ...target, mode: "overwrite" }),
      "new Date(date)",
    );
    await expectRefusal(
      "ROUNDED_COLUMN_SAVED",
      saveToPostgres(rounded, { ...target, mode: "upsert", key: "at" }),
      "as a key",
    );
    expect(await sql("SELECT to_char(at, 'US'), id, rate FROM moments")).toBe(
      "123456|9007199254740993|0.12345678901234567891",
    );
  });

  it("gives rows without an id other ids than the explicit ones of the same save", async () => {
    await sql("CREATE TABLE mixed_ids (id serial PRIMARY KEY, name text)");
    await save("mixed_ids", [{ name: "a" }, { id: 1, name: "b" }]);
    expect(await sql("SELECT * FROM mixed_ids ORDER BY id")).toBe("1|b\n2|a");
  });

  it("has no statement open while the user's functions run", async () => {
    const [table, markers] = [await newTable(), temporaryDirectory()];
    const rows = numbers(200_000, 1).map((row) => {
      if (row.n === 190_000) writeFileSync(join(markers, "started"), "");
      if (row.n === 190_000) blockUntil(join(markers, "go"));
      return row;
    });
    const saving = saveToPostgres(rows, { url, table });
    await appears(join(markers, "started"));
    const states = await sql(
      "SELECT state, left(query, 4) FROM pg_stat_activity WHERE application_name LIKE 'volley_staging%'",
    );
    writeFileSync(join(markers, "go"), "");
    await saving;
    expect([states, await summary(table)]).toEqual(["idle in transaction|COPY", "200001|200001|-1"]);
  });

  it("rejects a missing table, and an overwrite that would cascade", async () => {
    await sql(
      "CREATE TABLE parent (n int PRIMARY KEY); CREATE TABLE child (n int REFERENCES parent ON DELETE CASCADE)",
    );
    await expect(saveToPostgres(numbers(1, 1), { url, table: "absent" })).rejects.toMatchObject({
      code: "POSTGRES_TABLE_NOT_FOUND",
    });
    await expect(saveToPostgres(numbers(1, 1), { url, table: "parent", mode: "overwrite" })).rejects.toThrow("child");
    await sql(`
      CREATE TABLE whole (n int PRIMARY KEY) PARTITION BY RANGE (n);
      CREATE TABLE part PARTITION OF whole FOR VALUES FROM (0) TO (10);
      CREATE TABLE note (n int REFERENCES part ON DELETE CASCADE)`);
    await expect(saveToPostgres(numbers(1, 1), { url, table: "whole", mode: "overwrite" })).rejects.toThrow("note");
  });

  it("succeeds if the connection is lost after the server has committed", async () => {
    const table = await newTable();
    let wasCut = false;
    const proxy = createServer((client) => {
      const upstream = connect(Number(new URL(url).port), "127.0.0.1");
      let isCommitter = false;
      client.on("data", (data) => {
        isCommitter ||= data.includes("txid_current");
      });
      upstream.on("data", (data) => {
        if (!isCommitter || !data.includes("COMMIT")) return void client.write(data);
        wasCut = true;
        client.destroy();
      });
      client.pipe(upstream);
      for (const [socket, other] of [
        [client, upstream],
        [upstream, client],
      ] as const)
        socket.on("error", () => other.destroy()).on("close", () => other.destroy());
    });
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    await saveToPostgres(numbers(3, 1), {
      url: url.replace(/:\d+\//, `:${(proxy.address() as AddressInfo).port}/`),
      table,
    });
    expect([wasCut, await summary(table)]).toEqual([true, "4|4|-1"]);
  });

  it("leaves the table unchanged if the driver is killed, and a save cleans up after its lease", async () => {
    const [table, directory] = [await newTable(), temporaryDirectory()];
    const script = `
      import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
      import { saveToPostgres } from ${JSON.stringify(join(dirname(PACKAGE_ENTRY), "libraries/postgres.js"))};
      const vc = await VolleyContext.create({ master: "local[1]" });
      vc.addListener({ onTaskEnd: () => process.kill(process.pid, "SIGKILL") });
      await saveToPostgres(vc.parallelize([{ n: 1 }, { n: 2 }], 2), { url: process.argv[2], table: "${table}", mode: "overwrite" });`;
    writeFileSync(join(directory, "victim.mjs"), script);
    const victim = spawn(process.execPath, [join(directory, "victim.mjs"), url], {
      env: { ...process.env, TMPDIR: directory },
    });
    victim.stderr.pipe(process.stderr, { end: false });
    expect(await once(victim, "close")).toEqual([null, "SIGKILL"]);
    expect([await summary(table), await stagingTables()]).toEqual(["1|1|-1", "1"]);
    const staging = await sql("SELECT tablename FROM pg_tables WHERE tablename LIKE 'volley%'");
    await expect
      .poll(() => sql(`SELECT count(*) FROM pg_locks WHERE relation = '${staging}'::regclass`), POLL)
      .toBe("0");
    // The second table is one that 0.1.0 has left.
    await sql("CREATE TABLE volley_staging_0123456789abcdef ()");
    await saveToPostgres(numbers(1, 1), { url, table });
    expect(await sql("SELECT tablename FROM pg_tables WHERE tablename LIKE 'volley%'")).toBe(staging);
    await sql(`COMMENT ON TABLE ${staging} IS 'Leased until 1000'`);
    await saveToPostgres(numbers(1, 1), { url, table });
  });
});

it("runs the example, and loads the same rows as PostgreSQL's own CSV reader", async () => {
  await sql(`CREATE TABLE airports (iata text PRIMARY KEY, name text, state text, latitude double precision);
    CREATE TABLE expected (iata text, name text, city text, state text, country text, latitude float8, longitude float8)`);
  await sql(`\\copy expected FROM '${datasetFile("airports.csv")}' (FORMAT csv, HEADER, NULL 'NA')`);
  const exported = await exportNorthernAirports(await strictContext(), url, join(temporaryDirectory(), "north"));
  expect(String(exported)).toBe(await sql("SELECT count(*) FROM expected WHERE latitude > 45"));
  const rowsOf = (table: string) => sql(`SELECT iata, name, state, latitude FROM ${table} ORDER BY iata`);
  expect(await rowsOf("airports")).toBe(await rowsOf("expected"));
});

describe("the streaming sink", () => {
  it("writes a repeated batch once, and records no batch whose rows were rejected", async () => {
    await sql("CREATE TABLE streamed (n int CHECK (n < 10))");
    const source = memorySource<{ n: number }>();
    const sink = postgresSink<{ n: number }>({ url, table: "streamed" });
    const options = { checkpointLocation: temporaryDirectory(), trigger: { availableNow: true } } as const;
    const run = async (to: typeof sink) =>
      (await readStream(vc, source).writeStream({ ...options, sink: to })).awaitTermination();
    const stored = () =>
      sql("SELECT string_agg(n::text, ' ' ORDER BY n), (SELECT batch_id FROM volley_streaming_batches) FROM streamed");
    source.addData([{ n: 1 }, { n: 2 }]);
    const crash = () => Promise.reject(new Error("crash"));
    await expect(run({ addBatch: (...batch) => sink.addBatch(...batch).then(crash) })).rejects.toThrow("crash");
    await run(sink);
    source.addData([{ n: 3 }, { n: 10 }]);
    await expect(run(sink)).rejects.toMatchObject({ code: "INVALID_DATA" });
    expect(await stored()).toBe("1 2|0");

    await sql(
      "ALTER TABLE streamed DROP CONSTRAINT streamed_n_check; UPDATE volley_streaming_batches SET batch_id = 5",
    );
    await expect(run(sink)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await sql("DELETE FROM volley_streaming_batches");
    await run(sink);
    expect(await stored()).toBe("1 2 3 10|1");
    await sql("DROP TABLE volley_streaming_batches");
  });

  it("rejects a checkpoint that was restored to one batch earlier", async () => {
    await sql("CREATE TABLE restored (n int)");
    const sink = postgresSink<{ n: number }>({ url, table: "restored" });
    const { runOriginal, runBackup, runBackupWithoutRows } = await backedUpQuery(
      vc,
      sink,
      (n) => ({ n }),
      temporaryDirectory,
    );
    await runOriginal();
    await expect(runBackupWithoutRows()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await expect(runBackup()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    expect(await sql("SELECT count(*) FROM restored")).toBe("2");
    await sql("DROP TABLE volley_streaming_batches");
  });

  it("needs the time of a batch, and does not record an empty batch", async () => {
    await sql("CREATE TABLE untimed (n int)");
    const writeInNewRun = (rows: { n: number }[], time: object = { batchTimeMs: 1 }) => {
      const query = { queryId: "untimed", signal: new AbortController().signal, ...time };
      return postgresSink({ url, table: "untimed" }).addBatch(vc.parallelize(rows, 1), 0, query);
    };
    await writeInNewRun([]);
    await expect(writeInNewRun([{ n: 1 }], {})).rejects.toMatchObject({ code: "BATCH_ALREADY_WRITTEN" });
    await writeInNewRun([{ n: 1 }]);
    await writeInNewRun([{ n: 2 }]);
    expect(await sql("SELECT sum(n) FROM untimed")).toBe("1");
    expect(await sql("SELECT obj_description('volley_streaming_batches'::regclass)")).toBe("Volley format 1");
    await sql("COMMENT ON TABLE volley_streaming_batches IS NULL");
    await writeInNewRun([{ n: 2 }]);
    await sql("COMMENT ON TABLE volley_streaming_batches IS 'Volley format 2'");
    await expect(writeInNewRun([{ n: 2 }])).rejects.toThrow("newer version of Volley");
    await sql("DROP TABLE volley_streaming_batches");
  });

  it("rejects a second write of a batch to one table under another name, but allows a retry", async () => {
    await sql("CREATE TABLE twice (n int CHECK (n < 10))");
    const query = { queryId: "twice", batchTimeMs: 1, signal: new AbortController().signal };
    const write = (table: string, n: number) =>
      postgresSink({ url, table }).addBatch(vc.parallelize([{ n }], 1), 0, query);
    await expect(write("twice", 10)).rejects.toMatchObject({ code: "INVALID_DATA" });
    await write("twice", 1);
    await expect(write("public.twice", 2)).rejects.toThrow("only once");
    expect(await sql("SELECT sum(n) FROM twice")).toBe("1");
    await sql("DROP TABLE volley_streaming_batches");
  });
});

describe("a role with timeouts", () => {
  const limited = () => url.replace("volley:", "limited:");
  const slowly = <T>(row: T) => sleep(150, row);
  beforeAll(() =>
    sql(`CREATE ROLE limited LOGIN SUPERUSER PASSWORD '${server.password}';
      ALTER ROLE limited SET idle_session_timeout = '2s'; ALTER ROLE limited SET statement_timeout = '2s';
      ALTER ROLE limited SET idle_in_transaction_session_timeout = '2s'; CREATE TABLE slow_rows (n int)`),
  );

  it("saves and reads rows whose functions take longer than each timeout", async () => {
    const rows = Array.from({ length: 24 }, (_, n) => ({ n }));
    const table = { url: limited(), table: "slow_rows" };
    await saveToPostgres(vc.parallelize(rows, 1).mapAsync(slowly, { concurrency: 1 }), table);
    expect(await postgresTable(vc, table).mapAsync(slowly, { concurrency: 1 }).collect()).toEqual(rows);
  });

  it("still ends a query that is slow itself", async () => {
    const rows = postgresQuery(vc, { url: limited(), query: "SELECT pg_sleep(60)::text" });
    await expect(rows.collect()).rejects.toThrow("statement timeout");
  });
});

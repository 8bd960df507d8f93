/** A file as people save it gives the rows of the clean one, through every reader, or an error that names the option. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { ReadCsvOptions } from "volley";
import * as F from "volley/sql";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { ORDERS, SAVED } from "./saved-orders.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });
let session: F.SqlSession;
beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

function save(contents: string | Buffer, name = "a.csv", directory = temporaryDirectory()): string {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), contents);
  return join(directory, name);
}

const Order = z.object({ id: z.int(), city: z.string(), day: z.date(), amount: z.number() });
const TYPES = { id: "integer", city: "varchar", day: "date", amount: "double" } as const;
const ROWS = ORDERS.map((order) => ({ ...order, day: new Date(order.day) }));

async function streamed(directory: string, options: object, checkpointLocation?: string): Promise<unknown[]> {
  const sink = memorySink<unknown>();
  const source = fileSource(directory, { format: "csv", ...options });
  const query = await readStream(shared.vc, source).writeStream({
    sink,
    checkpointLocation,
    trigger: { availableNow: true },
  });
  await query.awaitTermination();
  return sink.batches.flatMap(({ rows }) => rows);
}

describe.each(Object.entries(SAVED))("%s", (name, contents) => {
  const format = name.endsWith(".json") ? "json" : "csv";

  it("has the orders in an RDD, however it is split or compressed", async () => {
    const paths = [save(contents, name), save(gzipSync(contents), `${name}.gz`)];
    for (const [path, minPartitions] of [
      [paths[0], 1],
      [paths[0], 19],
      [paths[1], 2],
    ] as [string, number][])
      expect(await shared.vc[`${format}File`](path, { schema: Order, minPartitions }).collect()).toEqual(ROWS);
  });

  it("has them in DataFrames and in a stream", async () => {
    const path = save(contents, name);
    const read = session.read[format].bind(session.read) as (path: string, options: object) => F.DataFrame;
    expect(await read(path, { schema: Order }).collect()).toEqual(ROWS);
    expect(await read(path, { schema: TYPES }).collect()).toEqual(ROWS);
    expect(await read(path, { schema: TYPES, badRecords: "skip" }).limit(9).collect()).toEqual(ROWS);
    expect(await streamed(dirname(path), { format, schema: Order })).toEqual(ROWS);
  });
});

describe("without a schema", () => {
  it("infers the numbers and dates of a spreadsheet, and explain() shows how", async () => {
    expect(await session.read.csv(save(SAVED["american.csv"] as string)).collect()).toEqual(ROWS);
    const path = save(SAVED["german-excel.csv"] as string);
    const german = session.read.csv(path, { skip: 2 });
    expect(await german.collect()).toEqual(ROWS);
    for (const plan of [await german.explain(), await shared.vc.csvFile(path, { schema: Order }).explain()])
      expect(plan).toMatch(/sep: ";", skip: 2, .*dateFormat: "%d.%m.%Y" for \["day"\]/);
  });

  it("refuses a title, and names the rows to skip", async () => {
    const path = save("Account;DE12;\r\nOwner;Ada;\r\n;;\r\nid;city;total\n1;Bonn;12\n2;Graz;30\n");
    for (const read of [
      (options = {}) => shared.vc.csvFile(path, options),
      (options = {}) => session.read.csv(path, options),
    ]) {
      await expect(read().collect()).rejects.toThrow(/title above the header.*skip: 3/);
      expect(await read({ skip: 3 }).collect()).toMatchObject([{ city: "Bonn" }, { city: "Graz" }]);
    }
  });

  it("keeps codes, versions, phone numbers and lists as text, and three decimals as a fraction", async () => {
    const path = save(
      'zip,version,phone,list,x\n02134,1.200.300,612 345 678,"1,2,3",1.200\n10115,2.100.100,699 111 222,"4,5",45.125\n',
    );
    expect(await session.read.csv(path).orderBy("version").first()).toEqual({
      zip: "02134",
      version: "1.200.300",
      phone: "612 345 678",
      list: "1,2,3",
      x: 1.2,
    });
    expect(await shared.vc.csvFile(save("a;b\n1;2\n"), { header: false }).first()).toEqual({ _c0: "a;b" });
  });

  it("reads a double whose last digit was rounded up from a 5", async () => {
    expect(await session.read.csv(save("x\n.8620071411132813\n")).collect()).toEqual([
      { x: Number("0.86200714111328125") },
    ]);
  });

  it("reads 1.200 as a thousand beside decimal commas", async () => {
    const path = save("count;price\n1.200;12,5\n7;3,25\n");
    expect(await session.read.csv(path).first()).toEqual({ count: 1200, price: 12.5 });
    expect(await shared.vc.csvFile(path, { schema: z.object({ count: z.number() }) }).first()).toEqual({ count: 1200 });
  });
});

describe("a column that can be read in two ways", () => {
  it.each<[string, string, z.ZodType, ReadCsvOptions<unknown>, RegExp]>([
    ["03/02/2024", "04/01/2024", z.date(), { dateFormat: "%d/%m/%Y" }, /dateFormat: "%d\/%m\/%Y" or/],
    ['"12,5"', '"9,25"', z.number(), { decimal: "," }, /decimal: ","/],
  ])("such as %s fails only a job that depends on the choice", async (larger, smaller, type, option, advice) => {
    const path = save(`id,v\n1,${larger}\n2,${smaller}\n`);
    const rows = session.read.csv(path);
    expect(await rows.groupBy("id").count().count()).toBe(2);
    for (const query of [
      rows.orderBy("v"),
      rows.withColumnRenamed("v", "w").where((c) => c["w"]!.gt("1")),
      session.sql`select max(b.v) from ${rows} a join ${rows} b using (id)`,
      session.read.csv(path).cache().orderBy("v"),
    ])
      await expect(query.collect()).rejects.toThrow(advice);
    const schema = z.object({ id: z.int(), v: type });
    await expect(shared.vc.csvFile(path, { schema }).count()).rejects.toThrow(advice);
    const { schema: _, ...stated } = option;
    expect(await session.read.csv(path, stated).orderBy("v").first()).toMatchObject({ id: 2 });
    const sorted = shared.vc.csvFile(path, { ...stated, schema }).sortBy(({ v }) => Number(v));
    expect(await sorted.first()).toMatchObject({ id: 2 });
  });

  it("can be described and pivoted, like a column of converted dates", async () => {
    const seats = session.read.csv(save("seat,day\n2,31/01/2024\n10,31/01/2024\n12A,01/02/2024\n"));
    expect(await seats.describe().count()).toBe(5);
    expect(await seats.summary().count()).toBe(8);
    expect(await seats.groupBy().pivot("seat").count().collect()).toEqual([{ 2: 1, 10: 1, "12A": 1 }]);
    expect(await seats.groupBy().pivot("day").count().collect()).toEqual([{ "2024-01-31": 2, "2024-02-01": 1 }]);
  });

  it("has a most frequent value, which needs no order", async () => {
    const seats = session.read.csv(save("seat\n2\n10\n10\n12A\n"));
    expect(await seats.agg(F.mode("seat").alias("usual")).collect()).toEqual([{ usual: "10" }]);
    await expect(seats.agg(F.mode("seat"), F.max("seat")).collect()).rejects.toThrow('"12A" is not a number');
  });

  it("keeps its format in the checkpoint of a stream", async () => {
    const directory = temporaryDirectory();
    const run = () =>
      streamed(join(directory, "in"), { schema: z.object({ day: z.date(), n: z.number() }) }, join(directory, "state"));
    save("day;n\n30/09/2024;1,5\n", "1.csv", join(directory, "in"));
    await run();
    save("day;n\n03/10/2024;1.200\n", "2.csv", join(directory, "in"));
    expect(await run()).toEqual([{ day: new Date("2024-10-03"), n: 1200 }]);
  });

  it("stays plain in a stream that has read a decimal point", async () => {
    const directory = temporaryDirectory();
    const run = () =>
      streamed(join(directory, "in"), { schema: z.object({ n: z.number() }) }, join(directory, "state"));
    save("id;n\n1;1.234\n", "1.csv", join(directory, "in"));
    expect(await run()).toEqual([{ n: 1.234 }]);
    save("id;n\n2;1.234,5\n", "2.csv", join(directory, "in"));
    await expect(run()).rejects.toThrow('decimal: ","');
  });

  it("is not silently mixed with another format in a later file", async () => {
    const directory = dirname(save("id;n\n1;12,5\n", "1.csv"));
    save("id,n\n2,1.200\n", "2.csv", directory);
    await expect(shared.vc.csvFile(directory, { schema: z.object({ n: z.number() }) }).count()).rejects.toThrow(
      "two ways",
    );
    await expect(session.read.csv(directory).collect()).rejects.toThrow("two ways");
  });
});

it("gives a text function the file's text, and the other columns their types", async () => {
  const orders = session.read.csv(save(SAVED["german-excel.csv"] as string), { skip: 2 });
  orders.createOrReplaceTempView("orders");
  const parsed =
    "select cast(replace(regexp_replace(amount, '[. €]', ''), ',', '.') as double) as amount, day from orders";
  expect(await session.sparkSql(parsed).first()).toEqual({ amount: 1234.5, day: ROWS[0]?.day });
  expect(await session.sql`select substr(day, 4, 2) as month, amount from orders`.first()).toEqual({
    month: "09",
    amount: 1234.5,
  });
  expect(await session.sql`select id from orders where day = '02.10.2024'`.collect()).toEqual([{ id: 2 }]);
  await expect(session.sql`select substr(amount, 1), sum(amount) from orders group by 1`.collect()).rejects.toThrow(
    "as varchar",
  );
  const log = vi.spyOn(console, "log").mockImplementation(() => {});
  onTestFinished(() => log.mockRestore());
  await orders.orderBy("amount").show();
  expect(String(log.mock.calls[0])).toMatch(/2024-10-15 \| -250.25/);
});

it("reads a declared timestamp in autumn's repeated hour as the first instant", async () => {
  const zoned = await F.SqlSession.create(shared.vc, { timeZone: "Europe/Brussels" });
  const times = ["2025-10-26 02:30:00", "2025-10-26 02:30:00+01:00", "2025-10-26T03:30", "2025-03-30 02:30:00"];
  const rows = ["10-26T00:30", "10-26T01:30", "10-26T02:30", "03-30T01:30"].map((time) => ({
    at: new Date(`2025-${time}Z`),
  }));
  const schema = "at timestamp";
  const csv = save(`at\n${times.join("\n")}\n`);
  const json = save(times.map((at) => JSON.stringify({ at, all: [{ at }] })).join("\n"), "a.json");
  for (const frame of [
    zoned.read.csv(csv, { schema }),
    zoned.read.csv(csv, { schema: z.object({ at: z.date() }) }),
    zoned.read.json(json, { schema }),
  ])
    expect(await frame.collect()).toEqual(rows);
  expect(await zoned.read.json(json, { schema: "`all` array<struct<at: timestamp>>" }).collect()).toEqual(
    rows.map((row) => ({ all: [row] })),
  );
  const formatted = zoned.read.csv(save("at\n26.10.2025 02:30\n"), { schema, timestampFormat: "%d.%m.%Y %H:%M" });
  expect(await formatted.first()).toEqual(rows[0]);
});

it("refuses a row of totals, and footer says what it is", async () => {
  const path = save("city;amount\r\nBonn;1,5\r\nGraz;2,25\r\n;\r\nTotal;3,75\r\n;\r\n");
  const split = (options = {}) => shared.vc.csvFile(path, { ...options, minPartitions: 9 });
  for (const read of [split, (options = {}) => session.read.csv(path, options)]) {
    await expect(read().count()).rejects.toThrow("footer: 1");
    expect([await read({ footer: 1 }).count(), await read({ footer: 0 }).count()]).toEqual([2, 5]);
  }
  expect(await shared.vc.csvFile(save("team,score\nShell,1\nTotal,5\n")).count()).toBe(2);
});

it("takes lines of arrays for rows, and a name or an option decides", async () => {
  const line = '[{"a":1},{"a":2}]\n';
  const count = (text: string, name: string, options = {}) => shared.vc.jsonFile(save(text, name), options).count();
  expect([await count(line, "a.json"), await count(line.repeat(3), "a.json"), await count("[]", "a.json")]).toEqual([
    2, 3, 0,
  ]);
  expect([await count(line, "a.jsonl"), await count(line, "a.json", { multiLine: false })]).toEqual([1, 1]);
});

describe("text", () => {
  it("follows a byte order mark in every split", async () => {
    const path = save(Buffer.from("\ufeffZoë\r\n上海\r\nŁukasz\r\n", "utf16le"), "a.txt");
    for (const options of [1, 7, { lineSep: "\r\n", minPartitions: 7 }])
      expect(await shared.vc.textFile(path, options).collect()).toEqual(["Zoë", "上海", "Łukasz"]);
    expect(await shared.vc.wholeTextFiles(path).values().first()).toMatch(/^Zoë/);
  });

  it("refuses bytes that are not UTF-8, unless an option says what they are", async () => {
    const path = save(Buffer.from("Müller\n", "latin1"), "a.txt");
    for (const read of [
      (options = {}) =>
        shared.vc
          .textFile(path, options)
          .flatMap((line) => line.split(" "))
          .countByValue()
          .then((counts) => [...counts.keys()]),
      (options = {}) =>
        shared.vc
          .wholeTextFiles(path, options)
          .map(([, text]) => text.trim())
          .collect(),
      async (options = {}) => (await session.read.text(path, options).collect()).map(({ value }) => value),
      (options = {}) => streamed(dirname(path), { format: undefined, ...options }),
    ]) {
      await expect(read()).rejects.toThrow(/encoding.*all files.*binaryFiles.*invalidBytes: "replace"/);
      expect([await read({ encoding: "windows-1252" }), await read({ invalidBytes: "replace" })]).toEqual([
        ["Müller"],
        ["M\ufffdller"],
      ]);
    }
  });
});

describe("what Volley writes", () => {
  const writers = (rows: Record<string, unknown>[]) => [
    (path: string, options: object) => shared.vc.parallelize(rows, 1).saveAsCsvFile(path, options),
    (path: string, options: object) => session.createDataFrame(rows).write.csv(path, options),
  ];

  it.each([[{ " a": "=1+1", "b ": "x" }], [{ "a;b": "1;2" }]])("comes back equal: %j", async (row) => {
    for (const write of writers([row])) {
      const path = join(temporaryDirectory(), "one.csv");
      await write(path, { singleFile: true });
      expect([await shared.vc.csvFile(path).collect(), await session.read.csv(path).collect()]).toEqual([[row], [row]]);
    }
  });

  it.each(["a.csv.zip", "a.XLSX", "a.tar.gz", "a.parquet", "a.csv.xz"])("is not named %s", async (name) => {
    const directory = temporaryDirectory();
    for (const write of writers([{ a: 1 }]))
      await expect(write(join(directory, name), { singleFile: true })).rejects.toThrow(
        /names a .* (does not|cannot) write/,
      );
    expect(readdirSync(directory)).toEqual([]);
  });

  it("may be partitioned by a column that is named *", async () => {
    const path = join(temporaryDirectory(), "out");
    const rows = [
      { "*": "a", n: 1 },
      { "*": "b", n: 2 },
    ];
    await session.createDataFrame(rows).write.parquet(path, { partitionBy: ["*"] });
    expect(await session.read.parquet(path).orderBy("n").collect()).toEqual(rows);
  });

  it("aligns wide characters in show(), and escapes those that move text", async () => {
    const log = vi.spyOn(console, "log").mockImplementation(() => {});
    onTestFinished(() => log.mockRestore());
    const frame = session.createDataFrame([{ name: "東京" }, { name: "abcd" }]);
    await frame.show();
    expect(String(log.mock.calls[0])).toMatch(/\| 東京 \|\n\| abcd \|/);
    await frame.toDF("a\u202e\u001b").printSchema();
    for (const character of ["\u202e", "\u001b"]) expect(String(log.mock.calls[1])).not.toContain(character);
  });

  it("has no formulas with forSpreadsheet", async () => {
    for (const write of writers([{ "=name": "=1+1", n: -5, text: "a-b" }])) {
      const path = join(temporaryDirectory(), "out");
      await write(path, { forSpreadsheet: true });
      const part = readdirSync(path).find((name) => name.startsWith("part-")) as string;
      expect(readFileSync(join(path, part), "utf8")).toMatch(/^\ufeff'=name,n,text\n'=1\+1,-5(\.0)?,a-b\n$/);
    }
  });
});

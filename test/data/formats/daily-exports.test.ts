/** One program loads a shop's export on each day of a month. Its columns do not depend on the day, or on other columns. */

import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as F from "volley/sql";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });
let session: F.SqlSession;
beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

function save(contents: string | Buffer, name = "a.csv"): string {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, contents);
  return path;
}

async function streamed(path: string, options: object): Promise<unknown[]> {
  const sink = memorySink<unknown>();
  const stream = readStream(shared.vc, fileSource(join(path, ".."), { format: "csv", ...options }));
  await (await stream.writeStream({ sink, trigger: { availableNow: true } })).awaitTermination();
  return sink.batches.flatMap(({ rows }) => rows);
}

it("has the same columns on each of 31 days, or fails before its commit and names the option", async () => {
  const table = join(temporaryDirectory(), "sales");
  const clean = [];
  const refused = [];
  const schemas = new Set();
  for (let day = 1; day <= 31; day++) {
    const written = `10/${String(day).padStart(2, "0")}/2024`;
    // The weights have 8 beside 8.0 only on some days, and the discounts an empty cell.
    const weights = day % 2 === 0 ? ["8", "8.0"] : ["9.5", "14.25"];
    const lines = [
      `${written},"$1,${200 + day}.50",${weights[0]},2,`,
      `${written},$7.00,${weights[1]},${day % 3 ? 5 : " "},`,
    ];
    const path = save(`day,amount,weight,discount\r\n${lines.join("\r\n")}\r\n  \r\n`);
    const date = new Date(Date.UTC(2024, 9, day));
    clean.push({ day: date, amount: 7, weight: Number(weights[1]), discount: day % 3 ? 5 : null });
    clean.push({ day: date, amount: 1200.5 + day, weight: Number(weights[0]), discount: 2 });
    const load = async (options) => {
      const sales = session.read.csv(path, options);
      schemas.add(JSON.stringify(await sales.schema()));
      await sales.write.parquet(table, { mode: "overwritePartitions", partitionBy: "day" });
    };
    await load({}).catch((error) => {
      expect(error.message).toContain(`"${written}", either the day or the month may come first`);
      expect(error.message).toContain('dateFormat: "%m/%d/%Y"');
      expect(existsSync(join(table, `day=${date.toISOString().slice(0, 10)}`))).toBe(false);
      refused.push(day);
      return load({ dateFormat: "%m/%d/%Y" });
    });
  }
  expect([refused.length, schemas.size]).toEqual([12, 1]);
  expect(await session.read.parquet(table).orderBy("day", "amount").collect()).toEqual(clean);
});

describe("a value with two readings", () => {
  it("is text for a query that takes it apart or states its format, on every day", async () => {
    for (const day of [12, 13]) {
      const rows = session.read.csv(save(`id,day\n1,10/${day}/2024\n`));
      const parsed = rows.withColumn("date", (c) => F.toDate(c.day, "MM/dd/yyyy"));
      expect(await parsed.first()).toEqual({ id: 1, day: `10/${day}/2024`, date: new Date(`2024-10-${day}`) });
      expect(await rows.select((c) => ({ year: F.substring(c.day, 7, 4) })).first()).toEqual({ year: "2024" });
      expect(await rows.select("id").collect()).toEqual([{ id: 1 }]);
    }
  });

  it("is a date for a pattern if the query also sorts it, or reads it from a cache", async () => {
    const path = save("day\n10/13/2024\n9/30/2024\n");
    const day = new Date("2024-09-30");
    for (const rows of [session.read.csv(path).orderBy("day"), session.read.csv(path).cache().orderBy("day")])
      expect(await rows.withColumn("date", (c) => F.toDate(c.day, "M/d/yyyy")).first()).toEqual({ day, date: day });
  });

  it("is not settled by another column, except between semicolons", async () => {
    const schema = z.object({ score: z.number() });
    const tabs = save("depths\tscore\n10,5\t1.250\n3,12\t2.375\n");
    for (const read of [
      () => session.read.csv(tabs).select("score").collect(),
      () => session.read.csv(tabs, { schema: { score: "double" } }).collect(),
      () => shared.vc.csvFile(tabs, { schema }).collect(),
      () => streamed(tabs, { schema }),
    ])
      await expect(read()).rejects.toThrow(/"1.250", "2.375" can be read in two ways. Pass decimal/);
    expect(await session.read.csv(tabs).select("depths").first()).toEqual({ depths: "10,5" });
    expect(await session.read.csv(tabs, { decimal: "." }).first()).toEqual({ depths: "10,5", score: 1.25 });
    const days = session.read.csv(save("ordered,shipped\n03/02/2024,13/02/2024\n"));
    expect(await days.select("shipped").first()).toEqual({ shipped: new Date("2024-02-13") });
    await expect(days.first()).rejects.toThrow("dateFormat");
  });

  it("is text or plain in the files of a program", async () => {
    const path = save('day,pair,score\n03/02/2024,"10,5",1.250\n', "part-00000.csv");
    expect(await session.read.csv(path).first()).toEqual({ day: "03/02/2024", pair: "10,5", score: 1.25 });
    expect(await shared.vc.csvFile(path, { schema: z.object({ score: z.number() }) }).first()).toEqual({ score: 1.25 });
  });
});

describe("a chain", () => {
  const chain = (path, options = {}) => session.read.options({ header: true, inferSchema: true, ...options }).csv(path);
  const orders = "id;day;paid;price;weight\n1;9/30/2024;2024-10-02;12,50;1.250\n2;10/1/2024;2024-10-03;1.204,75;2\n";

  it("infers only plain numbers and ISO 8601, and the formats that it states", async () => {
    const first = { id: 1, day: "9/30/2024", paid: new Date("2024-10-02"), price: "12,50", weight: 1.25 };
    expect(await chain(save(orders)).first()).toEqual(first);
    const stated = chain(save(orders), { dateFormat: "M/d/yyyy", decimal: "," }).select("day", "price");
    expect(await stated.first()).toEqual({ day: new Date("2024-09-30"), price: 12.5 });
  });

  it("caches days with two readings, and follows the job's pattern", async () => {
    const days = chain(save("id,day\n1,03/02/2024\n")).cache();
    expect(await days.select(F.month(F.toDate("day", "dd/MM/yyyy")).alias("month")).first()).toEqual({ month: 2 });
  });

  it("still refuses titles, totals and the order of such text", async () => {
    await expect(chain(save("Sales;;\n;;\nid;city;n\n1;Bonn;2\n")).count()).rejects.toThrow("skip: 2");
    await expect(chain(save("city;n\nBonn;1,5\nGraz;2,25\nTotal;3,75\n")).count()).rejects.toThrow("footer: 1");
    await expect(chain(save(orders)).orderBy("day").first()).rejects.toThrow('dateFormat: "%m/%d/%Y"');
    await expect(chain(save(orders)).agg(F.max("price")).first()).rejects.toThrow('decimal: ","');
  });
});

describe("every reader", () => {
  const Row = z.object({ name: z.string().nullable(), n: z.number().nullable() });
  const TYPES = { name: "varchar", n: "double" } as const;
  const readers = (path: string, options: object) => [
    () => shared.vc.csvFile(path, { ...options, schema: Row }).collect(),
    () => session.read.csv(path, options).collect(),
    () => session.read.csv(path, { ...options, schema: TYPES }).collect(),
    () => session.read.csv(path, { ...options, schema: TYPES, badRecords: "skip" }).collect(),
    () => streamed(path, { ...options, schema: Row }),
  ];

  it.each<[string, string, object, unknown[][]]>([
    [
      "blank cells and several nulls",
      'name,n\nNA,1.5\n ,NULL\nb,\nc, \nd,""\n',
      { nullValue: ["NA", "NULL"] },
      [
        [null, 1.5],
        [" ", null],
        ["b", null],
        ["c", null],
        ["d", null],
      ],
    ],
    [
      "a separator after each row",
      "name,n\na,1,\nb,NA,\n",
      { nullValue: "NA" },
      [
        ["a", 1],
        ["b", null],
      ],
    ],
    [
      "a separator after the header",
      "name,n,\na,1\nb,2,\n",
      {},
      [
        ["a", 1],
        ["b", 2],
      ],
    ],
    [
      "lines of spaces",
      " \nname,n\na,1\n   \nb,2\n ",
      {},
      [
        ["a", 1],
        ["b", 2],
      ],
    ],
  ])("takes %s", async (_, text, options, rows) => {
    for (const read of readers(save(text), options))
      expect(await read()).toEqual(rows.map(([name, n]) => ({ name, n })));
  });

  it("gives the number of a later line that the rows fit", async () => {
    const path = save("Account,DE12,EUR,open\nOwner,Ada,1815,x\n\nname,n\na,1\nb,2\n");
    for (const read of [(options) => shared.vc.csvFile(path, options), (options) => session.read.csv(path, options)]) {
      await expect(read({}).collect()).rejects.toThrow(/"name,n". If that is the header, pass skip: 3/);
      expect(await read({ skip: 3 }).count()).toBe(2);
    }
  });

  it("finds totals above notes, and counts the lines to leave out", async () => {
    const path = save("name,n\r\na,12.50\r\nb,30.25\r\nAll shops total,42.75\r\n,\r\nAmounts are in euros,\r\n");
    for (const read of readers(path, {})) await expect(read()).rejects.toThrow("footer: 2");
    for (const read of readers(path, { footer: 2 })) expect(await read()).toHaveLength(2);
  });

  it("finds totals in a large file by a new word and empty text beside it", async () => {
    const rows = `name,city,n\n${"Sumner,Bonn,2\n".repeat(90_000)}`;
    const counts = (path: string) => [
      () => shared.vc.csvFile(path, { minPartitions: 3 }).count(),
      () => session.read.csv(path).count(),
    ];
    const text = `${rows}Grand total,,7\n`;
    for (const path of [save(text), save(gzipSync(text), "a.csv.gz"), save(Buffer.from(`\ufeff${text}`, "utf16le"))])
      for (const count of counts(path)) await expect(count()).rejects.toThrow("footer: 1");
    for (const count of counts(save(`${rows}Total,Paris,7\n`))) expect(await count()).toBe(90_001);
  });
});

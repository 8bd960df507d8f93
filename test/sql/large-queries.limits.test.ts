/** Each limit of docs/guide/limits.md: input below it is read, and input past it gets an error that names it. */

import { constants } from "node:buffer";
import { appendFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import * as ml from "volley/ml";
import * as F from "volley/sql";
import { sharedContext } from "volley/testing";
import { temporaryDirectory } from "../kit/marker-files.ts";

const shared = sharedContext(
  { beforeAll, afterAll },
  { master: "local[2]", executorMemoryMiB: 2048, maxTaskAttempts: 1 },
);
let session: F.SqlSession;
beforeAll(async () => {
  session = await F.SqlSession.create(shared.vc);
});

const upTo = (length: number) => Array.from({ length }, (_, at) => at);

function save(name: string, text: string): string {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, text);
  return path;
}

describe.each([
  ["csv", "id,text\n", (text: string) => `1,${text}\n`],
  ["json", "", (text: string) => `{"id":1,"text":"${text}"}\n`],
] as const)("a record of %s", (format, header, record) => {
  const start = header + record("short").repeat(30_000);
  const longest = (path: string) => {
    const read = session.read[format].bind(session.read) as (path: string, options: object) => F.DataFrame;
    const schema = { id: "integer", text: "varchar" };
    return [
      () =>
        shared.vc[`${format}File`](path)
          .map((row) => (row as { text: string }).text.length)
          .max(),
      ...[{}, { schema }].map((options) => async () => {
        const rows = await session.sql`select max(length(text)) as n from ${read(path, options)}`.collect();
        return rows[0]?.["n"];
      }),
    ];
  };

  it.each([3, 67])("may have %i MB", async (megabytes) => {
    const path = save(`a.${format}`, start + record("x".repeat(megabytes * 1e6)) + record("short"));
    for (const run of longest(path)) expect(await run()).toBe(megabytes * 1e6);
  });

  it("may have 40 MB at the end of the file", async () => {
    const path = save(`a.${format}`, start + record("x".repeat(40e6)));
    for (const run of longest(path)) expect(await run()).toBe(40e6);
  });

  // A reader compares the length with the limit after each piece that it reads.
  it("is refused at 70 MiB", async () => {
    const path = save(`a.${format}`, start + record("x".repeat(70 * 2 ** 20)) + record("short"));
    for (const run of longest(path)) await expect(run()).rejects.toThrow("longer than 64 MiB");
  });

  it("is refused at 3 GB", async () => {
    const path = save(`a.${format}`, start + record("xxxx").slice(0, -3));
    truncateSync(path, 3e9);
    appendFileSync(path, "\n");
    for (const run of longest(path)) await expect(run()).rejects.toThrow("longer than 64 MiB");
  });
});

it("reads 5,000 columns of numbers, infers 10,000, and refuses a DataFrame with more", async () => {
  const wide = (count: number) =>
    save("wide.csv", `${upTo(count).map((at) => `c${at}`)}\n${`${upTo(count)}\n`.repeat(5)}`);
  const rows = await session.read.csv(wide(5000)).collect();
  expect([rows.length, rows[4]?.["c4321"]]).toEqual([5, 4321]);
  expect(await session.read.csv(wide(10_000)).select("c7").first()).toEqual({ c7: 7 });
  await expect(session.read.csv(wide(10_001)).collect()).rejects.toThrow("10000");
  expect(await shared.vc.csvFile(wide(100_000)).first()).toMatchObject({ c99999: "99999" });
});

it("reads JSON that is nested 64 levels deep as structs, and deeper levels as text", async () => {
  const nested = (depth: number) => save("a.json", `${'{"a":'.repeat(depth)}1${"}".repeat(depth)}\n`);
  // The record itself is not nested.
  const below64 = (row) => upTo(65).reduce((value) => value.a, row);
  expect(below64(await session.read.json(nested(65)).first())).toBe(1);
  expect(below64(await session.read.json(nested(66)).first())).toBe('{"a":1}');
  expect(await session.read.json(nested(1000)).collect()).toHaveLength(1);
  expect(await shared.vc.jsonFile(nested(1000)).collect()).toHaveLength(1);
});

it("infers a nested object with 1,000 keys, and refuses one with more", async () => {
  const keyed = (count: number) =>
    save("a.json", JSON.stringify({ id: 1, tags: Object.fromEntries(upTo(count).map((at) => [`k${at}`, at])) }));
  expect(await session.read.json(keyed(1000)).first()).toMatchObject({ tags: { k999: 999 } });
  await expect(session.read.json(keyed(1001)).first()).rejects.toMatchObject({
    code: "INVALID_DATA",
    message: expect.stringContaining("1001"),
  });
});

it("reads the longest line that a string holds, and refuses a longer one", async () => {
  const lineOf = (length: number) => {
    const path = save("line.txt", "");
    truncateSync(path, length);
    return shared.vc.textFile(path).map((line) => line.length);
  };
  expect(await lineOf(constants.MAX_STRING_LENGTH).collect()).toEqual([constants.MAX_STRING_LENGTH]);
  await expect(lineOf(constants.MAX_STRING_LENGTH + 1).collect()).rejects.toMatchObject({ code: "RECORD_TOO_LARGE" });
});

it("has up to 10,000,000 partitions", () => {
  const pairs = shared.vc.parallelize([[1, 1]]);
  expect(() => pairs.groupByKey(10_000_000)).not.toThrow();
  expect(() => pairs.groupByKey(10_000_001)).toThrow("10000000");
});

describe("machine learning", () => {
  const rows = (label: number, feature: number) =>
    shared.vc.parallelize([
      { label: 0, features: [0] },
      { label, features: [feature] },
    ]);

  it("takes labels below 10,000", async () => {
    expect((await ml.naiveBayes().fit(rows(9999, 1))).theta).toHaveLength(10_000);
    await expect(ml.naiveBayes().fit(rows(10_000, 1))).rejects.toThrow(/9999|10000/);
  });

  it("takes categories below 65,535", async () => {
    const tree = ml.decisionTreeClassifier({ categoricalFeatures: [0] });
    const data = rows(1, 65_534);
    const predicted = await (await tree.fit(data)).transform(data).collect();
    expect(predicted.map(({ prediction }) => prediction)).toEqual([0, 1]);
    await expect(tree.fit(rows(1, 65_535))).rejects.toThrow("from 0 to 65534");
  });

  it("correlates 4,096 features", async () => {
    const vectors = (size: number) =>
      shared.vc.parallelize([1, 2, 4], 1).map((x) => ({ features: new Float64Array(size).fill(x) }));
    expect((await ml.correlation(vectors(4096), "features"))[4095][0]).toBeCloseTo(1);
    await expect(ml.correlation(vectors(4097), "features")).rejects.toThrow("at most 4096 features");
    await expect(ml.pca({ k: 1, inputCol: "features", outputCol: "reduced" }).fit(vectors(4097))).rejects.toThrow(
      "at most 4096 features",
    );
  });
});

describe("a query", () => {
  const numbers = () => session.range(0, 10);

  it("may unite 500 DataFrames, and have 2,000 alternatives", async () => {
    const parts = upTo(500).map((at) => session.range(at, at + 1));
    expect(await parts.reduce((all, part) => all.union(part)).count()).toBe(500);
    const even = numbers().where((c) =>
      upTo(2000)
        .map((at) => c.id.eq(2 * at))
        .reduce((any, test) => any.or(test)),
    );
    expect(await even.count()).toBe(5);
  });

  it("may have 50,000 values in isin", async () => {
    expect(
      await numbers()
        .where((c) => c.id.isin(upTo(50_005).slice(5)))
        .count(),
    ).toBe(5);
    expect(() => F.col("id").isin(upTo(50_001))).toThrow("at most 50000");
  });

  it("may pivot on 1,000 values", async () => {
    const pivoted = (count: number) => session.range(0, count).groupBy().pivot("id").count().first();
    expect(Object.keys(await pivoted(1000))).toHaveLength(1000);
    await expect(pivoted(1001)).rejects.toThrow("more than 1000 values");
  });

  it("may have a chain of 300 groupings, but not of 1,000", async () => {
    const grouped = (count: number) =>
      upTo(count).reduce((rows) => rows.groupBy("id").agg(F.max("n").alias("n")), numbers().withColumn("n", F.lit(1)));
    expect(await grouped(300).count()).toBe(10);
    await expect(grouped(1000).count()).rejects.toThrow("more than 1000 levels");
  });

  it("may nest 1,000 levels", async () => {
    const added = (depth: number) =>
      numbers()
        .select((c) => ({ n: upTo(depth).reduce((sum) => sum.plus(1), c.id) }))
        .first();
    const bracketed = async (depth: number) =>
      session.sparkSql(`select ${"(".repeat(depth)}1${")".repeat(depth)} as n`).first();
    // The value inside the brackets is a level too.
    expect([await added(490), await bracketed(999)]).toEqual([{ n: 490 }, { n: 1 }]);
    await expect(bracketed(1000)).rejects.toMatchObject({ code: "SQL_UNSUPPORTED" });
    await expect(added(500)).rejects.toThrow("more than 1000 levels");
    for (const run of [added, bracketed]) await expect(run(20_000)).rejects.toThrow("more than 1000 levels");
    const text = `select ${"1 + (".repeat(20_000)}1${")".repeat(20_000)}`;
    await expect(async () => session.sql(text).collect()).rejects.toMatchObject({
      code: expect.stringMatching(/^SQL_/),
    });
  });
});

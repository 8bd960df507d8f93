/** Each limit of docs/guide/limits.md: input below it is read, and input past it gets an error that names it. */

import { appendFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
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

  it.each([3, 60])("may have %i MB", async (megabytes) => {
    const path = save(`a.${format}`, start + record("x".repeat(megabytes * 1e6)) + record("short"));
    for (const run of longest(path)) expect(await run()).toBe(megabytes * 1e6);
  });

  it("may have 40 MB at the end of the file", async () => {
    const path = save(`a.${format}`, start + record("x".repeat(40e6)));
    for (const run of longest(path)) expect(await run()).toBe(40e6);
  });

  it("is refused at 3 GB", async () => {
    const path = save(`a.${format}`, start + record("xxxx").slice(0, -3));
    truncateSync(path, 3e9);
    appendFileSync(path, "\n");
    for (const run of longest(path)) await expect(run()).rejects.toThrow("longer than 64 MiB");
  });
});

it("reads 5,000 columns of numbers, and refuses a DataFrame with over 10,000", async () => {
  const wide = (count: number) =>
    save("wide.csv", `${upTo(count).map((at) => `c${at}`)}\n${`${upTo(count)}\n`.repeat(5)}`);
  const rows = await session.read.csv(wide(5000)).collect();
  expect([rows.length, rows[4]?.["c4321"]]).toEqual([5, 4321]);
  expect(await session.read.csv(wide(5000)).select("c7").first()).toEqual({ c7: 7 });
  await expect(session.read.csv(wide(10_001)).collect()).rejects.toThrow("10000");
  expect(await shared.vc.csvFile(wide(100_000)).first()).toMatchObject({ c99999: "99999" });
});

it("reads JSON that is nested 64 levels deep as structs, and deeper levels as text", async () => {
  const nested = (depth: number) => save("a.json", `${'{"a":'.repeat(depth)}1${"}".repeat(depth)}\n`);
  for (const depth of [60, 1000]) {
    expect(await session.read.json(nested(depth)).collect()).toHaveLength(1);
    expect(await shared.vc.jsonFile(nested(depth)).collect()).toHaveLength(1);
  }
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
        .where((c) => c.id.isin(upTo(50_000).slice(5)))
        .count(),
    ).toBe(5);
    expect(() => F.col("id").isin(upTo(200_000))).toThrow("at most 50000");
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
    await expect(bracketed(1000)).rejects.toMatchObject({ code: "SQL_PARSE" });
    for (const run of [added, bracketed]) await expect(run(20_000)).rejects.toThrow("more than 1000 levels");
    const text = `select ${"1 + (".repeat(20_000)}1${")".repeat(20_000)}`;
    await expect(async () => session.sql(text).collect()).rejects.toMatchObject({
      code: expect.stringMatching(/^SQL_/),
    });
  });
});

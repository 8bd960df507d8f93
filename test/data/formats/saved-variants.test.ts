/** Exports that are close to a clean file of another meaning give the right rows, or an error that names the cause. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { coalesce, col, lit, max, nullif, SqlSession, tryToDate, when } from "volley/sql";
import { fileSource, memorySink, readStream } from "volley/streaming";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[1]", warnings: {}, logLevel: "silent" });
let session: SqlSession;
beforeAll(async () => {
  session = await SqlSession.create(shared.vc);
});

/** Returns a directory with one file for each text. */
function save(strings: string | string[], extension = "csv"): string {
  const directory = temporaryDirectory();
  for (const [at, text] of [strings].flat().entries()) writeFileSync(join(directory, `${at}.${extension}`), text);
  return directory;
}

const readers = (path: string, options = {}) => [
  () => shared.vc.csvFile(path, options).collect(),
  () => session.read.csv(path, options).collect(),
];

describe("a number with three digits after its mark", () => {
  it.each([
    ["id;n\n1;12,50\n", 'id,n\n2,"1,234"\n'],
    ['id,n\n1,"1,234.50"\n', "id;n\n2;12,500\n"],
  ])("does not take the mark of %j in a file with another separator", async (first, second) => {
    const path = save([first, second]);
    const schema = z.object({ n: z.number() });
    for (const read of [...readers(path, { schema }), () => session.read.csv(path).collect()])
      await expect(read()).rejects.toThrow("two ways");
  });

  it.each(["1,659", "1.250 €"])("has two readings between semicolons, as in %s", async (price) => {
    const path = save(`id;n\n1;${price}\n`);
    const schema = z.object({ n: z.number() });
    for (const read of [...readers(path, { schema }), () => session.read.csv(path).collect()])
      await expect(read()).rejects.toThrow(/two ways. Pass decimal/);
    for (const read of readers(path, { schema, decimal: "," }))
      expect(await read()).toEqual([{ n: price === "1,659" ? 1.659 : 1250 }]);
  });

  it("is not compared with its own file, nor in a column of text", async () => {
    const path = save('id,n\n1,"1.212,50"\n2,"3,25"\n');
    for (const read of [
      ...readers(path, { schema: z.object({ n: z.number() }) }),
      () => session.read.csv(path).collect(),
    ])
      expect(await read()).toMatchObject([{ n: 1212.5 }, { n: 3.25 }]);
    const text = session.read.csv(save("n;m\n1.200;12,5\n"), { schema: { n: "varchar" } });
    expect(await text.collect()).toEqual([{ n: "1.200" }]);
  });

  it("does not take the mark of an earlier batch of a stream that had another separator", async () => {
    const path = save('id,n\n1,"1,234.50"\n');
    const checkpointLocation = temporaryDirectory();
    const run = async () => {
      const source = fileSource(path, { format: "csv", schema: z.object({ n: z.number() }) });
      const options = { sink: memorySink<unknown>(), checkpointLocation, trigger: { availableNow: true } } as const;
      await (await readStream(shared.vc, source).writeStream(options)).awaitTermination();
    };
    await run();
    writeFileSync(join(path, "1.csv"), "id;n\n2;12,500\n");
    await expect(run()).rejects.toThrow("two ways");
  });

  it("does not become a thousand because of a list that is declared as text", async () => {
    const lists = save("tags\tweight\n1,2\t1.200\n3,4\t2.125\n", "tsv");
    const schema = z.object({ tags: z.string(), weight: z.number() });
    for (const read of readers(lists, { schema })) await expect(read()).rejects.toThrow('decimal: "."');
    for (const read of readers(lists, { schema, decimal: "." }))
      expect(await read()).toMatchObject([{ weight: 1.2 }, { weight: 2.125 }]);
    for (const read of readers(save("tags;weight\n1.234,50;1.200\n"), { schema }))
      expect(await read()).toMatchObject([{ weight: 1200 }]);
  });
});

it("splits a header with a comma and a semicolon at the semicolon", async () => {
  const path = save("ref;amount, EUR\r\nR1;12,50\r\nR2;3,25\r\n");
  expect(await session.read.csv(path).first()).toEqual({ ref: "R1", "amount, EUR": 12.5 });
});

describe("an inferred column that stays text", () => {
  const column = (values: string[]) => save(`id,v\n${values.map((value, at) => `${at},"${value}"\n`).join("")}`);

  it("does not sort amounts until nullValue is passed", async () => {
    const nullValue = "n/a";
    const path = column(["1,234.50", "99.00", nullValue]);
    expect(await session.read.csv(path).count()).toBe(3);
    await expect(session.read.csv(path).orderBy("v").collect()).rejects.toThrow(`nullValue: "${nullValue}"`);
    const sorted = session.sql`select id from ${session.read.csv(path, { nullValue })} where v is not null order by v`;
    expect(await sorted.collect()).toEqual([{ id: 1 }, { id: 0 }]);
  });

  it.each([
    ["replace", (rows) => rows.replace("-", null)],
    ["nullif", (rows) => rows.withColumn("v", nullif("v", lit("-")))],
    ["when", (rows) => rows.withColumn("v", when(col("v").ne("-"), col("v")))],
    ["several steps", (rows) => rows.replace("-", null).replace("?", null).dropna()],
  ])("has no maximum after %s has made nulls, until it is cast", async (_, clean) => {
    const rows = clean(session.read.csv(column(["999.9", "-", "8684.8", "29.85"])));
    await expect(rows.agg(max("v")).first()).rejects.toThrow('nullValue: "-"');
    expect(await rows.agg(max(col("v").cast("double")).alias("top")).first()).toEqual({ top: 8684.8 });
  });

  it("does not sort dates of which only some have a time", async () => {
    const rows = session.read.csv(column(["9/30/2024 14:05", "10/1/2024"]));
    await expect(rows.orderBy("v").collect()).rejects.toThrow(/no common format.*tryToDate/);
    const days = rows.withColumn("day", (c) =>
      coalesce(tryToDate(c["v"]!, "M/d/yyyy H:mm"), tryToDate(c["v"]!, "M/d/yyyy")),
    );
    expect(await days.orderBy("day").collect()).toMatchObject([{ id: 0 }, { id: 1 }]);
  });
});

describe("JSON", () => {
  it("may have an object on several lines without indentation", async () => {
    const path = save('{\n"a": 1\n}\n', "json");
    expect(await shared.vc.jsonFile(path).collect()).toEqual([{ a: 1 }]);
    expect(await session.read.json(path).collect()).toEqual([{ a: 1 }]);
  });

  it("names the line that stands above an array", async () => {
    const path = save(`// exported\n${JSON.stringify([{ a: 1 }], null, 2)}`, "json");
    await expect(session.read.json(path).collect()).rejects.toThrow('"// exported"');
  });
});

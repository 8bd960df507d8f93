/** Exports that are close to a clean file of another meaning give the right rows, or an error that names the cause. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { coalesce, SqlSession, tryToDate } from "volley/sql";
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

describe("a header with a comma and a semicolon", () => {
  it.each(["R1;12,50\r\nR2;3,25\r\n", "R1;12,50\r\nR2;3\r\n"])("is split at the semicolon above %j", async (rows) => {
    expect(await session.read.csv(save(`ref;amount, EUR\r\n${rows}`)).first()).toEqual({
      ref: "R1",
      "amount, EUR": 12.5,
    });
  });

  it.each(["id,a;b\n1,2;3\n", "id, a;b\n1, 2;3\n"])("keeps the comma in %j", async (text) => {
    expect(Object.keys(await shared.vc.csvFile(save(text)).first())).toEqual(["id", "a;b"]);
  });
});

describe("a row with empty cells directly above a row of text", () => {
  it.each(["Account,DE12,", "Details,,Values"])("is a title if the text names numbers: %s", async (title) => {
    const path = save(`${title}\nref,city,amount\nR1,Bonn,12.5\nR2,Graz,3\n`);
    for (const read of readers(path)) await expect(read()).rejects.toThrow(/title above the header.*skip: 1/);
    for (const read of readers(path, { skip: 1 })) expect(await read()).toMatchObject([{ ref: "R1" }, { ref: "R2" }]);
  });

  it.each([
    "ref,,amount\nR,Bonn,NA\nS,Graz,3\nT,Linz,4\n",
    "ref,city,\nR,Bonn,x\nS,Graz,y\nT,Linz,z\n",
    "ref,,note\n\nR,Bonn,x\nS,Graz,y\nT,Linz,z\n",
  ])("is the header of %j", async (text) => {
    for (const read of readers(save(text))) expect(await read()).toHaveLength(3);
  });
});

describe("a row of totals", () => {
  it.each(["Total;15,50;115,50", "Gesamtsumme;15,50;", "Total EUR;15,50;"])("is refused: %s", async (totals) => {
    const path = save(`ref;amount;balance\r\nR1;10,50;110,50\r\nR2;5,00;115,50\r\n${totals}\r\n`);
    for (const read of readers(path)) await expect(read()).rejects.toThrow("footer: 1");
    for (const read of readers(path, { footer: 1 })) expect(await read()).toHaveLength(2);
  });

  it.each(["3,Total,70", "3,Total Energies,70", "3,Summer,30"])("is not %s", async (last) => {
    for (const read of readers(save(`id,name,n\n1,Shell,10\n2,BP,20\n${last}\n`))) expect(await read()).toHaveLength(3);
  });
});

describe("an inferred column that stays text", () => {
  const column = (values: string[]) => save(`id,v\n${values.map((value, at) => `${at},"${value}"\n`).join("")}`);

  it.each([
    [["1,234.50", "99.00", "n/a"], "n/a"],
    [["$1,234.50", "$99.00", " $-   "], " $-   "],
    [["10/15/2024", "9/30/2024", "n/a"], "n/a"],
  ])("does not sort %j until nullValue is passed", async (values, nullValue) => {
    const path = column(values);
    expect(await session.read.csv(path).count()).toBe(3);
    await expect(session.read.csv(path).orderBy("v").collect()).rejects.toThrow(`nullValue: "${nullValue}"`);
    const sorted = session.sql`select id from ${session.read.csv(path, { nullValue })} where v is not null order by v`;
    expect(await sorted.collect()).toEqual([{ id: 1 }, { id: 0 }]);
  });

  it("does not sort dates of which only some have a time", async () => {
    const rows = session.read.csv(column(["9/30/2024 14:05", "10/1/2024"]));
    await expect(rows.orderBy("v").collect()).rejects.toThrow(/no common format.*tryToDate/);
    const days = rows.withColumn("day", (c) =>
      coalesce(tryToDate(c["v"]!, "M/d/yyyy H:mm"), tryToDate(c["v"]!, "M/d/yyyy")),
    );
    expect(await days.orderBy("day").collect()).toMatchObject([{ id: 0 }, { id: 1 }]);
  });

  it.each([[["612 345 678", "99 111 222", "n/a"]], [["1.10.2", "1.9.0", "n/a"]]])("sorts %j", async (values) => {
    expect(await session.read.csv(column(values)).orderBy("v").first()).toMatchObject({ id: 0 });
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

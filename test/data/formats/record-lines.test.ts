/** Every reader names the line of a record that ends a job, and opens every compression. */

import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { failureOf, startFixture } from "./kit.ts";

const { vc, put } = await startFixture();
const session = await SqlSession.create(vc);
const schema = z.object({ id: z.string(), cents: z.int() });
const options = { schema, minPartitions: 4 };

const sales = (count, bad) =>
  Array.from({ length: count }, (_, at) => ({ id: `é${at}`, cents: at === bad ? "none" : 7 }));
const csvOf = (rows, end = "\n") => ["id,cents", ...rows.map(({ id, cents }) => `${id},${cents}`), ""].join(end);
const jsonOf = (rows) => rows.map((row) => `${JSON.stringify(row)}\n`).join("");
const messageOf = async (action) => (await failureOf(action)).message;

it.each(["\n", "\r\n", "\r"])("counts the lines of CSV that end with %j, also those inside quotes", async (end) => {
  const rows = sales(30_000, 25_000);
  rows[3].id = `"two${end}lines"`;
  const path = put(`sales-${end.length}${end.charCodeAt(0)}.csv`, csvOf(rows, end));
  expect(await messageOf(vc.csvFile(path, options).count())).toContain(`${path}, line 25003: field "cents"`);
});

it("names the line in JSON Lines, in an indented array and in text", async () => {
  const lines = put("sales.json", `\n${jsonOf(sales(6000, 5000))}`);
  expect(await messageOf(vc.jsonFile(lines, options).count())).toContain(`${lines}, line 5002: field "cents"`);
  const array = put("array.json", JSON.stringify(sales(100, 10), null, 2));
  expect(await messageOf(vc.jsonFile(array, options).count())).toContain(`${array}, line 42: field "cents"`);
  const text = put("latin.txt", Buffer.from(`${"plain\n".repeat(5000)}caf\xe9\n`, "latin1"));
  expect(await messageOf(vc.textFile(text, 4).count())).toContain(`${text}, line 5001: `);
});

it("counts from the start of the file in a later part of a DataFrame's scan", async () => {
  const small = await SqlSession.create(vc, { maxPartitionBytes: 1 << 16 });
  const rows = sales(30_000, 25_000);
  for (const [format, text, line] of [
    ["csv", csvOf(rows), 25_002],
    ["json", jsonOf(rows), 25_001],
  ]) {
    const path = put(`parts.${format}`, text);
    for (const declared of [schema, "id STRING, cents INT"]) {
      const message = await messageOf(small.read[format](path, { schema: declared }).collect());
      expect(message).toMatch(new RegExp(`line ${line}\\b`));
      expect(message).not.toContain("counted from");
    }
  }
});

it("keeps the byte for a bad record, and for text that is compressed or converted", async () => {
  const text = csvOf(sales(3, 1));
  const badRecords = vc.collectionAccumulator();
  await vc.csvFile(put("few.csv", text), { schema, badRecords }).count();
  expect(badRecords.value).toMatchObject([{ offset: 15 }]);
  for (const path of [put("few.csv.gz", gzipSync(text)), put("wide.csv", Buffer.from(`\ufeff${text}`, "utf16le"))])
    expect(await messageOf(vc.csvFile(path, { schema }).count())).toContain(`${path}, byte 15: `);
});

it("reads CSV and JSON from bzip2", async () => {
  const files = {
    csv: put(
      "rows.csv.bz2",
      Buffer.from("QlpoOTFBWSZTWV+/QYsAAAZZgAAQAARSAC4hDAAgACINExHlCAaAAb3Lzo8ieSF8XckU4UJBfv0GLA==", "base64"),
    ),
    json: put(
      "rows.json.bz2",
      Buffer.from("QlpoOTFBWSZTWeHJVQwAAAvZgAAQEARSEC4hDAogADFDTTAAUbUGj1GaifkZRcsRT1oUi4ZSvi7kinChIcOSqhg=", "base64"),
    ),
  };
  const expected = [{ id: "tea", cents: 250 }];
  for (const [format, path] of Object.entries(files)) {
    expect(await vc[`${format}File`](path, { schema }).collect()).toEqual(expected);
    expect(await session.read[format](path).collect()).toEqual(expected);
  }
  expect(await vc.wholeTextFiles(files.csv).values().collect()).toEqual(["id,cents\ntea,250\n"]);
});

/** JSON documents are read with `rowsAt` and saved with `array`, and lines know their files. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { sharedContext } from "volley/testing";
import { z } from "zod";
import { temporaryDirectory } from "../../kit/marker-files.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", logLevel: "silent" });
let session: SqlSession;
beforeAll(async () => {
  session = await SqlSession.create(shared.vc);
});

const newPath = (name: string) => join(temporaryDirectory(), name);

function save(contents: string | Buffer, name = "a.json"): string {
  const path = newPath(name);
  writeFileSync(path, contents);
  return path;
}

describe("rowsAt", () => {
  const rows = [
    { id: 1, name: "Zoë ]" },
    { id: 2, name: "Bo" },
  ];
  const schema = z.object({ id: z.int(), name: z.string() });
  const text = JSON.stringify({ about: { items: [0] }, items: rows, next: null }, null, 2);
  const readers = (path: string, rowsAt: string) => [
    shared.vc.jsonFile(path, { rowsAt, minPartitions: 5 }),
    shared.vc.jsonFile(path, { rowsAt, schema }),
    session.read.json(path, { rowsAt }),
    session.read.json(path, { rowsAt, schema }),
    session.read.option("rowsAt", rowsAt).schema("id int, name string").json(path),
  ];

  it.each([
    ["a.json", `\ufeff${text}`],
    ["a.json.gz", gzipSync(text)],
    ["utf-16.json", Buffer.from(`\ufeff${text}`, "utf16le")],
  ])("gives every reader the rows of %s", async (name, contents) => {
    for (const reader of readers(save(contents, name), "items")) expect(await reader.collect()).toEqual(rows);
  });

  it("names a key that is missing", async () => {
    for (const reader of readers(save(text), "item"))
      await expect(reader.count()).rejects.toThrow(/lacks the key "item".*"about","items","next"/);
  });

  it("names the line of a bad row", async () => {
    const path = save('{"about":\n{},\n"items": [\n{"id": 1},\n{"id": "x"}\n]}');
    const ids = shared.vc.jsonFile(path, { rowsAt: "items", schema: schema.pick({ id: true }) });
    await expect(ids.count()).rejects.toThrow("line 5");
  });

  it("finds rows behind more text than a record or a sample may have", async () => {
    const path = save(`{"image":"${"x".repeat(65 << 20)}","items":${JSON.stringify(rows)}}`);
    for (const reader of readers(path, "items").slice(1, 3)) expect(await reader.collect()).toEqual(rows);
  });
});

describe.each([
  [
    "an RDD",
    (rows, path, options) =>
      shared.vc
        .parallelize(rows, 7)
        .filter((row) => row.id > 0)
        .saveAsJsonFile(path, options),
  ],
  ["a DataFrame", (rows, path, options) => session.createDataFrame(rows).where("id > 0").write.json(path, options)],
])("the array of %s", (_, write) => {
  const options = { singleFile: true, array: true, mode: "overwrite" };

  it("has all rows in order, and is read again", async () => {
    const rows = Array.from({ length: 3000 }, (_, id) => ({ id, name: `Zoë\n${"é".repeat(id % 900)}` }));
    const path = newPath("a.json.gz");
    expect(await write(rows, path, options)).toMatchObject({ rows: 2999 });
    expect(JSON.parse(gunzipSync(readFileSync(path)).toString())).toEqual(rows.slice(1));
    expect(await shared.vc.jsonFile(path).count()).toBe(2999);
  });

  it("is empty without rows, and needs singleFile", async () => {
    const path = save("old");
    await write([{ id: 0 }], path, options);
    expect(readFileSync(path, "utf8")).toBe("[]\n");
    await expect(write([{ id: 1 }], newPath("parts"), { array: true })).rejects.toThrow("array needs singleFile");
  });
});

it("saves an RDD without partitions as an empty array", async () => {
  const path = newPath("a.json");
  await shared.vc.emptyRDD().saveAsJsonFile(path, { singleFile: true, array: true });
  expect(readFileSync(path, "utf8")).toBe("[]\n");
});

it("gives each line the path of its file", async () => {
  const [plain, zipped] = [save("one\r\ntwo\nthree", "a.log"), save(gzipSync("four\n"), "b.log.gz")];
  expect(await shared.vc.textFile([plain, zipped], { withPath: true, minPartitions: 9 }).collect()).toEqual([
    [plain, "one"],
    [plain, "two"],
    [plain, "three"],
    [zipped, "four"],
  ]);
  expect(await shared.vc.textFile(plain, { withPath: true, lineSep: "\r" }).first()).toEqual([plain, "one"]);
  expect(await shared.vc.textFile(plain, { withPath: false, lineSep: "\r" }).first()).toBe("one");
});

import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { DuckDBConnection } from "@duckdb/node-api";
import { expect, it } from "vitest";
import { TaskContext } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture({ master: "local[2]" });
const session = await SqlSession.create(vc);
const singleFile = true;
const range = (length: number) => Array.from({ length }, (_, index) => index);

async function columnOf(path: string, column: string): Promise<number[]> {
  const connection = await DuckDBConnection.create();
  const rows = (await connection.runAndReadAll(`select ${column}::int from '${path}'`)).getRows();
  connection.closeSync();
  return rows.flat() as number[];
}

it.each([
  ["csv", "saveAsCsvFile"],
  ["json", "saveAsJsonFile"],
  ["parquet", "saveAsParquetFile"],
] as const)("saves one %s file with the rows in order, from an RDD and from SQL", async (format, method) => {
  const path = join(newPath(), `rows.${format}`);
  const rows = vc.range(0, 20_000, 1, 7).map((n) => ({ n, task: TaskContext.get()!.partitionId }));
  await rows[method](path, { singleFile });
  expect(await columnOf(path, "n")).toEqual(range(20_000));
  expect(new Set(await columnOf(path, "task")).size).toBe(7);

  const sorted = session.sql`select n from ${session.createDataFrame(rows).repartition(5)} order by n desc`;
  await sorted.write[format](path, { singleFile, mode: "overwrite" });
  expect(await columnOf(path, "n")).toEqual(range(20_000).reverse());
  expect(readdirSync(dirname(path))).toEqual([`rows.${format}`]);
});

it("writes the header of an empty result, and compresses a file named .gz", async () => {
  const path = `${newPath()}.csv.gz`;
  await vc.parallelize<{ a: number }>([], 3).saveAsCsvFile(path, { singleFile, schema: z.object({ a: z.number() }) });
  expect(gunzipSync(readFileSync(path)).toString()).toBe("a\n");
  const other = `${newPath()}.csv`;
  await session.sql("select 1 as a where false").write.csv(other, { singleFile });
  expect(readFileSync(other, "utf8")).toBe("a\n");
});

it("replaces a file only if asked to and only with a whole result, and never a directory", async () => {
  const path = join(newPath(), "out.json");
  const rows = vc.parallelize([{ a: 2 }]);
  await vc.parallelize([{ a: 1 }]).saveAsJsonFile(path, { singleFile });
  await expect(rows.saveAsJsonFile(path, { singleFile })).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  await rows.saveAsJsonFile(path, { singleFile, mode: "ignore" });
  const failing = rows.map(() => JSON.parse("{") as object).saveAsJsonFile(path, { singleFile, mode: "overwrite" });
  await expect(failing).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED" });
  expect([readFileSync(path, "utf8"), readdirSync(dirname(path))]).toEqual(['{"a":1}\n', ["out.json"]]);

  const directory = newPath();
  mkdirSync(directory);
  await expect(rows.saveAsJsonFile(directory, { singleFile, mode: "overwrite" })).rejects.toThrow("is not a file");
});

it("keeps the permissions of the file that it replaces", async () => {
  const path = newPath(".csv");
  writeFileSync(path, "private", { mode: 0o600 });
  const { mode } = statSync(path);
  await vc.parallelize([{ a: 1 }]).saveAsCsvFile(path, { singleFile, mode: "overwrite" });
  expect([readFileSync(path, "utf8"), statSync(path).mode]).toEqual(["a\n1\n", mode]);
});

it("lets only one of several concurrent saves create a file", async () => {
  for (let round = 0; round < 8; round++) {
    const path = join(newPath(), "out.json");
    mkdirSync(dirname(path));
    const save = (a: number) => vc.parallelize([{ a }], 1).saveAsJsonFile(path, { singleFile });
    const results = await Promise.allSettled(range(4).map(save));
    const { a: winner } = JSON.parse(readFileSync(path, "utf8"));
    const codes = results.map((result) => (result.status === "rejected" ? result.reason.code : undefined));
    expect(codes).toEqual(range(4).map((a) => (a === winner ? undefined : "OUTPUT_EXISTS")));
    expect(readdirSync(dirname(path))).toEqual(["out.json"]);
  }
});

it("replaces its own input, unless the file has changed since it was read", async () => {
  const path = join(newPath(), "rows.json");
  const options = { singleFile, mode: "overwrite" } as const;
  await vc.parallelize([{ a: 1 }]).saveAsJsonFile(path, options);
  await session.read.json(path).write.json(path, options);
  const rows = vc.jsonFile<object>(path).cache();
  await rows.saveAsJsonFile(path, options);
  await rows.saveAsJsonFile(path, options);
  appendFileSync(path, '{"a":2}\n');
  await expect(rows.saveAsJsonFile(path, options)).rejects.toMatchObject({ code: "TABLE_CONFLICT" });
  expect([readFileSync(path, "utf8"), readdirSync(dirname(path))]).toEqual(['{"a":1}\n{"a":2}\n', ["rows.json"]]);
});

it.each([{ mode: "append" }, { partitionBy: ["a"] }, { compression: "gzip" }] as const)(
  "rejects singleFile with %j",
  async (options) => {
    const path = newPath();
    const saving = vc.parallelize([{ a: 1, b: 2 }]).saveAsCsvFile(path, { singleFile, ...options });
    await expect(saving).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(existsSync(path)).toBe(false);
  },
);

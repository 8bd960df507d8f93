/** Readers skip the columns that a job does not read, unless that could hide a bad record. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type BadRecord, VolleyContext } from "volley";
import { z } from "zod";

const ROWS = [
  { id: 1, note: "the first note", score: 0.5 },
  { id: 2, note: null, score: null },
  { id: 4, note: "the last note", score: 2 },
];
const STORED = z.object({ id: z.number(), note: z.string().nullable(), score: z.number().nullable() });
const directory = mkdtempSync(join(tmpdir(), "volley-pruning-"));
let vc: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[1]" });
  const rows = vc.parallelize(ROWS, 1);
  await rows.saveAsCsvFile(join(directory, "csv"), { schema: STORED });
  await rows.saveAsJsonFile(join(directory, "json"), { schema: STORED });
  await rows.saveAsParquetFile(join(directory, "parquet"), { schema: STORED, compression: "none" });
  await rows.saveAsArrowFile(join(directory, "arrow"), { schema: STORED });
});

afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

describe.each(["csv", "json", "parquet", "arrow"] as const)("%s", (format) => {
  const read = (options: object = {}) =>
    vc[`${format}File` as "csvFile"]<{ id: number | string; note: string | null }>(join(directory, format), options);
  const sumOfIds = (options?: object) =>
    read(options)
      .map((row) => Number(row.id))
      .sum();

  it("gives the same answers, and whole rows to a function that needs them", async () => {
    expect([await sumOfIds(), await sumOfIds({ schema: STORED }), await read().count()]).toEqual([7, 7, 3]);
    const names = read().map((row) => Object.keys(row).join());
    expect(await names.first()).toBe("id,note,score");
  });

  it.each([
    ["a type", STORED.extend({ score: z.number() }), 5],
    ["a refinement", STORED.refine((row) => row.note !== "the last note"), 3],
  ])("still rejects a value that the job does not read, by %s", async (_, schema, sum) => {
    expect(await sumOfIds({ schema, badRecords: "skip" })).toBe(sum);
    await expect(read({ schema }).count()).rejects.toMatchObject({ code: "INVALID_DATA" });
  });

  it("collects bad records with all their fields", async () => {
    const badRecords = vc.collectionAccumulator<BadRecord>();
    await sumOfIds({ schema: STORED.extend({ score: z.int().nullable() }), badRecords });
    expect(badRecords.value.map(({ text }) => text)).toEqual([expect.stringContaining("the first note")]);
  });
});

it("skips the other fields of JSON lines, but finds the same bad lines", async () => {
  const path = join(directory, "long.jsonl");
  const lines = Array.from({ length: 100 }, (_, id) => JSON.stringify({ id, note: "a note", score: 1, a: 2, b: [3] }));
  writeFileSync(path, [...lines, '{"id":1000,"note":"a note",}', '{"id":50,"note":7}'].join("\n"));
  const read = (schema?: z.ZodObject) => vc.jsonFile(path, { schema, badRecords: "skip", minPartitions: 1 } as object);
  const sumOfIds = (schema?: z.ZodObject) =>
    read(schema)
      .map((row) => (row as { id: number }).id)
      .sum();
  expect([await sumOfIds(), await sumOfIds(STORED.omit({ score: true }))]).toEqual([5_000, 4_950]);
  expect(await read().count()).toBe(101);
});

it("does not read the other columns of a Parquet file, and counts from its footer", async () => {
  const name = readdirSync(join(directory, "parquet")).find((file) => file.endsWith(".parquet"))!;
  const bytes = readFileSync(join(directory, "parquet", name));
  const noteAt = bytes.indexOf("the first note");
  const damaged = join(directory, "damaged.parquet");
  writeFileSync(damaged, bytes.fill(0xff, noteAt - 16, noteAt));
  const rows = vc.parquetFile<{ id: number }>(damaged);
  expect([await rows.map(({ id }) => id).sum(), await rows.count()]).toEqual([7, 3]);
  await expect(rows.collect()).rejects.toMatchObject({ code: "FILE_DAMAGED" });
});

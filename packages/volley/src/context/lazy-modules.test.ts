/** The methods that load other modules must also work when Volley runs from its sources. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Table } from "apache-arrow";
import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "./volley-context.js";

const ROWS = [{ city: "Oslo" }, { city: "Lima" }];
const directory = mkdtempSync(join(tmpdir(), "volley-from-source-"));
let vc: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[1]", progress: false });
});
afterAll(async () => {
  await vc.stop();
  rmSync(directory, { recursive: true });
});

it.each([
  ["saveAsCsvFile", "csvFile"],
  ["saveAsJsonFile", "jsonFile"],
  ["saveAsParquetFile", "parquetFile"],
  ["saveAsArrowFile", "arrowFile"],
] as const)("%s and %s run from the sources", async (save, read) => {
  const path = join(directory, read);
  await vc.parallelize(ROWS, 1)[save](path);
  expect(await vc[read]<unknown>(path).collect()).toEqual(ROWS);
});

it("toArrow and fromArrow run from the sources", async () => {
  const table = await vc.parallelize(ROWS).toArrow();
  expect(Object.getPrototypeOf(table)).toBe(Table.prototype);
  expect(await vc.fromArrow(table).collect()).toEqual(ROWS);
});

/** What the sinks and tables of a8bf69ec stored without a version is still understood. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { SqlSession } from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { startPostgres } from "../../kit/postgres.ts";
import { restoreFiles } from "../../kit/recorded-files.ts";
import { copySmall, copyToFiles, DOCUMENTS, keepLargest } from "./sink-records.ts";

const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
afterAll(() => vc.stop());

function restored() {
  const directory = temporaryDirectory();
  restoreFiles(new URL("sink-records.gz", import.meta.url), directory);
  return { vc, directory, numbers: [3, 20] };
}

it("a file sink knows its directory, and writes the interrupted batch once", async () => {
  const run = restored();
  await copyToFiles(run);
  expect((await vc.textFile(join(run.directory, "files")).collect()).map(Number)).toEqual([1, 2, 10, 3, 20]);
});

it("a Delta table's column of JSON has its values", async () => {
  const path = join(restored().directory, "documents");
  expect(await vc.deltaTable(path).collect()).toEqual(DOCUMENTS);
  await (await SqlSession.create(vc)).read.delta(path).write.delta(`${path}-copy`);
  expect(await vc.deltaTable(`${path}-copy`).collect()).toEqual(DOCUMENTS);
});

it("PostgreSQL's sinks know their batches, bad rows and keys", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const run = restored();
  const { url, sql, stop } = await startPostgres();
  onTestFinished(stop);
  await sql(readFileSync(join(run.directory, "database.sql"), "utf8"));
  expect(await copySmall(run, url)).toBe(2);
  await keepLargest(run, url);
  expect(await sql("SELECT string_agg(n::text, ' ' ORDER BY n) FROM small")).toBe("1 2 3");
  expect(await sql("SELECT n FROM largest")).toBe("20");
});

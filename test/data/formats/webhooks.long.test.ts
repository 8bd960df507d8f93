/** GitHub's example webhooks, whose payloads have no common type. DuckDB reads what is saved. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DuckDBConnection } from "@duckdb/node-api";
import { expect, it } from "vitest";
import { z } from "zod";
import { INSTALL_TIMEOUT_MS, installNpm } from "../../kit/install.ts";
import { startFixture } from "./kit.ts";

const { vc, newPath } = await startFixture();

it("saves the examples of every event with a free-form payload", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const file = join(
    installNpm("webhooks", "@octokit/webhooks-examples@7"),
    "@octokit/webhooks-examples/api.github.com/index.json",
  );
  const events: { name: string; examples: object[] }[] = JSON.parse(readFileSync(file, "utf8"));
  const hooks = events.flatMap(({ name, examples }) => examples.map((payload) => ({ name, payload })));
  expect(new Set(hooks.map(({ name }) => name)).size).toBeGreaterThanOrEqual(8);
  const schema = z.object({ name: z.string(), payload: z.json() });
  const [files, table] = [newPath(), newPath()];
  await vc.parallelize(hooks, 2).saveAsParquetFile(files, { schema });
  await vc.parallelize(hooks, 1).saveAsDeltaTable(table, { schema });
  expect(await vc.parquetFile(files).collect()).toEqual(hooks);
  expect(await vc.deltaTable(table, { schema }).collect()).toEqual(hooks);

  const duckdb = await DuckDBConnection.create();
  const rows = (
    await duckdb.runAndReadAll(`select name, typeof(payload), payload from '${files}/*.parquet'`)
  ).getRows();
  duckdb.closeSync();
  expect(rows.map(([name, type, text]) => [name, type, JSON.parse(String(text))])).toEqual(
    hooks.map(({ name, payload }) => [name, "JSON", payload]),
  );
});

// Needs Java.
/** Compares the tables of feature-job.ts with those of real Spark, in an executor with little memory. */

import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import * as F from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../fixture.ts";
import { runPySpark } from "./ask-spark.ts";
import { saveFeatures, writeDays } from "./feature-job.ts";

const { vc, duckDb, directory } = await startFixture({ master: "local[2]", executorMemoryMiB: 512 });

beforeAll(() => {
  writeDays(directory);
  runPySpark("feature-job.py", directory, {}, {});
}, INSTALL_TIMEOUT_MS);

async function tableIn(output: string, name: string, keys: string) {
  const result = await duckDb.runAndReadAll(`FROM '${join(directory, output, name)}/*.parquet' ORDER BY ${keys}`);
  return { names: result.columnNames(), types: result.columnTypes().map(String), rows: result.getRows().map(String) };
}

it.each(["auto", "always"] as const)(
  "saves Spark's tables with distribute: %s",
  { timeout: 600_000 },
  async (distribute) => {
    await saveFeatures(await F.SqlSession.create(vc, { distribute }), directory, join(directory, distribute));
    const features = await tableIn("spark", "features", "machine, day");
    const codes = await tableIn("spark", "codes", "machine");
    expect([features.rows.length, features.names.length, codes.names.length]).toEqual([4200, 403, 701]);
    expect(await tableIn(distribute, "features", "machine, day")).toEqual(features);
    expect(await tableIn(distribute, "codes", "machine")).toEqual(codes);
  },
);

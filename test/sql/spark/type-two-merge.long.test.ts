// Needs Java.
/** Stages a type 2 merge of real earthquakes as PySpark jobs do, and compares the saved tables with those of real Spark. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import * as F from "volley/sql";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../fixture.ts";
import { runPySpark } from "./ask-spark.ts";
import type { Earthquake } from "./earthquake-job.ts";

const { vc, directory } = await startFixture();

const PROPERTIES = {
  ...{
    mag: "decimal(4, 2)",
    time: "bigint",
    updated: "bigint",
    tz: "smallint",
    felt: "int",
    cdi: "float",
    mmi: "double",
  },
  ...{ alert: "string", status: "string", tsunami: "boolean", sig: "int", net: "string", code: "string", nst: "int" },
  ...{
    dmin: "double",
    rms: "decimal(8, 4)",
    gap: "double",
    magType: "string",
    type: "string",
    day: "date",
    at: "timestamp",
  },
  ...{ longitude: "double", latitude: "double", depth: "decimal(7, 2)" },
};
/** Each row also has the properties of the event before it, which makes 50 columns. */
const TYPES: Record<string, string> = {
  region: "string",
  line: "int",
  ...PROPERTIES,
  ...Object.fromEntries(Object.entries(PROPERTIES).map(([name, type]) => [`previous_${name}`, type])),
};

const source = join(import.meta.dirname, "../../../node_modules/vega-datasets/data/earthquakes.json");
const events = (JSON.parse(readFileSync(source, "utf8")).features as Earthquake[]).map(({ properties, geometry }) => {
  const at = new Date(properties.time).toISOString();
  const [longitude, latitude, depth] = geometry.coordinates;
  const region = properties.place.split(" of ").at(-1)?.replaceAll(",", "");
  return { ...properties, region, at, day: at.slice(0, 10), longitude, latitude, depth };
});
const rows = events.map((event, line): Record<string, unknown> => {
  const previous = Object.entries(events[line - 1] ?? {}).map(([name, value]) => [`previous_${name}`, value]);
  return { ...event, line, ...Object.fromEntries(previous) };
});

function writeCsv(name: string, files: readonly (typeof rows)[]): void {
  mkdirSync(join(directory, name));
  const names = Object.keys(TYPES);
  for (const [index, some] of files.entries()) {
    const lines = some.map((row) => names.map((column) => row[column] ?? "").join());
    writeFileSync(join(directory, name, `${index}.csv`), `${[names.join(), ...lines].join("\n")}\n`);
  }
}

beforeAll(() => {
  writeCsv("arrived", [rows.slice(0, 500), rows.slice(500, 1000), rows.slice(1000)]);
  writeCsv("current", [[...new Map(rows.slice(900).map((row) => [row["region"], row])).values()]]);
  runPySpark("type-two-merge.py", directory, {}, { types: TYPES });
}, INSTALL_TIMEOUT_MS);

it.each(["auto", "always"] as const)(
  "saves Spark's tables with distribute: %s",
  { timeout: 600_000 },
  async (distribute) => {
    const session = await F.SqlSession.create(vc, { distribute, maxPartitionBytes: 100_000 });
    const read = (name: string): F.DataFrame =>
      session.read
        .csv(join(directory, name), { inferSchema: false })
        .select(() =>
          Object.fromEntries(Object.entries(TYPES).map(([column, type]) => [column, F.col(column).cast(type)])),
        );

    const latest = F.Window.partitionBy(F.col("region")).orderBy(F.col("day").desc());
    const ranked: F.DataFrame = read("arrived").withColumn("n", () => F.rowNumber().over(latest));
    const kept = ranked.where(() => F.sparkExpr`n = 1`).drop("n");
    const staged = kept
      .alias("s")
      .join(read("current").alias("t"), "region", "left")
      .where(() => F.sparkExpr`t.region is null or s.mag <> t.mag or not (s.status <=> t.status)`);
    const tables = {
      duplicates: ranked.where(() => F.sparkExpr`n > 1`),
      staged: staged.select("s.*"),
      changes: staged.selectExpr("t.region", "t.mag as old", "s.mag - t.mag as change"),
    };

    for (const [name, table] of Object.entries(tables)) {
      await table.write.parquet(join(directory, distribute, name));
      const ours = session.read.parquet(join(directory, distribute, name));
      const sparks = session.read.parquet(join(directory, "spark", name));
      const sorted = async (frame: F.DataFrame) => (await frame.collect()).map((row) => JSON.stringify(row)).sort();
      expect(await ours.schema(), name).toEqual(await sparks.schema());
      const expected = await sorted(sparks);
      expect(expected.length, name).toBeGreaterThan(100);
      expect(await sorted(ours), name).toEqual(expected);
    }
  },
);

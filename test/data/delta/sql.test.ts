/** `session.read.delta` on the tables that Spark wrote, as one query and distributed. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { runVolley } from "../../kit/volley-command.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { expectedRows, plainRows, unpackSparkTables, versionsOf } from "./kit.ts";

const { vc, newPath } = await startFixture();
const root = unpackSparkTables(newPath());
/** A path that looks like a pattern is not read in place, so its files are staged as those in S3 are. */
const staged = unpackSparkTables(newPath("[staged]"));

describe.each([
  { distribute: "auto", directory: root },
  { distribute: "always", directory: staged },
] as const)("with distribute: $distribute", async ({ distribute, directory }) => {
  // Neither UTC nor the writer's zone, so that a conversion between the two kinds of timestamps would show.
  const session = await SqlSession.create(vc, { distribute, timeZone: "America/Lima", maxPartitionBytes: 200_000 });
  const query = async (table: string, sql: string, version?: number) => {
    session.read.delta(join(directory, table), { version }).createOrReplaceTempView("t");
    return plainRows(await session.sql(sql).collect({ bigints: true }));
  };

  it.each(["types", "partitions", "mapping-by-name", "mapping-by-id", "history"])(
    "reads the table %s",
    async (name) => {
      const table = join(directory, name);
      // SQL returns a decimal as a number, unless it is cast.
      const sql = ["types", "partitions"].includes(name) ? "select * replace (m::varchar as m) from t" : "from t";
      for (const version of versionsOf(table))
        expect(await query(name, sql, version)).toEqual(expectedRows(table, version));
    },
  );

  it("applies deletion vectors, also below a limit and a filter", async () => {
    const name = "deletion-vectors";
    const digest = "select count(*) as count, sum(id * id)::double as squares, count(note) as notes from t";
    for (const version of [3, 5])
      expect(await query(name, digest, version)).toEqual(expectedRows(join(root, name), version));
    expect(await query(name, "select count(*) as n from (from t limit 30000)")).toEqual(plainRows([{ n: 30_000 }]));
    expect(await query(name, "select id from t where id between 29998 and 30001")).toEqual(
      plainRows([{ id: 29_998 }, { id: 30_001 }]),
    );
  });

  it("filters by renamed columns, and skips partitions", async () => {
    const sql = "select id, s.z from t where a = 'b1' or (region = 'x' and \"first name\" is not null)";
    expect(await query("mapping-by-name", sql)).toEqual(
      plainRows([
        { id: 1, z: 1 },
        { id: 3, z: 3 },
      ]),
    );
    session.read.delta(join(directory, "history")).createOrReplaceTempView("history");
    expect(await session.sql("from history where day = 5").explain()).toMatch(/Delta version 6.*files: 1 of \d/);
  });

  it("finds the extreme values of every type with Spark's statistics, and skips the file beyond them", async () => {
    const table = join(directory, "types");
    const [row] = await session.read.delta(table).limit(1).collect({ bigints: true });
    const found = Object.keys(row!).map((name) => `"${name}"`);
    const extremes = await query("types", `select ${found.map((name) => `max(${name})::varchar as ${name}`)} from t`);
    const counts = Object.entries(JSON.parse(extremes[0]!)).map(
      ([name, max]) => `(select count(*) from t where "${name}" >= '${max}')`,
    );
    expect(await query("types", `select least(${counts}) as n`)).toEqual(plainRows([{ n: 1 }]));
    const beyond =
      "l > 9007199254740993 or s > 'o' or day < '1969-12-31' or m > 0 or \"at\" > '2024-03-01' or id is null";
    expect(await session.sql(`from t where ${beyond}`).explain()).toContain("files: 0 of 1");
  });

  it("rejects the table in read.parquet, and features that are not supported", async () => {
    await expect(session.read.parquet(join(root, "history")).count()).rejects.toThrow("session.read.delta(path)");
    const table = join(directory, "type-widening");
    const protocol = { minReaderVersion: 3, readerFeatures: ["catalogManaged"] };
    writeFileSync(join(table, "_delta_log", `${"2".padStart(20, "0")}.json`), JSON.stringify({ protocol }));
    const { code, message } = await failureOf(session.read.delta(table).count());
    expect([code, message]).toEqual(["FILE_UNSUPPORTED", expect.stringContaining("feature catalogManaged")]);
  });
});

it("is used by volley sql for a directory with a log", async () => {
  const { stdout, stderr } = await runVolley(["sql", "--table", `t=${join(root, "history")}`, "select sum(id) from t"]);
  expect(stdout, stderr).toContain("63");
});

/** Writes and merges wide rows with about 120 MiB for DuckDB, as in each slot of a cluster's default executor. */

import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { temporaryDirectory } from "../../kit/marker-files.ts";

async function start(master = "local[1]", distribute: "auto" | "always" = "always") {
  const vc = await VolleyContext.create({ master, executorMemoryMiB: master === "local[1]" ? 400 : 800 });
  onTestFinished(() => vc.stop());
  const directory = temporaryDirectory();
  return { directory, session: await SqlSession.create(vc, { warehouse: directory, distribute }) };
}

async function inDuckDb(sql: string): Promise<unknown[][]> {
  const instance = await DuckDBInstance.create();
  onTestFinished(() => instance.closeSync());
  return (await (await instance.connect()).run(sql)).getRowsJS();
}

/** Each row has `bytes` of text. */
const notes = (count: number, bytes: number, step = 1) =>
  `select id, ${step} as step, id % 2 as part, repeat(md5(id::varchar), ${bytes / 32}) as body from range(0, ${count}, ${step}) r(id)`;

/** Counts the rows that follow a larger id in their file. */
const disorder = (files: string) =>
  `select count(*)::int, count(*) filter (id < previous)::int from (
    select id, lag(id) over (partition by filename order by file_row_number) as previous
    from read_parquet('${files}', filename = true, file_row_number = true))`;

it.each([
  [400_000, 320],
  [40_000, 3200],
])("merges and upserts a few changes into %i rows of %i bytes", async (count, bytes) => {
  const { session } = await start();
  await session.sql(notes(count, bytes)).write.saveAsTable("notes");
  session.sql(notes(count, bytes, 1000)).createOrReplaceTempView("changes");
  await session.execute("merge into notes n using changes c on n.id = c.id when matched then update set *");
  await DeltaTable.forName(session, "notes").upsert(session.sql(notes(count, bytes, 2000)), { key: "id" });
  expect(await session.sql("select step, count(*) as n from notes group by 1 order by 1").collect()).toEqual([
    { step: 1, n: count - count / 1000 },
    { step: 1000, n: count / 2000 },
    { step: 2000, n: count / 2000 },
  ]);
});

it("writes partitions that are larger than memory, in order", async () => {
  const { session, directory } = await start();
  await session.sql(notes(1_200_000, 320)).write.parquet(join(directory, "out"), {
    partitionBy: ["part"],
    compression: "none",
  });
  expect(await inDuckDb(disorder(`${directory}/out/*/*.parquet`))).toEqual([[1_200_000, 0]]);
});

it("keeps the order of wide rows on several threads, and full row groups of narrow rows", async () => {
  const { session, directory } = await start("local[2]", "auto");
  const largestGroup = async (name: string) =>
    (
      await inDuckDb(`select max(row_group_num_rows)::int from parquet_metadata('${directory}/${name}/*.parquet')`)
    )[0]?.[0];
  await session.sql(notes(400_000, 32)).write.parquet(join(directory, "narrow"));
  await session.sql(`${notes(400_000, 320)} order by id`).write.parquet(join(directory, "sorted"));
  await session.read.parquet(join(directory, "sorted")).write.parquet(join(directory, "copy"));
  expect(await largestGroup("narrow")).toBeGreaterThanOrEqual(122_880);
  for (const name of ["sorted", "copy"]) {
    expect(await largestGroup(name)).toBeLessThan(80_000);
    expect(await inDuckDb(disorder(`${directory}/${name}/*.parquet`))).toEqual([[400_000, 0]]);
  }
});

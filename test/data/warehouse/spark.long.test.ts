// Needs Java.
/** Runs the same statements in Volley and in Delta for Spark, and compares the tables after each one. */

import { cpSync, existsSync, readdirSync, readFileSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { VolleyContext, VolleyError } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { applyCorrections, DAYS, openWarehouse, runNight } from "../../../examples/nightly-warehouse.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../../sql/fixture.ts";
import { actionsOf, commitPath, plainRows } from "../delta/kit.ts";
import { runInSpark } from "../delta/oracles.ts";
import { BOOKINGS_DIGEST, INSPECTED, PATHS, QUESTIONS, SCRIPT, SPARK_STEPS } from "./spark-script.ts";

const LONG = { timeout: INSTALL_TIMEOUT_MS };
const { vc, directory } = await startFixture();
let errors: (string | null)[];

beforeAll(async () => {
  // The versions of this table have known times, for TIMESTAMP AS OF.
  const dated = join(directory, "spark-warehouse/dated");
  for (const n of [0, 1, 2]) await vc.parallelize([{ n }], 1).saveAsDeltaTable(dated, { mode: "append" });
  for (const n of [0, 1, 2]) utimesSync(commitPath(dated, n), new Date(), new Date(Date.UTC(2020, 0, 1 + n)));
  errors = await runInSpark(directory, SPARK_STEPS);
}, 2 * INSTALL_TIMEOUT_MS);

const answerIn = (name: string) => JSON.parse(readFileSync(join(directory, name), "utf8"));

/** Returns the rows, and the columns as the log has them. */
async function contentsOf(...path: string[]) {
  const table = join(directory, ...path);
  if (!existsSync(table)) return undefined;
  const commits = readdirSync(join(table, "_delta_log")).filter((name) => /^\d+\.json$/.test(name));
  const metadata = commits
    .flatMap((_, version) => actionsOf(table, version))
    .findLast((action) => action.metaData)?.metaData;
  const rows = plainRows(await vc.deltaTable(table).collect());
  return { rows, schema: JSON.parse(String(metadata?.schemaString)), partitionColumns: metadata?.partitionColumns };
}

it("the recipe leaves the same tables after every night", LONG, async () => {
  expect(errors.slice(SCRIPT.length, -QUESTIONS.length).filter((error) => error !== null)).toEqual([]);
  // This is the size that a cluster gives an executor of four slots by default.
  const cluster = await VolleyContext.create({ master: "local-cluster[1,4,1440]" });
  onTestFinished(() => cluster.stop());
  const session = await openWarehouse(cluster, join(directory, "nights"));
  for (const day of DAYS) {
    expect((await runNight(session, day)).inserted).toBeGreaterThan(0);
    expect(await runNight(session, day)).toMatchObject({ inserted: 0, updated: 0 });
    for (const table of ["air.db/flights", "air.db/airports", "air.db/daily"])
      expect(await contentsOf("nights", table), `${table} on ${day}`).toEqual(await contentsOf(`after-${day}`, table));
  }
  expect(await applyCorrections(session)).toMatchObject({ inserted: 8, updated: 3008 });
  expect(await contentsOf("nights", "air.db/daily")).toEqual(await contentsOf("after-reload", "air.db/daily"));
  expect(await session.sparkSql(BOOKINGS_DIGEST).collect()).toEqual(answerIn("bookings.json").rows);
});

it("SHOW, DESCRIBE, earlier versions and isDeltaTable have Spark's answers", LONG, async () => {
  const session = await SqlSession.create(vc, {
    warehouse: join(directory, "spark-warehouse"),
    timeZone: "Asia/Kolkata",
  });
  for (const text of INSPECTED.slice(-2)) await session.execute(text);
  // Python prints a time in the machine's zone, and a map as an object.
  const plain = ({ timestamp, ...row }: Record<string, unknown>) => ({
    ...JSON.parse(JSON.stringify(row, (_, value) => (value instanceof Map ? Object.fromEntries(value) : value))),
    timestamp: timestamp && new Date(timestamp as Date | string),
  });
  for (const [index, text] of QUESTIONS.entries()) {
    const error = errors.at(index - QUESTIONS.length);
    const ask = async () => session.sparkSql(text).collect();
    if (error !== null) {
      await expect
        .soft(ask(), `${text}\nSpark: ${error}`)
        .rejects.toMatchObject({ code: expect.stringMatching(/^(SQL|FILE)_/) });
      continue;
    }
    const { columns, rows } = answerIn(`answer-${index}.json`);
    const found = await ask();
    expect.soft(found.map(plain), text).toEqual(rows.map(plain));
    expect.soft(Object.keys(found[0] ?? {}), text).toEqual(columns);
  }
  const areTables = await Promise.all(PATHS.map((path) => DeltaTable.isDeltaTable(session, join(directory, path))));
  expect(areTables).toEqual(answerIn("is-delta-table.json"));
});

it.each(["auto", "always"] as const)(
  "each statement leaves the same table, or fails in both (distribute: %s)",
  LONG,
  async (distribute) => {
    const session = await SqlSession.create(vc, {
      warehouse: join(directory, distribute),
      distribute,
      timeZone: "Asia/Kolkata",
    });
    for (const [index, text] of SCRIPT.entries()) {
      const error = await session.execute(text).then(
        () => null,
        (cause) => (VolleyError.is(cause) && cause.code !== "INTERNAL" ? cause.message : Promise.reject(cause)),
      );
      expect.soft(error === null, `${text}\nVolley: ${error}\nSpark: ${errors[index]}`).toBe(errors[index] === null);
      expect
        .soft(await contentsOf(distribute, "shop.db/t"), text)
        .toEqual(await contentsOf(`after-${index}`, "shop.db/t"));
    }
  },
);

it("each engine reads and changes the tables of the other", LONG, async () => {
  const warehouse = join(directory, "shared/spark-warehouse");
  cpSync(join(directory, "spark-warehouse"), warehouse, { recursive: true });
  const session = await SqlSession.create(vc, { warehouse });
  await session.execute("create table own (id int not null, n int) partitioned by (n) comment 'by Volley'");
  await session.execute("alter table own add constraint small check (n >= -1 and n <= 100)");
  const merge = (
    table: string,
    id: number,
  ) => `merge into ${table} t using (select 1 as id, 5 as n union all select ${id}, 0) s
    on t.id = s.id when matched then update set n = t.n + s.n when not matched then insert *`;
  for (const table of ["own", "clustered"]) {
    await session.execute(`insert into ${table} values (1, 1), (2, 2)`);
    await session.execute(merge(table, 3));
    await session.execute(`delete from ${table} where id = 2`);
    await expect(session.execute(`update ${table} set n = 101`)).rejects.toThrow("constraint small");
  }
  await expect(session.execute("optimize clustered")).rejects.toThrow("clustering");
  expect(JSON.parse(readFileSync(join(warehouse, "clustered/_delta_log/_last_checkpoint"), "utf8")).version).toBe(4);
  await session.execute("drop table air.daily");

  const own = `delta.\`${warehouse}/own\``;
  const clustered = `delta.\`${warehouse}/clustered\``;
  const valid = [
    merge(own, 4),
    merge(clustered, 4),
    `optimize ${clustered}`,
    "create database air",
    "create table air.daily (id int) using delta",
  ];
  const steps = [...valid, `insert into ${own} values (9, 101)`].map((text) => ({ text }));
  expect(await runInSpark(join(directory, "shared"), steps)).toEqual([
    ...valid.map(() => null),
    expect.stringContaining("small"),
  ]);
  expect(actionsOf(join(warehouse, "clustered"), 6)[0]?.commitInfo?.operationParameters).toMatchObject({
    clusterBy: '["id"]',
  });
  for (const table of ["own", "clustered"])
    expect((await session.table(table).orderBy("id").collect()).map(({ id, n }) => `${id}:${n}`)).toEqual([
      "1:11",
      "3:0",
      "4:0",
    ]);
});

/** Runs the same statements in Volley and in Delta for Spark, and compares the tables after each one. */

import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { VolleyError } from "volley";
import { SqlSession } from "volley/sql";
import { DAYS, openWarehouse, runNight } from "../../../examples/nightly-warehouse.ts";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../../sql/fixture.ts";
import { actionsOf, plainRows } from "../delta/kit.ts";
import { runInSpark } from "../delta/oracles.ts";
import { SCRIPT, SPARK_STEPS } from "./spark-script.ts";

const LONG = { timeout: INSTALL_TIMEOUT_MS };
const { vc, directory } = await startFixture();
let errors: (string | null)[];

beforeAll(async () => {
  errors = await runInSpark(directory, SPARK_STEPS);
}, 2 * INSTALL_TIMEOUT_MS);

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
  expect(errors.slice(SCRIPT.length).filter((error) => error !== null)).toEqual([]);
  const session = await openWarehouse(vc, join(directory, "nights"));
  for (const day of DAYS) {
    expect((await runNight(session, day)).inserted).toBeGreaterThan(0);
    expect(await runNight(session, day)).toMatchObject({ inserted: 0, updated: 0 });
    for (const table of ["air.db/flights", "air.db/airports", "air.db/daily"])
      expect(await contentsOf("nights", table), `${table} on ${day}`).toEqual(await contentsOf(`after-${day}`, table));
  }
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
  await session.execute("alter table own add constraint small check (n between -1 and 100)");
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

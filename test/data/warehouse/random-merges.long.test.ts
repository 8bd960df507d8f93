/** Compares random merges with DuckDB's MERGE: the rows, and the numbers of inserted, updated and deleted ones. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { chooseSeeds } from "../../kit/seeds.ts";
import { startFixture } from "../../sql/fixture.ts";
import { comparable, expectedRows } from "../../sql/oracle.ts";
import { COLUMNS, Generator } from "./generate.ts";

const MERGES_PER_SEED = 5;
const { vc, duckDb, directory } = await startFixture();
const cases = chooseSeeds("1-60").flatMap((seed) =>
  (["auto", "always"] as const).map((distribute) => ({ seed, distribute })),
);

async function storedRows(table: string) {
  const rows = await vc.deltaTable(table).collect();
  return rows.map((row) => Object.values(row).map((value) => (value === null ? null : String(value))));
}

it.each(cases)("the merges of seed $seed equal DuckDB's (distribute: $distribute)", async ({ seed, distribute }) => {
  const generator = new Generator(seed);
  const warehouse = join(directory, `${distribute}-${seed}`);
  const session = await SqlSession.create(vc, {
    warehouse,
    distribute,
    autoBroadcastJoinThreshold: generator.pick(-1, undefined),
  });
  await duckDb.run(`create or replace table items ${COLUMNS}`);
  await session.execute(`create table items ${COLUMNS} ${generator.pick("", "partitioned by (part)")}`);
  for (let step = 0; step < MERGES_PER_SEED; step++) {
    if (step % 3 === 0) {
      const rows = generator.rows(generator.pick(0, 6, 8, 10));
      await duckDb.run(`insert into items ${rows}`);
      await session.sql(rows).write.insertInto("items");
    }
    const { on, source, allowsTwoMatches, into } = generator.merge();
    const text = into("items");
    session.sql(source).createOrReplaceTempView("changes");
    const merge = () => session.execute(into("items", "changes"));
    const repeated = await expectedRows(
      duckDb,
      `select 1 from items t join (${source}) s on ${on} group by t.rowid having count(*) > 1`,
    );
    if (repeated.length > 0 && !allowsTwoMatches) {
      await expect(merge(), text).rejects.toThrow("several rows of the source");
    } else {
      const size = async () => (await expectedRows(duckDb, "from items")).length;
      const before = await size();
      const actions = (await duckDb.runAndReadAll(`${text} returning merge_action`)).getRows().flat();
      const inserted = actions.filter((action) => action === "INSERT").length;
      const updated = actions.filter((action) => action === "UPDATE").length;
      expect(await merge(), text).toMatchObject({
        inserted,
        updated,
        deleted: before + inserted - (await size()),
      });
    }
    expect(comparable(await storedRows(join(warehouse, "items")), false), text).toEqual(
      comparable(await expectedRows(duckDb, "from items"), false),
    );
  }
});

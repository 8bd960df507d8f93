/** A checkpoint of several blocks. Most of its files do not exist, so a query fails unless it skips them. */

import { expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { startFixture } from "../formats/kit.ts";
import { actionsOf, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);

it("finds, changes and removes the files of a large checkpoint", async () => {
  const path = newPath();
  const table = DeltaTable.forPath(session, path);
  const rowsOf = (day: string, ...ids: bigint[]) =>
    vc.parallelize(
      ids.map((id) => ({ id, day })),
      1,
    );
  const append = (day: string, ...ids: bigint[]) =>
    rowsOf(day, ...ids).saveAsDeltaTable(path, { mode: "append", partitionBy: "day" });
  const addOf = (version: number) => actionsOf(path, version).at(-1)!.add;
  const addMissingFiles = (version: number) => {
    const actions = Array.from({ length: 4200 }, (_, index) => {
      const id = version * 10_000 + index;
      const stats = JSON.stringify({ numRecords: 1, minValues: { id }, maxValues: { id } });
      return { add: { ...addOf(0), path: `day=z/${id}.parquet`, partitionValues: { day: "z" }, stats } };
    });
    writeCommit(path, version, actions);
  };
  await append("a", 9n);
  addMissingFiles(1);
  await append("b", 5n, 6n);
  writeCommit(path, 2, [{ add: { ...addOf(2), stats: undefined } }]);
  addMissingFiles(3);
  const large = 2n ** 53n + 1n;
  await append("c", large);
  await table.setProperties({ "delta.checkpointInterval": "5" });

  session.read.delta(path).createOrReplaceTempView("t");
  const find = async (condition: string) =>
    (await session.sql(`select day || id as found from t where ${condition}`).collect()).map((row) => row.found).sort();
  expect(await find("id = 9")).toEqual(["a9"]);
  expect(await find("id = 5")).toEqual(["b5"]);
  expect(await find(`id > ${large - 1n}`)).toEqual([`c${large}`]);
  expect(await find("day = 'b'")).toEqual(["b5", "b6"]);
  expect(await find("day = 'b' and id + 4 in (select id from t where day = 'a')")).toEqual(["b5"]);
  await expect(find("id = 30007")).rejects.toThrow("30007.parquet");

  await table.upsert(rowsOf("d", 6n, 7n), { key: "id" });
  await table.delete("day = 'c'");
  expect(await find("id < 100 or id > 1000000")).toEqual(["a9", "b5", "d6", "d7"]);
  expect(await vc.deltaTable(path, { partitions: { day: ["a", "b", "c"] } }).count()).toBe(2);

  const options = { mode: "overwrite", overwriteSchema: true, partitionBy: "day" } as const;
  await session.sql("select 'x' as id, 1 as day").write.delta(path, options);
  expect(await find("day = 1")).toEqual(["1x"]);
});

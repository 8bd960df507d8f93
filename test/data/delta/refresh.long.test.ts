// Needs Java.
/** Other engines read the tables that `refresh` writes, and `deltaSource` reads theirs. */

import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSource, foreachBatch, readStream } from "volley/streaming";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { startFixture } from "../formats/kit.ts";
import { plainRows, unpackSparkTables } from "./kit.ts";
import { askOracle } from "./oracles.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const [input, table] = [newPath(), newPath()];
const totals = session.sql`select id % 4 as id, count(*) as n from ${session.read.delta(input)} group by 1`;

// The history passes a checkpoint, which has the record of the refresh.
beforeAll(async () => {
  for (let id = 0; id < 12; id++) {
    await session.sql(`select ${id} as id`).write.delta(input, { mode: "append" });
    const { mode } = await DeltaTable.forPath(session, table).refresh(totals, { by: "id" });
    if (id > 0 && mode !== "incremental") throw new Error(`refresh ${id} has the mode ${mode}`);
  }
});

it.each(["deltalake", "spark"] as const)(
  "%s reads a refreshed table",
  async (engine) => {
    expect(await askOracle(engine, [{ table }], newPath())).toEqual([
      plainRows([0, 1, 2, 3].map((id) => ({ id, n: 3 }))),
    ]);
  },
  INSTALL_TIMEOUT_MS,
);

it("streams the rows that Spark's deletion vectors delete", async () => {
  const path = join(unpackSparkTables(newPath()), "deletion-vectors");
  let net = 0;
  const sink = foreachBatch<{ _change_type: string }>(async (rows) => {
    net += await rows.map((row) => (row._change_type === "insert" ? 1 : -1)).sum();
  });
  const source = deltaSource(path, { changes: true, startingVersion: 0, columns: ["id"] });
  await (await readStream(vc, source).writeStream({ sink, trigger: { availableNow: true } })).awaitTermination();
  expect(net).toBe(await vc.deltaTable(path).count());
});

/** Makes one change to the table argv[3], for the test that kills it. It prints a line when the change begins. */

import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, readStream } from "volley/streaming";

const [kind, table, round] = process.argv.slice(2);
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
const session = kind === "upsert" ? await SqlSession.create(vc) : undefined;
const n = Number(round);
const toRow = (id) => ({ id, part: id % 3, n });
await vc.range(0, 1).count();
console.log("begins");
if (kind === "save") {
  await vc
    .range(0, 60, 1, 4)
    .map(toRow)
    .saveAsDeltaTable(table, { mode: "overwrite", partitionBy: ["part"] });
} else if (kind === "upsert") {
  await DeltaTable.forPath(session, table).upsert(vc.range(0, 60, 1, 2).map(toRow), { key: ["id"] });
} else {
  const source = {
    latestOffset: (start = 0) => Math.min(start + 10, 60 * (n + 1)),
    getBatch: (context, start, end) => context.range(start ?? 0, end, 1, 2),
  };
  const query = await readStream(vc, source)
    .map((id) => ({ id }))
    .writeStream({
      sink: deltaSink(table, kind === "keyed stream" ? { key: "id" } : {}),
      checkpointLocation: `${table}.checkpoint`,
      trigger: { availableNow: true },
    });
  await query.awaitTermination();
}
console.log("ends");
await vc.stop();

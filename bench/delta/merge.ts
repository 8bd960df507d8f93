/**
 * `npm run bench delta merge`: the time of a merge next to that of the equivalent upsert. Both update a hundredth of the rows, in all
 * files, and insert a few. Options: `--rows 5000000 --runs 5`.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { usageOfTree } from "../kit/process-tree.ts";

const FILES = 8;
const { values } = parseArgs({
  options: { rows: { type: "string", default: "5000000" }, runs: { type: "string", default: "5" } },
});
const rowCount = Number(values.rows);

interface Sample {
  readonly wall: number;
  readonly cpu: number;
}

async function measure(change: () => Promise<unknown>): Promise<Sample> {
  const startMs = performance.now();
  const { cpuSeconds } = usageOfTree(process.pid);
  await change();
  return { wall: (performance.now() - startMs) / 1000, cpu: usageOfTree(process.pid).cpuSeconds - cpuSeconds };
}

/** The first run only warms the code up. */
function median([, ...samples]: readonly Sample[], clock: keyof Sample): number {
  return samples.map((sample) => sample[clock]).sort((a, b) => a - b)[samples.length >> 1] ?? Number.NaN;
}

const warehouse = mkdtempSync(join(tmpdir(), "volley-bench-"));
const vc = await VolleyContext.create({ master: "local[2]", progress: false });
try {
  const results = [];
  for (const distribute of ["auto", "always"] as const) {
    const session = await SqlSession.create(vc, { warehouse, distribute });
    const orders = (end: number, step: number) =>
      session.sql`select id, 'customer ' || id % 5000 as customer, id / 7 + ${step} as total from ${session.range(0, end, step)}`;
    await orders(rowCount, 1).repartition(FILES, "id").write.saveAsTable(distribute);
    const table = DeltaTable.forName(session, distribute).alias("t");
    const changes = orders(Math.round(rowCount * 1.1), 100);
    const merge = table.merge(changes.alias("s"), "t.id = s.id").whenMatchedUpdateAll().whenNotMatchedInsertAll();
    const merges: Sample[] = [];
    const upserts: Sample[] = [];
    for (let run = 0; run <= Number(values.runs); run++) {
      merges.push(await measure(() => merge.execute()));
      await table.restore({ version: 0 });
      upserts.push(await measure(() => table.upsert(changes, { key: "id" })));
      await table.restore({ version: 0 });
    }
    for (const clock of ["wall", "cpu"] as const) {
      const seconds = median(upserts, clock);
      const ratio = (median(merges, clock) / seconds).toFixed(2);
      results.push({ distribute, clock, "upsert (s)": seconds.toFixed(2), "merge / upsert": ratio, target: 1.3 });
    }
  }
  console.table(results);
} finally {
  await vc.stop();
  rmSync(warehouse, { recursive: true });
}

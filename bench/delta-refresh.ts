/**
 * `npm run bench delta refresh`: the CPU time of refreshing a silver and a gold table, next to that of rebuilding them without
 * partitions. Option: `--rows 12000000`, the larger of two histories.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { usageOfTree } from "./kit/process-tree.ts";

const { values } = parseArgs({ options: { rows: { type: "string", default: "12000000" } } });
const DAYS = 720;
const rowsPerDay = Math.ceil(Number(values.rows) / DAYS);
const vc = await VolleyContext.create({ master: "local[2]", progress: false });
const session = await SqlSession.create(vc);
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));

async function measure(days: number) {
  const pathOf = (name: string) => join(directory, `${name}-${days}`);
  const deliver = (from: number, to: number, step = 1, seq = 0) =>
    session
      .sql(`select range as id, ${seq} as seq, date '2001-01-01' + (range // ${rowsPerDay})::int as day,
        'A' || hash(range) % 200 as origin, (hash(range, ${seq}) % 300)::int as delay
        from range(${from * rowsPerDay}, ${to * rowsPerDay}, ${step})`)
      .write.delta(pathOf("bronze"), { mode: "append" });
  /** Returns the CPU seconds of one run. */
  async function refresh(full = false): Promise<number> {
    const before = usageOfTree(process.pid).cpuSeconds;
    const [silver, gold] = [pathOf(`silver-${full}`), pathOf(`gold-${full}`)];
    const latest = session.sql`from ${session.read.delta(pathOf("bronze"))}
      qualify row_number() over (partition by id order by seq desc) = 1`;
    await DeltaTable.forPath(session, silver).refresh(latest, { by: "id", full });
    const totals = session.sql`select day, origin, median(delay) as delay from ${session.read.delta(silver)} group by all`;
    await DeltaTable.forPath(session, gold).refresh(totals, { by: "day", full });
    return usageOfTree(process.pid).cpuSeconds - before;
  }
  for (let day = 0; day < days; day += 30) await deliver(day, day + 30);
  await refresh();
  // The first new day warms up the code of the incremental mode.
  await deliver(days, days + 1);
  await refresh();
  await deliver(days + 1, days + 2);
  const newDay = await refresh();
  await deliver(0, days, 2 * rowsPerDay + 1, 1);
  return { newDay, scattered: await refresh(), rebuild: await refresh(true) };
}

try {
  const [short, long] = [await measure(DAYS / 4), await measure(DAYS)];
  const ratio = (a: number, b: number) => Number((a / b).toPrecision(3));
  console.table({ short, long });
  console.table([
    { measure: "a new day, four times the history / once", value: ratio(long.newDay, short.newDay), target: 1.3 },
    { measure: "a new day / a rebuild", value: ratio(long.newDay, long.rebuild), target: 0.33 },
    { measure: "scattered corrections / a rebuild", value: ratio(long.scattered, long.rebuild), target: 1.5 },
  ]);
} finally {
  await vc.stop();
  rmSync(directory, { recursive: true });
}

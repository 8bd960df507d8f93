/**
 * `npm run bench delta refresh`: the CPU time of refreshing a silver and a gold table, next to that of rebuilding them without
 * partitions. Option: `--rows 12000000`, the larger of two histories. It also measures a changed row of a dimension, and
 * the stream of one commit's changes, with a third of those rows.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSource, foreachBatch, readStream } from "volley/streaming";
import { usageOfTree } from "../kit/process-tree.ts";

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

async function cpuSecondsOf(work: () => Promise<unknown>): Promise<number> {
  const before = usageOfTree(process.pid).cpuSeconds;
  await work();
  return usageOfTree(process.pid).cpuSeconds - before;
}

/** Each of 100 shops has neighbouring ids. */
async function measureDimension(rows: number) {
  const [facts, shops, silver] = ["facts", "shops", "joined"].map((name) => join(directory, name)) as [
    string,
    string,
    string,
  ];
  await session
    .sql(`select range as id, range * 100 // ${rows} as shop, 'A' || hash(range) % 200 as item,
      timestamptz '2001-01-01' + to_seconds(range) as time from range(${rows})`)
    .write.delta(facts);
  const joined = session.sql`from ${session.read.delta(facts)} left join ${session.read.delta(shops)} using (shop)`;
  async function rename(renamed: number, full: boolean): Promise<number> {
    await session
      .sql(`select range as shop, if(range < ${renamed}, 'new', 'old') as name from range(100)`)
      .write.delta(shops, { mode: "overwrite" });
    return cpuSecondsOf(() => DeltaTable.forPath(session, silver).refresh(joined, { by: "id", full }));
  }
  await rename(0, true);
  const rebuild = await rename(0, true);
  await rename(1, false);
  const dimension = await rename(2, false);

  const { version } = await DeltaTable.forPath(session, facts).delete("id % 100000 = 0");
  const scan = async () => {
    for (const at of [version - 1, version])
      await vc
        .deltaTable(facts, { version: at })
        .filter((row) => Object.values(row).every((value) => value !== null))
        .count();
  };
  const follow = async () => {
    const changes = readStream(vc, deltaSource(facts, { changes: true, startingVersion: version }));
    const query = await changes.writeStream({
      sink: foreachBatch((rdd) => rdd.count()),
      trigger: { availableNow: true },
    });
    await query.awaitTermination();
  };
  await scan();
  return { rebuild, dimension, scan: await cpuSecondsOf(scan), stream: await cpuSecondsOf(follow) };
}

try {
  const [short, long] = [await measure(DAYS / 4), await measure(DAYS)];
  const ratio = (a: number, b: number) => Number((a / b).toPrecision(3));
  const joined = await measureDimension(Math.ceil(Number(values.rows) / 3));
  console.table({ short, long });
  console.table({ joined });
  console.table([
    { measure: "a new day, four times the history / once", value: ratio(long.newDay, short.newDay), target: 1.3 },
    { measure: "a new day / a rebuild", value: ratio(long.newDay, long.rebuild), target: 0.33 },
    { measure: "scattered corrections / a rebuild", value: ratio(long.scattered, long.rebuild), target: 1.5 },
    { measure: "a changed dimension row / a rebuild", value: ratio(joined.dimension, joined.rebuild), target: 0.33 },
    {
      measure: "streaming a commit's changes / reading its files",
      value: ratio(joined.stream, joined.scan),
      target: 3,
    },
  ]);
} finally {
  await vc.stop();
  rmSync(directory, { recursive: true });
}

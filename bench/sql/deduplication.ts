/**
 * `npm run bench sql deduplication` measures what a fixed order of ties costs. The baseline is the same query in DuckDB's
 * SQL, which leaves ties to chance. Both save their rows, as one query and distributed. The argument is the number of rounds.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { VolleyContext } from "volley";
import * as F from "volley/sql";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

const ROWS = 1_000_000;
const ROUNDS = Number(process.argv[2] ?? 3);

const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
await using vc = await VolleyContext.create({ master: "local[2]", progress: false });

function cpuSeconds(frame: F.DataFrame): Promise<number> {
  return warmCpuSeconds(() => frame.write.parquet(join(directory, "result"), { mode: "overwrite" }), ROUNDS);
}

try {
  const path = join(directory, "events");
  await (await F.SqlSession.create(vc))
    .sql(
      `select hash(range) % ${ROWS / 2} k, range % 7 as day, range i, range / 3 x, 'n' || range % 5000 as name, md5(range::varchar) note from range(${ROWS})`,
    )
    .write.parquet(path);
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const distribute of ["auto", "always"] as const) {
    const session = await F.SqlSession.create(vc, { distribute, maxPartitionBytes: 2 ** 24 });
    const events = session.read.parquet(path);
    const inputs = { "a scan": events, "a join": events.join(session.range(7).toDF("day"), "day") };
    for (const [after, rows] of Object.entries(inputs) as [string, F.DataFrame][]) {
      const window = F.Window.partitionBy(F.col("k")).orderBy(F.col("day"));
      const numbered = rows.withColumn("n", () => F.rowNumber().over(window));
      const baselineNumbered = session.sql`select *, row_number() over (partition by k order by day) n from ${rows}`;
      const firstRows = [numbered, baselineNumbered].map((frame) =>
        (frame as F.DataFrame).where(() => F.col("n").eq(1)),
      );
      const pairs = {
        dropDuplicates: [rows.dropDuplicates("k"), session.sql`select distinct on (k) * from ${rows}`],
        row_number: firstRows,
        "row_number of two columns": firstRows.map((frame) => frame.select("k", "i")),
      } as Record<string, unknown> as Record<string, [F.DataFrame, F.DataFrame]>;
      for (const [method, [stable, arbitrary]] of Object.entries(pairs)) {
        const baseline = await cpuSeconds(arbitrary);
        const seconds = await cpuSeconds(stable);
        const name = `${method} after ${after}, with distribute: ${distribute}`;
        const note = `${seconds.toFixed(2)} and ${baseline.toFixed(2)} CPU s`;
        console.log(figureRow({ name, value: seconds / baseline, unit: "times", goal: 1.3, note }));
      }
    }
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}

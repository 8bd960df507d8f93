/** One DuckDB query on a local executor with little memory. */

import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { expr, SqlSession, sum } from "volley/sql";
import { cpuTimeMs } from "../kit/processor-time.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb, directory } = await startFixture({ master: "local[2]", executorMemoryMiB: 400 });
const session = await SqlSession.create(vc);
const executorPid = () =>
  vc
    .range(0, 1, 1, 1)
    .map(() => process.pid)
    .first();

it("is distributed if an aggregate that cannot spill runs out of memory", async () => {
  const path = join(directory, "notes.parquet");
  await duckDb.run(
    `COPY (SELECT range % 5000 AS k, repeat(md5(range::VARCHAR), 16) AS text FROM range(200000)) TO '${path}' (ROW_GROUP_SIZE 4096)`,
  );
  const plans: string[] = [];
  vc.addListener({ onEvent: (event) => void (event.kind === "queryPlan" && plans.push(event.plan)) });
  const query = session.sql`select sum(length(list_distinct(texts))) as n from (select list(text) as texts from ${session.read.parquet(path)} group by k)`;
  expect(await query.collect()).toEqual([{ n: 200_000 }]);
  expect(plans.at(-1)).toMatch(/^Distributed, because one DuckDB query ran out of memory/);
});

// The second query keeps DuckDB's optimizer busy for longer than a cancelled task is normally given to stop.
const chain = Array.from({ length: 230 }, (_, index) => `c${index} + 1 as c${index + 1}`).join(", ");

it.each([
  ["runs", () => session.range(0, 1e14).agg((c) => ({ total: sum(expr<number>`hash(${c.id}) % 7`) }))],
  ["is planned", () => session.sql(`select range as c0, ${chain} from range(1e14::bigint) order by c230`)],
])("keeps its executor if it is cancelled while it %s", async (_, query) => {
  const pid = await executorPid();
  const start = cpuTimeMs(pid);
  const controller = new AbortController();
  const error = errorOf(query().collect({ signal: controller.signal }));
  await vi.waitUntil(() => cpuTimeMs(pid) - start > 300, { timeout: 50_000, interval: 20 });
  controller.abort();
  expect((await error).code).toBe("CANCELLED");
  // A barrier needs both slots, so it waits for the cancelled task.
  const pids = await vc
    .range(0, 2, 1, 2)
    .barrier()
    .mapPartitions(() => [process.pid])
    .collect();
  expect(pids).toEqual([pid, pid]);
  expect(await session.range(0, 3).count()).toBe(3);
});

/** One DuckDB query on a local executor with little memory. */

import { expect, it, vi } from "vitest";
import { expr, SqlSession, sum } from "volley/sql";
import { cpuTimeMs } from "../kit/processor-time.ts";
import { warningsOf, warningWith } from "../kit/warnings.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc } = await startFixture({ master: "local[2]", executorMemoryMiB: 400 });
const session = await SqlSession.create(vc);
const executorPid = () =>
  vc
    .range(0, 1, 1, 1)
    .map(() => process.pid)
    .first();

it("is run again distributed if it runs out of memory, before the action fails", async () => {
  const plans: string[] = [];
  vc.addListener({ onEvent: (event) => void (event.kind === "queryPlan" && plans.push(event.plan)) });
  const query = session.sql`select length(list_distinct(list(repeat('x', 2000) || range))) n from range(400000)`;
  expect((await errorOf(query.collect())).code).toBe("OUT_OF_MEMORY");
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

it("shuffles the joins whose broadcasts turn out too large for a slot", async () => {
  const forced = await SqlSession.create(vc, { distribute: "always", autoBroadcastJoinThreshold: 2 ** 40 });
  const plans: string[] = [];
  vc.addListener({ onEvent: (event) => void (event.kind === "queryPlan" && plans.push(event.plan)) });
  const warnings = warningsOf(vc);
  const rows = 200_000;
  forced.range(0, rows).repartition(8).createOrReplaceTempView("keys");
  forced
    .range(0, 2 * rows)
    .repartition(2)
    .createOrReplaceTempView("facts");
  // DuckDB can spill one hash table, but needs some memory for each of several.
  const shifts = [0, 1, 2, 3];
  const sums = shifts.map((shift) => `sum(length(t${shift}.text || facts.id % 10)) AS s${shift}`);
  const joins = shifts.map(
    (shift) => `LEFT JOIN (SELECT id, repeat(md5((id + ${shift})::VARCHAR), 2) AS text FROM keys) t${shift}
      ON t${shift}.id = facts.id + ${shift}`,
  );
  const row = await forced.sql(`SELECT ${sums.join(", ")} FROM facts ${joins.join(" ")}`).first();
  expect(Object.values(row)).toEqual(shifts.map((shift) => (rows - shift) * 65));
  expect(plans[0]).toContain("BroadcastJoin");
  expect(plans.at(-1)).not.toContain("BroadcastJoin");
  expect(warnings).toContainEqual(warningWith("QUERY_OUT_OF_MEMORY", "without large broadcasts"));
});

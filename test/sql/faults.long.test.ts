import { existsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { VolleyListener } from "volley";
import { count, expr, SqlSession, sum, udf } from "volley/sql";
import { pidsOf, removed } from "../kit/local-cluster.ts";
import { appears, blockUntil, temporaryDirectory } from "../kit/marker-files.ts";
import { cpuTimeMs } from "../kit/processor-time.ts";
import { errorOf, startFixture } from "./fixture.ts";

const { vc, duckDb } = await startFixture({ master: "local-cluster[2,1,512]" });
const session = await SqlSession.create(vc, { shufflePartitions: 4 });

/** Returns the identity as a udf, which creates the file `started` and then waits for the file `resume`. */
function gate() {
  const directory = temporaryDirectory();
  const [started, resume] = [join(directory, "started"), join(directory, "resume")];
  const pass = udf(
    (value) => {
      if (!existsSync(resume)) writeFileSync(started, String(process.pid));
      blockUntil(resume);
      return value;
    },
    { args: ["double"], returns: "double" },
  );
  return { pass, started, resume };
}

describe("a killed executor", () => {
  it("costs no answer, even if the lost shuffles and the cache depend on random()", async () => {
    const { pass, started, resume } = gate();
    const numbers = session.range(0, 20_000).repartition(4).cache();
    const names = session.range(0, 100).repartition(2).withColumnRenamed("id", "key");
    const result = numbers
      .withColumn("key", () => expr<number>`floor(random() * 100)::bigint`)
      .join(names, "key")
      .groupBy("key")
      .agg((c) => ({ n: count(), total: sum(c.id) }))
      .agg((c) => ({ n: sum(pass(c.n)), total: sum(c.total) }))
      .first();
    await appears(started);
    const loss = removed(vc);
    process.kill(pidsOf(vc)[0]!, "SIGKILL");
    await loss;
    writeFileSync(resume, "");
    expect(await result).toEqual({ n: 20_000, total: (20_000 * 19_999) / 2 });
    expect(await numbers.count()).toBe(20_000);
  });
});

describe("cancellation in the middle of a query", () => {
  const endless = session.range(0, 1e14);
  const slow = udf((id) => id % 7, { args: ["double"], returns: "double" });

  it.each([
    ["without a udf", () => endless.agg((c) => ({ total: sum(expr<number>`hash(${c.id}) % 7`) }))],
    ["with a udf", () => endless.agg((c) => ({ total: sum(slow(c.id)) }))],
  ])("%s stops the task and keeps the executors", async (_, query) => {
    const barrier = () =>
      vc
        .range(0, 2, 1, 2)
        .barrier()
        .mapPartitions(() => [process.pid])
        .collect();
    const before = await barrier();
    const controller = new AbortController();
    const error = errorOf(query().collect({ signal: controller.signal }));
    // An executor that has used this much CPU time is past planning and inside DuckDB's loop.
    const cpuTime = () => before.reduce((total, pid) => total + cpuTimeMs(pid), 0);
    const start = cpuTime();
    await vi.waitUntil(() => cpuTime() - start > 700, { timeout: 50_000, interval: 50 });
    controller.abort();
    expect((await error).code).toBe("CANCELLED");
    expect((await barrier()).sort()).toEqual(before.sort());
    expect(await session.range(0, 3).count()).toBe(3);
  });
});

describe("memory", () => {
  it("comes out of the executor's budget, and a larger sort spills", async () => {
    const rows = 1_500_000;
    const wide = session.range(0, rows).withColumn("text", (c) => expr<string>`repeat(hash(${c.id})::varchar, 10)`);
    const ranked = session.sql`select count(*) n, max(position) last, sum(length(text)) > 250e6 as large
      from (select text, row_number() over (order by text) position from ${wide})`;
    expect(await ranked.first()).toEqual({ n: rows, last: rows, large: true });
    expect(vc.summary().spilledBytes).toBeGreaterThan(10e6);
  }, 180_000);

  it("that a query spills and reads back does not count as input", async () => {
    const path = join(temporaryDirectory(), "ids.parquet");
    await duckDb.run(`COPY (SELECT range AS id FROM range(300000)) TO '${path}'`);
    const tasks: Readonly<Record<string, number>>[] = [];
    const listener: VolleyListener = {
      onEvent: (event) => void (event.kind === "taskEnd" && tasks.push(event.metrics)),
    };
    vc.addListener(listener);
    onTestFinished(() => vc.removeListener(listener));
    const oneTask = await SqlSession.create(vc);
    const ranked = oneTask.sql`select max(position) last, sum(length(text)) > 250e6 as large
      from (select text, row_number() over (order by text) position
        from (select repeat(hash(id)::varchar, 50) as text from ${oneTask.read.parquet(path)}))`;
    expect(await ranked.first()).toEqual({ last: 300_000, large: true });
    const scan = tasks.find(({ rowsRead }) => rowsRead === 300_000)!;
    expect(scan["spilledBytes"]).toBeGreaterThan(statSync(path).size);
    expect(scan["bytesRead"]! / statSync(path).size).toBeCloseTo(1, 1);
  }, 180_000);

  it("that an aggregate cannot spill is OUT_OF_MEMORY", async () => {
    const query = session.sql`select length(list(repeat('x', 2000) || range)) n from range(400000)`;
    expect((await errorOf(query.collect())).code).toBe("OUT_OF_MEMORY");
  });
});

it("runs independent stages side by side", async () => {
  const [left, right] = [gate(), gate()];
  const side = ({ pass }: typeof left) =>
    session
      .range(0, 3)
      .select((c) => ({ id: pass(c.id) }))
      .repartition(2);
  const result = side(left).intersect(side(right)).count();
  await Promise.all([appears(left.started), appears(right.started)]);
  for (const { resume } of [left, right]) writeFileSync(resume, "");
  expect(await result).toBe(3);
});

import { createServer } from "node:net";
import { threadId } from "node:worker_threads";
import { expect, it } from "vitest";
import { onEveryMaster } from "../../kit/masters.ts";
import { warningsOf } from "../../kit/warnings.ts";
import { countingServer } from "./counting-server.ts";

onEveryMaster("paid calls", (context) => {
  it("logs failed rows, and fails the job after a series of them", async () => {
    const warnings = warningsOf(context());
    const run = (count: number) =>
      context()
        .range(0, count, 1, 1)
        .mapAsync(() => Promise.reject(new Error("wrong key")), { onError: () => 0 })
        .count();
    expect(await run(99)).toBe(99);
    expect(warnings).toEqual([expect.stringContaining("wrong key"), expect.stringContaining("99 rows")]);
    await expect(run(100)).rejects.toMatchObject({ code: "TOO_MANY_FAILED_CALLS" });
  });

  it("bounds the attempts of each action", async () => {
    const { call, calls } = await countingServer();
    expect(await context().range(10).mapAsync(call, { maxCalls: 10 }).count()).toBe(10);
    const job = context()
      .range(50)
      .mapAsync(call, { maxCalls: 10, retry: {}, onError: () => 0 })
      .count();
    await expect(job).rejects.toMatchObject({ code: "CALL_BUDGET_EXCEEDED" });
    expect(calls.length).toBeLessThanOrEqual(20);
  });

  it("limits the weight of calls", async () => {
    const { call, calls } = await countingServer();
    const run = (weight: number) =>
      context()
        .range(6)
        .mapAsync(call, {
          rateLimit: [
            { calls: 500, perMs: 1_000 },
            { calls: 1_000, perMs: 1_000, weight: () => weight },
          ],
        })
        .count();
    const start = performance.now();
    expect(await run(100)).toBe(6);
    for (const [index, { atMs }] of calls.entries()) expect(atMs - start).toBeGreaterThanOrEqual(100 * index);
    await expect(run(1_001)).rejects.toThrow("more than its limit");
  });

  it("returns an error with headers as a row", async () => {
    const fail = () => Promise.reject(Object.assign(new Error("no"), { headers: new Headers({ id: "7" }) }));
    expect(
      await context()
        .range(1)
        .mapAsync(fail, { onError: (error) => error })
        .first(),
    ).toMatchObject({ headers: { id: "7" } });
  });

  it("gives each slot its own result of setup", async () => {
    const { client } = await context().setup(async () => ({
      client: { owner: `${process.pid} ${threadId}`, server: createServer() },
    }));
    expect(client.owner).toBe(`${process.pid} ${threadId}`);
    expect(
      await context()
        .range(3)
        .map(() => client.owner !== `${process.pid} ${threadId}` || client.server.listening)
        .collect(),
    ).toEqual([false, false, false]);
  });
});

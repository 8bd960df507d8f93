/** A task that starts again repeats the side effects of its functions, so that never happens silently. */

import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { gzipSync } from "node:zlib";
import { describe, expect, it, onTestFinished } from "vitest";
import { type RDD, TaskContext, VolleyContext, type VolleyError, type VolleyOptions } from "volley";
import { foreachBatch, iterableSource, readStream } from "volley/streaming";
import { MASTERS } from "../../kit/masters.ts";
import { warningsOf } from "../../kit/warnings.ts";

async function start(options: VolleyOptions) {
  const directory = mkdtempSync(join(tmpdir(), "side-effects-"));
  const vc = await VolleyContext.create(options);
  onTestFinished(async () => {
    await vc.stop();
    rmSync(directory, { recursive: true });
  });
  const store = join(directory, "store");
  writeFileSync(store, "");
  const insert = (row: number) => {
    if (row === 2 && TaskContext.get()?.attemptNumber === 0) throw new Error("database is locked");
    appendFileSync(store, String(row));
  };
  return { vc, directory, insert, stored: () => readFileSync(store, "utf8"), warnings: warningsOf(vc) };
}

function errorOf(action: Promise<unknown>): Promise<VolleyError> {
  return action.then(
    () => expect.unreachable("the action succeeded"),
    (error: VolleyError) => error,
  );
}

describe.each(MASTERS)("on %s", (master) => {
  it("an error or a timeout of the user's function fails the job at once", async () => {
    const { vc, insert, stored, warnings } = await start({ master });
    const rows = vc.range(0, 4, 1, 1);
    const actions: ((rdd: RDD<number>) => Promise<unknown>)[] = [
      (rdd) => rdd.foreach(insert),
      (rdd) => rdd.map(insert).distinct().count(),
      (rdd) => rdd.foreachPartitionAsync(async (all) => [...(all as Iterable<number>)].forEach(insert)),
      (rdd) => rdd.foreachAsync(async (row) => insert(row), { concurrency: 1 }),
    ];
    for (const action of actions) expect((await errorOf(action(rows))).code).toBe("USER_FUNCTION_FAILED");
    const hangs = (row: number) => (row === 2 ? new Promise(() => {}) : insert(row));
    const timeout = await errorOf(rows.foreachAsync(async (row) => hangs(row), { concurrency: 1, timeoutMs: 500 }));
    expect(timeout.code).toBe("CALL_TIMED_OUT");
    expect(timeout.message).toContain("the option retry");
    expect(stored()).toBe("01".repeat(actions.length + 1));
    expect(warnings).toEqual([]);
  });

  it("a retry that the user has asked for causes one warning", async () => {
    const { vc, insert, stored, warnings } = await start({ master, maxTaskAttempts: 2 });
    await vc.range(0, 4, 1, 1).foreach(insert);
    expect(stored()).toBe("010123");
    expect(warnings).toEqual([expect.stringMatching(/partition 0 starts again.*database is locked/)]);
  });

  it("a task whose executor dies is retried, with the warning", async () => {
    const { vc, directory, warnings } = await start({ master });
    const marker = join(directory, "killed");
    const doubled = vc.range(0, 4, 1, 1).map((row) => {
      if (existsSync(marker)) return 2 * row;
      writeFileSync(marker, "");
      return process.kill(process.pid, "SIGKILL");
    });
    expect(await doubled.collect()).toEqual([0, 2, 4, 6]);
    expect(warnings).toContainEqual(expect.stringMatching(/partition 0 starts again.*was lost/));
  });
});

it("the tasks of a stream keep their retries", async () => {
  const { vc, insert, stored, warnings } = await start({ master: "local[2]" });
  const sink = foreachBatch<number>((batch) => batch.coalesce(1).foreach(insert));
  const query = await readStream(vc, iterableSource([2])).writeStream({ sink });
  await query.awaitTermination();
  expect(stored()).toBe("2");
  expect(warnings).toEqual([expect.stringContaining("starts again")]);
});

it("the error says that the stage ran on several threads, only if it did", async () => {
  const { vc, insert } = await start({ master: "local[2]" });
  const rows = vc.range(0, 4, 1, 2);
  const messageOf = async (action: Promise<unknown>) => (await errorOf(action)).message;
  expect(await messageOf(rows.foreach(insert))).toMatch(/several threads.* call coalesce\(1\) first\./);
  expect(await messageOf(rows.foreachAsync(async (row) => insert(row)))).toMatch(/coalesce\(1\).*concurrency: 1/);
  expect(await messageOf(rows.coalesce(1).foreach(insert))).not.toContain("threads");
});

it("it also says so if slots shared the rows of one task", async () => {
  const { vc, directory } = await start({ master: "local[2]" });
  const file = join(directory, "rows.gz");
  writeFileSync(file, gzipSync("row\n".repeat(3_000)));
  const owner = join(directory, "owner");
  const failing = vc.textFile(file).foreach(() => {
    if (!existsSync(owner)) writeFileSync(owner, String(threadId));
    if (readFileSync(owner, "utf8") !== String(threadId)) throw new Error("database is locked");
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  });
  expect((await errorOf(failing)).message).toMatch(/database is locked\n.*several threads/);
});

import { execFile } from "node:child_process";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { HashPartitioner, TaskContext, VolleyContext } from "volley";
import { appears, temporaryDirectory } from "../../kit/marker-files.js";
import { onEveryMaster } from "../../kit/masters.js";

const running = () => TaskContext.get() as TaskContext;

it("TaskContext is undefined on the driver and works in tasks however it is imported", async () => {
  expect(TaskContext.get()).toBeUndefined();
  const script = fileURLToPath(new URL("fixtures/import-forms.mjs", import.meta.url));
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [script]);
  expect(Object.values(JSON.parse(stdout))).toEqual(Array(8).fill([0, 1]));
  expect(stderr).toBe("");
});

onEveryMaster(
  "tasks",
  (context) => {
    it("listeners run in reverse order, are awaited, and can update accumulators", async () => {
      const order = context().collectionAccumulator<string>();
      await context()
        .range(0, 1, 1, 1)
        .foreach(() => {
          running()
            .addTaskCompletionListener(() => order.add("first"))
            .addTaskCompletionListener(async ({ partitionId }) => {
              await sleep(5);
              order.add(`second ${partitionId} ${running().signal.aborted}`);
            });
        });
      expect(order.value).toEqual(["second 0 false", "first"]);
    });

    it("listeners run for every failed attempt, and the task's own error is reported", async () => {
      await using vc = await VolleyContext.create({ master: "local[1]", maxTaskAttempts: 4, logLevel: "error" });
      const log = join(temporaryDirectory(), "log");
      const job = vc.range(0, 1, 1, 1).foreachPartition(() => {
        running().addTaskCompletionListener(({ attemptNumber }) => appendFileSync(log, `${attemptNumber}`));
        running().addTaskCompletionListener(() => Promise.reject(new Error("from the listener")));
        throw new Error("from the task");
      });
      await expect(job).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", cause: { message: "from the task" } });
      expect(readFileSync(log, "utf8")).toBe("0123");
    });

    it("a failing listener fails the task", async () => {
      const job = context()
        .range(0, 1, 1, 1)
        .foreach(() => void running().addTaskCompletionListener(() => Promise.reject(new Error("cannot commit"))));
      await expect(job).rejects.toMatchObject({ code: "USER_FUNCTION_FAILED", cause: { message: "cannot commit" } });
    });

    const waits: Record<string, (signal: AbortSignal) => unknown> = {
      "awaits its signal": (signal) => sleep(60_000, undefined, { signal }),
      "ignores its signal": () => new Promise(() => {}),
      "polls its signal": (signal) => {
        while (!signal.aborted);
      },
    };
    it.each(Object.entries(waits))("cancelling a task that %s aborts it and runs its listeners", async (_, wait) => {
      const directory = temporaryDirectory();
      const controller = new AbortController();
      const job = context()
        .range(0, 1, 1, 1)
        .foreachPartitionAsync(
          async (_rows, task) => {
            task.signal.addEventListener("abort", () => writeFileSync(join(directory, "aborted"), ""));
            task.addTaskCompletionListener(() => writeFileSync(join(directory, "completed"), ""));
            writeFileSync(join(directory, "started"), "");
            await wait(task.signal);
          },
          { signal: controller.signal },
        );
      await appears(join(directory, "started"));
      controller.abort();
      await expect(job).rejects.toMatchObject({ code: "CANCELLED" });
      await appears(join(directory, "completed"));
      expect(existsSync(join(directory, "aborted"))).toBe(true);
    });

    it.each(["synchronous", "asynchronous"])("mapPartitionsAsync reads %s input with either loop", async (input) => {
      const source = context().range(0, 6, 1, 2);
      const numbers = input === "synchronous" ? source : source.mapAsync(async (x) => x);
      const doubled = numbers.mapPartitionsAsync(async function* (rows, { partitionId }) {
        for await (const row of rows) yield [partitionId, row * 2];
      });
      expect(await doubled.collect()).toEqual([0, 1, 2, 3, 4, 5].map((x) => [Math.floor(x / 3), x * 2]));
      const withoutFirst = numbers.mapPartitionsAsync(async (rows) => {
        for await (const _ of rows) break;
        return [...rows];
      });
      expect(await withoutFirst.collect()).toEqual([1, 2, 4, 5]);
    });

    it("streams an endless asynchronous partition, and closes it when take stops", async () => {
      const closed = join(temporaryDirectory(), "closed");
      const rows = context()
        .range(0, 1, 1, 1)
        .mapPartitionsAsync(async function* () {
          try {
            for (let index = 0; ; index++) yield index;
          } finally {
            await sleep(1);
            writeFileSync(closed, "");
          }
        })
        .mapPartitionsAsync(async function* (rows) {
          for await (const row of rows) yield row + 1;
        });
      expect(await rows.take(3)).toEqual([1, 2, 3]);
      expect(existsSync(closed)).toBe(true);
    });

    it("keeps the partitioner only when asked to", () => {
      const pairs = context()
        .parallelize([[1, 1]])
        .partitionBy(new HashPartitioner(2));
      expect(pairs.mapPartitionsAsync(async (rows) => rows, true).partitioner).toBe(pairs.partitioner);
      expect(pairs.mapPartitionsAsync(async (rows) => rows).partitioner).toBeUndefined();
    });

    it("reports rejections and results that are not rows", async () => {
      const numbers = context().range(0, 2, 1, 1);
      await expect(numbers.foreachPartitionAsync(() => Promise.reject(new Error("no database")))).rejects.toMatchObject(
        {
          code: "USER_FUNCTION_FAILED",
          details: { operator: "foreachPartitionAsync" },
        },
      );
      await expect(numbers.mapPartitionsAsync(async () => undefined as never).count()).rejects.toMatchObject({
        code: "NOT_ITERABLE",
      });
      await expect(numbers.foreachPartitionAsync(async function* () {})).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
      });
    });
  },
  ["local[2]"],
);

/** The resources, memory and scratch directories of `TaskContext`, on a real executor. */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TaskContext } from "volley";
import { startCluster } from "../../kit/local-cluster.ts";

it("a resource is shared by the tasks and jobs of a slot, and disposed of when it is released or at stop", async () => {
  const directory = mkdtempSync(join(tmpdir(), "volley-resources-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const log = join(directory, "log");
  const vc = await startCluster({}, 1);
  const use = async () => {
    const dispose = async ({ uses }: { uses: number }) => appendFileSync(log, `${uses};`);
    return ++(await TaskContext.get()!.resource("counter", async () => ({ uses: 0 }), dispose)).uses;
  };
  const two = vc.range(0, 2, 1, 2);
  expect([...(await two.mapAsync(use).collect()), ...(await two.mapAsync(use).collect())].sort()).toEqual([1, 2, 3, 4]);
  await two.foreachAsync(() => TaskContext.get()!.releaseResource("counter"));
  expect(readFileSync(log, "utf8")).toBe("4;");

  const afterFailure = vc.range(0, 1, 1, 1).mapAsync(async () => {
    const failed = TaskContext.get()!.resource("counter", () => Promise.reject(new Error("no connection")));
    return failed.catch(use);
  });
  expect(await afterFailure.collect()).toEqual([1]);
  await vc.stop();
  expect(readFileSync(log, "utf8")).toBe("4;1;");
});

it("memory comes from the executor's budget, and memory and scratch files are released when the task ends", async () => {
  const vc = await startCluster({}, 1);
  const reservations = vc.range(0, 4, 1, 4).map(() => {
    const { memory } = TaskContext.get()!;
    const share = memory.slotShare;
    const granted = [memory.reserve(share), memory.reserve(2 * share)];
    memory.release(share);
    return [share > 2 ** 20 && share < 256 * 2 ** 20, ...granted, memory.reserve(share)];
  });
  expect(await reservations.collect()).toEqual(new Array(4).fill([true, true, false, true]));
  const excess = vc.range(0, 1).foreach(() => TaskContext.get()!.memory.release(1));
  await expect(excess).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });

  const files = await vc
    .parallelize(["task", "slot"] as const, 1)
    .map((scope) => {
      const file = join(TaskContext.get()!.scratchDirectory(scope), "file");
      writeFileSync(file, "data");
      return file;
    })
    .collect();
  expect(files.map((file) => existsSync(file))).toEqual([false, true]);
  await vc.stop();
  expect(existsSync(files[1]!)).toBe(false);
});

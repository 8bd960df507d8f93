import { Prng } from "@volley/engine/lib/math/prng.js";
import { committedName } from "@volley/engine/runtime/files/output-name.js";
import { CrashFileStore, SimulatedCrash } from "@volley/testkit/storage/crash-file-store.js";
import { describe, expect, it } from "vitest";
import { findFiles } from "../listing/list-files.js";
import type { PartFile } from "./output.js";
import { ReplaceJob } from "./replace-job.js";
import { recoverTarget } from "./staging.js";

const TARGET = "/data/out";
type Mode = "overwrite" | "append";

/** Saves two files that contain `label`, one of them in a partition directory. */
async function save(store: CrashFileStore, mode: Mode, label: number): Promise<void> {
  const owner = `${label}-a-00000000-${String(label).padStart(12, "0")}`;
  const job = new ReplaceJob({ store, isAlive: () => true, target: TARGET, owner, mode, checkCancelled() {} });
  await job.begin();
  try {
    const files: PartFile[] = [];
    for (const [index, name] of ["part-00000", "k=v/part-00001"].entries()) {
      const file = `attempt-${index}`;
      await store.createExclusive(`${job.directory}/${file}`, Buffer.from(`${label}.${index}`));
      await store.syncFile(`${job.directory}/${file}`);
      files.push({ file, name: committedName(job.directory, name), bytes: 3, crc32: 0, rows: 1 });
    }
    await job.commit(files);
  } catch (error) {
    if (!(error instanceof SimulatedCrash)) await job.abort();
    throw error;
  }
}

/** Listing also validates the directory against its manifest. */
async function contents(store: CrashFileStore): Promise<string[]> {
  const files = await findFiles([TARGET], { subdirectories: "partitions" }, store, store);
  return files.map(({ path }) => store.dump()[path]!).sort();
}

async function savedOnce(): Promise<CrashFileStore> {
  const store = new CrashFileStore();
  await save(store, "overwrite", 1);
  await store.syncDirectory("/data");
  store.operations = 0;
  return store;
}

const OLD = ["1.0", "1.1"];

describe.each<[Mode, string[]]>([
  ["overwrite", ["2.0", "2.1"]],
  ["append", [...OLD, "2.0", "2.1"]],
])("%s", (mode, expected) => {
  async function countOperations(): Promise<number> {
    const store = await savedOnce();
    await save(store, mode, 2);
    expect(await contents(store.crash("lost", Math.random))).toEqual(expected);
    return store.operations;
  }

  it("leaves the old or the new contents after a crash or power loss at any point", async () => {
    const random = new Prng(5);
    const outcomes = new Set<string>();
    for (let stopAt = 0, count = await countOperations(); stopAt < count; stopAt++) {
      const store = await savedOnce();
      store.stopAt = stopAt;
      await Promise.allSettled([save(store, mode, 2)]);
      for (const model of ["kept", "lost", "torn", "torn", "torn"] as const) {
        const rebooted = store.crash(model, () => random.nextDouble());
        await recoverTarget(TARGET, { store: rebooted, isAlive: () => false });
        outcomes.add(String(await contents(rebooted)));
        expect(await rebooted.list("/data")).toEqual(["out"]);
      }
    }
    expect(outcomes).toEqual(new Set([String(OLD), String(expected)]));
  });

  it("changes the target only if it succeeds, whichever operation fails", async () => {
    for (let operation = 0, count = await countOperations(); operation < count; operation++) {
      const store = await savedOnce();
      store.failAt = { operation, code: "EIO" };
      const [{ status }] = await Promise.allSettled([save(store, mode, 2)]);
      expect(await contents(store)).toEqual(status === "fulfilled" ? expected : OLD);
    }
  });
});

it("keeps the files of all concurrent appends", async () => {
  const store = await savedOnce();
  await Promise.all([2, 3, 4].map((label) => save(store, "append", label)));
  expect(await contents(store)).toEqual([1, 2, 3, 4].flatMap((label) => [`${label}.0`, `${label}.1`]));
});

it("appends to a complete output whose temporary directory was not removed", async () => {
  const store = await savedOnce();
  await store.mkdir(`${TARGET}/_temporary`);
  await save(store, "append", 2);
  expect(await contents(store)).toEqual([...OLD, "2.0", "2.1"]);
});

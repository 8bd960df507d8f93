import { CrashFileStore, type CrashModel, SimulatedCrash } from "@volley/testkit/storage/crash-file-store.js";
import { describe, expect, it } from "vitest";
import { OutputJob } from "./output-job.js";
import type { Owner } from "./owner.js";
import { sweepCheckpoints } from "./sweep-checkpoints.js";

const ROOT = "/data/checkpoints";
const APPLICATION = `${ROOT}/app-m1x-0a1b2c3d`;
const TARGET = `${APPLICATION}/rdd-12`;
const OWNER = "1-a-00000000-000000000001";

async function storeWithRoot(): Promise<CrashFileStore> {
  const store = new CrashFileStore();
  await store.mkdir("/data");
  await store.mkdir(ROOT);
  await store.syncDirectory("/");
  await store.syncDirectory("/data");
  store.operations = 0;
  return store;
}

/** Writes one checkpoint and crashes before operation `stopAt`. Returns false if the write completed. */
async function write(store: CrashFileStore, stopAt: number): Promise<boolean> {
  store.stopAt = stopAt;
  try {
    const job = new OutputJob({ store, isAlive: () => true, target: TARGET, owner: OWNER });
    await job.begin();
    await store.createExclusive(`${job.directory}/part-00000.task-1`, Buffer.from("rows"));
    await store.syncFile(`${job.directory}/part-00000.task-1`);
    const part = { file: "part-00000.task-1", name: "part-00000", bytes: 4, crc32: 1, rows: 1 };
    return (await job.commit([part])).leftover !== undefined;
  } catch (error) {
    if (!(error instanceof SimulatedCrash)) throw error;
    return true;
  }
}

const isDead = { isAlive: (owner: Owner) => owner.pid !== 1 };

describe("a checkpoint directory", () => {
  it.each<CrashModel>(["kept", "lost", "torn"])(
    "holds a complete checkpoint or none after a crash at any point (%s)",
    async (model) => {
      let stopped = 0;
      let whole = 0;
      for (let stopAt = 0; ; stopAt++) {
        const store = await storeWithRoot();
        if (!(await write(store, stopAt))) break;
        stopped++;
        const after = store.crash(model, () => (stopAt % 7) / 7);
        const isWhole = (await after.stat(`${TARGET}/_SUCCESS`)) !== undefined;
        await sweepCheckpoints(ROOT, { store: after, ...isDead });
        const files = Object.keys(after.dump()).filter(
          (path) => path.startsWith(`${APPLICATION}/rdd`) || path.includes("/."),
        );
        expect(files).toEqual(isWhole ? [`${TARGET}/`, `${TARGET}/_SUCCESS`, `${TARGET}/part-00000`] : []);
        if (isWhole) whole++;
      }
      expect(stopped).toBeGreaterThan(20);
      expect(whole).toBeGreaterThan(0);
    },
  );

  it("is left unchanged while its application is alive, as are foreign files", async () => {
    for (let stopAt = 0; ; stopAt++) {
      const store = await storeWithRoot();
      await store.mkdir(`${ROOT}/notes`);
      await store.mkdir(`${ROOT}/notes/rdd-1`);
      await store.createExclusive(`${ROOT}/app-1`, Buffer.from("a file"));
      store.operations = 0;
      const died = await write(store, stopAt);
      store.stopAt = Number.POSITIVE_INFINITY;
      const before = store.dump();
      // An empty directory next to _SUCCESS is about to be removed anyway.
      if (`${TARGET}/_SUCCESS` in before && !(`${TARGET}/_temporary/${OWNER}/` in before))
        delete before[`${TARGET}/_temporary/`];
      await sweepCheckpoints(ROOT, { store, isAlive: () => true });
      expect(store.dump()).toEqual(before);
      if (!died) break;
    }
  });

  it("may be missing", async () => {
    await expect(sweepCheckpoints("/nowhere", { store: new CrashFileStore(), ...isDead })).resolves.toBeUndefined();
  });
});

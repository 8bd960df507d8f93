import { Prng } from "@volley/engine/lib/math/prng.js";
import { CrashFileStore, SimulatedCrash } from "@volley/testkit/storage/crash-file-store.js";
import { describe, expect, it } from "vitest";
import { fileObjects } from "./file-objects.js";

type Objects = ReturnType<typeof fileObjects>;
type Contents = Record<string, string>;

const LOG = "/checkpoint/log";

/** The writes of a streaming checkpoint, each with the contents of the log after it. */
const STEPS: readonly { run(objects: Objects): Promise<unknown>; after: Contents }[] = [
  { run: (objects) => objects.create(`${LOG}/0`, Buffer.from("first")), after: { 0: "first" } },
  { run: (objects) => objects.create(`${LOG}/0`, Buffer.from("a rival")), after: { 0: "first" } },
  { run: (objects) => objects.write(`${LOG}/1`, Buffer.from("second")), after: { 0: "first", 1: "second" } },
  { run: (objects) => objects.write(`${LOG}/1`, Buffer.from("replaced")), after: { 0: "first", 1: "replaced" } },
  { run: (objects) => objects.rename(`${LOG}/1`, `${LOG}/2`), after: { 0: "first", 2: "replaced" } },
];

async function contentsOf(store: CrashFileStore): Promise<Contents> {
  const objects = fileObjects(store);
  const contents: Contents = {};
  for (const name of await objects.list(LOG))
    contents[name] = String(Buffer.from((await objects.read(`${LOG}/${name}`))!));
  return contents;
}

/** Returns the number of steps that completed before the crash. */
async function runUntilCrash(store: CrashFileStore): Promise<number> {
  for (const [index, step] of STEPS.entries()) {
    try {
      await step.run(fileObjects(store));
    } catch (error) {
      if ((error as Error).cause instanceof SimulatedCrash) return index;
      throw error;
    }
  }
  return STEPS.length;
}

describe("objects on a file system", () => {
  it.each(["kept", "lost", "torn"] as const)(
    "are whole and durable after any crash, with changes %s",
    async (model) => {
      const random = new Prng(1);
      for (let stopAt = 0, completed = 0; completed < STEPS.length; stopAt++) {
        const store = Object.assign(new CrashFileStore(), { stopAt });
        completed = await runUntilCrash(store);
        const allowed = [STEPS[completed - 1]?.after ?? {}, STEPS[completed]?.after];
        for (let reboot = 0; reboot < 10; reboot++)
          expect(allowed).toContainEqual(await contentsOf(store.crash(model, () => random.nextDouble())));
      }
    },
  );

  it("are created by only one of two rivals, and leave no draft", async () => {
    const store = new CrashFileStore();
    const created = await Promise.all(["a", "b"].map((text) => fileObjects(store).create("/epoch", Buffer.from(text))));
    expect(created.toSorted()).toEqual([false, true]);
    expect(store.dump()).toEqual({ "/epoch": created[0] ? "a" : "b" });
  });
});

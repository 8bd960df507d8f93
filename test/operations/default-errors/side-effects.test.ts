/** Side effects happen as in a loop: in the order of a sort, whole, once, and with their failures reported. */

import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { VolleyContext } from "volley";
import { sharedContext } from "volley/testing";
import { blockUntil, CallCounter, temporaryDirectory } from "../../kit/marker-files.ts";
import { expectRefusal } from "../../kit/warnings.ts";

const OPTIONS = { master: "local[2]", warnings: {}, logLevel: "silent" } as const;
const shared = sharedContext({ beforeAll, afterAll }, OPTIONS);
const pause = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

describe("after a sort", () => {
  const sorted = () => shared.vc.parallelize([7, 2, 5, 0, 3, 6, 1, 4]).sortBy((n) => n, { numPartitions: 4 });

  it("foreach and foreachAsync get the rows in order", async () => {
    const path = join(temporaryDirectory(), "log");
    await sorted().foreach((n) => appendFileSync(path, `${pause(n === 0 ? 100 : 0) && n}`));
    await sorted().foreachAsync(async (n) => appendFileSync(path, `${await sleep(n === 0 ? 100 : 0, n)}`));
    expect(readFileSync(path, "utf8")).toBe("01234567".repeat(2));
  });

  it("concurrency lets calls overlap, and so do the steps before the action, which run once", async () => {
    // The first row cannot end before the last has begun.
    const meet = (path: string) => (n: number) => {
      if (n === 7) writeFileSync(path, "");
      if (n === 0) blockUntil(path);
      return n;
    };
    const directory = temporaryDirectory();
    await sorted().foreach(meet(join(directory, "a")), { concurrency: Infinity });
    await sorted().foreach(meet(join(directory, "b")), { concurrency: 2 });
    await sorted().foreachAsync(meet(join(directory, "c")), { concurrency: 8 });
    const calls = new CallCounter();
    const log = join(directory, "log");
    await sorted()
      .map(meet(join(directory, "d")))
      .map((n) => calls.add() ?? n)
      .foreach((n) => appendFileSync(log, `${n}`));
    expect([readFileSync(log, "utf8"), calls.value]).toEqual(["01234567", 8]);
  });

  it("memoize needs a stated concurrency", async () => {
    const memoize = { path: join(temporaryDirectory(), "memo") };
    await expect(sorted().foreachAsync(async () => {}, { memoize })).rejects.toThrow("pass concurrency: 8");
    await sorted().foreachAsync(async () => {}, { memoize, concurrency: 8 });
  });
});

describe("a failed row", () => {
  it("lets the rows end that have begun, and starts no others", async () => {
    const path = join(temporaryDirectory(), "good");
    const job = shared.vc.parallelize(["bad", "never", "good", "never"], 2).foreach((name) => {
      if (name === "bad") {
        blockUntil(path);
        throw new Error("not a video");
      }
      appendFileSync(path, `${name} head`);
      pause(1500);
      appendFileSync(path, " tail");
    });
    await expect(job).rejects.toThrow("not a video");
    expect(readFileSync(path, "utf8")).toBe("good head tail");
  });

  it("names the rows that it cuts off after stopTimeoutMs", async () => {
    const path = join(temporaryDirectory(), "begun");
    const vc = await VolleyContext.create({ ...OPTIONS, stopTimeoutMs: 100 });
    const job = vc.parallelize(["bad", "endless"], 2).foreachAsync(async (name) => {
      if (name === "bad") {
        blockUntil(path);
        throw new Error("not a video");
      }
      writeFileSync(path, "");
      await sleep(600_000);
    });
    await expect(job).rejects.toMatchObject({ details: { cutOffRows: expect.stringContaining("endless") } });
    await vc.stop();
  });

  it.each([
    ["process.exit", () => process.exit(1)],
    ["an error in a callback", () => new Promise(() => setImmediate(() => JSON.parse("{")))],
  ])("is not repeated after %s", async (_, crash) => {
    const calls = new CallCounter();
    await expect(shared.vc.range(0, 1).foreachAsync(() => calls.add() ?? crash())).rejects.toMatchObject({
      code: "SLOT_LOST",
    });
    expect(calls.value).toBe(1);
  });
});

describe("work that a task does not await", () => {
  it("fails stop() once if it fails after its action", async () => {
    const path = join(temporaryDirectory(), "done");
    const upload = async () => {
      while (!existsSync(path)) await sleep(10);
      throw new Error("status 503");
    };
    const vc = await VolleyContext.create(OPTIONS);
    await vc.range(0, 1, 1, 1).foreach(() => void upload());
    writeFileSync(path, "");
    await expect(vc.stop()).rejects.toThrow(/did not await.*status 503/s);
    await vc.stop();
  });

  it("does not include an idle connection, an interval or a timer of vc.setup", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const vc = await VolleyContext.create(OPTIONS);
    const timer = await vc.setup(() => ({ timeout: setTimeout(() => {}, 600_000) }));
    await vc.range(0, 1).foreachAsync(async () => {
      setInterval(() => {}, 1000);
      await once(connect(port, "127.0.0.1"), "connect");
    });
    await expect(vc.stop()).resolves.toBeUndefined();
    clearTimeout(timer.timeout);
  });

  it("is cut off only by a stated stopTimeoutMs", async () => {
    const path = join(temporaryDirectory(), "late");
    const run = async (delayMs: number, stopTimeoutMs?: number) => {
      const vc = await VolleyContext.create({ ...OPTIONS, stopTimeoutMs });
      await vc.range(0, 1).foreach(() => void setTimeout(() => writeFileSync(path, ""), delayMs));
      await vc.stop();
    };
    await expectRefusal("PENDING_WORK_CUT_OFF", run(600_000, 0), "remove stopTimeoutMs");
    await run(700);
    expect(existsSync(path)).toBe(true);
  });
});

/** How soon Volley reacts to a loss, a signal or a cancellation. docs/internals/reliability.md promises these times. */

import { execSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { pidsOf, removed, startCluster } from "../../kit/local-cluster.ts";
import { appears, temporaryDirectory } from "../../kit/marker-files.ts";
import { PACKAGE_ENTRY, ScriptProcess } from "../../kit/script-process.ts";
import { cancelWhileIn, type EndlessCode, NATIVE_CODE } from "./endless-code.ts";

/** A timeout is noticed at the next periodic check, and then a process has to exit. */
const AFTER_TIMEOUT_MS = 1_500;

/** Returns the milliseconds until the driver has removed the executor that gets the signal. */
async function removalMs(vc: VolleyContext, signal: NodeJS.Signals): Promise<number> {
  const [pid] = pidsOf(vc) as [number];
  const loss = removed(vc);
  process.kill(pid, signal);
  return (await loss).after;
}

describe("an executor", () => {
  it("that is killed is detected within a second", async () => {
    expect(await removalMs(await startCluster(), "SIGKILL")).toBeLessThan(1_000);
  });

  it("that hangs is detected after executorLossTimeoutMs", async () => {
    const vc = await startCluster({ executorLossTimeoutMs: 2_000, heartbeatIntervalMs: 200 });
    expect(await removalMs(vc, "SIGSTOP")).toBeLessThan(2_000 + AFTER_TIMEOUT_MS);
  });

  it("that is decommissioned during an endless task leaves after decommissionTimeoutMs", async () => {
    const vc = await startCluster({ decommissionTimeoutMs: 2_000 });
    const directory = temporaryDirectory();
    const endless = vc.range(0, 2, 1, 2).foreach(() => {
      writeFileSync(join(directory, `${process.pid}`), "");
      for (;;);
    });
    const cancelled = expect(endless).rejects.toMatchObject({ code: "CANCELLED" });
    await appears(join(directory, `${pidsOf(vc)[0]}`));
    const tookMs = await removalMs(vc, "SIGTERM");
    await vc.stop();
    await cancelled;
    expect(tookMs).toBeGreaterThan(1_900);
    expect(tookMs).toBeLessThan(2_000 + AFTER_TIMEOUT_MS);
  });
});

describe("executors exit and delete their files within two seconds of a driver", () => {
  const CREATE = `VolleyContext.create({ master: "local-cluster[2,1,256]", progress: false })`;
  const BUSY = `const vc = await ${CREATE};
    await vc.range(0, 2, 1, 2).barrier().mapPartitions((rows) => rows).count();
    await new Promise((onTaskStart) => {
      vc.addListener({ onTaskStart });
      vc.range(0, 2, 1, 2).foreach(() => { for (;;); }).catch(() => {});
    });`;
  const signal = (name: NodeJS.Signals) => `process.kill(process.pid, "${name}");`;

  it.each([
    ["that is killed during a job", BUSY, signal("SIGKILL")],
    ["that gets SIGINT during a job", BUSY, signal("SIGINT")],
    ["that gets SIGTERM during a job", BUSY, signal("SIGTERM")],
    ["that throws during a job", BUSY, `throw new Error("mine");`],
    ["that calls process.exit during a job", BUSY, "process.exit(5);"],
    ["that stops its context during a job", BUSY, "await vc.stop();"],
    ["that is killed while they start", `void ${CREATE};`, signal("SIGKILL")],
    ["that is killed just after it has configured them", `await ${CREATE};`, signal("SIGKILL")],
  ])("%s", async (_, start, end) => {
    const directory = temporaryDirectory();
    const path = join(directory, "script.mjs");
    writeFileSync(
      path,
      `import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)}; ${start} console.log("ending"); ${end}`,
    );
    let endingAt = Number.NaN;
    const script = new ScriptProcess(path, [], directory, 60_000, () => {
      endingAt = performance.now();
    });
    await script.ended;
    expect(performance.now() - endingAt).toBeLessThan(2_000);
    expect(script.left()).toEqual([]);
  });
});

it.each<readonly [string, EndlessCode]>([
  [
    "a loop",
    (entered) => () => {
      writeFileSync(entered, "");
      for (;;);
    },
  ],
  [
    "a wait for a program",
    (entered) => () => {
      writeFileSync(entered, "");
      execSync("sleep 600");
    },
  ],
  ...NATIVE_CODE,
])("%s is cancelled immediately, and its slot is available again within six seconds", async (_, make) => {
  const { rejectedMs, recoveredMs } = await cancelWhileIn(make);
  expect(rejectedMs).toBeLessThan(1_000);
  expect(recoveredMs).toBeLessThan(6_000);
});

import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { script, textOf, useExecutors } from "@volley/testkit/executor/executor-fixture.js";
import { describe, expect, test } from "vitest";

const executors = useExecutors();
const ENDLESS = "(task, io) => { for (;;) io.checkCancelled(); }";

describe("an executor exits and cleans up", () => {
  test("when its driver's process is gone", async () => {
    const executor = await executors.start();
    await executor.run(ENDLESS, [{}, {}]);
    expect(existsSync(executor.config.localDir)).toBe(true);
    executor.child.disconnect();
    // It kills its whole process group, which includes the programs that tasks started.
    expect(await executor.exited).toEqual({ code: null, signal: "SIGKILL" });
    expect(existsSync(executor.config.applicationDir)).toBe(false);
  });

  test("on a stop request over HTTP", async () => {
    const executor = await executors.start();
    await executor.post("/v1/stop", { epoch: 7, reason: "done" });
    expect(await executor.exited).toEqual({ code: 0, signal: null });
    expect(existsSync(executor.config.applicationDir)).toBe(false);
  });

  test("on a stop request over IPC, while a task is in native code that cannot be interrupted", async () => {
    const executor = await executors.start();
    await executor.run(
      "() => { require('node:child_process').execSync('echo started; sleep 600', { stdio: 'inherit' }); }".replace(
        "require('node:child_process')",
        "process.getBuiltinModule('node:child_process')",
      ),
    );
    await executor.printed("started");
    executor.child.send({ type: "stop", reason: "enough" });
    await executor.exited;
    expect(existsSync(executor.config.applicationDir)).toBe(false);
  });

  test("when a killed task is in native code that does not end", { timeout: 30_000 }, async () => {
    const executor = await executors.start();
    const ids = await executor.run(
      "() => { process.getBuiltinModule('node:child_process').execSync('echo started; sleep 60', { stdio: 'inherit' }); }",
    );
    await executor.printed("started");
    await executor.post("/v1/kill", { epoch: 7, taskIds: ids, reason: "enough" });
    expect(await executor.exited).toEqual({ code: null, signal: "SIGKILL" });
    expect(executor.ipcMessages).toMatchObject([{ type: "failed", code: "SLOT_LOST" }]);
    expect(existsSync(executor.config.applicationDir)).toBe(false);
  });

  test("when the driver has fenced it", async () => {
    const executor = await executors.start();
    executors.driver.rejectWithStatus = 410;
    await executor.run(script("return 1"));
    expect((await executor.exited).code).toBe(1);
    expect(executor.ipcMessages).toMatchObject([{ type: "failed", code: "EXECUTOR_LOST" }]);
  });

  test("when the driver has another version, and reports the mismatch", async () => {
    executors.driver.rejectWithStatus = 409;
    executors.driver.rejectionBody = { code: "VERSION_MISMATCH", message: "install the same version on both" };
    const executor = executors.spawn();
    expect((await executor.exited).code).toBe(1);
    expect(executor.ipcMessages).toEqual([
      { type: "failed", code: "VERSION_MISMATCH", message: "install the same version on both" },
    ]);
  });

  test("but not on SIGINT, which the driver handles", async () => {
    const executor = await executors.start();
    executor.child.kill("SIGINT");
    const [ended] = await executor.ends(await executor.run(script("return 'on'")));
    expect(textOf(ended?.result)).toBe('"on"');
  });

  test("when started manually", async () => {
    const child = spawn(process.execPath, [executors.entry], { stdio: ["ignore", "ignore", "pipe"] });
    let said = "";
    child.stderr.on("data", (chunk: Buffer) => {
      said += chunk.toString();
    });
    const code = await new Promise((resolve) => child.on("exit", resolve));
    expect([code, said]).toEqual([1, expect.stringContaining("started by a master")]);
  });
});

describe("an executor whose driver does not respond", () => {
  test("resends a report until it is acknowledged, and it is processed once", async () => {
    const executor = await executors.start();
    const { driver } = executors;
    driver.dropResponses = 3;
    const [ended] = await executor.ends(await executor.run(script("return 5")));
    expect(textOf(ended?.result)).toBe("5");
    expect(driver.reports.filter(({ tasks }) => tasks.length > 0)).toHaveLength(1);
  });

  test("sends heartbeats with its running tasks", async () => {
    executors.driver.heartbeatIntervalMs = 20;
    const executor = await executors.start();
    const ids = await executor.run(ENDLESS);
    const { driver } = executors;
    await driver.until(() => driver.reports.some(({ status }) => status?.runningTaskIds.includes(ids[0]!)));
    expect(driver.reports.at(-1)?.status).toMatchObject({ memoryBytes: 64 << 20 });
  });
});

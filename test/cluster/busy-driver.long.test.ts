/** A driver on a cluster may block its event loop for longer than executors wait for an unreachable one. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, it, onTestFinished } from "vitest";
import { PACKAGE_ENTRY } from "../kit/script-process.js";
import { boot } from "./boot-process.js";

const SECRET = "s".repeat(32);
const SCRIPT = `
const { VolleyContext } = await import(${JSON.stringify(PACKAGE_ENTRY)});
const vc = await VolleyContext.create({ master: "external", driverHost: "127.0.0.1", secret: "${SECRET}" });
console.log(vc.driverAddress);
const pids = vc.parallelize([1], 1).map(() => process.pid);
const before = await pids.first();
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 45_000);
if ((await pids.first()) !== before) throw new Error("the executor was replaced");
await vc.stop();`;

it("a driver that is blocked for 45 s keeps its executor", { timeout: 180_000 }, async () => {
  const driver = spawn(process.execPath, ["--input-type=module", "-e", SCRIPT], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void driver.kill("SIGKILL"));
  const exited = once(driver, "exit");
  const [address] = await once(createInterface({ input: driver.stdout }), "line");
  const executor = boot({ driver: address });
  onTestFinished(() => void executor.child.kill("SIGINT"));
  executor.child.stdin?.write(`${SECRET}\n`);
  expect(await executor.ended).toEqual({ code: 0, stderr: "" });
  expect(await exited).toEqual([0, null]);
});

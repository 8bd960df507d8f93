/** Volley shares its process with an application: cluster workers, signal handlers and child processes. */

import { createRequire } from "node:module";
import { describe, expect, it, onTestFinished } from "vitest";
import { lingering } from "../../kit/script-process.js";
import { runScript } from "./run-script.js";

const CREATE = `const vc = await VolleyContext.create({ master: "local[2]" }); await vc.range(0, 2).count();`;
/** Prints "busy" once a job that never ends is running. */
const ENDLESS_JOB = `vc.addListener({ onTaskStart: () => console.log("busy") });
await vc.range(0, 1, 1, 1).mapAsync(() => new Promise(() => setInterval(() => {}, 1000))).count();`;

it("gives each cluster worker its own driver and web UI", async () => {
  const end = await runScript(`
import cluster from "node:cluster";
import { once } from "node:events";
if (cluster.isPrimary) {
  cluster.on("listening", () => console.log("a port is shared"));
  const workers = [cluster.fork(), cluster.fork()];
  const replies = await Promise.all(workers.map(async (worker) => (await once(worker, "message"))[0]));
  console.log(JSON.stringify(replies.map(({ sum }) => sum)), new Set(replies.flatMap(({ ports }) => ports)).size);
  for (const worker of workers) worker.disconnect();
} else {
  const vc = await VolleyContext.create({ master: "local[1]", uiPort: 0, logLevel: "silent" });
  const job = () => vc.range(0, 10 * cluster.worker.id, 1, 2).repartition(2).sum();
  process.send({ sum: await job(), ports: [vc.driver.url, vc.uiWebUrl].map((url) => new URL(url).port) });
  // A graceful shutdown closes the shared servers of a worker. Jobs must still run afterwards.
  await once(process, "disconnect");
  console.log(await job() > 0);
  await vc.stop();
}`);
  expect(end).toMatchObject({ code: 0, lines: ["[45,190] 4", "true", "true"], stderr: "", left: [] });
});

describe("signals", () => {
  const DRAIN = `async () => { console.log(await vc.range(0, 4, 1, 2).sum()); await vc.stop(); process.exit(7); }`;

  it.each([
    ["once, before create", `process.once("SIGTERM", ${DRAIN}); ${CREATE}`],
    ["on, before create", `process.on("SIGTERM", ${DRAIN}); ${CREATE}`],
    ["prependOnceListener, after create", `${CREATE} process.prependOnceListener("SIGTERM", ${DRAIN});`],
  ])("leaves the shutdown to a handler registered with %s", async (_, setup) => {
    const end = await runScript(`${setup} setInterval(() => {}, 1000); console.log("ready");`, (line, child) => {
      if (line === "ready") child.kill("SIGTERM");
    });
    expect(end).toMatchObject({ code: 7, lines: ["ready", "6"], stderr: "", left: [] });
  });

  it("ends the process on the second signal after a once handler took the first", async () => {
    const end = await runScript(
      `process.once("SIGINT", () => console.log("draining")); ${CREATE} ${ENDLESS_JOB}`,
      (_, child) => child.kill("SIGINT"),
    );
    expect(end).toMatchObject({ signal: "SIGINT", lines: ["busy", "draining"], stderr: "", left: [] });
  });

  const SIGNAL_EXIT = `import { onExit } from ${JSON.stringify(createRequire(import.meta.url).resolve("signal-exit"))};`;
  const HOOK = `onExit((_, signal) => console.log("hook " + signal));`;

  it.each([
    ["before", `${HOOK} ${CREATE}`],
    ["after", `${CREATE} ${HOOK}`],
  ])("ends the process on Ctrl-C when signal-exit was loaded %s create", async (_, setup) => {
    const end = await runScript(`${SIGNAL_EXIT} ${setup} ${ENDLESS_JOB}`, (line, child) => {
      if (line === "busy") child.kill("SIGINT");
    });
    expect(end).toMatchObject({ signal: "SIGINT", lines: ["busy", "hook SIGINT"], stderr: "", left: [] });
  });

  it("leaves no listener behind after stop()", async () => {
    const end = await runScript(`
const counts = () => ["SIGINT", "SIGTERM", "SIGHUP", "newListener", "removeListener"].map((name) => process.listenerCount(name)).join();
const before = counts();
${CREATE}
const handler = () => {};
process.on("SIGINT", handler);
await vc.stop();
process.off("SIGINT", handler);
console.log(counts() === before);`);
    expect(end).toMatchObject({ code: 0, lines: ["true"] });
  });
});

describe("with a monitor that pauses at every exception, as Sentry does", () => {
  const MONITOR = `import inspector from "node:inspector";
import { Worker } from "node:worker_threads";
inspector.open(0, "127.0.0.1");
const pauses = new Int32Array(new SharedArrayBuffer(4));
const monitor = new Worker(\`
  const { parentPort, workerData } = require("node:worker_threads");
  const session = new (require("node:inspector").Session)();
  session.connectToMainThread();
  session.on("Debugger.paused", () => { Atomics.add(workerData, 0, 1); session.post("Debugger.resume"); });
  session.post("Debugger.enable");
  session.post("Debugger.setPauseOnExceptions", { state: "all" }, () => parentPort.postMessage("ready"));
  setInterval(() => {}, 1000);\`, { eval: true, execArgv: [], workerData: pauses });
await new Promise((resolve) => monitor.once("message", resolve));
const vc = await VolleyContext.create({ master: "local", debug: false });`;

  it("a capture does not pause, and the monitor still sees later exceptions", async () => {
    const { lines } = await runScript(`${MONITOR}
const pausesOf = (run) => { const before = pauses[0]; run(); return pauses[0] - before; };
const owner = { step: 2, add() { return (n) => n + this.step; } };
const module = await import("node:path");
const rows = vc.range(0, 3).map(owner.add()).map((n) => module.join("a", String(n)));
let action;
console.log(pausesOf(() => { action = rows.collect(); }), (await action).join());
console.log(pausesOf(() => { try { throw new Error("seen"); } catch {} }));
await vc.stop();
await monitor.terminate();`);
    expect(lines).toEqual(["0 a/2,a/3,a/4", "1"]);
  });

  it("SIGTERM ends the process", async () => {
    const end = await runScript(`${MONITOR} console.log("ready");`, (_, child) => child.kill("SIGTERM"));
    expect(end).toMatchObject({ signal: "SIGTERM", left: [] });
  });
});

describe("when the driver is killed, it takes down", () => {
  /** Starts a grandchild that ignores polite signals and reports both process ids to the driver. */
  const PROGRAM = `const program = ["-c", 'trap "" TERM HUP; exec >/dev/null 2>&1; sleep 100 & echo "$$ $!" > "$0.tmp"; mv "$0.tmp" "$0"; wait', file];`;

  it.each([
    ["a program started by pipe", `rdd.pipe(["sh", ...program])`],
    ["a program that a function spawned", `rdd.map(() => { spawn("sh", program, { stdio: "ignore" }); })`],
    ["a program that a function waits for", `rdd.map(() => { spawnSync("sh", program, { stdio: "ignore" }); })`],
  ])("%s", async (_, job) => {
    const end = await runScript(`
import { spawn, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
const file = process.argv[1] + ".pids";
${PROGRAM} ${CREATE}
const rdd = vc.range(0, 1, 1, 1);
void ${job}.count();
setInterval(() => {
  if (existsSync(file)) process.stdout.write(readFileSync(file), () => process.kill(process.pid, "SIGKILL"));
}, 10);`);
    const pids = String(end.lines[0]).split(" ").map(Number);
    expect(pids).toEqual([expect.any(Number), expect.any(Number)]);
    const survivors = await lingering(pids);
    onTestFinished(() => {
      for (const pid of survivors) process.kill(pid, "SIGKILL");
    });
    expect({ survivors, signal: end.signal, left: end.left }).toEqual({ survivors: [], signal: "SIGKILL", left: [] });
  });
});

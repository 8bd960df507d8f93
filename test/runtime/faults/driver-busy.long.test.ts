/**
 * The driver shares its event loop with the user's script. However the script blocks it, no executor is lost and none
 * disconnects from the driver.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, it } from "vitest";
import { busyDriverScript } from "../../kit/busy-driver.js";
import { isRunning, PACKAGE_ENTRY, ScriptProcess } from "../../kit/script-process.js";

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "driver-busy-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

async function run(name: string, script: string, onLine: (line: string, script: ScriptProcess) => void = () => {}) {
  const own = join(directory, name);
  mkdirSync(own);
  const path = join(own, "script.mjs");
  writeFileSync(path, script);
  const started: ScriptProcess = new ScriptProcess(path, [], own, 100_000, (line) => onLine(line, started));
  const end = await started.ended;
  return { ...end, left: started.left() };
}

/** Much shorter than the driver is blocked, but long enough for executors on a heavily loaded machine. */
const LOSS_OPTIONS = ", executorLossTimeoutMs: 3000, heartbeatIntervalMs: 200";

// Each test has its own processes and mostly waits, so all run concurrently.
it.concurrent("a script that blocks for 20 s, in a job and between jobs, loses no executor", async ({ expect }) => {
  const ended = await run(
    "blocks",
    busyDriverScript(
      "",
      "const job = vc.range(0, 8, 1, 8).map(slowly).sum(); setImmediate(() => block(20_000)); if ((await job) !== 28) throw new Error('wrong'); block(1_000);",
    ),
  );
  expect(ended).toMatchObject({ code: 0, lines: ["lost 0"], stderr: "", left: [], hung: false });
}, 110_000);

it.concurrent("a script that blocks for many times the loss timeout loses no executor", async ({ expect }) => {
  const between =
    "const job = vc.range(0, 8, 1, 8).map(slowly).sum(); for (let i = 0; i < 2; i++) { await new Promise((r) => setTimeout(r, 20)); block(9_000); } if ((await job) !== 28) throw new Error('wrong');";
  expect(await run("often", busyDriverScript(LOSS_OPTIONS, between))).toMatchObject({
    code: 0,
    lines: ["lost 0"],
    left: [],
    hung: false,
  });
}, 110_000);

it.concurrent("a script that is suspended, as by a debugger or Ctrl-Z, resumes where it stopped", async ({
  expect,
}) => {
  const between =
    "const job = vc.range(0, 16, 1, 16).map(slowly).sum(); console.log('busy'); if ((await job) !== 120) throw new Error('wrong');";
  const ended = await run("stopped", busyDriverScript(LOSS_OPTIONS, between), (line, { child }) => {
    if (line !== "busy") return;
    child.kill("SIGSTOP");
    setTimeout(() => child.kill("SIGCONT"), 12_000);
  });
  expect(ended).toMatchObject({ code: 0, lines: ["busy", "lost 0"], left: [], hung: false });
}, 110_000);

it.concurrent("contexts that fail to start leave nothing behind", async ({ expect }) => {
  const bad = [
    '{ master: "local[0]" }',
    '{ master: "nonsense" }',
    "{ uiPort: 65535 }",
    '{ localDir: "/nowhere/at/all" }',
    "{ localDir: process.argv[1] }",
    '{ localDir: "/proc" }',
    '{ driverHost: "0.0.0.0" }',
    "{ driverPort: taken }",
    "{ noSuchOption: 1 }",
  ];
  const script = `
import { createServer } from "node:net";
import { VolleyContext, VolleyError } from ${JSON.stringify(PACKAGE_ENTRY)};
const server = createServer(); await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve)); const taken = server.address().port;
// The highest port, so there is no next port to try. It is fine if another process already has it.
const last = createServer().on("error", () => {}); await new Promise((resolve) => last.once("error", resolve).listen(65535, "127.0.0.1", resolve));
for (const options of [${bad.join(", ")}]) {
  try { await (await VolleyContext.create(options)).stop(); console.log("started"); }
  catch (error) { console.log(VolleyError.is(error) ? error.code : "no VolleyError: " + error); }
}
server.close(); last.close();`;
  const ended = await run("fails", script);
  expect(ended).toMatchObject({ code: 0, stderr: "", left: [], hung: false });
  expect(ended.lines).toEqual([
    "INVALID_OPTION",
    "INVALID_OPTION",
    "LISTEN_FAILED",
    "INVALID_OPTION",
    "INVALID_OPTION",
    "INVALID_OPTION",
    "INVALID_OPTION",
    "LISTEN_FAILED",
    "INVALID_OPTION",
  ]);
}, 60_000);

it.concurrent("two concurrent contexts have their own executors and stop independently", async ({ expect }) => {
  const script = `
import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
const [a, b] = await Promise.all([1, 2].map(() => VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false })));
const sums = await Promise.all([a.range(0, 10, 1, 2).sum(), b.range(0, 20, 1, 2).sum()]);
const pids = [a, b].map((vc) => vc.driver.executors()[0].pid);
await a.stop();
console.log(JSON.stringify([sums, pids[0] !== pids[1], await b.range(0, 30, 1, 2).sum()]));
console.log("pids " + pids.join(" "));
await Promise.all([b.stop(), b.stop(), a.stop()]);`;
  const ended = await run("two", script);
  expect(ended).toMatchObject({ code: 0, stderr: "", left: [], hung: false });
  expect(ended.lines[0]).toBe("[[45,190],true,435]");
  expect(ended.lines[1]!.split(" ").slice(1).map(Number).filter(isRunning)).toEqual([]);
}, 60_000);

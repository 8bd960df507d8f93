import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "guard-"));
  await build({
    entryPoints: [fileURLToPath(new URL("./process-guard.ts", import.meta.url))],
    outfile: join(directory, "guard.mjs"),
    format: "esm",
    platform: "node",
    bundle: true,
    conditions: ["volley-source"],
  });
});
afterAll(() => rmSync(directory, { recursive: true }));

/** A script with one guarded context that logs its method calls to stdout. */
const HEAD = `
import { guardProcess } from "./guard.mjs";
import { writeSync } from "node:fs";
const say = (text) => writeSync(1, text + "\\n");
const context = { appName: "my app", stop: async (reason) => { say("stop: " + reason); await stopping; unguard(); }, killNow: () => say("kill") };
let stopping = Promise.resolve();
const unguard = guardProcess(context);
`;

interface ProcessResult {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly out: readonly string[];
  readonly err: string;
}

/** Runs a script and calls `onLine` for each line of its output. */
function run(body: string, onLine: (line: string, child: ChildProcess) => void = () => {}): Promise<ProcessResult> {
  const path = join(directory, `script-${Math.random().toString(36).slice(2)}.mjs`);
  writeFileSync(path, HEAD + body);
  const child = spawn(process.execPath, [path], { stdio: ["ignore", "pipe", "pipe"] });
  const out: string[] = [];
  let err = "";
  child.stdout.on("data", (chunk: Buffer) => {
    for (const line of chunk.toString().trimEnd().split("\n")) {
      out.push(line);
      onLine(line, child);
    }
  });
  child.stderr.on("data", (chunk: Buffer) => {
    err += chunk.toString();
  });
  return new Promise((resolve) => {
    child.on("close", (code, signal) => resolve({ code, signal, out, err }));
  });
}

const WAIT = `setInterval(() => {}, 1000); say("ready");`;

describe("the process guard", () => {
  it("stops a context that the script did not stop, and prints a one-line warning", async () => {
    const { code, out, err } = await run("");
    expect([code, out]).toEqual([0, ["stop: the script ended"]]);
    expect(err).toMatch(/^volley: the script ended while the context "my app" was running.*await vc\.stop\(\).*\n$/);
  });

  it("prints nothing if stop() was called", async () => {
    const { code, out, err } = await run(
      `await context.stop("done"); say(["SIGINT", "SIGTERM", "SIGHUP", "beforeExit"].map((name) => process.listenerCount(name)).join());`,
    );
    expect([code, out, err]).toEqual([0, ["stop: done", "0,0,0,0"], ""]);
  });

  it("kills the context on process.exit", async () => {
    expect(await run("process.exit(3);")).toMatchObject({ code: 3, out: ["kill"], err: "" });
  });

  it("kills the context on an uncaught error, keeping Node's report and exit code", async () => {
    const { code, out, err } = await run(`setTimeout(() => { throw new Error("mine"); }, 1);`);
    expect([code, out]).toEqual([1, ["kill"]]);
    expect(err).toContain("Error: mine");
  });

  it.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)("stops on %s and exits with that signal", async (signal) => {
    const ended = await run(WAIT, (line, child) => {
      if (line === "ready") child.kill(signal);
    });
    expect(ended).toMatchObject({
      code: null,
      signal,
      out: ["ready", `stop: the process received ${signal}`],
      err: "",
    });
  });

  it("does not wait after a second Ctrl-C", async () => {
    const ended = await run(`stopping = new Promise(() => {}); ${WAIT}`, (line, child) => {
      if (line === "ready" || line.startsWith("stop")) child.kill("SIGINT");
    });
    expect(ended).toMatchObject({ signal: "SIGINT", out: ["ready", "stop: the process received SIGINT", "kill"] });
  });

  it("exits with the signal even if the script does not catch the cancellation of its action", async () => {
    const uncaught = `const cancelled = Object.assign(new Error("cancelled"), { code: "CANCELLED", [Symbol.for("volley.error")]: true });
      let reject; context.stop = async () => { reject(cancelled); await new Promise((resolve) => setTimeout(resolve, 50)); unguard(); }; ${WAIT}
      await new Promise((_, no) => { reject = no; });`;
    const ended = await run(uncaught, (line, child) => {
      if (line === "ready") child.kill("SIGINT");
    });
    expect(ended).toMatchObject({ code: null, signal: "SIGINT", err: "" });
  });

  it("reports an unrelated error that is thrown while stopping", async () => {
    const ended = await run(
      `context.stop = async () => { setTimeout(() => { throw new Error("mine"); }, 1); await new Promise(() => {}); }; ${WAIT}`,
      (line, child) => {
        if (line === "ready") child.kill("SIGINT");
      },
    );
    expect(ended).toMatchObject({ code: 1, err: expect.stringContaining("Error: mine") });
  });

  it("leaves a signal to the script's own handler", async () => {
    const ended = await run(`process.on("SIGINT", () => { say("own"); process.exit(42); }); ${WAIT}`, (line, child) => {
      if (line === "ready") child.kill("SIGINT");
    });
    expect(ended).toMatchObject({ code: 42, out: ["ready", "own", "kill"] });
  });
});

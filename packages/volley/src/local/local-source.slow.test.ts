import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { INHERITED_FLAGS, inheritedFlags } from "@volley/engine/lib/arguments/inherited-flags.js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ProcessListener } from "./executor-process.js";
import { LocalSource } from "./local-source.js";
import { executorEnvironment, executorNodeFlags } from "./node-flags.js";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "local-source-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Writes a stand-in executor program and returns its path. */
function program(body: string): string {
  const path = join(directory, "program.mjs");
  writeFileSync(path, body);
  return path;
}

const startRequest = (executorId: string) => ({
  executorId,
  incarnation: `i-${executorId}`,
  driverUrl: "http://127.0.0.1:1",
  applicationId: "app",
  secret: "s".repeat(32),
});

/** Returns a watcher that records an executor's failures, and a promise for its exit. */
function watched(): { watch: ProcessListener; exited: Promise<string>; failures: string[] } {
  const failures: string[] = [];
  let exit!: (detail: string) => void;
  const exited = new Promise<string>((resolve) => {
    exit = resolve;
  });
  return {
    watch: { exited: ({ detail }) => exit(detail), failed: (code, message) => failures.push(`${code}: ${message}`) },
    exited,
    failures,
  };
}

/** Whether the process is dead, or a zombie that its parent has not reaped yet. */
function isGone(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform === "linux" && /^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, "latin1"));
  } catch {
    return true;
  }
}

describe("executor processes", () => {
  it("receive their configuration over IPC, with directories below the application's", async () => {
    const out = join(directory, "config.json");
    const entry = program(
      `import { writeFileSync } from "node:fs"; let first; process.on("message", (m) => { first ??= m; if (m.type !== "config") return; writeFileSync(${JSON.stringify(out)}, JSON.stringify({ first, m, argv: process.argv, env: process.env })); process.exit(0); });`,
    );
    const source = new LocalSource(
      { entry, slots: 3, memoryMiB: 64, decommissionMs: 0, host: "127.0.0.1", parentDir: directory },
      1,
    );
    const { watch, exited } = watched();
    source.start(startRequest("0"), watch);
    expect(await exited).toBe("exit code 0");
    const { first, m, argv, env } = JSON.parse(readFileSync(out, "utf8")) as {
      first: { type: string; config: Record<string, unknown> };
      m: { config: Record<string, unknown> };
      argv: string[];
      env: object;
    };
    expect(m.config).toMatchObject({
      executorId: "0",
      slots: 3,
      memoryBytes: 64 << 20,
      localDir: join(source.directory, "executor-0"),
      applicationDir: source.directory,
    });
    expect(first).toMatchObject({ type: "prepare", config: { executorId: "0", slots: 3 } });
    expect(m.config).toMatchObject(first.config);
    expect(JSON.stringify([first, argv, env])).not.toContain("s".repeat(32));
    await source.stopAll("test");
    expect(existsSync(source.directory)).toBe(false);
  });

  it("that cannot start are reported with their own error message", async () => {
    const entry = program(
      `process.once("message", () => process.send({ type: "failed", code: "VERSION_MISMATCH", message: "too old" }, () => process.exit(7)));`,
    );
    const source = new LocalSource(
      { entry, slots: 1, memoryMiB: 64, decommissionMs: 0, host: "127.0.0.1", parentDir: directory },
      0,
    );
    const { watch, exited, failures } = watched();
    source.start(startRequest("0"), watch);
    expect([await exited, failures]).toEqual(["exit code 7", ["VERSION_MISMATCH: too old"]]);
    await source.stopAll("test");
  });

  it("that died before they were configured are reported too", async () => {
    const source = new LocalSource(
      {
        entry: join(directory, "missing.mjs"),
        slots: 1,
        memoryMiB: 64,
        decommissionMs: 0,
        host: "127.0.0.1",
        parentDir: directory,
      },
      1,
    );
    const { pid } = { pid: source.pids()[0]! };
    const first = watched();
    process.kill(pid, "SIGKILL");
    source.start(startRequest("0"), first.watch);
    expect(await first.exited).toBe("signal SIGKILL");
    await source.stopAll("test");
  });

  it("are not left behind if the parent directory does not exist", () => {
    const options = {
      entry: program("setInterval(() => {}, 1000);"),
      slots: 1,
      memoryMiB: 64,
      decommissionMs: 0,
      host: "127.0.0.1",
      parentDir: join(directory, "missing"),
    };
    expect(() => new LocalSource(options, 1)).toThrow(expect.objectContaining({ code: "INVALID_OPTION" }));
  });

  it("and their children end within two seconds even if they ignore stop requests and signals", async () => {
    const pidFile = join(directory, "grandchild");
    const entry = program(`
      import { spawn } from "node:child_process"; import { writeFileSync } from "node:fs";
      for (const signal of ["SIGTERM", "SIGINT", "SIGHUP"]) process.on(signal, () => {});
      process.on("message", (m) => { if (m.type === "config") { writeFileSync(${JSON.stringify(pidFile)}, String(spawn("sleep", ["600"]).pid)); process.send({ type: "failed", code: "INTERNAL", message: "ready" }); } });
      setInterval(() => {}, 1000);`);
    const source = new LocalSource(
      { entry, slots: 1, memoryMiB: 64, decommissionMs: 0, host: "127.0.0.1", parentDir: directory },
      1,
    );
    const [pid] = source.pids() as [number];
    await new Promise<void>((resolve) =>
      source.start(startRequest("0"), { exited: () => {}, failed: () => resolve() }),
    );
    const grandchild = Number(readFileSync(pidFile, "utf8"));
    expect([isGone(pid), isGone(grandchild)]).toEqual([false, false]);
    mkdirSync(join(source.directory, "executor-0"));
    await source.stopAll("test");
    expect([isGone(pid), isGone(grandchild), existsSync(source.directory)]).toEqual([true, true, false]);
  });

  it("are killed at once when they hang", async () => {
    const entry = program(`setInterval(() => {}, 1000);`);
    const source = new LocalSource(
      { entry, slots: 1, memoryMiB: 64, decommissionMs: 0, host: "127.0.0.1", parentDir: directory },
      1,
    );
    const { watch, exited } = watched();
    source.start(startRequest("0"), watch);
    source.end("0");
    expect(await exited).toBe("signal SIGKILL");
    await source.stopAll("test");
  });
});

describe("an executor's Node options", () => {
  it("give threads only flags that Node accepts for them", async () => {
    const flags = ["--use-env-proxy", "-C", "staging", "--tls-min-v1.3", "--tls-cipher-list", "x", "--force-fips"];
    expect(inheritedFlags(flags, "thread")).toEqual(["--use-env-proxy", "--conditions=staging", "--tls-min-v1.3"]);
    expect(inheritedFlags(flags, "process").slice(3)).toEqual(["--tls-cipher-list=x", "--force-fips"]);
    // The others need a file, or write one.
    for (const flag of INHERITED_FLAGS.thread.filter((name) => !/cpu-prof|package-map/.test(name))) {
      const given = flag.replace(/=$/, flag.includes("dns") ? "=ipv4first" : "=300");
      await new Worker("", { eval: true, execArgv: inheritedFlags([given], "thread") }).terminate();
    }
  });

  it("inherit the package resolution flags, but no loaders", () => {
    expect(
      executorNodeFlags([
        "--import",
        "tsx",
        "--conditions=custom",
        "--conditions",
        "other",
        "--inspect=0",
        "--preserve-symlinks",
        "-r",
        "x",
      ]),
    ).toEqual(["--conditions=custom", "--conditions=other", "--preserve-symlinks"]);
    const env = {
      PATH: "/bin",
      NODE_OPTIONS: "--require x --max-old-space-size=99 --use-openssl-ca",
      NODE_V8_COVERAGE: "c",
    };
    const own = { PATH: "/bin", NODE_OPTIONS: "--use-openssl-ca", NODE_V8_COVERAGE: undefined };
    expect(executorEnvironment(env)).toStrictEqual(own);
    expect(executorEnvironment({ NODE_OPTIONS: "--import tsx" })).toEqual({});
    expect(executorEnvironment({ NODE_OPTIONS: '--require "/my app/.pnp.cjs"' })).toEqual({
      NODE_OPTIONS: '"--require=/my app/.pnp.cjs"',
    });
    expect(
      executorEnvironment({ NODE_OPTIONS: "--require /a/.pnp.cjs --experimental-loader file:///a/.pnp.loader.mjs" }),
    ).toEqual({
      NODE_OPTIONS: "--require=/a/.pnp.cjs",
    });
  });
});

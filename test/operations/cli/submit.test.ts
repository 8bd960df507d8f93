import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { freePort } from "../../kit/free-port.ts";
import { runVolley, startVolley } from "../../kit/volley-command.ts";

/** Without a terminal, the log level is `info`. */
const ONLY_INFO = expect.stringMatching(/^(\S+Z info .*\n)+$/);
const root = mkdtempSync(join(tmpdir(), "submit-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Creates a project that has the given packages of this repository. */
function project(name: string, packages: string[], files: Record<string, string>): string {
  const directory = join(root, name);
  mkdirSync(join(directory, "node_modules"), { recursive: true });
  for (const dependency of packages) {
    const installed = fileURLToPath(new URL(`../../../node_modules/${dependency}`, import.meta.url));
    symlinkSync(installed, join(directory, "node_modules", dependency));
  }
  const all = { "package.json": '{ "type": "module" }', ...files };
  for (const [file, text] of Object.entries(all)) writeFileSync(join(directory, file), text);
  return directory;
}

const TYPESCRIPT = {
  "scale.ts": "export enum Factor { Triple = 3 }\nexport const scale = (n: number): number => n * Factor.Triple;",
  "main.ts": `import { type RDD, VolleyContext } from "volley";
    import { scale } from "./scale.js";
    const vc = await VolleyContext.create();
    const numbers: RDD<number> = vc.range(0, 10).map((n) => scale(n));
    console.log(vc.master, await numbers.sum());
    await vc.stop();`,
};

describe("volley submit", () => {
  it("passes on the options, the script's arguments, its output and its exit status", async () => {
    const script = `const { VOLLEY_MASTER, VOLLEY_EXECUTORS, VOLLEY_EXECUTOR_CORES } = process.env;
      console.log(VOLLEY_MASTER, VOLLEY_EXECUTORS, VOLLEY_EXECUTOR_CORES, ...process.argv.slice(2));
      console.error("a warning");
      process.exitCode = 7;`;
    const cwd = project("plain", [], { "main.js": script });
    const args = [
      "submit",
      "--master",
      "k8s",
      "--executors",
      "3",
      "--executor-cores",
      "4",
      "main.js",
      "--master",
      "-h",
    ];
    expect(await runVolley(args, { cwd })).toEqual({
      status: 7,
      stdout: "k8s 3 4 --master -h\n",
      stderr: "a warning\n",
    });
  });

  it("passes on SIGTERM", async () => {
    const script = `process.on("SIGTERM", () => process.exit(5)); setInterval(() => {}, 1000); console.log("waiting");`;
    const command = startVolley(["submit", "--master", "local", "main.js"], {
      cwd: project("signal", [], { "main.js": script }),
    });
    await command.printed(/waiting/);
    command.child.kill("SIGTERM");
    expect((await command.ended).status).toBe(5);
  });

  it("runs TypeScript with the project's tsx", async () => {
    const cwd = project("tsx", ["volley", "tsx"], TYPESCRIPT);
    const result = await runVolley(["submit", "--master", "local", "main.ts"], { cwd });
    expect(result).toEqual({ status: 0, stdout: "local 135\n", stderr: ONLY_INFO });
  });

  it("runs TypeScript without tsx, on an executor that was started before its driver", async () => {
    const cwd = project("bare", ["volley"], TYPESCRIPT);
    writeFileSync(join(cwd, "secret"), "a secret of more than thirty-two characters", { mode: 0o600 });
    const port = String(await freePort());
    const env = { ...process.env, VOLLEY_DRIVER_HOST: "127.0.0.1", VOLLEY_DRIVER_PORT: port };
    const results = await Promise.all([
      runVolley(["executor", "--driver", `127.0.0.1:${port}`, "--secret-file", "secret", "--memory", "256"], { cwd }),
      runVolley(["submit", "--master", "external", "--secret-file", "secret", "main.ts"], { cwd, env }),
    ]);
    expect(results).toEqual([
      { status: 0, stdout: "", stderr: "" },
      { status: 0, stdout: "external 135\n", stderr: ONLY_INFO },
    ]);
  });

  it.each([
    [["--master", "local", "missing.js"], 1, /FILE_NOT_FOUND/],
    [["--master", "mesos://a:1", "main.js"], 1, /INVALID_OPTION/],
    [["--master", "local", "--executors", "0", "main.js"], 2, /positive integer/],
  ])("rejects %j", async (args, status, message) => {
    expect(await runVolley(["submit", ...args])).toMatchObject({ status, stderr: expect.stringMatching(message) });
  });
});

it("volley executor gives up on a driver that does not appear", async () => {
  const secretFile = join(root, "secret");
  writeFileSync(secretFile, "a secret of more than thirty-two characters", { mode: 0o600 });
  const args = ["executor", "--driver", `127.0.0.1:${await freePort()}`, "--secret-file", secretFile, "--wait", "1"];
  expect(await runVolley(args)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^volley: DRIVER_UNREACHABLE/),
  });
});

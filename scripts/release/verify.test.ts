import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

/** Creates a repository whose suites are these shell commands. Its record is in the parent directory. */
function repositoryWith(commands: Record<string, string | object>) {
  const parent = mkdtempSync(join(tmpdir(), "volley-verify-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const cwd = join(parent, "repository");
  const suites = Object.entries(commands).map(([name, command]) =>
    typeof command === "string" ? { name, command } : { name, ...command },
  );
  for (const file of ["verify.mjs", "fresh-clone.mjs"])
    cpSync(new URL(file, import.meta.url), join(cwd, "release", file));
  writeFileSync(join(cwd, "workspace.mjs"), "export const ROOT = process.cwd();");
  writeFileSync(
    join(cwd, "release/suites.mjs"),
    `export const SUITES = ${JSON.stringify(suites)}; export const SIZE_VARIABLES = ["SOME_SEEDS"];`,
  );
  const env = { PATH: process.env["PATH"] };
  const git = (...args: string[]) => execFileSync("git", args, { cwd, env, encoding: "utf8", stdio: "pipe" }).trim();
  function commit(file: string) {
    appendFileSync(join(cwd, file), "A change");
    git("add", ".");
    git("-c", "user.name=Test", "-c", "user.email=test@example.invalid", "commit", "-m", "A change");
  }
  git("init");
  commit("code.ts");
  function verify(args: string[] = [], variables = {}) {
    const command = ["release/verify.mjs", "--record=../record.json", ...args];
    const result = spawnSync(process.execPath, command, { cwd, env: { ...env, ...variables }, encoding: "utf8" });
    return { ...result, started: result.stdout.match(/(?<=^== )\w+/gm) ?? [] };
  }
  return { git, commit, verify, record: () => JSON.parse(readFileSync(join(parent, "record.json"), "utf8")) };
}

const onlyOnce = (command: string) => `[ -e ../tried ] || { touch ../tried; ${command}; }`;

it("continues with the suite in which it was killed", () => {
  const { git, verify, record } = repositoryWith({ a: "true", b: onlyOnce("kill -KILL $PPID"), c: "true" });
  expect(verify().signal).toBe("SIGKILL");
  expect(verify()).toMatchObject({ status: 0, started: ["b", "c"] });
  const passed = { commit: git("rev-parse", "HEAD"), node: process.version, outcome: "passed" };
  expect(record()).toMatchObject(["a", "b", "c"].map((suite) => ({ suite, ...passed })));
});

it("continues after a failure, and still reports it when the suite has passed", () => {
  const { verify } = repositoryWith({ a: onlyOnce("false"), b: "true" });
  expect(verify()).toMatchObject({ status: 1, started: ["a", "b"] });
  expect(verify()).toMatchObject({ status: 0, started: ["a"], stdout: expect.stringContaining("earlier failures: 1") });
});

it("does not count the results of another commit", () => {
  const { commit, verify } = repositoryWith({ a: "true" });
  expect(verify().status).toBe(0);
  commit("code.ts");
  expect(verify(["--status"])).toMatchObject({ status: 1, started: [] });
});

it("checks only the documents after a commit that changes nothing else", () => {
  const { commit, verify } = repositoryWith({ a: "true", documents: { command: "true", checksDocuments: true } });
  expect(verify()).toMatchObject({ status: 0, started: ["a"] });
  for (const page of ["README.md", "release/guide.md"]) {
    commit(page);
    expect(verify(["--status"]).status).toBe(1);
    expect(verify()).toMatchObject({ status: 0, started: ["documents"] });
  }
  commit("code.ts");
  expect(verify()).toMatchObject({ status: 0, started: ["a"] });
});

it("records the seeds that ran", () => {
  const { verify, record } = repositoryWith({ a: { command: "true", seeds: "1-20" } });
  expect(verify().stdout).toMatch(/^passed +a .* s, seeds 1-20$/m);
  expect(record()).toMatchObject([{ seeds: "1-20" }]);
});

it("records no result if a file changes during the run, or if a variable replaces the seeds", () => {
  const { verify } = repositoryWith({ a: "echo >> workspace.mjs" });
  expect(verify([], { SOME_SEEDS: "1" }).stderr).toContain("SOME_SEEDS is set");
  expect(verify().stderr).toContain("The files are not those of the commit");
  expect(verify(["--status"]).stdout).toMatch(/^open +a$/m);
});

it("lists a suite that cannot run with the reason", () => {
  const { verify } = repositoryWith({ a: "false" });
  expect(verify(["--not-run=a=needs root"]).stdout).toMatch(/^not run +a +needs root$/m);
});

import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ROOT } from "../workspace.mjs";
import { SUITES } from "./suites.mjs";

/** Creates a repository whose suites are these shell commands. Its record is in the parent directory. */
function repositoryWith(commands: Record<string, string | object>) {
  const parent = mkdtempSync(join(tmpdir(), "volley-verify-"));
  onTestFinished(() => rmSync(parent, { recursive: true }));
  const cwd = join(parent, "repository");
  const suites = Object.entries(commands).map(([name, command]) =>
    typeof command === "string" ? { name, command } : { name, ...command },
  );
  for (const file of ["verify.mjs", "changes.mjs", "fresh-clone.mjs"])
    cpSync(new URL(file, import.meta.url), join(cwd, "release", file));
  writeFileSync(join(cwd, "workspace.mjs"), "export const ROOT = process.cwd();");
  writeFileSync(
    join(cwd, "release/suites.mjs"),
    `export const SUITES = ${JSON.stringify(suites)}; export const SIZE_VARIABLES = ["SOME_SEEDS"];`,
  );
  const env = { PATH: process.env["PATH"] };
  const git = (...args: string[]) => execFileSync("git", args, { cwd, env, encoding: "utf8", stdio: "pipe" }).trim();
  /** Appends the text to the file, or removes the file if the text is null. */
  function commit(file: string, text: string | null = "A change") {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    if (text === null) rmSync(join(cwd, file));
    else appendFileSync(join(cwd, file), text);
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

it("keeps every result when a copy of the record is committed", () => {
  const { commit, verify, record } = repositoryWith({ a: "true" });
  expect(verify().status).toBe(0);
  commit("scripts/release/verified.json", JSON.stringify(record()));
  expect(verify()).toMatchObject({ status: 0, started: [] });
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

it("repeats only the suites of a changed test, and of the tests that import it", () => {
  const { commit, verify } = repositoryWith({
    all: "true",
    fast: { command: "true", notTests: [".long."] },
    a: { command: "true", tests: ["test/a"] },
    b: { command: "true", tests: ["test/b"] },
    script: { command: "true", tests: [] },
    documents: { command: "true", checksDocuments: true },
  });
  commit("test/b.long.test.ts", 'import("./between.test.ts");');
  commit("test/between.test.ts", 'import("./shared.test.ts");');
  expect(verify().status).toBe(0);
  commit("test/a.long.test.ts");
  expect(verify()).toMatchObject({ status: 0, started: ["all", "a"] });
  commit("test/shared.test.ts");
  expect(verify()).toMatchObject({ status: 0, started: ["all", "fast", "b"] });
});

it("repeats only the suites that check or import a changed benchmark", () => {
  const { commit, verify } = repositoryWith({
    all: "true",
    a: { command: "true", tests: ["test/a"] },
    script: { command: "true", tests: [] },
  });
  commit("test/a.test.ts", 'import("../bench/usage.ts");');
  commit("commands.mjs", 'const sort = "run bench/sort.ts";');
  expect(verify().status).toBe(0);
  commit("bench/sort.ts");
  expect(verify()).toMatchObject({ status: 0, started: ["all"] });
  commit("bench/usage.ts");
  expect(verify()).toMatchObject({ status: 0, started: ["all", "a"] });
});

it("repeats a suite after a change in its own directory, and only the fast tests after one to these rules", () => {
  const { commit, verify } = repositoryWith({
    all: "true",
    backends: { command: "true", tests: [] },
    platforms: { command: "true", tests: [] },
  });
  commit("scripts/release/verify.mjs", 'import("./changes.mjs");');
  expect(verify().status).toBe(0);
  commit("test/cluster/backends/kubernetes.sh");
  expect(verify()).toMatchObject({ status: 0, started: ["all", "backends"] });
  commit("scripts/release/changes.mjs");
  expect(verify()).toMatchObject({ status: 0, started: ["all"] });
  commit("scripts/release/verify.mjs");
  expect(verify()).toMatchObject({ status: 0, started: ["all", "backends", "platforms"] });
});

it("repeats every suite after a change to a package, a script or a kit", () => {
  const { commit, verify } = repositoryWith({ a: { command: "true", tests: [] } });
  commit("test/kit/imports.ts", 'import("../imported.test.ts");');
  expect(verify().status).toBe(0);
  const files = ["packages/a/src/a.ts", "packages/a/src/a.test.ts", "scripts/a.mjs", "test/kit/a.ts"];
  for (const file of [...files, "test/imported.test.ts"]) {
    commit(file);
    expect(verify().started, file).toEqual(["a"]);
  }
});

it("repeats every shard after a long test is added or removed", () => {
  const { commit, verify } = repositoryWith({
    shard: { command: "true", tests: ["test/own"], isShard: true },
    script: { command: "true", tests: [] },
  });
  expect(verify().status).toBe(0);
  const startedAfter = (text: string | null) => {
    commit("test/other.long.test.ts", text);
    return verify().started;
  };
  expect([startedAfter("Added"), startedAfter("Changed")]).toEqual([["shard"], []]);
  commit("test/second.long.test.ts");
  expect(verify().started).toEqual(["shard"]);
  expect(startedAfter(null)).toEqual(["shard"]);
});

it("does not count the result of a commit that the checkout lacks", () => {
  const { verify } = repositoryWith({
    a: { command: "true", tests: [] },
    forge: `sed -i 's/"commit": "......./"commit": "0000000/' ../record.json`,
  });
  expect(verify().stdout).toMatch(/^open +a$/m);
});

it("knows the files of each shard of the long tests", () => {
  const args = ["node_modules/vitest/vitest.mjs", "list", "--filesOnly", "--json", "--project=long-*"];
  const listed: { file: string }[] = JSON.parse(execFileSync(process.execPath, args, { cwd: ROOT, encoding: "utf8" }));
  // Vitest sorts by this hash, and gives each shard the next files.
  const hashOf = (path: string) => createHash("sha1").update(`/${path}`).digest("hex");
  const files = listed.map(({ file }) => relative(ROOT, file)).sort((a, b) => (hashOf(a) < hashOf(b) ? -1 : 1));
  const shards = SUITES.filter(({ isShard }) => isShard);
  for (const [index, { tests }] of shards.entries()) {
    const own = files.splice(0, Math.ceil(files.length / (shards.length - index)));
    expect(tests?.slice(0, own.length)).toEqual(own);
    expect(tests?.includes("records/protobuf")).toBe(own.includes("test/package/peer-versions.long.test.ts"));
  }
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

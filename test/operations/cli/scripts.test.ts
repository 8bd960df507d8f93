import { execFile } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, it, onTestFailed } from "vitest";
import { ROOT } from "../../../scripts/workspace.mjs";
import { runVolley, startVolley } from "../../kit/volley-command.ts";

const root = mkdtempSync(join(tmpdir(), "volley-cli-"));
afterAll(() => rmSync(root, { recursive: true }));

/** Creates a directory with the given files. */
function project(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(root, "project-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(directory, name, ".."), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

describe("volley run", () => {
  const files = {
    "scale.ts": "export enum Factor { Triple = 3 }\nexport const scale = (x: number): number => x * Factor.Triple;",
    "job.ts": `import { VolleyContext } from "volley";
      import { scale } from "./scale.js";
      const vc = await VolleyContext.create();
      console.log(vc.master, process.argv.slice(2).join(), await vc.range(0, 4).map(scale).sum());
      await vc.stop();
      process.exitCode = 7;`,
  };

  it.each([
    ["a module package with tsx", "module", true],
    ["a CommonJS package with tsx", "commonjs", true],
    ["a package that has installed nothing", undefined, false],
  ])("runs TypeScript with top-level await in %s", async (_name, type, isInstalled) => {
    const cwd = project({ ...files, "package.json": JSON.stringify({ type }) });
    if (isInstalled) symlinkSync(join(ROOT, "node_modules"), join(cwd, "node_modules"));
    const result = await runVolley(["run", "--master", "local[1]", "job.ts", "--master", "x"], { cwd });
    expect(result).toEqual({ status: 7, stdout: "local[1] --master,x 18\n", stderr: "" });
  });

  it.each([
    ["job.ts", "import.meta.main"],
    ["job.mjs", "import.meta.main"],
    ["job.cts", "require.main === module"],
    ["job.cjs", "require.main === module"],
  ])("makes %s the main module of its own process", async (name, isMain) => {
    const cwd = project({ [name]: `console.log(${isMain}, process.ppid, process.argv[1].endsWith("${name}"));` });
    expect(await runVolley(["run", name], { cwd })).toEqual({
      status: 0,
      stdout: `true ${process.pid} true\n`,
      stderr: "",
    });
  });

  it("gives its loader to a process that the script forks", async () => {
    const cwd = project({
      "job.ts": `import { fork } from "node:child_process"; fork("child.ts");`,
      "child.ts": `import { scale } from "./scale"; console.log(scale(2));`,
      "scale.ts": files["scale.ts"],
    });
    expect(await runVolley(["run", "job.ts"], { cwd })).toEqual({ status: 0, stdout: "6\n", stderr: "" });
  });

  it.each([
    ["throw new Error('own')", 1],
    ["await new Promise(() => {})", 13],
    ["setTimeout(() => process.exit(5))", 5],
  ])("exits as Node does after %s", async (text, status) => {
    const ended = await runVolley(["run", "job.ts"], { cwd: project({ "job.ts": text }) });
    expect(ended).toMatchObject({ status, stderr: expect.not.stringContaining("volley:") });
  });

  it.each([
    ["volley run", [join(ROOT, "packages/volley/bin/volley.js"), "run"]],
    ["Node", []],
  ])("finds the functions of TypeScript without the debugger, under %s", async (_, command) => {
    const cwd = project({
      "package.json": '{"type":"module"}',
      "scale.ts": "export const scale = (x: number): number => x * 3;",
      "job.ts": `import { Session } from "node:inspector";
        import { VolleyContext } from "volley";
        import { scale } from "./scale.ts";
        const { post } = Session.prototype;
        const methods: string[] = [];
        Session.prototype.post = function (...args: [string]) { methods.push(args[0]); return post.apply(this, args); };
        const vc = await VolleyContext.create({ master: "local[1]" });
        const total: number = await vc.range(0, 4).map((x: number): number => scale(x) + 1).sum();
        console.log(total, methods.length > 0, methods.includes("Debugger.getScriptSource"));
        await vc.stop();`,
    });
    mkdirSync(join(cwd, "node_modules"));
    symlinkSync(join(ROOT, "packages/volley"), join(cwd, "node_modules/volley"));
    const printed = await promisify(execFile)(process.execPath, [...command, "job.ts"], { cwd });
    expect(printed).toEqual({ stdout: "22 true false\n", stderr: "" });
  });

  it("points at the failing expression of a line whose types were removed", async () => {
    const line = "await vc.parallelize<Row>([{}] as Row[]).map((row: Row): number => row.inner!.value).collect();";
    const cwd = project({
      "job.ts": `import { VolleyContext } from "volley";
        type Row = { inner?: { value: number } }; // This comment is using neither a @decorator nor using x = y.
        const vc = await VolleyContext.create({ master: "local[1]" });\n${line}`,
    });
    const { status, stderr } = await runVolley(["run", "job.ts"], { cwd });
    expect(stderr).toContain(`job.ts:4:${line.indexOf("value") + 1}\n`);
    expect(status).toBe(1);
  });

  async function expectSyntaxError(line: string, message: RegExp): Promise<void> {
    const { status, stderr } = await runVolley(["run", "job.ts"], { cwd: project({ "job.ts": `// First.\n${line}` }) });
    expect(stderr).toMatch(message);
    expect(stderr.match(/^ +at .*/gm)).toEqual([expect.stringContaining("job.ts:2")]);
    expect(status).toBe(1);
  }

  it("reports a syntax error without the compiler's stack", () => expectSyntaxError("let x: = 1;", /Unexpected token/));

  it("says how to run decorators", () => expectSyntaxError("@sealed class A {}", /decorators.*tsx/));

  it("reports a missing script", async () => {
    expect(await runVolley(["run", "none.ts"])).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("FILE_NOT_FOUND"),
    });
  });
});

describe("volley shell", () => {
  it("accepts import statements, also in closures, and has a SQL session", async () => {
    const shell = startVolley(["shell", "--master", "local[1]"]);
    shell.child.stdin.end(`import semver from "semver"
      import { basename as nameOf, type ParsedPath } from "node:path"
      import * as os from "node:os"
      import { missing } from "node:os"
      await vc.parallelize(["a/1.2.3"]).map((path) => [nameOf(path), semver.minor(nameOf(path)), os.EOL.length]).first()
      await session.sql\`select 6 * 7::double as answer\`.show()\n`);
    expect((await shell.ended).stdout).toMatch(/no export named "missing".*\[ '1.2.3', 2, 1 \].*\| 42 +\|/s);
  });

  it("evaluates lines in order, and cancels the running job on SIGINT without ending", async () => {
    const shell = startVolley(["shell", "--master", "local[1]"]);
    onTestFailed(() => {
      shell.child.kill("SIGTERM");
    });
    shell.child.stdin.end(`interface Scale {
        factor: number }
      const { factor }: Scale = { factor: 3 }
      await vc.range(0, 4).map<number>((x: number) => {
        return x * factor; }).sum()
      missing
      await vc.range(0, 1).foreachAsync(async () => { console.log("started"); await new Promise((r) => setTimeout(r, 1e6)); })
      "after " + await vc.range(0, 5).count()\n`);
    await expect.poll(() => shell.output.stdout, { timeout: 50_000 }).toContain("started");
    shell.child.kill("SIGINT");
    const { status, stdout } = await shell.ended;
    expect(stdout).toMatch(/^18$.*missing is not defined.*CANCELLED.*after 5/ms);
    expect(status).toBe(0);
  });
});

describe("volley sql", () => {
  it("joins a CSV file with a directory of JSON lines", async () => {
    const cwd = project({
      "people.csv": 'id,name\n1,"Ada, Countess"\n2,Alan\n',
      "orders/2026/a.jsonl": '{"id":1,"total":5}\n{"id":1,"total":7}\n{"id":2,"total":1}\n',
    });
    const query = "select name, sum(total) as total from people join orders using (id) group by name order by name";
    const tables = ["--table", "people=people.csv", "--table", "orders=orders"];
    const { status, stdout, stderr } = await runVolley(["sql", query, ...tables, "--master", "local[1]"], { cwd });
    expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
    expect(stdout).toMatch(/name.*total.*Ada, Countess\W+12\b.*Alan\W+1\b/s);
  });

  it("runs a file of statements in a warehouse, up to the first error", async () => {
    const script =
      "create table t as select 'a;b' as x; -- one;\nselect * from t;\n\ninsert into t\nvalues (1, 2);\nselect 'later'";
    const args = ["sql", "--warehouse", "lake", "night.sql", "--master", "local[1]"];
    const { status, stdout, stderr } = await runVolley(args, { cwd: project({ "night.sql": script }) });
    expect([status, stderr]).toEqual([
      1,
      expect.stringContaining("night.sql, line 4: the inserted rows have 2 columns"),
    ]);
    expect(stdout).toContain("a;b");
    expect(stdout).not.toContain("later");
  });

  it("runs a file of statements in a catalog, with a setting, SHOW, DESCRIBE and an earlier version", async () => {
    const script = `use catalog main; set spark.sql.sources.partitionOverwriteMode=dynamic;
      create table t partitioned by (day) as select * from values ('kept', 1), ('old', 2) v(x, day);
      insert overwrite t values ('new', 2); select * from main.default.t order by day;
      show tables; describe t; describe history t; select x from t version as of 0 where day = 2`;
    const args = ["sql", "--catalog", "main=lake", "night.sql", "--master", "local[1]"];
    const { status, stdout, stderr } = await runVolley(args, { cwd: project({ "night.sql": script }) });
    expect(status, stderr).toBe(0);
    expect(stdout).toMatch(/kept.*new.*tableName.*col_name.*WRITE.*old/s);
  });

  it("takes the options of CSV", async () => {
    const cwd = project({ "a.csv": "'x;y';NA\nz;4\n" });
    const options = ["--sep", ";", "--no-header", "--quote", "'", "--null-value", "NA", "--master", "local[1]"];
    const { stdout } = await runVolley(["sql", "select _c0, _c1 + 1 from t", "--table", "t=a.csv", ...options], {
      cwd,
    });
    expect(stdout).toMatch(/x;y\W+NULL.*z\W+5/s);
  });

  it("suggests --table for a query that names a file, and shows no line of its own code", async () => {
    const { status, stderr } = await runVolley(["sql", "select * from 'a.csv'", "--master", "local[1]"]);
    expect(stderr).toContain("--table NAME=PATH");
    expect(stderr).not.toContain("volley.js");
    expect(status).toBe(1);
  });

  it("treats a table without a path as wrong usage", async () => {
    expect(await runVolley(["sql", "select 1", "--table", "t"])).toMatchObject({ status: 2 });
  });
});

describe("volley init", () => {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
  const offline = { ...env, npm_config_offline: "true", npm_config_update_notifier: "false" };

  it("creates a project whose npm start works", async () => {
    const cwd = project({ "words.txt": "to be or not to be, to see" });
    expect(await runVolley(["init"], { cwd, env: offline })).toMatchObject({ status: 0 });
    const { stdout } = await promisify(execFile)("npm", ["start", "--silent", "--", "words.txt"], {
      cwd,
      env: offline,
    });
    expect(stdout.split("\n").slice(0, 2)).toEqual(["3 to", "2 be"]);
    const tsc = [join(ROOT, "node_modules/typescript/bin/tsc"), "--showConfig"];
    const config = JSON.parse((await promisify(execFile)(process.execPath, tsc, { cwd })).stdout);
    expect(config).toMatchObject({ compilerOptions: { strict: true }, files: ["./main.ts"] });
  });

  it("never overwrites a script", async () => {
    const cwd = project({ "main.ts": "mine" });
    expect(await runVolley(["init"], { cwd })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("OUTPUT_EXISTS"),
    });
    expect(readFileSync(join(cwd, "main.ts"), "utf8")).toBe("mine");
    expect(existsSync(join(cwd, "package.json"))).toBe(false);
  });
});

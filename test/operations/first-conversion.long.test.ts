/** A script that converts real files, counts its failures and writes to SQLite in order, converted from its loop without any option. */

import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../../scripts/workspace.mjs";
import { installClients } from "../kit/applications.ts";
import { temporaryDirectory } from "../kit/marker-files.ts";
import { PACKAGE_ENTRY } from "../kit/script-process.ts";

const DATA = join(ROOT, "node_modules/vega-datasets/data");

const PRELUDE = `
import fs from "node:fs";
import Database from "better-sqlite3";
import { VolleyContext } from ${JSON.stringify(PACKAGE_ENTRY)};
fs.mkdirSync("out");
new Database("files.db").exec("create table files (name text, lines integer)").close();
const names = fs.readdirSync("in");
/** Returns undefined for a file that is not a table. */
function convert(name) {
  const rows = JSON.parse(fs.readFileSync("in/" + name, "utf8"));
  fs.writeFileSync("out/" + name, "begin\\n");
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  fs.appendFileSync("out/" + name, [rows].flat().map((row) => JSON.stringify(row) + "\\n").join("") + "end");
  return Array.isArray(rows) ? { name, lines: rows.length } : undefined;
}
function insert(file) {
  const db = new Database("files.db");
  db.prepare("insert into files values (@name, @lines)").run(file);
  db.close();
}`;
const LOOP = `
let failures = 0;
const files = names.flatMap((name) => convert(name) ?? (failures++, []));
for (const file of files.sort((a, b) => a.lines - b.lines)) insert(file);
console.log(failures);`;
const converted = (declaration: string, increment: string, value: string) => `
const vc = await VolleyContext.create();
${declaration};
await vc.parallelize(names).flatMap((name) => [convert(name) ?? (${increment}, [])].flat()).sortBy((file) => file.lines).foreach(insert);
console.log(${value});
await vc.stop();`;

it("fails within a few rows, gives the loop's database after its remedy, and leaves no half-written file", () => {
  const modules = installClients();
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  symlinkSync(modules, at("node_modules"));
  mkdirSync(at("in"));
  const names = readdirSync(DATA).filter((name) => /^[a-e].*\.json$/.test(name));
  for (const name of names) copyFileSync(join(DATA, name), at(`in/${name}`));
  const Database = createRequire(`${modules}/`)("better-sqlite3");
  const run = (body: string) => {
    for (const name of ["out", "files.db"]) rmSync(at(name), { recursive: true, force: true });
    writeFileSync(at("main.mjs"), PRELUDE + body);
    const { status, stdout, stderr } = spawnSync(process.execPath, ["main.mjs"], { cwd: directory, encoding: "utf8" });
    const db = new Database(at("files.db"));
    const rows = db.prepare("select * from files order by rowid").all();
    db.close();
    const outputs = readdirSync(at("out")).map((name) => readFileSync(at(`out/${name}`), "utf8"));
    return {
      status,
      stdout,
      stderr,
      rows,
      written: outputs.length,
      areWhole: outputs.every((text) => text.endsWith("end")),
    };
  };

  const loop = run(LOOP);
  expect(loop).toMatchObject({ status: 0, stdout: expect.stringMatching(/^[1-9]/), written: names.length });

  const literal = run(converted("let failures = 0", "failures++", "failures"));
  expect(literal).toMatchObject({ status: 1, rows: [], areWhole: true });
  expect(literal.written).toBeLessThan(names.length);
  expect(literal.stderr.match(/a task modifies `failures`/g)).toHaveLength(1);
  expect(literal.stderr).toContain("use an accumulator");

  const remedied = converted("const failures = vc.longAccumulator()", "failures.add(1)", "failures.value");
  expect(run(remedied)).toEqual(loop);

  writeFileSync(at("in/broken.json"), "{");
  expect(run(remedied)).toMatchObject({
    status: 1,
    rows: [],
    areWhole: true,
    stderr: expect.stringContaining("broken.json"),
  });
});

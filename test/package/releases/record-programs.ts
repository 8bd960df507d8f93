/**
 * `npx tsx test/package/releases/record-programs.ts CHECKOUT NAME`: records the programs of a built checkout as
 * `programs-NAME.gz`. That has its examples, what each of them prints on that build, and the pages that have programs,
 * which state their own output.
 */

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { globSync } from "tinyglobby";
import { blocksOf, programsOf } from "../../docs/code-blocks/guide.ts";
import { recordFiles } from "../../kit/recorded-files.ts";
import { NOT_RUN, runExample } from "./run-example.ts";

const [checkout, name] = process.argv.slice(2);
if (checkout === undefined || name === undefined) throw new Error("Pass a built checkout and a name");
const directory = realpathSync(mkdtempSync(join(tmpdir(), "volley-record-")));
const [sample, project] = [join(directory, "sample"), join(directory, "project")];

const pages = globSync(["README.md", "docs/**/*.md"], { cwd: checkout, ignore: ["docs/{api,node_modules}"] }).filter(
  (page) => programsOf(blocksOf(page, readFileSync(join(checkout, page), "utf8"))).length > 0,
);
const examples = globSync(["examples/{*,data/*}.ts", "examples/package.json"], { cwd: checkout });
for (const path of [...pages, ...examples]) cpSync(join(checkout, path), join(sample, path));

cpSync(sample, project, { recursive: true });
symlinkSync(resolve(checkout, "node_modules"), join(project, "node_modules"));
mkdirSync(join(sample, "outputs"));
for (const example of globSync("examples/*.ts", { cwd: sample }).map((path) => basename(path, ".ts"))) {
  if (example in NOT_RUN) continue;
  console.log(example);
  writeFileSync(join(sample, "outputs", `${example}.txt`), await runExample(project, example));
}
recordFiles(sample, new URL(`programs-${name}.gz`, import.meta.url));
rmSync(directory, { recursive: true });

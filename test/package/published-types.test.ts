/** The published declarations contain only what users may call, and that is enough for the examples and the guide. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { afterAll, beforeAll, expect, it } from "vitest";
import { buildTypes } from "../../scripts/build-types.mjs";
import { PUBLIC_LIBRARIES, ROOT } from "../../scripts/workspace.mjs";
import { blocksOf, guideBlocks, programsOf } from "../docs/code-blocks/guide.ts";
import { GuideProject, importsClient } from "../docs/code-blocks/guide-project.ts";

const TIMEOUT_MS = 300_000;
const MISUSE = `
import { RDD, type VolleyContext } from "volley";
import type { DataFrame } from "volley/sql";
${PUBLIC_LIBRARIES.map((name) => `export * as ${name} from "volley/${name}";`).join("\n")}
// @ts-expect-error
import { defineOperator } from "volley";
declare const vc: VolleyContext;
declare const frame: DataFrame;
const rdd = vc.range(3);
export const context: VolleyContext = rdd.context;
${["vc.driver", "vc.services", "rdd.node", "rdd.services", "frame.session", "new RDD()"]
  .map((expression) => `// @ts-expect-error\n${expression};`)
  .join("\n")}
`;
const project = mkdtempSync(join(tmpdir(), "volley-types-"));

beforeAll(() => {
  buildTypes(project);
  symlinkSync(join(ROOT, "node_modules"), join(project, "node_modules"));
}, TIMEOUT_MS);
afterAll(() => rmSync(project, { recursive: true }));

it.each([
  ["internal members", /@internal/],
  ["the driver's machinery", /\b(class|interface) (Driver|ContextServices|RddServices|RddNode|SchedulerCore)\b/],
  ["the stage compiler", /\b(defineOperator|OperatorEmitter|StepBuilder)\b/],
])("the declarations do not contain %s", (_, pattern) => {
  const files = globSync("types/**/*.d.ts", { cwd: project, ignore: "types/zod" });
  expect(files).toContain("types/engine/rdd/rdd.d.ts");
  expect(files.filter((file) => pattern.test(readFileSync(join(project, file), "utf8")))).toEqual([]);
});

it("the examples compile against them, and uses of internal members do not", { timeout: TIMEOUT_MS }, () => {
  for (const file of globSync("examples/{,data/}*.ts", { cwd: ROOT })) cpSync(join(ROOT, file), join(project, file));
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  writeFileSync(join(project, "misuse.ts"), MISUSE);
  const compilerOptions = {
    target: "esnext",
    module: "nodenext",
    types: ["node"],
    paths: { volley: ["./types/volley/index.d.mts"], "volley/*": ["./types/*/index.d.mts"] },
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
  };
  writeFileSync(
    join(project, "tsconfig.json"),
    JSON.stringify({ compilerOptions, include: ["misuse.ts", "examples"] }),
  );
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const { status, stdout } = spawnSync(process.execPath, [tsc], { cwd: project, encoding: "utf8" });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});

it("the programs of the guide and of the README compile against them", { timeout: TIMEOUT_MS }, () => {
  const programs = programsOf(guideBlocks()).filter((program) => !importsClient(program));
  const [readme] = blocksOf("README.md", readFileSync(join(ROOT, "README.md"), "utf8"));
  new GuideProject().expectToCompile([...programs, { name: "readme", source: readme!.text }], project);
});

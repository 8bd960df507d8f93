import { expect, it } from "vitest";
import { listRepositoryFiles } from "../../scripts/repository-files.ts";
import { checkCycles, checkFile, tidy } from "../../scripts/tidy.ts";
import { ROOT } from "../../scripts/workspace.mjs";

it("the repository is tidy", () => {
  expect(tidy()).toEqual([]);
});

it("has only the .gitignore at the root, because the list of the repository's files reads no other", () => {
  expect(listRepositoryFiles(ROOT).filter((path) => path.endsWith(".gitignore"))).toEqual([".gitignore"]);
});

it("reports a cycle of imports, unless it is one of types", () => {
  const withImport = (line: string) =>
    checkCycles(new Map(Object.entries({ "a.ts": 'import {\n  b,\n} from "./b.js";', "b.ts": line })));
  expect(withImport('export { a } from "./a.js";')).toEqual(["a.ts: a cycle of imports, through b.ts"]);
  expect(withImport('import type { A } from "./a.js";')).toEqual([]);
});

const PURE = "packages/driver/src/core/a.ts";

it.each([
  ["packages/engine/src/lib/a.ts", 'import { x } from "../wire/b.js";'],
  ["packages/engine/src/columnar/ipc/a.ts", 'import type { X } from "../../kernels/b.js";'],
  ["packages/capture/src/values/a.ts", 'import { x } from "../configuration/b.js";'],
  ["packages/capture/src/source/a.ts", 'import { x } from "../capture.js";'],
  ["packages/capture/src/source/a.ts", 'import { x } from "../../job/b.js";'],
  ["packages/engine/src/unlisted/a.ts", 'import "./b.js";'],
  ["packages/driver/src/a.ts", 'const b = await import("../../engine/src/b.js");'],
  ["packages/driver/src/a.ts", 'import {\n  b,\n} from "@volley/engine/internal/kernels/b.js";'],
  ["packages/formats/src/a.ts", 'import { b } from "volley/sql";'],
  [PURE, "const t = Date.now();"],
  [PURE, "const t = new Date();"],
  [PURE, "export async function f() {}"],
  [PURE, "const p = Promise.resolve(1);"],
  ["test/sql/a.test.ts", "// @ts-expect-error: no such column"],
  ["scripts/a.ts", "// TODO: later"],
  ["scripts/a.ts", "try {\n  f();\n} catch {}"],
  ["docs/a.md", "see /home/someone/x"],
  ["docs/a.md", "fetched from https://registry.example.com/x"],
  ["package-lock.json", '{ "packages": { "node_modules/a": { "resolved": "x", "integrity": "y" } } }'],
])("reports %s with %s", (path, text) => {
  expect(checkFile(path, text)).toHaveLength(1);
});

it.each([
  ["packages/engine/src/plan/a.ts", 'import { x } from "../compiler/ir/b.js";'],
  ["packages/driver/src/runtime/a.ts", "const t = Date.now();"],
  [PURE, 'const d = new Date(5), text = "await Date.now()"; // Math.random'],
  ["docs/a.md", "version 10.4.0 of ./work/x, 127.0.0.1"],
])("accepts %s with %s", (path, text) => {
  expect(checkFile(path, text)).toEqual([]);
});

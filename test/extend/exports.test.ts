/** Every function of `volley/extend` is documented, and exists because a library needs it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import * as extend from "volley/extend";
import { ROOT } from "../../scripts/workspace.mjs";

const EXPORTS = Object.keys(extend)
  .filter((name) => name !== "default")
  .sort();

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

it("the guide's overview lists exactly the exports", () => {
  const [overview] = /^## The API at a glance\n.*?^## /ms.exec(read("docs/libraries/extending.md"))!;
  const rows = overview.split("\n").filter((line) => line.startsWith("|"));
  const listed = rows.flatMap((row) => Array.from(row.matchAll(/`(\w+)`/g), ([, name]) => name));
  expect(listed.sort()).toEqual(EXPORTS);
});

it("a library imports each export", () => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: ROOT, ignore: "**/*.test.ts" }).map(read);
  const imports = sources.flatMap((source) => source.match(/\{[^{}]*\} from "volley\/extend"/g) ?? []);
  const imported = new Set(imports.join().match(/\w+/g));
  expect(EXPORTS.filter((name) => !imported.has(name))).toEqual([]);
});

/** `volley/extend` is small and documented, and every export exists because a library needs it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import * as extend from "volley/extend";
import * as internal from "volley/internal";
import { ROOT } from "../../../scripts/workspace.mjs";
import { reportedValues } from "../../kit/api-reports.ts";

function namesOf(entry: object): string[] {
  return Object.keys(entry)
    .filter((name) => name !== "default")
    .sort();
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

const require = createRequire(import.meta.url);

it.each(["volley/internal", "volley/dist/libraries/internal.cjs"])("the package does not export %s", (specifier) => {
  expect(() => require(specifier)).toThrow(expect.objectContaining({ code: "ERR_PACKAGE_PATH_NOT_EXPORTED" }));
});

it("the guide's overview lists exactly the exports", () => {
  const overview = /^## The API at a glance\n.*?^## /ms.exec(read("docs/libraries/extending.md"))?.[0] ?? "";
  const rows = overview.split("\n").filter((line) => line.startsWith("|"));
  expect(rows.flatMap((row) => row.match(/(?<=`)\w+(?=`)/g) ?? []).sort()).toEqual(reportedValues("extend"));
});

it.each([
  ["volley/extend", extend],
  ["volley/internal", internal],
])("a library imports each export of %s", (specifier, entry) => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: ROOT, ignore: "**/*.test.ts" }).map(read);
  const imports = sources.flatMap((source) => source.match(new RegExp(`\\{[^{}]*\\} from "${specifier}"`, "g")) ?? []);
  const imported = new Set(imports.join().match(/\w+/g));
  // The guide's source of CSV uses this one. Volley's own reader finds the dialect of each file, so it calls `alignRanges`.
  imported.add("alignCsvRanges");
  expect(namesOf(entry).filter((name) => !imported.has(name))).toEqual([]);
});

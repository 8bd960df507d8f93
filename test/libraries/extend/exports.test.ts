/** The public part of `volley/extend` is small and documented, and every export exists because a library needs it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import * as extend from "volley/extend";
import { ROOT } from "../../../scripts/workspace.mjs";

const EXPORTS = Object.keys(extend)
  .filter((name) => name !== "default")
  .sort();

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

/** A release promises to keep these. Mark any other export `@internal`. */
const PUBLIC = `
  mapBatches mapBatchesAsync shuffleBlocks defaultHashPartitioner mapWithNumPartitions replicate slicePartitions
  createSource createSourceAsync fileSystem splitFiles packRanges alignCsvRanges
  readFile readFileRange localPathOf readObject writeObject saveFiles partitionDirectory
  partitionOfKey compareKeys keysEqual KeyMap serialize deserialize
  withRdd Run runComputation postEvent CallSite withCallSite checkOptions defineErrors userFunctionError requirePeer`
  .trim()
  .split(/\s+/)
  .sort();

it("only the public exports are not marked as internal", () => {
  const source = read("packages/extend/src/index.ts").replaceAll(/\/\*\* @internal \*\/\nexport [^;]*;/g, "");
  const names = new Set(source.match(/\w+(?=[^{}]*\})/g));
  expect(EXPORTS.filter((name) => names.has(name))).toEqual(PUBLIC);
});

it("the guide's overview lists exactly the exports", () => {
  const [overview] = /^## The API at a glance\n.*?^## /ms.exec(read("docs/libraries/extending.md"))!;
  const rows = overview.split("\n").filter((line) => line.startsWith("|"));
  const listed = rows.flatMap((row) => Array.from(row.matchAll(/`(\w+)`/g), ([, name]) => name));
  expect(listed.sort()).toEqual(PUBLIC);
});

it("a library imports each export", () => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: ROOT, ignore: "**/*.test.ts" }).map(read);
  const imports = sources.flatMap((source) => source.match(/\{[^{}]*\} from "volley\/extend"/g) ?? []);
  const imported = new Set(imports.join().match(/\w+/g));
  expect(EXPORTS.filter((name) => !imported.has(name))).toEqual([]);
});

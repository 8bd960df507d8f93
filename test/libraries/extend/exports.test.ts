/** `volley/extend` is small and documented, and every export exists because a library needs it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import * as extend from "volley/extend";
import * as internal from "volley/internal";
import { ROOT } from "../../../scripts/workspace.mjs";
import { documentedExports } from "./documented-exports.ts";

function namesOf(entry: object): string[] {
  return Object.keys(entry)
    .filter((name) => name !== "default")
    .sort();
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), "utf8");
}

/** A release promises to keep these. Any other export belongs in `volley/internal`. */
const PUBLIC = `
  mapBatches mapBatchesAsync declareFacts shuffleBlocks defaultHashPartitioner mapWithNumPartitions replicate slicePartitions
  createSource createSourceAsync fileSystem splitFiles packRanges alignCsvRanges
  readFile readFileRange localPathOf readObject writeObject saveFiles partitionDirectory
  partitionOfKey compareKeys keysEqual KeyMap serialize deserialize
  withRdd Run runComputation postEvent CallSite withCallSite checkOptions defineErrors userFunctionError requirePeer`
  .trim()
  .split(/\s+/)
  .sort();

const require = createRequire(import.meta.url);

it("import and require provide only the public exports", () => {
  expect(namesOf(extend)).toEqual(PUBLIC);
  expect(namesOf(require("volley/extend"))).toEqual(PUBLIC);
});

it.each(["volley/internal", "volley/dist/libraries/internal.cjs"])("the package does not export %s", (specifier) => {
  expect(() => require(specifier)).toThrow(expect.objectContaining({ code: "ERR_PACKAGE_PATH_NOT_EXPORTED" }));
});

it("the guide's overview lists exactly the exports", () => {
  expect(documentedExports()).toEqual(PUBLIC);
});

it.each([
  ["volley/extend", extend],
  ["volley/internal", internal],
])("a library imports each export of %s", (specifier, entry) => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: ROOT, ignore: "**/*.test.ts" }).map(read);
  const imports = sources.flatMap((source) => source.match(new RegExp(`\\{[^{}]*\\} from "${specifier}"`, "g")) ?? []);
  const imported = new Set(imports.join().match(/\w+/g));
  expect(namesOf(entry).filter((name) => !imported.has(name))).toEqual([]);
});

import { isBuiltin } from "node:module";
import { buildSync } from "esbuild";
import { expect, it } from "vitest";
import { ROOT, readJson } from "./workspace.mjs";

const { scripts } = readJson("package.json") as { scripts: Record<string, string> };
const entryPoints = [...new Set(Object.values(scripts).map((command) => command.split(" ")[1]!))];

// In a fresh clone, Node resolves the static imports before the script can install anything.
it.each(entryPoints)("%s imports no package statically", (entryPoint) => {
  const { inputs } = buildSync({
    absWorkingDir: ROOT,
    entryPoints: [entryPoint],
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
    metafile: true,
    write: false,
  }).metafile;
  const files = new Set([entryPoint]);
  const packages: string[] = [];
  for (const file of files) {
    for (const { path, kind, external } of inputs[file]!.imports) {
      if (kind !== "import-statement" || isBuiltin(path)) continue;
      if (external) packages.push(`${file} imports ${path}`);
      else files.add(path);
    }
  }
  expect(packages).toEqual([]);
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listRepositoryFiles } from "../../scripts/repository-files.ts";
import { importsOf, PACKAGES, packageOf } from "../../scripts/tidy.ts";
import { ROOT } from "../../scripts/workspace.mjs";

const read = (path) => readFileSync(join(ROOT, path), "utf8");

it("packages/README.md lists every package, with exactly the packages that its source imports", () => {
  const actual = {};
  for (const path of listRepositoryFiles(ROOT)) {
    const [, name] = /^packages\/([^/]+)\/src\/.*(?<!\.test)\.tsx?$/.exec(path) ?? [];
    if (name === undefined) continue;
    const imported = importsOf(read(path)).flatMap((specifier) => packageOf(specifier) ?? []);
    actual[name] = new Set([...(actual[name] ?? []), ...imported.filter((other) => other !== name)]);
  }
  expect(Object.fromEntries(PACKAGES.map(({ name, imports }) => [name, new Set(imports)]))).toEqual(actual);
});

it("a package imports only packages that are listed above it", () => {
  const names = PACKAGES.map(({ name }) => name);
  const outward = PACKAGES.flatMap(({ name, imports }, at) =>
    imports.filter((other) => !names.slice(0, at).includes(other)).map((other) => `${name} imports ${other}`),
  );
  expect(outward).toEqual([]);
});

it("the drawing has the layers of the table, with the first one innermost", () => {
  const boxes = [...read("packages/README.md").matchAll(/┌─ (\w+): ([\w, ]+) /g)].reverse();
  const drawn = boxes.flatMap(([, layer, names]) => names.split(", ").map((name) => [layer, name]));
  expect(drawn).toEqual(PACKAGES.map(({ layer, name }) => [layer, name]));
});

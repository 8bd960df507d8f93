import { createRequire } from "node:module";
import { expect, it } from "vitest";
import { packageDirectory, requirableSpecifier } from "./module-refs.js";

it("resolves Vite's /@fs paths for files outside its root to packages", () => {
  const file = createRequire(import.meta.url).resolve("semver");
  expect(requirableSpecifier({ specifier: `/@fs${file}`, isImport: true }, import.meta.url)).toBe(file);
  expect(packageDirectory(`/@fs${file}`, file)).toMatch(/semver\/$/);
});

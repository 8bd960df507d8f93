import { expect, it } from "vitest";
import { SourceCode } from "./source-code.js";

const importTable = (source: string) => SourceCode.ofModule(source).importTable;

const names = (source: string) =>
  Object.fromEntries(
    [...importTable(source).names].map(([name, { specifier, path, isModule }]) => [
      name,
      [specifier, path.join("."), isModule],
    ]),
  );

it("reads import declarations", () => {
  expect(names('import a, { b as c, default as d } from "x"; import * as e from "y"; import "z";')).toEqual({
    a: ["x", "default", false],
    c: ["x", "b", false],
    d: ["x", "default", false],
    e: ["y", "", true],
  });
});

it("reads handwritten and compiler-generated require calls", () => {
  const source = `const a = require("x"), { b, c: d } = require("y");
    var import_z = __toESM(require("z"), 1); const z_1 = tslib_1.__importStar(require("z")); const e = require("w").f;
    const own = f("x"), g = other.require;`;
  expect(names(source)).toEqual({
    a: ["x", "", true],
    b: ["y", "b", false],
    d: ["y", "c", false],
    import_z: ["z", "", true],
    z_1: ["z", "", true],
    e: ["w", "f", false],
  });
});

it("finds imports inside a loader's wrapper function", () => {
  const table = importTable('__filename="x";(()=>{var a=require("x");})()');
  expect(table.wrappers).toBe(1);
  expect([...table.names.keys()]).toEqual(["a"]);
});

it("recognizes Vitest's import variables, but not in a string", () => {
  const source = `'use strict';async (__vite_ssr_import__) => {{
    const __vite_ssr_import_0__ = await __vite_ssr_import__("node:path", {});
    const text = 'const __vite_ssr_import_1__ = await __vite_ssr_import__("other")'; }}`;
  expect(names(source)).toEqual({
    __vite_ssr_import_0__: ["node:path", "", true],
  });
});

it("returns no imports for source that cannot be parsed", () => {
  expect(names("import a from 'x'; const = 1;")).toEqual({});
});

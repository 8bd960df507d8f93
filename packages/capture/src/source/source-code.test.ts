import { expect, it } from "vitest";
import { SourceCode } from "./source-code.js";

it.each([
  ['import a, { b } from "./a.js"; export * from \'b\'; import "c";', ["./a.js", "b", "c"]],
  ["const a = require(`a`), b = await import( './b.json', { with: { type: 'json' } });", ["a", "./b.json"]],
  ['// import "./secret.js"\n/* require("./secret.js") */ const text = "import \'./secret.js\'";', []],
  ['const url = "http://host"; require("a");', ["a"]],
  ['require.resolve("a"); import.meta.resolve("./b.js"); path.resolve("./secret.json");', ["a", "./b.js"]],
  ['const files = `in/*.csv`; require("a"); /** A comment. */', ["a"]],
  ['const quote = /["]/; require("a"); const slashes = /[//]/; require("b");', ["a", "b"]],
  [
    'const load = createRequire(import.meta.url); load("./a.json"); ((load) => load("./secret.key"))(read);',
    ["./a.json"],
  ],
  ['requireFile("./secret.key"); __require("a"); module.require("b");', ["a", "b"]],
  ['import type { A } from "./types.js"; import b = require("b"); const c = <A>require("c");', ["b", "c"]],
  ['import { A } from "a"; export const page = (): unknown => <A title="it\'s" />;', ["a"]],
])("finds the imports in %s", (source, all) => {
  expect(SourceCode.ofModule(source).imports()).toEqual({ all });
});

it.each([
  ['require("a"); require(name);', ["a"]],
  ['import("./" + name);', []],
  ['require("a") is not JavaScript', []],
])("says that it cannot find all imports in %s", (source, some) => {
  expect(SourceCode.ofModule(source).imports()).toEqual({ some, unknown: expect.any(String) });
});

it("finds the files that a module names beside itself", () => {
  const source = `join(__dirname, "a.txt"); new URL("b.txt", import.meta.url); // join(__dirname, "secret.key")`;
  expect(SourceCode.ofModule(source).assets()).toEqual({ all: ["a.txt", "b.txt"] });
});

it("finds the variables that a module reads, unless it exports the environment", () => {
  const readsOf = (text: string) => SourceCode.environmentReads([{ code: SourceCode.ofModule(text) }]);
  const source = 'import own, { env } from "node:process"; const a: string = env.A!; export const b = own.env.B;';
  expect(readsOf(source)).toEqual({ all: ["A", "B"] });
  expect(readsOf("export const settings = process.env;")).toHaveProperty("unknown");
  expect(readsOf("process.env.A is not JavaScript")).toHaveProperty("unknown");
});

it.each([
  ["// It is memoized below.\nfunction f() { here; }", true],
  ["count++\nfunction f() { here; }", true],
  ["run(/* a callback */ function f() { here; });", false],
  ["run( // a callback\nfunction f() { here; });", false],
])("tells a declaration from an expression in %j", (source, isDeclared) => {
  const code = SourceCode.ofModule(source);
  expect(code.outline?.isDeclaredAt(source.indexOf("function"))).toBe(isDeclared);
  expect(code.mayBeInFunctionExpression("f", source.indexOf("here"))).toBe(!isDeclared);
});

it.each([
  ['/* A comment. */ import "a";', true],
  ['import("a");', false],
  ["const script = `\nexport NAME=1`;", false],
])("knows whether %j is a module", (source, isModule) => {
  expect(SourceCode.ofModule(source).outline?.isModule).toBe(isModule);
});

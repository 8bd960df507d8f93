import { createRequire } from "node:module";
import nodeProcess, { env as importedEnv } from "node:process";
import { captureOptions } from "@volley/testkit/driver/round-trip.js";
import { expect, it } from "vitest";
import { captureEnvelope } from "../capture.js";
import { importsIn, referencesOf } from "./references.js";

it.each([
  ['import a, { b } from "./a.js"; export * from \'b\'; import "c";', ["./a.js", "b", "c"]],
  ["const a = require(`a`), b = await import( './b.json', { with: { type: 'json' } });", ["a", "./b.json"]],
  ['// import "./secret.js"\n/* require("./secret.js") */ const text = "import \'./secret.js\'";', []],
  ['const url = "http://host"; require("a");', ["a"]],
  ['require.resolve("a"); import.meta.resolve("./b.js"); path.resolve("./secret.json");', ["a", "./b.js"]],
  ["require(name); import(`./` + name);", ["./"]],
])("finds the imports in %s", (source, expected) => {
  expect(importsIn(source)).toEqual(expected);
});

const referencesIn = (f: unknown) => referencesOf(captureEnvelope([f], captureOptions()).bytes);
const evaluate = (source: string): unknown => new Function(`return ${source}`)();

it.each([
  ["() => process.env.A + process.env?.B + globalThis.process.env[`C`]", ["A", "B", "C"]],
  ['() => "A" in process.env && process.env["B-1"]', ["A", "B-1"]],
  ["() => { const { A, B: b, C = 1 } = process.env; }", ["A", "B", "C"]],
  ["() => { const { length } = process.env.A; }", ["A"]],
  ["() => { const vars = process.env, { env } = process; return vars.A + env.B; }", ["A", "B"]],
  ["() => { const copy = { ...process.env }; return copy.A; }", ["A"]],
  ['() => process.getBuiltinModule("node:process").env.A', ["A"]],
  ["(row) => { const read = (env) => env.A; return read(process.env) + row.env.B; }", ["A"]],
  ["() => ((options) => options.env.A)({ env: process.env })", ["A"]],
  ["((vars) => () => { const { A } = vars; })(process.env)", ["A"]],
  ["((config) => () => config.env.A)({ env: process.env })", ["A"]],
  ["(name) => [process.env[name], Object.keys(process.env)]", []],
  ["(row) => [row.env.A, row.process.env.B, process.env.PATH, Object.keys(process.env)]", ["PATH"]],
  ["({ env }, process) => { const { B } = env; return env.A + process.env.C; }", []],
  ["((env) => () => env.A + process.env.PATH)({ A: 1 })", ["PATH"]],
  ['() => /* process.env.A */ "process.env.B"', []],
])("finds the variables that %s names", (source, expected) => {
  expect(referencesIn(evaluate(source)).variables.toSorted()).toEqual(expected);
});

it("finds the variables that a function reads through an import", () => {
  const { variables } = referencesIn(() => [nodeProcess.env["A"], importedEnv["B"]]);
  expect(variables.toSorted()).toEqual(["A", "B"]);
});

it("takes a path for a module only if it is imported", () => {
  const load = createRequire(import.meta.url);
  const { modules } = referencesIn((read: (path: string) => string) => [
    [load("./a.js"), load.resolve("./b.js")],
    [read("./private.key"), read("/etc/passwd"), read("acorn/../../.env")],
  ]);
  expect(modules.map(({ specifier }) => specifier)).toEqual(["./a.js", "./b.js"]);
});

import { createRequire } from "node:module";
import nodeProcess, { env as importedEnv } from "node:process";
import { captureOptions } from "@volley/testkit/driver/round-trip.js";
import { expect, it } from "vitest";
import { captureEnvelope } from "../capture.js";
import { evenIfIncomplete } from "../source/answer.js";
import { referencesOf } from "./references.js";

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
  expect(evenIfIncomplete(referencesIn(evaluate(source)).variables).toSorted()).toEqual(expected);
});

it.each([
  "(name) => process.env[name]",
  "(name) => { const variables = process.env; return variables[name]; }",
  "((variables) => (name) => variables[name])(process.env)",
  "((all) => () => all[0].A)([process.env])",
  "(name) => { const { [name]: value } = process.env; }",
  "(name) => { const { A, ...others } = process.env; return others[name]; }",
  "(name) => name in process.env || process.env.hasOwnProperty(name)",
  "(schema) => schema.parse(process.env)",
  "() => Object.keys(process.env)",
  "() => ({ ...process.env })",
  "() => { for (const name in process.env) return name; }",
])("cannot tell which variables %s reads", (source) => {
  expect(referencesIn(evaluate(source)).variables).toHaveProperty("unknown");
});

it.each([
  '() => (typeof process.env === "object" && process.env && process.env.A ? 1 : 2)',
  "() => { const { env } = globalThis.process; return env.A.trim(); }",
  "((config) => () => ((settings) => settings.vars.A)(config))({ vars: process.env })",
  "(row, name) => [row.env[name], process.env.A]",
])("knows all the variables that %s reads", (source) => {
  expect(referencesIn(evaluate(source)).variables).toEqual({ all: ["A"] });
});

it("finds the variables that a function reads through an import", () => {
  const { variables } = referencesIn(() => [nodeProcess.env["A"], importedEnv["B"]]);
  expect(variables).toEqual({ all: ["A", "B"] });
});

it("takes a path for a module only if it is imported", () => {
  const load = createRequire(import.meta.url);
  const { modules } = referencesIn((read: (path: string) => string) => [
    [load("./a.js"), load.resolve("./b.js")],
    [read("./private.key"), read("/etc/passwd"), read("acorn/../../.env")],
  ]);
  expect(modules).toMatchObject({ all: [{ specifier: "./a.js" }, { specifier: "./b.js" }] });
  expect(referencesIn((name: string) => load(name)).modules).toHaveProperty("unknown");
});

import { expect, test } from "vitest";
import { SourceCode } from "./source-code.js";

/** Returns the names that are never reassigned after the first arrow function in `source` is created. */
function settled(source: string, ...names: readonly string[]): string[] {
  const { variables } = SourceCode.ofModule(source);
  const start = source.indexOf("() =>");
  return names.filter((name) => variables.isEffectivelyFinal(name, { start, end: source.indexOf(";", start) }, false));
}

test("variables that are assigned once are stable", () => {
  const source =
    "import * as all from 'x'; const a = 1; let b = 2; function f(p) {} class C {} use(() => [a, b, f, C, all]);";
  expect(settled(source, "a", "b", "f", "C", "all")).toEqual(["a", "b", "f", "C", "all"]);
});

test("variables that may be reassigned are not stable", () => {
  const source = `let a, b, c, d, e; var g; use(() => [a, b, c, d, e, g, missing]);
    a = 1; b++; [c] = []; ({ d } = {}); for (e of []); for (var g of []);`;
  expect(settled(source, "a", "b", "c", "d", "e", "g", "missing")).toEqual([]);
});

test("an assignment that completes before the inner function is created is ignored", () => {
  expect(settled("function make(a) { a = a ?? 1; return () => a; }", "a")).toEqual(["a"]);
  expect(settled("function make(a) { for (;;) { a = a ?? 1; use(() => a); } }", "a")).toEqual([]);
  expect(settled("function make(a) { const set = () => 1, next = (x) => { a = x; }; }", "a")).toEqual([]);
});

test("a variable with the same name matters in a shadowing block, but not in another function", () => {
  expect(settled("function other(a) { a = 1; } function make(a) { return () => a; }", "a")).toEqual(["a"]);
  expect(settled("let a = 1; a = 2; function make() { { let a = 3; } return () => a; }", "a")).toEqual([]);
});

test("a `var` that is initialized more than once is reassigned", () => {
  expect(settled("var a = 1; use(() => a); var a = 2;", "a")).toEqual([]);
  expect(settled("while (more()) { var a = next(); use(() => a); }", "a")).toEqual([]);
  expect(settled("function make() { return () => a; } var a = 1;", "a")).toEqual(["a"]);
});

test("a hoisted function can run before an assignment that precedes it in the source", () => {
  expect(settled("let a = 1; make(); a = 2; function make() { use(() => a); }", "a")).toEqual([]);
});

test("no variable is stable in a script that uses eval", () => {
  expect(settled("const a = 1; use(() => a); eval('a')", "a")).toEqual([]);
});

test("an undefined variable may still be assigned, but an undefined parameter is stable", () => {
  const source = "function make(a) { let b; return () => [a, b]; }";
  const { variables } = SourceCode.ofModule(source);
  const range = { start: source.indexOf("() =>"), end: source.indexOf("; }") };
  expect([variables.isEffectivelyFinal("a", range, true), variables.isEffectivelyFinal("b", range, true)]).toEqual([
    true,
    false,
  ]);
});

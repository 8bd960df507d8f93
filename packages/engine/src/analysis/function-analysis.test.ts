import { describe, expect, it } from "vitest";
import { analyzeFunction, type FunctionInfo, functionInfo, inSloppyCode } from "./function-analysis.js";

const info = (fn: Function | string): FunctionInfo => functionInfo(typeof fn === "string" ? fn : fn.toString());

const BLOCK_FUNCTION = "function f() { if (x) { function g() {} } return g }";

it("in sloppy mode, a function declared in a block is visible in the whole function", () => {
  expect(inSloppyCode(BLOCK_FUNCTION, analyzeFunction(BLOCK_FUNCTION)).info.freeNames).toEqual(["x"]);
});

describe("free names", () => {
  const table: Record<string, { text: string; free: string[] }> = {
    "bodies and parameters": { text: "(a, b = c) => a + b + d", free: ["c", "d"] },
    patterns: { text: "({ a, b: [c], ...d }) => [a, c, d, e]", free: ["e"] },
    "var is hoisted out of blocks": { text: "function f() { if (x) { var y = 1 } return y }", free: ["x"] },
    "let is not": { text: "() => { { let y = 1 } return y }", free: ["y"] },
    "functions in blocks": { text: BLOCK_FUNCTION, free: ["g", "x"] },
    "await at the top of a module": {
      text: "class A extends (await load()).Base { m() { return x } }",
      free: ["x"],
    },
    "own name": { text: "function f(n) { return f(n - 1) }", free: [] },
    "catch, loops, labels": {
      text: "() => { for (const a of b) { try { c } catch ({ d }) { d } } e: for (;;) { break e } }",
      free: ["b", "c"],
    },
    "switch scope": { text: "(x) => { switch (x) { case y: let z = 1; return z } return z }", free: ["y", "z"] },
    "properties are not names": { text: "(o) => o.p + o[q] + ({ r: s, t }).r", free: ["q", "s", "t"] },
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is a function's text
    "templates and tags": { text: "() => tag`${a}` + `${b}`", free: ["a", "b", "tag"] },
    "class, excluding the parts that run once at definition": {
      text: "class A extends B { [k] = f; static s = t; static { u } m(x) { return x + v } #p = w }",
      free: ["f", "v", "w"],
    },
    "class inside": { text: "() => class extends B { [k]() {} static s = t }", free: ["B", "k", "t"] },
    methods: { text: "async *m(a) { yield a + b }", free: ["b"] },
    accessors: { text: "get [k]() { return a }", free: ["a"] },
    "assignment targets": {
      text: "() => { [a.b, c] = d; ({ e, f: g = h } = d) }",
      free: ["a", "c", "d", "e", "g", "h"],
    },
    "options of a dynamic import": { text: "() => import(a, b)", free: ["a", "b"] },
    "defaults do not see the body's variables": { text: "(a = b) => { var b; return a }", free: ["b"] },
    "eval and with do not hide bindings": { text: "function f(a) { with (o) { eval(a) } }", free: ["eval", "o"] },
    "arguments is local": { text: "function f() { return () => arguments }", free: [] },
  };
  for (const [name, { text, free }] of Object.entries(table)) {
    it(name, () => expect(info(text).freeNames).toEqual(free));
  }
});

describe("kinds", () => {
  it("distinguishes function kinds", () => {
    expect(info(() => 1).kind).toBe("arrow");
    expect(info(function f() {}).kind).toBe("function");
    expect(info(class {}).kind).toBe("class");
    expect(info({ m() {} }.m).kind).toBe("method");
    expect(info("get a() { return 1 }").kind).toBe("get");
    expect(info("set a(v) { }").kind).toBe("set");
    expect(info(parseInt).kind).toBe("native");
    expect(info("() => { % }").kind).toBe("unknown");
    expect(info("async () => 1")).toMatchObject({ isAsync: true, isGenerator: false });
    expect(info("*g() {}")).toMatchObject({ kind: "method", isGenerator: true });
    expect(info("#secret() { return 1 }").kind).toBe("method");
    expect(info("() => new.target").usesNewTarget).toBe(true);
  });
});

describe("writes", () => {
  it("to names and into objects", () => {
    const { assignedNames, mutatedNames } = info(
      "(x) => { n += x; [m] = x; seen[x] = 1; delete cache.a; list.push(x); read.get(x) }",
    );
    expect(assignedNames).toEqual(["m", "n"]);
    expect(mutatedNames).toEqual(["cache", "list", "seen"]);
  });
});

describe("this", () => {
  it("is used by the function itself or by its arrows, not by functions inside", () => {
    expect(info("function f() { return () => this }").usesThis).toBe(true);
    expect(info("function f() { return function () { return this } }").usesThis).toBe(false);
    expect(info("m() { return this.a + this.b() }").thisMembers).toEqual(expect.arrayContaining(["a", "b"]));
    expect(info("m() { return [this.a, this] }").thisMembers).toBeUndefined();
    expect(info("m() { return super.m() }").usesSuper).toBe(true);
  });
});

it("returns the range of an arrow's expression body", () => {
  const text = "(x) => (x * k)";
  const { expression } = info(text);
  expect(text.slice(expression?.start, expression?.end)).toBe("x * k");
  expect(info("(x) => { return x }").expression).toBeUndefined();
});

it("treats a `var` that redeclares a parameter as that parameter", () => {
  const uses = analyzeFunction("(x) => { var x = x.a; return x }").free?.parameterUses.get("x");
  expect(uses?.map(({ access }) => access)).toEqual(["write", "read", "read"]);
});

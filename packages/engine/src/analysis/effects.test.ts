import { expect, it } from "vitest";
import { hasSideEffects, onlyReadsArguments } from "./effects.js";
import { DATA, FunctionInfo, UNKNOWN, type ValueInfo } from "./function-info.js";

const fn = (source: string, captures: Record<string, ValueInfo> = {}) =>
  FunctionInfo.of(source, new Map(Object.entries(captures)));

const CAPTURES: Record<string, ValueInfo> = {
  data: DATA,
  opaque: UNKNOWN,
  twice: fn("(x) => x * 2"),
  next: fn("() => ++n", { n: UNKNOWN }),
  callsNext: fn("(x) => x + next()", { next: fn("() => ++n", { n: UNKNOWN }) }),
  math: { kind: "module", members: new Map([["twice", fn("(x) => x * 2")]]) },
};

it.each([
  "(x) => x * data.rate + Math.sqrt(x) + Math.PI",
  "function f(line) { const [a, , b = 0] = line.split(','); return { a, b: Number(b) }; }",
  "(x) => twice(x) + math.twice(x) + (0, math.twice)(x)",
  "(xs) => xs.map(twice).filter((x) => data.has(x)).filter(Boolean)",
  "(xs) => { const out = []; for (const x of xs) out.push(x); out[0] = 1; return out; }",
  "(x) => { if (x < 0) throw new Error('negative: ' + x); let s = 0; s += x; return s; }",
])("finds no side effects in %s", (source) => {
  expect(hasSideEffects(fn(source, CAPTURES))).toBe(false);
});

it.each([
  "(x) => next()",
  "(x) => callsNext(x)",
  "(xs) => xs.map(next)",
  "(x) => opaque.field",
  "(x) => { data.count++; }",
  "(x) => { [data.a] = x; }",
  "(x) => { delete data.a; }",
  "(x) => data.push(x)",
  "(x) => { x.seen = true; }",
  "(x) => { const alias = data; alias.push(x); }",
  "(x) => { const { list } = { list: data }; list.push(x); }",
  "(x) => Math.random()",
  "(x) => console.log(x)",
  "(x) => { someGlobal = x; }",
  "(x) => { Math.floor = x; }",
  "(x) => x.unknownMethod()",
  "(x) => x()",
  "(x) => math.other(x)",
  "(x) => [twice]",
  "(x) => () => x",
  "(x) => ({ get a() { return 1; } })",
  "(x) => x.constructor",
  "function f(x) { return f; }",
  "function (x) { return this; }",
  "function (x) { return arguments; }",
  "function* (x) { yield x; }",
  "async (x) => x",
  "(x) => eval(x)",
])("assumes side effects in %s", (source) => {
  expect(hasSideEffects(fn(source, CAPTURES))).toBe(true);
});

it("does not mistake a captured or local name for the built-in that it shadows", () => {
  expect(hasSideEffects(fn("(x) => Math.floor(x)", { Math: UNKNOWN }))).toBe(true);
  expect(hasSideEffects(fn("(x, Number) => Number(x)"))).toBe(true);
});

it("tells a function that only reads its arguments from one that may modify them", () => {
  const reads = (list: number[]) => list.length;
  const writes = (list: number[]) => list.push(1);
  const sends = (edge: { send(value: number): void }) => edge.send(1);
  expect([reads, writes, sends].map((f) => onlyReadsArguments(f, []))).toEqual([true, false, false]);
  expect(onlyReadsArguments(sends, ["send"])).toBe(true);
});

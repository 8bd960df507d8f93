/**
 * Common ways to write functions on vectors, and lookalikes that retain or mutate a vector or inspect its buffer. They
 * are source strings, so that no compiler transforms them and each use gets its own helpers and state.
 */

const HELPERS = `"use strict";
  const w = Float64Array.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), kept = [], one = [1, 2, 3];
  const lazy = { map: (f) => ({ later: f }), reduce(f) { kept.push(f); return kept[0](0, 1, 0) } };
  const add = (a, b) => a.map((v, i) => v + (b[i] ?? 0));
  const mul = (a, k) => a.map((v) => v * k);
  const dot = (a, b) => a.reduce((sum, v, i) => sum + v * (b[i] ?? 0), 0);
  const dotOf = (a, b) => dot(a, b);
  function sum(a, b) { const c = new Float64Array(a.length); for (let i = 0; i < a.length; i++) c[i] = a[i] + (b[i] ?? 0); return c }
  function sparse(at) { const c = new Int16Array(9); c[at % 9] += at; return c }
  function noted(a) { const c = a.map((v) => v + 1); kept.push(c); return c }
  function notedBy(a) { const c = a.map((v) => v + 1); keep(c); return c }
  function keep(a) { kept.push(a); return kept[0][0] + kept.at(-2)?.[0] || 0 }
  const math = { mul, dot }, rules = { look: dot, keep };
  const maybe = (a, k) => { if (k === 1) return a; return a.map((v) => v * k) };`;

// biome-ignore lint/suspicious/noExplicitAny: a source string has no type
export const functionOf = (text: string): ((...args: any[]) => any) => new Function(`${HELPERS} return ${text}`)();

/** From a row `{ x, y }` to a vector. */
const BASIC_MAPS = [
  "(p) => mul(p.x, dot(w, p.x))",
  "(p) => math.mul(p.x, (0, math.dot)(w, p.x))",
  "({ x, y }) => add(x, mul(x, y))",
  "(p) => { const a = mul(p.x, 2), b = mul(p.x, 3); return sum(a, b) }",
  "(p) => { if (p.y === 1) return mul(p.x, -1); return sum(p.x, w) }",
  "(p) => Float32Array.from(p.x, (v, i) => v * w[i])",
  "(p) => Int32Array.from({ length: 9 }, (_, i) => p.x[i] * p.y)",
  "(p) => sparse(p.y + 7)",
];

export const MAPS = [
  ...BASIC_MAPS,
  "(p) => p.x",
  "(p) => p.x.map((v) => v + p.y)",
  "(p) => { dotOf(w, p.x); return p.x }",
  "(p) => { p.x[0] = 99; return p.x }",
  "(p) => one",
  "(p) => [rules.keep(p.x)]",
  "(p) => { const z = rules.look(p.x, w); rules.look = keep; return [z] }",
  "(p) => { const z = dot(p.x, w); { const dot = keep; return [z, dot(p.x)] } }",
  "(p) => maybe(p.x, p.y)",
  "(p) => [noted(p.x)[0], kept[0][0]]",
  "(p) => [notedBy(p.x)[0], kept[0][0]]",
  "(p) => [keep(mul(p.x, 2))]",
  "(p) => [dot(lazy, p.x), dotOf(lazy, p.x)]",
  "(p) => { kept.push(add(lazy, p.x)); return [kept[0].later(0, 0)] }",
  "(p) => { let { x } = p; return [p.x[p.y], keep(x)] }",
  "(p) => { const { x: a, x: b } = p; return [a[p.y * 1], keep(b)] }",
  "(p) => { let { x } = p; return [p.x[p.y * 1], keep(x)] }",
  "(p) => { let a = p.x; for (let i = 0; i < 3; i++) a = sum(a, a.toReversed()); return a }",
  "(p) => { const z = mul(p.x, 2)[0]; { const mul = (a) => [z, a[1]]; return mul(p.x, 5) } }",
  "(p) => Array.from({ length: 3 }, (_, k) => mul(p.x, k)).map((a) => a[1])",
  "p=>{return[p.x.map(v=>v*2).reduce((s,v)=>s+v,0)%1e3,(p.x).reduce((m,v)=>Math.max(m,v),0)].map(v=>v+1)}",
  "(p) => p.x.reduce((all, v) => [...all, v * 2], []).map((v) => v + 1).map((v) => v - p.y)",
  "(p) => [p.none?.all.reduce((s, v) => s + v, 0) ?? 7]",
  "(p) => { let s = 0\n p.x.forEach((v, i) => { s += v * i })\n return [s] }",
];

/** Functions that merge two vectors. */
const BASIC_MERGES = [
  "add",
  "sum",
  "(a, b) => add(a, b)",
  "(a, b) => sum(a, b)",
  "function (a, b) { return a.map((v, i) => Math.max(v, b[i] ?? 0) + a[0] % 3) }",
];

export const MERGES = [
  ...BASIC_MERGES,
  "(a, b) => add(b, a)",
  "function plus(a, b) { return a.map((v, i) => v + (b[i] ?? 0)) }",
  "function own(a, b) { return a.map((v) => v + own.length) }",
  "function (a, b) { return a.map((v) => v + arguments[1][0]) }",
  "(a, b) => a.map((v, i) => a[a.length - 1 - i] + (b[i] ?? 0))",
  "(a, b) => Float64Array.from({ length: 9 + (Math.abs(b[0]) & 1) }, (_, i) => (a[i] ?? 0) + 1)",
  "(a, b) => { const k = keep(a) % 5; return a.map((v) => v + k) }",
  "(a, b) => { const k = keep(b) % 5; return a.map((v) => v + k) }",
];

/** Functions that merge two `[vector, count]` values. */
export const PAIR_MERGES = [
  "([a, m], [b, n]) => [add(a, b), m + n]",
  "([a, m], [b, n]) => [sum(a, b), a[0] + n]",
  "([a], [b]) => [sum(a, b), a]",
  "([a, m], [b]) => [sum(a, b), m === 1 ? b : m]",
  "([a], [b]) => [sum(a, b), b]",
  "(a, b) => [add(a[0], b[0]), a[1] + b[1]]",
  "(a, b) => [sum(a[0], b[0]), a[0]]",
  "function (a, b) { return [a[0], a[1] + b[0][0]] }",
  "(a, b) => [sum(a[0], b[0]), a.length]",
  "(a, b) => [a[0].map((v, i) => v + (b[0][i] ?? 0)), a[1] + b[1]]",
];

/** Functions that merge two `{ g: vector, n: count }` values. */
export const OBJECT_MERGES = [
  "(a, b) => ({ g: add(a.g, b.g), n: a.n + b.n })",
  "(a, b) => ({ g: a.g.map((v, i) => v + (b.g[i] ?? 0)), n: a.n + b.n })",
  "({ g, n }, b) => ({ g: sum(g, b.g), n: n + g[0] })",
  "(a, b) => ({ g: sum(a.g, b.g), n: a.g })",
  "({ g, g: h }, b) => ({ g: sum(g, b.g), n: h })",
  "(a, b) => ({ g: sum(a.g, b.g), n: a.n === 1 ? b : a.n })",
  "(a, b) => ({ g: sum(a.g, b.g), n: b })",
  "(a, b) => (a.g[1] >= b.g[1] ? a : b)",
  "(a, b) => { for (let i = 0; i < 9; i++) a.g[i] += b.g[i]; return a }",
];

/** From all rows to some values. */
export const PARTITION_FUNCTIONS = [
  "(rows) => { let s = 0; for (const p of rows) s += dot(w, p.x) * p.y; return [s] }",
  "function* (rows) { for (const { x } of rows) yield x.map((v) => v + 1) }",
  "function* (rows) { for (const p of rows) { const { x, y } = p; yield x[y * 1] } }",
  "function* (rows) { for (const { x } of rows) yield [x[x.length - 1], x.byteOffset] }",
  "function* (rows) { for (const p of rows) { const { x: { byteOffset } } = p; yield [dot(w, p.x), byteOffset] } }",
  "function* (rows) { const name = 'byteOffset'; for (const p of rows) yield [dot(w, p.x), p.x[name]] }",
  "function* (rows) { for (const p of rows) { keep(p.x); yield kept.at(-1).byteOffset } }",
  "function* (rows) { for (const p of rows) { const q = p; yield [dot(w, p.x), q.x.byteOffset] } }",
];

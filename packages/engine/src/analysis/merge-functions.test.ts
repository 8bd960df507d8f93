import { expect, test } from "vitest";
import { countsInField } from "./merge-functions.js";

test.each([
  [true, "(a, b) => ({ n: a.n + 1, total: Math.round(a.total + b.total) })"],
  [true, "(a, b) => ({ ...a, ...b, n: 1n + a.n })"],
  [true, "(a) => ({ n: a.n + 1 })"],
  [true, "(a, b) => ({ n: (a.n ?? 1) + 1, total: a.total + b.total })"],
  [true, "(a, b) => ({ late: b.isLate ? a.late + 1 : a.late })"],
  [true, "(a, b) => { a.n++; a.total += b.total; return a; }"],
  [true, "(a, b) => { a.stats.n += 1; a.stats.total += b.stats.total; return a; }"],
  [true, "function (a, b) { if (b.isLate) a.late = a.late + 1; return a; }"],
  [true, "(a, b) => { const n = a.n + 1; return { n, mean: (a.mean * a.n + b.mean) / n }; }"],
  [true, "(a, b) => { const sum = { ...a }; sum.n += 1; return sum; }"],
  [true, "(a, b) => [a[0] + b[0], a[1] + 1]"],
  [true, "([sum, n], [x]) => [sum + x, n + 1]"],
  [true, "({ n, total }, b) => { const { total: more } = b; return { n: n + 1, total: total + more }; }"],
  [false, "(a, b) => ({ n: a.n + b.n })"],
  [false, "(a, b) => ({ repeats: a.repeats + 1 + b.repeats })"],
  [false, "(a, b) => { a.repeats += 1; a.repeats += b.repeats; return a; }"],
  [false, "(a, { repeats }) => { a.repeats++; a.repeats += repeats; return a; }"],
  [false, "(a, b) => { const { id, ...rest } = b; a.n++; a.n += rest.n; return a; }"],
  [false, "(a, [, ...rest]) => { a[1]++; a[1] += rest[0]; return a; }"],
  [false, "(a, b) => { let other = a; other = b; a.n++; a.n += other.n; return a; }"],
  [false, "(a, b) => { a.repeats++; return addRepeats(a, b); }"],
  [false, "(a, b) => { a.repeats++; a.repeats += b.getRepeats(); return a; }"],
  [false, "(a, b) => { a.repeats++; a[name] += b[name]; return a; }"],
  [false, "(a, b) => ({ id: a.id, next: a.id + 1 })"],
  [false, "(a, b) => ({ to: b.to, isWhole: b.from === a.to + 1 })"],
  [false, "(a, b) => ({ text: a.text + '.', n: a.n + 0 })"],
  [false, "(a, b) => { for (const guest of b.guests) a.n += 1; return a; }"],
  [false, "(a, b) => { b.guests.forEach(() => a.n++); return a; }"],
  [false, "(n) => n + 1"],
  [false, "(...all) => ({ n: all[0].n + 1 })"],
])("countsInField is %s for %s", (expected, source) => {
  expect(countsInField(new Function(`return ${source}`)())).toBe(expected);
});

import { expect, test } from "vitest";
import { DATA, FunctionInfo } from "../../analysis/function-info.js";
import { mayTryReducer } from "../../analysis/merge-functions.js";
import { copyRow } from "../../columnar/values/row-copier.js";
import { ReducerCheck } from "./reducer-check.js";

/** Reduces each partition, and then their results. Returns whether that is refused. */
function isRefused(f, partitions) {
  let refusals = 0;
  const newCheck = () => new ReducerCheck(f, () => refusals++);
  const [first, ...others] = copyRow(partitions).map((values) => {
    const check = newCheck();
    const result = values.reduce((state, value) => {
      if (check.isSampling) check.add("key", state, value);
      return f(state, value);
    });
    return check.marked("key", result);
  });
  const reader = newCheck();
  others.reduce((total, sent) => f(total, reader.unmarked(sent, [total])), reader.unmarked(first));
  return refusals > 0;
}

const AMOUNTS = [19.99, 3.8, -23.79, 0.1, 0.2, -0.3];
const instantOf = (x) => Temporal.Instant.fromEpochMilliseconds(Math.round(x * 100));
const inPartitionsOf = (size, values) =>
  Array.from({ length: values.length / size }, (_, at) => values.slice(at * size, (at + 1) * size));

test.each([
  ["a sum of amounts that cancel", false, (x) => x, (a, b) => a + b],
  ["a sum as text", false, String, (a, b) => String(Number(a) + Number(b))],
  ["a product", false, (x) => x * 1e40, (a, b) => a * b],
  ["a sum in a new field", false, (x) => ({ x }), (a, b) => ({ sum: (a.sum ?? a.x) + (b.sum ?? b.x) })],
  ["the longer list first", false, (x) => [x], (a, b) => (a.length < b.length ? [...b, ...a] : [...a, ...b])],
  ["a union in place", false, (x) => new Set([x]), (a, b) => [...b].reduce((all, x) => all.add(x), a)],
  ["the latest row", false, (x) => ({ at: new Date(x * 100) }), (a, b) => (a.at > b.at ? a : b)],
  ["a weighted mean", false, (x) => [x, 1], ([x, m], [y, n]) => [(x * m + y * n) / (m + n), m + n]],
  ["a count of calls", true, (x) => ({ x, n: 1 }), (a, b) => ({ x: a.x + b.x, n: a.n + 1 })],
  ["a sum in a label", false, (x) => ({ x }), (a, b) => ({ x: a.x + b.x, label: `EUR ${a.x + b.x}` })],
  ["the later instant", false, instantOf, (a, b) => (Temporal.Instant.compare(a, b) > 0 ? a : b)],
  ["a count beside an instant", true, (x) => ({ at: instantOf(x), n: 1 }), (a, b) => ({ at: b.at, n: a.n + 1 })],
  ["lost ids", true, (id) => ({ id }), (a, b) => ({ ...a, others: [...(a.others ?? []), b.id] })],
  ["a mean of means", true, (x) => x, (a, b) => (a + b) / 2],
  ["a sum of squares", true, (x) => x, (a, b) => a + b * b],
  ["nested lists", true, (x) => x, (a, b) => (Array.isArray(a) ? [...a, b] : [a, b])],
  ["a push of one item", true, (x) => [x], (a, b) => a.push(b[0]) && a],
])("%s is refused: %s", (_, expected, toValue, f) => {
  const values = AMOUNTS.map((x) => toValue(x));
  expect([2, 3].map((size) => isRefused(f, inPartitionsOf(size, values)))).toEqual([expected, expected]);
  // Both of these give the result of a loop.
  expect([1, 6].map((size) => isRefused(f, inPartitionsOf(size, values)))).toEqual([false, false]);
});

test("a large earlier result does not hide a wrong count", () => {
  const f = (a, b) => ({ n: a.n + 1, x: b.x });
  expect(isRefused(f, [[{ n: 1e6 }], [{ n: 1 }, { n: 1 }, { n: 1 }]])).toBe(true);
});

test.each([
  ["(a, b) => a + b * limit", true],
  ["(a, b) => { a.n += b.n; a.ids.push(b.id); a.seen.add(limit); return a; }", true],
  ["(a, b) => { const { ids } = a; ids.push(b.id); return Object.assign(a, b); }", true],
  ["(a, b) => [...a, ...b].sort().slice(0, limit)", true],
  ["(a, b) => append(a, b)", true],
  ["(a, b) => append(table, b)", false],
  ["(a, b) => { const alias = table; alias.push(b); return a; }", false],
  ["(a, b) => Object.assign(table, b)", false],
  ["(a, b) => cents(a + b)", false],
  ["(a, b) => +(a + b).toFixed(2)", false],
  ["(a, b) => (Math.random() < 0.5 ? a : b)", false],
  ["(a, b) => ({ ...b, at: new Date() })", false],
  ["(a, b) => { console.log(b); return a; }", false],
])("%s may be tried: %s", (source, expected) => {
  const captures = new Map([
    ["limit", DATA],
    ["table", DATA],
    ["append", FunctionInfo.of("(list, x) => { list.push(x); return list; }", new Map())],
    ["cents", FunctionInfo.of("(x) => Math.round(x * 100) / 100", new Map())],
  ]);
  expect(mayTryReducer(FunctionInfo.of(source, captures))).toBe(expected);
});

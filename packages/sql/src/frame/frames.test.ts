/** The rules that read frames, on trees that are built by hand. No query runs. */

import { describe, expect, it } from "vitest";
import type { Trait } from "../base/traits.js";
import { footprintOf } from "../expression/footprint.js";
import { type Bound, call, literal, template } from "../expression/node.js";
import { requireIncremental } from "../incremental/refusals.js";
import type { Table } from "../sources/table.js";
import { scalarType } from "../types/sql-type.js";
import { filter, project } from "./merge.js";
import { type Frame, framesIn, type JoinFrame, wholeFootprint } from "./node.js";
import { mayVary } from "./share.js";

const columns = ["a", "b"].map((name) => ({ name, id: name }));
const stored = columns.map(({ name }) => ({ name, type: scalarType("INTEGER") }));
const scan: Frame = { kind: "scan", table: 1, stored, columns };
const [a, b] = columns.map(({ id }): Bound => ({ kind: "column", id })) as [Bound, Bound];

const plus = (x: Bound, y: Bound = literal("1")) => call("+", x, y);
const having = (trait: Trait, operand = a) => template([operand], (x) => `${trait}(${x})`, [trait]);
const select = (input: Frame, first: Bound, second = b) =>
  project(input, [
    { name: "a", value: first },
    { name: "b", value: second },
  ]);
const limit = (input: Frame): Frame => ({ kind: "limit", input, clause: "LIMIT", count: 1, columns });
const sort = (input: Frame, key = a): Frame => ({ kind: "sort", input, keys: [key], columns });
const distinct = (input: Frame, ...keys: string[]): Frame => ({ kind: "distinct", input, keys, columns });
const watermark = (input: Frame): Frame => ({ kind: "watermark", input, time: "a", columns });
const union = (left: Frame, right: Frame): Frame => ({ kind: "set", left, right, operator: "UNION ALL", columns });
const aggregate = (input: Frame, value: Bound): Frame => ({
  kind: "aggregate",
  input,
  keys: [a],
  grouping: "",
  values: [a, value],
  columns,
});
const join = (right: Frame, how: JoinFrame["how"] = "inner", condition = a): Frame => ({
  kind: "join",
  left: scan,
  right,
  how,
  conditions: [condition],
  values: [a, b],
  columns,
});

describe("merging", () => {
  const computed = select(scan, plus(a));
  const twice = (input: Frame, id: "a" | "b", between = (rows: Frame) => rows) => {
    const step = (rows: Frame) => (id === "a" ? select(rows, call("upper", a)) : select(rows, a, call("upper", b)));
    return step(between(step(input)));
  };
  const large = Array.from({ length: 11 }).reduce<Bound>((sum) => plus(sum), a);

  it.each<[string, number, Frame]>([
    ["plain expressions", 1, select(computed, plus(a))],
    ["a plain filter", 1, filter(computed, a)],
    ["two plain filters", 1, filter(filter(scan, a), b)],
    ["a udf that is passed on once", 1, select(select(scan, having("udf")), a, plus(b))],
    ["a udf that is passed on twice", 2, select(select(scan, having("udf")), a, a)],
    ["a random value in an expression", 2, select(select(scan, having("random")), plus(a))],
    ["a filter on a udf's result", 2, filter(select(scan, having("udf")), a)],
    ["a filter with a udf", 2, filter(computed, having("udf", b))],
    ["a step after a filter with a udf", 2, filter(filter(scan, having("udf")), b)],
    ["a costly function in an expression", 2, select(select(scan, call("upper", a)), plus(a))],
    ["a cast in an expression", 2, select(select(scan, call("cast", a)), plus(a))],
    ["an expression in a costly function", 2, select(computed, call("upper", a))],
    ["two columns, each in two steps", 2, twice(twice(scan, "a"), "b")],
    ["the same with a filter between the steps", 3, twice(twice(scan, "a"), "b", (rows) => filter(rows, a))],
    [
      "a value that is still read above",
      3,
      select(select(select(scan, call("upper", a)), plus(a, b), call("upper", b)), a, plus(b)),
    ],
    ["a constant, whose type could change", 2, select(select(scan, literal("1")), plus(a))],
    ["an expression that would no longer be checked", 2, select(computed, b)],
    ["an expression that grows too large", 2, select(select(scan, large), plus(a))],
    ...(["window", "generator", "aggregate", "subquery", "star", "draw"] as const).flatMap(
      (trait): [string, number, Frame][] => [
        [`${trait} above`, 2, select(filter(scan, b), having(trait))],
        [`${trait} below`, 2, filter(select(scan, having(trait)), b)],
      ],
    ),
  ])("%s: %i SELECTs", (_, count, frame) => {
    expect(framesIn(frame).filter(({ kind }) => kind === "select")).toHaveLength(count);
  });

  it("substitutes the values below, and keeps the conditions in their order", () => {
    const frame = select(filter(select(filter(scan, b), plus(a)), a), b, a);
    expect(frame).toMatchObject({ input: scan, values: [b, plus(a)], conditions: [b, plus(a)] });
  });
});

describe("sharing", () => {
  const sources = (type: "INTEGER" | "DOUBLE", varies = false) => ({
    describe: async (frame: Frame) => [{ name: "b", type: scalarType(frame === scan ? type : "INTEGER") }],
    tableOf: () => ({ mayVary: varies }) as Table,
  });

  it.each<[string, boolean, Frame]>([
    ["a scan", false, scan],
    ["a sort of a join", false, sort(join(scan))],
    ["distinct", false, distinct(scan, "a", "b")],
    ["a sum of integers", false, aggregate(scan, call("sum", b))],
    ["dropDuplicates", true, distinct(scan, "a")],
    ["a limit", true, limit(scan)],
    ["a limit on the right side of a join", true, sort(join(limit(scan)))],
    ["a udf in a filter", true, filter(scan, having("udf"))],
    ["a random value", true, select(scan, plus(having("random")))],
    ["a seeded draw", true, select(scan, having("draw"))],
  ])("%s may vary: %s", async (_, expected, frame) => {
    expect(await mayVary(frame, sources("INTEGER"))).toBe(expected);
  });

  it("a sum of doubles may vary, and so may a table that says so", async () => {
    expect(await mayVary(aggregate(scan, call("sum", b)), sources("DOUBLE"))).toBe(true);
    expect(await mayVary(aggregate(scan, call("sum", a)), sources("DOUBLE"))).toBe(false);
    expect(await mayVary(aggregate(scan, call("max", b)), sources("DOUBLE"))).toBe(false);
    expect(await mayVary(sort(scan), sources("INTEGER", true))).toBe(true);
  });
});

describe("inherited footprint", () => {
  const marked = template([{ kind: "parameter", name: "p" }, { kind: "column", id: "X" }, literal("'s'")], String, [
    "udf",
  ]) as Bound;

  it.each<[string, Bound]>([
    ["a call", plus(literal("1"), marked)],
    ["a template", having("clock", marked)],
    ["a window", { kind: "window", name: "sum", operands: [marked, literal("()")] }],
    [
      "the operand of a lambda",
      { kind: "lambda", operands: [marked], body: literal("1"), variables: () => ({}), write: String },
    ],
    ["the body of a lambda", { kind: "lambda", operands: [], body: marked, variables: () => ({}), write: String }],
  ])("pass through %s", (_, node) => {
    const { columns, parameters, strings, traits } = footprintOf(node);
    expect([[...columns], [...parameters], [...strings], traits.has("udf")]).toEqual([["x"], ["p"], ["'s'"], true]);
  });

  it("a function over a window is no aggregate", () => {
    const { traits } = footprintOf({ kind: "window", name: "sum", operands: [a, literal("()")] });
    expect([...traits.keys()].sort()).toEqual(["sum", "window"]);
  });

  it.each<[string, Frame]>([
    ["a filter", limit(filter(scan, marked))],
    ["a sort key", sort(scan, marked)],
    ["an aggregate", aggregate(scan, marked)],
    ["the condition of a join", join(scan, "inner", marked)],
    ["the right side of a union", union(scan, select(scan, marked))],
    ["a shared frame", { kind: "shared", name: "s", input: select(scan, marked), columns }],
  ])("reach the root from %s", (_, frame) => {
    expect([...wholeFootprint(frame).parameters]).toEqual(["p"]);
  });
});

describe("a stream", () => {
  const totals = aggregate(watermark(scan), call("sum", b));

  it.each<[string, Frame]>([
    ["functions of one row", select(scan, having("udf"), having("generator"))],
    ["a left join with a static side of any kind", join(limit(sort(scan)), "left")],
    ["dropDuplicates before an aggregation", aggregate(distinct(scan, "a"), call("count", b))],
    ["a filter after an aggregation", filter(totals, b)],
  ])("computes %s", (_, frame) => {
    expect(() => requireIncremental(frame)).not.toThrow();
  });

  it.each<[string, Frame]>([
    ["limit", filter(limit(scan), a)],
    ["sort", sort(scan)],
    ["set", union(scan, scan)],
    ["the window function", select(scan, having("window"))],
    ["the aggregate aggregate here", select(scan, having("aggregate"))],
    ["rand and randn with a seed", filter(scan, having("draw"))],
    ["subquery", select(scan, having("subquery"))],
    ["a right join", join(scan, "right")],
    ["a full join", join(scan, "full")],
    ["the aggregate collectList", aggregate(scan, plus(call("collect_list", b)))],
    ["groupBy or agg after an aggregation", aggregate(filter(totals, b), call("sum", b))],
    ["dropDuplicates after an aggregation", distinct(totals, "a")],
    ["withWatermark after an aggregation", watermark(totals)],
  ])("refuses %s", (name, frame) => {
    expect(() => requireIncremental(frame)).toThrow(`does not support ${name}`);
  });
});

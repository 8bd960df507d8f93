import { expect, it } from "vitest";
import { hasRowOrder, nodesWhoseOrderMatters, requireOrder } from "./row-order.js";

const source = () => ({ kind: "source", parents: [] });
const stateless = (...parents) => ({ kind: "stateless", parents });
const stateful = (operator, parent = source()) => ({ kind: "stateful", operator, parents: [parent] });
const totals = stateful({ isAggregation: true });
const windows = { ...totals, delayMs: 0 };
const one = source();

it("tells the order of a stream", () => {
  expect(
    [stateless(one, source()), stateful({ passesRowsOn: true }), stateless(totals), windows].map((node) =>
      requireOrder(node),
    ),
  ).toEqual(["rows", "rows", "totals", "windows"]);
  expect(() => requireOrder(stateful({ name: "join" }))).toThrow("after join");
  expect(() => requireOrder(stateless(one, stateless(one)))).toThrow("two streams of one source");
  expect(() => requireOrder(stateless(one, totals))).toThrow("union with totals");
  expect(() => requireOrder(stateless(windows))).toThrow("event time is lost");
});

it("judges a transform by its RDDs", () => {
  const node = { ...stateless(one), transformSite: "t" };
  const input = { id: 1 };
  const keeps = (...kinds) =>
    hasRowOrder(
      node,
      new Map().set(one, input).set(node, { id: 2, dependencies: kinds.map((kind) => ({ kind, rdd: input })) }),
    );
  expect([keeps("narrow"), keeps("shuffle"), keeps("narrow", "narrow"), keeps()]).toEqual([true, false, false, false]);
});

it("needs the order up to an operator that ignores it", () => {
  const matters = (parent) => nodesWhoseOrderMatters([one, parent, stateful({ ignoresOrder: true }, parent)]).has(one);
  expect([stateless(one), stateful({}, one), { ...stateless(one), transformSite: "t" }].map(matters)).toEqual([
    false,
    true,
    true,
  ]);
});

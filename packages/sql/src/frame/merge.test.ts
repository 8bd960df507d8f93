import { expect, it } from "vitest";
import { call, literal } from "../expression/node.js";
import { filter, project } from "./merge.js";

const column = (id) => ({ kind: "column", id });
const SCAN = { kind: "scan", columns: [{ name: "a", id: "a" }] };
const select = (input, value) => project(input, [{ name: "b", value }]);
const twice = (id) => call("+", column(id), column(id));

it("merges a SELECT into the one below only if that changes no value or error", () => {
  expect(select(select(SCAN, twice("a")), twice("b"))).toMatchObject({
    input: SCAN,
    values: [call("+", twice("a"), twice("a"))],
  });
  expect(filter(select(SCAN, twice("a")), column("b"))).toMatchObject({ input: SCAN, conditions: [twice("a")] });
  const isMerged = (below, above) => select(select(SCAN, below), above).input === SCAN;
  const costly = call("upper", column("a"));
  expect([
    isMerged(costly, column("b")),
    isMerged(costly, twice("b")),
    isMerged(costly, literal("1")),
    isMerged(column("a"), call("count", column("b"))),
  ]).toEqual([true, false, false, false]);
});

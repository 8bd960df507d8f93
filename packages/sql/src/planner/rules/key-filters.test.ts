import { expect, it } from "vitest";
import { withKeyFilters } from "./key-filters.js";

const scan = (id) => ({ kind: "scan", id, columns: [{ name: id }], bindings: [{ name: id }] });
const join = (type) => ({ kind: "join", type, left: scan("a"), right: scan("b") });

it.each([
  ["a filter", { kind: "filter", input: scan("a") }, { left: "a" }, true],
  ["a comparison that matches nulls", scan("a"), { left: "a", nullSafe: true }, false],
  ["a limit", { kind: "limit", input: scan("a") }, { left: "a" }, false],
  [
    "a computed key",
    { kind: "project", input: scan("a"), computed: [{ name: "a", expression: {} }] },
    { left: "a" },
    false,
  ],
  ["the kept side of a left join", join("left"), { left: "a" }, true],
  ["the other side of a left join", join("left"), { left: "b" }, false],
  ["the right side of an inner join", join("inner"), { left: "b" }, true],
  ["a full join", join("full"), { left: "a" }, false],
])("the keys of a small side reach a scan through %s: %#", (_, left, key, reaches) => {
  const large = { fragments: [{ inputs: [{ kind: "scan", scan: key.left }] }] };
  const { fragments } = withKeyFilters({ left, keys: [key] }, "left", large, { fragments: [{ sql: "", inputs: [] }] });
  expect(fragments[0].inputs[0].keyFilters).toHaveLength(Number(reaches));
});

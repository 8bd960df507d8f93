import { expect, it } from "vitest";
import { pruneColumns } from "./prune-columns.js";

const scan = (...names) => ({ kind: "scan", bindings: names.map((name) => ({ name })) });
const reading = (column, unnests) => ({ name: "new", expression: { columns: [column], unnests } });

it.each([
  [{ kind: "filter", conditions: [{ columns: ["c"] }] }, "ac"],
  [{ kind: "project", kept: ["a", "b"], computed: [reading("b"), reading("c", true)] }, "ac"],
  [{ kind: "aggregate", keys: ["a"], calls: [reading("b")], groupings: [] }, "ab"],
  [{ kind: "window", calls: [reading("c")] }, "ac"],
  [{ kind: "distinct", keys: ["b"], order: [{ column: "c" }] }, "abc"],
])("for the output a, %j reads %s", (node, expected) => {
  const pruned = pruneColumns({ node: { input: scan("a", "b", "c"), ...node }, outputs: ["a"] }).node;
  const read = ({ bindings, input }) => bindings?.map(({ name }) => name).join("") ?? read(input);
  expect(read(pruned)).toBe(expected);
});

it("keeps the keys and the conditions of a join", () => {
  const join = {
    kind: "join",
    left: scan("a", "b", "c"),
    right: scan("d", "e", "f"),
    keys: [{ left: "b", right: "d" }],
    conditions: [{ columns: ["f"] }],
    columns: ["a", "e"],
  };
  expect(pruneColumns({ node: join, outputs: ["a"] }).node).toMatchObject({
    left: scan("a", "b"),
    right: scan("d", "f"),
    columns: ["a"],
  });
});

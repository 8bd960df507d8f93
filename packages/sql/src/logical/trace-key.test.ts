import { expect, it } from "vitest";
import { traceKey } from "./trace-key.js";

const scan = (...names) => ({ kind: "scan", id: names[0], bindings: names.map((name) => ({ name })) });
const input = scan("_0", "_1");
const join = (type) => ({ kind: "join", type, left: input, right: scan("_2"), keys: [{ left: "_0", right: "_2" }] });
const computed = (more) => ({
  kind: "project",
  input,
  computed: [{ name: "_3", expression: { sql: '"_0" + 1', ...more } }],
});

it.each([
  ["_3", '("_0" + 1)', computed()],
  ["_3", "a volatile or a JavaScript function", computed({ volatile: true })],
  ["_0", '"_0"', { kind: "aggregate", input, keys: ["_0"] }],
  ["_1", "an aggregation by other columns", { kind: "aggregate", input, keys: ["_0"] }],
  ["_0", "a limit", { kind: "limit", input }],
  ["_0", '"_0", "_2"', join("left")],
  ["_2", '"_0", "_2"', join("inner")],
  ["_1", '"_1", dimension "_2"', join("inner")],
  ["_0", '"_0", a join on other columns', join("mark")],
  ["_2", "a join of the type left, a join of the type left", join("left")],
  ["_0", "a join of the type full, a join of the type full", join("full")],
])("follows %s to %s", (output, expected, node) => {
  expect(
    traceKey({ node, outputs: [output] }, 0)
      .map(([, trace, origins]) => (origins ? `dimension ${trace.sql}` : (trace.sql ?? trace)))
      .sort()
      .join(", "),
  ).toEqual(expected);
});

import { expect, it } from "vitest";
import { scanRequests } from "./scan-requests.js";

const NODES = {
  filter: { kind: "filter", conditions: [{ fields: [] }] },
  project: { kind: "project", computed: [] },
  explode: { kind: "project", computed: [{ expression: { fields: [], unnests: true } }] },
  limit: { kind: "limit", order: [], limit: 5, offset: 2 },
  top: { kind: "limit", order: [{ column: "_1" }], limit: 5, offset: 0 },
  distinct: { kind: "distinct", keys: [], order: [] },
};

it.each([
  ["project limit", 0, 7],
  ["filter project filter limit", 2, undefined],
  ["limit filter", 0, 7],
  ["explode limit", 0, undefined],
  ["top filter", 0, undefined],
  ["distinct limit", 0, undefined],
])("a scan that is followed by %s may apply %i conditions, and stop after %s rows", (steps, conditions, rowLimit) => {
  const node = steps.split(" ").reduce((input, name) => ({ ...NODES[name], input }), { kind: "scan" });
  const [request] = scanRequests({ node, outputs: [] }).values();
  expect([request.conditions.length, request.rowLimit]).toEqual([conditions, rowLimit]);
});

import { expect, it } from "vitest";
import { indexDeletes } from "./delete-index.js";

const DATA = { content: "data", path: "data", recordCount: 10, sequenceNumber: 5n, specId: 1, partition: ["a"] };
const EQUALITY = { content: "equality", equalityIds: [1] };
const VECTOR = { dataPath: "data", blob: { offset: 4, size: 40 }, recordCount: 3 };

// The rules are those of "Scan Planning" in the Iceberg Table Spec.
it.each([
  ["positions of the same commit", [{}], "positionDeletes"],
  ["older positions", [{ sequenceNumber: 4n }], "10"],
  ["positions of another partition", [{ partition: ["b"] }], "10"],
  ["positions of another spec", [{ specId: 2 }], "10"],
  ["positions without a partition", [{ specId: 0, partition: [] }], "10"],
  ["positions of another file", [{ dataPath: "other" }], "10"],
  ["equalities of the same commit", [EQUALITY], "10"],
  ["later equalities", [{ ...EQUALITY, sequenceNumber: 6n }], "equalityDeletes"],
  ["later equalities of another partition", [{ ...EQUALITY, sequenceNumber: 6n, partition: ["b"] }], "10"],
  ["later global equalities", [{ ...EQUALITY, sequenceNumber: 6n, specId: 0, partition: [] }], "equalityDeletes"],
  ["a vector, which replaces positions", [{}, VECTOR], "deletionVector 7"],
])("applies %s", (_, deletes, expected) => {
  const identity = [{ transform: "identity" }];
  const idToSpec = new Map([[], identity, identity].entries());
  const idToPath = new Map([[1, [{ id: 1, name: "id", type: { kind: "primitive", name: "long" } }]]]);
  const entries = deletes.map((entry) => ({ ...DATA, content: "positions", path: "deletes", ...entry }));
  const { rowCount = [], ...kinds } = indexDeletes(entries, { idToSpec, idToPath }, ({ path }) => ({ path }))(DATA);
  expect(Object.keys(kinds).concat(rowCount).join(" ")).toBe(expected);
});

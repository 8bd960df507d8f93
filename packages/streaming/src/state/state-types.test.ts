import { expect, it } from "vitest";
import { TypeCheck, typesOf } from "./state-types.js";

it.each([
  ["a", { sum: 2 }, []],
  ["a", { sum: null }, []],
  ["a", { sum: Number.NaN }, []],
  [1, { sum: 2 }, ["keyConflict"]],
  ["a", { sum: 2n }, ["conflict"]],
  ["a", { sum: 2, count: Number.NaN }, ["notANumber", "newFields"]],
])("case %#: compares the types of a restarted query's state with the stored ones", (key, value, findings) => {
  const changes = new TypeCheck(typesOf({ key: "k", value: { sum: 1 } })).compare(typesOf({ key, value }));
  expect(Object.keys(changes).filter((name) => changes[name]?.length > 0)).toEqual(findings);
});

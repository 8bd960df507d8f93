import { expect, it } from "vitest";
import { Probe, typeInError, typesInPlan } from "./probes.js";

it("finds the different types of a probe in a plan, and its type in an error", () => {
  const { name } = new Probe(1);
  const plan = [
    [name, "DATE"],
    [name, "DATE"],
    [name, "BLOB"],
    ["other", "TIME"],
  ].map(([first, id]) => ({ first, second: { id } }));
  expect([...typesInPlan(plan).values()]).toMatchObject([[{ id: "DATE" }, { id: "BLOB" }]]);
  expect(typeInError(`sqrt(STRUCT(${name} DECIMAL(5, 2), __volley_end INTEGER))`)).toEqual({
    name,
    type: "DECIMAL(5, 2)",
  });
});

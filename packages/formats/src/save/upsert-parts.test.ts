import { expect, it } from "vitest";
import { upsertParts } from "./upsert-parts.js";

const field = (name, ...fields) => ({ name, type: { kind: fields.length > 0 ? "struct" : "array", fields } });

it("lists columns first, and then fields with the index of their struct", () => {
  const parts = upsertParts([field("a"), field("b", field("c", field("d"))), field("e")]);
  expect(parts.map(({ field, parent }) => field.name + (parent ?? ""))).toEqual(["a", "b", "e", "c1", "d3"]);
});

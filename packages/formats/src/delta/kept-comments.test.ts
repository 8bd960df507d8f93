import { expect, it } from "vitest";
import { withKeptComments } from "./kept-comments.js";

const struct = (name, comment, type = "long") => ({ type: "struct", fields: [{ name, type, metadata: { comment } }] });
const table = (schema) => ({ metadata: { schemaString: JSON.stringify(schema) } });
const map = (inner) =>
  struct("m", "m", { type: "map", keyType: inner, valueType: { type: "array", elementType: inner } });

it.each([
  [struct("A"), struct("A", "old")],
  [struct("a", "new"), struct("a", "new")],
  [struct("b"), struct("b")],
])("keeps a comment of the same field unless there is a new one (%#)", (schema, expected) => {
  expect(
    JSON.parse(withKeptComments(table(map(schema)), table(map(struct("a", "old")))).metadata.schemaString),
  ).toEqual(map(expected));
});

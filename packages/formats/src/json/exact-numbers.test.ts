import { expect, it } from "vitest";
import { withExactNumbers } from "./exact-numbers.js";

it.each([
  ["0.12345678901234567890", "string", "0.12345678901234567890"],
  ["0.12345678901234567890", "decimal", "0.12345678901234567890"],
  ["0.12345678901234567890", "number", 0.12345678901234568],
  ["0.12345678901234567890", "unknown", "rejected"],
  ["0.10000000000000001", "unknown", 0.1],
  ["0.30000000000000004", "unknown", 0.1 + 0.2],
])("reads %s in a field of the kind %s as %j", (number, kind, expected) => {
  const text = `{"a":${number}}`;
  let rejected: string | undefined;
  const type = { kind: "struct", fields: [{ name: "a", type: { kind } }] };
  const { a } = withExactNumbers(JSON.parse(text), text, type, () => (rejected = "rejected"));
  expect(rejected ?? a).toBe(expected);
});

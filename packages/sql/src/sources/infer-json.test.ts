import { expect, it } from "vitest";
import { JsonInference } from "./infer-json.js";

it.each([
  [["1", "null"], "BIGINT"],
  [["1", "2.5"], "DOUBLE"],
  [["9223372036854775808"], "HUGEINT"],
  [["0.123456789012345678"], "DECIMAL(38,18)"],
  [['"2026-01-05"', '"x\\":{"'], "VARCHAR"],
  [["1", "true"], "VARCHAR"],
  [["[]", "[[true],[]]"], "BOOLEAN[][]"],
  [['[{"y":1},{"x":"s"}]', '[{"y":0.5}]'], 'STRUCT("y" DOUBLE, "x" VARCHAR)[]'],
  [["[1]", "1"], "JSON"],
])("the values %j have the type %s", (values, sql) => {
  const inference = new JsonInference();
  for (const value of values) inference.addLine(`{"a": ${value}, "b" : true}`);
  expect(inference.columns("a.json", expect.unreachable).map(({ type }) => type.sql)).toEqual([sql, "BOOLEAN"]);
});

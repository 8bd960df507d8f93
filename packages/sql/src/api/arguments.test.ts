import { expect, it } from "vitest";
import {
  givenSchema,
  namedParameters,
  namesInSchema,
  requireFractions,
  requireNames,
  requireUnquotedParameters,
  requireUnquotedValues,
  tablePath,
  templateParts,
} from "./arguments.js";

it("checks names, paths and fractions", () => {
  for (const name of ["", "a\0", 1]) expect(() => requireNames([name], "f")).toThrow("names as strings");
  expect(() => requireNames([], "f", 1)).toThrow("at least one");
  expect(tablePath(new URL("file:///a"), "f")).toEqual("file:///a");
  expect(() => tablePath("", "f")).toThrow("one table");
  expect(requireFractions([0, 1], "f")).toEqual([0, 1]);
  for (const bad of [-0.1, [0, 1.1], "1"]) expect(() => requireFractions(bad, "f")).toThrow("from 0 to 1");
  expect([[], [{ a: 1 }, undefined]].map((given) => namedParameters(given, "f"))).toEqual([{}, { a: 1 }]);
  for (const bad of [[1], [{}, 1]]) expect(() => namedParameters(bad, "f")).toThrow("one object");
});

it("reads a schema in DDL or as type names", () => {
  expect([...givenSchema("b int not null, `1` array<string>", "f").types].flat()).toEqual([
    "b",
    "INTEGER not null",
    "1",
    "VARCHAR[]",
  ]);
  expect(namesInSchema(givenSchema({ a: "int" }, "f"))).toEqual(["a"]);
  for (const bad of [{}, { a: "int", b: 1 }]) expect(() => givenSchema(bad, "f")).toThrow("a schema of zod");
});

it("keeps the backslashes of a template, and refuses values in quotes", () => {
  expect(templateParts(((strings) => strings)`\d\\\``, "f")).toEqual(["\\d\\\\`"]);
  expect(() => requireUnquotedValues(["like '%", "%'"], "f")).toThrow("would be ignored");
  expect(() => requireUnquotedParameters("like '%$A%'", ["a"])).toThrow("would be ignored");
  expect(() => [
    requireUnquotedValues(["'a' || ", " || 'b'"], "f"),
    requireUnquotedParameters("'$a' = $A or $b$ $b$", ["a", "b"]),
  ]).not.toThrow();
});

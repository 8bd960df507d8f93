import { expect, it } from "vitest";
import { z } from "zod";
import { declaredField, declaredItem, zodColumns } from "./zod-columns.js";

it("derives columns and their declared types", () => {
  const [{ type, declared }] = zodColumns(z.object({ a: z.array(z.object({ b: z.int32() })) }), "f").columns;
  expect([type.sql, declaredField(declaredItem(declared), "b").kind]).toEqual(['STRUCT("b" INTEGER)[]', "int32"]);
});

it.each([
  ["an object with fields", z.tuple([z.int()])],
  ["does not list", z.looseObject({ a: z.int() })],
  ["not a distinct name", z.object({ a: z.int(), A: z.int() })],
  ["does not state one type", z.object({ a: z.array(z.string().transform(Number)) })],
])("refuses a schema without fixed columns: %s", (message, schema) => {
  expect(() => zodColumns(schema, "f")).toThrow(message);
});

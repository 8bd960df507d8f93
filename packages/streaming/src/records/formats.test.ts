import { expect, it } from "vitest";
import { typeOfSchema } from "volley/schema";
import { z } from "zod";
import { deriveAvro } from "./avro-schema.js";
import { createEncoder } from "./formats.js";

it("encodes text as UTF-8, and rejects a value that would change", () => {
  const encode = createEncoder({ format: "string", schema: undefined }, "the key");
  expect(encode("é").toString("hex")).toBe("c3a9");
  for (const value of [7, "\ud800"]) expect(() => encode(value)).toThrow("the key is not valid: expected a string");
});

it("names the field that JSON cannot hold", () => {
  const encode = createEncoder({ format: "json", schema: undefined }, "the value");
  expect(() => encode({ order: { onPaid() {} } })).toThrow(/the value is not valid: .*order\.onPaid/);
});

it("names the field that Avro cannot hold", () => {
  const derive = (shape: z.ZodRawShape) => () => deriveAvro(typeOfSchema(z.object(shape) as never, "out"), "orders");
  expect(derive({ "unit price": z.number() })).toThrow('Avro cannot hold the field "unit price"');
  expect(derive({ names: z.map(z.int32(), z.string()) })).toThrow("a map whose keys are not strings");
});

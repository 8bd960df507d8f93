import { expect, it } from "vitest";
import { typeOfSchema } from "volley/schema";
import { z } from "zod";
import { deriveAvro } from "./avro-schema.js";

it.each([
  [z.number(), "double"],
  [z.int32(), "int"],
  [z.int(), "long"],
  [z.date(), { type: "long", logicalType: "timestamp-millis" }],
  [z.date().meta({ stored: "date" }), { type: "int", logicalType: "date" }],
  [z.date().meta({ stored: "timestamp_us" }), { type: "long", logicalType: "timestamp-micros" }],
  [
    z.string().meta({ decimal: { precision: 9, scale: 2 } }),
    { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 },
  ],
  [z.array(z.bigint().nullable()).optional(), ["null", { type: "array", items: ["null", "long"] }]],
])("case %#: derives the Avro type of a field", (a, type) => {
  expect(deriveAvro(typeOfSchema(z.object({ a }), "out"), "row").fields[0].type).toEqual(type);
});

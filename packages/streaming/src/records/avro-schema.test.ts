import { expect, it } from "vitest";
import { parseAvro } from "volley/formats";
import { typeOfSchema } from "volley/schema";
import { z } from "zod";
import { deriveAvro } from "./avro-schema.js";

it.each([
  [z.number(), "double"],
  [z.int32(), "int"],
  [z.int(), "long"],
  [z.date(), { type: "long", logicalType: "timestamp-micros" }],
  [z.date().meta({ stored: "date" }), { type: "int", logicalType: "date" }],
  [z.date().meta({ stored: "timestamp_ms" }), { type: "long", logicalType: "timestamp-millis" }],
  [
    z.string().meta({ decimal: { precision: 9, scale: 2 } }),
    { type: "bytes", logicalType: "decimal", precision: 9, scale: 2 },
  ],
  [z.array(z.bigint().nullable()).optional(), ["null", { type: "array", items: ["null", "long"] }]],
])("case %#: derives the Avro type of a field", (a, type) => {
  expect(deriveAvro(typeOfSchema(z.object({ a }), "out"), "row").fields[0].type).toEqual(type);
});

it("keeps the unit that a Date has in the previous schema of the subject", () => {
  const derive = (shape, previous?) => deriveAvro(typeOfSchema(z.object(shape), "out"), "row", previous);
  const shapeOf = (time) => ({ at: time, visit: z.object({ times: z.array(time).nullable() }) });
  const old = derive(shapeOf(z.date().meta({ stored: "timestamp_ms" })));
  const { fields } = derive(
    { ...shapeOf(z.date()), added: z.date() },
    parseAvro({ text: JSON.stringify(old), references: [] }),
  );
  expect(fields).toEqual([...old.fields, { name: "added", type: { type: "long", logicalType: "timestamp-micros" } }]);
});

import { expect, it } from "vitest";
import { kafkaColumns } from "./frame-columns.js";

it("has the columns of Spark's source", () => {
  const { schema, toRow } = kafkaColumns({ format: "string" }, undefined);
  expect(schema).toMatch(/^key string, value binary,/);
  expect(toRow({ timestamp: 5 })).toEqual({ timestamp: new Date(5), timestampType: 0 });
  expect(() => kafkaColumns(undefined, { format: "json" })).toThrow("decodes the value as json");
});

import { expect, it } from "vitest";
import { typeOf } from "./plan-types.js";

it("decodes nested types", () => {
  const child_types = [
    { id: "DECIMAL", type_info: { width: 5, scale: 2 } },
    { id: "LIST", type_info: { child_type: { id: "VARCHAR", type_info: { alias: "JSON" } } } },
  ].map((second) => ({ second }));
  expect(typeOf({ id: "MAP", type_info: { child_type: { type_info: { child_types } } } }).sql).toEqual(
    "MAP(DECIMAL(5,2), JSON[])",
  );
  expect(["TIMESTAMP WITH TIME ZONE", "NULL", "UNION"].map((id) => typeOf({ id }).id)).toEqual([
    "TIMESTAMP_TZ",
    "SQLNULL",
    "UNION",
  ]);
});

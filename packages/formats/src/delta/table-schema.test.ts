import { expect, it } from "vitest";
import { parseColumns } from "./table-schema.js";

const parse = (field, mode = "none") =>
  parseColumns(JSON.stringify({ type: "struct", fields: [{ name: "a", ...field }] }), mode)[0];

it.each([
  ["byte", ["short", "long", "double", "decimal(10,0)"], ["float", "string"]],
  ["integer", ["long", "double"], ["short", "float"]],
  ["long", ["decimal(20,0)"], ["double", "integer"]],
  ["float", ["double"], ["decimal(38,10)"]],
  ["date", ["timestamp_ntz"], ["timestamp"]],
  ["decimal(5,2)", ["decimal(6,3)", "decimal(6,2)"], ["decimal(5,3)", "decimal(9,1)"]],
])("%s widens to %j and not to %j", (fromType, wider, others) => {
  const change = (toType) => () => parse({ type: toType, metadata: { "delta.typeChanges": [{ fromType, toType }] } });
  for (const type of wider) expect(change(type)).not.toThrow();
  for (const type of others) expect(change(type)).toThrow("unsupported change");
});

it.each([
  ["none", "a", undefined],
  ["name", "col-1", undefined],
  ["id", "col-1", 4],
])("in the mapping mode %s, a column is stored as %s", (mode, physicalName, id) => {
  const metadata = { "delta.columnMapping.physicalName": "col-1", "delta.columnMapping.id": 4 };
  const type = { kind: "decimal", precision: 10, scale: 2 };
  expect(parse({ type: "decimal(10, 2)", nullable: false, metadata }, mode)).toMatchObject({
    physicalName,
    id,
    type,
    forbidsNull: true,
  });
});

it("reads the first format of JSON columns, and refuses a later one", () => {
  const parseMarked = (mark: string) => parse({ type: "string", metadata: { "volley.json": mark } });
  expect(parseMarked("true").type).toMatchObject({ isJson: true });
  expect(() => parseMarked("2")).toThrow("newer version of Volley");
});

import { expect, it } from "vitest";
import { declaredText, decodedText } from "./declared-text.js";
import { decimalOf, INSTANT, listType, mapType, scalarType, structType } from "./sql-type.js";

const BLOB = scalarType("BLOB");
const INT = scalarType("INTEGER");

it.each([
  [mapType(INT, listType(structType([{ name: "a", type: INT }]))), undefined, true, /^x$/],
  [listType(BLOB), undefined, false, /lambda x0: to_base64\(x0\)/],
  [decimalOf({}), { kind: "decimal" }, true, /AS VARCHAR/],
  [scalarType("DOUBLE"), undefined, false, /x > 0 THEN 'Infinity' ELSE '-Infinity'/],
  [INSTANT, undefined, true, /%Y-%m-%dT%H:%M:%S/],
  [INSTANT, undefined, false, /^x$/],
  [mapType(INT, INT), { kind: "map" }, true, /json_array\(.*'key'.*'value'/],
  [scalarType("VARIANT"), undefined, true, /error\(.*NaN/],
])("writes a value as its readers expect it (%#)", (type, declared, isJson, expected) => {
  expect(declaredText("x", { name: "x", type, declared }, isJson)).toMatch(expected);
});

it("decodes bytes in a struct that may be null", () => {
  expect(decodedText("x", structType([{ name: "a", type: BLOB }]), false)).toMatch(
    /x IS NOT NULL.*from_base64\(struct_extract_at\(x, 1\)/,
  );
});

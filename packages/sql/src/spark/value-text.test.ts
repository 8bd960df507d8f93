import { expect, it } from "vitest";
import { INSTANT, listType, mapType, scalarType, structType } from "../types/sql-type.js";
import { castText, jsonText, scalarText } from "./value-text.js";

const INT = scalarType("INTEGER");

it.each([
  [scalarText, scalarType("FLOAT"), /abs\(x\) >= 1e7/],
  [scalarText, scalarType("INTERVAL"), /is an interval/],
  [scalarText, listType(INT), /is a nested value/],
  [castText, listType(INT), /'null'\)\), ', '\)/],
  [jsonText, listType(INT), /'null'\)\), ','\)/],
  [jsonText, structType([{ name: '"', type: INT }]), /concat_ws\(',', '"\\"":' \|\| CAST/],
  [jsonText, mapType(INT, scalarType("BLOB")), /'key'.*':'.*to_base64.*'value'/],
  [jsonText, INSTANT, /%z/],
])("%o writes Spark's text (%#)", (write, type, expected) => {
  expect(write("x", type)).toMatch(expected);
});

it("refuses what Spark would write otherwise", () => {
  expect(() => jsonText("x", mapType(scalarType("DATE"), INT))).toThrow("keys are of the type DATE");
  expect(() => jsonText("x", scalarType("TIME"))).toThrow("type TIME");
});

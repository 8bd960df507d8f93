import { expect, it } from "vitest";
import {
  containsType,
  decimalOf,
  fieldType,
  integerBits,
  isFloat,
  isInteger,
  isNumeric,
  isTimestamp,
  isUnsigned,
  isZoned,
  listType,
  mapType,
  scalarType,
  structType,
  transferType,
} from "./sql-type.js";

const INT = scalarType("INTEGER");
const STRUCT = structType([{ name: 'A"', type: structType([{ name: "b", type: INT }]) }]);

it.each([
  [isInteger, "TINYINT UBIGINT"],
  [isUnsigned, "UBIGINT"],
  [isFloat, "FLOAT DOUBLE"],
  [isNumeric, "TINYINT UBIGINT FLOAT DOUBLE DECIMAL"],
  [isZoned, "TIMESTAMP_TZ TIMESTAMP_TZ_NS"],
  [isTimestamp, "TIMESTAMP_S TIMESTAMP_TZ TIMESTAMP_TZ_NS"],
])("%o holds for %s", (test, expected) => {
  expect(
    "TINYINT UBIGINT FLOAT DOUBLE DECIMAL DATE TIMESTAMP_S TIMESTAMP_TZ TIMESTAMP_TZ_NS"
      .split(" ")
      .filter((id) => test({ id }))
      .join(" "),
  ).toEqual(expected);
});

it("writes and searches nested types", () => {
  expect(mapType(decimalOf({ precision: 5, scale: 2 }), listType(STRUCT)).sql).toEqual(
    'MAP(DECIMAL(5,2), STRUCT("A""" STRUCT("b" INTEGER))[])',
  );
  expect([fieldType(STRUCT, ['a"', "B"]), fieldType(listType(INT), ["element"])]).toEqual([INT, undefined]);
  expect([isInteger, isFloat].map((test) => containsType(STRUCT, test))).toEqual([true, false]);
  expect(["SMALLINT", "UINTEGER", "HUGEINT", "FLOAT"].map((id) => integerBits({ id }))).toEqual([16, 32, 128, 0]);
});

it("passes the less common types to JavaScript as text", () => {
  const types = [
    STRUCT,
    structType([]),
    mapType(scalarType("UUID"), listType(scalarType("TIMESTAMP_NS"))),
    scalarType("TIMESTAMP_TZ_NS"),
  ];
  expect(types.map((type) => transferType(type).sql)).toEqual([
    STRUCT.sql,
    "VARCHAR",
    "MAP(VARCHAR, TIMESTAMP_NS[])",
    "TIMESTAMP_TZ_NS",
  ]);
});

import { expect, it } from "vitest";
import { anyScalar, isRounded, isRoundedToFloat, withText } from "./changed-values.js";
import { decimalOf, listType, mapType, scalarType, structType } from "./sql-type.js";

const [INT, LONG, FLOAT, DOUBLE, SHORT] = ["INTEGER", "BIGINT", "FLOAT", "DOUBLE", "SMALLINT"].map((id) =>
  scalarType(id),
);
const nested = (type) => mapType(INT, listType(structType([{ name: "a", type }])));

it("visits the scalars that differ, at any depth", () => {
  const sql = anyScalar("m", nested(INT), nested(LONG), (value, from, to) => `${value}:${from.id}>${to.id}`);
  expect(sql).toMatch(/^[^:]*map_values\(m\), lambda x0: .*\(x0, lambda x1: struct_extract\(x1, 'a'\):INTEGER>BIGINT/);
  expect(withText(nested(INT), (_, path) => path === "/1/0/0")).toEqual(nested(scalarType("VARCHAR")));
});

it("knows which conversions can round", () => {
  expect([INT, SHORT, DOUBLE, decimalOf({})].map((type) => isRoundedToFloat(nested(type), nested(FLOAT)))).toEqual([
    true,
    false,
    false,
    true,
  ]);
  expect([isRounded("x", INT, DOUBLE), isRounded("x", LONG, scalarType("VARCHAR"))]).toEqual([undefined, undefined]);
  expect(isRounded("x", LONG, DOUBLE)).toContain("AS DOUBLE) AS BIGINT) IS DISTINCT FROM x");
});

import { expect, it } from "vitest";
import { listType, mapType, scalarType, structType } from "../types/sql-type.js";
import { quotedScalarProblem } from "./quoted-scalars.js";

const INT = scalarType("INTEGER");
const isRefused = (type, a) => quotedScalarProblem({ a }, [{ name: "a", type }]) !== undefined;

it("refuses a string only for a boolean or a number that JSON holds exactly", () => {
  expect(["BOOLEAN", "DOUBLE", "INTEGER", "BIGINT", "VARCHAR"].map((id) => isRefused(scalarType(id), "1"))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ]);
  expect(isRefused(scalarType("DOUBLE"), "-Infinity")).toEqual(false);
  const nested = mapType(scalarType("VARCHAR"), listType(structType([{ name: "b", type: INT }])));
  expect([1, "1"].map((b) => isRefused(nested, { k: [null, { b }] }))).toEqual([false, true]);
});

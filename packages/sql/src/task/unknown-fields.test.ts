import { expect, it } from "vitest";
import { listType, mapType, scalarType, structType } from "../types/sql-type.js";
import { parseLine, unknownFieldFinder } from "./unknown-fields.js";

const struct = (types) => structType(Object.entries(types).map(([name, type]) => ({ name, type })));
const ROW = struct({
  a: scalarType("SQLNULL"),
  m: mapType(scalarType("VARCHAR"), listType(struct({ n: scalarType("BIGINT") }))),
});

it.each([
  [{ a: null, b: null, m: { k: [{ n: 1 }] } }, undefined],
  [{ a: 0 }, "a"],
  [{ m: { k: [null, { z: 1 }] } }, "m[][].z"],
  [{ m: { k: [{ n: "1" }] } }, "m[][].n"],
])("in %j, finds %s", (row, path) => {
  expect(unknownFieldFinder(ROW, "", ["BIGINT"])(row)).toEqual(path);
});

it("parses the lines that DuckDB accepts", () => {
  expect(['[-Infinity, "nan,]",]', "[1", ""].map(parseLine)).toEqual([[0, "nan,]"], undefined, undefined]);
});

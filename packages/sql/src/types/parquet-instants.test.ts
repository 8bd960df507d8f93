import { expect, it } from "vitest";
import { containsInstant, int96AsInstants, withInt96Instants } from "./parquet-instants.js";
import { INSTANT, mapType, scalarType, structType } from "./sql-type.js";

const LOCAL = scalarType("TIMESTAMP");
const row = (key, value) => [
  { name: "n", type: scalarType("DATE") },
  { name: "m", type: mapType(key, value) },
];

it("makes instants of exactly the INT96 timestamps", () => {
  expect(withInt96Instants(row(LOCAL, LOCAL), [[false], [true]])).toEqual(row(LOCAL, INSTANT));
  const [read, type] = [LOCAL, INSTANT].map((value) => structType(row(LOCAL, value)));
  expect(int96AsInstants("x", read, type)).toMatch(
    /map_keys[^:]*: item1\), .*map_values[^:]*: make_timestamptz\(epoch_us\(item1/,
  );
  expect([read, type].map(containsInstant)).toEqual([false, true]);
});

import { expect, it } from "vitest";
import { deltaFieldsOf, tableSqlType } from "./delta-types.js";
import { decimalOf, INSTANT, listType, mapType, scalarType, structType } from "./sql-type.js";

const stored = (type) => tableSqlType(deltaFieldsOf([{ name: "a", type }])[0].type);

it("reads from a table the type that it stores, or the nearest one of Delta", () => {
  const kept = "VARCHAR TINYINT SMALLINT INTEGER BIGINT FLOAT DOUBLE BOOLEAN BLOB DATE TIMESTAMP"
    .split(" ")
    .map((id) => scalarType(id));
  kept.push(
    INSTANT,
    mapType(kept[0], listType(structType([{ name: "b", type: decimalOf({ precision: 5, scale: 2 }) }]))),
  );
  expect(kept.map(stored)).toEqual(kept);
  expect(["HUGEINT", "TIMESTAMP_MS", "UUID"].map((id) => stored(scalarType(id)).sql)).toEqual([
    "DECIMAL(38,0)",
    "TIMESTAMP",
    "VARCHAR",
  ]);
});

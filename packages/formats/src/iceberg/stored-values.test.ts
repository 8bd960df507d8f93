import { expect, it } from "vitest";
import { bucketHash } from "./stored-values.js";

it.each([
  ["integer", "34", 2017239379],
  ["long", "34", 2017239379],
  ["decimal", "14.20", -500754589],
  ["date", "2017-11-16", -653330422],
  ["timestamp_ntz", "2017-11-16 22:31:08.000001", -1207196810],
  ["timestamp", "2017-11-16 14:31:08-08", -2047944441],
  ["string", "iceberg", 1210000089],
  ["uuid", "f79c3e09-677c-4bbd-a479-3f349cb785e7", 1488055340],
])("hashes the %s of the specification's test vectors", (name, text, hash) => {
  const type =
    name === "decimal" ? ({ kind: name, precision: 9, scale: 2 } as const) : ({ kind: "primitive", name } as const);
  expect(bucketHash(type, text)).toBe(hash & 0x7fffffff);
});

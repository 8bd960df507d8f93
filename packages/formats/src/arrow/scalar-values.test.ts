import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { scalarRule } from "./scalar-values.js";

it.each([
  [new arrow.Int8(), -128, -128, [128, 2.5, "1"]],
  [new arrow.Uint64(), 7, 7n, [-1, 2n ** 64n]],
  [new arrow.Float32(), 2n ** 24n, 2 ** 24, [0.1, 2n ** 24n + 1n]],
  [new arrow.Float64(), 0.1, 0.1, [2n ** 53n + 1n]],
  [new arrow.DateDay(), "1970-01-03", 2, [new Date(1)]],
  [new arrow.DateMillisecond(), new Date(86_400_000), 86_400_000n, []],
  [new arrow.TimestampSecond(), new Date(2000), 2n, [new Date(2001)]],
  [new arrow.TimestampMicrosecond(), new Date(2), 2000n, ["1970-01-01T00:00:00.0000001Z"]],
  [new arrow.TimestampNanosecond(), new Date(2), 2_000_000n, [new Date("2263-01-01")]],
  [new arrow.Decimal(2, 4), 1.5, 150n, [100, 0.001]],
  [new arrow.FixedSizeBinary(1), Uint8Array.of(1), Uint8Array.of(1), [Uint8Array.of(1, 2)]],
])("case %#: a column stores only what it holds exactly", (type, value, stored, refused) => {
  expect([value, ...refused].map(scalarRule(arrow, type)[1])).toEqual([stored, ...refused.map(() => undefined)]);
});

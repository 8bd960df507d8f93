import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { batchBuilder } from "./build-batch.js";

const field = (type) => new arrow.Field("a", type, true);
const builder = (type) => batchBuilder(arrow, new arrow.Schema([field(type)]));

it.each([
  [new arrow.Utf8(), ["é", null, "b"]],
  [new arrow.Int32(), [1, 2, 3, 4, 5, 6, 7, null, 0]],
  [new arrow.Dictionary(new arrow.Utf8(), new arrow.Int8()), ["a", null, "b", "a"]],
  [new arrow.FixedSizeList(2, field(new arrow.Bool())), [null, [true, false]]],
  [new arrow.List(field(new arrow.Struct([field(new arrow.Int8())]))), [[{ a: 1 }], null, [null, { a: 2 }]]],
])("builds a column that Arrow reads back (%#)", (type, values) => {
  expect(JSON.stringify([...builder(type)(values.map((value) => [value])).getChildAt(0)])).toEqual(
    JSON.stringify(values),
  );
});

it("stores a decimal in little-endian two's complement", () => {
  expect([...builder(new arrow.Decimal(0, 20, 128))([[-(2n ** 32n)]]).data.children[0].values]).toEqual([
    0,
    ...Array(3).fill(2 ** 32 - 1),
  ]);
});

import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { recordBatchOf, takeStored } from "./arrow-arrays.js";
import { structColumn } from "./stored-values.js";

const field = (type) => new arrow.Field("a", type, true);
function builder(type) {
  const schema = new arrow.Schema([field(type)]);
  const { buffer, append } = structColumn({ arrow, size: { bytes: 0 } }, new arrow.Struct(schema.fields), "");
  return (rows) => {
    for (const row of rows) append(row);
    return recordBatchOf(arrow, schema, takeStored(buffer));
  };
}

it.each([
  [new arrow.Utf8(), ["é", null, "b"]],
  [new arrow.Int32(), [1, 2, 3, 4, 5, 6, 7, null, 0]],
  [new arrow.Dictionary(new arrow.Utf8(), new arrow.Int8()), ["a", null, "b", "a"]],
  [new arrow.FixedSizeList(2, field(new arrow.Bool())), [null, [true, false]]],
  [new arrow.List(field(new arrow.Struct([field(new arrow.Int8())]))), [[{ a: 1 }], null, [null, { a: 2 }]]],
  [new arrow.Struct([field(new arrow.FixedSizeList(2, field(new arrow.Int8())))]), [null, { a: [1, 2] }]],
  [new arrow.LargeList(field(new arrow.LargeUtf8())), [["a", null], null, ["é"]]],
  [new arrow.List(field(new arrow.Dictionary(new arrow.Utf8(), new arrow.Int16()))), [["a"], null, ["b", "a"]]],
  [new arrow.Utf8View(), ["short", null, "longer than twelve bytes"]],
  [new arrow.BinaryView(), [new Uint8Array(13).fill(7), null, Uint8Array.of(1)]],
  [new arrow.LargeBinary(), [Uint8Array.of(1, 2), null]],
  [new arrow.FixedSizeBinary(2), [null, Uint8Array.of(1, 2)]],
  [new arrow.Float16(), [0.5, null, -2]],
  [new arrow.Null(), [null, null]],
])("builds a column that Arrow reads back, and that the next batch leaves unchanged (%#)", (type, values) => {
  const build = builder(type);
  const parts = [values, values.toReversed(), []];
  const batches = parts.map((part) => build(part.map((value) => [value])));
  expect(JSON.stringify(batches.map((batch) => [...batch.getChildAt(0)]))).toEqual(JSON.stringify(parts));
});

it("stores a decimal in little-endian two's complement", () => {
  expect([...builder(new arrow.Decimal(0, 20, 128))([[-(2n ** 32n)]]).data.children[0].values]).toEqual([
    0,
    ...Array(3).fill(2 ** 32 - 1),
  ]);
});

it("extends a dictionary in each batch, also with indices of 64 bits", () => {
  const build = builder(new arrow.Dictionary(new arrow.Utf8(), new arrow.Int64()));
  build([["a"], ["b"]]);
  const [{ values, dictionary }] = build([["c"], ["a"]]).data.children;
  expect([...values]).toEqual([2n, 0n]);
  expect([...dictionary]).toEqual(["a", "b", "c"]);
});

import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { checkData } from "./check-data.js";

const dictionary = arrow.vectorFromArray([7], new arrow.Int8());

it.each([
  [new arrow.Int32(), {}, { data: [1] }],
  [new arrow.Utf8(), { valueOffsets: [0, 2, 2] }, { valueOffsets: [0, 2, 3] }],
  [new arrow.Utf8(), { valueOffsets: [0, 1, 2] }, { valueOffsets: [0, 2, 1] }],
  [new arrow.Dictionary(new arrow.Int8(), new arrow.Int8()), {}, { data: [0, 1] }],
])("refuses buffers that do not hold two values (%#)", (type, valid, invalid) => {
  const check = (buffers) => () =>
    checkData(arrow.makeData({ type, length: 2, data: [0, 0], dictionary, ...buffers }), 2);
  expect(check(valid)).not.toThrow();
  expect(check(invalid)).toThrow("do not match");
});

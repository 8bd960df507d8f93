import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { describeType, tableRows } from "./to-rows.js";

const field = (name, type) => new arrow.Field(name, type, true);
const ENTRY = new arrow.Struct([field("key", new arrow.Utf8()), field("value", new arrow.Int64())]);

it.each([
  ["string", new arrow.Dictionary(new arrow.Utf8(), new arrow.Int8()), ["\ufeffa", null]],
  ["Date", new arrow.DateDay(), [new Date(0), new Date(-86_400_000)]],
  ["list<number>", new arrow.List(field("item", new arrow.Int32())), [[1], [null, 2]]],
  ["map<string, bigint>", new arrow.Map_(field("entries", ENTRY)), [new Map(), new Map([["k", 1n]])]],
])("reads a column of %s", (name, type, values) => {
  const { length, slice } = tableRows(new arrow.Table({ a: arrow.vectorFromArray(values, type) }));
  expect([describeType(type), length, slice(1), slice(0, 1)]).toEqual([
    name,
    2,
    [{ a: values[1] }],
    [{ a: values[0] }],
  ]);
});

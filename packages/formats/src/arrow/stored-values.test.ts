import * as arrow from "apache-arrow";
import { expect, it } from "vitest";
import { recordBatchOf, takeStored } from "./arrow-arrays.js";
import { structColumn } from "./stored-values.js";

const field = (name, type = new arrow.Int32(), nullable = false) => new arrow.Field(name, type, nullable);

function encoder(...fields) {
  const { buffer, append } = structColumn({ arrow, size: { bytes: 0 } }, new arrow.Struct(fields), "");
  return (row) => {
    append(row);
    const batch = recordBatchOf(arrow, new arrow.Schema(fields), takeStored(buffer));
    return JSON.parse(JSON.stringify(batch.get(0).toArray()));
  };
}

it("takes fields by name or position, and refuses what does not fit", () => {
  const encode = encoder(field("a"), field("b", new arrow.FixedSizeList(2, field("item")), true));
  expect([{ a: 1, c: undefined }, [1, [2, 3]]].map(encode)).toEqual([
    [1, null],
    [1, [2, 3]],
  ]);
  expect(() => encode({})).toThrow("not nullable");
  expect(() => encode({ a: 1, c: 2 })).toThrow("not in the schema");
  expect(() => encode([1, [2]])).toThrow("array of length 2");
  expect(() => encoder(field("a"), field("a"))).toThrow("duplicate");
});

it("fills a dictionary up to the range of its indexes", () => {
  const encode = encoder(field("a", new arrow.Dictionary(new arrow.Int32(), new arrow.Int8())));
  for (let value = 0; value < 128; value++) encode([value]);
  expect(() => encode([128])).toThrow("at most 128");
});

import { expect, it } from "vitest";
import { avroDecoder, avroEncoder } from "./avro.js";
import type { AvroType } from "./avro-schema.js";

const decode = (type: AvroType, ...bytes: number[]) => avroDecoder(type, { kind: "unknown" })(Buffer.from(bytes));

it("decodes text and the keys of maps only if they are valid UTF-8", () => {
  const map: AvroType = { kind: "map", item: { kind: "string" } };
  const bytes = [2, 4, 0xc3, 0xa9, 6, 0xef, 0xbf, 0xbd, 0];
  expect(decode(map, ...bytes)).toEqual(new Map([["é", "\ufffd"]]));
  expect([...avroEncoder(map, "a row")(new Map([["é", "\ufffd"]]))]).toEqual(bytes);
  expect(() => decode({ kind: "string" }, 2, 0xff)).toThrow("UTF-8");
  expect(() => decode(map, 2, 2, 0xff, 0, 0)).toThrow("UTF-8");
});

it("rejects a time that no Date holds, and a number that no float holds", () => {
  const largest = [0xfe, ...Array<number>(8).fill(0xff), 0x01];
  expect(() => decode({ kind: "long", logicalType: "timestamp-millis" }, ...largest)).toThrow("cannot hold");
  expect(() => avroEncoder({ kind: "float" }, "a row")(1e300)).toThrow("does not fit");
});

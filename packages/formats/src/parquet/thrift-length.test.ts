import { expect, it } from "vitest";
import { thriftLength } from "./thrift-length.js";

it.each([
  ["booleans and a byte", [0x11, 0x12, 0x13, 0]],
  ["an integer with a long field id", [0x05, 0x80, 1, 0x80, 0]],
  ["a double", [0x17, ...Array(8).fill(0)]],
  ["a struct with bytes", [0x1c, 0x18, 2, 0, 0, 0]],
  ["a short and a long list", [0x19, 0x21, 0, 0, 0x19, 0xf3, 16, ...Array(16).fill(0)]],
])("measures %s", (_name, bytes) => {
  expect([thriftLength([...bytes, 0, 99]), thriftLength(bytes)]).toEqual([bytes.length + 1, undefined]);
});

it("refuses malformed structs", () => {
  expect(() => thriftLength([0x1d])).toThrow("unknown type 13");
  expect(() => thriftLength(Array(33).fill(0x1c))).toThrow("too deeply");
});

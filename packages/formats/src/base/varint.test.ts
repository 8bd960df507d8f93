import { expect, it } from "vitest";
import { readVarint } from "./varint.js";

it("reads LEB128", () => {
  const read = (...bytes) => readVarint({ bytes, at: 0 });
  expect([read(127, 1), read(128, 1), read(0xe5, 0x8e, 0x26), read(129)]).toEqual([127, 128, 624485, 1]);
  expect(read(...Array(9).fill(128), 1)).toEqual(2 ** 63);
  expect(() => read(...Array(10).fill(128), 1)).toThrow("too long");
});

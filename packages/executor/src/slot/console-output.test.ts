import { expect, it } from "vitest";
import { replaceWrite } from "./console-output.js";

it("passes on the bytes of each write", () => {
  const stream = {};
  const written = [];
  replaceWrite(stream, (bytes) => written.push(...bytes));
  expect([stream.write("é"), stream.write("ff", "hex"), stream.write(Uint8Array.of(1, 2).subarray(1))]).toEqual([
    true,
    true,
    true,
  ]);
  expect(written).toEqual([0xc3, 0xa9, 0xff, 2]);
});

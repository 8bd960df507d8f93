import { expect, it } from "vitest";
import { encodeRecord, verified } from "./checksum.js";

it("returns a record only if it is whole", () => {
  const bytes = encodeRecord({ a: 1 });
  expect(Buffer.from(verified(bytes, "/c")).toString()).toEqual('{"a":1}');
  expect(() => verified(bytes.with(0, 0), "/c")).toThrow("/c fails its checksum");
  expect(() => verified(undefined, "/c")).toThrow("/c is missing");
});

import { expect, it } from "vitest";
import { UNKNOWN_TYPE } from "volley/extend";
import { protobufDecoder } from "./protobuf.js";

it("reads a 64-bit key of a map as 0 if the writer has left it out", () => {
  const text = 'syntax = "proto3"; message Names { map<int64, string> names = 1; }';
  const decode = protobufDecoder({ type: "PROTOBUF", text, references: [] }, UNKNOWN_TYPE);
  const entries = ["0a03120161", "0a050830120162"];
  expect(decode(Buffer.from(`00${entries.join("")}`, "hex"))).toEqual({
    names: new Map([
      [0n, "a"],
      [48n, "b"],
    ]),
  });
});

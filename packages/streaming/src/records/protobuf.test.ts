import { expect, it } from "vitest";
import { UNKNOWN_TYPE } from "volley/schema";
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

it("reads a map that is declared as its repeated entries", () => {
  const entry = "message NamesEntry { option map_entry = true; int32 key = 1; string value = 2; }";
  const text = `syntax = "proto3"; message Names { repeated NamesEntry names = 1; ${entry} }`;
  const decode = protobufDecoder({ type: "PROTOBUF", text, references: [] }, UNKNOWN_TYPE);
  expect(decode(Buffer.from("000a050830120162", "hex"))).toEqual({ names: new Map([[48, "b"]]) });
});

it("reads Confluent's decimal type as exact text", () => {
  const name = "confluent/type/decimal.proto";
  const decimal =
    'syntax = "proto3"; package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }';
  const text = `syntax = "proto3"; import "${name}"; message Order { confluent.type.Decimal price = 1; }`;
  const decode = protobufDecoder({ type: "PROTOBUF", text, references: [{ name, text: decimal }] }, UNKNOWN_TYPE);
  // 0xfb2e is -1234 in two's complement.
  expect(decode(Buffer.from("000a060a02fb2e1802", "hex"))).toEqual({ price: "-12.34" });
});

it("tells unset fields from defaults, and reads enums, 64-bit integers and Google's types", () => {
  const text = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
    message Row {
      enum Kind { NONE = 0; SOME = 1; }
      int32 plain = 1; optional int32 maybe = 2; oneof choice { string word = 3; bool flag = 4; }
      Kind kind = 5; uint64 big = 6; repeated sint64 list = 7;
      google.protobuf.Timestamp at = 8; google.protobuf.Int32Value wrapped = 9;
    }`;
  const decode = protobufDecoder({ type: "PROTOBUF", text, references: [] }, UNKNOWN_TYPE);
  const unset = {
    plain: 0,
    maybe: null,
    word: null,
    flag: null,
    kind: "NONE",
    big: 0n,
    list: [],
    at: null,
    wrapped: null,
  };
  expect(decode(Buffer.of(0))).toEqual(unset);
  const fields = ["1000", "2000", "2807", "30ffffffffffffffffff01", "3a020104", "42020801", "4a00"];
  const given = {
    maybe: 0,
    flag: false,
    kind: "7",
    big: 2n ** 64n - 1n,
    list: [-1n, 2n],
    at: new Date(1000),
    wrapped: 0,
  };
  expect(decode(Buffer.from(`00${fields.join("")}`, "hex"))).toEqual({ ...unset, ...given });
});

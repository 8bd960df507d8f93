import { expect, it } from "vitest";
import { avroDecoder, avroEncoder } from "./avro.js";
import { type AvroType, parseAvro } from "./avro-schema.js";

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

it("keeps the branch of a union whose records or enums are alike", () => {
  const record = (name: string, ...more: object[]) => ({
    type: "record",
    name,
    fields: [{ name: "id", type: "int" }, ...more],
  });
  const status = (name: string) => ({ type: "enum", name, symbols: ["OPEN"] });
  const noted = record("Noted", { name: "note", type: ["null", "string"], default: null });
  const parse = (...branches: object[]) => parseAvro({ text: JSON.stringify(branches), references: [] });
  const alike = parse(record("shop.Shipped"), record("shop.Cancelled"), status("Order"), status("Ticket"));
  for (const [type, bytes, value] of [
    [alike, [0, 14], { "shop.Shipped": { id: 7 } }],
    [alike, [2, 14], { "shop.Cancelled": { id: 7 } }],
    [alike, [6, 0], { Ticket: "OPEN" }],
    [parse(noted, record("Plain")), [2, 14], { id: 7 }],
  ] as const) {
    expect(decode(type, ...bytes)).toEqual(value);
    expect([...avroEncoder(type, "a row")(value)]).toEqual(bytes);
  }
  expect(() => avroEncoder(alike, "a row")({ id: 7 })).toThrow("are alike");
});

it.each([
  ["int", -(2 ** 31), 4, 0x0f],
  ["long", -(2n ** 63n), 9, 0x01],
] as const)("reads and writes the least %s, and rejects a longer varint", (kind, least, fullBytes, lastByte) => {
  const full = Array<number>(fullBytes).fill(0xff);
  expect(decode({ kind }, ...full, lastByte)).toBe(least);
  expect([...avroEncoder({ kind }, "a row")(least)]).toEqual([...full, lastByte]);
  expect(() => decode({ kind }, ...full, lastByte + 1)).toThrow("bits");
  expect(() => decode({ kind }, ...full, 0x80, 0)).toThrow("bits");
});

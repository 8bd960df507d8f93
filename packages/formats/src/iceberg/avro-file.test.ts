import { expect, it } from "vitest";
import { openAvroFile } from "./avro-file.js";

const SYNC = "s".repeat(16);
// Counts and lengths are in zigzag form. The block has the two ints 1 and -2.
const FILE = `Obj\x01\x02\x16avro.schema\x0a"int"\0${SYNC}\x04\x04\x02\x03${SYNC}`;
const read = (text) => [...openAvroFile(Buffer.from(text)).records()];

it("reads the blocks of a container file, and checks their markers", () => {
  expect(read(FILE)).toEqual([1, -2]);
  expect(read(FILE.replace("\x01\x02", "\x01\x01\x24"))).toEqual([1, -2]);
  expect(() => read(FILE.slice(0, -1))).toThrow("ends inside a block");
  expect(() => read(`${FILE.slice(0, -1)}x`)).toThrow("invalid marker");
  expect(() => read("PAR1")).toThrow("not an Avro file");
});

import { expect, it } from "vitest";
import { deletedRows } from "../table/deleted-rows.js";
import { decodeZ85, relativeVectorPath } from "./deletion-vectors.js";

it("decodes the test vector of ZeroMQ's RFC 32", () => {
  expect(decodeZ85("HelloWorld").toString("hex")).toBe("864fd26fb559f75b");
  expect(() => decodeZ85("Hello Worl")).toThrow("Z85");
});

it("finds the file of a deletion vector below its random prefix", () => {
  expect(relativeVectorPath("abHelloWorldHelloWorld")).toBe(
    "ab/deletion_vector_864fd26f-b559-f75b-864f-d26fb559f75b.bin",
  );
});

it("reads an inline deletion vector with rows beyond 2^32, and checks it against the log", () => {
  // The magic number, one bucket with the key 1, and a bitmap with one array container of the values 3 and 7.
  const source = Buffer.from(
    "d1d33964 0100000000000000 01000000 3a300000 01000000 0000 0100 10000000 0300 0700".replaceAll(" ", ""),
    "hex",
  );
  const rowsOf = (cardinality: number, size = source.length) => [
    ...deletedRows({ path: "/t/a", size: 1, deletionVector: { source, offset: 1, size, cardinality } }),
  ];
  expect(rowsOf(2).map(([start]) => start - 2 ** 32)).toEqual([3, 7]);
  expect(() => rowsOf(3)).toThrow("the table's metadata says 3");
  expect(() => rowsOf(2, source.length - 2)).toThrow("damaged");
});

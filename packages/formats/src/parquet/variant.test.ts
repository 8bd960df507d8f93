import { expect, it } from "vitest";
import { decodeVariant } from "./variant.js";

const NO_FIELD_NAMES = Buffer.from("010000", "hex");

// DuckDB writes the other primitive types, which test/data/formats/duckdb.test.ts reads.
it("reads a timestamp in nanoseconds with a time zone", () => {
  const value = Buffer.alloc(9);
  value.writeUInt8(18 << 2);
  value.writeBigInt64LE(1_730_982_834_123_000_000n, 1);
  expect(decodeVariant({ metadata: NO_FIELD_NAMES, value })).toEqual(new Date("2024-11-07T12:33:54.123Z"));
});

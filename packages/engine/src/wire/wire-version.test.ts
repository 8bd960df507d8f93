import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { z } from "zod";
import { BLOCK_FORMAT } from "../columnar/ipc/arrow-schema.js";
import { WARNING_CODES } from "../lib/warning-codes.js";
import * as executorConfig from "./executor-config.js";
import * as messages from "./messages.js";

/**
 * The hash of the schemas and block format of each protocol version. When a message changes, raise WIRE_VERSION and add
 * a row; never edit one. A driver and an executor with the same version must be compatible, and a version mismatch is
 * rejected at registration.
 */
const VERSION_TO_HASH: Readonly<Record<number, string>> = {
  1: "204637f06335ac1f",
  2: "5ef324d7a9228acf",
  3: "4ae97c290576a54b",
  4: "8951ffa8c8b00fed",
  5: "5a3d90a5979b1141",
  6: "965a04d802bcd49f",
  7: "56df2c4d70f59541",
  8: "4e960ce1b9c3720b",
  9: "aa48cf7aa83ed29d",
  10: "6cf9e106eb505f9c",
  11: "55d0809bdcc0fb1a",
  12: "61ee718512b97da3",
  13: "f15f8f4f986e53af",
  14: "be3de5fb1901eaf3",
  15: "bb11a305cf6a876a",
  16: "de30e223d26345e4",
  17: "ec4ca322e634d68b",
  18: "8ee37c2d59294a74",
  19: "319ab7385505ceab",
  20: "6ab012bdcfc0694d",
  21: "783c8e7431c1d036",
  22: "4b34d191a1c5269e",
  23: "1298239fb088d353",
  24: "39b300ca0917b2e9",
  25: "8e9f98c451f8ab32",
  26: "065a5c5c179aa2db",
  27: "7bee5fb1d647317e",
  28: "f237310618304999",
  29: "0d0e22c586427678",
  30: "073f9f836cf2396a",
  31: "c59eb91550abf087",
  32: "b37783ffc7b04acc",
  33: "989904e0b145798c",
  34: "1bf9d9cae158f6ae",
  35: "b0d09335f56159ea",
  36: "cece155e79ac3fb6",
  37: "a4f12f3fa64e5e4a",
  38: "14b772f4f5798eb5",
  39: "ac19938074592c9b",
  40: "67d826eb55e5341f",
  41: "c8ee9ccdf8847c12",
  42: "2e6c6ce65b61cbd3",
  43: "40e5b4c203c3e846",
  44: "30adbf3f23c6f71c",
  45: "d16f9a0f73eaf40e",
  46: "c7bba46f9a88f9ae",
  47: "1ba15bae6cc746e2",
  48: "9123733abacec860",
  49: "84b0f131ba6b48ed",
  50: "1a65f77fa4f2bf16",
  51: "7a1ec4157353a205",
  52: "00fbf4c39bff9928",
  53: "c746242a6be7c8cc",
  54: "c77e84296c522dba",
  55: "249e516a066c5421",
  56: "db47d339572c309b",
};

/**
 * Hashes every exported schema as JSON Schema, with its name. This covers the wire format, independent of other names
 * in the code.
 */
function wireHash(): string {
  const schemas = Object.entries({ ...messages, ...executorConfig })
    .filter(([, value]) => value instanceof z.ZodType)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, schema]) => [name, z.toJSONSchema(schema as z.ZodType, { io: "input" })]);
  expect(schemas.length).toBeGreaterThan(20);
  const text = JSON.stringify([BLOCK_FORMAT, schemas]);
  expect(
    WARNING_CODES.filter((code) => text.includes(`"${code}"`)),
    "warning codes in the protocol",
  ).toEqual([]);
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

it("a message changes only together with WIRE_VERSION", () => {
  const hash = wireHash();
  const hint = `the messages have changed: set WIRE_VERSION in messages.ts to ${messages.WIRE_VERSION + 1} and add the row ${messages.WIRE_VERSION + 1}: "${hash}"`;
  expect(VERSION_TO_HASH[messages.WIRE_VERSION], hint).toBe(hash);
});

it("every version has a distinct hash", () => {
  const hashes = Object.values(VERSION_TO_HASH);
  expect(new Set(hashes).size).toBe(hashes.length);
  expect(Math.max(...Object.keys(VERSION_TO_HASH).map(Number))).toBe(messages.WIRE_VERSION);
});

import { expect, it } from "vitest";
import { sizeOf, toMessages } from "./messages.js";

const encode = (row) => [...toMessages({}, [row])][0];
const [k, v] = ["k", "vv"].map((text) => Buffer.from(text));

it.each([
  [{ key: "k", value: v.subarray(1), timestamp: new Date(0) }, 34, { key: k, value: Buffer.from("v"), timestamp: 0 }],
  [{ key: null, value: null, timestamp: -1, headers: { k: "vv" } }, 35, { headers: [[k, v]] }],
  [{ value: "vv", headers: [{ key: "k", value: null }] }, 35, { value: v, headers: [[k, undefined]] }],
])("encodes %j in about %d bytes", (row, size, message) => {
  expect([encode(row), sizeOf(message)]).toEqual([message, size]);
});

it.each([
  [{ key: "k" }, "has no value"],
  [{ value: 1 }, "string, bytes or null"],
  [{ value: "\ud800" }, "lone surrogate"],
  [{ value: "", timestamp: -2 }, "whole milliseconds"],
  [{ value: "", headers: "a" }, "headers must be"],
])("refuses %j", (row, message) => {
  expect(() => encode(row)).toThrow(message);
});

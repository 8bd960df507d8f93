import { expect, it } from "vitest";
import { neededProtocol, newProblem } from "./metadata-rules.js";

const field = (name, more) => ({ name, type: { kind: "primitive", name: "long" }, ...more });
const struct = (...fields) => ({ kind: "struct", fields });
const table = (hasFeed, columns, protocol = {}) => ({
  columns,
  protocol,
  metadata: { configuration: { "delta.enableChangeDataFeed": String(hasFeed) } },
});
const REQUIRED = field("s", { type: struct(field("a", { forbidsNull: true })) });

it.each([
  [true, [], { minWriterVersion: 3 }, { minWriterVersion: 4 }],
  [true, [], { minWriterVersion: 5 }, { minWriterVersion: 5 }],
  [false, [], { minWriterVersion: 2 }, { minWriterVersion: 2 }],
  [false, [REQUIRED], { writerFeatures: ["x"] }, { writerFeatures: ["x", "invariants"] }],
  [true, [REQUIRED], { writerFeatures: ["invariants"] }, { writerFeatures: ["invariants", "changeDataFeed"] }],
])("with a feed %s, raises a protocol as far as needed (%#)", (hasFeed, columns, protocol, expected) => {
  expect(neededProtocol(table(hasFeed, columns, protocol))).toEqual(expected);
});

it("reports only the problems that a change adds", () => {
  const type = { kind: "map", key: struct(), value: { kind: "array", element: struct(field("a=b")) } };
  expect(newProblem(table(false, [field("m", { type })]))).toContain('"a=b" has a space');
  const reserved = (hasFeed) => table(hasFeed, [field("_Change_Type")]);
  expect(newProblem(reserved(true), reserved(false))).toContain("reserves the name");
  expect(newProblem(reserved(true), reserved(true))).toEqual(undefined);
});

import { expect, it } from "vitest";
import { hasCurrentFormat, hasDefinition, wasRefreshed } from "./refresh-record.js";

const state = (name, version) => ({ txns: new Map([[`volley.refresh.${name}`, { version }]]) });

it("reads the record from transactions", () => {
  expect([state("version", 0), state("format", 1)].map(wasRefreshed)).toEqual([true, false]);
  expect([state("format", 1n), state("format", 2)].map(hasCurrentFormat)).toEqual([true, false]);
  // The first six bytes of the SHA-256 of "abc".
  expect(["abc", "abd"].map((text) => hasDefinition(state("definition", 0xba7816bf8f01), text))).toEqual([true, false]);
});

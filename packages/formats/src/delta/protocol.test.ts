import { expect, it } from "vitest";
import { droppedFeature, mapsColumns, requireReadable } from "./protocol.js";

it("reads up to version 3, with known features", () => {
  expect(() =>
    requireReadable("/t", { minReaderVersion: 3, readerFeatures: ["v2Checkpoint", "typeWidening-preview"] }),
  ).not.toThrow();
  expect(() => requireReadable("/t", { minReaderVersion: 4 })).toThrow("version 4");
  expect(() => requireReadable("/t", { minReaderVersion: 3, readerFeatures: ["variantType", "x"] })).toThrow(
    "feature x,",
  );
});

it("maps columns by version or by feature", () => {
  expect([4, 5, 6, 7].map((minWriterVersion) => mapsColumns({ minWriterVersion }))).toEqual([false, true, true, false]);
  expect([1, 2, 3].map((minReaderVersion) => mapsColumns({ minReaderVersion }))).toEqual([false, true, false]);
  expect(["readerFeatures", "writerFeatures"].map((key) => mapsColumns({ [key]: ["columnMapping"] }))).toEqual([
    true,
    true,
  ]);
});

it.each([
  [["deletionVectors", "invariants"], { minWriterVersion: 7, writerFeatures: ["invariants"] }, "deletionVectors"],
  [["invariants", "typeWidening"], { minWriterVersion: 2 }, "typeWidening"],
  [["invariants", "changeDataFeed"], { minWriterVersion: 4 }, undefined],
  [["changeDataFeed"], { minWriterVersion: 3 }, "changeDataFeed"],
  [["invariants"], { minWriterVersion: 7, writerFeatures: ["invariants", "deletionVectors"] }, undefined],
  [undefined, { minWriterVersion: 7, writerFeatures: [] }, undefined],
])("of the features %j, the protocol %j has dropped %s", (writerFeatures, current, dropped) => {
  expect(droppedFeature({ writerFeatures }, current)).toBe(dropped);
});

import { expect, it } from "vitest";
import { mapsColumns, requireReadable } from "./protocol.js";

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

import { expect, it } from "vitest";
import { unpackFiles } from "./table-snapshot.js";

it("unpacks only the files of chosen partitions that are chosen themselves", () => {
  const files = {
    blocks: [],
    partitionsOf: () => ["skipped", "kept"],
    unpack: (indexesOf) => [...indexesOf({ partitionIndexes: [1, 0, 1] }), "skipped"],
  };
  expect(unpackFiles(files, (file) => file !== "skipped")).toEqual([0, 2]);
});

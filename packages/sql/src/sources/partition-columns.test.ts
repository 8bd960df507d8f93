import { expect, it } from "vitest";
import { inferPartitionColumn, partitionKeys } from "./partition-columns.js";

const filesOf = (...values) => values.map((value) => ({ partitionValues: [["v", value]] }));

it("infers a type that keeps the directories apart", () => {
  expect(
    [
      ["1", null],
      ["1.1", "1.2"],
      ["1.1", "1.10"],
    ].map((values) => inferPartitionColumn("v", filesOf(...values)).type.id),
  ).toEqual(["BIGINT", "DOUBLE", "VARCHAR"]);
  expect(partitionKeys([{}, ...filesOf("1", "2")])).toEqual(["v"]);
});

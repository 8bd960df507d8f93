import { expect, it } from "vitest";
import { isRemovable, ownershipTest } from "./vacuum.js";

it("takes only the table's own files for candidates", () => {
  const own = ["a.parquet", "day=1/a.parquet", "ab/other.parquet", "_change_data/day=1/a.parquet", "ab/logged.data"];
  const others = [
    "notes.txt",
    "_a.parquet",
    "backup/a.parquet",
    "month=1/a.parquet",
    "day=1/x/a.parquet",
    "day=2/a.parquet",
    "_delta_log/1.checkpoint.parquet",
  ];
  const listed = [...own, ...others, "day=2/_delta_log/0.json"].map((name) => ({ name }));
  const isOwn = ownershipTest(
    "/t",
    { partitionColumns: [{ physicalName: "day" }] },
    [{ path: "ab/logged.data" }],
    listed,
  );
  expect([...own, ...others].filter(isOwn)).toEqual(own);
  const files = [{ name: "a/b" }, { name: "a", isLink: true }, { name: "a/../b" }, { name: "/a" }, { name: "a\\b" }];
  expect(files.filter(isRemovable)).toEqual([files[0]]);
});

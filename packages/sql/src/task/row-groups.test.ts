import { expect, it } from "vitest";
import { selectRowGroups } from "./row-groups.js";

// Each row group has ten rows, and a 1 says that it may pass the filter.
it.each([
  ["111", {}, undefined],
  ["0110", {}, "1-3:10-30"],
  ["1011", {}, "0-1:0-10 2-4:20-40"],
  ["1111", { within: { first: 1, end: 3 } }, "1-3:10-30"],
  ["1111", { rowLimit: 11 }, "0-2:0-20"],
  ["000", {}, ""],
  [`${"100".repeat(15)}101`, {}, expect.stringMatching(/^0-1:0-10 .* 42-43:420-430 45-48:450-480$/)],
])("of the row groups %s, with %j, reads %s", async (marks, request, expected) => {
  const getRows = async () => Array.from(marks, (mark) => [10, mark === "1"]);
  const { runs } = await selectRowGroups("a", request, { columnsOf: async () => [], run: async () => ({ getRows }) });
  expect(runs?.map(({ first, end, firstRow, endRow }) => `${first}-${end}:${firstRow}-${endRow}`).join(" ")).toEqual(
    expected,
  );
});

import { expect, it } from "vitest";
import { formatRows } from "./format-rows.js";

const cellsOf = async (rows: unknown[], n = 20) =>
  (await formatRows(rows, n))
    .split("\n")
    .filter((line) => !line.startsWith("+"))
    .map((line) =>
      line
        .split("|")
        .map((cell) => cell.trim())
        .join("|"),
    );

it("gives records a column for each field of any row", async () => {
  const rows = [
    { id: 1n, at: new Date(0) },
    { id: null, tags: ["a"] },
  ];
  expect(await cellsOf(rows)).toEqual(["|id|at|tags|", "|1|1970-01-01T00:00:00.000Z||", '|null||["a"]|']);
});

it("shows pairs as keys and values, and says if there are more rows", async () => {
  expect(
    await cellsOf(
      [
        ["a", 19],
        ["b", 2],
      ],
      1,
    ),
  ).toEqual(["|key|value|", "|a|19|", "only showing the first 1 row"]);
});

it("shows other rows in one column, without control characters", async () => {
  expect(await cellsOf(["\u001b[2J", 1.5, undefined])).toEqual(["|value|", "|\\x1b[2J|", "|1.5|", "|undefined|"]);
  expect(await cellsOf([])).toEqual(["|value|"]);
});

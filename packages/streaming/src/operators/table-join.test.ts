import { expect, it } from "vitest";
import { createEntry } from "../state/entry.js";
import { lookupUpdater } from "./table-join.js";

const join = (isOuter, key, change) =>
  [
    ...lookupUpdater(isOuter, true).visit(
      0,
      [[key, [[[0, [7, "row"]]], change]]],
      { read: () => [createEntry(0, key, "old")] },
      { entries: [] },
    ),
  ].map(([, timed]) => timed.join());

it("joins a row with the latest value, unless that is deleted or the key is null", () => {
  expect(
    [
      join(false, "k", []),
      join(false, "k", [0]),
      join(false, "k", [null]),
      join(true, "k", [null]),
      join(true, null, []),
    ].map(String),
  ).toEqual(["7,row,old", "7,row,0", "", "7,row,", "7,row,"]);
});

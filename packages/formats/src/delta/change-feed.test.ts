import { expect, it } from "vitest";
import { isChangeFile } from "./change-feed.js";

it("tells change files from a partition of that name", () => {
  expect(["_change_data/a", "_change_data=1/a", "a/_change_data/a"].map(isChangeFile)).toEqual([true, false, false]);
});

import { expect, it } from "vitest";
import { applyEdits } from "./source-edits.js";

const edit = (start: number, end: number, text: string) => ({ start, end, text });

it("applies edits by their positions in the original, in any order", () => {
  expect(applyEdits("abcdef", [edit(6, 6, ">"), edit(4, 5, ""), edit(1, 3, "X"), edit(0, 0, "<")])).toBe("<aXdf>");
});

it("keeps insertions at both ends of a replaced range, in the order given", () => {
  const edits = [edit(3, 3, ")"), edit(1, 3, "X"), edit(1, 1, "["), edit(1, 1, "("), edit(3, 3, "]"), edit(3, 4, "Y")];
  expect(applyEdits("abcde", edits)).toBe("a[(X)]Ye");
});

it("ignores edits inside a replaced range", () => {
  expect(applyEdits("abcde", [edit(2, 3, "?"), edit(2, 2, "?"), edit(1, 4, "X")])).toBe("aXe");
});

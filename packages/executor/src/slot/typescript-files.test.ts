import { expect, it } from "vitest";
import { withLoadHint } from "./typescript-files.js";

it("adds a hint only for a file that TypeScript cannot load", () => {
  const hasHint = (specifier, from, code = "MODULE_NOT_FOUND") =>
    withLoadHint(Object.assign(new Error(), { code }), specifier, from).message !== "";
  expect([
    hasHint("./a", "b.mts"),
    hasHint("a", "b.ts"),
    hasHint("./a", "b.js"),
    hasHint("./a", "b.ts", "EIO"),
  ]).toEqual([true, false, false, false]);
});

import { expect, it } from "vitest";
import { isSameFile } from "./file-identity.js";

const READ = { version: "v 1", inode: "7", contents: "10 abc" };
const LARGE = { contents: `${2 ** 40} abc` };

it.each([
  [{}, {}, true],
  [{}, { version: "v 2" }, false],
  [{}, { contents: "10 abd" }, false],
  [{}, { inode: "8" }, true],
  [LARGE, {}, true],
  [LARGE, { inode: "8" }, false],
])("a file with %j is the same after the change %j: %s", (before, change, isSame) => {
  expect(isSameFile({ ...READ, ...before, ...change }, { ...READ, ...before })).toBe(isSame);
});

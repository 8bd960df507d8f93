import { expect, it } from "vitest";
import { withoutGroup } from "./local-file-store.js";

it.each([
  [0o664, 0o644],
  [0o604, 0o600],
  [0o644, 0o644],
  [0o40775, 0o40755],
])("a change of the group gives nobody more than the mode %o", (mode, expected) => {
  expect(withoutGroup(mode)).toBe(expected);
});

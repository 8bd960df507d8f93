import { expect, it } from "vitest";
import { FileCounts } from "./changed-files.js";

const VECTOR = { storageType: "u", pathOrInlineDv: "x", offset: 1 };

it.each([
  [[{ add: { path: "a%20b" } }, { remove: { path: "a b" } }], true],
  [[{ remove: { path: "a", dataChange: false } }, { add: { path: "b", dataChange: false } }], true],
  [[{ add: { path: "a" } }], false],
  [[{ remove: { path: "a" } }, { add: { path: "a", deletionVector: VECTOR } }], false],
  [
    [
      { remove: { path: "a", deletionVector: VECTOR } },
      { add: { path: "a", deletionVector: { ...VECTOR, offset: 9 } } },
    ],
    false,
  ],
])("the actions %j leave the rows as they were: %s", (actions, isEmpty) => {
  expect(new FileCounts({ path: "/t" }).add({ actions }).isEmpty).toBe(isEmpty);
});

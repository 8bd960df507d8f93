import { expect, it } from "vitest";
import { actionsOfLine } from "./log-actions.js";

it.each([
  [
    { add: { path: "a", size: 1n, tags: new Map([["k", "v"]]), stats: null, other: 1 }, remove: null },
    [{ add: { path: "a", size: 1, tags: { k: "v" } } }],
  ],
  [{ txn: { version: 2n ** 53n } }, [{ txn: { version: 2n ** 53n } }]],
  [{ commitInfo: { other: 1 } }, [{ commitInfo: { other: 1 } }]],
  [{ other: {} }, []],
])("reads the line %o", (line, actions) => {
  expect(actionsOfLine(line)).toEqual(actions);
});

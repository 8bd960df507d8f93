import { expect, it, onTestFinished } from "vitest";
import { checkReplacedValue } from "./directory-columns.js";

const TASK = Symbol.for("volley.runningTaskIo");

it.each([
  ["03", [3, 3n, null, ""], [4, "x"]],
  ["9007199254740993", [9007199254740993n], [9007199254740992n]],
  ["0.10", [0.1, Math.fround(0.1)], [0.11]],
  ["TRUE", [true], [false]],
  ["1970-01-01", [new Date(0)], [new Date(1)]],
  [null, [undefined], [0]],
])("the directory K=%s agrees with %o, but not with %o", (text, same, others) => {
  onTestFinished(() => delete globalThis[TASK]);
  const agrees = (value) => {
    globalThis[TASK] = { state: { warnings: new Map() } };
    checkReplacedValue({ partitionValues: [["K", text]] }, "k", value, true);
    return globalThis[TASK].state.warnings.size === 0;
  };
  expect([...same, ...others].filter(agrees)).toEqual(same);
});

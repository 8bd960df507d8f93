import { expect, it } from "vitest";
import { findLogSegment } from "./log-segment.js";

/** `3` is a commit, `3c` a checkpoint, and `3c1/2` the first of its two parts. */
function namesOf(short) {
  return short.split(" ").map((name) => {
    const [version, ...parts] = name.match(/\d+/g);
    const suffix = ["checkpoint", ...parts.map((part) => part.padStart(10, "0")), "parquet"].join(".");
    return `${version.padStart(20, "0")}.${name.includes("c") ? suffix : "json"}`;
  });
}

it.each([
  ["0 1 2", undefined, "0 1 2"],
  ["0 1 2", 0, "0"],
  ["0 1c 1 2 3", undefined, "1c 2 3"],
  ["0 1 2c 2 3", 1, "0 1"],
  ["1c 1 2c 2 3", 2, "2c"],
  ["0 1c1/2 1c2/2 1 2", undefined, "1c1/2 1c2/2 2"],
  ["0 1c1/2 1c2/3 1 2", undefined, "0 1 2"],
])("in the log %s, version %s is %s", (listed, wanted, replayed) => {
  expect(findLogSegment("t", namesOf(listed), wanted).names).toEqual(namesOf(replayed));
});

it.each([
  ["0 2", undefined, "commit 1 is missing"],
  ["1 2c 2", 1, "next readable version is 2"],
  ["0 1", 2, "has no version 2"],
])("in the log %s, version %s fails", (listed, wanted, message) => {
  expect(() => findLogSegment("t", namesOf(listed), wanted)).toThrow(message);
});

import { expect, it } from "vitest";
import { refuseRepeatedRows } from "./repeated-rows.js";

const stream = { nodes: [], stateful: [], sources: [{ source: { startsOver: true } }] };
function check(unkeyed, settings) {
  const codes = [];
  refuseRepeatedRows(stream, { sink: { unkeyed }, ...settings }, (code) => codes.push(code));
  return codes;
}

it("needs a checkpoint to append rows, and a place for totals", () => {
  expect([
    check({}),
    check({}, { checkpointLocation: "c" }),
    check({ overwrites: "always" }),
    check(undefined),
  ]).toEqual([["CHECKPOINT_REQUIRED"], [], [], []]);
  expect(() => check({}, { outputMode: "complete" })).toThrow("many times");
  expect(check({ overwrites: "allTotals" }, { outputMode: "complete" })).toEqual([]);
  expect(() => check({ isChangelog: true }, { outputMode: "complete" })).not.toThrow();
});

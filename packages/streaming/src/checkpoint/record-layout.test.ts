import { expect, it } from "vitest";
import { RecordLayout } from "./record-layout.js";

it("parts keep their places in records after others were removed or added", () => {
  const parts = [{ isRemoved: true }, {}, {}];
  const layout = new RecordLayout({ sources: parts, operators: parts, initialOffsets: [0, 1, 2] }, [[0], [1]]);
  const old = {
    end: [10, 11],
    stateWatermarks: [20, 21],
    states: ["a", "b"],
    inputs: ["x", "y"],
    inputSources: ["0", "1"],
  };
  const loaded = layout.loadCommit(old);
  expect(loaded).toMatchObject({
    end: [11, 2],
    stateWatermarks: [21, null],
    states: ["b", undefined],
    inputs: ["y", undefined],
  });
  expect(layout.storeCommit(loaded)).toMatchObject({ end: [null, 11, 2], inputSources: ["1", "2"] });
});

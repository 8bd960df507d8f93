import { expect, it } from "vitest";
import { parseWriteOptions } from "./write-options.js";

const sink = { addBatch() {} };
const parse = (options) => parseWriteOptions({ sink, ...options });

it("reads a trigger", () => {
  expect(parse({ skipBatch: 0 })).toMatchObject({ outputMode: "append", intervalMs: 0, isAvailableNow: false });
  expect(parse({ trigger: { processingTime: "2 seconds" } }).intervalMs).toEqual(2000);
  expect(parse({ trigger: { availableNow: true } }).isAvailableNow).toEqual(true);
});

it("names the option that is wrong", () => {
  const wrong = {
    sink: {},
    lateRowSink: sink,
    badRecordSink: {},
    queryName: "",
    skipBatch: -1,
    outputMode: "all",
    numPartitions: 0,
    allowChanges: ["sink"],
    checkpointLocation: "",
    trigger: { availableNow: true, processingTime: 1 },
  };
  for (const [name, value] of Object.entries(wrong)) expect(() => parse({ [name]: value })).toThrow(name);
});

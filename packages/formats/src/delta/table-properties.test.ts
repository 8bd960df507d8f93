import { expect, it } from "vitest";
import { logRetentionMs, newConstraint, retentionMs, withProperties } from "./table-properties.js";

const tableWith = (configuration) => ({ protocol: { minWriterVersion: 2 }, metadata: { configuration } });
const HOUR = 3_600_000;

it.each([
  [undefined, 168 * HOUR, 720 * HOUR],
  ["interval 2 weeks", 336 * HOUR],
  ["INTERVAL 1 DAY 12 HOURS", 36 * HOUR],
  ["1.5 minutes 2 seconds 3 milliseconds", 92_003],
  ["interval 1 month", undefined],
  ["interval 1 day ago", undefined],
])("the retention %s is %s ms", (text, milliseconds, ofLog = milliseconds) => {
  const table = tableWith({ "delta.deletedfileretentionduration": text, "delta.logRetentionDuration": text });
  expect([retentionMs(table), logRetentionMs(table)]).toEqual([milliseconds, ofLog]);
});

it("sets known properties under their own names, and refuses the others", () => {
  const set = (properties) =>
    withProperties(tableWith({ "DELTA.APPENDONLY": "false" }), properties).metadata.configuration;
  expect(set({ "delta.appendonly": "true", owner: "a" })).toEqual({ "delta.appendOnly": "true", owner: "a" });
  for (const bad of [
    { "delta.enableDeletionVectors": "true" },
    { "delta.checkpointInterval": "0" },
    { "delta.appendOnly": "1" },
  ])
    expect(() => set(bad)).toThrow("setProperties");
});

it("finds a constraint that is new or has changed", () => {
  const [none, a, b] = [{}, { "delta.constraints.N": "n > 0" }, { "delta.constraints.n": "n > 1" }].map(tableWith);
  expect([newConstraint(a, none), newConstraint(b, a), newConstraint(a, a), newConstraint(none, a)]).toEqual([
    "n",
    "n",
    undefined,
    undefined,
  ]);
});

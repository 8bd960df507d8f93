import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { expect, it } from "vitest";
import { HashPartitioner } from "volley";
import { compareEntries } from "../state/entry.js";
import { SegmentWriter } from "../state/segment.js";
import { StateReader } from "../state/state-reader.js";
import { COUNT, reducer } from "./aggregator.js";
import { afterDelay, deduplicate, deduplicateWithinWatermark } from "./deduplicate.js";
import { groupsWithState } from "./group-state.js";
import { intervalJoin } from "./join.js";
import { sessionTotals } from "./sessions.js";
import { mergedChanges } from "./table-changes.js";
import { tableJoin } from "./table-join.js";
import { keyTotals, windowTotals } from "./totals.js";

const vc = new LocalContext(2);
const partitioner = new HashPartitioner(1);

/**
 * Runs batches, each `[watermark, ...inputs]`, and returns the output of each. The clock advances by 10 ms a batch. All keys
 * have one hash, and the state passes through segments.
 */
async function run(operator, batches, describe, outputMode = "append") {
  const segments = [];
  const pass = { watch: (rdd) => rdd };
  const meters = { create: () => ({ readings: new Set() }) };
  const outputs = [];
  for (const [batchId, [watermark, first = [], second = []]] of batches.entries()) {
    const lateWatermark = batches[batchId - 1]?.[0] ?? -1000;
    const timeToLiveMs = operator.timeToLiveMs ?? 1 / 0;
    const batch = { batchId, outputMode, watermark, lateWatermark, clockMs: 10 * batchId, timeToLiveMs };
    const tools = {
      batch,
      meters,
      partitioner,
      windowed: new Set(),
      watchLateRows: pass.watch,
      keySamples: () => [pass, pass],
    };
    const rows = await operator.shuffle([vc.parallelize(first), vc.parallelize(second)], tools).collect();
    const changes = { entries: [], addedRows: 0 };
    const output = [...operator.updater(batch)().visit(0, rows, new StateReader(segments), changes)];
    const writer = new SegmentWriter();
    for (const entry of changes.entries.sort(compareEntries)) writer.add(entry);
    segments.push(writer.finish());
    outputs.push(output.map(describe).sort().join(" "));
  }
  return outputs;
}

const key = (row) => row[0];
/** In "a5 b7", each row is its key followed by its event time. */
const timed = (text) => text.split(" ").map((row) => [Number(row.slice(1)), row]);
const total = ([time, { key, window, value }]) =>
  `${key}[${window.start},${window.end})=${value}${time === window.end - 1 ? "" : "!"}`;

it.each([
  [10, "append", ["a[-10,0)=1", "a[0,10)=3", "a[10,20)=2"]],
  [10, "update", ["a[-10,0)=1 a[0,10)=2 a[10,20)=1", "a[0,10)=3", "a[10,20)=2"]],
  [
    10,
    "complete",
    ["a[-10,0)=1 a[0,10)=2 a[10,20)=1", "a[-10,0)=1 a[0,10)=3 a[10,20)=1", "a[-10,0)=1 a[0,10)=4 a[10,20)=2"],
  ],
  [5, "append", ["a[-10,0)=1 a[-5,5)=2", "a[0,10)=3", "a[10,20)=2 a[5,15)=3"]],
])("windows of 10 that start every %i, in %s mode", async (slideMs, mode, expected) => {
  const batches = [
    [9, timed("a-1 a0 a9 a10")],
    [10, timed("a1")],
    [20, timed("a9 a19")],
  ];
  expect(await run(windowTotals(key, { sizeMs: 10, slideMs }, COUNT), batches, total, mode)).toEqual(expected);
});

it.each([
  ["closes when the watermark reaches its end", [[14, timed("a5")], [15]], ["", "a[5,15)=1"]],
  ["takes rows that touch it, in any order", [[99, timed("a10 a20 a0 a31 b0")]], ["a[0,30)=3 a[31,41)=1 b[0,10)=1"]],
  [
    "is joined to another by a later row",
    [
      [0, timed("a0 a20")],
      [99, timed("a10")],
    ],
    ["", "a[0,30)=3"],
  ],
  [
    "keeps its end if a later row is inside it",
    [
      [0, timed("a0 a8")],
      [99, timed("a2")],
    ],
    ["", "a[0,18)=3"],
  ],
  ["drops a row whose own session has closed", [[20], [99, timed("a10 b11")]], ["", "b[11,21)=1"]],
])("a session with a gap of 10 %s", async (_, batches, expected) => {
  expect(await run(sessionTotals(key, 10, COUNT), batches, total)).toEqual(expected);
});

it.each([
  ["update", 1 / 0, ["a1a2 b1", "", "a1a2a3", "b1b2"]],
  ["complete", 1 / 0, ["a1a2 b1", "a1a2 b1", "a1a2a3 b1", "a1a2a3 b1b2"]],
  ["update", 20, ["a1a2 b1", "", "a1a2a3", "b2"]],
])("totals in %s mode, with a time to live of %s", async (mode, timeToLiveMs, expected) => {
  const totals = keyTotals(
    key,
    reducer((a, b) => a + b),
    timeToLiveMs,
  );
  expect(
    await run(totals, [[0, ["a1", "b1", "a2"]], [0], [0, ["a3"]], [0, ["b2"]]], ({ value }) => value, mode),
  ).toEqual(expected);
});

it.each([
  ["for ever", deduplicate(key, true, 1 / 0), ["a1 b2", "c10", "d11"]],
  ["for a delay", deduplicateWithinWatermark(key, afterDelay.bind(undefined, 10)), ["a1 b2", "", "a20"]],
])("the first row of a key hides the others %s", async (_, operator, expected) => {
  const batches = [
    [10, timed("a1 b2 a0")],
    [11, timed("a12 c10")],
    [11, timed("a20 b20 d11")],
  ];
  expect(await run(operator, batches, ([, [, row]]) => row)).toEqual(expected);
});

it.each([
  ["within one batch", "inner", [[0, timed("a10"), timed("a7 a8 a15 a16 b10")]], ["a10,a15 a10,a8"]],
  [
    "with later right rows",
    "inner",
    [
      [0, timed("a10")],
      [0, [], timed("a7 a8 a15 a16")],
    ],
    ["", "a10,a15 a10,a8"],
  ],
  [
    "with later left rows",
    "inner",
    [
      [0, [], timed("a10")],
      [0, timed("a4 a5 a12 a13")],
    ],
    ["", "a12,a10 a5,a10"],
  ],
  [
    "without late rows",
    "inner",
    [
      [10, timed("a10")],
      [10, [], timed("a10 a11")],
    ],
    ["", "a10,a11"],
  ],
  ["and emits an unmatched row once it cannot match", "left", [[15, timed("a10")], [16], [99]], ["", "a10,", ""]],
  ["and remembers a match", "left", [[0, timed("a10")], [0, [], timed("a11")], [99]], ["", "a10,a11", ""]],
  [
    "and sees a match in the row's last batch",
    "left",
    [
      [0, timed("a10")],
      [99, [], timed("a11")],
    ],
    ["", "a10,a11"],
  ],
  ["but no null keys", "left", [[99, [[1, [[null]]]], [[1, [[null]]]]]], [","]],
])("a join matches from 2 before to 5 after, %s", async (_, joinType, batches, expected) => {
  const join = intervalJoin(key, key, { beforeMs: 2, afterMs: 5, joinType });
  expect(await run(join, batches, ([left, right]) => `${left},${right ?? ""}`)).toEqual(expected);
});

it.each([
  [false, ["a,2", "a,2", ""]],
  [true, ["a,2 b,", "a,2", "a,"]],
])("a row finds the last value of a table's key, until null deletes it; outer: %s", async (isOuter, expected) => {
  const batches = [
    [
      0,
      ["a", "b"],
      [
        ["a", 1],
        ["a", 2],
      ],
    ],
    [0, ["a"]],
    [0, ["a"], [["a", null]]],
  ];
  expect(await run(tableJoin({ key, isOuter, hasEventTime: false }), batches, ([, pair]) => pair.join())).toEqual(
    expected,
  );
});

it.each([
  ["the watermark passes its time", (state) => state.setTimeoutTimestamp(5)],
  ["the clock passes its duration", (state) => state.setTimeoutDuration(10)],
])("custom state gets rows in order, and times out once when %s", async (_, setTimeout) => {
  const f = (_key, rows, state) => {
    if (state.hasTimedOut) return [`timeout:${state.value}`];
    state.update(rows.join("+"));
    setTimeout(state);
    return [];
  };
  expect(await run(groupsWithState(key, f, true, 1 / 0), [[0, timed("a2 a1")], [5], [6], [7]], String)).toEqual([
    "",
    "",
    "timeout:a2+a1",
    "",
  ]);
});

it.each([
  [[{ a: 1, b: 1 }, { b: 2 }], { value: { a: 1, b: 2 } }],
  [[{ a: 1 }, null], { value: null }],
  [[{ a: 1 }, null, { b: 2 }], { value: { b: 2 }, wasDeleted: true }],
  [[{ a: 1 }, { a: undefined }], { value: { a: 1 }, undefinedFields: ["a"] }],
])("the changes %j of a table's key have the effect %j", async (values, change) => {
  expect(await mergedChanges(vc.parallelize(values.map((value) => ["k", value])), partitioner).collect()).toEqual([
    { key: "k", ...change },
  ]);
});

it("totals of one rank must be equal", async () => {
  const merge = (...days) =>
    mergedChanges(
      vc.parallelize(days.map((day) => ["k", new Temporal.PlainDate(2026, 1, day), 0])),
      partitioner,
    ).collect();
  expect(await merge(1, 1)).toHaveLength(1);
  await expect(merge(1, 2)).rejects.toThrow("they have no order");
});

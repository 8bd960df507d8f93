import { expect, it } from "vitest";
import { createEntry } from "../state/entry.js";
import { windowTotals } from "./totals.js";

it.each([
  ["append", 9, [2], [], 1],
  ["append", 10, [], [1], 0],
  ["update", 9, [2], [3], 1],
  ["update", 10, [], [], 0],
  ["complete", 10, [], [1], 1],
])(
  "in %s mode at the watermark %d, a window up to 10 with the input %j emits %j and keeps %j",
  (outputMode, watermark, inputs, emitted, kept) => {
    const key = ["k", 0];
    const updater = windowTotals(String, { sizeMs: 10 }, { merge: (a, b) => a + b }).updater({
      outputMode,
      watermark,
    })();
    const changes = { entries: [], addedRows: 1 };
    const rows = [
      ...updater.visit(
        0,
        inputs.map((input) => [key, input]),
        { read: () => [createEntry(0, key, 1)] },
        changes,
      ),
    ];
    expect([rows, changes.addedRows]).toEqual([
      emitted.map((value) => [9, { key: "k", window: { start: 0, end: 10 }, value }]),
      kept,
    ]);
  },
);

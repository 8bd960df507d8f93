import { expect, it } from "vitest";
import { canMatch, intervalJoin } from "./join.js";

const timed = (times) => times.map((time) => [time, time]);
/** Returns a function that runs a batch for one key. Each row is its own event time. */
function start(joinType) {
  const { updater } = intervalJoin(String, String, { beforeMs: 2, afterMs: 5, joinType });
  const stored = new Map();
  let lateWatermark = 0;
  const read = (_hash, { side, from, to }) =>
    [...stored.values()].filter(
      (entry) => Array.isArray(entry.value) && entry.side === side && entry.time >= from && entry.time <= to,
    );
  return (left, right, watermark = 0) => {
    const changes = { entries: [], addedRows: 0 };
    const rows = [
      ...updater({ watermark, lateWatermark })().visit(0, [["k", [timed(left), timed(right)]]], { read }, changes),
    ];
    for (const entry of changes.entries) stored.set(`${entry.side} ${entry.time}`, entry);
    lateWatermark = watermark;
    return rows.join(" ");
  };
}

it("matches within both bounds, whichever side comes first", () => {
  const rights = [7, 8, 15, 16];
  expect(start("inner")([10], rights)).toEqual("10,8 10,15");
  for (const [first, second] of [
    [
      [[10], []],
      [[], rights],
    ],
    [
      [[], rights],
      [[10], []],
    ],
  ]) {
    const run = start("inner");
    expect([run(...first), run(...second)]).toEqual(["", "10,8 10,15"]);
  }
});

it("emits a left row without a match once the watermark has passed its bound", () => {
  const run = start("left");
  expect([run([10, 20], []), run([], [11]), run([], [], 25), run([], [], 26), run([], [], 27)]).toEqual([
    "",
    "10,11",
    "",
    "20,",
    "",
  ]);
});

it("matches no key with a null part", () => {
  expect([0, "", [1, { a: 2 }], new Date(0), undefined, [1, null], { a: [null] }].map(canMatch)).toEqual([
    true,
    true,
    true,
    true,
    false,
    false,
    false,
  ]);
});

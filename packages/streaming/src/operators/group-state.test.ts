import { expect, it } from "vitest";
import { groupsWithState } from "./group-state.js";

function run(f, batch, inputs, stored = []) {
  const changes = { entries: [], addedRows: 0 };
  const rows = [
    ...groupsWithState(String, f, true)
      .updater(batch)()
      .visit(0, inputs, { read: () => [...stored] }, changes),
  ];
  return { rows, ...changes };
}

it.each([
  ["setTimeoutTimestamp", "watermark", 5],
  ["setTimeoutDuration", "clockMs", 105],
])("after %s(5), times out once %s is past %d", (method, clock, time) => {
  const f = (_key, rows, state) => {
    if (state.hasTimedOut) return [state.value];
    state.update(rows.join(""));
    state[method](5);
    return [];
  };
  const { entries } = run(f, { watermark: 0, clockMs: 100 }, [
    [
      "k",
      [
        [1, "b"],
        [0, "a"],
      ],
    ],
  ]);
  expect([time, time + 1].map((now) => run(f, { [clock]: now }, [], entries).rows)).toEqual([[], ["ab"]]);
});

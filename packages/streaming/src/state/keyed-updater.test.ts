import { expect, it } from "vitest";
import { ABSENT, createEntry, isLive } from "./entry.js";
import { keyedUpdater } from "./keyed-updater.js";

const logic = () => ({
  *update(key, state, input) {
    const total = (state === ABSENT ? 0 : state) + input;
    yield `${key}${total}`;
    return total === 0 ? ABSENT : total;
  },
});
const stored = (key, expiresAt) => ({ ...createEntry(0, key, 1), expiresAt });

it.each([
  ["input renews a key", [stored("a", 100)], 2, "a3, until 110, 0"],
  ["an expired key starts again", [stored("a", 99)], 2, "a2, until 110, 0"],
  ["an update can remove a key", [stored("a", 100)], -1, "a0, no a, -1"],
  ["a key of the same hash stays", [stored("b", 100)], 2, "a2, until 110, 1"],
  ["a key expires without input", [stored("b", 99)], 0, "no b, -1"],
  ["a new time to live starts again", [stored("b", 99)], 0, "until 110, 0", true],
])("at the time 100, with a time to live of 10, %s", (_rule, entries, input, expected, hasNewTimeToLive) => {
  const changes = { entries: [], addedRows: 0 };
  const rows = [
    ...keyedUpdater(logic, { clockMs: 100, timeToLiveMs: 10, hasNewTimeToLive }).visit(
      0,
      input === 0 ? [] : [["a", input]],
      { read: () => entries },
      changes,
    ),
  ];
  const written = changes.entries.map((entry) => (isLive(entry) ? `until ${entry.expiresAt}` : `no ${entry.key}`));
  expect([...rows, ...written, changes.addedRows].join(", ")).toBe(expected);
});

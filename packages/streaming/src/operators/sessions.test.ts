import { expect, it } from "vitest";
import { createEntry } from "../state/entry.js";
import { sessionTotals } from "./sessions.js";

it("merges sessions that touch, and emits those that the watermark has reached", () => {
  const session = (start, end) => ({ start, end, value: 1 });
  const changes = { entries: [], addedRows: 0 };
  const updater = sessionTotals(String, 5, { merge: (a, b) => a + b }).updater({ watermark: 10 })();
  const read = () => [createEntry(0, "k", [session(5, 10), session(11, 16)])];
  const rows = [...updater.visit(0, [["k", [session(0, 5), session(1, 6)]]], { read }, changes)];
  expect(rows).toEqual([[9, { key: "k", window: { start: 0, end: 10 }, value: 3 }]]);
  expect(changes).toMatchObject({ addedRows: -1, entries: [{ value: [session(11, 16)], eventTimer: 16 }] });
});

import { expect, it } from "vitest";
import { slotToKill } from "./out-of-memory.js";

it.each([
  ["the one that holds much of the memory", ["busy 10 900", "busy 30 1", "idle 60 999"], 1],
  ["otherwise the one that is longest in a call", ["busy 10 900", "busy 29 1"], 0],
  ["none while another is ending", ["busy 90 1", "ending 1 1"], -1],
])("kills %s", (_, descriptions, index) => {
  const slots = descriptions.map((text) => {
    const [state, bytes, ageMs] = text.split(" ");
    return {
      state,
      task: {},
      thread: { sample: () => ({ heapUsedBytes: bytes / 2, externalBytes: bytes / 2, ageMs }) },
    };
  });
  expect(slots.indexOf(slotToKill(slots, { rssBytes: 100 }))).toBe(index);
});

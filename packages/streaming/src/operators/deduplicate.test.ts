import { expect, it } from "vitest";
import { createEntry } from "../state/entry.js";
import { afterDelay, deduplicateWithinWatermark } from "./deduplicate.js";

it("emits the first row of a key, and forgets the key after the delay", () => {
  const visit = (watermark, ...stored) => {
    const changes = { entries: [], addedRows: stored.length };
    const updater = deduplicateWithinWatermark(String, afterDelay.bind(undefined, 5)).updater({ watermark })();
    return `${[...updater.visit(0, [["k", [0, [10, "row"]]]], { read: () => stored }, changes)].length} emitted, ${changes.addedRows} kept`;
  };
  expect([visit(14), visit(15)]).toEqual(["1 emitted, 1 kept", "1 emitted, 0 kept"]);
  expect([visit(11, createEntry(0, "k", 12)), visit(12, createEntry(0, "k", 12))]).toEqual([
    "0 emitted, 1 kept",
    "0 emitted, 0 kept",
  ]);
});

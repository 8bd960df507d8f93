import { expect, it } from "vitest";
import { oldestRetained } from "./retention.js";

it("every tenth entry of a log keeps the last 90", () => {
  expect([0, 80, 90, 95, 100].map(oldestRetained)).toEqual([undefined, undefined, 1, undefined, 11]);
});

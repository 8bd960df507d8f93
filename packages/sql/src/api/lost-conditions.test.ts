import { expect, it } from "vitest";
import { markBuilt, trackColumns } from "./lost-conditions.js";

const track = (...kinds) => trackColumns("f", "columns", () => kinds.map((kind) => markBuilt({}, kind)));

it("refuses a lost condition", () => {
  expect(() => track("condition")).toThrow("does not use it");
  expect(() => track("generator", "reference", "window")).not.toThrow();
});

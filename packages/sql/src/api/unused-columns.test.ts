import { expect, it } from "vitest";
import { markBuilt, trackColumns } from "./unused-columns.js";

const track = (...kinds) => trackColumns("f", "columns", () => kinds.map((kind) => markBuilt({}, kind)));

it("refuses a lost condition, and a generator next to another or to a window", () => {
  expect(() => track("condition")).toThrow("does not use it");
  expect(() => track("generator", "generator")).toThrow("explode twice");
  expect(() => track("window", "generator")).toThrow("both explode and a window");
  expect(() => [track("generator", "reference"), track("window", "window")]).not.toThrow();
});

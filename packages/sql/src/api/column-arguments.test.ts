import { expect, it } from "vitest";
import { Column } from "./column.js";
import { keysOf } from "./column-arguments.js";

const column = (kind) => new Column({ kind: "literal", sql: "1" }, { kind });
const select = (...kinds) => keysOf(kinds.map(column), "select");

it("refuses a generator next to another or to a window", () => {
  expect(() => select("generator", "generator")).toThrow("explode twice");
  expect(() => select("window", "generator")).toThrow("both explode and a window");
  expect(() => [select("generator", "reference"), select("window", "window")]).not.toThrow();
});

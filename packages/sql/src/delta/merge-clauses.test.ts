import { expect, it } from "vitest";
import { assignedName, columnNamed } from "./merge-clauses.js";

const TARGET = { columns: [{ name: "a.b" }], qualifiers: [["t"]] };

it("finds the column on the left of an assignment", () => {
  expect(["A.b", "t.c", "`c d`"].map((written) => assignedName(written, TARGET))).toEqual(["A.b", "c", "c d"]);
  expect(() => assignedName("t.c.d", TARGET)).toThrow("nested field");
  expect(columnNamed("A.B", TARGET.columns)).toEqual({ name: "a.b" });
  expect(() => columnNamed("c", TARGET.columns)).toThrow('no column "c"');
});

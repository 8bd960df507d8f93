import { expect, it } from "vitest";
import { statisticsColumns, statisticsColumnsProblem } from "./statistics-columns.js";

const field = (name, type) => ({ name, type: type.kind ? type : { kind: "primitive", name: type } });
const columns = [
  field("p", "long"),
  field("a,`b", "long"),
  field("f", "boolean"),
  field("s", { kind: "struct", fields: [field("f", "boolean")] }),
];
const table = (text) => ({
  columns,
  partitionColumns: [columns[0]],
  metadata: { configuration: { "delta.dataSkippingStatsColumns": text } },
});

it("reads paths with backticks", () => {
  expect(statisticsColumns(table("`a,``b`, S.f"))).toEqual([["a,`b"], ["S", "f"]]);
  expect(statisticsColumnsProblem(table("`a,``b`, S.f"))).toEqual(undefined);
});

it.each([
  ["s,,f", "separated by commas"],
  ["s f", "separated by commas"],
  ["f.s", "not among the columns"],
  ["P", "partition column"],
  ["f", "type boolean"],
  ["s,s.f", '"s.f" twice'],
])("refuses %j: %s", (text, problem) => {
  expect(statisticsColumnsProblem(table(text))).toContain(problem);
});

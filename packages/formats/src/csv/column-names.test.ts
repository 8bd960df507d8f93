import { expect, it } from "vitest";
import { columnNames } from "./column-names.js";

it.each([
  ["id,,note,Note", "id,_c1,note2,Note3"],
  ["a,a,A1", "a0,a1_,A1"],
  [" ,_c0", "_c0_,_c0"],
])("names the columns of %j", (header, names) => {
  expect(columnNames(header.split(",")).join()).toBe(names);
});

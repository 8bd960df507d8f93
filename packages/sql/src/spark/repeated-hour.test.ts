import { expect, it } from "vitest";
import { INSTANT, listType, scalarType } from "../types/sql-type.js";
import { firstInstant, mixesLocalTime, outsideRepeatedHour } from "./repeated-hour.js";

const [LOCAL, TEXT, DATE] = ["TIMESTAMP", "VARCHAR", "DATE"].map((id) => scalarType(id));

it("converts and checks local times next to instants", () => {
  expect([LOCAL, TEXT, DATE, INSTANT].map((type) => mixesLocalTime(listType(type), listType(INSTANT)))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(firstInstant("x", DATE)).toEqual("x");
  expect([LOCAL, TEXT].map((type) => firstInstant("x", type).includes("regexp_matches"))).toEqual([false, true]);
  const isChecked = (type, other, isOnly) => outsideRepeatedHour("x", type, [other], isOnly) !== "x";
  const lists = [listType(INSTANT), listType(LOCAL)];
  expect([isChecked(INSTANT, LOCAL), isChecked(LOCAL, TEXT), isChecked(...lists), isChecked(...lists, true)]).toEqual([
    true,
    false,
    false,
    true,
  ]);
});

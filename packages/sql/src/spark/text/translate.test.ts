import { expect, it } from "vitest";
import { translate } from "./translate.js";

it.each([
  ["select strftime(d, '%Y')", "the function strftime"],
  ["select `gamma`(8)", "the function gamma"],
  ["select constructor(1)", "the function constructor"],
  ["select main.log(8)", "the qualified function log"],
  ["select distinct on (a) log(a) from t", "DISTINCT ON"],
  ["select * from read_csv('x')", "the function read_csv"],
  ["select split(s, ',', 2, 3)", "split with 4 operands"],
  ["select split(s, t)", "not a constant string"],
  ["select upper(s from 2)", "FROM"],
  ["select 2 ^ 3", "the operator ^"],
  ["select 1.7::int", "the operator ::"],
  ["select size(x -> x > 1)", "a lambda"],
  ["select xs[i]", "a computed index"],
  ["select explode(a), (select 1), explode(b)", "a second generator"],
  ["select cast(xs as uuid)", "a cast to uuid"],
  ["select interval '1-2' year to month", "YEAR TO"],
  ["select * from (select * from t sort by a)", "SORT BY"],
  ["select first(a) ignore nulls", "IGNORE NULLS"],
  ["select x'41'", "the prefix x"],
  ["select $$a$$", "the operator $"],
])("refuses %s", (text, construct) => {
  const message = expect.stringContaining(construct);
  expect(() => translate({ parts: [text], values: [] })).toThrow(
    expect.objectContaining({ code: "SQL_UNSUPPORTED", message }),
  );
  expect(() => translate({ parts: [text], values: [] })).toThrow(/session\.sql/);
});

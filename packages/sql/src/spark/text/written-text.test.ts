import { expect, it } from "vitest";
import { VolleyError } from "volley";
import { withWrittenText } from "./written-text.js";

it("quotes only the text that the user wrote", () => {
  const message = (near, code = "SQL_PARSE") =>
    withWrittenText(new VolleyError(code, `at or near "${near}"`), " a\n b").message;
  expect(message("B")).toMatch(/near "B".*in: a b$/);
  expect(message("lambda")).toMatch(/^syntax error, or/);
  expect(message("B", "SQL_ANALYSIS")).toEqual('at or near "B"');
});

import { expect, it } from "vitest";
import { misorderedText } from "./misordered-text.js";

it.each([
  [["1,234.50", "99.00", "n/a"], 'nullValue: "n/a"'],
  [["$1,234.50", "$99.00", " $-   "], 'nullValue: " $-   "'],
  [["10/15/2024", "9/30/2024", "n/a"], 'nullValue: "n/a"'],
  [["12%", "9%"], "Extract the number"],
  [["9/30/2024 14:05", "10/1/2024"], "no common format"],
  [["12%", "19%"], undefined],
  [["612 345 678", "99 111 222", "n/a"], undefined],
  [["1.10.2", "1.9.0", "n/a"], undefined],
])("the order of %j as text gets the advice %s", (values, advice) => {
  expect(misorderedText(values)).toEqual(advice && expect.stringContaining(advice));
});

import { expect, it } from "vitest";
import { misorderedText } from "./misordered-text.js";

it.each([
  [["1,234.50", "99.00", "n/a"], 'nullValue: "n/a"'],
  [["$1,234.50", "$99.00", " $-   "], 'nullValue: " $-   "'],
  [["10/15/2024", "9/30/2024", "n/a"], 'nullValue: "n/a"'],
  [["12%", "9%"], "Extract the number"],
  [["9/30/2024 14:05", "10/1/2024"], "no common format"],
  [["1,234", "99.00", "n/a", "NULL"], 'nullValue: ["n/a","NULL"]'],
  [["12,5", "9,25"], 'decimal: ","'],
  [["28,801", "30", "34,02", "9,5"], 'decimal: ","'],
  [["1,234.50", "99.00"], 'pass decimal: "."'],
  [["1,234", "9"], 'pass decimal: "." or decimal: ","'],
  [
    ["9/30/2024", "10/1/2024"],
    'not in ISO 8601, and as text "9/30/2024" is greater than "10/1/2024". Pass dateFormat: "%m/%d/%Y"',
  ],
  [["30.09.2024 08:15", "01.10.2024 09:00"], 'timestampFormat: "%d.%m.%Y %H:%M"'],
  [["10", "9", "--"], 'nullValue: "--"'],
  [["10.1", "10.10", "9.5"], "codes or versions"],
  [["10", "9", "9", "unknown", "other"], '"unknown" is not a number'],
  [["10", "9", "unknown", "other"], undefined],
  [["12/30/23", "1/15/24"], 'dateFormat: "%m/%d/%y"'],
  [["01/02/24", "02/01/23"], 'dateFormat: "%d/%m/%y" or dateFormat: "%m/%d/%y"'],
  [["20-02-28", "20-02-29", "20-03-01"], 'Pass dateFormat: "%d-%m-%y" or dateFormat: "%y-%m-%d"'],
  [["30.09.24 08:15", "01.10.24 09:00"], 'timestampFormat: "%d.%m.%y %H:%M" or timestampFormat: "%y.%m.%d %H:%M"'],
  [["30-Sep-23", "01-Oct-23"], 'dateFormat: "%d-%b-%y"'],
  [["2024-01-05", "9/30/2023", "soon"], '"soon" is not a date'],
  [["01/02/24", "01/15/24", "02/01/24"], undefined],
  [["94103", "02134", "10001"], undefined],
  [["536367", "C536379", "536365"], undefined],
  [["12%", "19%"], undefined],
  [["612 345 678", "99 111 222", "n/a"], undefined],
  [["1.10.2", "1.9.0", "n/a"], undefined],
])("the order of %j as text gets the advice %s", (values, advice) => {
  expect(misorderedText(values)).toEqual(advice && expect.stringContaining(advice));
});

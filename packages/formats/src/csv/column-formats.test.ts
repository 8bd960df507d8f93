import { expect, it } from "vitest";
import { findFormats, formatHint } from "./column-formats.js";

const DOUBT = "doubt";

// Each column is its values, separated by bars. The result is the decimal mark or the date format of the first column.
it.each([
  [",", ["1.200|45.125"], undefined],
  [",", ["1,234|5"], "."],
  [",", ["$1,234.50|$9.00"], "."],
  [",", ["12,5|9,25"], undefined],
  ["\t", ["12,5|9,25"], undefined],
  ["\t", ["12,50 €|9,25 €"], ","],
  [",", ["1.234,50|9,25"], ","],
  [";", ["12,5|9,25"], ","],
  [";", ["12,5|9,25", "0.5"], ","],
  [";", ["1,234|5"], DOUBT],
  [";", ["1.250 €|5 €"], DOUBT],
  [";", ["1.250 €|5 €", "12,5"], ","],
  [";", ["1.250|5"], undefined],
  [";", ["1,234.50|5"], "."],
  [";", ["$5|$7"], "."],
  ["\t", ["1,234|5"], "."],
  [";", ["1,234|5", "12,5"], ","],
  ["\t", ["1,234|5", "12,5"], DOUBT],
  ["\t", ["1.250|5", "12,5"], DOUBT],
  [",", ["1.250|5", "12,5"], DOUBT],
  ["\t", ["1.25|1.250", "12,5"], undefined],
  ["\t", ["1250|5", "12,5"], undefined],
  [";", ["1,234|5", "0.5|2.25"], DOUBT],
  [";", ["1.200|7", "12,5|3,25"], ","],
  [";", ["1.200|7", "12,5", "0.5"], DOUBT],
  [";", ["1.234,50|2,00", "0.5"], ","],
  [",", ["1.200.300|2.100.100"], undefined],
  [",", ["612 345 678"], undefined],
  [",", ["1,2,3|4,5"], undefined],
  [",", ["2026-01-05"], undefined],
  [",", ["03/04/2026|13/04/2026"], "%d/%m/%Y"],
  [",", ["03/04/2026|04/13/2026"], "%m/%d/%Y"],
  [",", ["03/04/2026"], DOUBT],
  [",", ["03/04/2026", "04/13/2026 10:00"], DOUBT],
  [",", ["03/04/2026", "04/13/2026", "13/04/2026"], DOUBT],
  [",", ["13/04/2026|04/13/2026"], undefined],
  [",", ["5 May 2026"], "%d %b %Y"],
])("between %j, the first of the columns %j has the format %s", (sep, columns, expected) => {
  const sampled = columns.map((values, at) => ({ name: String(at), values: values.split("|"), kind: undefined }));
  const found = findFormats(sampled, sep, {}).get("0");
  expect(found?.doubt ? DOUBT : (found?.format.decimal ?? found?.format)).toBe(expected);
});

it("an option, a declared type or an earlier file settles a format", () => {
  const find = (values, kind, options, known) =>
    findFormats([{ name: "a", values, kind }], ";", options, known).get("a");
  expect(find(["1,234"], undefined, { decimal: "," }).format.decimal).toBe(",");
  expect(find(["03/04/2026"], "date", { dateFormat: "%-m/%-d/%Y" })).toEqual({ format: "%m/%d/%Y" });
  expect(find(["late", "13/04/2026"], "date", {})).toEqual({ format: "%d/%m/%Y" });
  expect(find(["n/a", "12,5"], "number", {}).format.decimal).toBe(",");
  expect(findFormats([{ name: "a", values: ["12,5"], kind: "number" }], "\t", {}).get("a").format.decimal).toBe(",");
  expect(findFormats([{ name: "a", values: ["12,5"], kind: "number" }], ",", {}).get("a").doubt).toContain("decimal");
  expect(find(["03/04/2026"], "date", {}, new Map([["a", "%d/%m/%Y"]]))).toEqual({ format: "%d/%m/%Y" });
});

it.each([
  ["28.02.2024", 'dateFormat: "%d.%m.%Y"'],
  ["28.02.24", 'dateFormat: "%d.%m.%y"'],
  ["01/03/24", 'dateFormat: "%d/%m/%y" or "%m/%d/%y"'],
  ["20-03-01", 'dateFormat: "%d-%m-%y" or "%y-%m-%d"'],
  ["28.02.24 14:05", 'timestampFormat: "%d.%m.%y %H:%M"'],
])("the error about %s names %s", (value, option) => {
  expect(formatHint(`field "day" has the value "${value}": expected a valid date`)).toContain(option);
});

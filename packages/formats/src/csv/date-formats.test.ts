import { expect, it } from "vitest";
import { dateFormatsOf, dateParser, isDateFormat } from "./date-formats.js";

it.each([
  ["%m/%d/%Y %I:%M %p", "1/2/2026 12:15 AM", "2026-01-02T00:15:00"],
  ["%m/%d/%Y %I:%M %p", "1/2/2026 12:15 PM", "2026-01-02T12:15:00"],
  ["%m/%d/%Y %I:%M %p", "1/2/2026 1:05 pm", "2026-01-02T13:05:00"],
  ["%m/%d/%Y %I:%M:%S %p", "1/2/2026 11:59:58 AM", "2026-01-02T11:59:58"],
  ["%m/%d/%Y %I:%M %p", "1/2/2026 13:05 PM", undefined],
  ["%d.%m.%y", "31.12.68", "2068-12-31"],
  ["%d.%m.%y", "1.1.69", "1969-01-01"],
  ["%d.%m.%Y", "29.02.2024", "2024-02-29"],
  ["%d.%m.%Y", "29.02.2100", undefined],
  ["%d.%m.%Y", "01x02x2024", undefined],
  ["%d.%m.%Y", "01.02.2024 10:00", undefined],
  ["%-d %b %Y", "3 MAR 2026", "2026-03-03"],
  ["%B %d, %Y", "December 9, 2026", "2026-12-09"],
  ["%Y%%%m", "2026%07", "2026-07-01"],
  ["%Y%m%d %H%M%S.%f%z", "20260102 030405.678-0130", "2026-01-02T03:04:05.678-0130"],
  ["%Y/%m/%d %H:%M", "2026/01/02 24:00", undefined],
])("reads %s in %s as %s", (format, text, iso) => {
  expect(dateParser(format)(text)).toBe(iso);
});

it.each([
  ["03/04/2026", ["%d/%m/%Y", "%m/%d/%Y"]],
  ["13/04/2026", ["%d/%m/%Y"]],
  ["04-13-2026 18:30", ["%m-%d-%Y %H:%M"]],
  ["Jan 5, 2026 6:30:00 PM", ["%b %d, %Y %I:%M:%S %p"]],
  ["2026/4/3", ["%Y/%m/%d"]],
  ["1.2.3", []],
])("finds the formats of %s", (text, formats) => {
  expect(dateFormatsOf(text)).toEqual(formats);
});

it("a format needs a year and known directives, each once", () => {
  expect(["%Y", "%y%%%%", "%d/%m", "%Y %Y", "%Y %b %B", "%Y %j"].filter(isDateFormat)).toEqual(["%Y", "%y%%%%"]);
});

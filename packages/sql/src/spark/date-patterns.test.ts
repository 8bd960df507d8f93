import { expect, it } from "vitest";
import { parsingSteps, printingSteps } from "./date-patterns.js";

it.each([
  ["yyyy-MM-dd'T'HH:mm:ss.SSS", "%Y-%m-%dT%H:%M:%S.%g"],
  ["EEEE, d MMMM yy h:mm a", "%A, %-d %B %y %-I:%M %p"],
  ["E MMM M H hh SSSSSS 'o''clock' ''", "%a %b %-m %-H %I %f o'clock '"],
])("prints %s with %s", (pattern, format) => {
  expect(printingSteps(pattern)).toEqual([format]);
});

it.each([
  ["dd.MM.yyyy", "05.01.2026", "05.01.2026", "%d.%m.%Y", ["5.1.2026", "05x01x2026", "05.01.26", "05.01.2026 "]],
  ["M/d/yy", "1/5/99", "|1|5|2099", "|%-m|%-d|%Y", ["1/5/1999"]],
  ["Hmm", "930", "|9|30|1970", "|%-H|%M|%Y", ["9"]],
  ["yyyy hh", "2026 12", "|2026|12|AM", "|%Y|%I|%p", []],
  ["yyyy h a", "2026 3 pm", "|2026|3|pm", "|%Y|%-I|%p", []],
  ["EEE yyyy ss.SSSSSSSSS", "Mon 2026 01.123456789", "|2026|01|123456", "|%Y|%S|%f", []],
  ["yyyyXXX", "2026-01:30", "|2026|-01:30", "|%Y|%z", ["2026-0130"]],
  ["yyyyZ", "2026+0130", "|2026|+0130", "|%Y|%z", ["2026Z"]],
])("with %s, gives %s to strptime as %s", (pattern, text, rewritten, format, refused) => {
  const [source, rewrite, actualFormat] = parsingSteps(pattern);
  const regex = new RegExp(source.replace("(?i)", ""), "i");
  expect([text.replace(regex, rewrite.replaceAll("\\", "$") || "$&"), actualFormat]).toEqual([rewritten, format]);
  expect([text, ...refused].filter((each) => regex.test(each))).toEqual([text]);
});

it.each(["YYYY", "yyyy-DD", "HH hh", "yyyy[MM]", "%Y", "'open"])("refuses %s", (pattern) => {
  expect(() => parsingSteps(pattern)).toThrow("cannot have");
});

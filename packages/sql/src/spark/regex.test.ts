import { expect, it } from "vitest";
import { plainText, regexText, toRe2 } from "./regex.js";

// JavaScript reads these results as RE2 does, apart from the spelling of code points.
it.each([
  ["^a.b$", ["axb", "axb\n", "axb\r\n"], ["a\rb", "a\u2028b", "axb\n\n"]],
  ["^\\s[\\s,]\\S$", ["\v\va", " ,a"], ["\u00a0 a", "  \v"]],
  ["^[.$]\\.\\u00e9", ["$.é", "..é"], ["x.é", ".xé"]],
])("%s matches what it does in Java", (java, matching, others) => {
  const regex = new RegExp(toRe2(java, true).replaceAll("\\x{", "\\u{"), "u");
  expect([...matching, ...others].filter((text) => regex.test(text))).toEqual(matching);
});

it.each(["(?s)a.b", "a$", "\\Q.\\s\\E", "(?:a)"])("leaves %s as it is", (java) => {
  expect(toRe2(java)).toBe(java);
});

it.each(["a(?=b)", "(?<!a)b", "(a)\\1", "[a[b]]", "[a&&b]", "\\v"])("refuses %s", (java) => {
  expect(() => toRe2(java)).toThrow("cannot have");
});

it("finds plain text, and keeps the flags of a RegExp", () => {
  expect(["a\\.b", "a.b", "\\d", "a|b"].map(plainText)).toEqual(["a.b", "", "", ""]);
  expect([/a/gu, /a/gis].map(regexText)).toEqual(["a", "(?is)a"]);
});

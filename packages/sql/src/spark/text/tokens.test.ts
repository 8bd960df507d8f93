import { expect, it } from "vitest";
import { splitStatements, tokenize } from "./tokens.js";

const show = (tokens) =>
  tokens.map(({ kind, text, children }) => (kind === text ? `${kind}${show(children)})` : `${kind}:${text}`)).join(" ");

it.each([
  [String.raw`'a\n\t\\\'\q' "b""c"`, "string:a\n\t\\'qb\"c"],
  [String.raw`'\u00e9\U0001F600\101\%\_'`, "string:é😀A\\%\\_"],
  [`'it''s ""', r'\\n'`, `string:it's "" symbol:, string:\\n`],
  ["`a``b c` größe :day", "name:a`b c word:größe parameter:day"],
  ["1.5e-3 .5 10L", "number:1.5e-3 number:.5 number:10L"],
  ["a<=>b!=c::d", "word:a symbol:<=> word:b symbol:!= word:c symbol::: word:d"],
  ["1 /* a /* b */ c */ 2 -- d\n3", "number:1 number:2 number:3"],
  ["f(a[1])", "word:f (word:a [number:1))"],
])("splits %s", (text, tokens) => {
  expect(show(tokenize([text]))).toBe(tokens);
});

it.each([[["(a]"]], [["(a"]], [["a)"]], [["'a"]], [["/* /* */"]], [["'%", "%'"]]])("refuses %j", (parts) => {
  expect(() => tokenize(parts)).toThrow(/unmatched|inside quotes/);
});

it("splits a script at the semicolons outside strings and comments", () => {
  expect([...splitStatements("a ';';;\n-- ;\nb")]).toEqual([
    { text: "a ';'", line: 1 },
    { text: "b", line: 3 },
  ]);
});

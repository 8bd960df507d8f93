import { expect, it } from "vitest";
import { replaceCalls } from "../spark/text/placeholders.js";
import { fileList, quotedParts, quoteName, quoteString } from "./sql-text.js";

it("quotes names, strings and paths", () => {
  expect([quoteName('a"b"'), quoteString("a'b'"), fileList(["a*?[1]'", "b"])]).toEqual([
    '"a""b"""',
    "'a''b'''",
    "['a[*][?][[]1]''', 'b']",
  ]);
});

it.each([
  [`'a''b' || "c""d"`, ["'a''b'", '"c""d"']],
  ["-- it's\n'a' /* \" */ '--'", ["'a'", "'--'"]],
  ["e'a\\'b' || date'\\'", ["e'a\\'b'", "'\\'"]],
  ["$x$ ' $$ $x$ || $1", ["$x$ ' $$ $x$"]],
])("finds the quoted parts of %s", (sql, parts) => {
  expect(quotedParts(sql)).toEqual(parts);
});

it("replaces nested calls, but not text that looks like one", () => {
  const replaced = replaceCalls(
    "f(g(1, 2), f([3, 4], 'f(,')) + af(5)",
    "f",
    (...operands) => `<${operands.join("|")}>`,
  );
  expect(replaced).toBe("<g(1, 2)|<[3, 4]|'f(,'>> + af(5)");
});

import { expect, it } from "vitest";
import { csvRecords, hasFieldCount } from "./csv-records.js";

const read = (text, escapeMark = '"') => [...csvRecords(text, { sep: "|", quote: '"', escape: escapeMark })];

it("splits fields and counts lines", () => {
  expect(read('a|"b|""\nc"\r\n\n "d" |').map(({ line, start, fields }) => `${line} ${start} ${fields}`)).toEqual([
    '1 0 a,b|"\nc',
    "3 12 ",
    "4 13 d,",
  ]);
  expect(read('"a\\"b"|"c"d', "\\")).toMatchObject([{ fields: ['a"b', '"c"d'], quoted: [0], hasStrayQuote: true }]);
  expect(read('a|b\na|b|\na|b|""\na|b|c\na').map((record) => hasFieldCount(record, 2))).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
});

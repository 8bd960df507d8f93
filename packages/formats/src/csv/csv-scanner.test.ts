import { expect, it } from "vitest";
import { TextWindow } from "../read/text-window.js";
import { csvRecords, hasFieldCount } from "./csv-records.js";
import { CsvScanner } from "./csv-scanner.js";

/** Reads the records that begin in a range, from chunks of one byte. */
function scan(text, syntax = {}, start = 0, end = undefined) {
  const bytes = Buffer.from(text);
  const range = { file: { path: "a.csv", size: bytes.length }, start, length: (end ?? bytes.length) - start };
  const window = new TextWindow(range, { readFrom: (at) => Array.from(bytes.subarray(at), (byte) => Buffer.of(byte)) });
  const scanner = new CsvScanner(window, { sep: ",", quote: '"', nullValue: "NA", multiLine: true, ...syntax });
  const records = [];
  const fieldAt = (_, at) => (scanner.isNull(at) ? null : scanner.text(at));
  while (scanner.next())
    records.push(
      scanner.malformedField >= 0 ? "malformed" : Array.from({ length: scanner.fieldCount }, fieldAt).join("|"),
    );
  return records;
}

it.each([
  ["a,b\nc,d", {}, ["a|b", "c|d"]],
  ["a\r\nb\rc\n\né\n", {}, ["a", "b", "c", "", "é"]],
  [",a,\n", {}, ["|a|"]],
  ['"a,b","c\r\nd"\r\ne,f', {}, ["a,b|c\r\nd", "e|f"]],
  ['"say ""hi""","""",5" disk', {}, ['say "hi"|"|5" disk']],
  ['"a\\"b\\\\",c\\d', { escape: "\\" }, ['a"b\\|c\\d']],
  ['"a\\",b', {}, ["a\\|b"]],
  ['"a;b', { sep: ";", quote: "" }, ['"a|b']],
  [",".repeat(40), {}, ["|".repeat(40)]],
])("both parsers split %j with %j", (text, syntax, records) => {
  expect(scan(text, syntax)).toEqual(records);
  const parsed = csvRecords(text, { sep: ",", quote: '"', escape: '"', ...syntax });
  expect(Array.from(parsed, ({ fields }) => fields.join("|"))).toEqual(records);
});

it("knows null and bad quotes", () => {
  expect(scan('NA,"NA",NAN\n"a"b\nx, "a"')).toEqual(["|NA|NAN", "malformed", "malformed"]);
  expect(() => scan('a,"b\n')).toThrow("unclosed quote");
  expect(() => scan('"a\nb"', { multiLine: false })).toThrow("unclosed quote");
});

it("two ranges have each record once, wherever the file is cut", () => {
  const text = "a,1\r\nbb,2\nc,3\rd,4";
  for (let cut = 1; cut < text.length; cut++)
    expect([...scan(text, {}, 0, cut), ...scan(text, {}, cut)], `at ${cut}`).toEqual(["a|1", "bb|2", "c|3", "d|4"]);
});

it("numbers the lines of records, and allows a separator after the last field", () => {
  const records = [...csvRecords('"a\nb",c\nd,e,\nf,g,""\nh', { sep: ",", quote: '"', escape: '"' })];
  expect(records.map((record) => `${record.line} ${hasFieldCount(record, 2)}`)).toEqual([
    "1 true",
    "3 true",
    "4 false",
    "5 false",
  ]);
});

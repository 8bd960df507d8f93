import { parse } from "csv-parse/sync";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { TextWindow } from "../read/text-window.js";
import { csvRecords, hasFieldCount } from "./csv-records.js";
import { CsvScanner } from "./csv-scanner.js";

const ORACLE = { relax_column_count: true, record_delimiter: ["\r\n", "\n", "\r"], bom: true };
const MALFORMED = "malformed";

function scannerOf(bytes: Buffer, start: number, end: number, chunkBytes: number, multiLine = true): CsvScanner {
  function* readFrom(from: number) {
    for (let at = from; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const range = { file: { path: "test.csv", size: bytes.length }, start, length: end - start };
  const firstRecord = bytes.toString().startsWith("\ufeff") ? 3 : 0;
  return new CsvScanner(new TextWindow(range, { readFrom, firstRecord }), {
    sep: ",",
    quote: '"',
    nullValue: "",
    multiLine,
  });
}

function recordsOf(scanner: CsvScanner): string[][] {
  const records: string[][] = [];
  while (scanner.next()) {
    if (scanner.malformedField >= 0) throw new Error(MALFORMED);
    records.push(Array.from({ length: scanner.fieldCount }, (_, field) => scanner.text(field)));
  }
  return records;
}

function outcomeOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return /unclosed quote|Quote Not Closed/.test(String(error)) ? "unclosed" : String(error);
  }
}

function csvFile(insideQuotes: readonly string[]) {
  const quoted = fc.string({ unit: fc.constantFrom(...insideQuotes), maxLength: 4 }).map((text) => `"${text}"`);
  const field = fc.oneof(quoted, fc.constantFrom("", "x", '5" disk', 'a""', "é€", " "));
  const line = fc.tuple(fc.array(field, { minLength: 1, maxLength: 3 }), fc.constantFrom("\n", "\r\n", "\r"));
  return fc
    .tuple(fc.constantFrom("", "\ufeff"), fc.array(line, { maxLength: 5 }), field)
    .map(([mark, lines, last]) => mark + lines.map(([fields, end]) => fields.join(",") + end).join("") + last)
    .map((text) => Buffer.from(text));
}

it("agrees with csv-parse on well-formed files, in chunks of any size", async () => {
  await fc.assert(
    fc.property(csvFile(["a", ",", '""', "\n", "\r", "😀"]), fc.integer({ min: 1, max: 30 }), (bytes, chunkBytes) => {
      const expected = parse(bytes, { ...ORACLE, relax_quotes: true });
      expect(recordsOf(scannerOf(bytes, 0, bytes.length, chunkBytes))).toEqual(expected);
    }),
    { seed: 1, numRuns: 400 },
  );
});

it("agrees with csv-parse on random text, and rejects what it rejects", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", ",", '"', '"', "\n", "\r"), maxLength: 12 });
  await fc.assert(
    fc.property(text, fc.integer({ min: 1, max: 6 }), (csv, chunkBytes) => {
      const bytes = Buffer.from(csv);
      const actual = outcomeOf(() => recordsOf(scannerOf(bytes, 0, bytes.length, chunkBytes)));
      const strict = outcomeOf(() => parse(bytes, ORACLE));
      // A quote inside an unquoted field is text, which csv-parse allows only together with text after a closing quote.
      fc.pre(!String(strict).includes("Invalid Opening Quote"));
      if (String(strict).includes("Invalid Closing Quote")) expect(actual).toMatch(/malformed|unclosed/);
      else expect(actual).toEqual(strict);
    }),
    { seed: 2, numRuns: 700 },
  );
});

it("reads each line once when a file is split at any offset", async () => {
  await fc.assert(
    fc.property(csvFile(["a", ",", '""']), fc.integer({ min: 1, max: 9 }), (bytes, chunkBytes) => {
      const expected = JSON.stringify(parse(bytes, { ...ORACLE, relax_quotes: true }));
      const read = (start: number, end: number) => recordsOf(scannerOf(bytes, start, end, chunkBytes, false));
      for (let cut = 1; cut < bytes.length; cut++)
        expect(JSON.stringify([...read(0, cut), ...read(cut, bytes.length)])).toBe(expected);
      expect(JSON.stringify(Array.from(bytes, (_, at) => read(at, at + 1)).flat())).toBe(expected);
    }),
    { seed: 3, numRuns: 100 },
  );
});

it("parses short numbers from bytes exactly as Number does", async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^-?\d{1,7}(\.\d{0,7})?$/), (text) => {
      const scanner = scannerOf(Buffer.from(text), 0, text.length, 64);
      scanner.next();
      expect(scanner.shortNumber(0)).toBe(Number(text));
    }),
    { seed: 4, numRuns: 400 },
  );
});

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

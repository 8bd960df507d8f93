import { expect, it } from "vitest";
import { CsvScanner, withLineFeeds } from "./csv-scanner.js";

it.each([
  ["a\nbb\nc", { records: 2, lastRecordEnd: 5, lineEnd: "\n", hasMixedLineEnds: false }, "a\nbb\nc"],
  ['"a\r\n""b"\r\n5" disk\r\n', { records: 2, lineEnd: "\r\n", hasMixedLineEnds: false }, '"a\r\n""b"\n5" disk\n'],
  ["a\r\nb\nc\rd", { records: 2, hasMixedLineEnds: true }, "a\nb\nc\nd"],
  ['a\n"b\ncde', { records: 1, isInsideQuotes: true, longestRecord: 6 }, 'a\n"b\ncde'],
])("finds the records of %j, whole or byte by byte", (text, found, normalized) => {
  const quoting = { sep: ",", quote: '"', escape: '"' };
  for (const chunks of [[Buffer.from(text)], Array.from(text, (character) => Buffer.from(character))]) {
    expect(chunks.reduce((scanner, chunk) => scanner.push(chunk), new CsvScanner(quoting))).toMatchObject(found);
    expect(Buffer.concat([...withLineFeeds(chunks, quoting)]).toString()).toBe(normalized);
  }
});

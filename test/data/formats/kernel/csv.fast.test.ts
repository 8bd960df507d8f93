/** `CsvScanner` and `CsvQuotes` step through the kernel's index, and find what csv-parse finds. */

import { parse } from "csv-parse/sync";
import { expect, it } from "vitest";
import { CsvQuotes } from "volley/internal";
import { CsvScanner } from "../../../../packages/formats/src/csv/csv-scanner.ts";
import { itEachSeed } from "../../../kit/each-seed.ts";
import { chooseSeeds } from "../../../kit/seeds.ts";
import { drawing, LINES_PER_SEED, windowOver } from "./drawing.ts";

const ORACLE = { relax_column_count: true, record_delimiter: ["\r\n", "\n", "\r"] };
const SYNTAX = { sep: ",", quote: '"', nullValue: "", multiLine: true };
const REFUSED = "refused";

function scan(bytes, chunkBytes, syntax = {}) {
  const scanner = new CsvScanner(windowOver(bytes, chunkBytes), { ...SYNTAX, ...syntax });
  const records = [];
  while (scanner.next()) {
    if (scanner.malformedField >= 0) throw new Error("text after a closing quote");
    records.push(Array.from({ length: scanner.fieldCount }, (_, field) => scanner.text(field)));
  }
  return records;
}

/** Counts the line breaks outside quotes, of which CRLF is two. */
function countBreaks(bytes, chunkBytes, dialect) {
  const quotes = new CsvQuotes(dialect);
  let count = 0;
  for (let start = 0; start < bytes.length; start += chunkBytes) {
    const chunk = bytes.subarray(start, start + chunkBytes);
    for (let at = quotes.readLine(chunk, 0); at >= 0; at = quotes.readLine(chunk, at)) count++;
  }
  return count;
}

function outcomeOf(read) {
  try {
    return read();
  } catch (error) {
    return /Invalid Opening Quote/.test(error.message) ? undefined : REFUSED;
  }
}

itEachSeed(chooseSeeds("1-6"), "seed %i: the scanner agrees with csv-parse", (seed) => {
  const { below, chance, pick, some } = drawing(seed);
  const sep = pick([",", ";", "\t"]);
  const escapeCharacter = pick(['"', '"', "\\"]);
  const quotedShare = pick([0.002, 0.05, 0.6]);
  const plain = () => pick(["", "1", "-12.5", "é€", " ", "a\\b", "x".repeat(below(70))]);
  const inQuotes = () => pick(["a", sep, `${escapeCharacter}"`, "\n", "\r", "😀", "y".repeat(below(70))]);
  const field = () => (chance(quotedShare) ? `"${some(4, inQuotes).join("")}"` : plain());
  const ends = Array.from({ length: LINES_PER_SEED }, () => (chance(0.8) ? "\n" : pick(["\r\n", "\r"])));
  const lines = ends.map((end) => [field(), ...some(pick([3, 40]), field)].join(sep) + end);
  const syntax = { sep, escape: escapeCharacter };
  const oracle = { ...ORACLE, delimiter: sep, escape: escapeCharacter };

  const bytes = Buffer.from(lines.join(""));
  const chunkBytes = pick([50 + below(700), 1 << 20]);
  expect(JSON.stringify(scan(bytes, chunkBytes, syntax))).toBe(JSON.stringify(parse(bytes, oracle)));
  expect(countBreaks(bytes, chunkBytes, { ...syntax, quote: '"' })).toBe(ends.join("").length);

  for (const line of escapeCharacter === '"' ? lines.slice(0, 200) : []) {
    const at = below(line.length);
    const damaged = Buffer.from(`${line.slice(0, at)}${pick(['"', "", sep, "\n"])}${line.slice(at + below(2))}`);
    // csv-parse has no mode in which a quote inside a field is text, but text after a closing quote is an error.
    const expected = outcomeOf(() => parse(damaged, oracle));
    if (expected !== undefined) expect(outcomeOf(() => scan(damaged, 1 + below(80), syntax))).toEqual(expected);
  }
});

it.each([
  ["a window", 64 << 10],
  ["a piece of the index", 256 << 10],
])("reads a record at every offset from the end of %s, and from a block of 64 bytes", (_, edge) => {
  for (let shift = 0; shift < 80; shift++) {
    const filler = "x".repeat(edge - shift);
    for (const first of [filler, `"${filler}"`]) {
      const text = `${first},"a""b\r\nc",é\r\n1,2\n"",\r3`;
      expect(scan(Buffer.from(text), 1 << 20)).toEqual([[filler, 'a"b\r\nc', "é"], ["1", "2"], ["", ""], ["3"]]);
    }
  }
});

it("reads text in which every byte is a separator or a line end", () => {
  expect(scan(Buffer.from(",".repeat(600_000)), 1 << 20)[0]).toHaveLength(600_001);
  expect(countBreaks(Buffer.from("\n".repeat(600_000)), 1 << 20, SYNTAX)).toBe(600_000);
});

it("keeps two readers apart that take turns with the kernel", () => {
  const scanners = ["a,b\nc,d\n", "1\n2,3,4\n"].map(
    (text) => new CsvScanner(windowOver(Buffer.from(text), 99), SYNTAX),
  );
  const lastFields = [...scanners, ...scanners].map(
    (scanner) => scanner.next() && scanner.text(scanner.fieldCount - 1),
  );
  expect(lastFields).toEqual(["b", "1", "d", "4"]);
});

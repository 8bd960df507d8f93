import { parse } from "csv-parse/sync";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { alignSplits, scanQuotes } from "./csv-boundaries.js";

const DIALECT = { sep: ",", quote: '"' };
const ORACLE = { relax_quotes: true, relax_column_count: true, record_delimiter: ["\r\n", "\n", "\r"], bom: true };

const quoted = fc.string({ unit: fc.constantFrom("a", ",", '""', "\n", "\r", "\r\n", "é") }).map((text) => `"${text}"`);
const unquoted = fc.constantFrom("", "x", '5" disk', 'a""', 'b"');
const line = fc
  .tuple(fc.array(fc.oneof(quoted, unquoted), { minLength: 1, maxLength: 3 }), fc.constantFrom("\n", "\r\n", "\r"))
  .map(([fields, end]) => fields.join(",") + end);
const file = fc
  .tuple(fc.constantFrom("", "\ufeff"), fc.array(line, { minLength: 1, maxLength: 5 }))
  .map(([mark, lines]) => Buffer.from(mark + lines.join("")));

function* chunksOf(bytes: Buffer, start: number, size: number) {
  for (let at = start; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

function piecesOf(bytes: Buffer, cuts: readonly number[], chunkBytes: number): Buffer[] {
  const splits = [0, ...cuts].map((start, i) => ({ start, length: (cuts[i] ?? bytes.length) - start }));
  const contentStart = bytes.toString().startsWith("\ufeff") ? 3 : 0;
  const aligned = alignSplits(splits, (split) =>
    scanQuotes((at) => chunksOf(bytes, at, chunkBytes), split, DIALECT, contentStart),
  );
  return aligned.map(({ start, length }) => bytes.subarray(start, start + length));
}

it("finds the start of every record that csv-parse finds when each byte is a split", async () => {
  await fc.assert(
    fc.property(file, (bytes) => {
      const cuts = Array.from({ length: bytes.length - 1 }, (_, i) => i + 1);
      const pieces = piecesOf(bytes, cuts, 3).map((piece) => parse(piece, ORACLE));
      expect(pieces.filter((records) => records.length > 0)).toEqual(parse(bytes, ORACLE).map((record) => [record]));
    }),
    { seed: 1, numRuns: 200 },
  );
});

it("keeps records whole for a cut at any offset", async () => {
  await fc.assert(
    fc.property(file, fc.integer({ min: 3, max: 40 }), (bytes, chunkBytes) => {
      const expected = parse(bytes, ORACLE);
      for (let cut = 1; cut < bytes.length; cut++) {
        const pieces = piecesOf(bytes, [cut], chunkBytes);
        expect(Buffer.concat(pieces).equals(bytes)).toBe(true);
        expect(pieces.flatMap((piece) => parse(piece, ORACLE))).toEqual(expected);
      }
    }),
    { seed: 2, numRuns: 60 },
  );
});

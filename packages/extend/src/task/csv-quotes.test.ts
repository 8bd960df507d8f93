import * as fc from "fast-check";
import { expect, it } from "vitest";
import { CsvQuotes } from "./csv-quotes.js";

function lineEnds(quotes: CsvQuotes, bytes: Uint8Array): number[] {
  const ends: number[] = [];
  for (let at = quotes.readLine(bytes, 0); at >= 0; at = quotes.readLine(bytes, at)) ends.push(at);
  return ends;
}

it.each([
  ['"a\nb",c\nd', {}, [8]],
  ['5" disk\n"""\n"\r\n', {}, [8, 14, 15]],
  ['a, "b\n"\n', {}, [6]],
  ['a, "b\n"\n', { allowsSpaces: true }, [8]],
  ['a,  "b\n', { allowsSpaces: true }, [7]],
  ['"a"  "\n"\n', { allowsSpaces: true }, [9]],
  ['"a\\"\n\\\\"\n', { escape: "\\" }, [9]],
  ['"a\n"\n', { quote: "" }, [3, 5]],
])("finds the line breaks outside the quotes of %j with %j", (text, dialect, expected) => {
  expect(lineEnds(new CsvQuotes({ sep: ",", quote: '"', ...dialect }), Buffer.from(text))).toEqual(expected);
});

it("reaches the same state whether it skips chunks or reads their lines", async () => {
  const chunk = fc.string({ unit: fc.constantFrom("a", ",", '"', " ", "\\", "\n", "\r"), maxLength: 12 });
  const dialect = fc.record({
    sep: fc.constantFrom(",", " "),
    quote: fc.constant('"'),
    escape: fc.constantFrom('"', "\\"),
    allowsSpaces: fc.boolean(),
  });
  const property = fc.property(fc.array(chunk), dialect, (chunks, given) => {
    const skipping = new CsvQuotes(given);
    const reading = new CsvQuotes(given);
    for (const text of chunks) {
      skipping.skip(Buffer.from(text), 0);
      lineEnds(reading, Buffer.from(text));
      expect(skipping.state).toBe(reading.state);
    }
  });
  await fc.assert(property, { seed: 3, numRuns: 1000 });
});

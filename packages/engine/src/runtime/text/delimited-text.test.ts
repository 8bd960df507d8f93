import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { readDelimitedText, type TextFormat } from "./delimited-text.js";

/** The lines of each split, when the file is cut at `cuts` and read in chunks of `chunkBytes`. */
function read(bytes: Buffer, format: TextFormat, cuts: number[] = [], chunkBytes = 64, fileLength = bytes.length) {
  function* readFile({ start }: FileSplit): Generator<Uint8Array> {
    for (let at = start; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const io = { readFile, metrics: { rowsRead: 0, bytesRead: 0 }, checkCancelled() {} } as unknown as TaskIo;
  const starts = [...new Set([0, ...cuts.filter((cut) => cut < fileLength)])].sort((a, b) => a - b);
  return starts.map((start, index) => {
    const split = { path: "/in", start, length: (starts[index + 1] ?? fileLength) - start, fileLength };
    return [...readDelimitedText(io, [split], format)];
  });
}

const byTable = (table: Record<string, number[]>) => (text: string) =>
  Buffer.from([...text].flatMap((character) => table[character] ?? [character.charCodeAt(0)]));

/** The bytes of the non-ASCII characters contain those of a separator wherever the encoding allows that. */
const ENCODINGS: [name: string, characters: string[], encode: (text: string) => Buffer][] = [
  ["utf-8", ["é", "😀"], (text) => Buffer.from(text)],
  ["utf-8", ["é"], (text) => Buffer.from(`\ufeff${text}`)],
  ["iso-8859-1", ["é", "\x85"], (text) => Buffer.from(text, "latin1")],
  ["windows-1252", ["€", "é"], byTable({ "€": [0x80] })],
  ["utf-16le", ["\u0a0a", "\u7c00", "😀"], (text) => Buffer.from(text, "utf16le")],
  ["utf-16be", ["\u0a0a", "\u7c00", "😀"], (text) => Buffer.from(text, "utf16le").swap16()],
  ["utf-16", ["\u0a00", "😀"], (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16()],
  ["utf-16", ["\u0a00", "😀"], (text) => Buffer.from(`\ufeff${text}`, "utf16le")],
  ["shift_jis", ["ポ"], byTable({ ポ: [0x83, 0x7c] })],
];

it.each(ENCODINGS)(
  "%s: any splits and chunks return the lines of String.split",
  async (encoding, characters, encode) => {
    const character = fc.constantFrom("a", "|", "\n", "\r", ...characters);
    const separator = fc.oneof(
      fc.constantFrom(undefined, "||", "\n\n", "a|a", "\r\n"),
      fc.string({ unit: character, minLength: 1, maxLength: 3 }),
    );
    const inputs = fc.record({
      lineSep: separator,
      pieces: fc.array(fc.option(character, { freq: 4 }), { maxLength: 40, size: "max" }),
      cuts: fc.oneof(fc.array(fc.nat(80)), fc.constant(Array.from({ length: 80 }, (_, index) => index))),
      chunkBytes: fc.constantFrom(1, 2, 3, 7, 1000),
    });
    await fc.assert(
      fc.property(inputs, ({ lineSep, pieces, cuts, chunkBytes }) => {
        const text = pieces.map((piece) => piece ?? lineSep ?? "\r\n").join("");
        const expected = text.split(lineSep ?? /\r\n|\n|\r/);
        if (expected.at(-1) === "") expected.pop();
        expect(read(encode(text), { encoding, lineSep }, [...cuts], chunkBytes).flat()).toEqual(expected);
      }),
      { seed: 1, numRuns: 250 },
    );
  },
);

it("spreads the lines over the splits", () => {
  const bytes = Buffer.from("aa||bb||cc||dd", "utf16le");
  expect(read(bytes, { encoding: "utf-16le", lineSep: "||" }, [9, 17])).toEqual([["aa", "bb"], ["cc"], ["dd"]]);
});

it("rejects a byte order mark of another encoding", () => {
  expect(() => read(Buffer.from("\ufeffé"), { encoding: "iso-8859-1", lineSep: undefined })).toThrow("is UTF-8");
  expect(() => read(Buffer.from("\ufeffé", "utf16le"), { encoding: "utf-16be", lineSep: ";" })).toThrow("is UTF-16LE");
});

it("rejects a file that is shorter than when it was listed", () => {
  expect(() => read(Buffer.from("a;b"), { encoding: "utf-8", lineSep: ";" }, [], 64, 9)).toThrow("changed while");
});

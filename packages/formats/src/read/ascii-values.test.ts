import { expect, it } from "vitest";
import { shortDate, shortNumber, smallInteger } from "./ascii-values.js";

const parse = (parser, text) => parser(Buffer.from(`9${text}9`), 1, 1 + text.length, true);

it("reads short numbers exactly, and leaves all other text to the general parser", () => {
  const numbers = ["0", "-0", "7", "-12.5", "0.1", "0.000001", "123456789.12345", "999999999999999"];
  expect(numbers.map((text) => parse(shortNumber, text))).toEqual(numbers.map(Number));
  for (const text of ["", "-", ".", "1.2.3", "1e3", "1-", " 1", "1:", "1/2", "9007199254740993"])
    expect(parse(shortNumber, text), text).toBeUndefined();
});

it.each(["0001", "1900", "1969", "2000", "2023", "2024", "2100", "9999"])("reads the valid days of %s", (year) => {
  const two = (number) => String(number).padStart(2, "0");
  const strings = Array.from({ length: 14 * 33 }, (_, at) => `${year}-${two(Math.floor(at / 33))}-${two(at % 33)}`);
  const expected = strings.map((text) => (new Date(text).toJSON()?.startsWith(text) ? new Date(text) : undefined));
  expect(strings.map((text) => parse(shortDate, text))).toEqual(expected);
});

it.each([
  [["T10:30:05", " 10:30:05", "T10:30:05Z", "T10:30:05.000"], 37_805_000],
  [["T23:59:59.987Z"], 86_399_987],
  [["T24:00:00", "T10:60:00", "T10:30:60", "T10:30:05+01", "T10:30:05.12x", "x10:30:05", "T10-30-05"], undefined],
])("reads the times %j as %s", (times, milliseconds) => {
  for (const time of times) expect(parse(shortDate, `1970-01-01${time}`)?.getTime(), time).toBe(milliseconds);
});

it("reads one to four digits at once, whatever precedes them", () => {
  const read = (text) =>
    smallInteger(new DataView(Uint8Array.from(Buffer.from(`9\xff9${text}`, "latin1")).buffer), 3, 3 + text.length);
  const numbers = [...Array(10_000).keys(), "007"].map(String);
  expect(numbers.map(read)).toEqual(numbers.map(Number));
  const others = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).filter((one) => !/\d/.test(one));
  const strings = others.flatMap((one) => [one, `1${one}`, `${one}1`, `1${one}11`, `${one}999`]);
  expect(["", "12345", ...strings].filter((text) => read(text) !== -1)).toEqual([]);
});

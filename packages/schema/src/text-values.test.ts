import { expect, it } from "vitest";
import { parseJson } from "./parse-json.js";
import { formatScalar, textParser } from "./text-values.js";

// A parser returns the text that it does not accept.
it.each([
  [
    "number",
    { "-1.5e3": -1500, ".5": 0.5, "-Infinity": -1 / 0, "9007199254740993": 9007199254740993n },
    ["", " 1", "0x10"],
  ],
  ["safeint", { "7.0": 7, "1e2": 100 }, ["1.00000000000000001", "1e-400"]],
  ["bigint", { "-9007199254740993": -9007199254740993n }, ["1e18", "1.0"]],
  ["boolean", { True: true, TRUE: true, false: false, FALSE: false }, ["1", "yes"]],
  ["date", { "1970-01-01 01:00:00+01:00": new Date(0) }, ["1970-02-30"]],
  ["bytes", { "AQI=": Uint8Array.of(1, 2) }, ["AQI", "A!I="]],
])("parses text as %s", (kind, textToValue, refused) => {
  expect([...Object.keys(textToValue), ...refused].map(textParser({ kind }))).toEqual([
    ...Object.values(textToValue),
    ...refused,
  ]);
});

it.each([
  ["2026-01-15 12:00:00", "2026-01-15T17:00Z"],
  ["2026-07-15 12:00:00", "2026-07-15T16:00Z"],
  ["2026-03-08 02:30:00", "2026-03-08T07:30Z"],
  ["2026-03-08 03:00:00", "2026-03-08T07:00Z"],
  ["2026-11-01 01:30:00", "2026-11-01T05:30Z"],
  ["2026-11-01 02:00:00", "2026-11-01T07:00Z"],
  ["2026-07-15T12:00:00+02:00", "2026-07-15T10:00Z"],
])("in New York, %s is %s", (text, instant) => {
  expect(textParser({ kind: "date", timeZone: "America/New_York" })(text)).toEqual(new Date(instant));
});

it("keeps the sign of zero, and the digits of long integers in JSON", () => {
  expect([-0, 2n ** 64n, Uint8Array.of(1, 2), {}].map(formatScalar)).toEqual([
    "-0",
    "18446744073709551616",
    "AQI=",
    undefined,
  ]);
  expect(parseJson('{"a":[-9007199254740993,9007199254740991,1e20]}')).toEqual({
    a: [-9007199254740993n, 2 ** 53 - 1, 1e20],
  });
});

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseIsoDate } from "./iso-date.js";

it("agrees with Date for any date and zone", async () => {
  const dates = fc.oneof(
    fc.date({ noInvalidDate: true }),
    fc.date({ noInvalidDate: true, min: new Date(-7e13), max: new Date(7e12) }),
  );
  const zones = fc.constantFrom("Z", "+05:30", "-11:45", "+00:00");
  await fc.assert(
    fc.property(dates, zones, (date, zone) => {
      const text = date.toISOString().replace("Z", zone);
      expect(parseIsoDate(text)?.getTime() ?? Number.NaN).toBe(Date.parse(text));
    }),
    { seed: 1, numRuns: 500 },
  );
});

it.each([
  ["2026-01-05", "2026-01-05T00:00:00Z"],
  ["2026-01-05 10:30", "2026-01-05T10:30:00Z"],
  ["2026-01-05 10:30:07.5+01", "2026-01-05T09:30:07.500Z"],
  ["2026-01-05T10:30:07.123999-0130", "2026-01-05T12:00:07.123Z"],
])("reads %s", (text, expected) => {
  expect(parseIsoDate(text)).toEqual(new Date(expected));
});

it.each(["1900-02-29", "2026-04-31", "2026-13-01", "2026-01-05T24:00", "2026-01-05T10:30+01:60", "2026-1-5", "2026"])(
  "rejects %s",
  (text) => {
    expect(parseIsoDate(text)).toBeUndefined();
  },
);

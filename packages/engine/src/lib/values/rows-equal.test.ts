import { expect, it } from "vitest";
import { resultsAgree } from "../results-agree.js";
import { rowsEqual } from "./rows-equal.js";

const day = (n: number) => new Temporal.PlainDate(2026, 1, n);
class Order {
  readonly placed: unknown;
  constructor(placed: unknown) {
    this.placed = placed;
  }
}

/** Each function returns equal values for equal numbers, and different ones otherwise. */
const VALUES: Record<string, (n: number) => unknown> = {
  Instant: (n) => new Temporal.Instant(BigInt(n)),
  ZonedDateTime: (n) => new Temporal.ZonedDateTime(0n, `+0${n}:00`),
  PlainDate: day,
  PlainDateTime: (n) => new Temporal.PlainDateTime(2026, 1, 1, n),
  PlainTime: (n) => new Temporal.PlainTime(n),
  PlainYearMonth: (n) => new Temporal.PlainYearMonth(2026, n),
  PlainMonthDay: (n) => new Temporal.PlainMonthDay(1, n),
  Duration: (n) => Temporal.Duration.from({ hours: n }),
  "a nested field": (n) => [{ at: [day(n)] }],
  "a field of an instance": (n) => new Order(day(n)),
  "a key of a Map": (n) => new Map([[day(n), 1]]),
  "a value of a Map": (n) => new Map([[1, day(n)]]),
  "a member of a Set": (n) => new Set([day(n), day(9)]),
  "which Date goes with which day": (n) => new Set([1, 2].map((at) => [new Date(at), day(at === n ? 1 : 2)])),
  "a cause": (n) => new Error("failed", { cause: day(n) }),
  "a suppressed error": (n) => new SuppressedError("disposal", n),
  "a row with a cycle": (n) => {
    const row = { self: {}, day: day(n) };
    row.self = row;
    return row;
  },
  "bytes beside a day": (n) => [day(1), Uint8Array.of(n)],
  "a Date": (n) => new Date(n),
};

it.each(Object.entries(VALUES))("compares %s", (_, create) => {
  expect([rowsEqual(create(1), create(1)), rowsEqual(create(1), create(2))]).toEqual([true, false]);
  expect([resultsAgree(create(1), create(1)), resultsAgree(create(1), create(2))]).toEqual([true, false]);
});

it("ignores the order of fields and members, and whether an object is shared", () => {
  const shared = day(1);
  expect(rowsEqual({ a: shared, b: shared }, { b: day(1), a: day(1) })).toBe(true);
  expect(rowsEqual(new Set([day(1), day(2)]), new Set([day(2), day(1)]))).toBe(true);
});

it.each(Object.entries(VALUES).slice(0, 13))("the tests may use Vitest's toEqual for %s", (_, create) => {
  expect(create(1)).toEqual(create(1));
  expect(create(1)).not.toEqual(create(2));
  expect(create(1)).not.toStrictEqual(create(2));
});

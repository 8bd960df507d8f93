import { expect, it } from "vitest";
import { exactFormatter } from "./exact-values.js";

it.each([
  ["money", "$1,234.50", "0.004"],
  ["tsrange", "[2026-01-05 09:00,2026-01-06T00:00:00+00:00)", "[2026-01-05 09:00+09:00,)"],
  ["tsrange", "[2026-01-05T09:00:00.5Z,)", "[2026-01-05 09:00 Asia/Tokyo,)"],
  ["tstzrange", "[2026-01-05 09:00+09,)", "[,2026-01-05 09:00:00.1234567Z)"],
  ["daterange", "[2026-01-05,2026-01-06T00:00:00.000Z)", "[2026-01-05 10:30,)"],
])("%s takes %s, and rejects %s", (type, exact, inexact) => {
  const format = exactFormatter(type)!;
  expect(format(exact, exact)).toBe(exact);
  expect(() => format(inexact, inexact)).toThrow("cannot hold that exactly");
});

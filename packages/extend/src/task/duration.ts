import { VolleyError } from "@volley/engine/lib/errors.js";
import { showValue } from "@volley/engine/lib/text/show-value.js";

const UNIT_MS = { millisecond: 1, second: 1000, minute: 60_000, hour: 3_600_000, day: 86_400_000 };
const TERM = /(\d+(?:\.\d+)?)\s*(millisecond|second|minute|hour|day)s?\b/g;

/**
 * Returns milliseconds. Throws INVALID_ARGUMENT unless the duration is finite and not negative.
 *
 * @example parseDuration("1 minute 30 seconds", "retryTimeout") // 90000
 */
export function parseDuration(duration: number | string, name: string): number {
  const milliseconds = typeof duration === "string" ? parseText(duration.toLowerCase()) : duration;
  if (Number.isFinite(milliseconds) && milliseconds >= 0) return milliseconds;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${name}: ${showValue(duration)} is not a duration. Pass milliseconds that are not negative, or text such as ` +
      '"10 minutes" (milliseconds, seconds, minutes, hours or days)',
  );
}

function parseText(text: string): number {
  const terms = [...text.matchAll(TERM)];
  if (terms.length === 0 || text.replace(TERM, "").trim() !== "") return Number.NaN;
  const total = terms.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS], 0);
  // Removes the binary rounding error of fractions such as "1.1 seconds".
  return Number(total.toPrecision(15));
}

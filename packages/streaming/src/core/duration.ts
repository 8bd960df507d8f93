import { showValue } from "volley/extend";
import { invalidArgument } from "./arguments.js";

/** Milliseconds, or text such as "10 minutes" or "1 hour 30 minutes". The units range from millisecond to day. */
export type Duration = number | string;

const UNIT_MS = { millisecond: 1, second: 1000, minute: 60_000, hour: 3_600_000, day: 86_400_000 };
const TERM = /(\d+(?:\.\d+)?)\s*(millisecond|second|minute|hour|day)s?\b/g;

/** Returns milliseconds. Throws INVALID_ARGUMENT unless the duration is finite and not negative. */
export function parseDuration(duration: Duration, name: string): number {
  const milliseconds = typeof duration === "string" ? parseText(duration.toLowerCase()) : duration;
  if (Number.isFinite(milliseconds) && milliseconds >= 0) return milliseconds;
  throw invalidArgument(
    `${name}: ${showValue(duration)} is not a duration. Pass milliseconds that are not negative, or text such as ` +
      '"10 minutes" (milliseconds, seconds, minutes, hours or days)',
  );
}

export function parsePositiveDuration(duration: Duration, name: string): number {
  const milliseconds = parseDuration(duration, name);
  if (milliseconds === 0) throw invalidArgument(`${name} must be longer than zero, not ${showValue(duration)}`);
  return milliseconds;
}

function parseText(text: string): number {
  const terms = [...text.matchAll(TERM)];
  if (terms.length === 0 || text.replace(TERM, "").trim() !== "") return Number.NaN;
  const total = terms.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS], 0);
  // Removes the binary rounding error of fractions such as "1.1 seconds".
  return Number(total.toPrecision(15));
}

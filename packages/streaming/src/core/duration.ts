import { parseDuration, showValue } from "volley/internal";
import { invalidArgument } from "./arguments.js";

/** Milliseconds, or text such as "10 minutes" or "1 hour 30 minutes". The units range from millisecond to day. */
export type Duration = number | string;

export function parsePositiveDuration(duration: Duration, name: string): number {
  const milliseconds = parseDuration(duration, name);
  if (milliseconds === 0) throw invalidArgument(`${name} must be longer than zero, not ${showValue(duration)}`);
  return milliseconds;
}

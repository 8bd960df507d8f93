/** Converts the integers in which Parquet and Arrow store dates and timestamps. */

/** Returns the Date of a timestamp, rounded down to a millisecond. */
export function dateOfTicks(ticks: bigint, ticksPerMillisecond: bigint): Date {
  return new Date(Number(ticks / ticksPerMillisecond - (ticks % ticksPerMillisecond < 0n ? 1n : 0n)));
}

export function dateOfDays(days: number): Date {
  return new Date(days * 86_400_000);
}

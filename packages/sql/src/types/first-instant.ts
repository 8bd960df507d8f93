export const MICROSECONDS_PER_DAY = 86_400_000_000;

/**
 * Returns the SQL of the instant at which the session's clock shows a TIMESTAMP. If it shows that twice, Spark takes the first,
 * and DuckDB's cast the second. The operand is repeated.
 */
export function firstInstantAt(time: string): string {
  // `hasTimeUnit` would take an interval of 24 hours for one that the user wrote.
  const byEarlierOffset = `make_timestamptz(epoch_us(CAST(${time} - INTERVAL 1 DAY AS TIMESTAMPTZ)) + ${MICROSECONDS_PER_DAY})`;
  return `CASE WHEN CAST(${byEarlierOffset} AS TIMESTAMP) = ${time} THEN ${byEarlierOffset} ELSE CAST(${time} AS TIMESTAMPTZ) END`;
}

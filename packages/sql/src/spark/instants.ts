/** Converts between instants, local times and text in the session's time zone. Operands and results are SQL text. */

import { IS_UTC } from "../base/sql-text.js";
import { firstInstantAt } from "../types/first-instant.js";
import { ZONE_AFTER_TIME } from "./operand.js";
import { once } from "./templates.js";

/** Returns the condition that the text of a timestamp ends in an offset or a zone. */
export function hasZone(text: string): string {
  return `${text} NOT LIKE '____-__-__ __:__:__' AND regexp_matches(${text}, '${ZONE_AFTER_TIME.source}')`;
}

export function parseInstant(text: string): string {
  // DuckDB would also take 01-02-03 for a day of the year 1, and the hour 24 for the next midnight.
  const isInvalid = `ltrim(${text}, ' ') NOT LIKE '____-%' OR contains(${text}, ' 24:') OR contains(${text}, 'T24:')`;
  // DuckDB accepts a space after a time, but not after a day.
  const trimmed = `CASE WHEN ${text} LIKE '% ' THEN rtrim(${text}, ' ') ELSE ${text} END`;
  return `CASE WHEN ${isInvalid} THEN NULL WHEN ${hasZone(text)} THEN TRY_CAST(${text} AS TIMESTAMPTZ)
    ELSE ${instantAt(`TRY_CAST(${trimmed} AS TIMESTAMP)`)} END`;
}

/** Returns the instant of a local TIMESTAMP. If the clock shows it twice, that is the first. */
export function instantAt(local: string): string {
  const inZone = once([local], firstInstantAt);
  return `CASE WHEN ${IS_UTC} THEN make_timestamptz(epoch_us(${local})) ELSE ${inZone} END`;
}

/** In UTC, this avoids the calendar of DuckDB's time zones, which is several times slower. */
export function localTimeAt(instant: string): string {
  return `CASE WHEN ${IS_UTC} THEN make_timestamp(epoch_us(${instant})) ELSE CAST(${instant} AS TIMESTAMP) END`;
}

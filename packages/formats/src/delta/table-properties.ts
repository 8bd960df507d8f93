/** The properties of a table that concern writers, with Delta's defaults. */

import type { TableDefinition } from "./table-log.js";

const HOUR_MS = 3_600_000;
const UNIT_MS: Readonly<Record<string, number>> = {
  week: 168 * HOUR_MS,
  day: 24 * HOUR_MS,
  hour: HOUR_MS,
  minute: 60_000,
  second: 1000,
  millisecond: 1,
};

export const RETENTION_PROPERTY = "delta.deletedFileRetentionDuration";

type Table = Pick<TableDefinition, "metadata">;

/** Spark ignores the case of a property's name. */
export function propertyOf({ metadata }: Table, name: string): string | undefined {
  const found = Object.entries(metadata.configuration ?? {}).find(([key]) => key.toLowerCase() === name.toLowerCase());
  return found?.[1] ?? undefined;
}

export function isEnabled(table: Table, name: string, byDefault = false): boolean {
  return (propertyOf(table, name)?.toLowerCase() ?? String(byDefault)) === "true";
}

export function integerProperty(table: Table, name: string, byDefault: number): number {
  const text = propertyOf(table, name) ?? "";
  return /^-?\d+$/.test(text) ? Number(text) : byDefault;
}

/** Returns how long removed files must be kept, or undefined if the property is not a known form of interval. */
export function retentionMs(table: Table): number | undefined {
  const text = (propertyOf(table, RETENTION_PROPERTY) ?? "1 week").toLowerCase().replace(/^\s*interval/, "");
  const parts = [...text.matchAll(/\s*(\d+(?:\.\d+)?)\s+(week|day|hour|minute|second|millisecond)s?\s*/g)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return undefined;
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit!]!, 0);
}

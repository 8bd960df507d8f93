/** The properties of a table that concern writers, with Delta's defaults. */

import { VolleyError } from "volley";
import type { TableDefinition } from "./table-log.js";
import type { TableDeclaration } from "./transaction-types.js";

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
export const LOG_RETENTION_PROPERTY = "delta.logRetentionDuration";
export const FEED_PROPERTY = "delta.enableChangeDataFeed";
export const CONSTRAINT_PREFIX = "delta.constraints.";
/** These describe the files and the log, and so outlast the replacement of a table. */
const STRUCTURAL = /^delta\.(columnMapping\.|(enable)?inCommitTimestamp|checkpointPolicy)/i;

type Form = readonly [pattern: RegExp, expected: string];

const FLAG: Form = [/^(true|false)$/, '"true" or "false"'];
/** The only form that all engines understand. */
const INTERVAL: Form = [/^interval \d+ (week|day|hour|minute|second|millisecond)s?$/, 'like "interval 2 days"'];

/** Delta's own properties that need no table feature. Most protocols include `appendOnly`, and `neededProtocol` adds the feed. */
const SETTABLE: Readonly<Record<string, Form>> = {
  [RETENTION_PROPERTY]: INTERVAL,
  [LOG_RETENTION_PROPERTY]: INTERVAL,
  "delta.enableExpiredLogCleanup": FLAG,
  "delta.checkpointInterval": [/^[1-9]\d{0,8}$/, "a positive integer"],
  "delta.dataSkippingNumIndexedCols": [/^(-1|\d{1,9})$/, "an integer of at least -1"],
  "delta.dataSkippingStatsColumns": [/\S/, "column names, separated by commas"],
  "delta.isolationLevel": [/^(Write)?Serializable$/, '"Serializable" or "WriteSerializable"'],
  "delta.appendOnly": FLAG,
  [FEED_PROPERTY]: FLAG,
  "delta.autoOptimize.optimizeWrite": FLAG,
  "delta.autoOptimize.autoCompact": FLAG,
};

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

/** Returns how long removed files are kept, or undefined if the property is not a known form of interval. */
export function retentionMs(table: Table): number | undefined {
  return intervalMs(propertyOf(table, RETENTION_PROPERTY) ?? "1 week");
}

/** Like `retentionMs`, for the files of the log. */
export function logRetentionMs(table: Table): number | undefined {
  return intervalMs(propertyOf(table, LOG_RETENTION_PROPERTY) ?? "30 days");
}

function intervalMs(interval: string): number | undefined {
  const text = interval.toLowerCase().replace(/^\s*interval/, "");
  const parts = [...text.matchAll(/\s*(\d+(?:\.\d+)?)\s+(week|day|hour|minute|second|millisecond)s?\s*/g)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== text) return undefined;
  return parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit!]!, 0);
}

/** Returns the table with these properties. Throws INVALID_ARGUMENT for one that is invalid, or may need a new protocol. */
export function withProperties(table: TableDefinition, properties: Readonly<Record<string, string>>): TableDefinition {
  const invalid = (problem: string) => new VolleyError("INVALID_ARGUMENT", `setProperties: ${problem}`);
  const configuration = new Map(Object.entries(table.metadata.configuration ?? {}));
  for (const [given, value] of Object.entries(properties)) {
    const isSame = (other: string) => other.toLowerCase() === given.toLowerCase();
    const [name, form] = Object.entries(SETTABLE).find(([known]) => isSame(known)) ?? [given];
    if (form === undefined && /^delta\./i.test(name))
      throw invalid(
        `${name} is unknown or may need a new protocol. Of Delta's properties, Volley can set ${Object.keys(SETTABLE).join(", ")}`,
      );
    if (form !== undefined && !form[0].test(value)) throw invalid(`${name} must be ${form[1]}, but it is "${value}"`);
    const { minWriterVersion, writerFeatures } = table.protocol;
    const hasAppendOnly = writerFeatures?.includes("appendOnly") ?? minWriterVersion !== 1;
    if (name === "delta.appendOnly" && value === "true" && !hasAppendOnly)
      throw invalid(`${name} needs a new protocol, because the table lacks the feature appendOnly`);
    for (const key of configuration.keys()) {
      if (form !== undefined && key !== name && isSame(key)) configuration.delete(key);
    }
    configuration.set(name, value);
  }
  return { ...table, metadata: { ...table.metadata, configuration: Object.fromEntries(configuration) } };
}

/** Returns the table with only the declared properties. It keeps its comment unless one is declared. */
export function withDeclaration(table: TableDefinition, { comment, properties }: TableDeclaration): TableDefinition {
  const kept = Object.entries(table.metadata.configuration ?? {}).filter(([key]) => STRUCTURAL.test(key));
  const description = comment ?? table.metadata.description;
  const metadata = { ...table.metadata, description, configuration: Object.fromEntries(kept) };
  return withProperties({ ...table, metadata }, properties);
}

/** Returns the conditions of the CHECK constraints, in Spark's SQL, by name in lower case. */
export function constraintsOf({ metadata }: Table): Map<string, string> {
  const nameToCondition = new Map<string, string>();
  for (const [key, condition] of Object.entries(metadata.configuration ?? {})) {
    const name = key.toLowerCase();
    if (name.startsWith(CONSTRAINT_PREFIX)) nameToCondition.set(name.slice(CONSTRAINT_PREFIX.length), condition ?? "");
  }
  return nameToCondition;
}

/** Returns the name of a constraint of `table` that the rows which were written for `earlier` may violate. */
export function newConstraint(table: Table, earlier: Table): string | undefined {
  const checked = constraintsOf(earlier);
  return [...constraintsOf(table)].find(([name, condition]) => checked.get(name) !== condition)?.[0];
}

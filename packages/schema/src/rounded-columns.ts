/**
 * Keeps a save from storing rounded values in place of exact ones. A decimal is rounded when it is read as a number. A time
 * has been rounded on the way, as by `new Date(time)`, if its column had digits below a millisecond and is saved with none.
 */

import type { RDD } from "volley";
import {
  digitsReporter,
  nanosecondsOf,
  nodeOf,
  type RoundingReport,
  roundingReportsOf,
  savedDigitsOf,
} from "volley/internal";
import { mapDates } from "./local-times.js";
import { asStoredDate } from "./temporal-columns.js";
import type { ValueType } from "./type.js";

/** Returns the type of rows whose times, when they are parsed from text, are reported under the names of their columns. */
export function withReportedTimes(row: ValueType): ValueType {
  if (row.kind !== "struct") return row;
  const fields = row.fields.map((field) => ({
    ...field,
    type: mapDates(field.type, (date) => ({ ...date, column: field.name })),
  }));
  return { ...row, fields };
}

/** Returns the function to which a writer passes each time that it stores at `path`. */
export function savedTimeReporter(path: string): (time: unknown) => void {
  const exact = digitsReporter({ column: path, event: "savedExactTime" });
  const whole = digitsReporter({ column: path, event: "savedWholeTime" });
  return (time) => {
    const hasDigits =
      typeof time === "string" ? /\.\d{3}0*[1-9]/.test(time) : nanosecondsOf(asStoredDate(time) as Date) !== 0;
    if (hasDigits) exact();
    else whole();
  };
}

export interface RoundedTarget {
  readonly method: string;
  /** The columns that the save writes. Each type is the name that its store has for it. */
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  /** The key of an upsert. */
  readonly key?: readonly string[] | undefined;
  /** Whether the save replaces rows of the source of a report. */
  replaces(report: RoundingReport): boolean | Promise<boolean>;
}

/** Returns the message of ROUNDED_COLUMN_SAVED, if a save would replace exact values with rounded ones, or match rows by them. */
export async function roundedColumnProblem(
  rows: RDD<unknown>,
  { method, columns, key = [], replaces }: RoundedTarget,
): Promise<string | undefined> {
  const saved = savedDigitsOf(nodeOf(rows));
  for (const report of roundingReportsOf(nodeOf(rows))) {
    const name = report.column.toLowerCase();
    const isNamed = (other: string) => other.toLowerCase() === name;
    const isTime = report.event === "readExactTime";
    const parts = saved.filter(
      ({ column }) => isNamed(column.slice(0, name.length)) && /^(\.|\[|$)/.test(column.slice(name.length)),
    );
    const isRounded = isTime
      ? parts.length > 0 && parts.every(({ event }) => event === "savedWholeTime")
      : columns.some((column) => isNamed(column.name) && /decimal|numeric/i.test(column.type));
    if (!isRounded) continue;
    const quoted = JSON.stringify(report.column);
    const problem = isTime
      ? `${method}: the times of the column ${quoted} have lost their digits below a millisecond`
      : `${method}: the decimals of the column ${quoted} were rounded when they were read`;
    const remedy = isTime
      ? "Pass each Date on as it is, since new Date(date), structuredClone, toISOString and setters drop those digits"
      : "To keep all digits, cast the value to VARCHAR";
    if (key.some(isNamed)) return `${problem}, so as a key they would match other rows, or none. ${remedy}`;
    if (report.event === "roundedDeclaredDecimal" || !(await replaces(report))) continue;
    const consent = isTime
      ? 'give the context the option warnings: { ROUNDED_COLUMN_SAVED: "ignore" }'
      : "declare it as z.number() in the reader's schema";
    return `${problem}, and would replace the exact ones. ${remedy}. To accept the rounding, ${consent}`;
  }
  return undefined;
}

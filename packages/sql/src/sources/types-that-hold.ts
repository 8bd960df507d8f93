/** Corrects DuckDB's guesses, so that every value of the sample survives its type unchanged. */

import { quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, isDateOrTimestamp, withScalars, withText } from "../types/changed-values.js";
import { canBeMisread, isMisread, ZONE } from "../types/misread-text.js";
import { type Field, INSTANT, type SqlType, scalarType, structType } from "../types/sql-type.js";
import type { Inspector } from "./inspector.js";

/** DuckDB guesses the order of the day and the month, so only dates in ISO 8601 are inferred. */
const ISO_DATE = String.raw`^\s*(\d{4}-\d\d?-\d\d?|-?infinity)`;

/** The type to try if one does not hold the sample, by id. The last resort is text. */
const WIDER: Readonly<Record<string, SqlType>> = {
  BIGINT: scalarType("DOUBLE"),
  DOUBLE: scalarType("HUGEINT"),
  HUGEINT: scalarType("DECIMAL", "DECIMAL(38,18)"),
  TIMESTAMP: scalarType("TIMESTAMP_NS"),
  TIMESTAMP_NS: INSTANT,
  TIMESTAMP_TZ: scalarType("TIMESTAMP_TZ_NS", "TIMESTAMPTZ_NS"),
};

/** `sample` is a table with text in place of all scalars. A type whose id is in `formats` is the user's choice. */
export async function typesThatHold(
  columns: readonly Field[],
  formats: Readonly<Record<string, string | undefined>>,
  sample: string,
  inspector: Inspector,
): Promise<readonly Field[]> {
  let row = structType(columns);
  const held = new Set<string>();
  for (;;) {
    const paths: string[] = [];
    const isGuessed = (type: SqlType) => canBeMisread(type, true) && formats[type.id] === undefined;
    withText(row, (type, path) => isGuessed(type) && !held.has(path) && paths.push(path) > 0);
    if (paths.length === 0) return row.children;
    const tests = paths.map((wanted) => {
      const index = Number(wanted.split("/")[1]);
      const { name, type } = row.children[index]!;
      const asText = withText(type, (_, path) => path === wanted, `/${index}`);
      return `bool_or(${anyScalar(quoteName(name), asText, type, doesNotFit)})`;
    });
    const [fails = []] = await inspector.query(`SELECT ${tests.join(", ")} FROM ${sample}`);
    for (const [index, path] of paths.entries()) {
      if (fails[index] !== true) held.add(path);
    }
    row = withScalars(row, (type, path) =>
      isGuessed(type) && !held.has(path) ? (WIDER[type.id] ?? scalarType("VARCHAR")) : type,
    );
  }
}

/** DuckDB gives a field of strings and numbers the type JSON, in which the strings keep their quotes. `sample` has those types. */
export async function withMixedScalarsAsText(
  columns: readonly Field[],
  sample: string,
  inspector: Inspector,
): Promise<readonly Field[]> {
  const row = structType(columns);
  const paths: string[] = [];
  withScalars(row, (type, path) => {
    if (type.sql === "JSON") paths.push(path);
    return type;
  });
  if (paths.length === 0) return columns;
  const tests = paths.map((wanted) => {
    const index = Number(wanted.split("/")[1]);
    const { name, type } = columns[index] as Field;
    const asText = withText(type, (_, path) => path === wanted, `/${index}`);
    const has = (kinds: string) =>
      `(bool_or(${anyScalar(quoteName(name), type, asText, (value) => `json_type(${value}) IN (${kinds})`)}) IS TRUE)`;
    return `${has("'VARCHAR'")} AND NOT ${has("'OBJECT', 'ARRAY'")}`;
  });
  const [isText = []] = await inspector.query(`SELECT ${tests.join(", ")} FROM ${sample}`);
  return withText(row, (_, path) => isText[paths.indexOf(path)] === true).children;
}

function doesNotFit(text: string, _: SqlType, type: SqlType): string {
  const misread = isMisread(text, type, true);
  if (!isDateOrTimestamp(type)) return misread;
  // A time with a zone is an instant, also if that zone is UTC.
  const losesZone = type.id.startsWith(INSTANT.id) ? "FALSE" : `regexp_matches(${text}, ${quoteString(ZONE)})`;
  return `NOT regexp_matches(${text}, ${quoteString(ISO_DATE)}) OR ${losesZone} OR ${misread}`;
}

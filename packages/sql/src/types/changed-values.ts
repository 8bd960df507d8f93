/** Writes the SQL conditions under which a cast would silently change a value, at any depth. */

import { quoteString } from "../base/sql-text.js";
import {
  childType,
  fieldType,
  isInteger,
  listType,
  mapType,
  type SqlType,
  scalarType,
  structType,
} from "./sql-type.js";

/** Returns the condition for one scalar, or undefined if the cast cannot change it. */
type ScalarTest = (value: string, stored: SqlType, type: SqlType) => string | undefined;

/** Returns the condition that `test` holds for any scalar in a value that is cast from `stored` to `type`. */
export function anyScalar(
  value: string,
  stored: SqlType,
  type: SqlType,
  test: ScalarTest,
  depth = 0,
): string | undefined {
  if (stored.sql === type.sql) return undefined;
  const anyOf = (tests: (string | undefined)[]) => tests.filter(Boolean).join(" OR ") || undefined;
  const inList = (list: string, index: number) => {
    const inner = anyScalar(`x${depth}`, childType(stored, index), childType(type, index), test, depth + 1);
    return inner && `list_contains(list_transform(${list}, lambda x${depth}: ${inner}), TRUE)`;
  };
  if (stored.id === "LIST" && type.id === "LIST") return inList(value, 0);
  if (stored.id === "MAP" && type.id === "MAP")
    return anyOf([inList(`map_keys(${value})`, 0), inList(`map_values(${value})`, 1)]);
  if (stored.id !== "STRUCT" || type.id !== "STRUCT") return test(value, stored, type);
  return anyOf(
    stored.children.map((child) => {
      const target = fieldType(type, [child.name]);
      return (
        target && anyScalar(`struct_extract(${value}, ${quoteString(child.name)})`, child.type, target, test, depth)
      );
    }),
  );
}

/** Returns `type` with VARCHAR for the scalars that `isText` selects. It receives each one's place in the type. */
export function withText(type: SqlType, isText: (scalar: SqlType, path: string) => boolean, path = ""): SqlType {
  const child = (index: number) => withText(childType(type, index), isText, `${path}/${index}`);
  if (type.id === "LIST") return listType(child(0));
  if (type.id === "MAP") return mapType(child(0), child(1));
  if (type.id === "STRUCT") return structType(type.children.map(({ name }, index) => ({ name, type: child(index) })));
  return isText(type, path) ? scalarType("VARCHAR") : type;
}

export function isDateOrTimestamp({ id }: SqlType): boolean {
  return /^(DATE|TIMESTAMP)/.test(id);
}

/** Whether a cast from one stored type to another rounds. A DECIMAL is meant to become the nearest DOUBLE. */
export function isRounded(value: string, stored: SqlType, type: SqlType): string | undefined {
  if (["VARCHAR", "VARIANT"].includes(type.id) || stored.id === "SQLNULL") return undefined;
  if (type.id === "DOUBLE" && !/(BIG|HUGE)INT$/.test(stored.id)) return undefined;
  return `TRY_CAST(CAST(${value} AS ${type.sql}) AS ${stored.sql}) IS DISTINCT FROM ${value}`;
}

/** DuckDB would read 01-02-03 as a day of the year 1. */
function hasShortYear(text: string): string {
  return `(substring(${text}, 5, 1) <> '-' OR contains(left(${text}, 4), '-')) AND regexp_matches(${text}, '^\\s*\\d\\d?\\D')`;
}

/** Whether a text is not a value of an integer, decimal, date or timestamp type. DuckDB's readers would round or cut it. */
export function isMisread(text: string, _: SqlType, type: SqlType): string {
  const value = `TRY_CAST(${text} AS ${type.sql})`;
  const isInvalid = `${text} IS NOT NULL AND ${value} IS NULL`;
  // The cheap tests come first, and pass almost all values.
  if (isInteger(type)) {
    const mayHaveFraction = [".", "e-", "E-"].map((part) => `contains(${text}, '${part}')`).join(" OR ");
    return `(${isInvalid} OR (${mayHaveFraction}) AND TRY_CAST(${text} AS DOUBLE) % 1 <> 0)`;
  }
  if (type.id === "DECIMAL") {
    const scale = /,\s*(\d+)\)/.exec(type.sql)?.[1] ?? 0;
    const hasExponent = `contains(${text}, 'e') OR contains(${text}, 'E')`;
    const differs = `TRY_CAST(${text} AS DOUBLE) <> CAST(CAST(${value} AS VARCHAR) AS DOUBLE)`;
    const hasMoreDigits = `regexp_matches(${text}, '\\.\\d{${scale},}[1-9]')`;
    return `(${isInvalid} OR CASE WHEN ${hasExponent} THEN ${differs} ELSE ${hasMoreDigits} END)`;
  }
  if (type.id !== "DATE") return `(${isInvalid} OR ${hasShortYear(text)})`;
  const hasTime = `TRY_CAST(${text} AS TIMESTAMP) <> ${value}`;
  return `(${isInvalid} OR strlen(${text}) <> 10 AND (${hasShortYear(text)} OR ${hasTime}))`;
}

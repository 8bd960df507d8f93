/** Reads `stack(rows, value, ...) AS (name, ...)`, which fills its rows with the values, from left to right. */

import { VolleyError } from "volley";
import { is, splitAtCommas, type Token } from "./tokens.js";

const ROWS_MAX = 10_000;

/** Returns the name and the values of each column. A missing value is undefined. By default, the names are `col0` and so on. */
export function stackedColumns(
  [first = [], ...values]: readonly Token[][],
  names?: readonly string[],
): [name: string, values: (Token[] | undefined)[]][] {
  const [count, extra] = first;
  const rows = count?.kind === "number" && extra === undefined ? Number(count.text) : 0;
  if (!Number.isInteger(rows) || rows < 1 || rows > ROWS_MAX || values.length === 0)
    throw new VolleyError(
      "SQL_ANALYSIS",
      `stack needs a constant number of rows from 1 to ${ROWS_MAX}, and then values`,
    );
  const width = Math.ceil(values.length / rows);
  if (names !== undefined && names.length !== width)
    throw new VolleyError("SQL_ANALYSIS", `stack returns ${width} columns, but has ${names.length} names`);
  return Array.from({ length: width }, (_, column) => [
    names?.[column] ?? `col${column}`,
    Array.from({ length: rows }, (_, row) => values[row * width + column]),
  ]);
}

/** Removes `[AS] (a, b)` or `AS a` from the start of `rest`, and returns the names. */
export function takeNames(rest: Token[]): string[] | undefined {
  if (is(rest[0], "as")) rest.shift();
  else if (rest[0]?.kind !== "(") return undefined;
  return rest
    .splice(0, 1)
    .flatMap((token) => (token.kind === "(" ? splitAtCommas(token.children).flat() : token))
    .map(({ text }) => text);
}

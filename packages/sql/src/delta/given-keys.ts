/** Examines the keys of the rows that an upsert or a merge brings, in order to skip the files that have none of them. */

import type { DataFile, DeltaSnapshot, TableField } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import type { Action } from "../sources/table.js";
import { tableSqlType } from "../types/delta-types.js";
import { isInteger, isOneOf, type SqlType } from "../types/sql-type.js";
import { collect, queryNode } from "./changes.js";
import { filesWithKeys, KEY, rowColumn } from "./files-with-keys.js";

/** Returns a further test for the files in the range of the keys, because one late key widens that range to most files. */
export function keyFilter(action: Action, snapshot: DeltaSnapshot, given: QueryNode, keys: readonly TableField[]) {
  return async (inRange: readonly DataFile[]) => {
    let passing = inRange;
    for (const { name } of keys) {
      const values = queryNode(action, { given }, () => `SELECT ${quoteName(name)} AS ${KEY} FROM given`);
      passing = await filesWithKeys(action, snapshot, passing, rowColumn(name), values);
    }
    return passing;
  };
}

/**
 * Returns whether a key is null, and the text of a key that is repeated, if there is one. `inRange` writes a
 * condition which the matching rows of the table pass, and by which files can be skipped.
 */
export async function summarizeKeys(action: Action, given: QueryNode, keys: readonly TableField[]) {
  const names = keys.map(({ name }) => quoteName(name));
  const aliases = names.map((_, index) => `k${index}`);
  const forms = keys.map(({ type }) => boundForm(tableSqlType(type)));
  const bounds = forms.flatMap((form, index) =>
    form ? [form.toText(`min(k${index})`), form.toText(`max(k${index})`)] : ["NULL", "NULL"],
  );
  const text = `concat_ws(', ', ${aliases.map((alias) => `CAST(${alias} AS VARCHAR)`).join(", ")})`;
  const summary = `SELECT bool_or(${aliases.map((alias) => `${alias} IS NULL`).join(" OR ")}), min(CASE WHEN n > 1 THEN ${text} END), ${bounds.join(", ")}
    FROM (SELECT ${names.map((name, index) => `${name} AS k${index}`).join(", ")}, count(*) AS n FROM given GROUP BY ALL)`;
  const [[hasNull, repeated, ...strings] = []] = (
    await collect(
      action,
      queryNode(action, { given }, () => summary),
    )
  ).rows;
  const inRange = (builder: QueryBuilder) => {
    const tests = forms.flatMap((form, index) => {
      const range = strings.slice(2 * index, 2 * index + 2);
      if (form === undefined || !range.every((bound) => typeof bound === "string" && !bound.includes("\0"))) return [];
      const [low, high] = range.map((bound) => form.fromText(builder.parameters.sql(bound)));
      return `${names[index]} >= ${low} AND ${names[index]} <= ${high}`;
    });
    return tests.join(" AND ") || "TRUE";
  };
  return { hasNull: hasNull === true, repeated: repeated === null ? undefined : String(repeated), inRange };
}

/** How a bound of a key passes through the driver without changing. Undefined if statistics have no bounds of the type. */
function boundForm(type: SqlType) {
  const { id, sql } = type;
  if (id === "TIMESTAMP_TZ")
    return {
      toText: (value: string) => `CAST(timezone('UTC', ${value}) AS VARCHAR) || '+00'`,
      fromText: (text: string) => `CAST(${text} AS ${sql})`,
    };
  if (!isInteger(type) && !isOneOf(type, "DECIMAL", "VARCHAR", "DATE", "TIMESTAMP")) return undefined;
  return {
    toText: (value: string) => `CAST(${value} AS VARCHAR)`,
    fromText: (text: string) => `CAST(${text} AS ${sql})`,
  };
}

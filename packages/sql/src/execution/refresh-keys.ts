/** The queries of an incremental refresh: they find the changed keys, compute their rows, and replace those in the table. */

import type { DeltaCommit } from "volley";
import { type ChangedFiles, type DataFile, type DeltaSnapshot, type TableField, unpackFiles } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { snapshotTable } from "../sources/delta-table.js";
import type { Action, Table } from "../sources/table.js";
import { tableSqlType } from "../types/delta-types.js";
import type { SqlType } from "../types/sql-type.js";
import { BoundQuery } from "./bound-query.js";
import { type Change, FILE, findFiles, numberedFiles, queryNode, ROWS, rewrite, tableNode } from "./delta-changes.js";
import { tableValue } from "./delta-values.js";
import { filesWithKeys, KEY, rowColumn } from "./files-with-keys.js";
import type { QueryNode } from "./query-builder.js";
import type { InputTrace } from "./refresh-analysis.js";

const SIGN = "_volley_sign";

export interface ChangedInput {
  readonly trace: InputTrace;
  readonly changes: readonly ChangedFiles[];
}

/** Returns a stored table with each changed key once. */
export async function storeChangedKeys(action: Action, inputs: readonly ChangedInput[], type: SqlType): Promise<Table> {
  const tables: Record<string, QueryNode> = {};
  const selects = inputs.map(({ trace, changes }, input) => {
    const read = changes[0]!.snapshot.columns.filter(({ name }) => trace.columns.has(name));
    const names = read.map(({ name }) => quoteName(name));
    const signed = changes.map(({ sign, snapshot }, index) => {
      const name = `changes_${input}_${index}`;
      tables[name] = tableNode(action, () => snapshotTable(snapshot, action));
      return `SELECT ${[...names, `${sign} AS ${SIGN}`].join(", ")} FROM ${name}`;
    });
    let rows = signed.join(" UNION ALL ");
    if (read.length > 0 && new Set(changes.map(({ sign }) => sign)).size > 1) {
      // Only their text tells -0 from 0.
      const inexact = read.filter((column) => /\b(FLOAT|DOUBLE|VARIANT)\b/.test(tableSqlType(column.type).sql));
      const groups = [...names, ...inexact.map(({ name }) => `CAST(${quoteName(name)} AS VARCHAR)`)];
      rows = `SELECT ${names.join(", ")} FROM (${rows}) GROUP BY ${groups.join(", ")} HAVING sum(${SIGN}) <> 0`;
    }
    // A filter of the query may keep a key from being evaluated for a row.
    const keys = Array.from(trace.keys, (key) => `TRY(${key})`);
    return `SELECT ${keys.length === 1 ? keys[0] : `unnest([${keys.join(", ")}])`} AS ${KEY} FROM (${rows}) AS ${ROWS}`;
  });
  const node = queryNode(action, tables, () => `SELECT DISTINCT ${KEY} FROM (${selects.join(" UNION ALL ")})`);
  return (await BoundQuery.of(node, action)).store([{ name: KEY, type, sql: "fragment.c0" }]);
}

/** Returns the files that may have a row for which one of the expressions is among the keys. */
export async function filesToRead(
  action: Action,
  snapshot: DeltaSnapshot,
  keys: QueryNode,
  expressions: Iterable<string>,
) {
  const all = unpackFiles(snapshot.files);
  const chosen = new Set<DataFile>();
  for (const key of expressions) {
    for (const file of await filesWithKeys(action, snapshot, all, key, keys)) chosen.add(file);
  }
  return all.filter((file) => chosen.has(file));
}

/** Returns the rows of some files for which one of the expressions is among the keys. */
export function rowsWithKeys(action: Action, snapshot: DeltaSnapshot, keys: QueryNode, expressions: readonly string[]) {
  const rows = tableNode(action, () => snapshotTable(snapshot, action));
  // One join with a disjunction would compare every row with every key.
  const selects = expressions.map((key, index) => {
    const earlier = expressions.slice(0, index).map((other, at) => joinKeys("ANTI", other, `keys_${at}`));
    return `SELECT ${ROWS}.* FROM ${ROWS} ${earlier.join(" ")} ${joinKeys("SEMI", key)}`;
  });
  return queryNode(action, { [ROWS]: rows, keys }, () => selects.join(" UNION ALL "));
}

/** Replaces the rows of the keys with those of `query`. `candidates` are the table's files that may have such rows. */
export async function replaceKeys(
  change: Change,
  { by, keys, candidates }: { by: TableField; keys: QueryNode; candidates: readonly DataFile[] },
  query: QueryNode,
  restricted: ReadonlyMap<DeltaSnapshot, QueryNode>,
): Promise<DeltaCommit> {
  const { action, snapshot } = change;
  const key = rowColumn(by.name);
  let files = candidates;
  let partlyKept: DataFile[] = [];
  if (candidates.length > 0) {
    const numbered = numberedFiles({ ...change, snapshot: { ...snapshot, files: candidates } });
    const text = `SELECT ${FILE}, count(*) FROM ${ROWS} ${joinKeys("SEMI", key)} GROUP BY 1`;
    const search = queryNode(action, { [ROWS]: numbered.node, keys }, () => text);
    const { matches } = await findFiles(action, numbered, search);
    files = [...matches.keys()];
    partlyKept = files.filter((file) => matches.get(file) !== file.rowCount);
  }
  const converted: QueryNode = {
    site: action.site,
    inputs: () => [query],
    async build(builder) {
      const { sql } = await builder.resolve(query);
      const given = await builder.describe(sql);
      const items = snapshot.columns.map(
        ({ name, type }, index) =>
          `${tableValue(`result.c${index}`, given[index]!.type, type, name)} AS ${quoteName(name)}`,
      );
      const aliases = given.map((_, index) => `c${index}`).join(", ");
      const names = snapshot.columns.map(({ name }) => name);
      return { sql: `SELECT ${items.join(", ")} FROM (${sql}) AS result(${aliases})`, names };
    },
  };
  const inputs: Record<string, QueryNode> = { converted, keys };
  // The parts of the query that read no traced input still return the rows of all keys.
  let text = `SELECT ${ROWS}.* FROM converted AS ${ROWS} ${joinKeys("SEMI", key, "keys", false)}`;
  if (partlyKept.length > 0) {
    inputs["kept"] = tableNode(action, () => snapshotTable({ ...snapshot, files: partlyKept }, action));
    text += ` UNION ALL SELECT ${ROWS}.* FROM kept AS ${ROWS} ${joinKeys("ANTI", key)}`;
  }
  const combined = queryNode(action, inputs, () => text);
  const node: QueryNode = {
    site: action.site,
    inputs: () => [query],
    build(builder) {
      builder.replacedSnapshots = restricted;
      return builder.resolve(combined);
    },
  };
  return rewrite(change, { files, listings: [] }, node);
}

function joinKeys(type: "SEMI" | "ANTI", key: string, alias = "keys", isGuarded = true): string {
  return `${type} JOIN keys AS ${alias} ON ${isGuarded ? `TRY(${key})` : key} IS NOT DISTINCT FROM ${alias}.${KEY}`;
}

/** The queries of an incremental refresh: they find the changed keys, compute their rows, and replace those in the table. */

import type { DeltaCommit } from "volley";
import { type ChangedFiles, type DataFile, type DeltaSnapshot, type TableField, unpackFiles } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import { template } from "../expression/node.js";
import { itemsOf } from "../frame/columns.js";
import { project, withPlainNames } from "../frame/merge.js";
import { snapshotTable } from "../sources/delta-table.js";
import type { Action, Table } from "../sources/table.js";
import { tableSqlType } from "../types/delta-types.js";
import { containsType, isOneOf, isTimestamp, type SqlType } from "../types/sql-type.js";
import {
  type Change,
  collect,
  FILE,
  findFiles,
  numberedFiles,
  queryNode,
  ROWS,
  rewrite,
  tableNode,
} from "./changes.js";
import { filesWithKeys, KEY, rowColumn } from "./files-with-keys.js";
import type { InputTrace } from "./refresh-analysis.js";
import { tableValue } from "./values.js";

const SIGN = "_volley_sign";
/** Statistics leave out NaN, and a nested value can hold a null. */
const isSkippable = (type: SqlType) =>
  isTimestamp(type) || isOneOf(type, "TINYINT", "SMALLINT", "INTEGER", "BIGINT", "DECIMAL", "VARCHAR", "DATE");

export interface ChangedInput {
  readonly trace: InputTrace;
  readonly changes: readonly ChangedFiles[];
}

/** Returns the rows that were inserted or deleted, in the columns that the query reads. Rows that cancel are left out. */
function changedRows(action: Action, { trace, changes }: ChangedInput): QueryNode {
  const tables: Record<string, QueryNode> = {};
  const read = changes[0]!.snapshot.columns.filter(({ name }) => trace.columns.has(name));
  const names = read.map(({ name }) => quoteName(name));
  const signed = changes.map(({ sign, snapshot }, index) => {
    tables[`changes_${index}`] = tableNode(action, () => snapshotTable(snapshot, action));
    return `SELECT ${[...names, `${sign} AS ${SIGN}`].join(", ")} FROM changes_${index}`;
  });
  const rows = signed.join(" UNION ALL ");
  if (new Set(changes.map(({ sign }) => sign)).size === 1) return queryNode(action, tables, () => rows);
  // Only their text tells -0 from 0.
  const inexact = read.filter((column) =>
    containsType(tableSqlType(column.type), (part) => isOneOf(part, "FLOAT", "DOUBLE", "VARIANT")),
  );
  const groups = [...names, ...inexact.map(({ name }) => `CAST(${quoteName(name)} AS VARCHAR)`)];
  const grouping = groups.length === 0 ? "" : `GROUP BY ${groups.join(", ")}`;
  const items = [...names, "count(*) AS _volley_count"].join(", ");
  return queryNode(action, tables, () => `SELECT ${items} FROM (${rows}) ${grouping} HAVING sum(${SIGN}) <> 0`);
}

/** Whether any change of the input remains in the columns that the query reads. */
export async function hasChangedRows(action: Action, input: ChangedInput): Promise<boolean> {
  const first = queryNode(action, { changed: changedRows(action, input) }, () => "SELECT 1 FROM changed LIMIT 1");
  return (await collect(action, first)).rows.length > 0;
}

/** Returns a stored table with each changed key once, or undefined if no key has changed. */
export async function storeChangedKeys(action: Action, inputs: readonly ChangedInput[], type: SqlType) {
  const parts: KeysOfRows[] = [];
  for (const input of inputs) {
    const rows = changedRows(action, input);
    if (input.trace.keys.size > 0) parts.push({ rows, keys: [...input.trace.keys] });
    for (const join of input.trace.joins) {
      const stored = await storeKeys(action, [{ rows, keys: [join.value] }]);
      if (stored.estimatedRows === 0) continue;
      const values = tableNode(action, async () => stored);
      for (const { snapshot, value, key } of join.factTables) {
        const files = await filesToRead(action, snapshot, values, [value]);
        parts.push({ rows: await rowsWithKeys(action, { ...snapshot, files }, values, [value]), keys: [key] });
      }
    }
  }
  if (parts.length === 0) return undefined;
  const keys = await storeKeys(action, parts, type);
  return keys.estimatedRows === 0 ? undefined : keys;
}

interface KeysOfRows {
  readonly rows: QueryNode;
  readonly keys: readonly string[];
}

/** Without a `type`, the keys keep that of their expression. */
async function storeKeys(action: Action, parts: readonly KeysOfRows[], type?: SqlType): Promise<Table> {
  const tables = Object.fromEntries(parts.map(({ rows }, index) => [`part_${index}`, rows]));
  const selects = parts.map((part, index) => {
    // A filter of the query may keep a key from being evaluated for a row.
    const keys = part.keys.map((key) => `TRY(${key})`);
    const key = keys.length === 1 ? keys[0] : `unnest([${keys.join(", ")}])`;
    return `SELECT ${key} AS ${KEY} FROM part_${index} AS ${ROWS}`;
  });
  const node = queryNode(action, tables, () => `SELECT DISTINCT ${KEY} FROM (${selects.join(" UNION ALL ")})`);
  const query = await BoundQuery.of(node, action);
  return query.store([{ name: KEY, type: type ?? query.columns[0]!.type, sql: "fragment.c0" }], { mayBeWhole: true });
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
export async function rowsWithKeys(
  action: Action,
  snapshot: DeltaSnapshot,
  keys: QueryNode,
  expressions: readonly string[],
) {
  const rows = tableNode(action, () => snapshotTable(snapshot, action));
  const [only, other] = expressions;
  if (only !== undefined && other === undefined && (await mayUseEquality(action, snapshot, keys, only))) {
    const text = `SELECT ${ROWS}.* FROM ${ROWS} SEMI JOIN keys ON ${only} = keys.${KEY}`;
    return queryNode(action, { [ROWS]: rows, keys }, () => text);
  }
  // One join with a disjunction would compare every row with every key.
  const selects = expressions.map((key, index) => {
    const earlier = expressions.slice(0, index).map((other, at) => joinKeys("ANTI", other, `keys_${at}`));
    return `SELECT ${ROWS}.* FROM ${ROWS} ${earlier.join(" ")} ${joinKeys("SEMI", key)}`;
  });
  return queryNode(action, { [ROWS]: rows, keys }, () => selects.join(" UNION ALL "));
}

/** Only a join with `=` on a plain column lets a scan skip row groups, but it matches no null. */
async function mayUseEquality(action: Action, { columns }: DeltaSnapshot, keys: QueryNode, expression: string) {
  const column = columns.find(({ name }) => rowColumn(name) === expression);
  if (column === undefined || !isSkippable(tableSqlType(column.type))) return false;
  const nulls = queryNode(action, { keys }, () => `SELECT 1 FROM keys WHERE ${KEY} IS NULL LIMIT 1`);
  return (await collect(action, nulls)).rows.length === 0;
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
      const frame = withPlainNames(await builder.resolve(query));
      const given = await builder.describe(frame);
      const columns = itemsOf(frame).map(({ value }) => value);
      const items = snapshot.columns.map(({ name, type }, index) => ({
        name,
        value: template(columns.slice(index, index + 1), (sql) => tableValue(sql, given[index]!.type, type, name)),
      }));
      return project(frame, items);
    },
  };
  const inputs: Record<string, QueryNode> = { converted, keys };
  // The parts of the query that read no traced input still return the rows of all keys.
  let text = `SELECT ${ROWS}.* FROM converted AS ${ROWS} ${joinKeys("SEMI", key, "keys", false)}`;
  if (partlyKept.length > 0) {
    inputs["kept"] = tableNode(action, () => snapshotTable({ ...snapshot, files: partlyKept }, action));
    text += ` UNION ALL SELECT ${ROWS}.* FROM kept AS ${ROWS} ${joinKeys("ANTI", key)}`;
  }
  // Rewritten files stay as easy to skip as those of a rebuild. Rows are grouped for their partitions after any sort.
  if (snapshot.partitionColumns.length === 0) text = `FROM (${text}) ORDER BY ${quoteName(by.name)}`;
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

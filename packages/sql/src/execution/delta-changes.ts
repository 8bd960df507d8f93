/**
 * Upserts, deletes and compacts by copy on write. One query finds the files that have a match, skipping others by their
 * statistics, and a second one rewrites those. Values stay in DuckDB, so they keep all digits.
 */

import { type DeltaCommit, type RDD, VolleyError } from "volley";
import type { InputListing } from "volley/extend";
import type {
  DataFile,
  DeltaFileLayout,
  DeltaSnapshot,
  DeltaTransaction,
  EncodedDeltaRows,
  TableField,
} from "volley/formats";
import { quoteName, withTables } from "../base/sql-text.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { snapshotTable } from "../sources/delta-table.js";
import { piecesTable } from "../sources/pieces-table.js";
import type { Action, Table } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { deltaFieldsOf, tableSqlType } from "../types/delta-types.js";
import { scalarType } from "../types/sql-type.js";
import { BoundQuery } from "./bound-query.js";
import { convertedColumn, writeFiles } from "./delta-save.js";
import { nullOf } from "./delta-values.js";
import type { QueryBuilder, QueryNode } from "./query-builder.js";
import { isSameName } from "./saved-columns.js";

/** The index of a row's file in the snapshot. */
const FILE = "_volley_file";
/** Whether a row of an upsert deletes its key, or whether a row of the table is deleted. */
const DELETES = "_volley_deletes";
/** One character for each column of the table, which is "1" if a row of an upsert has that column. */
const GIVEN = "_volley_given";
/** The name by which conditions read their rows. */
const ROWS = "_volley_rows";

/** `optimize` merges files up to this size. */
const COMPACTED_BYTES = 128 * 2 ** 20;
/** The planner only needs a rough size for rows that have not been computed. */
const ASSUMED_ROWS_PER_PARTITION = 100_000;

/** One change in progress. */
export interface Change {
  readonly action: Action;
  readonly transaction: DeltaTransaction;
  readonly snapshot: DeltaSnapshot;
}

/** Returns the definition of SQL text that can read the session's views, and `rows` under the given name. */
export type QueryOf = (text: string, name: string, rows: QueryNode) => QueryNode;

/** The line break ends a comment at the end of the user's text. */
function enclosed(condition: string): string {
  return `(${condition}\n)`;
}

export async function deleteRows(change: Change, condition: string, queryOf: QueryOf): Promise<DeltaCommit> {
  const { action, transaction, snapshot } = change;
  const matching = (select: string, rest = "") =>
    queryOf(`SELECT ${select} FROM ${ROWS} WHERE ${enclosed(condition)} ${rest}`, ROWS, numberedFiles(change));
  await rejectColumnsExpression(change, condition);
  const { matches, listings } = await findFiles(change, matching(`${FILE}, count(*)`, "GROUP BY 1"));
  if (matches.size > 0 && (await (await BoundQuery.of(matching(FILE), action)).mayVary()))
    return deleteMarkedRows(change, condition, queryOf, { matches, listings });
  transaction.replace([...matches.keys()], listings);
  // A file whose rows all match, as in a deleted partition, is only removed.
  const files = [...matches].flatMap(([file, count]) => (count === file.rowCount ? [] : file));
  if (files.length === 0) return transaction.commit();
  const kept = `SELECT * FROM ${ROWS} WHERE CASE WHEN ${enclosed(condition)} THEN FALSE ELSE TRUE END`;
  return rewrite(
    change,
    queryOf(
      kept,
      ROWS,
      tableNode(action, () => snapshotTable({ ...snapshot, files }, action)),
    ),
  );
}

/** COLUMNS(*) would include FILE. */
async function rejectColumnsExpression({ action }: Change, condition: string): Promise<void> {
  const tree = await action.analyzer.parse(`SELECT ${enclosed(condition)}`);
  if (findAll(tree, isExpression).some((node) => node.class === "STAR" && "columns" in node && node.columns === true))
    throw new VolleyError("INVALID_ARGUMENT", "delete: the condition cannot use COLUMNS. Name each column instead");
}

/**
 * Deletes by a condition whose result may vary, such as one that keeps any one row of each key. Mixing two of its results
 * could delete all rows of a key, so the rows are stored with one result, which decides both the files and the rows.
 */
async function deleteMarkedRows(change: Change, condition: string, queryOf: QueryOf, search: FoundFiles) {
  const { action, transaction, snapshot } = change;
  const mark = async (files: readonly DataFile[]) => {
    const some = { ...change, snapshot: { ...snapshot, files } };
    const text = `SELECT *, CASE WHEN ${enclosed(condition)} THEN TRUE ELSE FALSE END AS ${DELETES} FROM ${ROWS}`;
    const query = await BoundQuery.of(queryOf(text, ROWS, numberedFiles(some)), action);
    const table = await query.store(query.columns.map((column, index) => ({ ...column, sql: `fragment.c${index}` })));
    const marked = tableNode(action, async () => table);
    const counts = queryNode(
      action,
      { marked },
      () => `SELECT ${FILE}, count(*) FROM marked WHERE ${DELETES} GROUP BY 1`,
    );
    return { files, marked, ...(await findFiles(some, counts)) };
  };
  // Most such conditions do not really vary, and then only the files that the search has found need to be stored.
  const first = await mark([...search.matches.keys()]);
  const isSame = first.files.every((file) => first.matches.get(file) === search.matches.get(file));
  const { files, marked, matches, listings } = isSame
    ? { ...first, listings: search.listings }
    : await mark(snapshot.files);
  transaction.replace([...matches.keys()], listings);
  if (matches.size === 0) return transaction.commit();
  const numbers = files.flatMap((file, index) => (matches.has(file) ? index : []));
  const kept = `SELECT * EXCLUDE (${FILE}, ${DELETES}) FROM marked WHERE NOT ${DELETES} AND ${FILE} IN (${numbers.join(", ")})`;
  return rewrite(
    change,
    queryNode(action, { marked }, () => kept),
  );
}

export async function compactFiles(change: Change): Promise<DeltaCommit> {
  const { action, transaction, snapshot } = change;
  const partitionToGroups = new Map<string, { files: DataFile[]; bytes: number }[]>();
  for (const file of snapshot.files) {
    if (file.size >= COMPACTED_BYTES && file.deletionVector === undefined) continue;
    const key = JSON.stringify(file.partitionValues);
    const groups = partitionToGroups.get(key) ?? [];
    partitionToGroups.set(key, groups);
    const group = groups.find(({ bytes }) => bytes + file.size <= COMPACTED_BYTES) ?? { files: [], bytes: 0 };
    if (group.files.push(file) === 1) groups.push(group);
    group.bytes += file.size;
  }
  const groups = [...partitionToGroups.values()]
    .flat()
    .flatMap(({ files }) => (files.length > 1 || files[0]!.deletionVector !== undefined ? [files] : []));
  if (groups.length === 0) return transaction.commit();
  const files = groups.flat();
  transaction.replace(files, []);
  const node = tableNode(action, () => snapshotTable({ ...snapshot, files }, action, groups));
  return rewrite(change, node, "each task merges one group of files");
}

/** Returns the names, in lower case, that a condition uses and that are not columns of the table. */
export async function otherNames({ action, snapshot }: Change, condition: string | undefined): Promise<string[]> {
  if (condition === undefined) return [];
  const tree = await action.analyzer.parse(`SELECT ${enclosed(condition)}`);
  const names = findAll(tree, isExpression).flatMap(({ column_names: [name] = [] }) => name?.toLowerCase() ?? []);
  return [...new Set(names)].filter((name) => !snapshot.columns.some((column) => isSameName(column.name, name)));
}

/** Returns the rows of an RDD. One of `names` that no row has is null, because a batch may have no row to delete. */
export function encodedRows(
  { action, snapshot }: Change,
  { files, others }: EncodedDeltaRows,
  names: readonly string[],
): QueryNode {
  const fields = [...snapshot.columns, ...others].map(({ name, type }) => ({ name, type: tableSqlType(type) }));
  const columns = [...fields, { name: GIVEN, type: scalarType("VARCHAR") }];
  const absent = names.filter((name) => !others.some((other) => isSameName(other.name, name)));
  return {
    site: action.site,
    async build(builder) {
      const given = files as RDD<Piece>;
      const count = await action.site.attribute(() => given.getNumPartitions({ signal: action.signal }));
      const [rdd, partitions] = count === 0 ? [action.context.parallelize<Piece>([], 1), 1] : [given, count];
      const rows = partitions * ASSUMED_ROWS_PER_PARTITION;
      const size = { rows, bytes: rows * columns.length };
      const table = await builder.table(
        piecesTable({ label: "rows", rdd, partitions, columns, ...size, distributedFor: "it reads an RDD" }),
      );
      const nulls = absent.map((name) => `, NULL AS ${quoteName(name)}`).join("");
      return { sql: `SELECT *${nulls} FROM (${table.sql})`, names: [...table.names, ...absent] };
    },
  };
}

export interface Upsert {
  readonly rows: QueryNode;
  readonly keys: readonly TableField[];
  readonly deleteWhere: string | undefined;
  /** The result of `otherNames`. */
  readonly otherNames: readonly string[];
}

export async function upsertRows(change: Change, upsert: Upsert, queryOf: QueryOf): Promise<DeltaCommit> {
  const { action, transaction, snapshot } = change;
  const source = await storeSource(change, upsert, queryOf);
  if (source.estimatedRows === 0) return transaction.commit();
  const sourceNode = tableNode(action, async () => source);
  const keys = upsert.keys.map(({ name }) => quoteName(name));
  const inRange = await checkKeys(change, sourceNode, upsert.keys);
  const isMatch = keys.map((key) => `existing.${key} = given.${key}`).join(" AND ");

  const search = queryNode(action, { existing: numberedFiles(change), given: sourceNode }, (builder) => {
    const candidates = `(SELECT * FROM existing WHERE ${inRange(builder)}) AS existing`;
    return `SELECT ${FILE}, count(*) FROM ${candidates} SEMI JOIN given ON ${isMatch} GROUP BY 1`;
  });
  const { matches, listings } = await findFiles(change, search);
  const files = [...matches.keys()];
  transaction.replace(files, listings);

  const names = snapshot.columns.map(({ name }) => quoteName(name));
  const inserted = `SELECT ${names.join(", ")} FROM given WHERE NOT ${DELETES}`;
  if (files.length === 0)
    return rewrite(
      change,
      queryNode(action, { given: sourceNode }, () => inserted),
    );
  const merged = names.map(
    (name, index) =>
      `CASE WHEN substring(given.${GIVEN}, ${index + 1}, 1) = '1' THEN given.${name} ELSE existing.${name} END AS ${name}`,
  );
  const existing = tableNode(action, () => snapshotTable({ ...snapshot, files }, action));
  // Unlike a full join, a left join can broadcast the given rows, so that the other rows stay together in their files.
  const text = `SELECT ${merged.join(", ")} FROM existing LEFT JOIN given ON ${isMatch} WHERE NOT coalesce(given.${DELETES}, FALSE)
    UNION ALL SELECT ${names.join(", ")} FROM (${inserted}) AS given ANTI JOIN existing ON ${isMatch}`;
  return rewrite(
    change,
    queryNode(action, { existing, given: sourceNode }, () => text),
  );
}

/** Computes the rows of an upsert once, in the table's types, so that every later query sees the same ones. */
async function storeSource(
  { action, transaction, snapshot }: Change,
  upsert: Upsert,
  queryOf: QueryOf,
): Promise<Table> {
  const { rows, keys, deleteWhere } = upsert;
  const deletes = deleteWhere === undefined ? "FALSE" : `CASE WHEN ${enclosed(deleteWhere)} THEN TRUE ELSE FALSE END`;
  const query = await BoundQuery.of(queryOf(`SELECT *, ${deletes} AS ${DELETES} FROM ${ROWS}`, ROWS, rows), action);
  const isColumn = ({ name }: { name: string }) => ![DELETES, GIVEN, ...upsert.otherNames].includes(name.toLowerCase());
  // This rejects the fields that have no column.
  transaction.layoutFor(deltaFieldsOf(query.columns.filter(isColumn)));
  const missing = keys.find((key) => convertedColumn(query, key) === undefined);
  if (missing !== undefined) throw new VolleyError("INVALID_DATA", `upsert: the rows lack the key "${missing.name}"`);

  const values = snapshot.columns.map((column) => convertedColumn(query, column));
  const givenAt = query.columns.findIndex(({ name }) => name === GIVEN);
  const given =
    givenAt < 0 ? `'${values.map((value) => (value === undefined ? 0 : 1)).join("")}'` : `fragment.c${givenAt}`;
  return query.store([
    ...snapshot.columns.map(({ name, type }, index) => ({
      name,
      type: tableSqlType(type),
      sql: values[index] ?? nullOf(type),
    })),
    { name: GIVEN, type: scalarType("VARCHAR"), sql: given },
    { name: DELETES, type: scalarType("BOOLEAN"), sql: `fragment.c${query.columns.length - 1}` },
  ]);
}

/**
 * Throws INVALID_DATA for a null or repeated key. Returns the function that writes a condition which the matching rows of
 * the table pass, and by which files can be skipped.
 */
async function checkKeys({ action }: Change, given: QueryNode, keys: readonly TableField[]) {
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
  const key = keys.map(({ name }) => name).join(", ");
  if (hasNull)
    throw new VolleyError("INVALID_DATA", `upsert: a row has a null key (${key}), which matches no row of the table`);
  if (repeated !== null)
    throw new VolleyError(
      "INVALID_DATA",
      `upsert: the key (${key}) is repeated: several rows have (${String(repeated).slice(0, 200)}). Keep one row for each key, such as the latest`,
    );
  return (builder: QueryBuilder) => {
    const tests = forms.flatMap((form, index) => {
      const range = strings.slice(2 * index, 2 * index + 2);
      if (form === undefined || !range.every((bound) => typeof bound === "string" && !bound.includes("\0"))) return [];
      const [low, high] = range.map((bound) => form.fromText(builder.parameter(bound)));
      return `${names[index]} >= ${low} AND ${names[index]} <= ${high}`;
    });
    return tests.join(" AND ") || "TRUE";
  };
}

/** How a bound of a key passes through the driver without changing. Undefined if statistics have no bounds of the type. */
function boundForm({ id, sql }: { id: string; sql: string }) {
  if (id === "TIMESTAMP_TZ")
    return {
      toText: (value: string) => `CAST(timezone('UTC', ${value}) AS VARCHAR) || '+00'`,
      fromText: (text: string) => `CAST(${text} AS ${sql})`,
    };
  if (!/INT|^(DECIMAL|VARCHAR|DATE|TIMESTAMP)$/.test(id)) return undefined;
  return {
    toText: (value: string) => `CAST(${value} AS VARCHAR)`,
    fromText: (text: string) => `CAST(${text} AS ${sql})`,
  };
}

/** Returns the table with the further column FILE. */
function numberedFiles({ action, snapshot }: Change): QueryNode {
  const column: TableField = { name: FILE, physicalName: FILE, type: { kind: "primitive", name: "integer" } };
  const files = snapshot.files.map((file, index) => ({
    ...file,
    partitionValues: [...(file.partitionValues ?? []), [FILE, String(index)] as const],
  }));
  const columns = [...snapshot.columns, column];
  return tableNode(action, () =>
    snapshotTable({ ...snapshot, files, columns, partitionColumns: [...snapshot.partitionColumns, FILE] }, action),
  );
}

interface FoundFiles {
  /** The number of matching rows of each file that has any. */
  readonly matches: ReadonlyMap<DataFile, number>;
  readonly listings: readonly InputListing[];
}

/** Runs a query for FILE and the number of its matching rows. */
async function findFiles({ action, snapshot }: Change, search: QueryNode): Promise<FoundFiles> {
  const { rows, listings } = await collect(action, search);
  const counts = (rows as [number, number][]).sort(([a], [b]) => a - b);
  return { matches: new Map(counts.map(([index, count]) => [snapshot.files[index]!, count])), listings };
}

/** Writes a query that has the table's columns in order, and commits. */
async function rewrite({ action, transaction, snapshot }: Change, node: QueryNode, reason?: string) {
  const layout: DeltaFileLayout = transaction.layoutFor([]);
  const valueOf = ({ name, type }: TableField) =>
    `CAST(fragment.c${snapshot.columns.findIndex((column) => column.name === name)} AS ${tableSqlType(type).sql})`;
  return writeFiles(await BoundQuery.of(node, action), transaction, layout, valueOf, reason);
}

async function collect(action: Action, node: QueryNode): Promise<{ rows: unknown[][]; listings: InputListing[] }> {
  const query = await BoundQuery.of(node, action);
  const rows = await query.rows(false, (rdd: RDD<Record<string, unknown>>) => rdd.collect({ signal: action.signal }));
  return { rows: rows.map((row) => query.columns.map(({ name }) => row[name])), listings: query.listings() };
}

function tableNode({ site }: Action, table: () => Promise<Table>): QueryNode {
  return { site, build: async (builder) => builder.table(await table()) };
}

function queryNode(
  { site }: Action,
  inputs: Record<string, QueryNode>,
  text: (builder: QueryBuilder) => string,
): QueryNode {
  return {
    site,
    async build(builder) {
      const tables = [];
      for (const [name, node] of Object.entries(inputs)) tables.push({ name, sql: (await builder.resolve(node)).sql });
      const sql = withTables(tables, text(builder));
      return { sql, names: (await builder.describe(sql)).map(({ name }) => name) };
    },
  };
}

/** Upserts into a Delta table. The given rows are stored once, so that an attempt after a conflict only searches again. */

import { type DeltaCommit, RDD, StorageLevel, VolleyError } from "volley";
import { postEvent } from "volley/extend";
import {
  type DeltaCall,
  type DeltaTransaction,
  deltaFieldsOfRows,
  type EncodedDeltaRows,
  encodeDeltaRows,
  type TableField,
} from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { snapshotTable } from "../sources/delta-table.js";
import { piecesTable } from "../sources/pieces-table.js";
import type { Action } from "../sources/table.js";
import type { Piece } from "../task/pieces.js";
import { deltaFieldsOf, tableSqlType } from "../types/delta-types.js";
import { isFloat, scalarType } from "../types/sql-type.js";
import { BoundQuery } from "./bound-query.js";
import {
  type Change,
  collect,
  DELETES,
  enclosed,
  FILE,
  numberedFiles,
  type QueryOf,
  queryNode,
  ROWS,
  repeatOnConflict,
  rewrite,
  tableNode,
} from "./delta-changes.js";
import { convertedColumn } from "./delta-save.js";
import { nullOf } from "./delta-values.js";
import type { QueryBuilder, QueryNode } from "./query-builder.js";
import { isSameName } from "./saved-columns.js";

/** One character for each column of the table, which is "1" if a row of an upsert has that column. */
const GIVEN = "_volley_given";
/** The planner only needs a rough size for rows that have not been computed. */
const ASSUMED_ROWS_PER_PARTITION = 100_000;

export interface Upsert {
  readonly call: DeltaCall;
  readonly rows: RDD<unknown> | QueryNode;
  readonly key: readonly string[];
  readonly deleteWhere: string | undefined;
  readonly sequenceBy?: string | undefined;
  readonly mergeSchema: boolean;
  /** Only for the batch of a streaming query: returns the columns that its rows need. */
  readonly fieldsOfBatch?: (() => Promise<TableField[]>) | undefined;
  readonly queryOf: QueryOf;
  newTransaction(): DeltaTransaction;
}

/** The given rows in the table's types, with the columns GIVEN and DELETES, and one row for each key. */
interface Source {
  readonly node: QueryNode;
  readonly keys: readonly TableField[];
  readonly sequence: TableField | undefined;
  /** The result of `checkKeys`. */
  readonly inRange: (builder: QueryBuilder) => string;
}

export async function upsertRows(action: Action, upsert: Upsert): Promise<DeltaCommit> {
  const { call, rows, fieldsOfBatch } = upsert;
  const transaction = upsert.newTransaction();
  if (!(await transaction.begin())) return transaction.commit();
  const otherNames = await findOtherNames(action, transaction, upsert);
  if (!(rows instanceof RDD)) return upsertQuery(action, transaction, upsert, rows, otherNames);

  const addsColumns = !transaction.exists || upsert.mergeSchema;
  // Finding types takes a pass over the rows, which must not run the user's functions twice. A batch is cached already.
  const isCached = fieldsOfBatch === undefined && (addsColumns || otherNames.length > 0);
  const rdd = isCached
    ? call.site.attribute(() => rows.filter(() => true).persist(StorageLevel.MEMORY_AND_DISK))
    : rows;
  try {
    const fields = addsColumns ? await (fieldsOfBatch?.() ?? deltaFieldsOfRows(rdd)) : [];
    // A batch that only deletes does not tell the columns of a new table. If it has other rows, they are invalid.
    if (fieldsOfBatch !== undefined && !transaction.exists && fields.length === 0) {
      await rdd.count();
      return await transaction.commit();
    }
    transaction.layoutFor(fields.filter(({ name }) => !otherNames.includes(name.toLowerCase())));
    if (fieldsOfBatch !== undefined && (await rdd.isEmpty())) return await transaction.commit();
    const { columns } = await transaction.snapshot();
    const encoded = await encodeDeltaRows(call, { rdd, columns, otherNames });
    return await upsertQuery(action, transaction, upsert, encodedRows(action, columns, encoded), otherNames);
  } finally {
    // It fails only if the context has stopped, which has released the blocks.
    if (isCached) await Promise.allSettled([rdd.unpersist()]);
  }
}

async function upsertQuery(
  action: Action,
  first: DeltaTransaction,
  upsert: Upsert,
  rows: QueryNode,
  otherNames: readonly string[],
): Promise<DeltaCommit> {
  const { deleteWhere, queryOf } = upsert;
  const deletes = deleteWhere === undefined ? "FALSE" : `CASE WHEN ${enclosed(deleteWhere)} THEN TRUE ELSE FALSE END`;
  const query = await BoundQuery.of(queryOf(`SELECT *, ${deletes} AS ${DELETES} FROM ${ROWS}`, ROWS, rows), action);
  const isColumn = ({ name }: { name: string }) => ![DELETES, GIVEN, ...otherNames].includes(name.toLowerCase());
  // This adds or rejects the fields that have no column.
  first.layoutFor(deltaFieldsOf(query.withBigintSums().columns.filter(isColumn)));
  if (!first.exists && upsert.fieldsOfBatch === undefined && otherNames.length > 0) {
    const message = `upsert creates ${upsert.call.path} without a column for ${otherNames.join(", ")}, which deleteWhere uses. To store such a field, create the table with a save`;
    postEvent(action.context, { kind: "log", level: "warn", message });
  }
  const { columns } = await first.snapshot();
  const source = await storeSource(action, query, columns, upsert);
  if (source === undefined) return first.commit();
  const readsTable = await first.isReadBy(query.listings());
  const shapeOf = (some: readonly TableField[]) =>
    JSON.stringify(some.map(({ name, type }) => [name, tableSqlType(type).sql]));
  const attempt = async (conflict: VolleyError | undefined) => {
    const transaction = conflict === undefined ? first : upsert.newTransaction();
    if (!(await transaction.begin())) return transaction.commit();
    if (!transaction.exists || upsert.mergeSchema) transaction.layoutFor(columns);
    const snapshot = await transaction.snapshot();
    // The stored rows fit only the columns that they were converted to.
    if (conflict !== undefined && shapeOf(snapshot.columns) !== shapeOf(columns)) throw conflict;
    return mergeSource({ action, transaction, snapshot }, source);
  };
  // Rows that were computed from the table would undo the commit that they conflict with.
  return repeatOnConflict(attempt, () => !readsTable);
}

/** Returns the names, in lower case, that `deleteWhere` uses and that neither are nor must become columns. */
async function findOtherNames({ analyzer }: Action, { state }: DeltaTransaction, upsert: Upsert): Promise<string[]> {
  const { deleteWhere, key, sequenceBy = [] } = upsert;
  if (deleteWhere === undefined) return [];
  const tree = await analyzer.parse(`SELECT ${enclosed(deleteWhere)}`);
  const names = findAll(tree, isExpression).flatMap(({ column_names: [name] = [] }) => name?.toLowerCase() ?? []);
  const columns = [...(state?.columns ?? []).map(({ name }) => name), ...key, sequenceBy].flat();
  return [...new Set(names)].filter((name) => !columns.some((column) => isSameName(column, name)));
}

/** Returns the rows of an RDD. */
function encodedRows(
  action: Action,
  stored: readonly TableField[],
  { files, others, absent }: EncodedDeltaRows,
): QueryNode {
  const fields = [...stored, ...others].map(({ name, type }) => ({ name, type: tableSqlType(type) }));
  const columns = [...fields, { name: GIVEN, type: scalarType("VARCHAR") }];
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

async function mergeSource(change: Change, { node: given, keys, sequence, inRange }: Source): Promise<DeltaCommit> {
  const { action, transaction, snapshot } = change;
  const isMatch = keys.map(({ name }) => `existing.${quoteName(name)} = given.${quoteName(name)}`).join(" AND ");
  const order = sequence && quoteName(sequence.name);
  const wins = order === undefined ? "TRUE" : `coalesce(given.${order} >= existing.${order}, TRUE)`;
  const isGiven = (index: number) => `substring(given.${GIVEN}, ${index + 1}, 1) = '1'`;
  const differences = snapshot.columns.map(({ name, type }, index) => {
    // Only their text tells -0 from 0.
    const cast = /\b(FLOAT|DOUBLE)\b/.test(tableSqlType(type).sql) ? "::VARCHAR" : "";
    return `${isGiven(index)} AND given.${quoteName(name)}${cast} IS DISTINCT FROM existing.${quoteName(name)}${cast}`;
  });
  const changes = `${wins} AND (given.${DELETES} OR ${differences.join(" OR ")})`;

  const { node: existing, files } = numberedFiles(change);
  const search = queryNode(action, { existing, given }, (builder) => {
    const candidates = `(SELECT * FROM existing WHERE ${inRange(builder)}) AS existing`;
    return `SELECT ${FILE}, bool_or(${changes}) FROM ${candidates} JOIN given ON ${isMatch} GROUP BY 1`;
  });
  const { rows, listings } = await collect(action, search);
  const found = (rows as [index: number, isChanged: boolean][]).sort(([a], [b]) => a - b);
  const matchedFiles = found.map(([index]) => files[index]!);
  const changedFiles = found.flatMap(([index, isChanged]) => (isChanged ? files[index]! : []));
  transaction.replace(changedFiles, listings);

  const names = snapshot.columns.map(({ name }) => quoteName(name));
  const tableOf = (files: typeof matchedFiles) =>
    tableNode(action, () => snapshotTable({ ...snapshot, files }, action));
  const inputs: Record<string, QueryNode> = { given };
  let text = `SELECT ${names.join(", ")} FROM given WHERE NOT ${DELETES}`;
  if (matchedFiles.length > 0) {
    inputs["matched"] = tableOf(matchedFiles);
    text = `SELECT ${names.join(", ")} FROM (${text}) AS given ANTI JOIN matched AS existing ON ${isMatch}`;
  }
  if (changedFiles.length > 0) {
    inputs["changed"] = tableOf(changedFiles);
    const merged = names.map(
      (name, index) =>
        `CASE WHEN ${wins} AND ${isGiven(index)} THEN given.${name} ELSE existing.${name} END AS ${name}`,
    );
    // Unlike a full join, a left join can broadcast the given rows, so that the other rows stay together in their files.
    text = `SELECT ${merged.join(", ")} FROM changed AS existing LEFT JOIN given ON ${isMatch}
      WHERE NOT coalesce(given.${DELETES} AND ${wins}, FALSE) UNION ALL ${text}`;
  }
  return rewrite(
    change,
    queryNode(action, inputs, () => text),
  );
}

/** Computes the rows of an upsert once, so that every later query sees the same ones. Returns undefined if there are none. */
async function storeSource(
  action: Action,
  query: BoundQuery,
  columns: readonly TableField[],
  { key, sequenceBy, fieldsOfBatch }: Upsert,
): Promise<Source | undefined> {
  const columnOf = (role: string, name: string) => {
    const column = columns.find((each) => isSameName(each.name, name));
    const known = columns.map((each) => each.name).join(", ");
    if (column === undefined)
      throw new VolleyError("INVALID_ARGUMENT", `upsert: ${role} "${name}" is not a column. The table has ${known}`);
    if (convertedColumn(query, column) === undefined)
      throw new VolleyError("INVALID_DATA", `upsert: the rows lack ${role} "${column.name}"`);
    return column;
  };
  const keys = [...new Set(key.map((name) => columnOf("the key", name)))];
  const sequence = sequenceBy === undefined ? undefined : columnOf("sequenceBy", sequenceBy);

  const values = columns.map((column) => convertedColumn(query, column));
  const givenAt = query.columns.findIndex(({ name }) => name === GIVEN);
  const given =
    givenAt < 0 ? `'${values.map((value) => (value === undefined ? 0 : 1)).join("")}'` : `fragment.c${givenAt}`;
  const stored = await query.store([
    ...columns.map(({ name, type }, index) => ({ name, type: tableSqlType(type), sql: values[index] ?? nullOf(type) })),
    { name: GIVEN, type: scalarType("VARCHAR"), sql: given },
    { name: DELETES, type: scalarType("BOOLEAN"), sql: `fragment.c${query.columns.length - 1}` },
  ]);
  if (stored.estimatedRows === 0) return undefined;
  const all = tableNode(action, async () => stored);
  const node = sequence === undefined ? all : await latestRows(action, all, keys, sequence);
  const advice = fieldsOfBatch
    ? "Call toTable before writeStream, which keeps the last row of each key"
    : "Keep one row for each key, or name a column that orders them with sequenceBy";
  return { node, keys, sequence, inRange: await checkKeys(action, node, keys, advice) };
}

/** Keeps the rows that have the greatest sequence value of their key. A change that was delivered twice counts once. */
async function latestRows(action: Action, given: QueryNode, keys: readonly TableField[], sequence: TableField) {
  const order = quoteName(sequence.name);
  // NaN is greater than every number, so no later change of its key would count.
  const isNan = isFloat(tableSqlType(sequence.type)) ? `isnan(${order})` : "FALSE";
  const nulls = queryNode(action, { given }, () => `SELECT 1 FROM given WHERE ${order} IS NULL OR ${isNan} LIMIT 1`);
  if ((await collect(action, nulls)).rows.length > 0)
    throw new VolleyError(
      "INVALID_DATA",
      `upsert: a row has no value, or NaN, for "${sequence.name}", which sequenceBy names`,
    );
  const partition = keys.map(({ name }) => quoteName(name)).join(", ");
  const text = `SELECT DISTINCT * FROM given QUALIFY ${order} = max(${order}) OVER (PARTITION BY ${partition})`;
  const query = await BoundQuery.of(
    queryNode(action, { given }, () => text),
    action,
  );
  const latest = await query.store(query.columns.map((column, index) => ({ ...column, sql: `fragment.c${index}` })));
  return tableNode(action, async () => latest);
}

/**
 * Throws INVALID_DATA for a null or repeated key. Returns the function that writes a condition which the matching rows of
 * the table pass, and by which files can be skipped.
 */
async function checkKeys(action: Action, given: QueryNode, keys: readonly TableField[], advice: string) {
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
      `upsert: the key (${key}) is repeated: several rows have (${String(repeated).slice(0, 200)}). ${advice}`,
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

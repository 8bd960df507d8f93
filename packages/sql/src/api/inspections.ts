/** SHOW and DESCRIBE in `sparkSql`. They have Spark's columns, and each action computes their rows again. */

import { VolleyError } from "volley";
import type { CallSite } from "volley/extend";
import { type DeltaCall, deltaCommitInfos, existingState, openDelta, type TableField } from "volley/formats";
import { isRecord } from "volley/schema";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import { rowsTable } from "../sources/pieces-table.js";
import type { Action } from "../sources/table.js";
import { Cursor, unsupportedStatement } from "../spark/text/cursor.js";
import { is, type Token, tokenize } from "../spark/text/tokens.js";
import { sparkTypeName } from "../spark/type-names.js";
import { deltaFieldsOf } from "../types/delta-types.js";
import { databasesIn, hasTable, requireDatabase, tablesIn } from "./catalog.js";
import { Identifier } from "./identifier.js";
import type { SessionState } from "./session-state.js";
import { joinName, type NamedTable, splitDatabase } from "./table-names.js";
import { missingTable } from "./text-query.js";

interface Inspection {
  /** The SQL type of each column. */
  readonly types: Readonly<Record<string, string>>;
  rows(action: Action): Promise<object[]>;
}

const TEXT = "varchar";
const TEXT_MAP = "map(varchar, varchar)";
const DESCRIPTION = { col_name: TEXT, data_type: TEXT, comment: TEXT };
const JOB_FIELDS = ["jobId", "jobName", "jobRunId", "runId", "jobOwnerId", "triggerType"];
const HISTORY = {
  version: "bigint",
  timestamp: "timestamptz",
  userId: TEXT,
  userName: TEXT,
  operation: TEXT,
  operationParameters: TEXT_MAP,
  job: `struct(${JOB_FIELDS.map((name) => `${name} varchar`).join(", ")})`,
  notebook: "struct(notebookId varchar)",
  clusterId: TEXT,
  readVersion: "bigint",
  isolationLevel: TEXT,
  isBlindAppend: "boolean",
  operationMetrics: TEXT_MAP,
  userMetadata: TEXT,
  engineInfo: TEXT,
};

/** Returns undefined for any other text. `written` is the text around the values. */
export function inspectionNode(
  session: SessionState,
  written: readonly string[],
  values: readonly unknown[],
  site: CallSite,
): QueryNode | undefined {
  const tokens = tokenize(written);
  if (!is(tokens[0], "show", "describe", "desc")) return undefined;
  while (is(tokens.at(-1), ";")) tokens.pop();
  const origin = written.join("?");
  const cursor = new Cursor(
    origin,
    tokens.flatMap((token) => withIdentifier(token, values)),
  );
  const { types, rows } = parseInspection(session, cursor, tokens.length);
  cursor.end();
  return {
    site,
    origin,
    names: Object.keys(types),
    readsStorage: true,
    async build(builder) {
      const { action } = builder;
      const schema = { kind: "names", types: new Map(Object.entries(types)) } as const;
      return builder.table(await rowsTable(await rows(action), schema, site, action));
    },
  };
}

/** Replaces an interpolated `identifier` by the tokens of its name. */
function withIdentifier(token: Token, values: readonly unknown[]): Token[] {
  if (token.kind !== "value") return [token];
  const value = values[Number(token.text)];
  if (!(value instanceof Identifier))
    throw unsupportedStatement("A value in SHOW or DESCRIBE", "use identifier() for a name");
  const dot: Token = { ...token, kind: "symbol", text: "." };
  return value.parts.flatMap((text): Token[] => [dot, { ...token, kind: "name", text }]).slice(1);
}

function parseInspection(session: SessionState, cursor: Cursor, tokenCount: number): Inspection {
  if (cursor.accept("show tables")) return showTables(session, cursor);
  if (cursor.accept("show databases", "show schemas")) return showDatabases(session, cursor);
  if (!cursor.accept("describe", "desc")) throw cursor.unsupported();
  // A table or a database may have the name of a keyword.
  const seesKeyword = (word: string) => tokenCount > 2 && cursor.sees(word) && !cursor.sees(`${word} .`);
  if (seesKeyword("history") && cursor.accept("history")) return describeHistory(session, cursor);
  if (seesKeyword("table")) cursor.expect("table");
  if ("extended formatted detail database schema function query select".split(" ").some(seesKeyword))
    throw cursor.unsupported("DESCRIBE");
  const parts = cursor.name();
  const view = parts.length === 1 ? session.views.get(parts.join().toLowerCase()) : undefined;
  return view === undefined ? describeTable(session, session.tables.resolve(parts)) : describeView(view);
}

function showTables(session: SessionState, cursor: Cursor): Inspection {
  const { tables, views } = session;
  const database = cursor.accept("in", "from") ? tables.databaseNamed(cursor.name()) : tables.database;
  const [, namespace] = splitDatabase(database);
  const pattern = parsePattern(cursor);
  return {
    types: { namespace: TEXT, tableName: TEXT, isTemporary: "boolean" },
    async rows() {
      await requireDatabase(session, database);
      return [
        ...(await tablesIn(session, database)).map((tableName) => ({ namespace, tableName, isTemporary: false })),
        ...[...views.keys()].sort().map((tableName) => ({ namespace: "", tableName, isTemporary: true })),
      ].filter(({ tableName }) => pattern.test(tableName));
    },
  };
}

function showDatabases(session: SessionState, cursor: Cursor): Inspection {
  const catalog = cursor.accept("in", "from") ? joinName([cursor.identifier()]) : session.tables.catalog;
  const pattern = parsePattern(cursor);
  return {
    types: { namespace: TEXT },
    rows: async () =>
      (await databasesIn(session, catalog)).flatMap((namespace) => (pattern.test(namespace) ? { namespace } : [])),
  };
}

/** In Spark's patterns of names, `*` is any text, `.` any character, and `|` separates alternatives. */
function parsePattern(cursor: Cursor): RegExp {
  const pattern = cursor.accept("like") || cursor.next?.kind === "string" ? cursor.string().trim() : "*";
  if (!/^[\w*|.]*$/.test(pattern)) throw unsupportedStatement(`The pattern '${pattern}'`, "use * for any text");
  return new RegExp(`^(?:${pattern.replace(/\*+/g, ".*")})$`, "is");
}

function describeView(view: QueryNode): Inspection {
  return {
    types: DESCRIPTION,
    async rows(action) {
      const { columns } = (await BoundQuery.of(view, action)).withBigintSums();
      return deltaFieldsOf(columns).map(({ name, type }) => ({
        col_name: name,
        data_type: sparkTypeName(type),
        comment: null,
      }));
    },
  };
}

function describeTable(session: SessionState, table: NamedTable): Inspection {
  return {
    types: DESCRIPTION,
    async rows(action) {
      // With this mode, only the metadata is read, and the table need not be writable.
      const target = await openDelta(await callOf(session, table, action), {
        name: "WRITE",
        options: { mode: "ignore" },
      });
      const { columns, partitionColumns, metadata } = existingState(target);
      const fields: { name: string; metadata?: { comment?: string } }[] = JSON.parse(metadata.schemaString).fields;
      const rowOf = ({ name, type }: TableField) => ({
        col_name: name,
        data_type: sparkTypeName(type),
        comment: fields.find((field) => field.name === name)?.metadata?.comment ?? null,
      });
      if (partitionColumns.length === 0) return columns.map(rowOf);
      return [
        ...columns.map(rowOf),
        { col_name: "# Partition Information", data_type: "", comment: "" },
        { col_name: "# col_name", data_type: "data_type", comment: "comment" },
        ...partitionColumns.map(rowOf),
      ];
    },
  };
}

function describeHistory(session: SessionState, cursor: Cursor): Inspection {
  const parts = cursor.name();
  if (parts.length === 1 && session.views.has(parts.join().toLowerCase()))
    throw new VolleyError("SQL_ANALYSIS", `${parts.join()} is a view, which has no history`);
  const table = session.tables.resolve(parts);
  const limit = cursor.accept("limit") ? cursor.number() : undefined;
  if (limit !== undefined && (!Number.isSafeInteger(limit) || limit < 1))
    throw new VolleyError("SQL_PARSE", "LIMIT needs a positive integer");
  return {
    types: HISTORY,
    async rows(action) {
      const commits = await deltaCommitInfos(await callOf(session, table, action), limit);
      return commits.map(({ version, timestamp, info }) => {
        const recorded = Object.entries(HISTORY).map(([name, type]) => [
          name,
          type === TEXT_MAP ? textMap(info[name]) : info[name],
        ]);
        return { ...Object.fromEntries(recorded), version, timestamp };
      });
    },
  };
}

/** Some writers record numbers and lists, which Spark shows as JSON. */
function textMap(record: unknown): Map<string, string | null> | null {
  if (!isRecord(record)) return null;
  const textOf = (value: unknown) => (value === null || typeof value === "string" ? value : JSON.stringify(value));
  return new Map(Object.entries(record).map(([key, value]) => [key, textOf(value)]));
}

async function callOf(session: SessionState, table: NamedTable, { context, site, signal }: Action): Promise<DeltaCall> {
  if (!(await hasTable(session, table.path))) throw missingTable(table);
  return { context, path: table.path, site, signal };
}

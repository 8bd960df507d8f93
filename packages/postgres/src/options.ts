/** The options of the public functions, and their validation. */

import { type RowSchema, VolleyError } from "volley";
import { checkOptions, type OptionRule } from "volley/extend";
import { isZodSchema } from "volley/schema";

/** A row without a schema: the values by column name. docs/libraries/postgres.md lists their types. */
export type PostgresRow = Record<string, unknown>;

/** The options of `postgresTable`. */
export interface PostgresTableOptions<T = PostgresRow> {
  /** A connection URL, such as `postgres://user:password@host:5432/database`. */
  readonly url: string;
  /** The exact name of a table or view, optionally after its schema and a dot, without quotes. */
  readonly table: string;
  /** The columns to read. The default is the fields of `schema`, or else all columns. */
  readonly columns?: readonly string[] | undefined;
  /** An SQL condition that the server evaluates. It is not escaped, so never build it from untrusted input. */
  readonly where?: string | undefined;
  /** A numeric, date or time column whose range is divided evenly. Without it, there is one partition. */
  readonly partitionColumn?: string | undefined;
  /** The number of ranges of `partitionColumn`. The default is the context's default parallelism. */
  readonly numPartitions?: number | undefined;
  /** A zod object that converts, validates and types the rows. */
  readonly schema?: RowSchema<T> | undefined;
}

/** The options of `postgresQuery`. */
export interface PostgresQueryOptions<T = PostgresRow> {
  /** A connection URL, such as `postgres://user:password@host:5432/database`. */
  readonly url: string;
  /** One statement. It runs in a read-only transaction. */
  readonly query: string;
  /** The values of the parameters `$1`, `$2` and so on. */
  readonly values?: readonly unknown[] | undefined;
  /** A zod object that converts, validates and types the rows. */
  readonly schema?: RowSchema<T> | undefined;
}

/** The options of `saveToPostgres`. */
export interface SaveToPostgresOptions {
  /** A connection URL, such as `postgres://user:password@host:5432/database`. */
  readonly url: string;
  /** The exact name of an existing table, optionally after its schema and a dot, without quotes. */
  readonly table: string;
  /** Whether the rows are added to the table's rows (the default), replace them all, or replace those with the same key. */
  readonly mode?: "append" | "overwrite" | "upsert" | undefined;
  /** For an upsert, the column or columns of the table's primary key or of a unique index. */
  readonly key?: string | readonly string[] | undefined;
  /** A zod object that validates the rows. Its output is written, so other fields are dropped. */
  readonly schema?: RowSchema | undefined;
  /** The `json` or `jsonb` columns whose values are JSON text, which the server parses. By default, text is a JSON string. */
  readonly jsonText?: readonly string[] | undefined;
  /** Aborting it before the commit cancels the save, which then rejects with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
}

const isText = (value: unknown): value is string => typeof value === "string" && value.trim() !== "";
const isNames = (value: unknown) => Array.isArray(value) && value.length > 0 && value.every(isText);

const RULES = {
  url: [(value) => isText(value) && /^postgres(ql)?:\/\//.test(value), "a URL that starts with postgres://"],
  table: [isText, "the name of a table"],
  query: [isText, "an SQL statement"],
  values: [Array.isArray, "an array"],
  columns: [isNames, "an array of column names"],
  jsonText: [isNames, "an array of column names"],
  where: [isText, "an SQL condition"],
  partitionColumn: [isText, "the name of a column"],
  numPartitions: [(value) => Number.isSafeInteger(value) && (value as number) > 0, "a positive integer"],
  schema: [isZodSchema, "a schema of zod 4"],
  mode: [(value) => ["append", "overwrite", "upsert"].includes(value as string), '"append", "overwrite" or "upsert"'],
  key: [(value) => isText(value) || isNames(value), "the name of a column, or an array of names"],
  changelog: [(value) => typeof value === "boolean", "true or false"],
  retryTimeout: [(value) => typeof value === "number" || isText(value), 'milliseconds, or text such as "5 minutes"'],
  signal: [(value) => value instanceof AbortSignal, "an AbortSignal"],
} satisfies Record<string, OptionRule>;

type OptionName = keyof typeof RULES;

/** Throws INVALID_ARGUMENT. Messages never show a value, because it could be a misplaced URL with a password. */
export function validateOptions(
  method: string,
  options: unknown,
  required: OptionName[],
  optional: OptionName[],
): void {
  const rules = Object.fromEntries([...required, ...optional].map((name) => [name, RULES[name]]));
  checkOptions(options, method, rules, { required, hidesValues: true });
}

/** Returns the key columns of an upsert, and none for the other modes. Throws INVALID_ARGUMENT. */
export function upsertKey(method: string, { mode, key }: Pick<SaveToPostgresOptions, "mode" | "key">): string[] {
  if (mode === "upsert" && key === undefined)
    throw invalid(`${method}: an upsert needs the option key, such as ["id"]`);
  if (mode !== "upsert" && key !== undefined) throw invalid(`${method}: the option key needs mode: "upsert"`);
  return [...new Set([key ?? []].flat())];
}

export function invalid(message: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", message);
}

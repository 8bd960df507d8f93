/** Runs one query in a task, and streams its rows through a cursor. */

import {
  converterTo,
  describeIssue,
  typeOfPart,
  typeOfSchema,
  UNKNOWN_TYPE,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { Connection, type TextRow } from "./connection.js";
import { invalidRow, invalidValue } from "./invalid-value.js";
import { invalid, type PostgresRow } from "./options.js";
import { ARRAY_TYPES_QUERY, type ArrayType, createParsers, type Parser } from "./parse-values.js";
import { BEGIN_READ, beginInSnapshot, checkSnapshot, importError, type Snapshot } from "./snapshot.js";

/** The number of rows per fetch adapts to their size, so that a fetch has about this many characters. */
const FETCH_CHARACTERS = 2 << 20;
const FETCH_ROWS_MAX = 10_000;
const FIRST_FETCH_ROWS = 8;
const FETCH_GROWTH_MAX = 4;

export interface ReadSource {
  readonly url: string;
  readonly purpose: string;
  readonly schema: ZodSchema | undefined;
}

export interface ReadSplit {
  readonly query: string;
  readonly values?: readonly unknown[] | undefined;
  readonly snapshot?: Snapshot | undefined;
}

type Field = { readonly name: string; readonly dataTypeID: number };

export async function* readRows(source: ReadSource, split: ReadSplit): AsyncGenerator<unknown> {
  const { url, purpose, schema } = source;
  const connection = await connect(url, purpose, split.snapshot);
  try {
    const arrayTypes = await connection.query<ArrayType[]>(ARRAY_TYPES_QUERY);
    const parserOf = parserFinder(arrayTypes, schema === undefined ? UNKNOWN_TYPE : typeOfSchema(schema, "in"));
    const validate = schema === undefined ? undefined : rowValidator(schema, purpose);
    let parseRow: ((row: TextRow) => PostgresRow) | undefined;
    for await (const { rows, fields } of fetchAll(connection, split)) {
      parseRow ??= rowParser(fields, parserOf, purpose);
      for (const row of rows) yield validate === undefined ? parseRow(row) : validate(parseRow(row));
    }
  } finally {
    // A task can read several partitions, as after `coalesce`, so the connection must not wait for the task's end.
    await connection.close();
  }
}

async function connect(url: string, purpose: string, snapshot: Snapshot | undefined): Promise<Connection> {
  if (snapshot === undefined) return Connection.openForTask(url, purpose, BEGIN_READ);
  const connection = await Connection.openForTask(url, purpose, beginInSnapshot(snapshot)).catch((error: unknown) => {
    throw importError(error, snapshot);
  });
  await checkSnapshot(connection, snapshot);
  return connection;
}

/**
 * Each FETCH is a statement of its own. A cursor of the wire protocol would be one open statement, so that the user's
 * functions would count toward `statement_timeout`.
 */
async function* fetchAll(connection: Connection, { query, values = [] }: ReadSplit) {
  // By default, the plan of a cursor is chosen for the first tenth of its rows.
  await connection.query("SET LOCAL cursor_tuple_fraction = 1");
  await connection.query(`DECLARE volley_rows NO SCROLL CURSOR FOR ${query}`, values);
  for (let count = FIRST_FETCH_ROWS; ;) {
    const fetched = await connection.queryText(`FETCH ${count} FROM volley_rows`);
    if (fetched.rows.length > 0) yield fetched;
    if (fetched.rows.length < count) return;
    let characters = 1;
    for (const row of fetched.rows) {
      for (const text of row) characters += text?.length ?? 0;
    }
    count = Math.min(FETCH_ROWS_MAX, FETCH_GROWTH_MAX * count, Math.ceil((count * FETCH_CHARACTERS) / characters));
  }
}

/** Returns a function that converts a row to the schema's types and validates it. */
function rowValidator(schema: ZodSchema, purpose: string): (row: PostgresRow) => unknown {
  const convert = converterTo(typeOfSchema(schema, "in"), "columnar");
  return (row) => {
    const input = convert(row);
    const result = schema.safeParse(input);
    if (result.success) return result.data;
    throw invalidRow(purpose, describeIssue(result.error.issues, input));
  };
}

/** Returns a function that finds the parser of a column, which depends on whether the schema asks for text. */
function parserFinder(arrayTypes: readonly ArrayType[], row: ValueType): (field: Field) => Parser | undefined {
  return (field) => {
    let type = typeOfPart(row, field);
    while (type.kind === "list") type = type.item;
    // Only an array needs the parsers of array types, of which a database may have many.
    const own = arrayTypes.filter(({ array }) => array === field.dataTypeID);
    return createParsers(own, type, field.name).get(field.dataTypeID);
  };
}

function rowParser(fields: readonly Field[], parserOf: (field: Field) => Parser | undefined, purpose: string) {
  const columns = fields.map((field) => ({ name: field.name, parse: parserOf(field) }));
  const duplicate = fields.find(({ name }, index) => fields.findIndex((other) => other.name === name) < index);
  if (duplicate !== undefined)
    throw invalid(`cannot ${purpose}: two columns are named "${duplicate.name}"; rename one`);
  // Copying this object defines the fields as own properties, even one that is named __proto__.
  const nulls: PostgresRow = Object.fromEntries(fields.map(({ name }) => [name, null]));
  return (strings: TextRow): PostgresRow => {
    const row = { ...nulls };
    columns.forEach(({ name, parse }, index) => {
      const text = strings[index] as string | null;
      if (text === null) return;
      try {
        row[name] = parse === undefined ? text : parse(text);
      } catch (error) {
        throw invalidValue(purpose, name, text, (error as Error).message);
      }
    });
    return row;
  };
}

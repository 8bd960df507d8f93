/** Copies one partition to the staging table. */

import { randomBytes } from "node:crypto";
import { pipeline } from "node:stream/promises";
import { type Batch, keysEqual } from "volley/extend";
import { showValue } from "volley/internal";
import { fieldOf, isRecord, storedRow, type ZodSchema } from "volley/schema";
import { missingColumn, type Table } from "./catalog.js";
import { Connection, loadPeer } from "./connection.js";
import { copyFormatter } from "./format-values.js";
import { invalidRow, invalidValue } from "./invalid-value.js";
import type { PostgresRow } from "./options.js";
import type { StagingTable } from "./staging-table.js";

/** The size of one COPY statement. It makes the round trip cheap, and bounds the memory of a task. */
const CHUNK_CHARACTERS = 2 << 20;

export interface SavePlan {
  readonly purpose: string;
  readonly target: Table;
  readonly staging: StagingTable;
  /** The key columns of an upsert. It is empty in the other modes. */
  readonly key: readonly string[];
  readonly jsonText: readonly string[];
}

/** The rows of one attempt that leave the same columns to their defaults or, in an update, unchanged. */
export interface StagedRows {
  readonly tag: string;
  readonly omitted: readonly string[];
  /** Whether the rows are keys to delete. */
  readonly isDeletion: boolean;
  count: number;
}

/** A change of a streaming table. */
interface Change {
  readonly key: unknown;
  readonly value: unknown;
  /** Whether the key was deleted before it got this value. */
  readonly wasDeleted?: true;
}

/** `plans` holds one row, the plan. */
export async function stageRows(
  url: string,
  rowSchema: ZodSchema | undefined,
  isTable: boolean,
  batches: AsyncIterable<Batch<unknown>>,
  plans: AsyncIterable<Batch<SavePlan>>,
) {
  const rows: SavePlan[] = [];
  for await (const batch of plans) rows.push(...batch.rows());
  const plan = rows[0]!;
  const { name } = plan.staging;
  const encoder = new CopyEncoder(plan, rowSchema, isTable);
  const connection = await Connection.openForTask(url, plan.purpose, `BEGIN; SET LOCAL application_name = ${name}`);
  // A statement starts only when its rows are ready. The time of the user's functions would count toward statement_timeout.
  let chunk = "";
  for await (const batch of batches) {
    for (const row of batch.rows()) {
      chunk += encoder.encode(row);
      if (chunk.length < CHUNK_CHARACTERS) continue;
      await copyLines(connection, plan, chunk);
      chunk = "";
    }
  }
  if (chunk !== "") await copyLines(connection, plan, chunk);
  await connection.query("COMMIT");
  return [...encoder.groups.values()];
}

export async function copyLines(connection: Connection, { staging }: SavePlan, lines: string): Promise<void> {
  const statement = loadPeer("pg-copy-streams").from(`COPY ${staging.schema}.${staging.name} FROM STDIN`);
  await pipeline([lines], connection.client.query(statement)).catch((error: unknown) => {
    throw connection.convertError(error);
  });
}

export class CopyEncoder {
  /** The groups by the names of their omitted columns. */
  readonly groups = new Map<string, StagedRows>();
  readonly #plan: SavePlan;
  readonly #schema: ZodSchema | undefined;
  readonly #isTable: boolean;
  readonly #known: ReadonlySet<string>;
  readonly #columns;

  constructor(plan: SavePlan, schema: ZodSchema | undefined, isTable: boolean) {
    const { columns } = plan.target;
    this.#plan = plan;
    this.#schema = schema;
    this.#isTable = isTable;
    this.#known = new Set(columns.map(({ name }) => name));
    this.#columns = columns
      .filter(({ isGenerated }) => !isGenerated)
      .map((column) => ({
        ...column,
        format: copyFormatter(plan.jsonText.includes(column.name) ? "text" : column.type, column.name),
      }));
  }

  /** Returns the lines of a row or of a change. */
  encode(row: unknown): string {
    return this.#isTable ? this.#encodeChange(row as Change) : this.#line(this.#checked(row));
  }

  #encodeChange({ key, value, wasDeleted }: Change): string {
    const { purpose } = this.#plan;
    const columns = this.#keyColumns(key);
    if (value === null) return this.#line(columns, true);
    const row = this.#checked(isRecord(value) ? { ...columns, ...value } : value);
    for (const [name, part] of Object.entries(columns)) {
      // A later deletion has only the table's key, and would miss the row. A Kafka key is often the text of a number.
      if (!keysEqual(row[name], part) && (typeof part === "object" || String(row[name]) !== String(part)))
        throw invalidValue(purpose, name, row[name], `it differs from the row's key in the table, ${showValue(key)}`);
    }
    return (wasDeleted ? this.#line(columns, true) : "") + this.#line(row);
  }

  #keyColumns(given: unknown): PostgresRow {
    const { purpose, key } = this.#plan;
    const parts = isRecord(given) ? key.map((name) => fieldOf(given, name)) : Array.isArray(given) ? given : [given];
    if (parts.length === key.length && parts.every((part) => part !== null && part !== undefined))
      return Object.fromEntries(key.map((name, at) => [name, parts[at]]));
    throw invalidRow(
      purpose,
      `the table's key ${showValue(given)} does not have a value for each of the columns ${key.join(", ")}. ` +
        "Return an object with those fields, or an array in their order, from the key function of toTable",
    );
  }

  #checked(given: unknown): PostgresRow {
    const { purpose, target, key } = this.#plan;
    const row = storedRow(this.#schema, given, (problem) => invalidRow(purpose, problem));
    if (!isRecord(row))
      throw invalidValue(purpose, "", row, "rows must be objects whose fields are named like the columns");
    for (const name of Object.keys(row)) {
      if (!this.#known.has(name) && row[name] !== undefined)
        throw invalidValue(purpose, name, row[name], missingColumn(target, name));
    }
    // NULL conflicts with nothing, so each run of the job would insert the row again.
    const empty = key.find((name) => (fieldOf(row, name) ?? null) === null);
    if (empty !== undefined) throw invalidValue(purpose, empty, row[empty], "the key of an upsert must have a value");
    return row;
  }

  #line(row: PostgresRow, isDeletion = false): string {
    let fields = "";
    const omitted: string[] = [];
    for (const { name, hasDefault, format } of this.#columns) {
      const value = fieldOf(row, name);
      if (value === undefined && (hasDefault || this.#plan.key.length > 0)) omitted.push(name);
      try {
        fields += `\t${format(value)}`;
      } catch (error) {
        throw invalidValue(this.#plan.purpose, name, value, (error as Error).message);
      }
    }
    const key = [isDeletion, ...omitted].join("\0");
    const group = this.groups.get(key) ?? { tag: randomBytes(9).toString("base64"), omitted, isDeletion, count: 0 };
    if (group.count++ === 0) this.groups.set(key, group);
    return `${group.tag}${fields}\n`;
  }
}

/** Copies one partition to the staging table. */

import { randomBytes } from "node:crypto";
import { pipeline } from "node:stream/promises";
import type { Batch } from "volley/extend";
import { missingColumn, type Table } from "./catalog.js";
import { Connection, loadPeer } from "./connection.js";
import { copyFormatter } from "./format-values.js";
import { invalidValue } from "./invalid-value.js";
import type { PostgresRow } from "./options.js";
import type { StagingTable } from "./staging-table.js";

const CHUNK_CHARACTERS = 256 << 10;

export interface SavePlan {
  readonly purpose: string;
  readonly target: Table;
  readonly staging: StagingTable;
}

/** The rows of one attempt that leave the same columns to their defaults. */
export interface StagedRows {
  readonly tag: string;
  readonly omitted: readonly string[];
  count: number;
}

/** `plans` holds one row, the plan. */
export async function stageRows(
  url: string,
  batches: AsyncIterable<Batch<unknown>>,
  plans: AsyncIterable<Batch<SavePlan>>,
) {
  const rows: SavePlan[] = [];
  for await (const batch of plans) rows.push(...batch.rows());
  const plan = rows[0]!;
  const { schema, name } = plan.staging;
  const encoder = new CopyEncoder(plan);
  const connection = await Connection.openForTask(url, plan.purpose, `BEGIN; SET LOCAL application_name = ${name}`);
  // An error from computing the rows must reach the core unchanged, and only the others are the database's.
  const rowErrors: unknown[] = [];
  async function* chunks(): AsyncGenerator<string> {
    try {
      for await (const batch of batches) yield* encoder.encode(batch.rows());
    } catch (error) {
      rowErrors.push(error);
    }
  }
  try {
    await pipeline(
      chunks,
      connection.client.query(loadPeer("pg-copy-streams").from(`COPY ${schema}.${name} FROM STDIN`)),
    );
  } catch (error) {
    throw connection.convertError(error);
  }
  if (rowErrors.length > 0) throw rowErrors[0];
  await connection.query("COMMIT");
  return [...encoder.groups.values()];
}

class CopyEncoder {
  /** The groups by the names of their omitted columns. */
  readonly groups = new Map<string, StagedRows>();
  readonly #plan: SavePlan;
  readonly #known: ReadonlySet<string>;
  readonly #columns;

  constructor(plan: SavePlan) {
    const { columns } = plan.target;
    this.#plan = plan;
    this.#known = new Set(columns.map(({ name }) => name));
    this.#columns = columns
      .filter(({ isGenerated }) => !isGenerated)
      .map((column) => ({ ...column, format: copyFormatter(column.type) }));
  }

  *encode(rows: Iterable<unknown>): Generator<string> {
    let chunk = "";
    for (const row of rows) {
      chunk += this.#line(this.#checked(row));
      if (chunk.length < CHUNK_CHARACTERS) continue;
      yield chunk;
      chunk = "";
    }
    if (chunk !== "") yield chunk;
  }

  #checked(row: unknown): PostgresRow {
    const { purpose, target } = this.#plan;
    if (Object.prototype.toString.call(row) !== "[object Object]")
      throw invalidValue(purpose, "", row, "rows must be objects whose fields are named like the columns");
    const fields = row as PostgresRow;
    for (const name of Object.keys(fields)) {
      if (!this.#known.has(name) && fields[name] !== undefined)
        throw invalidValue(purpose, name, fields[name], missingColumn(target, name));
    }
    return fields;
  }

  #line(row: PostgresRow): string {
    let fields = "";
    const omitted: string[] = [];
    for (const { name, hasDefault, format } of this.#columns) {
      // The getters of a class count as fields, but the members of Object.prototype do not.
      const value = Object.hasOwn(row, name) || !(name in Object.prototype) ? row[name] : undefined;
      if (value === undefined && hasDefault) omitted.push(name);
      try {
        fields += `\t${format(value)}`;
      } catch (error) {
        throw invalidValue(this.#plan.purpose, name, value, (error as Error).message);
      }
    }
    const key = omitted.join("\0");
    const group = this.groups.get(key) ?? { tag: randomBytes(9).toString("base64"), omitted, count: 0 };
    if (group.count++ === 0) this.groups.set(key, group);
    return `${group.tag}${fields}\n`;
  }
}

/** Rows with explicit ids do not advance their column's sequence, so a later INSERT would be given an id that is taken. */

import { warnInProcess } from "volley/internal";
import type { Column } from "./catalog.js";
import { type Connection, quoteName } from "./connection.js";

const SEQUENCE_QUERY = `
  SELECT seqincrement > 0 AS "isAscending", seqmin::text AS min, seqmax::text AS max,
    has_sequence_privilege(seqrelid, 'SELECT') AND has_sequence_privilege(seqrelid, 'UPDATE') AS "isAllowed"
  FROM pg_sequence WHERE seqrelid = $1::regclass`;

type Sequence = { isAscending: boolean; min: string; max: string; isAllowed: boolean };

/**
 * Moves the sequences of the columns past their values in the staged rows, and never back. `rows` is a FROM clause with a
 * WHERE, whose parameter is `tags`.
 */
export async function advanceSequences(
  connection: Connection,
  columns: readonly Column[],
  rows: string,
  tags: readonly string[],
): Promise<void> {
  for (const { name, type, sequence } of columns) {
    if (sequence === null || !/^(smallint|integer|bigint|numeric)(\(.*\))?$/.test(type)) continue;
    const [{ isAscending, min, max, isAllowed }] = await connection.query<[Sequence]>(SEQUENCE_QUERY, [sequence]);
    const column = quoteName(name);
    if (!isAllowed) {
      warnInProcess(
        "SEQUENCE_NOT_ADVANCED",
        `the saved rows have values for the column ${column}, but its sequence ${sequence} cannot be advanced past them. ` +
          "Grant the role SELECT and UPDATE on the sequence, or later inserts may repeat those values",
      );
      continue;
    }
    const [{ last }] = await connection.query<[{ last: string | null }]>(
      `SELECT ${isAscending ? "max" : "min"}(${column})::bigint::text AS last ${rows} AND ${column} BETWEEN $2::bigint AND $3::bigint`,
      [tags, min, max],
    );
    if (last === null) continue;
    // Of two saves that compare at the same time, the one with the lower ids could set the sequence last.
    const lock = "hashtextextended($1::regclass::oid::text, 1)";
    await connection.query(`SELECT pg_advisory_lock(${lock})::text`, [sequence]);
    await connection.query(
      `SELECT setval($1::regclass, $2::bigint) FROM ${sequence}
      WHERE $2::bigint ${isAscending ? ">" : "<"} last_value OR ($2::bigint = last_value AND NOT is_called)`,
      [sequence, last],
    );
    await connection.query(`SELECT pg_advisory_unlock(${lock})`, [sequence]);
  }
}

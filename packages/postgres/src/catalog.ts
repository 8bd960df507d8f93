/** Looks up a table in the system catalogs. */

import { VolleyError } from "volley";
import { type Connection, quoteName } from "./connection.js";

export interface Column {
  readonly name: string;
  /** The SQL type, such as `numeric(10,2)[]`. Domains, also in arrays, are replaced with their base types. */
  readonly type: string;
  readonly hasDefault: boolean;
  readonly isGenerated: boolean;
  /** Whether it is GENERATED ALWAYS AS IDENTITY, so that an UPDATE cannot set it. */
  readonly isAlwaysIdentity: boolean;
  /** The quoted name of the sequence whose next value is the default, if there is one. */
  readonly sequence: string | null;
}

export interface Table {
  /** The quoted name of the table's schema. */
  readonly schema: string;
  /** The quoted name, including the schema. */
  readonly name: string;
  readonly columns: readonly Column[];
}

const TABLE_QUERY = `
  SELECT c.oid, nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE c.oid = coalesce(to_regclass($1), to_regclass($2))`;

const COLUMNS_QUERY = `
  SELECT attname AS name,
    (WITH RECURSIVE base (id, modifier, suffix, depth) AS (
      SELECT atttypid, atttypmod, ''::text, 0
      UNION ALL
      SELECT coalesce(item.oid, whole.typbasetype), CASE WHEN item.oid IS NULL THEN whole.typtypmod ELSE modifier END,
        CASE WHEN item.oid IS NULL THEN suffix ELSE '[]' END, depth + 1
      FROM base JOIN pg_type whole ON whole.oid = id
        LEFT JOIN pg_type item ON item.oid = whole.typelem AND item.typarray = whole.oid
      WHERE whole.typtype = 'd' OR (item.oid IS NOT NULL AND suffix = '')
    ) SELECT format_type(id, modifier) || suffix FROM base ORDER BY depth DESC LIMIT 1) AS type,
    atthasdef OR attidentity <> '' OR typdefault IS NOT NULL AS "hasDefault",
    attgenerated <> '' AS "isGenerated",
    attidentity = 'a' AS "isAlwaysIdentity",
    CASE WHEN attidentity <> '' THEN pg_get_serial_sequence(attrelid::regclass::text, attname)
      ELSE replace(substring(pg_get_expr(adbin, adrelid) FROM '^nextval[(]''(.*)''::regclass[)]$'), '''''', '''')
    END AS sequence
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

/** `name` is `table` or `schema.table`. A table whose own name has a dot is found too. */
export async function findTable(connection: Connection, name: string): Promise<Table> {
  const qualified = quoteName(name).replace(/(?<=^"[^.]+)\.(?=.+"$)/, '"."');
  type Found = { oid: number; nspname: string; relname: string };
  const [found] = await connection.query<Found[]>(TABLE_QUERY, [qualified, quoteName(name)]);
  if (found === undefined) {
    throw new VolleyError(
      "POSTGRES_TABLE_NOT_FOUND",
      `there is no table ${qualified} in database ${connection.client.database}. Names are case-sensitive, and a ` +
        "table outside the search path needs its schema, as in sales.orders",
    );
  }
  const schema = quoteName(found.nspname);
  const columns = await connection.query<Column[]>(COLUMNS_QUERY, [found.oid]);
  return { schema, name: `${schema}.${quoteName(found.relname)}`, columns };
}

export function missingColumn(table: Table, name: string): string {
  const names = table.columns.map((column) => column.name).join(", ");
  return `table ${table.name} has no column ${JSON.stringify(name)}; its columns are ${names}`;
}

/** Converts PostgreSQL's text format to the values that Parquet files also produce. */

import { parseJson, tickOf, timeReader, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { loadPeer } from "./connection.js";

/** Throws RangeError if JavaScript cannot represent the value. */
export type Parser = (text: string) => unknown;

const TEXT_ARRAY_OID = 1009;
const TIMESTAMP = /^(\d{4,})-(\d\d)-(\d\d)(?: (\d\d):(\d\d):(\d\d)(?:\.(\d+))?(?:\+00)?)?( BC)?$/;

/** The OIDs of an array type and of its elements. */
export interface ArrayType {
  readonly array: number;
  readonly element: number;
}

/** Lists the array types with their element types. The array type of each table is left out. */
export const ARRAY_TYPES_QUERY = `
  SELECT typarray AS "array", CASE typtype WHEN 'd' THEN typbasetype ELSE oid END AS element
  FROM pg_type WHERE typarray <> 0 AND typtype <> 'c' AND typdelim = ','`;

/**
 * Returns the parsers by type OID. Other types, including `numeric`, stay text. The parsers of `pg` are not used, because
 * they read dates in the local time zone and round arrays of decimals. `requested` decides whether timestamps are text.
 * The driver learns whether the times of `column` have digits below a millisecond.
 */
export function createParsers(
  arrayTypes: readonly ArrayType[],
  requested = UNKNOWN_TYPE,
  column?: string,
): ReadonlyMap<number, Parser> {
  const { builtins, getTypeParser } = loadPeer("pg").types;
  const {
    BOOL,
    BYTEA,
    INT2,
    INT4,
    INT8,
    OID,
    FLOAT4,
    FLOAT8,
    DATE,
    TIMESTAMP,
    TIMESTAMPTZ,
    JSON: JSON_TEXT,
    JSONB,
  } = builtins;
  const parsers = new Map<number, Parser>([
    [BOOL, (text) => text === "t"],
    [BYTEA, (text) => new Uint8Array(Buffer.from(text.slice("\\x".length), "hex"))],
    [INT8, BigInt],
  ]);
  for (const oid of [INT2, INT4, OID, FLOAT4, FLOAT8]) parsers.set(oid, Number);
  parsers.set(DATE, timeParser("date", requested));
  const timestamp = timeParser("timestamp_us", requested, column);
  for (const oid of [TIMESTAMP, TIMESTAMPTZ]) parsers.set(oid, timestamp);
  for (const oid of [JSON_TEXT, JSONB]) parsers.set(oid, parseJson);
  const splitArray = getTypeParser(TEXT_ARRAY_OID as never) as Parser;
  for (const { array, element } of arrayTypes) {
    const parseElement = parsers.get(element) ?? String;
    const parseItem = (item: unknown): unknown =>
      Array.isArray(item) ? item.map(parseItem) : item === null ? null : parseElement(item as string);
    parsers.set(array, (text) => parseItem(splitArray(text)));
  }
  return parsers;
}

/** The session's time zone is UTC. */
function timeParser(stored: "date" | "timestamp_us", requested: ValueType, column?: string): Parser {
  const tick = tickOf(stored);
  const read = timeReader(tick, requested, column);
  return (text) => {
    const [, year, month, day, hour = 0, minute = 0, second = 0, fraction = "", era] = TIMESTAMP.exec(text) ?? [];
    const date = new Date(0);
    date.setUTCFullYear(era === undefined ? Number(year) : 1 - Number(year), Number(month) - 1, Number(day));
    date.setUTCHours(Number(hour), Number(minute), Number(second), Number(fraction.slice(0, 3).padEnd(3, "0")));
    if (Number.isNaN(date.getTime()))
      throw new RangeError("a Date cannot represent it; cast the column to text in a query");
    if (fraction.length <= 3 && requested.kind !== "string") return date;
    return read((BigInt(date.getTime()) * 1_000_000n + BigInt(fraction.slice(3).padEnd(6, "0"))) / tick);
  };
}

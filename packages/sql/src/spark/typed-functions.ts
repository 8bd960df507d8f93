/** The functions whose SQL differs for nearly every type of their operands. */

import { VolleyError } from "volley";
import { IS_UTC, quoteName, quoteString } from "../base/sql-text.js";
import {
  decimalDigits,
  decimalOf,
  integerBits,
  isFloat,
  isInteger,
  isOneOf,
  type SqlType,
  scalarType,
} from "../types/sql-type.js";
import { asDouble, exact, isDecimal, isExact, isNumber, truncated, wrongType } from "./conversions.js";
import { hasTimeUnit } from "./intervals.js";
import {
  DOUBLE_DIGITS,
  decimalType,
  doubleAsDecimal,
  floatingText,
  MAX_DOUBLE_DIGITS,
  MAX_PRECISION,
  roundedDouble,
} from "./numbers.js";
import { constantText, Operand, UNKNOWN } from "./operand.js";
import { eachItem, failure, keptItems, once } from "./templates.js";
import { scalarText } from "./value-text.js";

const plainText = (sql: string) => `CAST(${sql} AS VARCHAR)`;

export function round(value: Operand, digits?: Operand): string {
  const { sql, type } = value;
  const isText = type.id === "VARCHAR";
  if (!isFloat(type) && !isDecimal(value) && !isText) return `round(${sql}, ${digits?.sql ?? 0})`;
  const places = placesOf("round", digits);
  if (type.id === "DOUBLE") return roundedDouble(sql, places);
  if (!isDecimal(value)) return `CAST(${roundedDouble(asDouble(value), places)} AS ${isText ? "DOUBLE" : "FLOAT"})`;
  const given = decimalDigits(type);
  const scale = Math.max(0, Math.min(given.scale, places));
  const precision = Math.min(MAX_PRECISION, Math.max(given.precision - given.scale + 1, 1 - places) + scale);
  const rounded = places < 0 ? `round(CAST(${sql} AS DECIMAL(${MAX_PRECISION},${given.scale})), ${places})` : sql;
  return `CAST(${rounded} AS ${decimalType({ precision, scale })})`;
}

export function hex({ sql, type }: Operand): string {
  if (type === UNKNOWN) return plainText(sql);
  if (isInteger(type)) return `hex(CAST(${sql} AS BIGINT))`;
  if (["VARCHAR", "BLOB", "SQLNULL"].includes(type.id)) return `hex(${sql})`;
  throw wrongType("hex", "an integer, a string or bytes", type);
}

/** Spark pads and overlays binary values byte by byte, which their text cannot do. */
export function textWithoutBytes({ sql, type }: Operand): string {
  if (type.id === "BLOB") throw wrongType("each of left, right, lpad, rpad and overlay", "text", type);
  return scalarText(sql, type);
}

export function sha2(value: Operand, { known: { integer: bits } }: Operand): string {
  if (bits !== 256n && bits !== 0n)
    throw new VolleyError("SQL_UNSUPPORTED", "sha2 supports only the constant 256 as length");
  return `sha256(${value.type.id === "BLOB" ? value.sql : scalarText(value.sql, value.type)})`;
}

function placesOf(name: string, digits: Operand | undefined): number {
  if (digits === undefined || digits.known.integer !== undefined) return Number(digits?.known.integer ?? 0);
  throw new VolleyError("SQL_UNSUPPORTED", `${name} takes an integer constant as the number of places`);
}

const isPending = ({ type }: Operand) => isOneOf(type, "UNKNOWN", "SQLNULL");

/** Returns the literal `digit * 10 ** exponent`. */
function scaled(digit: number, exponent: number): string {
  return exponent < 0 ? `.${String(digit).padStart(-exponent, "0")}` : `${digit}${"0".repeat(exponent)}`;
}

/** Rounds half to even. It truncates the halves that follow an even digit, and leaves all other values to `round`. */
export function bround(value: Operand, digits?: Operand): string {
  const { sql, type } = value;
  const places = placesOf("bround", digits);
  if (Math.abs(places) > MAX_DOUBLE_DIGITS)
    throw new VolleyError("SQL_UNSUPPORTED", `bround cannot round to ${places} places`);
  if (isPending(value) || (isExact(value) && exact(value).scale <= places)) return round(value, digits);
  const truncatedHalf = (x: string) =>
    `CASE WHEN abs(${x}) % ${scaled(2, -places)} = ${scaled(5, -places - 1)} THEN ${x} - ${x} % ${scaled(1, -places)} END`;
  if (isExact(value))
    return round(
      new Operand(
        once([sql], (x) => `coalesce(CAST(${truncatedHalf(x)} AS ${type.sql}), ${x})`),
        type,
      ),
      digits,
    );
  const adjusted = once([asDouble(value)], (x) => {
    const shortest = `CAST(CAST(${x} AS VARCHAR) AS DECIMAL(${MAX_PRECISION - 1},${places + MAX_DOUBLE_DIGITS + 1}))`;
    const truncated = `CAST(CAST(${once([shortest], truncatedHalf)} AS VARCHAR) AS DOUBLE)`;
    return `coalesce(CASE WHEN abs(${x}) < 1e${MAX_DOUBLE_DIGITS - places} THEN ${truncated} END, ${x})`;
  });
  return `CAST(${roundedDouble(adjusted, places)} AS ${type.id === "FLOAT" ? "FLOAT" : "DOUBLE"})`;
}

/** As in Java, only the lowest bits of the distance count, and the bits that leave the value are lost. */
export function shift(direction: "left" | "right") {
  return (value: Operand, distance: Operand): string => {
    if (!isInteger(value.type) && !isPending(value)) throw wrongType(`shift${direction}`, "an integer", value.type);
    const isLong = integerBits(value.type) > 32 || value.type.id === "UINTEGER";
    const [bits, type] = isLong ? [64n, "BIGINT"] : [32n, "INTEGER"];
    const by = `(CAST(${truncated(distance)} AS INTEGER) & ${bits - 1n})`;
    if (direction === "right") return `(CAST(${value.sql} AS ${type}) >> ${by})`;
    const half = 2n ** (bits - 1n);
    const product = `CAST(${value.sql} AS HUGEINT) * (CAST(1 AS HUGEINT) << ${by})`;
    return `CAST(((${product} + ${half}) & ${2n * half - 1n}) - ${half} AS ${type})`;
  };
}

/** Returns the digits of a number that is not negative, with commas between the thousands. */
function withCommas(text: string): string {
  return once([text], (digits) => {
    const grouped = String.raw`reverse(regexp_replace(reverse(split_part(${digits}, '.', 1)), '(\d{3})', '\1,', 'g'))`;
    return `ltrim(${grouped}, ',') || regexp_extract(${digits}, '[.].*')`;
  });
}

function decimalText(sql: string, scale: number): string {
  const type = decimalOf({ precision: MAX_PRECISION, scale });
  return scalarText(`CAST(${sql} AS ${type.sql})`, type);
}

/** Java rounds the exact value of a double half to even, but prints no more digits than its shortest text has. */
export function formatNumber(value: Operand, digits: Operand): string {
  const places = placesOf("format_number", digits);
  if (places < 0) return "CAST(NULL AS VARCHAR)";
  return once([isExact(value) ? value.sql : asDouble(value)], (x) => {
    const type = isExact(value) ? value.type : scalarType("DOUBLE");
    const rounded = bround(new Operand(`abs(${x})`, type), digits);
    if (isExact(value)) return `CASE WHEN ${x} < 0 THEN '-' ELSE '' END || ${withCommas(decimalText(rounded, places))}`;
    const text = `CASE WHEN abs(${x}) < 1e${DOUBLE_DIGITS - 1 - places} THEN printf('%.${places}f', abs(${x}))
      ELSE ${decimalText(`CAST(${rounded} AS VARCHAR)`, places)} END`;
    return `CASE WHEN isnan(${x}) THEN 'NaN' ELSE CASE WHEN signbit(${x}) THEN '-' ELSE '' END ||
      CASE WHEN isinf(${x}) THEN '∞' ELSE ${withCommas(text)} END END`;
  });
}

/** Returns the text of a value for one specifier of `format_string`. */
export function formatted(value: Operand, specifier: string): string {
  const [written, flags = "", width = "0", precision, conversion] =
    /^%([-0,]*)(\d+)?(?:\.(\d+))?(.)$/.exec(specifier) ?? [];
  const padded = (text: string, pad = " ", size = width) =>
    once(
      [text],
      (x) =>
        `${flags.includes("-") ? "rpad" : "lpad"}(${x}, CAST(greatest(length(${x}), ${size}) AS INTEGER), '${pad}')`,
    );
  const cut = (text: string) => (precision === undefined ? text : `left(${text}, ${precision})`);
  if (isPending(value)) return padded(cut(`coalesce(${plainText(value.sql)}, 'null')`));
  const fits = {
    s: isNumber(value) || isOneOf(value.type, "VARCHAR", "BOOLEAN"),
    d: isInteger(value.type),
    f: isNumber(value) && !isInteger(value.type),
  }[conversion as "s" | "d" | "f"];
  if (!fits) throw wrongType("format_string", `a value that fits ${written}`, value.type);
  if (conversion === "s") return padded(cut(`coalesce(${scalarText(value.sql, value.type)}, 'null')`));
  const scale = conversion === "d" ? 0 : Number(precision ?? 6);
  return once([isExact(value) ? value.sql : asDouble(value)], (x) => {
    const number = isExact(value)
      ? `abs(${x})`
      : doubleAsDecimal(`abs(${x})`, { precision: MAX_PRECISION, scale }, "CAST");
    const digits = flags.includes(",") ? withCommas(decimalText(number, scale)) : decimalText(number, scale);
    const isNegative = isExact(value) ? `${x} < 0` : `signbit(${x})`;
    const filled = flags.includes("0") ? padded(digits, "0", `${width} - CAST(${isNegative} AS INTEGER)`) : digits;
    const text = `CASE WHEN ${isNegative} THEN '-' ELSE '' END || ${filled}`;
    const finite = isExact(value) ? text : `CASE WHEN isfinite(${x}) THEN ${text} ELSE ${floatingText(x)} END`;
    return padded(`coalesce(${finite}, ${cut("'null'")})`);
  });
}

/** DuckDB would keep a letter and its accents together, whereas Spark reverses the code points. */
export function reversed({ sql, type }: Operand): string {
  if (type === UNKNOWN) return sql;
  if (isOneOf(type, "LIST", "ARRAY")) return `list_reverse(${sql})`;
  return `array_to_string(list_reverse(string_split(${scalarText(sql, type)}, '')), '')`;
}

/** Each element is computed from the start, so that the 31st of a month stays the 31st after February. */
export function sequence(start: Operand, stop: Operand, step?: Operand): string {
  const both = [start, stop];
  if (both.some(isPending)) return `[${start.sql}]`;
  const isTime = start.type.id === stop.type.id && isOneOf(start.type, "DATE", "TIMESTAMP", "TIMESTAMP_TZ");
  if (!isTime && !both.every(({ type }) => isInteger(type)))
    throw wrongType("sequence", "two integers, dates or timestamps of one type", start.type);
  if (start.type.id === "DATE" && step !== undefined && hasTimeUnit(step.sql))
    throw new VolleyError("SQL_UNSUPPORTED", "a sequence of dates takes a step in days, months or years");
  const { sql: type } = isTime || integerBits(start.type) >= integerBits(stop.type) ? start.type : stop.type;
  const unit = isTime ? "INTERVAL 1 DAY" : "1";
  return once([start.sql, stop.sql, step?.sql ?? unit], (first, last, given) => {
    const by = step === undefined ? `(${given} * CASE WHEN ${first} <= ${last} THEN 1 ELSE -1 END)` : given;
    const series = `generate_series(${first}, ${last}, ${by})`;
    if (!isTime) return `CAST(${series} AS ${type}[])`;
    const times = eachItem(`range(len(${series}) + 1)`, (index) => `CAST(${first} + ${by} * ${index} AS ${type})`);
    const list = keptItems(times, (time) => `${time} BETWEEN least(${first}, ${last}) AND greatest(${first}, ${last})`);
    const problem = "is a step of days for instants outside UTC. Cast them to date or timestamp_ntz";
    const isPlain = start.type.id === "TIMESTAMP_TZ" ? `${IS_UTC} OR abs(epoch(${by})) < 86400` : "TRUE";
    return `CASE WHEN ${isPlain} THEN ${list} ELSE ${failure(`CAST(${by} AS VARCHAR)`, problem, `${type}[]`)} END`;
  });
}

/** Replaces or appends the field at a path. A null struct stays null. */
function withField(value: string, [name = "", ...rest]: readonly string[], field: string): string {
  return once([value, field], (struct, added) => {
    const inner = rest.length === 0 ? added : withField(`struct_extract(${struct}, ${quoteString(name)})`, rest, added);
    return `CASE WHEN ${struct} IS NOT NULL THEN struct_update(${struct}, ${quoteName(name)} := ${inner}) END`;
  });
}

/** The path is a string constant. */
export function setField(struct: Operand, path: Operand, value: Operand): string {
  return withField(struct.sql, constantText(path).split("."), value.sql);
}

function withoutField(sql: string, type: SqlType, [name = "", ...rest]: readonly string[]): string {
  if (type.id !== "STRUCT") throw wrongType("dropFields", "a struct", type);
  return once([sql], (struct) => {
    const fields = type.children.flatMap((field) => {
      const value = `struct_extract(${struct}, ${quoteString(field.name)})`;
      if (field.name.toLowerCase() !== name.toLowerCase()) return [`${quoteName(field.name)} := ${value}`];
      return rest.length === 0 ? [] : [`${quoteName(field.name)} := ${withoutField(value, field.type, rest)}`];
    });
    if (fields.length === 0) throw new VolleyError("SQL_ANALYSIS", "dropFields cannot remove all fields of a struct");
    return `CASE WHEN ${struct} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
  });
}

/** The path is a string constant. */
export function dropField(struct: Operand, path: Operand): string {
  return withoutField(struct.sql, struct.type, constantText(path).split("."));
}

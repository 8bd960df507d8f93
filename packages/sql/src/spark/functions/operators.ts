/** The operators, and the conversions that Volley applies itself. Users cannot call these entries by name. */

import { VolleyError } from "volley";
import { IS_UTC, withoutQuotedText } from "../../base/sql-text.js";
import { anyScalar, isRoundedToFloat } from "../../types/changed-values.js";
import {
  childType,
  containsType,
  type Digits,
  decimalDigits,
  decimalOf,
  INSTANT,
  isFloat,
  isInteger,
  isNumeric,
  isOneOf,
  isZoned,
  listType,
  type SqlType,
  scalarType,
} from "../../types/sql-type.js";
import { asDate, sparkCast } from "../casts.js";
import {
  asDouble,
  BIGINT_DIGITS,
  exact,
  has,
  INTEGER_DIGITS,
  isDecimal,
  isExact,
  isNumber,
  wrongType,
} from "../conversions.js";
import { connect, unlessByZero } from "../division.js";
import { hasZone } from "../instants.js";
import { frameOffset, hasTimeUnit, movedDate, movedInstant } from "../intervals.js";
import {
  type ArithmeticOperator,
  decimalArithmetic,
  decimalType,
  doubleAsDecimal,
  integralQuotient,
  MAX_PRECISION,
  resultDigits,
} from "../numbers.js";
import { constantText, Operand, UNKNOWN } from "../operand.js";
import { extremeOf, isNested, nestedExtreme, sortKey, withSortedMaps } from "../ordering.js";
import { type OnError, TRY_CAST, textAsNumber } from "../parse-text.js";
import { firstInstant, mixesLocalTime, outsideRepeatedHour } from "../repeated-hour.js";
import { eachItem, failure, isName, once } from "../templates.js";
import { dropField, setField } from "../typed-functions.js";
import { itemTexts, scalarText } from "../value-text.js";
import { integer, type Operation, operation } from "./entry.js";
import { timeWindows } from "./time.js";

const DOUBLE = scalarType("DOUBLE");
/** A date plus whole days or months. It is a date in Spark, and a TIMESTAMP in DuckDB. */
const MOVED_DATE = scalarType("MOVED_DATE");
/** The digits that Spark adds to the precision of a sum, and to the precision and the scale of an average. */
const SUM_DIGITS = 10;
const AVERAGE_DIGITS = 4;

/** In Spark, a FLOAT and any other number have the common type DOUBLE. In DuckDB, it is FLOAT. */
function mixesFloat(operands: readonly Operand[]): boolean {
  return has(operands, "FLOAT") && operands.some(isExact);
}

function mixesText(one: SqlType, other: SqlType): boolean {
  const test = (_: string, first: SqlType, second: SqlType) =>
    isZoned(first) && second.id === "VARCHAR" ? "TRUE" : undefined;
  return anyScalar("", one, other, test) !== undefined;
}

/** Inside a nested value, DuckDB would compare the text of the instant. */
function textAmongInstants(): VolleyError {
  return new VolleyError(
    "SQL_UNSUPPORTED",
    "text cannot be matched with an instant inside a tuple, a struct or a list. Cast the text to timestamp",
  );
}

function refuseNestedMix(operands: readonly Operand[]): void {
  const types = operands.map(({ type }) => type).filter(({ children }) => children.length > 0);
  if (types.some((one) => types.some((other) => mixesText(one, other)))) throw textAmongInstants();
  for (const one of types.filter((type) => containsType(type, ({ id }) => id === "FLOAT"))) {
    const other = types.find((each) => isRoundedToFloat(one, each));
    if (other !== undefined)
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        `a ${one.sql} cannot be matched with a ${other.sql}. Cast both to double`,
      );
  }
}

/** A value that is compared with others, of which only the types are used. */
function searched(value: Operand, ...others: Operand[]): string {
  refuseNestedMix([value, ...others]);
  if (others.some(({ type }) => mixesText(value.type, type))) throw textAmongInstants();
  return mixesFloat([value, ...others]) ? asDouble(value) : withMatchingTimes(value, others, true);
}

/** Constant text with a time of day, which is compared with the column of a subquery. */
function searchedTime(text: Operand, column: Operand): string {
  return column.type.id === INSTANT.id ? amongInstants(text) : `cast_to_type(${text.sql}, ${column.sql})`;
}

/** The value of `array_contains`. Here Spark widens a FLOAT only next to a decimal. */
export function searchedItem(value: Operand, { sql, type }: Operand): string {
  const item = new Operand(sql, type.id === "LIST" ? childType(type) : UNKNOWN);
  if (value.type.id === INSTANT.id) return value.sql;
  return [value, item].some(isDecimal) ? searched(value, item) : withMatchingTimes(value, [item]);
}

/** The list of `array_contains`. */
export function searchedList({ sql, type }: Operand, value: Operand): string {
  const wanted = listType(value.type);
  if (value.type.id !== INSTANT.id || !mixesLocalTime(type, wanted)) return outsideRepeatedHour(sql, type, [wanted]);
  return eachItem(sql, (item) => firstInstant(item, childType(type)));
}

function percentileValue(value: Operand): string {
  if (value.type.children.length > 0) throw wrongType("percentile_approx", "a number or a time", value.type);
  return value.type.id === "VARCHAR" ? asDouble(value) : value.sql;
}

/** Converts a TIMESTAMP or text as Spark's cast does. The type of a Date is left to `instantParameters`. */
function amongInstants({ sql, type, known: { isParameter, hasFixedOffset } }: Operand): string {
  if (hasFixedOffset) return sql;
  return isParameter && (type.id === "TIMESTAMP" || type.id === "TIMESTAMP_NS") ? sql : firstInstant(sql, type);
}

/** Returns a value whose times match those of `others` as in Spark, or that fails. */
function withMatchingTimes(value: Operand, others: readonly Operand[], isOnlyCheck = false): string {
  if (value.type.id !== INSTANT.id && has(others, INSTANT.id)) return amongInstants(value);
  return outsideRepeatedHour(
    value.sql,
    value.type,
    others.map(({ type }) => type),
    isOnlyCheck,
  );
}

/** Returns the operands in a form for which DuckDB finds Spark's common type. */
function ofCommonType(operands: readonly Operand[]): string[] {
  refuseNestedMix(operands);
  if (has(operands, INSTANT.id)) return operands.map(amongInstants);
  if (operands.some(({ type }) => type.children.length > 0 && containsType(type, ({ id }) => id === INSTANT.id)))
    return operands.map((operand) => withMatchingTimes(operand, operands));
  const numbers = operands.filter(isNumber);
  const hasText = has(operands, "VARCHAR") && numbers.length > 0;
  if (hasText && numbers.every(({ type }) => isInteger(type)))
    return operands.map(({ sql, type }) => (type.id === "VARCHAR" ? textAsNumber(sql, "bigint") : sql));
  return hasText || mixesFloat(operands) ? operands.map(asDouble) : withFittingScale(operands);
}

/** If no decimal holds all digits of the decimals among the operands, Spark rounds their fractions. */
function withFittingScale(operands: readonly Operand[]): string[] {
  const digits = operands.filter(isDecimal).map(exact);
  const scale = MAX_PRECISION - Math.max(0, ...digits.map((each) => each.precision - each.scale));
  const type = decimalType({ precision: MAX_PRECISION, scale });
  return operands.map((operand) =>
    isDecimal(operand) && exact(operand).scale > scale ? `CAST(${operand.sql} AS ${type})` : operand.sql,
  );
}

/** Returns the operands of a sum or a difference with an interval, with the interval last. */
function movement(operator: ArithmeticOperator, left: Operand, right: Operand): [Operand, Operand] | undefined {
  if (operator !== "+" && operator !== "-") return undefined;
  if (right.type.id === "INTERVAL") return [left, right];
  return operator === "+" && left.type.id === "INTERVAL" ? [right, left] : undefined;
}

const isDate = ({ type }: Operand) => type.id === "DATE" || type === MOVED_DATE;

function movedType(time: Operand, interval: Operand): SqlType {
  if (!isDate(time)) return time.type;
  return hasTimeUnit(interval.sql) ? INSTANT : MOVED_DATE;
}

function arithmeticType(operator: ArithmeticOperator, left: Operand, right: Operand): SqlType {
  const both = [left, right];
  if (has(both, "UNKNOWN")) return UNKNOWN;
  const moved = movement(operator, left, right);
  if (moved !== undefined) return movedType(...moved);
  if (both.every((operand) => operand.type.id === INSTANT.id)) return scalarType("INTERVAL");
  if (!both.every(isNumber)) {
    const isDay = has(both, "DATE") && both.some(({ type }) => isInteger(type));
    const [other] = both.filter((operand) => !isNumber(operand));
    return isDay || both.some(isNumber) ? (other?.type ?? UNKNOWN) : scalarType("OTHER");
  }
  if (both.every(isExact) && both.some(isDecimal)) return decimalOf(resultDigits(operator, exact(left), exact(right)));
  if (operator === "/" || has(both, "DOUBLE") || mixesFloat(both)) return DOUBLE;
  const width = ({ type }: Operand) => INTEGER_DIGITS[type.id] ?? BIGINT_DIGITS;
  return width(left) >= width(right) ? left.type : right.type;
}

export function calculate(operator: ArithmeticOperator, left: Operand, right: Operand): string {
  const divides = (operator === "/" || operator === "%") && left.type.id !== "UNKNOWN" && isNumber(right);
  const write = (x: Operand, y: Operand) => calculateUnchecked(operator, x, y);
  return divides ? unlessByZero(left, right, write) : write(left, right);
}

/** Like `calculate`, for a divisor that is never 0. */
export function calculateUnchecked(operator: ArithmeticOperator, left: Operand, right: Operand): string {
  const both = [left, right];
  const type = arithmeticType(operator, left, right);
  if (operator === "-" && left.type.id === "DATE" && right.type.id === "DATE")
    throw new VolleyError("SQL_UNSUPPORTED", "a date minus a date is an interval in Spark. For the days, use datediff");
  if (operator === "-" && has(both, INSTANT.id) && has(both, "TIMESTAMP"))
    return `(${amongInstants(left)} - ${amongInstants(right)})`;
  const [time, interval] = movement(operator, left, right) ?? [];
  if (interval && time?.type.id === INSTANT.id) return movedInstant(time.sql, operator, interval.sql);
  if (interval && time && isDate(time)) return movedDate(time.sql, operator, interval.sql);
  if (type.id === "DECIMAL") return decimalArithmetic(operator, exact(left), exact(right), decimalDigits(type));
  const converts = type.id === "DOUBLE" && (mixesFloat(both) || both.some(isDecimal));
  if (converts) return `(${asDouble(left)} ${operator} ${asDouble(right)})`;
  if (operator === "/" && left.type.id !== "INTERVAL") return `(${asDouble(left)} / ${right.sql})`;
  // DuckDB would give an integer constant the narrower type of the other operand.
  const isWidened = isInteger(type) && both.some((operand) => isOneOf(operand.type, "TINYINT", "SMALLINT"));
  const [first, second] = both.map(({ sql }) => (isWidened ? `CAST(${sql} AS ${type.sql})` : sql));
  return `(${first} ${operator} ${second})`;
}

function arithmetic(operator: ArithmeticOperator): Operation {
  return operation((left, right) => calculate(operator, left, right), {
    resultType: (left, right) => arithmeticType(operator, left, right),
  });
}

/** Constant text needs no conversion, because DuckDB gives it the type of the other operands. */
const isComputedText = ({ type, known }: Operand) => type.id === "VARCHAR" && known.hasFixedOffset === undefined;

/** Spark drops the offset of text next to a `timestamp_ntz`, and applies it next to an inferred column. Both are a TIMESTAMP here. */
function withoutOffset(operand: Operand): Operand {
  if (!isComputedText(operand)) return operand;
  const problem = "has a zone, and is compared with a time that has none. Cast both sides to timestamp";
  const checked = (text: string) => `CASE WHEN ${hasZone(text)} AND NOT (${IS_UTC} AND ends_with(${text}, 'Z'))
    THEN ${failure(text, problem, "VARCHAR")} ELSE ${text} END`;
  return operand.with(once([operand.sql], checked));
}

/** Converts text that is compared with a date or a time. With `isOrdered`, DuckDB would refuse to compare them. */
function comparable(operands: readonly Operand[], isOrdered: boolean): string[] {
  if (!operands.some(isComputedText) || has(operands, INSTANT.id)) return ofCommonType(operands);
  const times = operands.filter(({ type }) => type.id === "TIMESTAMP");
  // A parameter is a Date, which is an instant.
  if (times.some(({ known }) => known.isParameter)) return operands.map(amongInstants);
  if (times.length > 0 && isOrdered) return operands.map(withoutOffset).map(amongInstants);
  if (!has(operands, "DATE") || !isOrdered) return ofCommonType(operands);
  return operands.map((operand) => (isComputedText(operand) ? asDate(operand) : operand.sql));
}

/** `isOrdered` is whether the result depends on the order of the values. */
function compare(operands: readonly Operand[], isOrdered: boolean, write: (...sql: string[]) => string): string {
  const asKey = (operand: Operand) => {
    if (!isOrdered || !isNested(operand.type)) return operand;
    refuseNestedMix(operands);
    return new Operand(sortKey(withMatchingTimes(operand, operands), operand.type), scalarType("OTHER"));
  };
  return `(${write(...comparable(operands.map(asKey), isOrdered))})`;
}

function comparison(write: (...sql: string[]) => string, isOrdered = false): Operation {
  return operation((...operands) => compare(operands, isOrdered, write), { isComparison: true });
}

/** DuckDB may not accept the operands as they are, so this is only a boolean until their types are known. */
export function equals(...operands: [Operand, Operand]): string {
  if (has(operands, "UNKNOWN")) return `(${operands.map((x) => `${x} IS NULL`).join(" OR ")})`;
  return compare(operands, false, (left, right) => `${left} = ${right}`);
}

/** DuckDB would take any number but 0 for true, so that `id = 7 OR 8` selected every row. */
function condition({ sql, type }: Operand): string {
  if (!isNumeric(type)) return sql;
  throw new VolleyError("SQL_ANALYSIS", `a condition must be true or false, but it has the type ${type.sql}`);
}

const infix = (operator: string) =>
  comparison((left, right) => `${left} ${operator} ${right}`, /^[<>]=?$/.test(operator));

export function listOf(...operands: Operand[]): string {
  return `list_value(${ofCommonType(operands).join(", ")})`;
}

/**
 * If an expression occurs twice in a SELECT, DuckDB computes it for all rows, unless it is inside a CASE or a lambda. A
 * later operand could then fail for a row that does not need it.
 */
export function coalesce(...operands: Operand[]): string {
  if (operands.length > 1 && operands[0]?.known.isConstant && operands[0].type.id === "SQLNULL")
    return coalesce(...operands.slice(1));
  const [first = "", ...others] = ofCommonType(operands);
  const plain = `coalesce(${[first, ...others].join(", ")})`;
  if (
    others.every(
      (sql, index) => isName(sql) || (sql === operands[index + 1]?.sql && operands[index + 1]?.known.isConstant),
    )
  )
    return plain;
  if (operands[0]?.known.name !== undefined && isName(first))
    return `(CASE WHEN ${first} IS NULL THEN ${plain} ELSE ${first} END)`;
  // A lambda cannot have a subquery, and a constant in one would lose its freedom to take another type.
  if (operands.some(({ known }, index) => (index === 0 ? known.isConstant : known.hasSubquery))) return plain;
  return `${eachItem(`[${first}]`, (value) => `coalesce(${[value, ...others].join(", ")})`)}[1]`;
}

export function extreme(name: "greatest" | "least") {
  return (...operands: Operand[]): string => {
    const hasKeys = operands.some(({ type }) => isNested(type)) && !has(operands, "UNKNOWN");
    return hasKeys ? nestedExtreme(name, operands) : `${name}(${ofCommonType(operands).join(", ")})`;
  };
}

/** The operands are conditions and values in turn, and then the value for all other rows. */
export function caseOf(...operands: Operand[]): string {
  const isCondition = (index: number) => index % 2 === 0 && index < operands.length - 1;
  const values = ofCommonType(operands.filter((_, index) => !isCondition(index)));
  const branches = values.slice(0, -1).map((value, index) => `WHEN ${operands[2 * index]?.sql} THEN ${value}`);
  return `(CASE ${branches.join(" ")} ELSE ${values.at(-1)} END)`;
}

function withMoreDigits({ precision, scale }: Digits, morePrecision: number, moreScale = 0): Digits {
  return {
    precision: Math.min(MAX_PRECISION, precision + morePrecision),
    scale: Math.min(MAX_PRECISION, scale + moreScale),
  };
}

/** `type` is that of the summed values. */
export function sumOf(call: string, type: SqlType): string {
  if (type.id !== "DECIMAL") return call;
  return `CAST(${call} AS ${decimalType(withMoreDigits(type, SUM_DIGITS))})`;
}

/** `call` writes an aggregate of the values, which have `type`. */
export function averageOf(call: (name: string) => string, type: SqlType): string {
  if (type.id !== "DECIMAL") return call("avg");
  const sum = { sql: call("sum"), ...withMoreDigits(type, SUM_DIGITS) };
  const count = { sql: call("count"), precision: BIGINT_DIGITS, scale: 0 };
  return decimalArithmetic("/", sum, count, withMoreDigits(type, AVERAGE_DIGITS, AVERAGE_DIGITS));
}

/** In SQL text, the operand is a whole call with its FILTER and OVER. Its maximum has the type of the aggregated values. */
const renamed = (call: string, name: string) => call.replace(/^\w+/, name);
const OF_CALL = { typedBy: (call: string) => renamed(call, "max") };

/** Rewrites such a call of `min` or `max`. */
function extremeOfCall({ sql, type }: Operand): string {
  if (!isNested(type)) return sql;
  const start = sql.indexOf("(") + 1;
  const end = closingBracket(sql);
  const value = sql.slice(start, end).replace(/^\s*DISTINCT\b/i, "");
  return extremeOf((key) => sql.slice(0, start) + key + sql.slice(end), new Operand(value.trim(), type));
}

/** Returns the position of the bracket that closes the first one. */
function closingBracket(sql: string): number {
  let depth = 0;
  for (const { 0: bracket, index } of withoutQuotedText(sql).matchAll(/[()]/g)) {
    depth += bracket === "(" ? 1 : -1;
    if (depth === 0) return index;
  }
  return sql.length;
}

export function integralDivision(...operands: Operand[]): string {
  const [left, right] = operands as [Operand, Operand];
  const other = operands.find((operand) => !isExact(operand) && !isOneOf(operand.type, "UNKNOWN", "SQLNULL"));
  if (other !== undefined) throw wrongType("div", "integers and decimals", other.type);
  const write = (x: Operand, y: Operand) =>
    operands.some(isDecimal) ? integralQuotient(exact(x), exact(y)) : `CAST(CAST(${x} AS BIGINT) // ${y} AS BIGINT)`;
  return has(operands, "UNKNOWN") ? write(left, right) : unlessByZero(left, right, write);
}

export function concatenation(...operands: Operand[]): string {
  if (has(operands, "LIST")) return `(${ofCommonType(operands).join(" || ")})`;
  const isNative = has(operands, "UNKNOWN") || operands.every(({ type }) => type.id === "BLOB");
  const convert = ({ sql, type }: Operand) => (isNative || type.id === "VARCHAR" ? sql : scalarText(sql, type));
  return `(${operands.map(convert).join(" || ")})`;
}

/** Spark casts the default of `lag` and `lead` to the type of the values, and so truncates where DuckDB rounds. */
function fallback(value: Operand, { type }: Operand): string {
  if (type.id === INSTANT.id) return amongInstants(value);
  if (isInteger(type) && isNumber(value) && !isInteger(value.type)) return `trunc(${value.sql})`;
  return type.id === "DECIMAL" && isFloat(value.type)
    ? doubleAsDecimal(asDouble(value), decimalDigits(type), "CAST")
    : value.sql;
}

/** An element of a list, a field of a struct, or the value of a key in a map. */
export function element({ sql, type }: Operand, key: Operand): string {
  if (type.id !== "MAP") return `(${sql})[${key.sql}]`;
  return `(${sql})[${withMatchingTimes(key, [new Operand(sql, childType(type))], true)}]`;
}

/** The name is a string constant. In a list of structs, the result is the list of their fields. */
function field({ sql, type }: Operand, name: Operand): string {
  const extract = (struct: string) => `struct_extract(${struct}, ${name.sql})`;
  if (type.id === "SQLNULL") return "NULL";
  if (type.id === "MAP") return element(new Operand(sql, type), name);
  return type.id === "LIST" && childType(type).id === "STRUCT" ? eachItem(sql, extract) : extract(sql);
}

/** `value[key]` for a number: the element of a list, counted from 0, or the value of a map. */
function item({ sql, type }: Operand, key: Operand): string {
  return isOneOf(type, "LIST", "ARRAY") ? `(${sql})[CASE WHEN ${key} >= 0 THEN ${key} + 1 END]` : `(${sql})[${key}]`;
}

/** The second operand is the name of the type, as a string constant. */
const cast = (onError: OnError) => operation((value, type) => sparkCast(value, constantText(type), onError));

export const OPERATORS = {
  "+": arithmetic("+"),
  "-": arithmetic("-"),
  "*": arithmetic("*"),
  "/": arithmetic("/"),
  "%": arithmetic("%"),
  "//": operation(integralDivision),
  "||": operation(concatenation),
  "=": infix("="),
  "<>": infix("<>"),
  "<": infix("<"),
  "<=": infix("<="),
  ">": infix(">"),
  ">=": infix(">="),
  "IS DISTINCT FROM": infix("IS DISTINCT FROM"),
  "IS NOT DISTINCT FROM": infix("IS NOT DISTINCT FROM"),
  IN: comparison((value, ...list) => `${value} IN (${list.join(", ")})`),
  BETWEEN: comparison((value, low, high) => `${value} BETWEEN ${low} AND ${high}`, true),
  CASE: operation(caseOf),

  cast: cast({ instead: "try_cast" }),
  try_cast: cast("null"),
  /** Its error names the method of a column. */
  column_cast: cast(TRY_CAST),
  field: operation(field, { needsType: true }),
  item: operation(item),
  element: operation(element),
  set_field: operation(setField),
  drop_field: operation(dropField),
  time_window: operation(timeWindows, { traits: ["generator"] }),

  as_double: operation(asDouble),
  as_instant: operation(amongInstants),
  as_integer: operation(integer),
  as_strings: operation(itemTexts),
  condition: operation(condition),
  distinct_key: operation(({ sql, type }) => withSortedMaps(sql, type)),
  fallback: operation(fallback),
  percentile_value: operation(percentileValue),
  /** The list of `posexplode`, where it is evaluated a second time. See `checkRepeatedList`. */
  repeated_list: operation(String),
  sort_key: operation(({ sql, type }) => sortKey(sql, type)),

  // Only SQL text needs these.
  AND: operation((left, right) => connect("AND", left.sql, right.sql), { isComparison: true }),
  OR: operation((left, right) => connect("OR", left.sql, right.sql), { isComparison: true }),
  frame_offset: operation(({ sql, type }) => (type.id === "INTERVAL" ? frameOffset(sql) : sql)),
  searched: operation(searched),
  searched_time: operation(searchedTime, { typedBy: String }),
  sum_call: operation(({ sql, type }) => sumOf(sql, type), OF_CALL),
  avg_call: operation(({ sql, type }) => averageOf((name) => renamed(sql, name), type), OF_CALL),
  extreme_call: operation(extremeOfCall, { typedBy: String }),
} satisfies Record<string, Operation>;

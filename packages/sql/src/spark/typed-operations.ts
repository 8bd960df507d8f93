/**
 * The operations whose SQL depends on the types of their operands. Until a type is known, an operation must write SQL that
 * binds, and preferably the SQL for the most common types, which spares `specialize` a round.
 */

import { VolleyError } from "volley";
import { IS_UTC } from "../base/sql-text.js";
import { anyScalar, isRoundedToFloat } from "../types/changed-values.js";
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
} from "../types/sql-type.js";
import { asDate, hasZone, textAsNumber } from "./casts.js";
import { FUNCTION_OPERATIONS } from "./function-operations.js";
import { frameOffset, hasTimeUnit, movedDate, movedInstant } from "./intervals.js";
import {
  type ArithmeticOperator,
  decimalArithmetic,
  decimalType,
  doubleAsDecimal,
  integralQuotient,
  MAX_PRECISION,
  resultDigits,
} from "./numbers.js";
import {
  asDouble,
  BIGINT_DIGITS,
  exact,
  has,
  INTEGER_DIGITS,
  isDecimal,
  isExact,
  isNumber,
  type Operand,
  type TypedOperation,
  UNKNOWN,
  wrongType,
} from "./operands.js";
import { extremeAggregate, isNested, nestedExtreme, sortedList, sortKey, withSortedMaps } from "./ordering.js";
import { firstInstant, mixesLocalTime, outsideRepeatedHour } from "./repeated-hour.js";
import { eachItem, failure, once } from "./templates.js";
import { scalarText } from "./value-text.js";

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
function searchedItem(value: Operand, { sql, type }: Operand): string {
  const item = { sql, type: type.id === "LIST" ? childType(type) : UNKNOWN };
  if (value.type.id === INSTANT.id) return value.sql;
  return [value, item].some(isDecimal) ? searched(value, item) : withMatchingTimes(value, [item]);
}

/** The list of `array_contains`. */
function searchedList({ sql, type }: Operand, value: Operand): string {
  const wanted = listType(value.type);
  if (value.type.id !== INSTANT.id || !mixesLocalTime(type, wanted)) return outsideRepeatedHour(sql, type, [wanted]);
  return eachItem(sql, (item) => firstInstant(item, childType(type)));
}

function percentileValue(value: Operand): string {
  if (value.type.children.length > 0) throw wrongType("percentile_approx", "a number or a time", value.type);
  return value.type.id === "VARCHAR" ? asDouble(value) : value.sql;
}

/** Converts a TIMESTAMP or text as Spark's cast does. The type of a Date is left to `instantParameters`. */
function amongInstants({ sql, type, isParameter, hasFixedOffset }: Operand): string {
  if (hasFixedOffset) return sql;
  return isParameter && type.id === "TIMESTAMP" ? sql : firstInstant(sql, type);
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

function arithmetic(operator: ArithmeticOperator): TypedOperation {
  const write = (left: Operand, right: Operand) => {
    const both = [left, right];
    const type = arithmeticType(operator, left, right);
    if (operator === "-" && left.type.id === "DATE" && right.type.id === "DATE")
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        "a date minus a date is an interval in Spark. For the days, use datediff",
      );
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
  };
  return { write, resultType: (left, right) => arithmeticType(operator, left, right) };
}

/** Constant text needs no conversion, because DuckDB gives it the type of the other operands. */
const isComputedText = ({ type, hasFixedOffset }: Operand) => type.id === "VARCHAR" && hasFixedOffset === undefined;

/** Spark drops the offset of text next to a `timestamp_ntz`, and applies it next to an inferred column. Both are a TIMESTAMP here. */
function withoutOffset(operand: Operand): Operand {
  if (!isComputedText(operand)) return operand;
  const problem = "has a zone, and is compared with a time that has none. Cast both sides to timestamp";
  const checked = (text: string) => `CASE WHEN ${hasZone(text)} AND NOT (${IS_UTC} AND ends_with(${text}, 'Z'))
    THEN ${failure(text, problem, "VARCHAR")} ELSE ${text} END`;
  return { ...operand, sql: once([operand.sql], checked) };
}

/** Converts text that is compared with a date or a time. With `isOrdered`, DuckDB would refuse to compare them. */
function comparable(operands: readonly Operand[], isOrdered: boolean): string[] {
  if (!operands.some(isComputedText) || has(operands, INSTANT.id)) return ofCommonType(operands);
  const times = operands.filter(({ type }) => type.id === "TIMESTAMP");
  // A parameter is a Date, which is an instant.
  if (times.some(({ isParameter }) => isParameter)) return operands.map(amongInstants);
  if (times.length > 0 && isOrdered) return operands.map(withoutOffset).map(amongInstants);
  if (!has(operands, "DATE") || !isOrdered) return ofCommonType(operands);
  return operands.map((operand) => (isComputedText(operand) ? asDate(operand.sql) : operand.sql));
}

function comparison(write: (...sql: string[]) => string, isOrdered = false): TypedOperation {
  return { write: (...operands) => `(${write(...comparable(operands, isOrdered))})`, isComparison: true };
}

/** DuckDB would take any number but 0 for true, so that `id = 7 OR 8` selected every row. */
function condition({ sql, type }: Operand): string {
  if (!isNumeric(type)) return sql;
  throw new VolleyError("SQL_ANALYSIS", `a condition must be true or false, but it has the type ${type.sql}`);
}

const infix = (operator: string) =>
  comparison((left, right) => `${left} ${operator} ${right}`, /^[<>]=?$/.test(operator));

function choice(name: string): TypedOperation {
  return { write: (...operands) => `${name}(${ofCommonType(operands).join(", ")})` };
}

/** A comparison that depends on the order of the values. */
function ordered({ write }: TypedOperation): TypedOperation {
  const asKey = (operand: Operand, _: number, all: readonly Operand[]): Operand => {
    if (!isNested(operand.type)) return operand;
    refuseNestedMix(all);
    return { sql: sortKey(withMatchingTimes(operand, all), operand.type), type: scalarType("OTHER") };
  };
  return { write: (...operands) => write(...operands.map(asKey)), isComparison: true };
}

function extreme(name: string): TypedOperation {
  const write = (...operands: Operand[]) => {
    const hasKeys = operands.some(({ type }) => isNested(type)) && !has(operands, "UNKNOWN");
    return hasKeys ? nestedExtreme(name, operands) : choice(name).write(...operands);
  };
  return { write };
}

/** The operands are conditions and values in turn, and then the value for all other rows. */
function caseOf(...operands: Operand[]): string {
  const isCondition = (index: number) => index % 2 === 0 && index < operands.length - 1;
  const values = ofCommonType(operands.filter((_, index) => !isCondition(index)));
  const branches = values.slice(0, -1).map((value, index) => `WHEN ${operands[2 * index]?.sql} THEN ${value}`);
  return `(CASE ${branches.join(" ")} ELSE ${values.at(-1)} END)`;
}

/** The operand is the whole call, with its FILTER and OVER. The maximum has the type of the aggregated values. */
function aggregate(write: (call: (name: string) => string, digits: Digits) => string): TypedOperation {
  const renamed = (sql: string, name: string) => sql.replace(/^\w+/, name);
  return {
    write: ({ sql, type }) => (type.id === "DECIMAL" ? write((name) => renamed(sql, name), decimalDigits(type)) : sql),
    typedBy: (sql) => renamed(sql, "max"),
  };
}

function withMoreDigits({ precision, scale }: Digits, morePrecision: number, moreScale = 0): Digits {
  return {
    precision: Math.min(MAX_PRECISION, precision + morePrecision),
    scale: Math.min(MAX_PRECISION, scale + moreScale),
  };
}

function average(call: (name: string) => string, digits: Digits): string {
  const sum = { sql: call("sum"), ...withMoreDigits(digits, SUM_DIGITS) };
  const count = { sql: call("count"), precision: BIGINT_DIGITS, scale: 0 };
  return decimalArithmetic("/", sum, count, withMoreDigits(digits, AVERAGE_DIGITS, AVERAGE_DIGITS));
}

function toDecimal(cast: string): TypedOperation {
  const write = (value: Operand, precision: Operand, scale: Operand) => {
    const digits = { precision: Number(precision.integer), scale: Number(scale.integer) };
    if (!isFloat(value.type)) return `${cast}(${value.sql} AS ${decimalType(digits)})`;
    return doubleAsDecimal(value.type.id === "FLOAT" ? asDouble(value) : value.sql, digits, cast);
  };
  return { write };
}

/** Spark's `ceil` and `floor` give a decimal for a decimal, and otherwise a BIGINT. */
function whole(name: string): TypedOperation {
  const write = (value: Operand) => {
    if (isInteger(value.type)) return `CAST(${value.sql} AS BIGINT)`;
    if (!isDecimal(value)) return `CAST(${name}(${value.sql}) AS BIGINT)`;
    const { precision, scale } = exact(value);
    return `CAST(${name}(${value.sql}) AS DECIMAL(${scale === 0 ? precision : precision - scale + 1},0))`;
  };
  return { write };
}

function integralDivision(...operands: Operand[]): string {
  const [left, right] = operands as [Operand, Operand];
  const other = operands.find((operand) => !isExact(operand) && !isOneOf(operand.type, "UNKNOWN", "SQLNULL"));
  if (other !== undefined) throw wrongType("div", "integers and decimals", other.type);
  if (operands.some(isDecimal)) return integralQuotient(exact(left), exact(right));
  return `CAST(CAST(${left.sql} AS BIGINT) // ${right.sql} AS BIGINT)`;
}

function concatenation(...operands: Operand[]): string {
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
function element({ sql, type }: Operand, key: Operand): string {
  if (type.id !== "MAP") return `(${sql})[${key.sql}]`;
  return `(${sql})[${withMatchingTimes(key, [{ sql, type: childType(type) }], true)}]`;
}

/** The name is a string constant. In a list of structs, the result is the list of their fields. */
function field({ sql, type }: Operand, name: Operand): string {
  const extract = (struct: string) => `struct_extract(${struct}, ${name.sql})`;
  if (type.id === "SQLNULL") return "NULL";
  if (type.id === "MAP") return element({ sql, type }, name);
  return type.id === "LIST" && childType(type).id === "STRUCT" ? eachItem(sql, extract) : extract(sql);
}

export const TYPED_OPERATIONS = {
  "+": arithmetic("+"),
  "-": arithmetic("-"),
  "*": arithmetic("*"),
  "/": arithmetic("/"),
  "%": arithmetic("%"),
  "//": { write: integralDivision },
  "||": { write: concatenation },
  try_divide: {
    write: (left, right) => arithmetic("/").write(left, { ...right, sql: `nullif(${right.sql}, 0)` }),
  },

  searched: { write: searched },
  searched_time: { write: searchedTime, typedBy: (sql) => sql },
  searched_list: { write: searchedList },
  searched_item: { write: searchedItem },
  "=": infix("="),
  "<>": infix("<>"),
  "<": ordered(infix("<")),
  "<=": ordered(infix("<=")),
  ">": ordered(infix(">")),
  ">=": ordered(infix(">=")),
  "IS DISTINCT FROM": infix("IS DISTINCT FROM"),
  "IS NOT DISTINCT FROM": infix("IS NOT DISTINCT FROM"),
  IN: comparison((value, ...list) => `${value} IN (${list.join(", ")})`),
  BETWEEN: ordered(comparison((value, low, high) => `${value} BETWEEN ${low} AND ${high}`, true)),
  CASE: { write: caseOf },
  condition: { write: condition },
  array: choice("list_value"),
  coalesce: choice("coalesce"),
  greatest: extreme("greatest"),
  least: extreme("least"),
  min_or_max: { write: ({ sql, type }) => extremeAggregate(sql, type), typedBy: (sql) => sql },
  sort_key: { write: ({ sql, type }) => sortKey(sql, type) },
  distinct_key: { write: ({ sql, type }) => withSortedMaps(sql, type) },
  percentile_value: { write: percentileValue },
  sort_ascending: { write: ({ sql, type }) => sortedList(sql, type, "'ASC', 'NULLS FIRST'") },
  sort_nulls_last: { write: ({ sql, type }) => sortedList(sql, type, "'ASC', 'NULLS LAST'") },
  sort_descending: { write: ({ sql, type }) => sortedList(sql, type, "'DESC', 'NULLS LAST'") },

  sum: aggregate((call, digits) => `CAST(${call("sum")} AS ${decimalType(withMoreDigits(digits, SUM_DIGITS))})`),
  avg: aggregate(average),
  ceil: whole("ceil"),
  floor: whole("floor"),
  to_decimal: toDecimal("CAST"),
  try_to_decimal: toDecimal("TRY_CAST"),
  decimal_to_double: { write: (value) => (isDecimal(value) ? asDouble(value) : value.sql) },
  instant: { write: amongInstants },
  fallback: { write: fallback },
  frame_offset: { write: ({ sql, type }) => (type.id === "INTERVAL" ? frameOffset(sql) : sql) },

  ...FUNCTION_OPERATIONS,
  element: { write: element },
  field: { write: field, needsType: "after a failure" },
} satisfies Record<string, TypedOperation>;

export type OperationName = keyof typeof TYPED_OPERATIONS;

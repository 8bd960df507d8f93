/**
 * `from_json` and `get_json_object`. Operands and results are SQL text. DuckDB's time to plan an expression doubles with each
 * lambda around it, so each step of `from_json` is the operand of the next. Measure changes with a deeply nested schema.
 */

import { VolleyError } from "volley";
import type { TableField, TableType } from "volley/formats";
import { GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import { tableSqlType } from "../types/delta-types.js";
import { scalarType } from "../types/sql-type.js";
import { asDate, asInstant } from "./casts.js";
import { floatingText } from "./numbers.js";
import { Operand, type Sql } from "./operand.js";
import { choose, eachItem, failure, once, sortedMap } from "./templates.js";
import { parseSchemaType } from "./text/parse-columns.js";

type JsonMode = "FAILFAST" | "PERMISSIVE";
/** With "WHOLE", a struct is null unless all of its fields fit. That finds the rows for `_corrupt_record`. */
type Mode = JsonMode | "WHOLE";

const ADVICE = `To get nulls instead, pass { mode: "PERMISSIVE" }, or map('mode', 'PERMISSIVE') in SQL`;
const CORRUPT_RECORD = "_corrupt_record";
const STRING = String.raw`"(?:[^"\\]|\\.)*"`;
/** DuckDB accepts a trailing comma, `nan` and `inf`, and Spark does not. */
const NOT_IN_SPARK = quoteString(String.raw`^(?:[^"]|${STRING})*(?:,\s*[]}]|nan|inf)`);
const TOKEN = quoteString(String.raw`(?s)${STRING}|'(?:[^'\\]|\\.)*'|[^][{}"']+|.`);
/** A number that a double may not hold. */
const LONG_NUMBER = "-?[0-9][0-9.]{15,}(?:[eE][-+]?[0-9]+)?";
const NUMBER_MARK = `${GENERATED_PREFIX}number:`;

/** As in Spark, the case of the mode does not matter. Throws INVALID_ARGUMENT. */
export function jsonMode(written: unknown = "FAILFAST"): JsonMode {
  const mode = String(written).toUpperCase();
  if (mode === "FAILFAST" || mode === "PERMISSIVE") return mode;
  throw new VolleyError("INVALID_ARGUMENT", `from_json takes the mode PERMISSIVE or FAILFAST, not ${String(written)}`);
}

/** @throws INVALID_ARGUMENT */
export function checkedSchema(schema: string): string[] {
  fromJson("NULL", schema, "FAILFAST");
  return [schema];
}

export function fromJson(value: string, schema: string, mode: JsonMode): string {
  const type = parseSchemaType(schema, "from_json", ["struct <", "array <", "map <"]);
  const parsed = (text: string) =>
    once([text], (given) => {
      const json = `CAST(${given} AS VARCHAR)`;
      const problem = `is not valid JSON, which from_json needs. ${ADVICE}`;
      const otherwise = mode === "FAILFAST" ? failure(json, problem, "VARCHAR") : once([repaired(json)], ifValid);
      const valid = once([`coalesce(${ifValid(json)}, ${otherwise}, '0')`], wrapLongNumbers);
      // Only blank text gives a null struct. Other text that is not JSON is read like a value that does not fit.
      return String.raw`CASE WHEN regexp_matches(${given}, '\S') THEN ${valid} END`;
    });
  if (type.kind === "array" && type.element.kind === "struct") {
    const asList = (json: string) => `CASE WHEN ${isObject(json)} THEN '[' || ${json} || ']' ELSE ${json} END`;
    return read(once([parsed(value)], asList), type, mode);
  }
  if (type.kind !== "struct" || mode === "FAILFAST") return read(parsed(value), type, mode);
  const record = (text: string) => readStruct(parsed(text), type.fields, mode, () => "'{}'");
  if (!type.fields.some(({ name }) => name === CORRUPT_RECORD)) return record(value);
  return once([value], (text) => {
    const corrupt = `CASE WHEN ${read(parsed(text), type, "WHOLE")} IS NULL THEN ${text} END`;
    return once(
      [record(text), corrupt],
      (row, kept) => `CASE WHEN ${row} IS NOT NULL THEN struct_update(${row}, ${CORRUPT_RECORD} := ${kept}) END`,
    );
  });
}

function ifValid(text: string): string {
  return `CASE WHEN json_valid(${text}) AND NOT regexp_matches(${text}, ${NOT_IN_SPARK}) THEN ${text} END`;
}

/** DuckDB rounds numbers to doubles whenever it splits JSON, so long ones become strings that begin with NUMBER_MARK. */
function wrapLongNumbers(json: string): string {
  // A replacement has no conditions, so each string gets an empty mark after it, which is then removed.
  const marked = String.raw`regexp_replace(${json}, '(${STRING})|(${LONG_NUMBER})', '\1"${NUMBER_MARK}\2"', 'g')`;
  return `CASE WHEN regexp_matches(${json}, '[0-9.]{16}')
    THEN replace(${marked}, '""${NUMBER_MARK}"', '"') ELSE ${json} END`;
}

function unwrapLongNumbers(json: string): string {
  return choose(`CAST(${json} AS VARCHAR)`, (text) => {
    const inParts = String.raw`regexp_replace(${text}, '"${NUMBER_MARK}(${LONG_NUMBER})"', '\1', 'g')`;
    return `CASE WHEN NOT contains(${text}, '"${NUMBER_MARK}') THEN ${text}
      WHEN regexp_full_match(${text}, '"${NUMBER_MARK}${LONG_NUMBER}"') THEN ${text}[${NUMBER_MARK.length + 2}:-2] ELSE ${inParts} END`;
  });
}

/** Spark accepts strings in single quotes, and ignores what follows the first object or array. */
function repaired(text: string): string {
  const requoted = (token: string) => {
    const inner = String.raw`replace(regexp_replace(${token}[2:-2], '\\(["''])|(\\.)', '\1\2', 'g'), '"', '\"')`;
    return `CASE WHEN regexp_matches(${token}, '^["''].') THEN '"' || ${inner} || '"' ELSE ${token} END`;
  };
  return once([String.raw`regexp_extract_all(regexp_replace(${text}, '^\s+', ''), ${TOKEN})`], (tokens) => {
    const steps = eachItem(
      tokens,
      (token) => `CASE WHEN ${token} IN ('{', '[') THEN 1 WHEN ${token} IN ('}', ']') THEN -1 ELSE 0 END`,
    );
    // The state is the depth, until that reaches 0. Then it is the negated position.
    const end = `-list_reduce(CAST(${steps} AS BIGINT[]), lambda __depth, __step, __index:
      CASE WHEN __depth <= 0 THEN __depth WHEN __depth + __step = 0 THEN -__index ELSE __depth + __step END)`;
    return `array_to_string(${eachItem(`${tokens}[:greatest(${end}, 0)]`, requoted)}, '')`;
  });
}

function isObject(json: string): string {
  return String.raw`regexp_matches(${json}, '^\s*[{]')`;
}

/** Converts the JSON text of one value, in which JSON's null is NULL. What does not fit the type is null, or fails. */
function read(json: string, type: TableType, mode: Mode): string {
  const name = type.kind === "primitive" ? type.name : type.kind;
  const problem = `does not fit the type ${name} in the schema of from_json. ${ADVICE}`;
  if (type.kind === "struct")
    return readStruct(json, type.fields, mode, (text) =>
      mode === "FAILFAST" ? failure(unwrapLongNumbers(text), problem, "VARCHAR") : "NULL",
    );
  const hasParts = type.kind === "array" || type.kind === "map";
  return once([hasParts ? json : unwrapLongNumbers(json)], (given) => {
    const text = `CAST(${given} AS VARCHAR)`;
    const value = convert(text, type, mode);
    if (mode !== "FAILFAST") return value;
    const error = failure(hasParts ? unwrapLongNumbers(text) : text, problem, tableSqlType(type).sql);
    return `CASE WHEN ${given} IS NOT NULL THEN coalesce(${value}, ${error}) END`;
  });
}

function convert(json: string, type: Exclude<TableType, { kind: "struct" }>, mode: Mode): string {
  const members = (shape: unknown) => `${split(`'{"all":' || ${json} || '}'`, [["all", shape]])}."all"`;
  if (type.kind === "array") return readAll(members(["JSON"]), type.element, mode);
  if (type.kind === "map") {
    if (tableSqlType(type.key).id !== "VARCHAR") throw unreadable("a map whose keys are not strings");
    const values = readAll(`map_values(${members("MAP(VARCHAR, JSON)")})`, type.value, mode);
    return once([values], (list) => `CASE WHEN ${list} IS NOT NULL THEN ${sortedMap(`json_keys(${json})`, list)} END`);
  }
  const cast = (text: string) => `TRY_CAST(${text} AS ${tableSqlType(type).sql})`;
  const when = (pattern: string, value: string) => `WHEN regexp_full_match(${json}, '${pattern}') THEN ${value}`;
  const text = new Operand(`json_extract_string(${json}, '$')`, scalarType("VARCHAR"));
  const whenString = (value: Sql) => `WHEN starts_with(${json}, '"') THEN ${value}`;
  if (type.kind === "decimal")
    return `CASE ${when('"?[-+.,0-9eE]+"?', cast(`replace(replace(${json}, '"', ''), ',', '')`))} END`;
  switch (type.name) {
    case "byte":
    case "short":
    case "integer":
    case "long":
      return `CASE ${when("-?[0-9]+", cast(json))} END`;
    case "float":
    case "double":
      return `coalesce(${cast(json)}, CASE ${when('"(NaN|[-+]?Infinity|[-+]INF)"', cast(text.sql))} END)`;
    case "boolean":
      return `CASE ${json} WHEN 'true' THEN TRUE WHEN 'false' THEN FALSE END`;
    case "string":
      return `CASE ${whenString(text)} ${when("-?[0-9]+[.eE].*", floatingText(`CAST(${json} AS DOUBLE)`))} ELSE ${json} END`;
    case "date":
      return `CASE ${whenString(asDate(text, "null"))} END`;
    case "timestamp":
      // An integer is Unix seconds. Larger ones would overflow.
      return `CASE ${whenString(asInstant(text, "null"))} ${when("-?[1-7]?[0-9]{1,12}", `make_timestamptz(CAST(${json} AS BIGINT) * 1000000)`)} END`;
    default:
      throw unreadable(`the type ${type.name}`);
  }
}

function unreadable(what: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `from_json cannot read ${what}. Read strings, and convert them`);
}

/** Parses an object once, into a struct of its members. */
function split(json: string, shapes: readonly (readonly [name: string, shape: unknown])[]): string {
  const structure = Object.fromEntries(shapes);
  return `json_transform(${json}, ${quoteString(JSON.stringify(structure))})`;
}

/** As in Spark, one element that does not fit makes a whole list or map null. */
function readAll(list: string, type: TableType, mode: Mode): string {
  const values = eachItem(list, (item) => read(item, type, mode));
  if (mode === "FAILFAST") return values;
  return once([values], (all) => `CASE WHEN list_count(${all}) = list_count(${list}) THEN ${all} END`);
}

/** Scalar fields of one type are converted as one list, so that the time to plan grows with the types and not the fields. */
function readStruct(
  json: string,
  fields: readonly TableField[],
  mode: Mode,
  otherwise: (json: string) => string,
): string {
  const names = fields.map(({ name }) => name);
  const groups = new Map(fields.map(({ type }) => [tableSqlType(type).sql, type]));
  const namesOf = (sql: string) => fields.filter(({ type }) => tableSqlType(type).sql === sql).map(({ name }) => name);
  const checked = (text: string) => `CASE WHEN ${isObject(text)} THEN ${withLastKeysFirst(text, names, mode)}
    WHEN ${text} IS NOT NULL THEN ${otherwise(text)} END`;
  const shapes = names.map((name) => [name, "JSON"] as const);
  const converted = once([split(once([`CAST(${json} AS VARCHAR)`], checked), shapes)], (members) => {
    const lists = [...groups].map(([sql, type]) => {
      const items = namesOf(sql).map((name) => `${members}.${quoteName(name)}`);
      const readItem = (item: string) => read(item, type, mode);
      const isShared = items.length > 1 && (type.kind === "primitive" || type.kind === "decimal");
      const values = isShared ? eachItem(`[${items}]`, readItem) : `[${items.map(readItem)}]`;
      return mode === "WHOLE" ? `list_count(${values}) = list_count([${items}])` : values;
    });
    if (mode === "WHOLE") return `CASE WHEN ${members} IS NOT NULL AND ${lists.join(" AND ")} THEN TRUE END`;
    return `CASE WHEN ${members} IS NOT NULL THEN row(${lists}) END`;
  });
  if (mode === "WHOLE") return converted;
  return once([converted], (lists) => {
    const items = fields.map(({ name, type }) => {
      const { sql } = tableSqlType(type);
      return `${quoteName(name)} := ${lists}[${[...groups.keys()].indexOf(sql) + 1}][${namesOf(sql).indexOf(name) + 1}]`;
    });
    return `CASE WHEN ${lists} IS NOT NULL THEN struct_pack(${items.join(", ")}) END`;
  });
}

/** Of a repeated key, Spark reads the last value and DuckDB the first. */
function withLastKeysFirst(json: string, names: readonly string[], mode: Mode): string {
  const keys = `list_filter(json_keys(${json}), lambda __key: __key IN (${names.map(quoteString).join(", ")}))`;
  const found = `json_exists(${json}, [${names.map((name) => quoteString(`/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`))}])`;
  const members = `list_reverse(list_zip(json_keys(${json}), json_extract(${json}, '$.*')))`;
  const reversed = `'{' || array_to_string(${eachItem(members, (pair) => `to_json(${pair}[1]) || ':' || ${pair}[2]`)}, ',') || '}'`;
  const problem = "repeats a key of the schema of from_json. To read its last value, use the mode PERMISSIVE";
  return `CASE WHEN len(${keys}) = list_sum(CAST(${found} AS INTEGER[])) THEN ${json}
    ELSE ${mode === "FAILFAST" ? failure(unwrapLongNumbers(json), problem, "VARCHAR") : reversed} END`;
}

const PATH_STEP = /\.([^.[*]+)|\['([^'*]+)'\]|\[(\d+)\]/g;

function member(name: string): string {
  return `."${name.replace(/["\\]/g, "\\$&")}"`;
}

/** Converts Spark's path to DuckDB's. Throws SQL_UNSUPPORTED. */
export function jsonPath(path: string): string[] {
  if (path.replace(PATH_STEP, "") !== "$" || !path.startsWith("$"))
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      `get_json_object takes a path such as $.a[0]['b'], without *, not "${path}"`,
    );
  const convert = (step: string, plain?: string, quoted?: string) => {
    const name = plain ?? quoted;
    return name === undefined ? step : member(name);
  };
  return [path.replace(PATH_STEP, convert)];
}

/** Spark also reads some objects that are not JSON, such as those with single quotes, so these fail instead of giving null. */
export function getJsonObject(value: Sql, path: Sql): string {
  const textOf = (json: string) => {
    const text = `json_extract_string(${json}, '$')`;
    return `CASE WHEN json_type(${json}) = 'DOUBLE' AND regexp_matches(${text}, '[.eE]')
      THEN ${floatingText(`CAST(${text} AS DOUBLE)`)} ELSE ${text} END`;
  };
  return once(
    [value],
    (text) => `CASE WHEN json_valid(${text}) THEN ${once([`json_extract(${text}, ${path})`], textOf)}
      WHEN regexp_matches(${text}, '(?s)^\\s*[[{].*[]}]') THEN ${failure(text, "is not valid JSON", "VARCHAR")} END`,
  );
}

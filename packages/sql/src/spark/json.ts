/** `from_json` and `get_json_object`. Operands and results are SQL text. */

import { VolleyError } from "volley";
import { quoteName, quoteString } from "../base/sql-text.js";
import { scalarType } from "../types/sql-type.js";
import { sparkCast } from "./casts.js";
import { floatingText } from "./numbers.js";
import { Operand, type Sql } from "./operand.js";
import { TRY_CAST } from "./parse-text.js";
import { eachItem, failure, once, sortedMap } from "./templates.js";

/** Converts a JSON value. */
type Reader = (json: string) => string;

const SCHEMA_TOKEN = /`(?:``|[^`])*`|\w+(?:\s*\([\d,\s]*\))?|\S/g;
const ADVICE = `To get nulls instead, pass { mode: "PERMISSIVE" }, or map('mode', 'PERMISSIVE') in SQL`;
const INTEGERS = "'BIGINT', 'UBIGINT'";

/** For Spark's scalar types, the kinds of JSON values that they accept. */
const SCALARS: readonly (readonly [RegExp, string])[] = [
  [/^(byte|tinyint|short|smallint|int|integer|long|bigint)$/, INTEGERS],
  [/^(float|real|double|decimal(\(\d+(,\d+)?\))?)$/, `${INTEGERS}, 'DOUBLE'`],
  [/^boolean$/, "'BOOLEAN'"],
  [/^string$/, `${INTEGERS}, 'BOOLEAN', 'VARCHAR'`],
  [/^(date|timestamp)$/, "'VARCHAR'"],
];

/** Spark turns a value of another kind into null, along with some of its neighbours. Here it fails. */
function checked(kinds: string, type: string, mode: JsonMode, read: Reader): Reader {
  if (mode === "PERMISSIVE") return (value) => once([value], (json) => `CASE WHEN json_type(${json}) IN (${kinds}) THEN ${read(json)} END`);
  const problem = `does not fit the type ${type} in the schema of from_json. ${ADVICE}`;
  return (value) =>
    once(
      [value],
      (json) => `CASE WHEN CASE WHEN json_type(${json}) IN (${kinds}) THEN TRUE WHEN json_type(${json}) <> 'NULL'
        THEN ${failure(`CAST(${json} AS VARCHAR)`, problem, "BOOLEAN")} END THEN ${read(json)} END`,
    );
}

/** Reads a schema in Spark's DDL: fields such as `a int, b array<string>`, or one struct, array or map. */
class SchemaParser {
  readonly #schema: string;
  readonly #tokens: string[];

  readonly #mode: JsonMode;

  constructor(schema: string, mode: JsonMode) {
    this.#mode = mode;
    this.#schema = schema;
    this.#tokens = schema.match(SCHEMA_TOKEN) ?? [];
  }

  parse(): Reader {
    const reader = this.#tokens[1] === "<" ? this.#type() : this.#fields();
    if (this.#tokens.length > 0) throw this.#invalid();
    return reader;
  }

  #invalid(): VolleyError {
    const example = "a int, b array<string>, c struct<d: double>, e map<string, date>";
    return new VolleyError("INVALID_ARGUMENT", `from_json takes a schema such as "${example}", not "${this.#schema}"`);
  }

  #accept(token: string): boolean {
    const isNext = this.#tokens[0]?.toLowerCase() === token;
    if (isNext) this.#tokens.shift();
    return isNext;
  }

  #expect(...tokens: string[]): void {
    if (!tokens.every((token) => this.#accept(token))) throw this.#invalid();
  }

  #fields(): Reader {
    const fields: { name: string; read: Reader }[] = [];
    do {
      const written = this.#tokens.shift() ?? "";
      if (!/^(\w+|`.+`)$/.test(written)) throw this.#invalid();
      this.#accept(":");
      fields.push({ name: written.replace(/^`|`$/g, "").replaceAll("``", "`"), read: this.#type() });
    } while (this.#accept(","));
    return checked("'OBJECT'", "struct", this.#mode, (json) => {
      const items = fields.map(
        ({ name, read }) =>
          `${quoteName(name)} := ${read(`json_extract(${json}, ${quoteString(`$${member(name)}`)})`)}`,
      );
      const names = fields.map(({ name }) => name);
      return `CASE WHEN ${hasUniqueKeys(json, names)} THEN struct_pack(${items.join(", ")}) END`;
    });
  }

  #type(): Reader {
    const name = (this.#tokens.shift() ?? "").toLowerCase().replace(/\s/g, "");
    const [, kinds] = SCALARS.find(([names]) => names.test(name)) ?? [];
    if (kinds !== undefined)
      return checked(kinds, name, this.#mode, (json) =>
        sparkCast(new Operand(`json_extract_string(${json}, '$')`, scalarType("VARCHAR")), name, this.#mode === "PERMISSIVE" ? "null" : TRY_CAST),
      );
    if (!["struct", "array", "map"].includes(name)) throw this.#invalid();
    this.#expect(...(name === "map" ? ["<", "string", ","] : ["<"]));
    const inner = name === "struct" ? this.#fields() : this.#type();
    this.#expect(">");
    if (name === "struct") return inner;
    if (name === "array") return checked("'ARRAY'", name, this.#mode, (json) => eachItem(`json_extract(${json}, '$[*]')`, inner));
    return checked("'OBJECT'", name, this.#mode, (json) =>
      sortedMap(`json_keys(${json})`, eachItem(`json_extract(${json}, '$.*')`, inner)),
    );
  }
}

/** Of a repeated key, Spark reads the last value and DuckDB the first, so this fails instead of being false. */
function hasUniqueKeys(json: string, names: readonly string[]): string {
  const keys = `list_filter(json_keys(${json}), lambda __key: __key IN (${names.map(quoteString).join(", ")}))`;
  const problem = "repeats a key of the schema of from_json. Parse it with JSON.parse in a udf";
  return `CASE WHEN ${once([keys], (found) => `len(${found}) = list_unique(${found})`)} THEN TRUE
    ELSE ${failure(`CAST(${json} AS VARCHAR)`, problem, "BOOLEAN")} END`;
}

function member(name: string): string {
  return `."${name.replace(/["\\]/g, "\\$&")}"`;
}

/** @throws INVALID_ARGUMENT */
export function checkedSchema(schema: string): string[] {
  new SchemaParser(schema, "FAILFAST").parse();
  return [schema];
}

type JsonMode = "FAILFAST" | "PERMISSIVE";

/** As in Spark, the case of the mode does not matter. Throws INVALID_ARGUMENT. */
export function jsonMode(written: unknown = "FAILFAST"): JsonMode {
  const mode = String(written).toUpperCase();
  if (mode === "FAILFAST" || mode === "PERMISSIVE") return mode;
  throw new VolleyError("INVALID_ARGUMENT", `from_json takes the mode PERMISSIVE or FAILFAST, not ${String(written)}`);
}

export function fromJson(value: string, schema: string, mode: JsonMode): string {
  const parsed = (text: string) => `CASE WHEN json_valid(${text}) THEN json(${text})
    WHEN trim(${text}) <> '' THEN ${mode === "PERMISSIVE" ? "json('{}')" : failure(text, `is not valid JSON, which from_json needs. ${ADVICE}`, "JSON")} END`;
  return new SchemaParser(schema, mode).parse()(once([value], parsed));
}

const PATH_STEP = /\.([^.[*]+)|\['([^'*]+)'\]|\[(\d+)\]/g;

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

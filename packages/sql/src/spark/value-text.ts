/** Spark's text and JSON of a value whose type is known. Operands and results are SQL text. */

import { VolleyError } from "volley";
import { quoteString } from "../base/sql-text.js";
import { childType, isFloat, isInteger, type SqlType } from "../types/sql-type.js";
import { localTimeAt } from "./instants.js";
import { floatingText } from "./numbers.js";
import type { Operand } from "./operand.js";
import { eachItem, failure, once } from "./templates.js";

/** Spark and DuckDB write nested values and intervals differently, so those fail. */
export function scalarText(x: string, type: SqlType): string {
  const text = `CAST(${x} AS VARCHAR)`;
  if (type.id === "FLOAT") return once([x], floatText);
  if (type.id === "DOUBLE") return floatingText(x);
  if (type.id === "TIMESTAMP_TZ") return `CAST(CAST(${x} AS TIMESTAMP) AS VARCHAR)`;
  if (type.id === "DECIMAL") return `regexp_replace(${text}, '^(-?)[.]', '\\10.')`;
  if (type.id === "BLOB") return once([x], utf8Text);
  if (type.children.length === 0 && type.id !== "INTERVAL") return text;
  const kind = type.id === "INTERVAL" ? "an interval" : "a nested value";
  return failure(text, `is ${kind}, whose text would not be Spark's. For DuckDB's text, cast it in expr`, "VARCHAR");
}

function utf8Text(bytes: string): string {
  const problem = "is not UTF-8. To get null for such bytes, use tryCast, or try_cast in SQL";
  return `coalesce(try(decode(${bytes})), ${failure(`CAST(${bytes} AS VARCHAR)`, problem, "VARCHAR")})`;
}

/** For a large FLOAT, Spark's digits depend on the version of Java. */
function floatText(x: string): string {
  const problem = "is a FLOAT whose text would not be Spark's. Cast it to a double first";
  return `CASE WHEN abs(${x}) >= 1e7 AND isfinite(${x}) THEN ${failure(`CAST(${x} AS VARCHAR)`, problem, "VARCHAR")} ELSE ${floatingText(x)} END`;
}

/** Returns the text of each element of a list, or a list with the text of a scalar. */
export function itemTexts({ sql: x, type }: Operand): string {
  return type.id === "LIST" ? eachItem(x, (item) => scalarText(item, childType(type))) : `[${scalarText(x, type)}]`;
}

/** Returns the result of a cast to a string. */
export function castText(x: string, type: SqlType): string {
  if (type.id !== "LIST") return scalarText(x, type);
  const items = eachItem(x, (item) => `coalesce(${scalarText(item, childType(type))}, 'null')`);
  return `('[' || array_to_string(${items}, ', ') || ']')`;
}

/** Returns null for null. As in Spark, a struct leaves out its null fields, and a list or a map keeps its nulls. */
export function jsonText(value: string, type: SqlType): string {
  if (type.id === "UNKNOWN") return `CAST(${value} AS VARCHAR)`;
  const orNull = (x: string, index: number) => `coalesce(${jsonText(x, childType(type, index))}, 'null')`;
  if (type.id === "LIST") return `('[' || array_to_string(${eachItem(value, (item) => orNull(item, 0))}, ',') || ']')`;
  if (type.id === "MAP") {
    if (childType(type).id !== "VARCHAR" && !isInteger(childType(type)))
      throw noJson(`a map whose keys are of the`, type);
    const member = (entry: string) =>
      `${quoted(`CAST(${entry}['key'] AS VARCHAR)`)} || ':' || ${orNull(`${entry}['value']`, 1)}`;
    return `('{' || array_to_string(${eachItem(`map_entries(${value})`, member)}, ',') || '}')`;
  }
  if (type.id !== "STRUCT") return scalarJson(value, type);
  return once([value], (x) => {
    const members = type.children.map(
      ({ name, type }) =>
        `${quoteString(`${JSON.stringify(name)}:`)} || ${jsonText(`struct_extract(${x}, ${quoteString(name)})`, type)}`,
    );
    return `CASE WHEN ${x} IS NOT NULL THEN '{' || concat_ws(',', ${members.join(", ")}) || '}' END`;
  });
}

function quoted(text: string): string {
  return `CAST(to_json(${text}) AS VARCHAR)`;
}

function scalarJson(value: string, type: SqlType): string {
  const isoTime = (time: string) => `strftime(${time}, '%Y-%m-%dT%H:%M:%S.%g')`;
  if (isInteger(type) || ["BOOLEAN", "DECIMAL", "SQLNULL"].includes(type.id)) return scalarText(value, type);
  if (isFloat(type)) return `regexp_replace(${scalarText(value, type)}, '^(NaN|-?Infinity)$', '"\\1"')`;
  if (type.id === "VARCHAR" || type.id === "DATE") return quoted(`CAST(${value} AS VARCHAR)`);
  if (type.id === "BLOB") return quoted(`to_base64(${value})`);
  if (type.id === "TIMESTAMP") return quoted(isoTime(value));
  if (type.id !== "TIMESTAMP_TZ") throw noJson("a value of the", type);
  return once([value], (x) => {
    const offset = `regexp_replace(regexp_replace(strftime(${x}, '%z'), '^(...)$', '\\1:00'), '^[+]00:00$', 'Z')`;
    return quoted(`${isoTime(localTimeAt(x))} || ${offset}`);
  });
}

function noJson(subject: string, type: SqlType): VolleyError {
  const { sql } = type.id === "MAP" ? childType(type) : type;
  return new VolleyError("SQL_UNSUPPORTED", `to_json cannot write ${subject} type ${sql}. Cast it first`);
}

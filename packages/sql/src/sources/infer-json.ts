/** Finds the column types that lines of JSON state. It guesses nothing: a string is text, and an object is a struct. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { childPath } from "volley/schema";
import { COLUMNS_MAX } from "../base/limits.js";
import { showSchema } from "../types/show-schema.js";
import { type Field, listType, mapType, type SqlType, scalarType, structType } from "../types/sql-type.js";
import { numberType, TEXT } from "./infer-text.js";

/** A key with its colon, a string, a bracket, or another scalar. `JSON.parse` would round numbers and reorder keys. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"(?:\s*:)?|[[\]{}]|[\w.+-]+/g;
const SHORT_INTEGER = /^-?\d{1,15}$/;
const SHORT_DECIMAL = /^(?=.{3,15}$)-?\d+\.\d+$/;
const NOT_FINITE = new Set(['"NaN"', '"Infinity"', '"-Infinity"']);
/** An object with more keys uses them as data. Each row would have a null for each key of all other rows. */
const NESTED_KEYS_MAX = 1000;
/** Deeper values stay JSON, which keeps the recursion over types shallow. */
const DEPTH_MAX = 64;

const JSON_TYPE = scalarType("VARCHAR", "JSON");
const NULL_TYPE = scalarType("SQLNULL", '"NULL"');

/** The values that have been seen at one path. */
class Shape {
  hasString = false;
  /** Whether there is a string such as "NaN", which is how writers store a number that is not finite. */
  hasQuotedNumber = false;
  hasBoolean = false;
  /** The numbers that decide the type. One short integer and one short decimal stand for all others. */
  numbers: Set<string> | undefined;
  fields: Map<string, Shape> | undefined;
  item: Shape | undefined;

  field(name: string): Shape {
    this.fields ??= new Map();
    const field = this.fields.get(name) ?? new Shape();
    this.fields.set(name, field);
    return field;
  }

  addScalar(token: string): void {
    if (token.startsWith('"')) {
      this.hasString = true;
      this.hasQuotedNumber ||= NOT_FINITE.has(token);
    } else if (token === "true" || token === "false") this.hasBoolean = true;
    else if (token !== "null") {
      this.numbers ??= new Set();
      if (SHORT_DECIMAL.test(token)) this.numbers.add("0.5");
      else this.numbers.add(SHORT_INTEGER.test(token) ? "0" : token);
    }
  }
}

export class JsonInference {
  readonly #root = new Shape();
  #firstLine = "";

  /** A line that is not valid JSON is left to the scan, which reports it. */
  addLine(line: string): void {
    this.#firstLine ||= line.trim();
    const open: { readonly shape: Shape; readonly item?: Shape }[] = [];
    let next = this.#root;
    for (const token of line.match(TOKEN) ?? []) {
      const parent = open.at(-1);
      next = parent?.item ?? next;
      if (token.endsWith(":")) next = parent?.shape.field(keyOf(token)) ?? next;
      else if (token === "{") {
        next.fields ??= new Map();
        open.push({ shape: next });
      } else if (token === "[") {
        next.item ??= new Shape();
        open.push({ shape: next, item: next.item });
      } else if (token === "}" || token === "]") open.pop();
      else next.addScalar(token);
    }
  }

  /** @throws INVALID_DATA if the records of `path` have no fields, or fields that cannot be columns */
  columns(path: string, warn: (message: string) => void): readonly Field[] {
    const invalid = (problem: string) => new VolleyError("INVALID_DATA", `${path} ${problem}`, { details: { path } });
    const { fields = new Map<string, Shape>() } = this.#root;
    if (fields.size === 0) {
      const start = this.#firstLine === "" ? "" : `. Its first line is ${showValue(this.#firstLine)}`;
      throw invalid(`has no JSON object with a field, from which to infer the columns${start}`);
    }
    if (fields.size > COLUMNS_MAX)
      throw invalid(`has records with ${fields.size} different fields. Pass a schema, which names the fields to read`);
    let widest: { readonly path: string; readonly size: number } | undefined;

    function fieldsOf(shapes: ReadonlyMap<string, Shape>, at: string, depth: number): Field[] {
      const keyToName = new Map<string, string>();
      return Array.from(shapes, ([name, shape]) => {
        if (name === "")
          throw invalid(
            "has a field with an empty name, which a DataFrame cannot have. Pass a schema, or read the file with jsonFile",
          );
        const other = keyToName.get(name.toLowerCase());
        if (other !== undefined)
          throw invalid(
            `has the fields ${showValue(childPath(at, other))} and ${showValue(childPath(at, name))}, but the names ` +
              "in a DataFrame are not case-sensitive. Pass a schema, or read the file with jsonFile",
          );
        keyToName.set(name.toLowerCase(), name);
        return { name, type: typeOf(shape, childPath(at, name), depth + 1) };
      });
    }

    function typeOf(shape: Shape, at: string, depth: number): SqlType {
      const { hasString, hasBoolean, numbers, fields, item } = shape;
      if (numbers !== undefined && shape.hasQuotedNumber)
        warn(
          `read.json reads ${showValue(at)} as text, because it has a string such as "NaN". For numbers, declare it as "double" in a schema.`,
        );
      // The type JSON would keep the quotes of a string. As in Spark, the other values become text instead.
      if (hasString) return TEXT;
      const isMixed = [hasBoolean, numbers, fields, item].filter(Boolean).length > 1;
      if ((fields ?? item) !== undefined && (isMixed || depth > DEPTH_MAX)) return JSON_TYPE;
      if (item !== undefined) return listType(typeOf(item, `${at}[]`, depth + 1));
      if (fields !== undefined) {
        if (fields.size <= NESTED_KEYS_MAX) return structType(fieldsOf(fields, at, depth));
        widest ??= { path: at, size: fields.size };
        return mapType(TEXT, commonType(Array.from(fields.values(), (shape) => typeOf(shape, at, depth + 1))));
      }
      // As in Spark, scalars of several kinds become text.
      if (isMixed) return TEXT;
      if (numbers !== undefined) {
        const type = numberType([...numbers]);
        if (type === TEXT)
          warn(
            `read.json reads ${showValue(at)} as text, because no type of numbers holds all of its values exactly. Pass a schema to choose one.`,
          );
        return type;
      }
      return hasBoolean ? scalarType("BOOLEAN") : NULL_TYPE;
    }

    const columns = fieldsOf(fields, "", 0);
    if (widest === undefined) return columns;
    const { path: field, size } = widest;
    const schema = showSchema(columns, ({ name }) => field.startsWith(name));
    throw invalid(`has ${size} different keys in ${showValue(field)}. To read it as a map, pass the schema ${schema}`);
  }
}

function keyOf(token: string): string {
  const quoted = token.slice(0, token.lastIndexOf('"') + 1);
  if (!quoted.includes("\\")) return quoted.slice(1, -1);
  try {
    return JSON.parse(quoted);
  } catch {
    // The scan reports the invalid escape.
    return quoted;
  }
}

function commonType(types: readonly SqlType[]): SqlType {
  const known = types.filter(({ id }) => id !== "SQLNULL");
  const [first = TEXT] = known;
  if (known.every(({ sql }) => sql === first.sql)) return first;
  return known.every(({ id }) => id === "BIGINT" || id === "DOUBLE") ? scalarType("DOUBLE") : JSON_TYPE;
}

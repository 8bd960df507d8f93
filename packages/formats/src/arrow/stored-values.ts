/** Checks values against any Arrow type for `toArrow`, and converts them to the form that build-batch.ts takes. */

import type { DataType, Dictionary, Field, Struct } from "apache-arrow";
import { VolleyError } from "volley";
import { KeyMap } from "volley/extend";
import { describeValueAt } from "volley/internal";
import { childPath, entriesOf, fieldOf, isRecord, kindOf } from "volley/schema";
import type { Arrow } from "./load-arrow.js";
import { scalarRule } from "./scalar-values.js";

/** Throws INVALID_DATA if the value does not fit. */
type Encoder = (value: unknown) => unknown;

/**
 * Takes the fields of objects by name and those of arrays by position. Throws INVALID_ARGUMENT if a type is not
 * supported.
 */
export function fieldsEncoder(arrow: Arrow, type: Struct, path: string): (value: unknown) => unknown[] {
  const names = type.children.map(({ name }) => name);
  const known = new Set(names);
  if (known.size < names.length) throw invalidSchema(`the schema has duplicate field names among ${names.join(", ")}`);
  const encoders = type.children.map((field) => fieldEncoder(arrow, field, childPath(path, field.name)));
  return (value) => {
    if (Array.isArray(value) && value.length === names.length) return encoders.map((encode, at) => encode(value[at]));
    if (!isRecord(value)) throw mismatch(path, value, type, `an object or an array of length ${names.length}`);
    for (const name of Object.keys(value)) {
      if (known.has(name) || value[name] === undefined) continue;
      throw invalidValue(childPath(path, name), value[name], "but is not in the schema; add it, or remove it with map");
    }
    return encoders.map((encode, at) => encode(fieldOf(value, names[at]!)));
  };
}

function fieldEncoder(arrow: Arrow, field: Field, path: string): Encoder {
  const encode = presentValueEncoder(arrow, field.type, path);
  return (value) => {
    if (value !== null && value !== undefined) return encode(value);
    if (field.nullable) return null;
    throw invalidValue(path, value, "but is not nullable");
  };
}

function presentValueEncoder(arrow: Arrow, type: DataType, path: string): Encoder {
  const { DataType: is } = arrow;
  if (is.isStruct(type)) {
    const encode = fieldsEncoder(arrow, type, path);
    return (value) => Object.fromEntries(encode(value).map((field, at) => [type.children[at]!.name, field]));
  }
  if (is.isMap(type)) return listEncoder(arrow, type, path, "a Map or an object", entriesOf);
  if (is.isList(type) || is.isLargeList(type)) return listEncoder(arrow, type, path, "an array", itemsOf);
  if (is.isFixedSizeList(type)) {
    const exactItems = (value: unknown) => (itemsOf(value)?.length === type.listSize ? itemsOf(value) : undefined);
    return listEncoder(arrow, type, path, `an array of length ${type.listSize}`, exactItems);
  }
  return is.isDictionary(type) ? dictionaryEncoder(arrow, type, path) : scalarEncoder(arrow, type, path);
}

function itemsOf(value: unknown): unknown[] | undefined {
  return kindOf(value) === "list" ? Array.from(value as Iterable<unknown>) : undefined;
}

/** Arrow stores a map as a list of `[key, value]` structs. */
function listEncoder(arrow: Arrow, type: DataType, path: string, expected: string, items: typeof itemsOf): Encoder {
  const encodeItem = fieldEncoder(arrow, type.children[0]!, `${path}[]`);
  return (value) => {
    const encoded = items(value)?.map(encodeItem);
    if (encoded === undefined) throw mismatch(path, value, type, expected);
    return encoded;
  };
}

function dictionaryEncoder(arrow: Arrow, type: Dictionary, path: string): Encoder {
  const encodeEntry = scalarEncoder(arrow, type.dictionary, path);
  const { bitWidth, isSigned } = type.indices;
  const entriesMax = 2 ** (isSigned ? bitWidth - 1 : bitWidth);
  const entries = new KeyMap<unknown, true>();
  return (value) => {
    const entry = encodeEntry(value);
    entries.set(entry, true);
    if (entries.size > entriesMax) throw mismatch(path, value, type, `at most ${entriesMax} distinct values`);
    return entry;
  };
}

function scalarEncoder(arrow: Arrow, type: DataType, path: string): Encoder {
  const rule = scalarRule(arrow, type);
  if (rule === undefined) throw invalidSchema(`field ${JSON.stringify(path)} has the unsupported type ${type}`);
  const [expected, convert] = rule;
  return (value) => {
    const stored = convert(value);
    if (stored === undefined) throw mismatch(path, value, type, expected);
    return stored;
  };
}

function mismatch(path: string, value: unknown, type: DataType, expected: string): VolleyError {
  return invalidValue(path, value, `which does not fit ${path === "" ? "the schema" : type}; expected ${expected}`);
}

function invalidValue(path: string, value: unknown, problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `toArrow: ${describeValueAt(path, value)}, ${problem}`);
}

function invalidSchema(problem: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `toArrow: ${problem}`);
}

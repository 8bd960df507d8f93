/** Checks values against any Arrow type for `toArrow`, and appends them to column buffers. */

import type { DataType, Dictionary, Field, Struct } from "apache-arrow";
import { VolleyError } from "volley";
import { describeValueAt } from "volley/internal";
import { childPath, entriesOf, fieldOf, isRecord, kindOf } from "volley/schema";
import { ListBuffer, StructBuffer } from "../write/column-buffers.js";
import { type Builder, type Column, DictionaryBuffer, leafColumn } from "./arrow-arrays.js";
import { scalarRule } from "./scalar-values.js";

/**
 * Takes the fields of objects by name and those of arrays by position. Throws INVALID_ARGUMENT if a type is not
 * supported. `append` throws INVALID_DATA if a value does not fit.
 */
export function structColumn(builder: Builder, type: Struct, path: string): Column {
  const names = type.children.map(({ name }) => name);
  const known = new Set(names);
  if (known.size < names.length) throw invalidSchema(`the schema has duplicate field names among ${names.join(", ")}`);
  const columns = type.children.map((field) => fieldColumn(builder, field, childPath(path, field.name)));
  const buffer = new StructBuffer(
    builder.size,
    columns.map((column) => column.buffer),
  );
  const fieldsOf = (value: unknown): unknown[] => {
    if (Array.isArray(value) && value.length === names.length) return value;
    if (!isRecord(value)) throw mismatch(path, value, type, `an object or an array of length ${names.length}`);
    for (const name of Object.keys(value)) {
      if (known.has(name) || value[name] === undefined) continue;
      throw invalidValue(childPath(path, name), value[name], "but is not in the schema; add it, or remove it with map");
    }
    return names.map((name) => fieldOf(value, name));
  };
  const append = (value: unknown) => {
    const fields = fieldsOf(value);
    for (let at = 0; at < fields.length; at++) columns[at]!.append(fields[at]);
    buffer.end();
  };
  return { buffer, append };
}

function fieldColumn(builder: Builder, field: Field, path: string): Column {
  const { buffer, append } = presentColumn(builder, field.type, path);
  return {
    buffer,
    append(value) {
      if (value !== null && value !== undefined) append(value);
      else if (field.nullable) buffer.addNull();
      else throw invalidValue(path, value, "but is not nullable");
    },
  };
}

/** Its `append` is not called for null. */
function presentColumn(builder: Builder, type: DataType, path: string): Column {
  const { DataType: is } = builder.arrow;
  if (is.isStruct(type)) return structColumn(builder, type, path);
  if (is.isMap(type)) return listColumn(builder, type, path, "a Map or an object", entriesOf);
  if (is.isList(type) || is.isLargeList(type)) return listColumn(builder, type, path, "an array", itemsOf);
  if (is.isFixedSizeList(type)) {
    const exactItems = (value: unknown) => (itemsOf(value)?.length === type.listSize ? itemsOf(value) : undefined);
    return listColumn(builder, type, path, `an array of length ${type.listSize}`, exactItems);
  }
  if (is.isDictionary(type)) return dictionaryColumn(builder, type, path);
  const encode = scalarEncoder(builder, type, path);
  const { buffer, append } = leafColumn(builder, type);
  return { buffer, append: (value) => append(encode(value)) };
}

function itemsOf(value: unknown): unknown[] | undefined {
  return kindOf(value) === "list" ? Array.from(value as Iterable<unknown>) : undefined;
}

/** Arrow stores a map as a list of `[key, value]` structs. */
function listColumn(builder: Builder, type: DataType, path: string, expected: string, read: typeof itemsOf): Column {
  const items = fieldColumn(builder, type.children[0]!, `${path}[]`);
  const fixedSize = builder.arrow.DataType.isFixedSizeList(type) ? type.listSize : 0;
  const buffer = new ListBuffer(builder.size, items.buffer, fixedSize);
  const append = (value: unknown) => {
    const list = read(value);
    if (list === undefined) throw mismatch(path, value, type, expected);
    for (const item of list) items.append(item);
    buffer.end();
  };
  return { buffer, append };
}

function dictionaryColumn(builder: Builder, type: Dictionary, path: string): Column {
  const encode = scalarEncoder(builder, type.dictionary, path);
  const { bitWidth, isSigned } = type.indices;
  const entriesMax = 2 ** (isSigned ? bitWidth - 1 : bitWidth);
  const buffer = new DictionaryBuffer(builder, type);
  const append = (value: unknown) => {
    const entryCount = buffer.addEntry(encode(value));
    if (entryCount > entriesMax) throw mismatch(path, value, type, `at most ${entriesMax} distinct values`);
  };
  return { buffer, append };
}

function scalarEncoder({ arrow }: Builder, type: DataType, path: string): (value: unknown) => unknown {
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

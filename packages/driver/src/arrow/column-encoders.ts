/** Converts the values of one field to Arrow data, recursing into structs, lists, maps and dictionaries. */

import { KeyMap } from "@volley/engine/lib/key-map.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { Data, DataType, Dictionary, Field, FixedSizeList, Struct, Vector } from "apache-arrow";
import type { Arrow } from "./load-arrow.js";
import { type ScalarColumn, scalarColumn, validityOf } from "./scalar-columns.js";
import { fieldPath, invalidValue, kindOf } from "./value-kinds.js";

/** Encodes one batch of values, in which a missing value is `null`. Throws INVALID_DATA if a value does not fit. */
export type Encoder = (values: readonly unknown[]) => Data;

/** Fills the children of a null struct or fixed-size list. It is allowed even in a field that is not nullable. */
const PADDING = Symbol("padding");

/** Throws INVALID_ARGUMENT if the field's type is not supported. */
function fieldEncoder(arrow: Arrow, field: Field, path: string): Encoder {
  const encode = typeEncoder(arrow, field.type, path);
  return (values) =>
    encode(
      values.map((value) => {
        if (value !== null && value !== undefined) return value === PADDING ? null : value;
        if (field.nullable) return null;
        throw invalidValue(path, value, "but is not nullable");
      }),
    );
}

function typeEncoder(arrow: Arrow, type: DataType, path: string): Encoder {
  const { DataType: is } = arrow;
  if (is.isStruct(type)) return structEncoder(arrow, type, path);
  if (is.isList(type) || is.isLargeList(type) || is.isMap(type)) return listEncoder(arrow, type, path);
  if (is.isFixedSizeList(type)) return fixedSizeListEncoder(arrow, type, path);
  if (is.isDictionary(type)) return dictionaryEncoder(arrow, type, path);
  const column = requireScalar(arrow, type, path);
  return (values) => column.build(values.map((value) => converted(value, column, type, path)));
}

function requireScalar(arrow: Arrow, type: DataType, path: string): ScalarColumn {
  return (
    scalarColumn(arrow, type) ?? throwInvalid(`toArrow: field ${JSON.stringify(path)} has the unsupported type ${type}`)
  );
}

function converted(value: unknown, column: ScalarColumn, type: DataType, path: string): unknown {
  if (value === null) return null;
  const stored = column.convert(value);
  if (stored === undefined) throw typeMismatchError(path, value, type, column.expected);
  return stored;
}

function typeMismatchError(path: string, value: unknown, type: DataType, expected: string): Error {
  return invalidValue(path, value, `which does not fit ${path === "" ? "the schema" : type}; expected ${expected}`);
}

/** Takes the fields of objects by name and those of arrays by position. */
export function structEncoder(arrow: Arrow, type: Struct, path: string): Encoder {
  const names = type.children.map(({ name }) => name);
  const known = new Set(names);
  if (known.size < names.length)
    throwInvalid(`toArrow: the schema has duplicate field names among ${names.join(", ")}`);
  const encoders = type.children.map((field) => fieldEncoder(arrow, field, fieldPath(path, field.name)));

  function check(value: unknown): void {
    if (value === null ? path !== "" : Array.isArray(value) && value.length === names.length) return;
    if (kindOf(value) !== "record")
      throw typeMismatchError(path, value, type, `an object or an array of length ${names.length}`);
    for (const name of Object.keys(value as object)) {
      const extra = known.has(name) ? undefined : (value as Record<string, unknown>)[name];
      if (extra !== undefined)
        throw invalidValue(fieldPath(path, name), extra, "but is not in the schema; add it, or remove it with map");
    }
  }

  function fieldAt(value: unknown, index: number): unknown {
    if (value === null) return PADDING;
    if (Array.isArray(value)) return value[index];
    const name = names[index]!;
    // The getters of a class count as fields, but members such as `constructor` do not.
    const isBuiltIn = name in Object.prototype && !Object.hasOwn(value as object, name);
    return isBuiltIn ? undefined : (value as Record<string, unknown>)[name];
  }

  return (values) => {
    for (const value of values) check(value);
    const children = encoders.map((encode, index) => encode(values.map((value) => fieldAt(value, index))));
    return arrow.makeData({ type, children, ...validityOf(values) });
  };
}

/** Arrow stores a map as a list of `[key, value]` structs. */
function listEncoder(arrow: Arrow, type: DataType, path: string): Encoder {
  const { DataType: is, makeData } = arrow;
  const encodeItems = fieldEncoder(arrow, type.children[0]!, `${path}[]`);

  function itemsOf(value: unknown): Iterable<unknown> {
    const kind = kindOf(value);
    if (kind === (is.isMap(type) ? "map" : "list")) return value as Iterable<unknown>;
    if (kind === "record" && is.isMap(type)) return Object.entries(value as object);
    throw typeMismatchError(path, value, type, is.isMap(type) ? "a Map or an object" : "an array");
  }

  return (values) => {
    const items: unknown[] = [];
    const offsets = [0];
    for (const value of values) {
      if (value !== null) for (const item of itemsOf(value)) items.push(item);
      offsets.push(items.length);
    }
    const valueOffsets = is.isLargeList(type) ? BigInt64Array.from(offsets, BigInt) : Int32Array.from(offsets);
    return makeData({ type, valueOffsets, child: encodeItems(items), ...validityOf(values) } as never);
  };
}

function fixedSizeListEncoder(arrow: Arrow, type: FixedSizeList, path: string): Encoder {
  const encodeItems = fieldEncoder(arrow, type.valueField, `${path}[]`);
  const padding = new Array<unknown>(type.listSize).fill(PADDING);

  function itemsOf(value: unknown): unknown[] {
    if (value === null) return padding;
    const items = kindOf(value) === "list" ? Array.from(value as Iterable<unknown>) : undefined;
    if (items?.length !== type.listSize)
      throw typeMismatchError(path, value, type, `an array of length ${type.listSize}`);
    return items;
  }

  return (values) => arrow.makeData({ type, child: encodeItems(values.flatMap(itemsOf)), ...validityOf(values) });
}

/** Each batch extends the dictionary of the previous one, because Arrow's file format cannot replace a dictionary. */
function dictionaryEncoder(arrow: Arrow, type: Dictionary, path: string): Encoder {
  const { makeData, Vector } = arrow;
  const [entries, indices] = [requireScalar(arrow, type.dictionary, path), requireScalar(arrow, type.indices, path)];
  const indexOfEntry = new KeyMap<unknown, unknown>();
  let dictionary: Vector | undefined;
  return (values) => {
    const added: unknown[] = [];
    const dictionaryIndices = values.map((value) => {
      if (value === null) return null;
      const entry = converted(value, entries, type, path);
      if (!indexOfEntry.has(entry)) {
        const index = indices.convert(indexOfEntry.size);
        if (index === undefined)
          throw typeMismatchError(path, value, type, `at most ${indexOfEntry.size} distinct values`);
        indexOfEntry.set(entry, index);
        added.push(entry);
      }
      return indexOfEntry.get(entry);
    });
    if (dictionary === undefined || added.length > 0)
      dictionary = new Vector([...(dictionary?.data ?? []), entries.build(added)]);
    return makeData({
      type,
      dictionary,
      data: indices.build(dictionaryIndices).values,
      ...validityOf(dictionaryIndices),
    });
  };
}

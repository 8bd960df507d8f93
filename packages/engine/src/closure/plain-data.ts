/**
 * Encodes plain data (arrays, maps, sets and objects) inside an envelope with the row encoder, in columns where the
 * shape allows. This is ten times faster than encoding node by node. Object identity is preserved: columns are used
 * only for trees, and a graph with shared objects goes through the value encoder, which numbers objects.
 *
 * The format is one FORM byte, followed by that form's payload.
 */

import { decodeRows } from "../columnar/block-reader.js";
import { encodeRows } from "../columnar/block-writer.js";
import type { ClassRegistry } from "../columnar/types.js";
import { ByteSink } from "../columnar/values/byte-sink.js";
import { ByteSource } from "../columnar/values/byte-source.js";
import { hasHoles } from "../columnar/values/encoded-kinds.js";
import { decodeValue, encodeValue } from "../columnar/values/value-codec.js";
import { assert } from "../lib/assert.js";
import { KeyMap } from "../lib/keys/key-map.js";

const FORM = {
  /** A single value, written by the value encoder. */
  value: 0,
  /** A block whose rows are the elements. */
  array: 1,
  set: 2,
  /** Two blocks: keys, values. */
  map: 3,
  /** Count, then names with the form of each value. */
  object: 4,
  /** Two blocks: names, values. */
  dictionary: 5,
  /** As `map`. */
  keyMap: 6,
} as const;

/** Smaller containers are written as a single value, because a block has the overhead of a schema. */
const COLUMNAR_THRESHOLD = 64;
/** The same threshold for an object's properties, which need two blocks. */
const DICTIONARY_THRESHOLD = 1024;

/** Plain data contains no class instances. */
const NO_CLASSES: ClassRegistry = {
  idOf: () => undefined,
  byId: (classId) => {
    assert(false, `plain data has no class ${classId}`);
  },
};

/** `isTree` means that no object is referenced twice. The caller must have checked that `value` is plain. */
export function encodePlain(value: object, isTree: boolean): Uint8Array {
  const writer = new ByteSink();
  write(writer, value, isTree);
  return writer.take();
}

/** Returns a fresh copy of the value passed to `encodePlain`. */
export function decodePlain(bytes: Uint8Array): object {
  return read(new ByteSource(bytes)) as object;
}

function write(writer: ByteSink, value: unknown, isTree: boolean): void {
  if (isTree && isLarge(value)) {
    if (Array.isArray(value)) {
      if (!hasHoles(value)) return writeRows(writer, FORM.array, value);
    } else if (value instanceof Set) return writeRows(writer, FORM.set, [...value]);
    else return writeMap(writer, value as ReadonlyMap<unknown, unknown>);
  }
  if (isTree && isOrdinary(value)) {
    const names = Object.keys(value);
    if (names.length >= DICTIONARY_THRESHOLD && !names.includes("__proto__"))
      return writeDictionary(writer, names, value);
    if (isObjectOfLarge(value, names)) return writeObject(writer, names, value);
  }
  writer.byte(FORM.value);
  writer.sized(encodeValue(value, NO_CLASSES));
}

function writeRows(writer: ByteSink, form: number, rows: readonly unknown[]): void {
  writer.byte(form);
  writer.sized(encodeRows(rows, NO_CLASSES));
}

function writeMap(writer: ByteSink, map: ReadonlyMap<unknown, unknown>): void {
  writer.byte(map instanceof KeyMap ? FORM.keyMap : FORM.map);
  writer.sized(encodeRows([...map.keys()], NO_CLASSES));
  writer.sized(encodeRows([...map.values()], NO_CLASSES));
}

function writeDictionary(writer: ByteSink, names: readonly string[], object: Readonly<Record<string, unknown>>): void {
  writer.byte(FORM.dictionary);
  writer.sized(encodeRows(names, NO_CLASSES));
  writer.sized(
    encodeRows(
      names.map((name) => object[name]),
      NO_CLASSES,
    ),
  );
}

function writeObject(writer: ByteSink, names: readonly string[], object: Readonly<Record<string, unknown>>): void {
  writer.byte(FORM.object);
  writer.varint(names.length);
  for (const name of names) {
    writer.string(name);
    write(writer, object[name], true);
  }
}

function isLarge(value: unknown): boolean {
  if (Array.isArray(value)) return value.length >= COLUMNAR_THRESHOLD;
  return (value instanceof Map || value instanceof Set) && value.size >= COLUMNAR_THRESHOLD;
}

function isOrdinary(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** Whether a small object has a large container as a property, which is worth encoding in columns. */
function isObjectOfLarge(value: Readonly<Record<string, unknown>>, names: readonly string[]): boolean {
  return (
    names.length < COLUMNAR_THRESHOLD && !names.includes("__proto__") && names.some((name) => isLarge(value[name]))
  );
}

function read(reader: ByteSource): unknown {
  const form = reader.byte();
  switch (form) {
    case FORM.value:
      return decodeValue(reader.sized(), NO_CLASSES);
    case FORM.array:
      return rows(reader);
    case FORM.set:
      return new Set(rows(reader));
    case FORM.map:
      return readMap(reader, new Map());
    case FORM.keyMap:
      return readMap(reader, new KeyMap());
    case FORM.dictionary:
      return readDictionary(reader);
    default:
      assert(form === FORM.object, "the plain data has a valid format tag");
      return readObject(reader);
  }
}

function rows(reader: ByteSource): unknown[] {
  return decodeRows(reader.sized(), NO_CLASSES);
}

function readMap(reader: ByteSource, map: Map<unknown, unknown>): Map<unknown, unknown> {
  const keys = rows(reader);
  const values = rows(reader);
  // The keys are distinct, so a KeyMap's own lookup can be skipped.
  for (let index = 0; index < keys.length; index++) Map.prototype.set.call(map, keys[index], values[index]);
  return map;
}

function readDictionary(reader: ByteSource): object {
  const names = rows(reader) as string[];
  const values = rows(reader);
  const object: Record<string, unknown> = {};
  for (let index = 0; index < names.length; index++) object[names[index]!] = values[index];
  return object;
}

function readObject(reader: ByteSource): object {
  const object: Record<string, unknown> = {};
  for (let rest = reader.varint(); rest > 0; rest--) object[reader.string()] = read(reader);
  return object;
}

/**
 * Converts between Avro's binary encoding and plain rows, whose values are those of the Parquet reader.
 *
 * avsc gets a layout instead of the schema: one with the same encoding, but generated names and no maps or enums. So it
 * rejects no name or default that other libraries accept, and no map key can collide with a property of objects.
 */

import { isUtf8 } from "node:buffer";
import type * as Avsc from "avsc";
import { VolleyError } from "volley";
import { requirePeer } from "volley/extend";
import { describeValueAt } from "volley/internal";
import {
  bytesOf,
  childPath,
  decimalText,
  entriesOf,
  fieldOf,
  isRecord,
  isUnicode,
  kindOf,
  tickOf,
  ticksOfTime,
  timeReader,
  typeOfPart,
  unscaledDecimal,
  type ValueType,
} from "volley/schema";
import type { AvroType } from "./avro-schema.js";

type Convert = (value: never) => unknown;
type Laid = Record<string, unknown>;

const TIME_TYPES = { date: "date", millis: "timestamp_ms", micros: "timestamp_us", nanos: "timestamp_ns" } as const;
/** Items such as null take no bytes, so an array may have a few more items than its record has bytes. */
const EMPTY_ITEMS_MAX = 1 << 16;

/** Returns a function that decodes a record's body, and throws if it is not valid. */
export function avroDecoder(type: AvroType, requested: ValueType): (body: Buffer) => unknown {
  const { layout, budget } = compile(type);
  const read = readerOf(type, requested);
  return (body) => {
    budget.items = body.length + EMPTY_ITEMS_MAX;
    return read(layout.fromBuffer(body) as never);
  };
}

/** Returns a function that encodes a value. It throws INVALID_DATA, with a message that starts with `subject`. */
export function avroEncoder(type: AvroType, subject: string): (value: unknown) => Buffer {
  const { layout } = compile(type);
  return (value) => {
    const laid = lay(type, value, "");
    if (!(laid instanceof Mismatch)) return layout.toBuffer(laid);
    throw new VolleyError(
      "INVALID_DATA",
      `${subject} does not fit the Avro schema: ${describeValueAt(laid.path, laid.value)}: ${laid.problem}`,
    );
  };
}

function compile(root: AvroType) {
  const avsc = requirePeer<typeof Avsc>(
    "avsc",
    "Avro, in Kafka records and in the manifests of Iceberg tables,",
    "avsc@5",
  );
  // avsc would accept a varint of any length, and wrap it around. It hands over those bytes only for a custom long.
  const integer = (read: (varint: Buffer) => unknown) =>
    avsc.types.LongType.__with(
      {
        fromBuffer: read,
        toBuffer: toVarint,
        fromJSON: BigInt,
        toJSON: Number,
        isValid: (value: unknown) => typeof value === "bigint" || typeof value === "number",
        compare: (a: bigint, b: bigint) => Number(a - b),
      },
      true,
    );
  const int = integer(readInt);
  const long = integer(readLong);
  // avsc notices the end of its input only afterwards, so a damaged count of items would exhaust the memory.
  const budget = { items: 0 };
  class Counted extends avsc.types.LogicalType {
    override _fromValue() {
      if (budget.items-- < 0) throw new Error("an array or map has more items than the record has bytes");
      return null;
    }
    override _toValue() {
      return null;
    }
  }
  const typeToName = new Map<AvroType, string>();
  let names = 0;
  const record = (fields: Laid, name = `r${names++}`) => ({
    type: "record",
    name,
    fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  });
  const layoutOf = (type: AvroType): unknown => {
    switch (type.kind) {
      case "long":
        return long;
      case "int":
      case "enum":
        return int;
      case "string":
        // avsc would replace bytes that are not UTF-8.
        return "bytes";
      case "fixed":
        return { type: "fixed", name: `r${names++}`, size: type.size };
      case "array":
      case "map": {
        const fields = { ...(type.kind === "map" && { key: "bytes" }), item: layoutOf(type.item) };
        return { type: "array", items: record({ ...fields, count: { type: "null", logicalType: "counted" } }) };
      }
      case "union":
        // Each branch is a record of its own, because the layouts of two branches can be of the same kind.
        return type.branches.map((branch, at) => record({ [`b${at}`]: layoutOf(branch) }, branchName(type, at)));
      case "record": {
        if (typeToName.has(type)) return typeToName.get(type);
        // A name with a namespace means the same inside every branch of a union.
        const name = `n.r${names++}`;
        typeToName.set(type, name);
        return record(Object.fromEntries(type.fields.map((field, at) => [`f${at}`, layoutOf(field.type)])), name);
      }
      default:
        return type.kind;
    }
  };
  const options = { wrapUnions: true, logicalTypes: { counted: Counted }, assertLogicalTypes: true };
  return { layout: avsc.Type.forSchema(layoutOf(root) as Avsc.Schema, options as never), budget };
}

function readInt(varint: Buffer): number {
  if (varint.length > 5 || (varint[4] ?? 0) > 0x0f) throw new Error("an int has more than 32 bits");
  return smallInteger(varint);
}

function readLong(varint: Buffer): bigint {
  if (varint.length <= 7) return BigInt(smallInteger(varint));
  if (varint.length > 10 || (varint[9] ?? 0) > 1) throw new Error("a long has more than 64 bits");
  const zigzag = varint.reduceRight((high, byte) => (high << 7n) | BigInt(byte & 0x7f), 0n);
  return (zigzag >> 1n) ^ -(zigzag & 1n);
}

/** Decodes a varint of at most seven bytes, which a number holds exactly. */
function smallInteger(varint: Buffer): number {
  let zigzag = 0;
  for (let at = varint.length - 1; at >= 0; at--) zigzag = 128 * zigzag + (varint[at]! & 0x7f);
  return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
}

function toVarint(value: number | bigint): Buffer {
  const bytes: number[] = [];
  let zigzag = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n);
  for (; zigzag > 0x7fn; zigzag >>= 7n) bytes.push(Number(zigzag & 0x7fn) | 0x80);
  return Buffer.from([...bytes, Number(zigzag)]);
}

/**
 * Returns the name of a branch whose values could also be those of another branch. Such a value is `{ [name]: value }`, as
 * in Avro's JSON encoding.
 */
function labelOf(branch: AvroType, branches: readonly AvroType[]): string | undefined {
  const isAlike = (other: AvroType) => {
    if (branch.kind === "record" && other.kind === "record") {
      const names = new Set([...branch.fields, ...other.fields].map(({ name }) => name));
      return names.size === branch.fields.length && names.size === other.fields.length;
    }
    if (branch.kind === "enum" && other.kind === "enum")
      return branch.symbols.some((one) => other.symbols.includes(one));
    return branch.kind === "fixed" && other.kind === "fixed" && branch.size === other.size;
  };
  return branches.some((other) => other !== branch && isAlike(other)) ? branch.name : undefined;
}

const unionToId = new WeakMap<AvroType, number>();
let unionCount = 0;

function branchName(union: AvroType, index: number): string {
  if (!unionToId.has(union)) unionToId.set(union, unionCount++);
  return `u${unionToId.get(union)}.b${index}`;
}

/** Returns the nanoseconds in one unit of a date or timestamp. */
function tickOfType({ kind, logicalType = "" }: AvroType): bigint | undefined {
  const unit = kind === "long" ? /^(?:local-)?timestamp-(millis|micros|nanos)$/.exec(logicalType)?.[1] : undefined;
  if (kind === "int" && logicalType === "date") return tickOf("date");
  return unit === undefined ? undefined : tickOf(TIME_TYPES[unit as keyof typeof TIME_TYPES]);
}

function isDecimal({ kind, logicalType }: AvroType): boolean {
  return logicalType === "decimal" && (kind === "bytes" || kind === "fixed");
}

function readerOf(type: AvroType, requested: ValueType): Convert {
  const tick = tickOfType(type);
  if (tick !== undefined) {
    const read = timeReader(tick, requested);
    return (ticks) => {
      const time = read(ticks);
      if (time instanceof Date && Number.isNaN(time.getTime())) throw new Error(`a Date cannot hold the time ${ticks}`);
      return time;
    };
  }
  if (isDecimal(type)) return (bytes: Buffer) => decimalText(signedInteger(bytes), type.scale!);
  switch (type.kind) {
    case "string":
      return textOf;
    case "fixed":
      if (type.logicalType !== "uuid" || type.size !== 16) return (bytes) => bytes;
      return (bytes: Buffer) => bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
    case "enum":
      return (index: number) => {
        if (type.symbols[index] === undefined) throw new Error(`an enum has no symbol at the index ${index}`);
        return type.symbols[index];
      };
    case "array": {
      const read = readerOf(type.item, typeOfPart(requested, "item"));
      return (items: Laid[]) => items.map((laid) => read(laid["item"] as never));
    }
    case "map": {
      const read = readerOf(type.item, typeOfPart(requested, "value"));
      return (items: Laid[]) =>
        new Map(items.map((laid) => [textOf(laid["key"] as Buffer), read(laid["item"] as never)]));
    }
    case "union": {
      const readers = type.branches.map((branch, at): [string, Convert] => {
        const name = labelOf(branch, type.branches);
        if (name === undefined) return [`b${at}`, readerOf(branch, requested)];
        const read = readerOf(branch, typeOfPart(requested, { name }));
        return [`b${at}`, (value) => ({ [name]: read(value) })];
      });
      return (wrapped: { unwrap(): Laid }) => {
        const laid = wrapped.unwrap();
        const [name, read] = readers.find(([field]) => field in laid)!;
        return read(laid[name] as never);
      };
    }
    case "record": {
      // They are created on first use, because a record may contain itself.
      let readers: (readonly [string, string, Convert])[] | undefined;
      const template = Object.fromEntries(type.fields.map(({ name }) => [name, null]));
      return (laid: Laid) => {
        readers ??= type.fields.map((field, at) => [
          field.name,
          `f${at}`,
          readerOf(field.type, typeOfPart(requested, field)),
        ]);
        const row: Laid = { ...template };
        for (const [name, stored, read] of readers) row[name] = read(laid[stored] as never);
        return row;
      };
    }
    default:
      return (value) => value;
  }
}

function textOf(bytes: Buffer): string {
  const text = bytes.toString();
  if (text.includes("\ufffd") && !isUtf8(bytes)) throw new Error("a string is not valid UTF-8");
  return text;
}

/** Reads a big-endian integer in two's complement. */
export function signedInteger(bytes: Uint8Array): bigint {
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x0${Buffer.from(bytes).toString("hex")}`));
}

/** Takes the place of a value that does not fit its type. It is not thrown, because a union tries each branch. */
class Mismatch {
  readonly path: string;
  readonly value: unknown;
  readonly problem: string;

  constructor(path: string, value: unknown, problem: string) {
    this.path = path;
    this.value = value;
    this.problem = problem;
  }
}

/** Returns a value in the form of the layout, or a `Mismatch`. No value is rounded, except to a float. */
function lay(type: AvroType, value: unknown, path: string): unknown {
  const all = (parts: unknown[], combine: () => unknown) => parts.find((part) => part instanceof Mismatch) ?? combine();
  if (type.kind === "union") {
    const tries = type.branches.map((branch) => layBranch(branch, labelOf(branch, type.branches), value, path));
    const fitting = [...tries.keys()].filter((at) => !(tries[at] instanceof Mismatch));
    const [at = -1] = fitting.sort((a, b) => distance(type.branches[a]!, value) - distance(type.branches[b]!, value));
    return at >= 0
      ? { [branchName(type, at)]: { [`b${at}`]: tries[at] } }
      : (tries.findLast((_, index) => type.branches[index]!.kind !== "null") ?? tries[0]);
  }
  if (type.kind === "record" && isRecord(value)) {
    const extra = Object.keys(value).find(
      (name) => value[name] !== undefined && !type.fields.some((field) => field.name === name),
    );
    if (extra !== undefined) return new Mismatch(childPath(path, extra), value[extra], "the schema has no such field");
    const parts = type.fields.map((field) => {
      const given = fieldOf(value, field.name);
      return lay(
        field.type,
        given === undefined ? defaultOf(field.type, field.default) : given,
        childPath(path, field.name),
      );
    });
    return all(parts, () => Object.fromEntries(parts.map((part, at) => [`f${at}`, part])));
  }
  if (type.kind === "array" && kindOf(value) === "list") {
    const parts = Array.from(value as Iterable<unknown>, (item) => lay(type.item, item, path));
    return all(parts, () => parts.map((item) => ({ item, count: null })));
  }
  const entries = type.kind === "map" ? entriesOf(value) : undefined;
  if (type.kind === "map" && entries?.every(([key]) => isUnicode(key))) {
    const parts = entries.map(([key, item]) => lay(type.item, item, childPath(path, key as string)));
    return all(parts, () =>
      parts.map((item, at) => ({ key: Buffer.from(entries[at]![0] as string), item, count: null })),
    );
  }
  const scalar = layScalar(type, value);
  return scalar === undefined
    ? new Mismatch(path, value, `expected the type ${type.logicalType ?? type.kind}`)
    : scalar;
}

function layBranch(branch: AvroType, label: string | undefined, value: unknown, path: string): unknown {
  if (label === undefined) return lay(branch, value, path);
  if (isRecord(value) && String(Object.keys(value)) === label) return lay(branch, value[label], childPath(path, label));
  return new Mismatch(path, value, `several branches of its union are alike, so name one, as in { "${label}": value }`);
}

/** Of the branches that fit a value, the nearest is written. A float would round it, and a record would add fields. */
function distance(branch: AvroType, value: unknown): number {
  if (branch.kind !== "record" || !isRecord(value)) return branch.kind === "float" ? 1 : 0;
  return branch.fields.filter(({ name }) => fieldOf(value, name) === undefined).length;
}

function layScalar(type: AvroType, value: unknown): unknown {
  const tick = tickOfType(type);
  if (tick !== undefined && typeof value !== "number" && typeof value !== "bigint")
    return layScalar({ kind: type.kind as "int" }, ticksOfTime(value, tick));
  if (isDecimal(type)) return layDecimal(type, value);
  switch (type.kind) {
    case "null":
      return value === null || value === undefined ? null : undefined;
    case "boolean":
      return typeof value === "boolean" ? value : undefined;
    case "float":
      return typeof value === "number" && Number.isFinite(value) === Number.isFinite(Math.fround(value))
        ? value
        : undefined;
    case "double":
      return typeof value === "number" ? value : undefined;
    case "string":
      return isUnicode(value) ? Buffer.from(value as string) : undefined;
    case "enum":
      return type.symbols.includes(value as string) ? type.symbols.indexOf(value as string) : undefined;
    case "int":
    case "long":
      return layInteger(type.kind, value);
    case "bytes":
    case "fixed":
      return layBytes(type, value);
    default:
      return undefined;
  }
}

/** A decimal is its unscaled value in two's complement, with the highest byte first. */
function layDecimal(type: AvroType, value: unknown): Buffer | undefined {
  const unscaled = unscaledDecimal(value, type.precision!, type.scale!);
  if (unscaled === undefined) return undefined;
  const bits = (unscaled < 0n ? ~unscaled : unscaled).toString(2).length;
  const size = type.kind === "fixed" ? type.size : (bits >> 3) + 1;
  const digits = BigInt.asUintN(8 * size, unscaled).toString(16);
  return Buffer.from(digits.padStart(2 * size, "0"), "hex");
}

function layInteger(kind: "int" | "long", value: unknown): number | bigint | undefined {
  if (typeof value !== "bigint" && !Number.isSafeInteger(value)) return undefined;
  const integer = BigInt(value as number);
  if (BigInt.asIntN(kind === "int" ? 32 : 64, integer) !== integer) return undefined;
  return kind === "int" ? Number(integer) : integer;
}

function layBytes(type: AvroType, value: unknown): Buffer | undefined {
  const isUuid = type.logicalType === "uuid" && typeof value === "string";
  const bytes = isUuid ? Buffer.from(value.replaceAll("-", ""), "hex") : bytesOf(value);
  if (bytes === undefined || (type.kind === "fixed" && bytes.length !== type.size)) return undefined;
  return Buffer.from(bytes);
}

/** A default is JSON, which holds bytes as text with one character each. */
function defaultOf(type: AvroType, json: unknown): unknown {
  const first = type.kind === "union" ? type.branches[0]! : type;
  const label = type.kind === "union" && json !== undefined ? labelOf(first, type.branches) : undefined;
  if (label !== undefined) return { [label]: defaultOf(first, json) };
  if (typeof json !== "string" || (first.kind !== "bytes" && first.kind !== "fixed")) return json;
  const bytes = Buffer.from(json, "latin1");
  return isDecimal(first) ? decimalText(signedInteger(bytes), first.scale!) : bytes;
}

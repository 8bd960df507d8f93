/**
 * Decodes VARIANT values to JavaScript values. hyparquet would round their decimals. See
 * VariantEncoding.md and VariantShredding.md in apache/parquet-format. The functions throw an Error for invalid data.
 */

import { decimalText, isRecord, tickOf, timeReader, UNKNOWN_TYPE, unscaledDecimal } from "volley/schema";

/** A value, or an item or field of one. Parts of it may be "shredded" into columns, which have already been converted. */
interface Shredded {
  readonly value?: Uint8Array | null;
  readonly typed_value?: unknown;
}

const PRIMITIVE = 0;
const SHORT_STRING = 1;
const OBJECT = 2;
const DIGITS_MAX = 38;
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });
const [fromDays, fromMicroseconds, fromNanoseconds] = [
  tickOf("date"),
  tickOf("timestamp_us"),
  tickOf("timestamp_ns"),
].map((tick) => timeReader(tick, UNKNOWN_TYPE));

/** Indexed by the id of the type. Each function gets the bytes after the header. */
const PRIMITIVES: readonly ((bytes: Buffer) => unknown)[] = [
  () => null,
  () => true,
  () => false,
  (bytes) => bytes.readInt8(),
  (bytes) => bytes.readInt16LE(),
  (bytes) => bytes.readInt32LE(),
  (bytes) => variantInteger(bytes.readBigInt64LE()),
  (bytes) => bytes.readDoubleLE(),
  (bytes) => variantNumber(BigInt(bytes.readInt32LE(1)), bytes[0]!),
  (bytes) => variantNumber(bytes.readBigInt64LE(1), bytes[0]!),
  (bytes) => variantNumber((bytes.readBigInt64LE(9) << 64n) | bytes.readBigUInt64LE(1), bytes[0]!),
  (bytes) => fromDays!(bytes.readInt32LE()),
  (bytes) => fromMicroseconds!(bytes.readBigInt64LE()),
  (bytes) => fromMicroseconds!(bytes.readBigInt64LE()),
  (bytes) => bytes.readFloatLE(),
  (bytes) => new Uint8Array(slice(bytes, 4, bytes.readUInt32LE())),
  (bytes) => utf8.decode(slice(bytes, 4, bytes.readUInt32LE())),
  (bytes) => bytes.readBigInt64LE(),
  (bytes) => fromNanoseconds!(bytes.readBigInt64LE()),
  (bytes) => fromNanoseconds!(bytes.readBigInt64LE()),
  (bytes) =>
    slice(bytes, 0, 16)
      .toString("hex")
      .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
];

/** Equal numbers must behave alike, whatever their type, so an integer is a bigint only if it is not safe. */
export function variantInteger(integer: bigint): number | bigint {
  return Number.isSafeInteger(Number(integer)) ? Number(integer) : integer;
}

/** Returns a whole decimal as an integer, and a fraction as the number with the same digits or, if there is none, as text. */
export function variantNumber(unscaled: bigint, scale: number): number | bigint | string {
  const text = decimalText(unscaled, scale);
  if (!/\.0*[1-9]/.test(text)) return variantInteger(BigInt(text.split(".")[0]!));
  return unscaledDecimal(Number(text), DIGITS_MAX, scale) === unscaled ? Number(text) : text;
}

export function decodeVariant(variant: Shredded & { readonly metadata: Uint8Array }): unknown {
  return unshred(variant, nameReader(bufferOf(variant.metadata))) ?? null;
}

/** Returns undefined for a field that the object does not have. */
function unshred(part: Shredded | null, nameOf: (id: number) => string): unknown {
  const { value, typed_value: typed } = part ?? {};
  // Offsets may overlap, so a few bytes could describe any number of values.
  const encoded = value ? decode(bufferOf(value), nameOf, { valuesLeft: value.length }) : undefined;
  if (typed === null || typed === undefined) return encoded;
  const isObject = isRecord(typed);
  if (encoded !== undefined && !(isObject && isRecord(encoded)))
    throw new Error("a VARIANT has two conflicting values");
  if (Array.isArray(typed)) return typed.map((item) => unshred(item, nameOf) ?? null);
  if (!isObject) return typed;
  const others = Object.entries(encoded ?? {}).filter(([name]) => !Object.hasOwn(typed, name));
  const fields = Object.entries(typed).map(([name, field]) => [name, unshred(field as Shredded, nameOf)] as const);
  return Object.fromEntries([...fields.filter(([, field]) => field !== undefined), ...others]);
}

function nameReader(metadata: Buffer): (id: number) => string {
  if ((metadata.readUInt8() & 15) !== 1) throw new Error("this version of VARIANT is not supported");
  const width = (metadata[0]! >> 6) + 1;
  const integer = (index: number) => metadata.readUIntLE(1 + index * width, width);
  return (id) => {
    if (id >= integer(0)) throw new Error("a field of a VARIANT has no name");
    const start = 1 + (integer(0) + 2) * width + integer(id + 1);
    return utf8.decode(slice(metadata, start, integer(id + 2) - integer(id + 1)));
  };
}

function decode(bytes: Buffer, nameOf: (id: number) => string, budget: { valuesLeft: number }): unknown {
  if (--budget.valuesLeft < 0) throw new Error("the values of a VARIANT overlap");
  const kind = bytes.readUInt8() & 3;
  const header = bytes[0]! >> 2;
  if (kind === SHORT_STRING) return utf8.decode(slice(bytes, 1, header));
  if (kind === PRIMITIVE) {
    if (header >= PRIMITIVES.length) throw new Error(`the VARIANT type ${header} is not supported`);
    return PRIMITIVES[header]!(bytes.subarray(1));
  }
  const offsetWidth = (header & 3) + 1;
  const idWidth = kind === OBJECT ? ((header >> 2) & 3) + 1 : 0;
  const countWidth = header & (kind === OBJECT ? 16 : 4) ? 4 : 1;
  const count = bytes.readUIntLE(1, countWidth);
  const offsets = 1 + countWidth + count * idWidth;
  const values = offsets + slice(bytes, offsets, (count + 1) * offsetWidth).length;
  const items = Array.from({ length: count }, (_, index) =>
    decode(bytes.subarray(values + bytes.readUIntLE(offsets + index * offsetWidth, offsetWidth)), nameOf, budget),
  );
  if (kind !== OBJECT) return items;
  return Object.fromEntries(
    items.map((item, index) => [nameOf(bytes.readUIntLE(1 + countWidth + index * idWidth, idWidth)), item]),
  );
}

function slice(bytes: Buffer, start: number, length: number): Buffer {
  if (length < 0 || start + length > bytes.length) throw new Error("a VARIANT is truncated");
  return bytes.subarray(start, start + length);
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

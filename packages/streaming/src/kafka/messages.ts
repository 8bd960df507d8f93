/** Turns the rows of `kafkaSink` into messages of bytes. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { isRecord, isUnicode, isValidDate } from "volley/schema";
import { createEncoder, type OutputFormat } from "../records/formats.js";
import type { BadStreamRecord } from "../sources/bad-records.js";
import { loadKafka } from "./client.js";

export type Compression = "none" | "gzip" | "snappy" | "lz4" | "zstd";

export interface Message {
  key?: Buffer;
  value?: Buffer;
  headers?: [name: Buffer, value: Buffer | undefined][];
  timestamp?: number;
  partition?: number;
}

export interface MessageSettings {
  readonly topic: string;
  readonly key: OutputFormat | undefined;
  readonly value: OutputFormat | undefined;
  readonly compression: Compression;
}

const RECORD_OVERHEAD_BYTES = 32;
/** Kafka's timestamp of a record that has none. */
const NO_TIMESTAMP = -1;

export function* toMessages(settings: MessageSettings, rows: Iterable<unknown>): Generator<Message> {
  const encoderOf = (name: "key" | "value") => {
    const format = settings[name];
    return format === undefined
      ? (field: unknown) => toBytes(field, name)
      : createEncoder(format, `kafkaSink: a row's ${name}`);
  };
  const encodeKey = encoderOf("key");
  const encodeValue = encoderOf("value");
  for (const row of rows) {
    const { key, value, headers, timestamp } = Object(row) as Record<string, unknown>;
    if (value === undefined)
      throw new VolleyError("INVALID_DATA", `kafkaSink takes rows { key?, value }, but ${showValue(row)} has no value`);
    const message: Message = {};
    if (key !== undefined && key !== null) message.key = encodeKey(key);
    if (value !== null) message.value = encodeValue(value);
    if (headers !== undefined && headers !== null) message.headers = toHeaders(headers);
    if ((timestamp ?? NO_TIMESTAMP) !== NO_TIMESTAMP) message.timestamp = toTimestamp(timestamp);
    yield message;
  }
}

/** Throws INVALID_DATA if a row cannot be encoded. */
export async function checkMessages(settings: MessageSettings, rows: readonly unknown[]): Promise<void> {
  Array.from(toMessages(settings, rows));
}

/** Returns about how many bytes a message takes before compression. */
export function sizeOf({ key, value, headers }: Message): number {
  let size = (key?.length ?? 0) + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES;
  for (const [name, header] of headers ?? []) size += name.length + (header?.length ?? 0);
  return size;
}

/** Keys go to the same partitions as with Java's producer. */
export function partitionOf({ key }: Message, partitions: number): number | undefined {
  return key && loadKafka().compatibilityPartitioner(undefined as never, key) % partitions;
}

/** A record in a topic has no place for its origin and its error but its headers. It gets a new timestamp, for retention. */
export function toDeadLetter({ key, value, headers, ...origin }: BadStreamRecord) {
  const added = Object.entries(origin).map(([name, text]) => ({ key: `volley.${name}`, value: String(text) }));
  return { key, value, headers: [...headers, ...added] };
}

function toTimestamp(timestamp: unknown): number {
  const milliseconds = isValidDate(timestamp) ? timestamp.getTime() : (timestamp as number);
  if (Number.isSafeInteger(milliseconds) && milliseconds >= 0) return milliseconds;
  throw new VolleyError(
    "INVALID_DATA",
    `kafkaSink: a row's timestamp must be whole milliseconds since 1970 or a Date, not ${showValue(timestamp)}`,
  );
}

function toHeaders(headers: unknown): NonNullable<Message["headers"]> {
  if (!Array.isArray(headers) && !isRecord(headers))
    throw new VolleyError("INVALID_DATA", "kafkaSink: a row's headers must be an object or an array of { key, value }");
  const pairs = Array.isArray(headers)
    ? headers.map((header) => [header?.key, header?.value])
    : Object.entries(headers);
  const toValue = (value: unknown) => (value === null ? undefined : toBytes(value, "header value"));
  return pairs.map(([name, value]) => [toBytes(name, "header key"), toValue(value)]);
}

function toBytes(field: unknown, name: string): Buffer {
  if (isUnicode(field)) return Buffer.from(field);
  if (typeof field === "string")
    throw new VolleyError(
      "INVALID_DATA",
      `kafkaSink: a row's ${name} has a lone surrogate, which UTF-8 cannot represent`,
    );
  if (field instanceof Uint8Array) return Buffer.from(field.buffer, field.byteOffset, field.length);
  throw new VolleyError(
    "INVALID_DATA",
    `kafkaSink: a row's ${name} must be a string, bytes or null, not ${showValue(field)}. Convert it with JSON.stringify${name.startsWith("header") ? "" : `, or give kafkaSink the option ${name}: { format: "json" }`}`,
  );
}

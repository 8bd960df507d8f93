/** The formats of the keys and values of Kafka records. With a registry, a zero byte and the schema's id come first. */

import { isUtf8 } from "node:buffer";
import { type RowSchema, VolleyError } from "volley";
import { checkOptions } from "volley/extend";
import {
  type AvroType,
  avroDecoder,
  avroEncoder,
  mayHaveLongNumber,
  parseAvro,
  withExactNumbers,
} from "volley/formats";
import { BoundedMap, describeValueAt, showValue } from "volley/internal";
import {
  converterTo,
  describeIssue,
  isUnicode,
  isZodSchema,
  parseJson,
  storedRow,
  toJsonText,
  typeOfSchema,
  UNKNOWN_TYPE,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { invalidArgument, requireOneOf } from "../core/arguments.js";
import { deriveAvro } from "./avro-schema.js";
import { protobufDecoder } from "./protobuf.js";
import {
  askRegistry,
  type Patience,
  type RegisteredSchema,
  type ResolvedSchema,
  registryFailure,
  type SchemaRegistry,
  versionsPath,
  withReferences,
} from "./schema-registry.js";

/** How `kafkaSource` decodes keys or values. */
export interface KafkaFormat {
  /** "string" is UTF-8 text. "avro" and "protobuf" need a registry. */
  readonly format: "string" | "json" | "avro" | "protobuf";
  /** A zod schema that converts, validates and types the data. */
  readonly schema?: RowSchema | undefined;
  /** The registry whose schema ids the records start with, as Confluent's serializers write them. */
  readonly registry?: SchemaRegistry | undefined;
}

/**
 * How `kafkaSink` encodes keys or values. With a registry, it writes the latest schema of the subject `<topic>-key` or
 * `<topic>-value`. If there is none, or it lacks a field of `schema`, the sink registers one that it derives from `schema`.
 */
export interface KafkaSinkFormat extends KafkaFormat {
  /** "string" is UTF-8 text. "avro" needs a registry. */
  readonly format: "string" | "json" | "avro";
}

/** The type of the keys or values that a format decodes. */
export type Decoded<F> = F extends { readonly schema: RowSchema<infer T> }
  ? T
  : F extends undefined
    ? Uint8Array
    : F extends { readonly format: "string" }
      ? string
      : unknown;

/** The type of the keys or values that a format encodes. */
export type Encodable<F> = F extends {
  readonly schema: { readonly _zod: { readonly input: infer T; readonly output: infer Output } };
}
  ? T | Output
  : F extends undefined
    ? string | Uint8Array
    : Decoded<F>;

/** A format whose options are valid. */
export interface FieldFormat {
  readonly format: KafkaFormat["format"];
  readonly schema: ZodSchema | undefined;
  /** The type that the schema takes. */
  readonly type: ValueType;
  readonly registry: SchemaRegistry | undefined;
}

/** A format of the sink, with the schema that the driver has chosen. */
export interface OutputFormat extends Pick<FieldFormat, "format" | "schema"> {
  readonly registered?: ResolvedSchema & { readonly id: number };
}

type Decode = (body: Buffer) => unknown;

const HEADER_BYTES = 5;

/** A slot that has met this many schemas fetches them again. */
const CACHED_SCHEMAS_MAX = 1000;
/** The schemas that this slot has fetched, by their URL. A registry never changes the schema of an id. */
const urlToSchema = new BoundedMap<
  string,
  { readonly resolved: ResolvedSchema; readonly typeToDecoder: Map<string, Decode> }
>(CACHED_SCHEMAS_MAX);

export function parseFormat(
  given: KafkaFormat | undefined,
  name: string,
  side: "source" | "sink",
): FieldFormat | undefined {
  if (given === undefined) return undefined;
  const isRegistry = (value: unknown) => typeof Object(value).authorization === "function";
  const rules = {
    format: undefined,
    schema: [isZodSchema, "a schema of zod 4"],
    registry: [isRegistry, "the result of schemaRegistry({ url })"],
  } as const;
  checkOptions(given, name, rules, { hidesValues: true });
  const { format, registry } = given;
  requireOneOf(format, `${name}: format`, ["string", "json", "avro", ...(side === "source" ? ["protobuf"] : [])]);
  if (registry === undefined && (format === "avro" || format === "protobuf"))
    throw invalidArgument(`${name}: the format "${format}" needs the option registry: schemaRegistry({ url })`);
  if (registry !== undefined && format === "string")
    throw invalidArgument(`${name}: the format "string" takes no registry`);
  const schema = given.schema as ZodSchema | undefined;
  return { format, schema, registry, type: schema === undefined ? UNKNOWN_TYPE : typeOfSchema(schema, "in") };
}

/** Decodes the keys or the values of one task. Without a format, it copies their bytes. */
export class FieldDecoder {
  readonly #format: FieldFormat | undefined;
  readonly #patience: Patience;
  readonly #convert: (value: unknown) => unknown;
  /** An id that the registry does not know is remembered only here, because it may be registered later. */
  readonly #idToDecoder = new Map<number, Decode>();

  constructor(format: FieldFormat | undefined, timeoutMs: number, signal: AbortSignal) {
    this.#format = format;
    // A task's own warnings reach the driver only when it ends.
    this.#patience = {
      timeoutMs,
      signal,
      warn: (code, message) => process.emitWarning(`kafkaSource ${message}`, { type: "VolleyWarning", code }),
    };
    const source = format?.format === "json" ? "json" : format?.format === "string" ? "text" : "columnar";
    this.#convert = converterTo(format?.type ?? UNKNOWN_TYPE, source);
  }

  /** Fetches the schemas that `decode` will need for these records. */
  async prepare<F extends string>(records: readonly Readonly<Record<F, Buffer | null>>[], field: F): Promise<void> {
    if (this.#format?.registry === undefined) return;
    for (const record of records) {
      const id = schemaIdOf(record[field]);
      if (id !== undefined && !this.#idToDecoder.has(id)) this.#idToDecoder.set(id, await this.#load(this.#format, id));
    }
  }

  /** Throws an error that is not a VolleyError if the bytes are not valid. */
  decode(bytes: Buffer | null): unknown {
    const format = this.#format;
    if (bytes === null || format === undefined) return bytes && Buffer.from(bytes);
    let value: unknown;
    if (format.registry === undefined)
      value = format.format === "json" ? decodeJson(bytes, format.type) : decodeText(bytes);
    else {
      const id = schemaIdOf(bytes);
      if (id === undefined) throw new Error("it does not start with the magic byte 0 and a schema id");
      value = this.#idToDecoder.get(id)!(bytes.subarray(HEADER_BYTES));
    }
    if (format.schema === undefined) return value;
    const input = this.#convert(value);
    const result = format.schema.safeParse(input);
    if (!result.success) throw new Error(describeIssue(result.error.issues, input));
    return result.data;
  }

  async #load({ format, type, registry }: FieldFormat, id: number): Promise<Decode> {
    const reject = (reason: string) => () => {
      throw new Error(reason);
    };
    const path = `/schemas/ids/${id}`;
    let cached = urlToSchema.get(`${registry!.url}${path}`);
    if (cached === undefined) {
      const found = await askRegistry<RegisteredSchema>(registry!, path, this.#patience);
      if (found === undefined) return reject(`the registry has no schema with the id ${id}`);
      cached = { resolved: await withReferences(registry!, found, this.#patience), typeToDecoder: new Map() };
      urlToSchema.set(`${registry!.url}${path}`, cached);
    }
    const { resolved, typeToDecoder } = cached;
    if (resolved.type !== format.toUpperCase())
      return reject(`its schema, with the id ${id}, is ${resolved.type} and not ${format}`);
    if (format === "json") return (bytes) => decodeJson(bytes, type);
    const key = JSON.stringify(type);
    const compile = () =>
      format === "avro" ? avroDecoder(parseAvro(resolved), type) : protobufDecoder(resolved, type);
    if (!typeToDecoder.has(key)) typeToDecoder.set(key, usable(id, compile));
    return typeToDecoder.get(key)!;
  }
}

function schemaIdOf(bytes: Buffer | null): number | undefined {
  // Ids are positive 32-bit integers, and the registry has no proper answer for other numbers.
  const id = bytes !== null && bytes.length >= HEADER_BYTES && bytes[0] === 0 ? bytes.readInt32BE(1) : -1;
  return id < 0 ? undefined : id;
}

function decodeText(bytes: Buffer): string {
  const text = bytes.toString();
  if (text.includes("\ufffd") && !isUtf8(bytes)) throw new Error("it is not UTF-8 text");
  return text;
}

function decodeJson(bytes: Buffer, type = UNKNOWN_TYPE): unknown {
  if (bytes[0] === 0)
    throw new Error("it is not JSON, but starts with a zero byte as the records of a Schema Registry do");
  const text = decodeText(bytes);
  const value = parseJson(text);
  return mayHaveLongNumber(bytes) ? withExactNumbers(value, text, type) : value;
}

/** A schema that cannot be compiled says nothing about the records, so they must not count as bad. */
function usable<T>(id: number, compile: () => T): T {
  try {
    return compile();
  } catch (error) {
    throw VolleyError.is(error)
      ? error
      : registryFailure(`cannot use the schema with the id ${id}: ${(error as Error).message}`);
  }
}

/** Finds or registers the schema that a sink writes. It runs on the driver. */
export async function resolveOutputFormat(
  { format, schema, registry }: FieldFormat,
  subject: string,
  patience: Patience,
): Promise<OutputFormat> {
  if (registry === undefined) return { format, schema };
  const schemaType = format.toUpperCase();
  const type = schema && typeOfSchema(schema, "out");
  const latest = await askRegistry<RegisteredSchema>(registry, `${versionsPath(subject)}/latest`, patience);
  let previous: AvroType | undefined;
  if (latest !== undefined) {
    const registered = { ...(await withReferences(registry, latest, patience)), id: latest.id! };
    if (registered.type !== schemaType)
      throw registryFailure(`the subject "${subject}" is ${registered.type}, not ${format}`);
    const names = usable(registered.id, () => fieldNamesOf(registered));
    if (type?.kind !== "struct" || type.fields.every(({ name }) => names?.includes(name) ?? true))
      return { format, schema, registered };
    if (format === "avro") previous = parseAvro(registered);
  }
  const derived = type && (format === "avro" ? deriveAvro(type, subject, previous) : jsonSchemaOf(schema));
  if (derived === undefined)
    throw registryFailure(
      `${registry.url} has no schema for the subject "${subject}". Register one, or give kafkaSink a zod schema`,
    );
  const text = JSON.stringify(derived);
  const { id } = (await askRegistry<{ id: number }>(registry, versionsPath(subject), patience, {
    schema: text,
    schemaType,
  }))!;
  return { format, schema, registered: { id, type: schemaType, text, references: [] } };
}

/** Returns undefined unless the schema is that of a record. */
function fieldNamesOf(resolved: ResolvedSchema): string[] | undefined {
  if (resolved.type === "JSON") {
    const { properties } = JSON.parse(resolved.text) as { properties?: object };
    return properties && Object.keys(properties);
  }
  const type = parseAvro(resolved);
  return type.kind === "record" ? type.fields.map(({ name }) => name) : undefined;
}

/** Schemas of `zod/mini` do not have this method. */
function jsonSchemaOf(schema: object): unknown {
  return (schema as { toJSONSchema?(options: object): unknown }).toJSONSchema?.({
    target: "draft-7",
    unrepresentable: "any",
  });
}

/** Returns a function that encodes a key or a value. It throws INVALID_DATA, with a message that starts with `subject`. */
export function createEncoder(
  { format, schema, registered }: OutputFormat,
  subject: string,
): (value: unknown) => Buffer {
  const invalid = (problem: string) => new VolleyError("INVALID_DATA", `${subject} is not valid: ${problem}`);
  const encodeJson = (value: unknown) =>
    Buffer.from(toJsonText(value, (path, part, problem) => invalid(`${describeValueAt(path, part)}: ${problem}`)));
  const encodeText = (value: unknown) => {
    if (!isUnicode(value)) throw invalid(`expected a string, not ${showValue(value)}`);
    return Buffer.from(value);
  };
  const encode =
    format === "avro"
      ? usable(registered!.id, () => avroEncoder(parseAvro(registered!), subject))
      : format === "json"
        ? encodeJson
        : encodeText;
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeInt32BE(registered?.id ?? 0, 1);
  return (value) => {
    const stored = storedRow(schema, value, invalid);
    return registered === undefined ? encode(stored) : Buffer.concat([header, encode(stored)]);
  };
}

/**
 * Decodes Protobuf messages to plain rows. Fields keep the names of the schema.
 *
 * @see https://docs.confluent.io/platform/current/schema-registry/fundamentals/serdes-develop/index.html#wire-format
 */

import type * as Protobuf from "protobufjs";
import { requirePeer } from "volley/extend";
import { signedInteger } from "volley/formats";
import { decimalText, timeReader, typeOfPart, type ValueType } from "volley/schema";
import type { ResolvedSchema } from "./schema-registry.js";

type Convert = (value: never) => unknown;
type Message = Record<string, unknown>;

/** The registry has these files built in, so schemas import them without a reference. protobufjs has Google's core types. */
const BUILT_IN_FILES: Readonly<Record<string, string>> = {
  "confluent/type/decimal.proto":
    "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
  "google/type/date.proto": "package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; }",
  "google/type/money.proto":
    "package google.type; message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }",
  "google/type/timeofday.proto":
    "package google.type; message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }",
};
/** A larger scale is damage, and its text would be huge. */
const SCALE_MAX = 1000;

/** Returns a function that decodes the bytes after a record's schema id, and throws if they are not valid. */
export function protobufDecoder({ text, references }: ResolvedSchema, requested: ValueType): (body: Buffer) => unknown {
  const protobuf = requirePeer<typeof Protobuf>("protobufjs", "Protobuf in volley/streaming", "protobufjs@8");
  const root = new protobuf.Root();
  const messagesIn = (namespace: Protobuf.ReflectionObject | null | undefined) =>
    ((namespace as Protobuf.Namespace | null)?.nestedArray ?? []).filter((nested) => nested instanceof protobuf.Type);
  const parse = (source: string) => protobuf.parse(source, root, { keepCase: true });
  const main = parse(text);
  // Other files may add messages to the same package.
  const topLevel = messagesIn(main.package === undefined ? root : root.lookup(main.package));
  const imports = [main, ...references.map((reference) => parse(reference.text))].flatMap((file) => file.imports ?? []);
  for (const name of new Set(imports)) {
    if (references.some((reference) => reference.name === name)) continue;
    const common = protobuf.common.get(name)?.nested;
    if (common !== undefined) root.addJSON(common);
    else if (Object.hasOwn(BUILT_IN_FILES, name)) parse(`syntax = "proto3"; ${BUILT_IN_FILES[name]}`);
  }
  root.resolveAll();

  const valueReader = (field: Protobuf.Field, wanted: ValueType): Convert => {
    const { resolvedType, type } = field;
    if (resolvedType instanceof protobuf.Type) return messageReader(resolvedType, wanted);
    // A newer producer may have a value that this version of the schema does not name.
    if (resolvedType instanceof protobuf.Enum) return (id: number) => resolvedType.valuesById[id] ?? String(id);
    if (type === "bytes") return (bytes: Uint8Array) => Buffer.from(bytes);
    return type.endsWith("64") ? (long: Protobuf.Long | number) => toBigInt(long, type) : (value) => value;
  };

  const fieldReader = (field: Protobuf.Field, wanted: ValueType): ((message: Message) => unknown) => {
    const { name } = field;
    if (field instanceof protobuf.MapField) {
      const { keyType } = field as Protobuf.MapField;
      const read = valueReader(field, typeOfPart(wanted, "value"));
      const readKey = (key: string) => {
        // A 64-bit key arrives as its eight bytes, or as "0" if the writer has left that default out.
        if (keyType.endsWith("64")) return key === "0" ? 0n : toBigInt(protobuf.util.longFromHash(key), keyType);
        return keyType === "string" ? key : keyType === "bool" ? key === "true" : Number(key);
      };
      return (message) =>
        new Map(Object.entries(message[name] as Message).map(([key, item]) => [readKey(key), read(item as never)]));
    }
    const read = valueReader(field, field.repeated ? typeOfPart(wanted, "item") : wanted);
    // Some versions of the registry spell a map out as its repeated entries.
    if (field.repeated && field.resolvedType?.options?.["map_entry"] === true)
      return (message) =>
        new Map((message[name] as never[]).map((entry) => Object.values(read(entry) as Message) as [unknown, unknown]));
    if (field.repeated) return (message) => (message[name] as never[]).map((item) => read(item));
    const mayBeUnset =
      field.resolvedType instanceof protobuf.Type || (field.hasPresence && field.options?.["default"] === undefined);
    return (message) => (mayBeUnset && !Object.hasOwn(message, name) ? null : read(message[name] as never));
  };

  const messageReader = (type: Protobuf.Type, wanted: ValueType): Convert => {
    // They are created on first use, because a message may contain itself.
    let readers: (readonly [string, (message: Message) => unknown])[] | undefined;
    const read = (message: Message): Message => {
      readers ??= type.fieldsArray.map((field) => [field.name, fieldReader(field, typeOfPart(wanted, field))]);
      return Object.fromEntries(readers.map(([name, readField]) => [name, readField(message)]));
    };
    if (/^\.google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/.test(type.fullName))
      return (message: Message) => valueReader(type.fieldsArray[0]!, wanted)(message["value"] as never);
    if (type.fullName === ".google.protobuf.Timestamp") {
      const readTime = timeReader(1n, wanted);
      return ({ seconds, nanos }: { seconds: Protobuf.Long; nanos: number }) =>
        readTime(toBigInt(seconds, "int64") * 1_000_000_000n + BigInt(nanos));
    }
    if (type.fullName !== ".confluent.type.Decimal") return read;
    return ({ value, scale }: { value: Uint8Array; scale: number }) => {
      if (Math.abs(scale) > SCALE_MAX) throw new Error(`a decimal has the scale ${scale}`);
      return decimalText(signedInteger(value), scale);
    };
  };

  const typeToReader = new Map<Protobuf.Type, Convert>();
  return (body) => {
    const reader = protobuf.Reader.create(body);
    // The indexes lead to the message's type within the file. An empty list stands for the first one.
    const count = reader.sint32();
    let type = topLevel[count === 0 ? 0 : reader.sint32()];
    for (let depth = 1; depth < count && type !== undefined; depth++) type = messagesIn(type)[reader.sint32()];
    if (type === undefined || count < 0) throw new Error("its message indexes name no message of the schema");
    if (!typeToReader.has(type)) typeToReader.set(type, messageReader(type, requested));
    return typeToReader.get(type)!(type.decode(reader) as never);
  };
}

function toBigInt(long: Protobuf.Long | number, type: string): bigint {
  if (typeof long === "number") return BigInt(long);
  const bits = (BigInt(long.high >>> 0) << 32n) | BigInt(long.low >>> 0);
  return type === "uint64" || type === "fixed64" ? bits : BigInt.asIntN(64, bits);
}

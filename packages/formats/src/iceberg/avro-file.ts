/** Reads Avro's object container files, in which Iceberg stores manifests. See "Object Container Files" in Avro's spec. */

import { crc32, inflateRawSync, zstdDecompressSync } from "node:zlib";
import { snappyUncompress } from "hyparquet";
import { UNKNOWN_TYPE } from "volley/schema";
import { avroDecoder } from "../avro/avro.js";
import { type AvroType, parseAvro } from "../avro/avro-schema.js";
import { readVarint } from "../base/varint.js";
import { hasMagic } from "../read/random-access.js";

const MAGIC = "Obj\x01";
const SYNC_BYTES = 16;
/** Writers start a new block after some kilobytes, or else after one manifest. */
const BLOCK_BYTES_MAX = 256 << 20;

/** A number holds a varint of this many bytes exactly. */
const LENGTH_BYTES_MAX = 7;

const DECOMPRESSORS: Readonly<Record<string, (block: Buffer) => Uint8Array>> = {
  null: (block) => block,
  deflate: (block) => inflateRawSync(block, { maxOutputLength: BLOCK_BYTES_MAX }),
  zstandard: (block) => zstdDecompressSync(block, { maxOutputLength: BLOCK_BYTES_MAX }),
  snappy(block) {
    const length = readVarint({ bytes: block, at: 0 });
    if (length > BLOCK_BYTES_MAX) throw new Error("a block is too large");
    const output = new Uint8Array(length);
    snappyUncompress(block.subarray(0, -4), output);
    if (crc32(output) !== block.readUInt32BE(block.length - 4)) throw new Error("a block fails its checksum");
    return output;
  },
};

export interface AvroFile {
  readonly schema: AvroType;
  readonly metadata: ReadonlyMap<string, string>;
  /** Logical types are left as they are stored: a long is a bigint, and a decimal or a UUID is a Buffer. */
  records(): Generator<unknown>;
}

/** This and `records` throw an Error if the file is not valid. */
export function openAvroFile(contents: Uint8Array): AvroFile {
  const bytes = Buffer.from(contents.buffer, contents.byteOffset, contents.length);
  if (!hasMagic(bytes.subarray(0, MAGIC.length), MAGIC)) throw new Error("it is not an Avro file");
  let at = MAGIC.length;
  const long = () => {
    const cursor = { bytes, at };
    const value = readVarint(cursor);
    if (cursor.at > Math.min(bytes.length, at + LENGTH_BYTES_MAX)) throw new Error("it has an invalid length");
    at = cursor.at;
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  };
  const take = (length: number) => {
    if (!(length >= 0 && at + length <= bytes.length)) throw new Error("it ends inside a block");
    at += length;
    return bytes.subarray(at - length, at);
  };

  const metadata = new Map<string, string>();
  for (let count = long(); count !== 0; count = long()) {
    // A negative count is followed by a size in bytes.
    if (count < 0) long();
    for (let left = Math.abs(count); left > 0; left--) metadata.set(take(long()).toString(), take(long()).toString());
  }
  const sync = take(SYNC_BYTES);
  const codec = metadata.get("avro.codec") ?? "null";
  if (!Object.hasOwn(DECOMPRESSORS, codec)) throw new Error(`unsupported Avro codec ${JSON.stringify(codec)}`);
  const plain = JSON.parse(metadata.get("avro.schema") ?? "", (key, value) =>
    key === "logicalType" ? undefined : value,
  );
  const schema = parseAvro({ text: JSON.stringify(plain), references: [] });
  const decode = avroDecoder({ kind: "array", item: schema }, UNKNOWN_TYPE);

  function* records() {
    while (at < bytes.length) {
      const start = at;
      const count = long();
      const encodedCount = bytes.subarray(start, at);
      const block = take(long());
      if (count < 0 || !take(SYNC_BYTES).equals(sync)) throw new Error("a block has an invalid marker");
      // After their count and before a zero, the records are encoded like an array.
      if (count > 0)
        yield* decode(Buffer.concat([encodedCount, DECOMPRESSORS[codec]!(block), Buffer.of(0)])) as unknown[];
    }
  }
  return { schema, metadata, records };
}

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as zlib from "node:zlib";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { localStore } from "@volley/storage/local/local-store.js";
import { afterAll, describe, expect, test } from "vitest";
import { InflatedFile } from "./inflate-file.js";
import { READ_CHUNK_BYTES } from "./read-file.js";
import { StoredFile } from "./stored-file.js";

const directory = mkdtempSync(join(tmpdir(), "volley-inflate-test-"));
afterAll(() => rmSync(directory, { recursive: true }));

async function read(codec: string, ...pieces: Uint8Array[]): Promise<string> {
  const path = join(directory, "file");
  writeFileSync(path, Buffer.concat(pieces));
  const file = new InflatedFile(path, codec, new StoredFile(localStore, { path, start: 0, length: 0, fileLength: 0 }));
  const chunks: Uint8Array[] = [];
  for (let next = await file.next(); !next.done; next = await file.next()) chunks.push(...next.chunks);
  return Buffer.concat(chunks).toString("latin1");
}

type Compress = (data: string | Buffer) => Buffer;
const CODECS: [string, Compress][] = [
  ["gzip", zlib.gzipSync],
  ["deflate", zlib.deflateSync],
  ["zstd", zlib.zstdCompressSync],
];
const DAMAGED = { code: "FILE_DAMAGED" };

describe.each(CODECS)("%s", (codec, compress) => {
  const one = compress("one ");
  const two = compress("two");

  test("reads every stream, with any amount of zero padding", async () => {
    for (const length of [0, 1, 500, READ_CHUNK_BYTES - one.length, 2 * READ_CHUNK_BYTES]) {
      const padding = Buffer.alloc(length);
      expect(await read(codec, one, padding, compress(""), two, padding)).toBe("one two");
    }
  });

  test("continues after a stream that ends at or near the end of a chunk", async () => {
    for (const offset of [-1, 0, 1]) {
      const before = Buffer.alloc(READ_CHUNK_BYTES - one.length - two.length + offset);
      expect(await read(codec, one, before, two, one)).toBe("one twoone ");
      expect(await read(codec, one, before, two, Buffer.alloc(3), one)).toBe("one twoone ");
    }
  });

  test("continues after streams that are longer than a chunk", async () => {
    const random = new Prng(1);
    const noise = Buffer.alloc(3 * READ_CHUNK_BYTES).map((_, at) => (at < 1_500_000 ? random.nextInt(256) : 7));
    const large = compress(Buffer.from(noise));
    const text = Buffer.from(noise).toString("latin1");
    expect((await read(codec, large, Buffer.alloc(9), large, two)) === `${text}${text}two`).toBe(true);
  });

  test("rejects other data after a stream, and a file of zeros", async () => {
    for (const garbage of ["\n", "appended line\n", "\0\0\0appended line\n"])
      await expect(read(codec, one, Buffer.from(garbage))).rejects.toMatchObject(DAMAGED);
    await expect(read(codec, Buffer.alloc(100))).rejects.toMatchObject(DAMAGED);
  });

  test("rejects a later stream that is cut at any byte", async () => {
    for (let length = 1; length < two.length; length++)
      await expect(read(codec, one, two.subarray(0, length))).rejects.toMatchObject(DAMAGED);
  });
});

test("brotli is one complete stream", async () => {
  const stream = zlib.brotliCompressSync("some text");
  expect(await read("brotli", stream)).toBe("some text");
  await expect(read("brotli", stream, stream)).rejects.toMatchObject(DAMAGED);
  await expect(read("brotli", stream.subarray(0, -2))).rejects.toMatchObject(DAMAGED);
});

test("zstd skips skippable frames, and verifies checksums", async () => {
  const skippable = Buffer.from("5a2a4d18020000006162", "hex");
  // The output of the zstd command for "one", and for the numbers from 0 to 30 with a space after each.
  const one = Buffer.from("28b52ffd04581900006f6e65f6a10824", "hex");
  const numbers = Buffer.from(
    "KLUv/QRYbQEAMkUKCrAbxiRJiHDOmEVBeNZsWbJjxYbdasEeNVqU6FChQadSoKdZkqMYroIAO4htFQ==",
    "base64",
  );
  const text = Array.from({ length: 31 }, (_, n) => `${n} `).join("");
  expect(await read("zstd", skippable, one, skippable, numbers)).toBe(`one${text}`);
  await expect(read("zstd", numbers.subarray(0, -1))).rejects.toMatchObject(DAMAGED);
  await expect(read("zstd", Buffer.from(one).fill("x", 10, 11))).rejects.toMatchObject(DAMAGED);
});

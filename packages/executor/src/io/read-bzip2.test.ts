import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { decodeBzip2Block } from "./bzip2-decoder.js";
import { readBzip2File } from "./read-bzip2.js";

const handlerCount = () => process.listenerCount("uncaughtException") + process.listenerCount("unhandledRejection");
let addedHandlers: number;
beforeAll(() => {
  const before = handlerCount();
  // An empty stream, which loads the decoder.
  decodeBzip2Block(Buffer.from("425a683917724538509000000000", "hex"));
  addedHandlers = handlerCount() - before;
});

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "volley-bzip2-test-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

const compress = (bytes: Uint8Array, level = 9) =>
  execFileSync("bzip2", [`-${level}`, "-c"], { input: bytes, maxBuffer: 1 << 28 });

function read(bytes: Uint8Array): Buffer {
  const path = join(directory, "file.bz2");
  writeFileSync(path, bytes);
  return Buffer.concat([...readBzip2File(path)]);
}

function noise(length: number, values: number): Buffer {
  const random = new Prng(length + values);
  const bytes = Buffer.alloc(length);
  for (let index = 0; index < length; index++) bytes[index] = random.nextInt(values);
  return bytes;
}

test("loading the decoder leaves no error handlers on the process", () => {
  expect(addedHandlers).toBe(0);
});

describe.runIf(hasBzip2())("bzip2 files", () => {
  test.each([
    ["one byte", noise(1, 256), 9],
    ["one block", noise(100_000, 4), 9],
    ["many small blocks", noise(300_000, 256), 1],
    ["several blocks over several chunks", noise(1_200_000, 256), 9],
    ["a long run", Buffer.alloc(5_000_000, 7), 9],
  ])("of %s", (_, bytes, level) => {
    expect(read(compress(bytes, level)).equals(bytes)).toBe(true);
  });

  test("of several streams, some of them empty", () => {
    const parts = [noise(10, 3), Buffer.alloc(0), noise(200_000, 256), noise(5, 9)];
    expect(read(Buffer.concat(parts.map((part) => compress(part)))).equals(Buffer.concat(parts))).toBe(true);
  });

  test("with zero padding between and after the streams", () => {
    const padded = (text: string) => Buffer.concat([compress(Buffer.from(text))], 512);
    expect(read(Buffer.concat([padded("one "), padded("two")])).toString()).toBe("one two");
  });

  test("with other data after a stream, or cut at any byte of a later stream, are errors", () => {
    const first = compress(Buffer.from("one"));
    const second = compress(Buffer.from("two"));
    expect(() => read(Buffer.concat([first, Buffer.from("appended\n")]))).toThrow("other data follows");
    expect(() => read(Buffer.concat([first, Buffer.from("between"), second]))).toThrow("other data follows");
    for (let length = 1; length < second.length; length++)
      expect(() => read(Buffer.concat([first, second.subarray(0, length)]))).toThrow("is not a valid bzip2 file");
  });

  test("never return wrong data when one bit is flipped", () => {
    const whole = Buffer.concat([compress(Buffer.from("one ")), compress(Buffer.from("two"))]);
    for (let bit = 0; bit < whole.length * 8; bit++) {
      const flipped = Buffer.from(whole);
      flipped[bit >> 3] = flipped[bit >> 3]! ^ (1 << (bit & 7));
      let outcome: unknown;
      try {
        outcome = read(flipped).toString();
      } catch (error) {
        outcome = (error as { code?: string }).code;
      }
      expect(["one two", "FILE_DAMAGED"]).toContain(outcome);
    }
  });

  test("that are damaged or cut short are errors", () => {
    const whole = compress(noise(300_000, 16), 1);
    expect(() => read(whole.subarray(0, -20))).toThrow("is not a valid bzip2 file");
    expect(() => read(whole.subarray(0, whole.length >> 1))).toThrow("is not a valid bzip2 file");
    const flipped = Buffer.from(whole);
    flipped[whole.length >> 1] = flipped[whole.length >> 1]! ^ 4;
    expect(() => read(flipped)).toThrow("is not a valid bzip2 file");
    expect(() => read(Buffer.from("plain text"))).toThrow("the bzip2 header is missing");
  });
});

function hasBzip2(): boolean {
  try {
    execFileSync("bzip2", ["--help"], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

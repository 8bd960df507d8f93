/** A flipped bit in a block on disk is always detected and the block is recomputed, so results are never wrong. */

import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 as zlibCrc32 } from "node:zlib";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { readBlockFile } from "@volley/executor/internal/io/read-block-file.js";
import { afterEach, beforeEach, expect, it } from "vitest";
import { StorageLevel, VolleyContext } from "volley";
import { CallCounter } from "../../kit/marker-files.ts";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;
const FLIPS = 1_000;

let directory: string;
let contexts: VolleyContext[];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "damaged-"));
  contexts = [];
});
afterEach(async () => {
  for (const vc of contexts) await vc.stop();
  // The contexts have removed their files.
  expect(readdirSync(directory)).toEqual([]);
  rmSync(directory, { recursive: true });
});

/** Disables speculation, which leaves extra copies of blocks on a slow machine. */
async function start(master: string): Promise<VolleyContext> {
  const vc = await VolleyContext.create({ master, localDir: directory, progress: false, speculation: false });
  contexts.push(vc);
  return vc;
}

/** Blocks on disk of this kind. */
function filesOf(kind: string): readonly string[] {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((path) => join(directory, path));
  return paths.filter((path) => path.includes(`/blocks/`) && path.includes(`${kind}_`) && statSync(path).size > 0);
}

function flipBit(path: string, random: Prng): void {
  const bytes = readFileSync(path);
  const at = Math.floor(random.nextDouble() * bytes.length);
  bytes[at] = bytes[at]! ^ (1 << Math.floor(random.nextDouble() * 8));
  writeFileSync(path, bytes);
}

it("each of a thousand flipped bits is detected", () => {
  const rows = Array.from({ length: 500 }, (_, index) => ({ index, text: `row ${index}`, half: index / 2 }));
  const block = encodeRows(rows, { idOf: () => undefined, constructorOf: () => undefined } as never);
  const path = join(directory, "block");
  const location = { at: "disk", path, offset: 0, length: block.byteLength, crc32: crc32(block) } as const;
  const allocate = (length: number) => new Uint8Array(length);
  const random = new Prng(8);
  let found = 0;
  writeFileSync(path, block);
  // Writes in place, because rewriting the file would wait for the disk.
  const file = openSync(path, "r+");
  for (let flip = 0; flip < FLIPS; flip++) {
    const at = random.nextInt(block.byteLength);
    const right = block.subarray(at, at + 1);
    writeSync(file, Uint8Array.of(right[0]! ^ (1 << random.nextInt(8))), 0, 1, at);
    try {
      readBlockFile(location, allocate);
    } catch (error) {
      if (VolleyError.is(error, "BLOCK_CORRUPT")) found++;
    }
    writeSync(file, right, 0, 1, at);
  }
  closeSync(file);
  expect(Buffer.compare(readBlockFile(location, allocate), block)).toBe(0);
  unlinkSync(path);
  expect(found).toBe(FLIPS);
});

it("corrupt, truncated or missing cached partitions are recomputed", async () => {
  const vc = await start("local-cluster[2,1,256]");
  const computed = new CallCounter();
  const cached = vc
    .range(0, 60_000, 1, 6)
    .map((index) => {
      computed.add();
      return `${index}`;
    })
    .persist(StorageLevel.DISK_ONLY);
  const expected = Array.from({ length: 60_000 }, (_, index) => `${index}`);
  expect(await cached.collect()).toEqual(expected);
  expect(await cached.collect()).toEqual(expected);
  expect(computed.value).toBe(60_000);
  const random = new Prng(9);
  const files = filesOf("rdd");
  expect(files).toHaveLength(6);
  for (const path of files.slice(0, 4)) flipBit(path, random);
  truncateSync(files[4]!, 100);
  unlinkSync(files[5]!);
  expect(await cached.collect()).toEqual(expected);
  expect(computed.value).toBe(120_000);
}, 60_000);

it("corrupt map outputs are recomputed, for both local and remote reads", async () => {
  const vc = await start("local-cluster[2,1,4]");
  const rows = vc.range(0, 100_000, 1, 8).map((index) => [index % 12_500, `${index}-${"abcdefghij".repeat(6)}`]);
  const groups = rows.groupByKey(4);
  // If only the number of values were read, the shuffle would leave them out, and be too small for files.
  const answer = () => groups.map(([key, values]) => key + new Set(values).size).sum();
  const expected = (12_499 * 12_500) / 2 + 100_000;
  expect(await answer()).toBe(expected);
  const random = new Prng(10);
  const files = filesOf("shuffle");
  expect(files.length).toBeGreaterThan(1);
  for (const path of files.slice(0, 2)) flipBit(path, random);
  expect(await answer()).toBe(expected);
  expect(vc.driver.executors().length).toBe(2);
}, 90_000);

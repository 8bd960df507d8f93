/**
 * Malformed Arrow data, and an executor that reads it. The data is uploaded with a valid checksum as a cached partition,
 * so that only the decoder protects the slot. Importing this module starts the executor for the tests of a file.
 */

import { crc32 as zlibCrc32 } from "node:zlib";
import { BlockWriter, encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ColumnType } from "@volley/engine/columnar/column-type.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { encodeSchema } from "@volley/engine/internal/columnar/ipc/arrow-schema.js";
import { Prng } from "@volley/engine/lib/math/prng.js";
import { CRC_HEADER } from "@volley/engine/wire/limits.js";
import { tableFromArrays, tableToIPC } from "apache-arrow";
import { afterAll, beforeAll, expect } from "vitest";
import { type RDD, VolleyContext, VolleyError } from "volley";
import { cpuTimeMs } from "../../kit/processor-time.js";
import { credentialsOf } from "../../kit/raw-http.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;
/** `HOSTILE_FLIPS=2000 npm test -- hostile-blocks` takes a minute. */
export const FLIPS = Number(process.env.HOSTILE_FLIPS ?? 150);
const PARTITIONS = FLIPS + 40;

let vc: VolleyContext;
let cached: RDD<{ index: number; text: string; list: number[]; any: unknown }>;
let lost = 0;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", progress: false, maxTaskAttempts: 1 });
  vc.addListener({ onExecutorRemoved: () => lost++ });
  expect(await vc.range(0, 10, 1, 2).count()).toBe(10);
  cached = vc
    .range(0, PARTITIONS, 1, PARTITIONS)
    .map((index) => ({ index, text: `${index}`, list: [index], any: index % 2 === 0 ? index : `${index}` }))
    .cache();
});
afterAll(() => vc.stop());

const noClasses = { idOf: () => undefined, byId: () => undefined } as unknown as ClassRegistry;
/** A valid block with columns of most types. */
export const block = encodeRows(
  Array.from({ length: 60 }, (_, index) => ({
    index,
    text: `row ${index}`,
    list: [index, index / 2],
    any: index % 3 === 0 ? new Map([[index, "x"]]) : `${index}`,
    when: new Date(index),
    bytes: Uint8Array.of(index),
    maybe: index % 5 === 0 ? undefined : { deep: [`${index}`] },
  })),
  noClasses,
);

let partitions = 0;

/**
 * Uploads the bytes to the executor as the next partition and reads them in a task. Returns "rows" or the error code,
 * and the CPU time that the executor used.
 */
export async function read(bytes: Uint8Array): Promise<{ outcome: string; cpuMs: number }> {
  const partition = partitions++;
  const [executor] = vc.driver.executors();
  const answer = await fetch(
    `http://127.0.0.1:${executor?.port}/v1/blocks/rdd_${cached.id}_${partition}?level=MEMORY_ONLY`,
    {
      method: "PUT",
      headers: {
        ...credentialsOf(vc),
        "content-type": "application/octet-stream",
        [CRC_HEADER]: String(crc32(bytes)),
      },
      body: new Uint8Array(bytes),
    },
  );
  expect(answer.status).toBe(200);
  const { pid } = executor as { pid: number };
  const before = cpuTimeMs(pid);
  const outcome = await vc
    .runJob(
      cached,
      (rows) => JSON.stringify([...rows], (_, value) => (typeof value === "bigint" ? `${value}` : value)).length,
      [partition],
    )
    .then(
      () => "rows",
      (error: unknown) => (VolleyError.is(error) ? error.code : String(error)),
    );
  return { outcome, cpuMs: cpuTimeMs(pid) - before };
}

export async function stillWorks(): Promise<void> {
  const sums = vc.range(0, 100, 1, 4).map((x) => [x % 3, x]);
  expect(await sums.reduceByKey((a, b) => a + b).count()).toBe(3);
  expect(lost).toBe(0);
}

/** Returns the offsets in a block with one batch. See arrow-message.ts. */
function layoutOf(bytes: Uint8Array) {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const head = 8 + view.getUint32(4, true);
  const base = head + 8;
  const bodyStart = base + view.getUint32(head + 4, true);
  const nodes = view.getUint32(base + 68, true);
  const buffers = base + 72 + 16 * nodes + 8;
  const count = view.getUint32(buffers - 4, true);
  const bufferAt = (index: number) => bodyStart + Number(view.getBigUint64(buffers + 16 * index, true));
  const bufferBytes = (index: number) => Number(view.getBigUint64(buffers + 16 * index + 8, true));
  return { view, base, buffers, count, bufferAt, bufferBytes };
}

function changed(change: (layout: ReturnType<typeof layoutOf>) => void, of: Uint8Array = block): Uint8Array {
  const copy = of.slice();
  change(layoutOf(copy));
  return copy;
}

/** A block that starts with a string column, whose buffers are validity, offsets and bytes. */
export const stringBlock = encodeRows(
  Array.from({ length: 20 }, (_, index) => ({ text: `row ${index}`, other: `${index}` })),
  noClasses,
);
const OFFSETS = 1;

/** The countries are dictionary-encoded. A dictionary precedes the batch, whose buffers are validity and indices. */
export const dictionaryBlock = (() => {
  const writer = new BlockWriter(noClasses, { hasDictionaries: true });
  for (let index = 0; index < 100; index++) writer.push({ country: ["CH", "DE", "FR"][index % 3] });
  return writer.finish();
})();
const INDICES_OFFSET = Buffer.from(dictionaryBlock).indexOf(Uint8Array.of(0, 1, 2, 0, 1, 2, 0, 1, 2));
/** The metadata of the dictionary. */
const DICTIONARY = 8 + new DataView(dictionaryBlock.buffer, dictionaryBlock.byteOffset).getUint32(4, true) + 8;

function changedDictionaryBlock(change: (view: DataView) => void): Uint8Array {
  const copy = dictionaryBlock.slice();
  change(new DataView(copy.buffer));
  return copy;
}

function withoutDictionary(): Uint8Array {
  const view = new DataView(dictionaryBlock.buffer, dictionaryBlock.byteOffset);
  const end = DICTIONARY + view.getUint32(DICTIONARY - 4, true) + view.getUint32(DICTIONARY + 24, true);
  return new Uint8Array([...dictionaryBlock.subarray(0, DICTIONARY - 8), ...dictionaryBlock.subarray(end)]);
}

function deepSchema(depth: number): Uint8Array {
  let type: ColumnType = { kind: "int32", nulls: "none" } as ColumnType;
  for (let level = 0; level < depth; level++) type = { kind: "list", item: type, nulls: "none" } as ColumnType;
  return encodeSchema({ variants: [type], isFlat: false });
}

export const hostile: readonly (readonly [string, () => Uint8Array])[] = [
  [
    "offsets past the buffer",
    () => changed((at) => at.view.setInt32(at.bufferAt(OFFSETS) + 8, 1 << 30, true), stringBlock),
  ],
  ["negative offsets", () => changed((at) => at.view.setInt32(at.bufferAt(OFFSETS) + 8, -5, true), stringBlock)],
  [
    "decreasing offsets",
    () =>
      changed(
        (at) => at.view.setInt32(at.bufferAt(OFFSETS) + 8, at.view.getInt32(at.bufferAt(OFFSETS) + 4, true) - 1, true),
        stringBlock,
      ),
  ],
  ["a dictionary index out of range", () => changedDictionaryBlock((view) => view.setUint8(INDICES_OFFSET + 50, 3))],
  [
    "the last dictionary index out of range",
    () => changedDictionaryBlock((view) => view.setUint8(INDICES_OFFSET + 99, 255)),
  ],
  ["indices without a dictionary", withoutDictionary],
  [
    "a dictionary of 2^40 strings",
    () => changedDictionaryBlock((view) => view.setBigUint64(DICTIONARY + 88, 2n ** 40n, true)),
  ],
  [
    "a dictionary of another column",
    () => changedDictionaryBlock((view) => view.setBigUint64(DICTIONARY + 56, 7n, true)),
  ],
  ["2^53 rows", () => changed((at) => at.view.setBigUint64(at.base + 56, 2n ** 53n, true))],
  ["2^63 rows", () => changed((at) => at.view.setBigUint64(at.base + 56, 2n ** 63n, true))],
  ["a body of 2^53 bytes", () => changed((at) => at.view.setBigUint64(at.base + 24, 2n ** 53n, true))],
  ["a buffer past its body", () => changed((at) => at.view.setBigUint64(at.buffers + 16, 2n ** 40n, true))],
  ["a buffer of 2^63 bytes", () => changed((at) => at.view.setBigUint64(at.buffers + 24, 2n ** 63n, true))],
  ["four billion columns", () => changed((at) => at.view.setUint32(at.base + 68, 0xffffffff, true))],
  ["a metadata length of 50 MB", () => changed((at) => at.view.setUint32(4, 50 << 20, true))],
  [
    "metadata of 50 MB",
    () => {
      const bytes = new Uint8Array(8 + (50 << 20) + 8).fill(1);
      bytes.set([255, 255, 255, 255]);
      new DataView(bytes.buffer).setUint32(4, 50 << 20, true);
      return bytes;
    },
  ],
  ["a schema that nests 200 deep", () => new Uint8Array([...deepSchema(200), 255, 255, 255, 255, 0, 0, 0, 0])],
  ["dictionaries", () => tableToIPC(tableFromArrays({ text: ["a", "b", "a"] }), "stream")],
  ["no schema", () => Uint8Array.from([255, 255, 255, 255, 0, 0, 0, 0])],
  ["nothing", () => new Uint8Array(8)],
];

/** Returns `FLIPS` blocks with one to three flipped bits each. */
export function flippedBlocks(): Uint8Array[] {
  const random = new Prng(32);
  return Array.from({ length: FLIPS }, (_, index) => {
    const bytes = (index % 3 === 0 ? dictionaryBlock : block).slice();
    for (let flips = 1 + random.nextInt(3); flips > 0; flips--) {
      // Half of the flips are in the metadata, where they do the most damage.
      const at = random.nextInt(random.nextInt(2) === 0 ? Math.min(2_000, bytes.length) : bytes.length);
      bytes[at] = bytes[at]! ^ (1 << random.nextInt(8));
    }
    return bytes;
  });
}

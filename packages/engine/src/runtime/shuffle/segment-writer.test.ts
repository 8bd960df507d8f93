import { crc32 as zlibCrc32 } from "node:zlib";
import { LocalStore, localTaskIo } from "@volley/testkit/engine/local-task-io.js";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeRows } from "../../columnar/block-reader.js";
import type { MapOutput } from "../shuffle/map-output.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { readSegmentBatches } from "./packed-segments.js";
import { segmentOf } from "./segment-of.js";
import { CHUNK_BYTES, SegmentWriter } from "./segment-writer.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;
const CLASSES = { idOf: () => undefined, byId: () => fail("no classes") };
const MIB = 1 << 20;

function fail(why: string): never {
  throw new Error(`should not be reached: ${why}`);
}

/** A TaskIo with array-backed files and a memory limit of `bytes`. */
function io(bytes: number): TaskIo & { readonly held: () => number; readonly files: SpillFile[] } {
  let held = 0;
  const files: SpillFile[] = [];
  const ids = { taskId: 1, jobId: 1, stageId: 1, partition: 0, attempt: 0 };
  const joined = (chunks: Uint8Array[]) => new Uint8Array(Buffer.concat(chunks));
  return {
    ...localTaskIo(new LocalStore(), ids, () => []),
    held: () => held,
    files,
    crc32,
    memory: {
      reserve(wanted) {
        if (held + wanted > bytes) return false;
        held += wanted;
        return true;
      },
      release(given) {
        held -= given;
      },
    },
    createSpill() {
      const chunks: (Uint8Array | undefined)[] = [];
      const spill: SpillFile = {
        write: (chunk) => void chunks.push(chunk.slice()),
        read: (numbers) => (numbers ?? [...chunks.keys()]).map((number) => chunks[number] ?? fail("it was removed")),
        remove: () => void chunks.splice(0),
      };
      files.push(spill);
      return spill;
    },
    createMapOutput() {
      const chunks: Uint8Array[] = [];
      return {
        write: (chunk) => void chunks.push(chunk.slice()),
        close: () => Object.assign(joined(chunks), { path: "file", crc32: crc32(joined(chunks)) }),
      };
    },
  };
}

function written(task: TaskIo, partitions: number, rows: Iterable<readonly [number, unknown, unknown]>): MapOutput {
  const writer = new SegmentWriter(task, CLASSES, partitions);
  for (const [partition, key, value] of rows) writer.pushPair(partition, key, value);
  return writer.finish();
}

function segment({ bytes, offsets }: MapOutput, partition: number): Uint8Array {
  return (bytes as Uint8Array).subarray(offsets[partition], offsets[partition + 1]);
}

function batches(outputs: readonly MapOutput[], partition: number) {
  const readSegments: TaskIo["readSegments"] = (_, wanted) =>
    outputs.flatMap((output) => {
      const at = segmentOf(output.partitions, wanted);
      return at < 0 ? [] : [segment(output, at)].filter(({ length }) => length > 0);
    });
  return [...readSegmentBatches({ ...io(0), readSegments }, CLASSES, { shuffleId: 0, partition }, false)];
}

const read = (outputs: readonly MapOutput[], partition: number) =>
  batches(outputs, partition).flatMap((batch) => batch.rows());

const bytesOf = ({ bytes }: MapOutput) => Buffer.from(bytes as Uint8Array);

function* wide(count: number, partitions: number): Generator<[number, unknown, unknown]> {
  for (let index = 0; index < count; index++) yield [index % partitions, index, `${index}-${"x".repeat(2000)}`];
}

describe("a map output", () => {
  test("has the same bytes whether it was spilled or not", () => {
    const roomy = io(Number.POSITIVE_INFINITY);
    const tight = io(2 * MIB);
    const inMemory = written(roomy, 3, wide(10_000, 3));
    const onDisk = written(tight, 3, wide(10_000, 3));
    expect(roomy.files).toHaveLength(0);
    expect(tight.files).toHaveLength(1);
    expect("path" in onDisk.bytes).toBe(true);
    expect("path" in inMemory.bytes).toBe(false);
    expect(bytesOf(onDisk).equals(bytesOf(inMemory))).toBe(true);
    expect({ ...onDisk, bytes: 0 }).toEqual({ ...inMemory, bytes: 0 });
    // The spill is gone.
    expect(() => tight.files[0]?.read([0])).toThrow("removed");
  });

  test("of a large segment is made of chunks, each a block with its checksum", () => {
    const output = written(io(4 * MIB), 2, wide(15_000, 2));
    const { chunks, checksums, offsets } = output;
    expect(chunks?.checksums.length).toBe(4);
    const ends = [...(chunks?.offsets ?? [])];
    expect(ends.filter((end) => offsets.includes(end))).toEqual([...offsets]);
    let rows: unknown[] = [];
    for (const [index, checksum] of [...(chunks?.checksums ?? [])].entries()) {
      const chunk = (output.bytes as Uint8Array).subarray(ends[index], ends[index + 1]);
      expect(chunk.byteLength).toBeLessThan(CHUNK_BYTES + 2 * MIB);
      expect(crc32(chunk)).toBe(checksum);
      rows = rows.concat(decodeRows(chunk, CLASSES));
    }
    expect(rows).toEqual([...decodeRows(segment(output, 0), CLASSES), ...decodeRows(segment(output, 1), CLASSES)]);
    expect(rows).toHaveLength(15_000);
    expect(checksums).toEqual(
      Uint32Array.from([0, 2], (first) =>
        crc32(new Uint8Array(Uint32Array.from(chunks?.checksums.subarray(first, first + 2) ?? []).buffer)),
      ),
    );
  });

  test("lists its non-empty partitions if there are few of them", () => {
    const output = written(io(MIB), 10_000, [
      [7, "a", 1],
      [9_000, "b", 2],
      [7, "c", 3],
    ]);
    expect(output.partitions).toEqual(Uint32Array.of(7, 9_000, 10_000));
    expect([...output.rows]).toEqual([2, 1, 0]);
    expect(read([output], 9_000)).toEqual([["b", 2]]);
    expect([6, 8, 9_999].map((partition) => segmentOf(output.partitions, partition))).toEqual([-1, -1, -1]);
    expect(written(io(MIB), 2, [[0, "a", 1]]).partitions).toBeUndefined();
  });

  test("puts every row in its segment, for any rows and any memory limit", async () => {
    const value = fc.oneof(
      fc.integer(),
      fc.string(),
      fc.constant(null),
      fc.record({ a: fc.double() }),
      fc.array(fc.nat()),
    );
    const row = fc.tuple(fc.nat(4), fc.oneof(fc.nat(), fc.string()), value);
    await fc.assert(
      fc.property(fc.array(row, { maxLength: 60 }), fc.integer({ min: 1, max: 40 }), (rows, times) => {
        const pad = "p".repeat(4000);
        function* many(): Generator<[number, unknown, unknown]> {
          for (let time = 0; time < times; time++) {
            for (const [p, k, v] of rows) yield [p, k, [v, pad]];
          }
        }
        const roomy = written(io(Number.POSITIVE_INFINITY), 5, many());
        const tight = written(io(0), 5, many());
        expect(bytesOf(tight).equals(bytesOf(roomy))).toBe(true);
        expect(tight.checksums).toEqual(roomy.checksums);
        for (let partition = 0; partition < 5; partition++) {
          const own = [...many()].filter(([p]) => p === partition).map(([, k, v]) => [k, v]);
          const at = segmentOf(tight.partitions, partition);
          expect(tight.rows[at] ?? 0).toBe(own.length);
          const bytes = segment(tight, at);
          expect(own.length === 0 ? [] : decodeRows(bytes, CLASSES)).toEqual(own);
        }
      }),
      { seed: 20, numRuns: 15 },
    );
  });

  test("stays within its memory limit and accounts for the memory it uses", () => {
    const task = io(8 * MIB);
    const writer = new SegmentWriter(task, CLASSES, 4);
    let most = 0;
    for (const [partition, key, value] of wide(30_000, 4)) {
      writer.pushPair(partition, key, value);
      most = Math.max(most, task.held());
    }
    expect(most).toBeGreaterThan(4 * MIB);
    expect(most).toBeLessThanOrEqual(8 * MIB);
    expect(writer.finish().rows).toEqual(Float64Array.of(7_500, 7_500, 7_500, 7_500));
  });
});

describe("a map output with many partitions", () => {
  const pairs = (count: number, partitions: number) =>
    Array.from({ length: count }, (_, index) => [index % partitions, index, index] as const);

  test("takes few bytes per segment, and a reducer joins the segments into one batch", () => {
    const output = written(io(MIB), 300, pairs(3_000, 300));
    expect(output.bytes.byteLength).toBeLessThan(3_000 * 8 + 300 * 32);
    expect(batches([output, output, output], 7).map(({ rowCount }) => rowCount)).toEqual([30]);
  });

  test("keeps the order of rows when they outgrow the packed format, with or without spills", () => {
    const [roomy, tight] = [io(Number.POSITIVE_INFINITY), io(0)].map((task) => written(task, 40, wide(6_000, 40)));
    expect(bytesOf(tight!).equals(bytesOf(roomy!))).toBe(true);
    expect(tight!.checksums).toEqual(roomy!.checksums);
    const own = [...wide(6_000, 40)].filter(([partition]) => partition === 3).map(([, key, value]) => [key, value]);
    expect(read([tight!, roomy!], 3)).toEqual([...own, ...own]);
  });

  test("packs many runs, and gives the same bytes if they are spilled", () => {
    const rows = Array.from({ length: 100_000 }, (_, at) => [(at * 7) % 3_000, at, `${at}`.padEnd(150)] as const);
    const short = io(0);
    const [roomy, tight] = [io(Number.POSITIVE_INFINITY), short].map((task) => written(task, 3_000, rows));
    expect(short.files).toHaveLength(1);
    expect(bytesOf(tight!).equals(bytesOf(roomy!))).toBe(true);
    expect(tight!.checksums).toEqual(roomy!.checksums);
    // An Arrow stream per segment would take more than 400 bytes each.
    expect(tight!.bytes.byteLength).toBeLessThan(100_000 * 158 + 3_000 * 200);
    for (const partition of [0, 1_234, 2_999]) {
      const own = rows.filter(([to]) => to === partition).map(([, key, value]) => [key, value]);
      expect(read([tight!], partition)).toEqual(own);
    }
  });

  test("returns rows of any type", async () => {
    const leaves: fc.Arbitrary<unknown>[] = [
      ...[fc.integer(), fc.double(), fc.boolean(), fc.string({ unit: "binary" }), fc.date(), fc.bigInt(-9n, 9n)],
      ...[fc.uint8Array(), fc.float32Array(), fc.int16Array({ minLength: 3, maxLength: 3 }), fc.constant(null)],
      ...[fc.constant({}), fc.constant(new Float64Array(0)), fc.jsonValue({ maxDepth: 1 })],
    ];
    const wrappers: ((inner: fc.Arbitrary<unknown>) => fc.Arbitrary<unknown>)[] = [
      (inner) => fc.option(inner),
      (inner) => fc.array(inner, { maxLength: 12 }),
      (inner) => fc.tuple(inner, fc.string()),
      (inner) => fc.record({ a: inner, b: fc.nat() }, { requiredKeys: ["b"], noNullPrototype: true }),
    ];
    const mapTask = fc
      .tuple(fc.constantFrom(...leaves), fc.array(fc.constantFrom(...wrappers), { maxLength: 3 }))
      .map(([leaf, around]) => around.reduce((inner, wrap) => wrap(inner), leaf))
      .chain((value) => fc.array(fc.tuple(fc.nat(3), value), { maxLength: 20 }));
    await fc.assert(
      fc.property(fc.array(mapTask, { maxLength: 2 }), (tasks) => {
        const twice = tasks.flatMap((rows) => [rows, rows]);
        const outputs = twice.map((rows) => {
          const writer = new SegmentWriter(io(MIB), CLASSES, 32);
          for (const [partition, row] of rows) writer.push(partition, row);
          return writer.finish();
        });
        for (const partition of [0, 1, 2, 3]) {
          const own = twice.flat().filter(([to]) => to === partition);
          expect(read(outputs, partition)).toEqual(own.map(([, row]) => row));
        }
      }),
      { seed: 43, numRuns: 150 },
    );
  });

  test("fails with BLOCK_CORRUPT if a segment is truncated", () => {
    const output = written(io(MIB), 32, pairs(320, 32));
    const offsets = output.offsets.map((offset, at) => (at === 1 ? offset - 16 : offset));
    expect(() => read([{ ...output, offsets }], 0)).toThrow(expect.objectContaining({ code: "BLOCK_CORRUPT" }));
  });
});

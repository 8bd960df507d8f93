/** Reads through the slot's planner and the holder's real replies. Only the main thread and the network are simulated. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { crc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { MapStatus, SegmentsRequest } from "@volley/engine/wire/messages.js";
import { decodeSegmentsReply } from "@volley/engine/wire/segments-reply.js";
import { describe, expect, it, onTestFinished } from "vitest";
import type { HeldOutput } from "../blocks/block-manager.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import { type FetchOutcome, MEMORY, MEMORY_BYTES, type SlotRequest } from "../shared/slot-messages.js";
import { OutputCache } from "./output-cache.js";
import { readSegments, type SegmentRead } from "./read-segments.js";
import { SegmentFetches } from "./segment-fetches.js";
import { serveSegments } from "./serve-segments.js";

const KIB = 1 << 10;
const HERE = "here";

/** Reducer 0 has an empty segment. The bytes of each chunk for reducer 1 name its map partition, attempt and index. */
function outputOf(mapPartition: number, sizes: readonly number[], attempt = 0): HeldOutput {
  const chunks = sizes.map((size, index) => Buffer.alloc(size, mapPartition * 16 + attempt * 8 + index));
  const offsets = [0];
  for (const size of sizes) offsets.push(offsets.at(-1)! + size);
  const checksums = Uint32Array.from(chunks, (chunk) => crc32(chunk));
  return {
    mapPartition,
    attempt,
    location: { at: "memory", bytes: Buffer.concat(chunks) },
    offsets: Float64Array.of(0, 0, offsets.at(-1)!),
    checksums: Uint32Array.of(0, checksums[0] ?? 0),
    chunks: sizes.length > 1 ? { offsets: Float64Array.from(offsets), checksums } : undefined,
  };
}

const bytesOf = ({ location }: HeldOutput) => (location.at === "memory" ? location.bytes : new Uint8Array());

class World {
  /** What the driver has accepted, by map partition. */
  readonly accepted: { status: MapStatus; output: HeldOutput }[] = [];
  readonly held = new Map<string, HeldOutput[]>();
  readonly requests: SegmentsRequest[] = [];
  listings = 0;
  /** The most bytes that the slot has had requested and not yet taken. */
  peakBytes = 0;
  fetchBytes = 600 * KIB;
  beforeReply: (request: SegmentsRequest, executorId: string) => FetchOutcome | undefined = () => undefined;
  readonly #cells = new Int32Array(new SharedArrayBuffer(MEMORY_BYTES));
  readonly #cache = new OutputCache(this.#cells);
  readonly #idToOutcome = new Map<number, FetchOutcome>();

  hold(executorId: string, output: HeldOutput): void {
    const outputs = [...(this.held.get(executorId) ?? []), output];
    this.held.set(
      executorId,
      outputs.sort((a, b) => a.mapPartition - b.mapPartition),
    );
  }

  accept(executorId: string, output: HeldOutput, meanSegmentBytes = 100): void {
    const { mapPartition, attempt } = output;
    this.hold(executorId, output);
    this.accepted[mapPartition] = { status: { mapPartition, attempt, executorId, meanSegmentBytes }, output };
  }

  outputsChanged(): void {
    Atomics.add(this.#cells, MEMORY.outputsGeneration, 1);
  }

  read(mapRange?: SegmentRead["mapRange"]): Generator<Uint8Array> {
    const channel = { ask: (request: SlotRequest) => this.#serve(request), post: () => undefined };
    const read = { shuffleId: 7, reducePartition: 1, mapRange, executorId: HERE };
    return readSegments(channel as unknown as SlotChannel, this.#cache, read);
  }

  expectRead(chunks: Iterable<Uint8Array>, from = 0, until = Number.POSITIVE_INFINITY): void {
    const actual = Buffer.concat([...chunks]);
    const expected = Buffer.concat(this.accepted.slice(from, until).map(({ output }) => bytesOf(output)));
    expect([actual.length, actual.equals(expected)]).toEqual([expected.length, true]);
  }

  #serve(request: SlotRequest): unknown {
    if (request.op === "mapOutputs") {
      this.listings++;
      return {
        outputs: this.accepted.map(({ status, output }) => (status.executorId === HERE ? output : status)),
        executors: new Map([...this.held.keys()].map((executorId) => [executorId, { executorId }])),
        fetchBytes: this.fetchBytes,
        generation: Atomics.load(this.#cells, MEMORY.outputsGeneration),
      };
    }
    if (request.op === "hasMoved") {
      this.outputsChanged();
      return this.accepted[request.status.mapPartition]?.status !== request.status;
    }
    if (request.op !== "fetchSegments") throw new Error(`unexpected request ${request.op}`);
    for (const { id, request: wanted, first } of request.start) {
      this.requests.push(wanted);
      const outcome = this.beforeReply(wanted, first.executorId);
      const { content } = serveSegments(this.held.get(first.executorId) ?? [], wanted);
      this.#idToOutcome.set(id, outcome ?? { body: content as Buffer });
    }
    const waiting = [...this.#idToOutcome.values()].map((outcome) => ("body" in outcome ? outcome.body.length : 0));
    this.peakBytes = Math.max(
      this.peakBytes,
      waiting.reduce((sum, bytes) => sum + bytes, 0),
    );
    const outcome = this.#idToOutcome.get(request.take ?? 0);
    this.#idToOutcome.delete(request.take ?? 0);
    return { stream: 1, outcome };
  }
}

describe("a slot", () => {
  it("reads local and remote segments of any size in order, whatever the estimates and the limit", () => {
    const shapes = [[], [1], [100], [90 * KIB], [70 * KIB, 70 * KIB, 5], [3, 4], [2_000]];
    const holders = [HERE, "a", "b", "a", "a"];
    for (let variant = 0; variant < 210; variant++) {
      const world = new World();
      world.fetchBytes = [1, 200 * KIB, 600 * KIB][variant % 3]!;
      for (let map = 0; map < 12; map++) {
        const holder = holders[(map * (variant % 5) + (variant >> 2)) % holders.length]!;
        // Attempts that the driver has not accepted, on the same executor and on another.
        if ((map + variant) % 4 === 0) world.hold(holder, outputOf(map, [300], 1));
        if ((map + variant) % 5 === 0 && holder !== "b") world.hold("b", outputOf(map, [50], 1));
        world.accept(holder, outputOf(map, shapes[(map * (variant % 7) + variant) % 7]!), variant % 2 ? 1 : 40 * KIB);
      }
      world.expectRead(world.read());
      world.expectRead(world.read([3, 8]), 3, 8);
      world.expectRead(world.read([2, 2]), 2, 2);
      expect(world.listings).toBe(1);
    }
  });

  it("asks each executor once for many small segments", () => {
    const world = new World();
    world.fetchBytes = 48 << 20;
    for (let map = 0; map < 3_000; map++) world.accept([HERE, "a", "b"][map % 3]!, outputOf(map, [20]), 20);
    world.expectRead(world.read());
    expect(world.requests.map(({ mapRange }) => mapRange)).toEqual([
      [1, 2_999],
      [2, 3_000],
    ]);
  });

  it("does not fetch the segments of a hot partition all at once", () => {
    const world = new World();
    for (let map = 0; map < 30; map++) world.accept(["a", "b", "c"][map % 3]!, outputOf(map, [100 * KIB]), 10);
    world.expectRead(world.read());
    expect(world.peakBytes).toBeGreaterThan(200 * KIB);
    expect(world.peakBytes).toBeLessThan(world.fetchBytes + 101 * KIB);
  });

  it("continues at the same position if a local output has moved to another executor", () => {
    const world = new World();
    for (let map = 0; map < 4; map++) world.accept(HERE, outputOf(map, [1]));
    const segments = world.read();
    const first = segments.next().value;
    world.accept("a", outputOf(2, [1]));
    world.outputsChanged();
    world.expectRead([first, ...segments]);
  });

  it.each([[[]], [[50]], [[100, 100]]])("reads all of a segment that was recomputed with the chunks %j", (sizes) => {
    const world = new World();
    for (let map = 0; map < 3; map++) world.accept("a", outputOf(map, [100]));
    world.beforeReply = () => {
      world.beforeReply = () => undefined;
      world.held.get("a")?.splice(1, 1);
      world.accept("b", outputOf(1, sizes, 1));
      return undefined;
    };
    world.expectRead(world.read());
  });

  it("never combines chunks of two attempts", () => {
    const world = new World();
    world.accept("a", outputOf(0, [100, 100]));
    world.beforeReply = ({ chunk }) => {
      if (chunk !== 1) return undefined;
      world.held.delete("a");
      world.accept("a", outputOf(0, [100, 100], 1));
      return undefined;
    };
    expect(() => [...world.read()]).toThrow(/cannot be read to its end/);
  });

  it.each<[string, FetchOutcome | undefined, object]>([
    ["damaged", undefined, {}],
    ["in a malformed reply", { body: Uint8Array.of(1, 0, 0, 0) }, {}],
    ["on an unreachable executor", { error: "no answer", isUnreachable: true }, { isUnreachable: true }],
  ])("reports an output that is %s", (_, outcome, details) => {
    const world = new World();
    const output = outputOf(0, [100]);
    world.accept("a", output);
    bytesOf(output)[5] = 255;
    world.beforeReply = () => outcome;
    const fetch = { shuffleId: 7, mapPartition: 0, executorId: "a", ...details };
    expect(() => [...world.read()]).toThrow(expect.objectContaining({ code: "FETCH_FAILED", fetch }));
  });
});

it("a holder serves small and large chunks from disk, and a missing file fails only its own checksum", async () => {
  const directory = mkdtempSync(join(tmpdir(), "segments-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const stored = Array.from({ length: 80 }, (_, map) => outputOf(map, [map % 25 === 1 ? 300 * KIB : 30]));
  const outputs = stored.map((output, map): HeldOutput => {
    const path = join(directory, String(map));
    if (map % 10 === 1) return output;
    if (map !== 7) writeFileSync(path, bytesOf(output));
    return { ...output, location: { at: "disk", path, offset: 0, length: bytesOf(output).length, crc32: 0 } };
  });
  const { length, content } = serveSegments(outputs, { shuffleId: 0, reducePartition: 1, mapRange: [0, 80] });
  const body = Buffer.isBuffer(content) ? content : await buffer(content);
  expect(body.length).toBe(length);
  const isIntact = decodeSegmentsReply(body).map((segment) => crc32(segment.bytes) === segment.crc32);
  expect(isIntact).toEqual(stored.map((_, map) => map !== 7));
  expect(serveSegments(outputs, { shuffleId: 0, reducePartition: 2, mapRange: [0, 80] }).length).toBe(4);
});

it("the main thread tries again after a pause if an executor does not answer", async () => {
  const times: number[] = [];
  const segments = async () => {
    if (times.push(performance.now()) > 1) return Uint8Array.of(7);
    throw new VolleyError("FETCH_FAILED", "not responding", { cause: new Error("EHOSTUNREACH") });
  };
  const first = { mapPartition: 0, attempt: 0, executorId: "a", meanSegmentBytes: 1 };
  const fetches = new SegmentFetches({ segments }, async () => ({
    complete: true,
    outputs: [first],
    executors: new Map(),
  }));
  const address = { executorId: "a", incarnation: "", host: "127.0.0.1", port: 1 };
  fetches.start({ id: 1, address, first, request: { shuffleId: 0, reducePartition: 0, mapRange: [0, 1] } });
  expect(await fetches.take(1)).toEqual({ body: Uint8Array.of(7) });
  expect(times[1]! - times[0]!).toBeGreaterThan(400);
});

/** An in-memory TaskIo backed by Maps. */

import type { ListOptions } from "@volley/engine/compiler/prepare-tools.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { MapOutput } from "@volley/engine/runtime/shuffle/map-output.js";
import { segmentOf } from "@volley/engine/runtime/shuffle/segment-of.js";
import { SpillHistory } from "@volley/engine/runtime/spill/spill-history.js";
import type { FileSplit, OutputFile, TaskIo } from "@volley/engine/runtime/task/task-io.js";
import { TaskProgress } from "@volley/engine/runtime/task/task-progress.js";
import { TaskState } from "@volley/engine/runtime/task/task-state.js";
import { blockName } from "@volley/engine/wire/block-id.js";

/** Files, cached partitions and sources by name. */
export class LocalStore {
  readonly files = new Map<string, Uint8Array>();
  /** The chunk size of file reads. It is small, so that lines span chunks. */
  chunkBytes = 7;
  /** Reads that have begun and not ended. */
  openReads = 0;
  readonly blocks = new Map<string, Uint8Array>();

  putText(path: string, text: string): void {
    this.files.set(path, new TextEncoder().encode(text));
  }

  /** Totals over all tasks. */
  readonly metrics = {
    rowsRead: 0,
    bytesRead: 0,
    shuffleBytesRead: 0,
    shuffleRowsRead: 0,
    shuffleBytesWritten: 0,
    shuffleRowsWritten: 0,
    spilledBytes: 0,
    cacheHits: 0,
    cacheMisses: 0,
    resultBytes: 0,
  };

  text(path: string): string {
    return new TextDecoder().decode(this.files.get(path) as Uint8Array);
  }

  putSource(rddId: number, partition: number, bytes: Uint8Array): void {
    this.blocks.set(blockName({ kind: "source", rddId, partition }), bytes);
  }

  hasSource(rddId: number): boolean {
    return this.blocks.has(blockName({ kind: "source", rddId, partition: 0 }));
  }

  removeRdd(rddId: number): void {
    for (const name of this.blocks.keys()) {
      if (name.startsWith(`rdd_${rddId}_`)) this.blocks.delete(name);
    }
  }

  /** Splits of the files whose path begins with one of `paths`. */
  list(paths: readonly string[], { minPartitions, combineSmall }: ListOptions): FileSplit[][] {
    const named = [...this.files.keys()]
      .filter((file) => paths.some((path) => file === path || file.startsWith(`${path}/`)))
      .sort();
    if (named.length === 0) throw new VolleyError("FILE_NOT_FOUND", `${paths.join(", ")} does not exist`);
    const whole = named.map((path): FileSplit => {
      const fileLength = (this.files.get(path) as Uint8Array).byteLength;
      return { path, start: 0, length: fileLength, fileLength };
    });
    if (combineSmall) return [whole];
    return whole.flatMap((split) => {
      const length = Math.max(1, Math.ceil(split.fileLength / Math.max(1, minPartitions as number)));
      const parts = Math.ceil(split.fileLength / length);
      return Array.from({ length: parts }, (_, index) => [
        { ...split, start: index * length, length: Math.min(length, split.fileLength - index * length) },
      ]);
    });
  }
}

interface TaskIds {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly partition: number;
  readonly attempt: number;
}

export function localTaskIo(
  store: LocalStore,
  ids: TaskIds,
  outputsOf: (shuffleId: number) => readonly MapOutput[],
): TaskIo {
  return {
    ...ids,
    executorId: "local",
    state: new TaskState(),
    now: () => performance.now(),
    metrics: store.metrics,
    progress: new TaskProgress(),
    memory: { reserve: () => true, release: () => undefined },
    spills: new SpillHistory(undefined),
    readBlock(id) {
      const bytes = store.blocks.get(blockName(id));
      if (bytes === undefined) throw new VolleyError("BLOCK_LOST", `${blockName(id)} does not exist`);
      return bytes;
    },
    readCached: (id) => store.blocks.get(blockName(id)),
    putCached(id, bytes) {
      store.blocks.set(blockName(id), bytes);
      return true;
    },
    *readSegments(shuffleId, reducePartition, mapRange) {
      for (const { bytes, partitions, offsets } of outputsOf(shuffleId).slice(...(mapRange ?? []))) {
        const segment = segmentOf(partitions, reducePartition);
        const from = offsets[segment] ?? 0;
        const until = offsets[segment + 1] ?? 0;
        if (segment >= 0 && until > from) yield (bytes as Uint8Array).subarray(from, until);
      }
    },
    *readFile({ path, start }) {
      const bytes = store.files.get(path) as Uint8Array;
      store.openReads++;
      try {
        for (let at = start; at < bytes.byteLength; at += store.chunkBytes)
          yield bytes.subarray(at, at + store.chunkBytes);
      } finally {
        store.openReads--;
      }
    },
    createOutput: (directory, name) => localOutput(store, `${directory}/${name}`),
    createSpill: () => {
      throw new Error("should not be reached: memory is unlimited");
    },
    *runProcess(command, _env, input) {
      if (command[0] !== "cat")
        throw new VolleyError("PROCESS_FAILED", `${command.join(" ")} is not a supported program`);
      yield* input;
    },
    crc32,
    isUtf8,
    allocate: (length) => new Uint8Array(length),
    checkCancelled: () => undefined,
  };
}

function localOutput(store: LocalStore, path: string): OutputFile {
  const chunks: Uint8Array[] = [];
  return {
    write: (bytes) => void chunks.push(bytes.slice()),
    close() {
      const all = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.byteLength, 0));
      let at = 0;
      for (const chunk of chunks) {
        all.set(chunk, at);
        at += chunk.byteLength;
      }
      store.files.set(path, all);
      return { bytes: all.byteLength, crc32: crc32(all) };
    },
    abort: () => undefined,
  };
}

function isUtf8(bytes: Uint8Array): boolean {
  return !new TextDecoder().decode(bytes).includes("\uFFFD");
}

function crc32(bytes: Uint8Array, before = 0): number {
  let crc = ~before;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
  }
  return ~crc >>> 0;
}

/**
 * The object file format: a header followed by frames. The header is a magic number, and the versions of the file and of
 * its blocks (both little-endian uint16). Each frame has a length and a checksum (both little-endian
 * uint32) and a block. Any valid row round-trips unchanged. Instances of user classes are supported only within one
 * application (checkpoints), and are not allowed in files that outlive it.
 *
 * A file of `durable` has a frame with its label and its name before the others, and an empty frame after them.
 */

import { readBatches } from "../../columnar/block-reader.js";
import { BlockWriter } from "../../columnar/block-writer.js";
import { BLOCK_FORMAT } from "../../columnar/ipc/arrow-schema.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { VolleyError } from "../../lib/errors.js";
import type { FileSplit, OutputFile, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { partName } from "../text/text-output.js";
import { attemptOutputName } from "./output-name.js";

/** "VOLO" */
const MAGIC = [0x56, 0x4f, 0x4c, 0x4f];
const FILE_FORMAT = 1;
const HEADER = new Uint8Array([...MAGIC, FILE_FORMAT, 0, BLOCK_FORMAT, 0]);
const FRAME_HEAD_BYTES = 8;
/** A frame ends at either limit. A reader holds one frame in memory at a time. */
const FRAME_ROWS = 16_384;
const FRAME_BYTES = 8 << 20;
/** Far larger than any frame this engine writes, so a larger length indicates corruption. */
const FRAME_BYTES_MAX = 2 ** 31;

/** An empty class registry, for files that outlive the application. */
const NO_CLASSES: ClassRegistry = {
  idOf: () => undefined,
  byId: () => {
    throw new VolleyError(
      "FILE_DAMAGED",
      "the file contains a class instance, which can only be read by the application that wrote it",
    );
  },
};

function classesFor(keepsClasses: boolean, classes: ClassRegistry): ClassRegistry {
  return keepsClasses ? classes : NO_CLASSES;
}

export class ObjectOutput {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #file: OutputFile;
  readonly #name: string;
  readonly #isLabeled: boolean;
  #writer: BlockWriter;
  #framed = 0;
  #rows = 0;

  constructor(io: TaskIo, directory: string, keepsClasses: boolean, classes: ClassRegistry, label?: string) {
    this.#io = io;
    this.#classes = classesFor(keepsClasses, classes);
    this.#writer = new BlockWriter(this.#classes);
    this.#name = attemptOutputName(partName(io.partition), io.taskId);
    this.#file = io.createOutput(directory, partName(io.partition));
    this.#isLabeled = label !== undefined;
    this.#file.write(HEADER);
    if (label !== undefined) this.#writeFrame(new TextEncoder().encode(`${label}/${partName(io.partition)}`));
  }

  push(row: unknown): void {
    this.#writer.push(row);
    this.#rows++;
    if (++this.#framed >= FRAME_ROWS || this.#writer.encodedBytes >= FRAME_BYTES) this.#flush();
  }

  #flush(): void {
    if (this.#framed === 0) return;
    this.#writeFrame(this.#writer.finish());
    this.#writer = new BlockWriter(this.#classes);
    this.#framed = 0;
  }

  #writeFrame(block: Uint8Array): void {
    const head = new DataView(new ArrayBuffer(FRAME_HEAD_BYTES));
    head.setUint32(0, block.byteLength, true);
    head.setUint32(4, this.#io.crc32(block), true);
    this.#file.write(new Uint8Array(head.buffer));
    this.#file.write(block);
  }

  /** `[file name, bytes, crc32, rows]`. */
  finish(): [string, number, number, number] {
    this.#flush();
    if (this.#isLabeled) this.#writeFrame(new Uint8Array(0));
    const { bytes, crc32 } = this.#file.close();
    return [this.#name, bytes, crc32, this.#rows];
  }
}

/** Batches of the rows of object files. */
export function* objectBatches(
  io: TaskIo,
  splits: readonly FileSplit[],
  keepsClasses: boolean,
  classes: ClassRegistry,
  isLabeled = false,
): Generator<BatchView> {
  const scan = currentScan();
  for (const split of scan.parts(splits, ({ fileLength }) => fileLength)) {
    let bytes = 0;
    for (const block of isLabeled ? labeledFrames(io, split) : frames(io, split)) {
      bytes += block.byteLength;
      scan.reach(bytes / split.fileLength);
      for (const batch of readBatches(block, classesFor(keepsClasses, classes))) {
        io.checkCancelled();
        io.metrics.rowsRead += batch.rowCount;
        yield batch;
      }
    }
  }
}

function* labeledFrames(io: TaskIo, split: FileSplit): Generator<Uint8Array> {
  // The label is the file's directory below the path of `durable`. In a cloud store, the name of a saved file ends with a tag.
  const expected = /(rows-[^/]+\/(?:run-[^/]+\/)?part-\d+)[^/]*$/.exec(split.path)?.[1];
  const damaged = (problem: string) =>
    new VolleyError(
      "FILE_DAMAGED",
      `${split.path} ${problem}. Remove its directory, and durable computes the rows again`,
    );
  let isFirst = true;
  for (const block of frames(io, split)) {
    if (isFirst && new TextDecoder().decode(block) !== expected) throw damaged("belongs to another partition or run");
    if (block.length === 0) return;
    if (!isFirst) yield block;
    isFirst = false;
  }
  throw damaged("ends too early");
}

function* frames(io: TaskIo, split: FileSplit): Generator<Uint8Array> {
  const bytes = new ByteSource(io, split);
  try {
    yield* framesOf(io, split, bytes);
  } finally {
    // The consumer may have stopped before the end of the file.
    bytes.close();
  }
}

function* framesOf(io: TaskIo, split: FileSplit, bytes: ByteSource): Generator<Uint8Array> {
  checkHeader(bytes.take(HEADER.byteLength), split.path);
  for (;;) {
    const head = bytes.take(FRAME_HEAD_BYTES);
    if (head === undefined) return;
    const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
    const length = view.getUint32(0, true);
    const block = length > FRAME_BYTES_MAX ? undefined : bytes.take(length);
    if (block === undefined) throw new VolleyError("FILE_DAMAGED", `${split.path} ends inside a frame`);
    if (io.crc32(block) !== view.getUint32(4, true))
      throw new VolleyError("FILE_DAMAGED", `a checksum of ${split.path} does not match`);
    yield block;
  }
}

/** The first files have 0 as the version of their blocks, which are of version 2. */
function checkHeader(header: Uint8Array | undefined, path: string): void {
  if (header === undefined || MAGIC.some((byte, index) => byte !== header[index]))
    throw new VolleyError("FILE_DAMAGED", `${path} was not written by saveAsObjectFile`);
  const versions = new DataView(header.buffer, header.byteOffset + MAGIC.length);
  if (versions.getUint16(0, true) <= FILE_FORMAT && versions.getUint16(2, true) <= BLOCK_FORMAT) return;
  const message = `${path} was written by a newer version of Volley. Upgrade Volley to read it`;
  throw new VolleyError("FILE_UNSUPPORTED", message, { details: { path } });
}

/** Reads a file in pieces of the requested length. */
class ByteSource {
  readonly #chunks: Iterator<Uint8Array>;
  readonly #io: TaskIo;
  readonly #path: string;
  #chunk = new Uint8Array(0);

  constructor(io: TaskIo, split: FileSplit) {
    this.#io = io;
    this.#path = split.path;
    this.#chunks = io.readFile({ ...split, start: 0, length: split.fileLength })[Symbol.iterator]();
  }

  /** Returns a copy of the next `length` bytes, or undefined at the end of the file. */
  take(length: number): Uint8Array | undefined {
    const parts: Uint8Array[] = [];
    let missing = length;
    while (missing > 0) {
      if (this.#chunk.byteLength === 0 && !this.#readChunk()) break;
      const part = this.#chunk.subarray(0, missing);
      parts.push(part.slice());
      this.#chunk = this.#chunk.subarray(part.byteLength);
      missing -= part.byteLength;
    }
    if (missing === length && length > 0) return undefined;
    if (missing > 0) throw new VolleyError("FILE_DAMAGED", `${this.#path} ends too early`);
    return join(parts, length);
  }

  close(): void {
    this.#chunks.return?.();
  }

  #readChunk(): boolean {
    const next = this.#chunks.next();
    if (next.done === true) return false;
    this.#io.metrics.bytesRead += next.value.byteLength;
    this.#chunk = next.value as Uint8Array<ArrayBuffer>;
    return true;
  }
}

function join(parts: readonly Uint8Array[], length: number): Uint8Array {
  const all = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.byteLength;
  }
  return all;
}

/** A source of files in the lineage of `durable`: its files, and the partitions that a run chooses for them. */

import { randomUUID } from "node:crypto";
import type { FilePiece, PieceReader } from "@volley/engine/compiler/file-pieces.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import { hasAlwaysChanged, hashOfData } from "./durable-inputs.js";
import { pieceReaderOf } from "./durable-lineage.js";
import type { ChosenPartition, ReaderPlan } from "./durable-plan.js";
import type { Kept, ListedFile } from "./keep-partitions.js";

/** Prepares a source, or a copy of it with other parameters, and returns its splits. */
type Prepare = (source: RddNode, params?: unknown) => Promise<readonly unknown[]>;

export class ListedReader {
  readonly source: RddNode;
  /** The splits of a fresh run, except that the files may not have been scanned. */
  readonly splits: readonly unknown[];
  readonly #reader: PieceReader;
  readonly #pendingScan: PieceReader["scan"];
  readonly #prepare: Prepare;
  readonly #fresh: readonly ChosenPartition[];
  readonly #files: readonly FilePiece[];

  /** With `defersScan`, only the files that are not kept will be scanned. */
  static async list(source: RddNode, defersScan: boolean, prepare: Prepare): Promise<ListedReader> {
    const scan = defersScan ? pieceReaderOf(source)?.scan : undefined;
    return new ListedReader(source, await prepare(source, scan?.without), scan, prepare);
  }

  private constructor(source: RddNode, splits: readonly unknown[], scan: PieceReader["scan"], prepare: Prepare) {
    this.source = source;
    this.splits = splits;
    this.#reader = pieceReaderOf(source) as PieceReader;
    this.#pendingScan = scan;
    this.#prepare = prepare;
    ({ files: this.#files, partitions: this.#fresh } = this.#group(splits));
  }

  /** `pathToHash` has the local files, whose modification times do not count. */
  identify(pathToHash: ReadonlyMap<string, string>) {
    const files = this.#files.map(({ file, start, length }): ListedFile => {
      const version = hasAlwaysChanged(file) ? randomUUID() : (pathToHash.get(file.path) ?? file.version);
      const key = hashOfData({ ...file, version, copy: undefined });
      return { path: file.path, key, start, end: start + length };
    });
    const found = this.splits.length === 0 ? undefined : this.#reader.settledIn?.(this.splits[0]);
    const hashOf = (settled: unknown) => hashOfData([this.source.site.operator, settled]);
    const settled = hashOf(found?.settled);
    const [firstPath, alone] = found?.alone ?? [];
    const firstKey = files.find(({ path }) => path === firstPath)?.key;
    const settledAlone = hashOf(alone);
    /** Whether a partition that begins with a file has the same rows as under what an earlier run has settled. */
    const agreesWith = (earlier: string, key: string | undefined) =>
      earlier === settled || (earlier === settledAlone && key === firstKey);
    return { files, settled, agreesWith };
  }

  /** Adds the partitions of the other files. They are those of a fresh run, without the kept files. */
  async complete({ partitions: kept, others }: Kept): Promise<ChosenPartition[]> {
    const indexes = [...others];
    let added = this.#fresh.flatMap(({ file, pieces }) =>
      inRuns(pieces.map((piece, at) => [file + at, piece] as const).filter(([index]) => others.has(index))),
    );
    if (this.#pendingScan !== undefined && added.length > 0) {
      const scanned = await this.#prepare(this.source, this.#pendingScan.of(this.#splitsOf(added)));
      added = this.#group(scanned).partitions.flatMap(({ file, pieces }) =>
        inRuns(pieces.map((piece, at) => [indexes[file + at] as number, piece])),
      );
    }
    // The partitions of one file all come from the same list, and the sort is stable.
    return [...kept, ...added].sort((a, b) => a.file - b.file);
  }

  /** Returns the parameters of a source with these partitions, or undefined if the source itself has them. */
  paramsFor({ partitions }: ReaderPlan): unknown {
    const textOf = (some: readonly ChosenPartition[]) => JSON.stringify(some.map(({ file, pieces }) => [file, pieces]));
    const isOwn = this.#pendingScan === undefined && textOf(partitions) === textOf(this.#fresh);
    return isOwn ? undefined : this.#reader.withSplits(this.#splitsOf(partitions));
  }

  #splitsOf(partitions: readonly ChosenPartition[]): unknown[] {
    return partitions.map(({ file, pieces }) => {
      const fileAt = (at: number) => this.#files[file + at]?.file as InputFile;
      return this.#reader.splitOf(
        pieces.map(([start, length], at) => ({ file: fileAt(at), start, length })),
        this.splits[0],
      );
    });
  }

  /** Finds the files of some splits, each as one piece, and the partitions that refer to them. */
  #group(splits: readonly unknown[]) {
    const files: { file: InputFile; start: number; length: number }[] = [];
    const partitions = splits.map((split): ChosenPartition => {
      const pieces = this.#reader.piecesOf(split);
      for (const { file, start, length } of pieces) {
        const last = files.at(-1);
        if (start > 0 && last?.file.path === file.path && last.start + last.length === start) last.length += length;
        else files.push({ file, start, length });
      }
      return { file: files.length - pieces.length, pieces: pieces.map(({ start, length }) => [start, length]) };
    });
    return { files, partitions };
  }
}

/** Makes a partition of each run of pieces whose files follow each other. */
function inRuns(pieces: readonly (readonly [file: number, piece: [number, number]])[]): ChosenPartition[] {
  const partitions: ChosenPartition[] = [];
  for (const [file, piece] of pieces) {
    const last = partitions.at(-1);
    if (last !== undefined && last.file + last.pieces.length === file) last.pieces.push(piece);
    else partitions.push({ file, pieces: [piece] });
  }
  return partitions;
}

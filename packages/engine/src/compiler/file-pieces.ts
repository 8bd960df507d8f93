/** How `durable` sees the partitions of a source as pieces of files, and how it gives the source other partitions. */

import type { InputFile } from "../runtime/files/stored-files.js";
import type { FileSplit } from "../runtime/task/task-io.js";

/** A byte range of a file. A partition has either one piece, or whole files. */
export interface FilePiece {
  readonly file: InputFile;
  readonly start: number;
  readonly length: number;
}

/** The prepared value of such a source is a list with one split of the type `S` for each partition. */
export interface PieceLayout<S = unknown> {
  piecesOf(split: S): readonly FilePiece[];
  /** Returns a split that has these pieces, and the settings of `model`. */
  splitOf(pieces: readonly FilePiece[], model: S): S;
  /**
   * Returns what the reader has settled from other files, as plain data. `alone` names the file that it was taken from, and
   * has what a read of only that file settles.
   */
  settledIn?(split: S): {
    readonly settled: unknown;
    readonly alone?: readonly [path: string, settled: unknown] | undefined;
  };
}

export interface PieceReader<P = unknown, S = unknown> extends PieceLayout<S> {
  /** Returns the parameters of a source that has exactly these splits. */
  withSplits(splits: readonly S[]): P;
  /** Set if preparing the source scans its files to find where records begin. */
  readonly scan?:
    | {
        /** The parameters of a source that leaves the scan out. Its splits must not be read. */
        readonly without: P;
        /** Returns the parameters of a source that scans only these of those splits, which cover whole files. */
        of(splits: readonly S[]): P;
      }
    | undefined;
}

export interface GivenSplits {
  /** They replace the listing. */
  readonly splits?: readonly (readonly FileSplit[])[] | undefined;
}

/** Implements `SourceOperator.pieceReader` for the sources whose prepared value is the result of `listFiles`. */
export function readerOfFileSplits<P extends GivenSplits>(params: P): PieceReader<P, readonly FileSplit[]> {
  return {
    piecesOf: (splits) =>
      splits.map(({ start, length, fileLength, ...file }) => ({ file: { ...file, size: fileLength }, start, length })),
    splitOf: (pieces) =>
      pieces.map(({ file: { size, ...file }, start, length }) => ({ ...file, start, length, fileLength: size })),
    withSplits: (splits) => ({ ...params, splits }),
  };
}

/** Helpers for combining the columns of many batches into one. */

import type { ColumnBuffers } from "../decode/column-buffers.js";
import type { ColumnLocation } from "../decode/column-location.js";
import type { BuiltColumns } from "../decode/column-source.js";

/** A column of one of the batches. */
export interface ColumnPiece {
  readonly parts: ColumnBuffers;
  readonly location: ColumnLocation;
  readonly count: number;
}

/**
 * Copies rows, indexed across all pieces, into new columns. `start` is the first row's position in the overall gather
 * order, if there is one.
 */
export type ColumnGather = (rows: Uint32Array, out: BuiltColumns, start: number) => void;

/** All the rows that will be requested, each exactly once. */
export interface GatherOrder {
  readonly order: Uint32Array;
  /** Scratch memory that may be overwritten. */
  readonly spare?: Uint8Array[];
}

/** An all-null piece has no buffers to read. */
export function isEmpty({ location }: ColumnPiece): boolean {
  return location.type.kind === "null";
}

export function childrenOf(pieces: readonly ColumnPiece[], index: number): ColumnPiece[] {
  return pieces.map((piece) => (isEmpty(piece) ? piece : { ...piece, location: piece.location.children[index]! }));
}

export function rowsOf(pieces: readonly ColumnPiece[]): number {
  return pieces.reduce((sum, { count }) => sum + count, 0);
}

/** Calls `each` with every piece that has buffers, and the index of its first row. */
export function eachPiece(pieces: readonly ColumnPiece[], each: (piece: ColumnPiece, start: number) => void): void {
  let start = 0;
  for (const piece of pieces) {
    if (!isEmpty(piece)) each(piece, start);
    start += piece.count;
  }
}

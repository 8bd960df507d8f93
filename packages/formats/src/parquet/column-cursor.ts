/** Reads the values of one top-level Parquet column, row by row. */

import type { DecodedArray, RowGroup, SchemaTree } from "hyparquet";
import type { ByteRange } from "../read/merged-ranges.js";
import { damagedFile, type RandomAccess } from "../read/random-access.js";
import { type Assembler, assemblerOf, leafPathsOf } from "./assemble-nested.js";
import { ColumnPages, chunkStart } from "./column-pages.js";
import { CodedPage } from "./flat-pages.js";
import { LeafCursor } from "./leaf-cursor.js";

/** The compressed bytes that the columns of a task read ahead in total. */
const READ_AHEAD_BYTES = 32 << 20;

export class ColumnCursor {
  /** The current page, which generated code reads directly. If it has `codes`, they are the indexes of its rows' `values`. */
  values: ArrayLike<unknown> = [];
  codes: Int32Array | undefined;
  /** The rows of the page, and the index of the next one. */
  length = 0;
  at = 0;
  /** Whether the bigints of a dictionary become numbers where that is exact, which saves converting them in each row. */
  wantsNumbers = false;
  #dictionary: DecodedArray | undefined;
  #entries: unknown[] = [];
  readonly #root: SchemaTree;
  readonly #column: SchemaTree;
  readonly #decodesVectors: boolean;
  /** Undefined for a column that is not nested. */
  readonly #assembler: Assembler | undefined;
  #read: () => unknown = () => undefined;

  constructor(root: SchemaTree, column: SchemaTree, decodesVectors: boolean) {
    this.#root = root;
    this.#column = column;
    this.#decodesVectors = decodesVectors;
    this.#assembler = isFlat(column) ? undefined : assemblerOf(column);
  }

  /** Returns the column's chunks in a row group that are small enough to be read at once. */
  wholeChunks({ columns }: RowGroup): ByteRange[] {
    return this.#leavesIn(columns).flatMap(({ chunk }) => {
      const length = Number(chunk?.total_compressed_size);
      return chunk !== undefined && length <= readAheadOf(columns) ? [{ start: chunkStart(chunk), length }] : [];
    });
  }

  startRowGroup({ columns }: RowGroup, input: RandomAccess): void {
    const leaves = this.#leavesIn(columns).map(({ nodes, names, chunk }) => {
      if (chunk === undefined) throw damagedFile(input.path, `a row group lacks the column "${names.join(".")}"`);
      return new ColumnPages(input, chunk, [this.#root, ...nodes], readAheadOf(columns), this.#decodesVectors);
    });
    this.#read =
      this.#assembler?.(leaves.map((pages) => new LeafCursor(input.path, pages))) ?? (() => this.#nextOf(leaves[0]!));
    this.length = 0;
    this.at = 0;
  }

  /** Returns the leaves that are read, each with its chunk in a row group. */
  #leavesIn(columns: RowGroup["columns"]) {
    const own = columns.flatMap(({ meta_data: chunk }) =>
      chunk?.path_in_schema[0] === this.#column.element.name ? chunk : [],
    );
    const pathToChunk = new Map(own.map((chunk) => [JSON.stringify(chunk.path_in_schema), chunk]));
    return leafPathsOf(this.#column).map((nodes) => {
      const names = nodes.map(({ element }) => element.name);
      return { nodes, names, chunk: pathToChunk.get(JSON.stringify(names)) };
    });
  }

  next(): unknown {
    return this.#read();
  }

  #nextOf(pages: ColumnPages): unknown {
    while (this.at === this.length) {
      const page = pages.next();
      this.values = page instanceof CodedPage ? this.#entriesOf(page.dictionary) : page;
      this.codes = page instanceof CodedPage ? page.codes : undefined;
      this.length = (this.codes ?? this.values).length;
      this.at = 0;
    }
    return this.values[this.codes === undefined ? this.at++ : this.codes[this.at++]!];
  }

  /** Returns the value of each code. The pages of a chunk share them, and a BigInt64Array would allocate a bigint for each row. */
  #entriesOf(dictionary: DecodedArray): unknown[] {
    if (dictionary !== this.#dictionary) {
      this.#dictionary = dictionary;
      const isNumber = (value: unknown) =>
        this.wantsNumbers && typeof value === "bigint" && Number.isSafeInteger(Number(value));
      this.#entries = Array.from<unknown, unknown>(dictionary, (value) => (isNumber(value) ? Number(value) : value));
      this.#entries.push(null);
    }
    return this.#entries;
  }
}

export function isFlat({ children, element }: SchemaTree): boolean {
  return children.length === 0 && element.repetition_type !== "REPEATED";
}

function readAheadOf(columns: RowGroup["columns"]): number {
  return Math.ceil(READ_AHEAD_BYTES / columns.length);
}

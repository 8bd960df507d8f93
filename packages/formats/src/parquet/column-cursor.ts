/** Reads the values of one top-level Parquet column, row by row. */

import type { DecodedArray, RowGroup, SchemaTree } from "hyparquet";
import { assembleNested } from "hyparquet/src/assemble.js";
import { DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { VALUES_MAX } from "../read/memory-limits.js";
import type { ByteRange } from "../read/merged-ranges.js";
import { damagedFile, decoding, type RandomAccess, unsupportedFile } from "../read/random-access.js";
import { ColumnPages, chunkStart } from "./column-pages.js";

/** Nested values are assembled from their leaf columns for this many rows at a time. */
const NESTED_BATCH_ROWS = 1024;
/** The compressed bytes that the columns of a task read ahead in total. */
const READ_AHEAD_BYTES = 32 << 20;

/** A leaf of a nested column, and the rows that have been decoded but not assembled. */
interface Leaf {
  readonly path: string;
  readonly pages: ColumnPages;
  readonly rows: unknown[];
}

export class ColumnCursor {
  /** The values that have been decoded, and the index of the next one. Generated code reads them directly. */
  values: ArrayLike<unknown> = [];
  at = 0;
  readonly #input: RandomAccess;
  readonly #root: SchemaTree;
  readonly #column: SchemaTree;
  readonly #decodesVectors: boolean;
  #leaves: readonly Leaf[] = [];

  constructor(input: RandomAccess, root: SchemaTree, column: SchemaTree, decodesVectors: boolean) {
    this.#decodesVectors = decodesVectors && isFlat(column);
    this.#input = input;
    this.#root = root;
    this.#column = column;
  }

  /** Returns the column's chunks in a row group that are small enough to be read at once. */
  wholeChunks({ columns }: RowGroup): ByteRange[] {
    return columns.flatMap(({ meta_data: chunk }) => {
      const length = Number(chunk?.total_compressed_size);
      const isWhole = chunk?.path_in_schema[0] === this.#column.element.name && length <= readAheadOf(columns);
      return isWhole ? [{ start: chunkStart(chunk), length }] : [];
    });
  }

  /** `input` reads the same file as the cursor's own. */
  startRowGroup({ columns }: RowGroup, input: RandomAccess): void {
    const { name } = this.#column.element;
    this.#leaves = columns.flatMap(({ meta_data: chunk }) => {
      if (chunk?.path_in_schema[0] !== name) return [];
      const pages = new ColumnPages(
        input,
        chunk,
        this.#schemaPath(chunk.path_in_schema),
        readAheadOf(columns),
        this.#decodesVectors,
      );
      return [{ path: chunk.path_in_schema.join("."), pages, rows: [] }];
    });
    if (this.#leaves.length === 0) throw damagedFile(this.#input.path, `a row group lacks the column "${name}"`);
    this.values = [];
    this.at = 0;
  }

  next(): unknown {
    while (this.at === this.values.length) {
      this.values = isFlat(this.#column) ? this.#leaves[0]!.pages.next() : this.#assembleBatch();
      this.at = 0;
    }
    return this.values[this.at++];
  }

  #assembleBatch(): ArrayLike<unknown> {
    const batch = new Map<string, DecodedArray>(
      this.#leaves.map((leaf) => [leaf.path, takeRows(leaf, this.#input.path)]),
    );
    decoding(this.#input.path, () => assembleNested(batch, this.#column, DEFAULT_PARSERS));
    return batch.get(this.#column.element.name) as DecodedArray;
  }

  #schemaPath(names: readonly string[]): SchemaTree[] {
    const path = [this.#root];
    for (const name of names) {
      const child = path.at(-1)?.children.find(({ element }) => element.name === name);
      if (child === undefined) throw damagedFile(this.#input.path, `its schema lacks the column "${names.join(".")}"`);
      path.push(child);
    }
    return path;
  }
}

export function isFlat({ children, element }: SchemaTree): boolean {
  return children.length === 0 && element.repetition_type !== "REPEATED";
}

function readAheadOf(columns: RowGroup["columns"]): number {
  return Math.ceil(READ_AHEAD_BYTES / columns.length);
}

/** The last decoded row is held back while there are more pages, because a list can continue on the next page. */
function takeRows({ path, pages, rows }: Leaf, file: string): unknown[] {
  const { valuesLeft } = pages;
  while (rows.length === 0 || (rows.length <= NESTED_BATCH_ROWS && pages.hasNext)) {
    if (valuesLeft - pages.valuesLeft > VALUES_MAX)
      throw unsupportedFile(file, `the lists in column "${path}" are too long to fit in memory`);
    const page = pages.next(rows);
    if (page !== rows) for (const value of page) rows.push(value);
  }
  return rows.splice(0, NESTED_BATCH_ROWS);
}

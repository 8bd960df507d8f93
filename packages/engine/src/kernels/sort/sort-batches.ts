/**
 * Sorts columnar batches of pairs by key into new batches, without materializing keys or values. Returns undefined if
 * the batches' columns are incompatible, or if the keys cannot be ordered by their bytes or numeric values.
 */
import { BlockWriter } from "../../columnar/block-writer.js";
import { ColumnBatch } from "../../columnar/column-batch.js";
import { type ColumnType, cloneType, mergeTypes, type StructType, widenNulls } from "../../columnar/column-type.js";
import { type ColumnLocation, locateColumn } from "../../columnar/decode/column-location.js";
import { type BuiltColumns, InMemorySource, type LazyColumn } from "../../columnar/decode/column-source.js";
import { ColumnDecoder } from "../../columnar/decode/decode-column.js";
import type { ColumnGather, ColumnPiece } from "../../columnar/take/column-pieces.js";
import { joinBytes } from "../../columnar/take/gather-bytes.js";
import {
  canGather,
  columnGather,
  joinBooleans,
  joinNumbers,
  joinTimes,
  joinTimeWords,
} from "../../columnar/take/gather-columns.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { type SortColumn, sortColumns } from "./sort-indices.js";
import { toSortableStrings } from "./sort-strings.js";

/** Longer tuple keys are compared as values, since their first elements most likely decide the order. */
const TUPLE_WIDTH_MAX = 4;
/** Limited by 32-bit offsets, and close to the maximum buffer size. */
const BYTES_MAX = 2 ** 32 - 2 ** 16;
/** Target size of an output batch in bytes, so that its columns stay in a core's cache. */
const OUTPUT_BYTES = 1 << 18;
const OUTPUT_ROWS_MAX = 4096;
/** The limit of an output batch whose rows are larger than the average. */
const UNEVEN_BYTES_MAX = 4 << 20;

/** Batches of pairs with a common type. */
export class PairBatches {
  readonly #batches: readonly ColumnBatch[];
  readonly #type: StructType;
  readonly #classes: ClassRegistry;
  readonly rowCount: number;
  /** Buffers in which the string keys were concatenated for sorting. The first output column reuses them. */
  #spare: Uint8Array[] = [];

  /** Returns undefined unless all rows are columnar pairs whose types can be merged into one. */
  static of(batches: readonly BatchView[], classes: ClassRegistry): PairBatches | undefined {
    const type = pairType(batches);
    if (batches.reduce((sum, batch) => sum + batch.byteLength, 0) > BYTES_MAX) return undefined;
    return type && new PairBatches(batches as readonly ColumnBatch[], type, classes);
  }

  private constructor(batches: readonly ColumnBatch[], type: StructType, classes: ClassRegistry) {
    this.#batches = batches;
    this.#type = type;
    this.#classes = classes;
    this.rowCount = batches.reduce((sum, batch) => sum + batch.rowCount, 0);
  }

  /** Returns the row indices in default key order. Equal keys keep their input order. */
  order(ascending: boolean): Uint32Array | undefined {
    const columns = sortableColumns(this.#pieces(0), this.#typeOf(0));
    if (columns === undefined) return undefined;
    this.#spare = columns.flatMap((column) => ("hasZeros" in column ? [column.bytes] : []));
    return sortColumns(columns, this.rowCount, ascending);
  }

  /** Yields batches of the rows in the given order. */
  *inOrder(order: Uint32Array): Generator<BatchView> {
    const location = locateColumn(this.#type, 0, 0, true);
    for (const { rowCount, columns } of this.#columns(location, order)) {
      const decoder = new ColumnDecoder(new InMemorySource(columns), this.#classes);
      yield new ColumnBatch(rowCount, { kind: "tuple", width: 2 }, location, decoder);
    }
  }

  /** Like `inOrder`, but yields each batch as a block, which is overwritten by the next one. */
  *blocksInOrder(order: Uint32Array): Generator<Uint8Array> {
    let scratch = new Uint8Array(0);
    const allocate = (length: number) => {
      if (length > scratch.length) scratch = new Uint8Array(length + (length >> 2));
      return scratch.subarray(0, length);
    };
    for (const { rowCount, columns } of this.#columns(locateColumn(this.#type, 0, 0), order)) {
      const writer = new BlockWriter(this.#classes, { allocate });
      const built: BuiltColumns = { nodes: [rowCount, 0], buffers: [new Uint8Array(0)] };
      for (const column of columns) column.make(built);
      writer.pushColumns(this.#type, rowCount, () => built);
      yield writer.finish();
    }
  }

  /** Yields the key and value columns of each output batch. */
  *#columns({ children }: ColumnLocation, order: Uint32Array): Generator<{ rowCount: number; columns: LazyColumn[] }> {
    const gathers = children.map((_, element) => this.#gather(element, order));
    for (const [from, until] of this.#outputRanges(order)) {
      const rows = order.subarray(from, until);
      const columns = gathers.map((gather, element): LazyColumn => {
        const { node, buffer } = children[element]!;
        return { node, buffer, make: (to) => gather(rows, to, from) };
      });
      yield { rowCount: rows.length, columns };
    }
  }

  /** Gathers the keys or the values in the given order. Nothing is copied until they are first accessed. */
  #gather(element: number, order: Uint32Array): ColumnGather {
    let gather: ColumnGather | undefined;
    return (rows, to, start) => {
      gather ??= columnGather(this.#pieces(element), this.#typeOf(element), { order, spare: this.#spare.splice(0) });
      gather(rows, to, start);
    };
  }

  /** Cuts the order into batches. If some rows are far larger than the average, their batches have fewer rows. */
  *#outputRanges(order: Uint32Array): Generator<readonly [from: number, until: number]> {
    const step = this.#rowsPerBatch();
    const isUneven = this.#batches.some(({ byteLength, rowCount }) => byteLength * step > UNEVEN_BYTES_MAX * rowCount);
    const rowBytes = isUneven ? this.#rowBytes() : undefined;
    for (let from = 0, until = 0; from < order.length; from = until) {
      const last = Math.min(order.length, from + step);
      if (rowBytes === undefined) {
        until = last;
      } else {
        for (let bytes = 0; until < last && bytes < UNEVEN_BYTES_MAX; until++) bytes += rowBytes[order[until]!]!;
      }
      yield [from, until];
    }
  }

  /** Returns, for each row, the average size of the rows of its batch. */
  #rowBytes(): Float32Array {
    const sizes = new Float32Array(this.rowCount);
    let at = 0;
    for (const { byteLength, rowCount } of this.#batches) {
      sizes.fill(byteLength / rowCount, at, at + rowCount);
      at += rowCount;
    }
    return sizes;
  }

  #rowsPerBatch(): number {
    const bytes = this.#batches.reduce((sum, batch) => sum + batch.byteLength, 0);
    const rows = Math.floor((OUTPUT_BYTES * this.rowCount) / Math.max(1, bytes));
    return Math.min(OUTPUT_ROWS_MAX, Math.max(1, rows));
  }

  #typeOf(element: number): ColumnType {
    return this.#type.fields[element]?.type as ColumnType;
  }

  #pieces(element: number): ColumnPiece[] {
    return this.#batches.map(({ location, decoder, rowCount }) => {
      return { parts: decoder.parts, location: location.children[element]!, count: rowCount };
    });
  }
}

/** Returns a common pair type that all batches can be gathered as, or undefined if there is none. */
function pairType(batches: readonly BatchView[]): StructType | undefined {
  const types: StructType[] = [];
  for (const batch of batches) {
    if (!(batch instanceof ColumnBatch) || batch.shape.kind !== "tuple" || batch.shape.width !== 2) return undefined;
    const type = batch.location.type as StructType;
    if (types.at(-1) !== type) types.push(type);
  }
  const [first] = types;
  if (first === undefined) return undefined;
  let merged = cloneType(first) as StructType;
  for (const type of types) {
    const wider = mergeTypes(merged, type);
    if (wider === undefined) return undefined;
    if (wider !== merged) merged = cloneType(wider) as StructType;
    widenNulls(merged, type);
  }
  return types.every((type) => canGather(type, merged)) ? merged : undefined;
}

/** Converts keys to numeric (including Dates and booleans) and string sort columns, one per tuple element. */
function sortableColumns(pieces: readonly ColumnPiece[], type: ColumnType): SortColumn[] | undefined {
  if (pieces.some(({ parts, location }) => location.type.kind === "null" || parts.hasNulls(location))) return undefined;
  switch (type.kind) {
    case "int32":
      return [joinNumbers(pieces, Int32Array)];
    case "float64":
      return [joinNumbers(pieces, Float64Array)];
    case "date":
      return [joinTimes(pieces)];
    case "time":
      return joinTimeWords(pieces);
    case "bool":
      return [joinBooleans(pieces)];
    case "utf8": {
      const { bytes, offsets } = joinBytes(pieces);
      return [toSortableStrings(bytes.subarray(0, offsets.at(-1)), offsets)];
    }
    case "struct":
      return type.form === "tuple" && type.fields.length <= TUPLE_WIDTH_MAX ? tupleColumns(pieces, type) : undefined;
    default:
      return undefined;
  }
}

function tupleColumns(pieces: readonly ColumnPiece[], type: StructType): SortColumn[] | undefined {
  const columns: SortColumn[] = [];
  for (const [index, field] of type.fields.entries()) {
    const own = pieces.map((piece) => ({ ...piece, location: piece.location.children[index]! }));
    const parts = field.type.kind === "struct" ? undefined : sortableColumns(own, field.type);
    if (parts === undefined) return undefined;
    columns.push(...parts);
  }
  return columns;
}

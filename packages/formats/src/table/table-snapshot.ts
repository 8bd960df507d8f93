/** One version of a Delta Lake or Iceberg table, as plain data. The scans of RDDs and of `volley/sql` read it. */

import type { InputFile } from "volley/extend";
import type { InputListing } from "volley/internal";
import type { RowRange } from "../read/format-reader.js";

/**
 * The type of a column. A primitive type has its name in Delta's protocol, such as "long" or "timestamp_ntz". Only Iceberg
 * has "time", "uuid", "timestamp_ns" and "timestamp_ntz_ns". A string with `isJson` holds the text of free-form values.
 */
export type TableType =
  | { readonly kind: "primitive"; readonly name: string; readonly isJson?: true }
  | { readonly kind: "decimal"; readonly precision: number; readonly scale: number }
  | { readonly kind: "array"; readonly element: TableType; readonly forbidsNull?: boolean }
  | { readonly kind: "map"; readonly key: TableType; readonly value: TableType; readonly forbidsNull?: boolean }
  | { readonly kind: "struct"; readonly fields: readonly TableField[] };

/**
 * A constant of a `TableType`. A scalar is text, in which times are in ISO 8601 and bytes are hexadecimal. A struct is the
 * array of the values of its fields, and a map is an array of pairs.
 */
export type TableValue = string | null | readonly TableValue[];

/** A column of a table, or a field of a struct in it. */
export interface TableField {
  /** What a statement says of a field that is yet to be created. */
  readonly declaration?: { readonly isNotNull: boolean; readonly comment: string | undefined };
  /** The name that users see. */
  readonly name: string;
  /** The name in data files and in the log. It differs from `name` only with column mapping. */
  readonly physicalName: string;
  /** The physical name in the schema of a table that does not map columns. No file should use it. */
  readonly unusedPhysicalName?: string | undefined;
  /** The Parquet field id, if the table maps columns by id. It then identifies the field instead of `physicalName`. */
  readonly id?: number | undefined;
  /** The Parquet field id that writers store, if the table maps columns in any way. */
  readonly fieldId?: number | undefined;
  /** Whether the field is NOT NULL. In a type, the same property concerns the elements of an array or the values of a map. */
  readonly forbidsNull?: boolean | undefined;
  /** The names that the field may have in a file without field ids, if the table has a name mapping. */
  readonly mappedNames?: readonly string[] | undefined;
  /** The value in the rows of a file that lacks the field. The default is null. */
  readonly initialDefault?: TableValue | undefined;
  /** The type of the values. */
  readonly type: TableType;
}

/** The position of the bitmap of a data file's deleted rows. */
export interface DeletionVector {
  /** The file that has the bitmap, or the bitmap itself. */
  readonly source: InputFile | Uint8Array;
  /** The byte offset in the file. */
  readonly offset: number;
  /** The size of the bitmap in bytes. */
  readonly size: number;
  /** The number of deleted rows. */
  readonly cardinality: number;
}

/** A Parquet file with the values of some fields. It deletes the rows that have the same values. */
export interface EqualityDeletes {
  /** The Parquet file with the values of the deleted rows. */
  readonly file: InputFile;
  /** The table's columns, reduced to the fields that are compared. */
  readonly columns: readonly TableField[];
}

/** A data file. Its `partitionValues` come from the log, by the names that users see, and timestamps end in `Z`. */
export interface DataFile extends InputFile {
  /** A bitmap of deleted rows. */
  readonly deletionVector?: DeletionVector | undefined;
  /** Parquet files with the paths and indexes of deleted rows, and the path by which they name this file. */
  readonly positionDeletes?: { readonly files: readonly InputFile[]; readonly dataPath: string } | undefined;
  /** Files that delete rows by their values. */
  readonly equalityDeletes?: readonly EqualityDeletes[] | undefined;
  /** By field id, the partition values that replace `initialDefault` for this file. */
  readonly defaults?: Readonly<Record<number, TableValue>> | undefined;
  /** The number of rows that are not deleted, if the log has it. */
  readonly rowCount?: number | undefined;
}

/** A few thousand files of a Delta checkpoint, in a form that is cheap to send and to keep. */
export interface FileBlock {
  /** One line of JSON for each file: its `add` action without partition values and statistics. */
  readonly adds: string;
  /** One line for each file, which is empty if it has no statistics. */
  readonly statistics: string;
  /** The distinct partition values, as the log has them. */
  readonly partitions: readonly Readonly<Record<string, string | null>>[];
  /** For each file, an index into `partitions`. */
  readonly partitionIndexes: readonly number[];
  /** The total size of the files. */
  readonly bytes: number;
}

/** Chooses files of a block. */
export type IndexesOf = (block: FileBlock) => readonly number[];

/** Data files of which most are in blocks, so that a filter can skip them before they become objects. */
export interface PackedFiles {
  /** They may include files that have been removed, but none that has a deletion vector. */
  readonly blocks: readonly FileBlock[];
  /** The estimated number of all files. */
  readonly length: number;
  /** The estimated size of all files. */
  readonly bytes: number;
  /** Returns an empty placeholder file for each of a block's `partitions`. */
  partitionsOf(block: FileBlock): readonly DataFile[];
  /** Returns the chosen files that have not been removed, and all files outside the blocks, sorted by path. */
  unpack(indexesOf: IndexesOf): readonly DataFile[];
}

/** Returns the files that pass a test, which must also pass the placeholders of their partitions. */
export function unpackFiles(files: TableSnapshot["files"], isChosen = (_: DataFile) => true): readonly DataFile[] {
  if (!("blocks" in files)) return files.filter(isChosen);
  const unpacked = files.unpack((block) => {
    const passes = files.partitionsOf(block).map(isChosen);
    return block.partitionIndexes.flatMap((partition, index) => (passes[partition] ? index : []));
  });
  return unpacked.filter(isChosen);
}

/** The schema and the data files of one version of a table. */
export interface TableSnapshot {
  /** The absolute path or the URL of the table. */
  readonly path: string;
  /** Names the version in a plan, as in "Delta version 4". */
  readonly label: string;
  /** All columns, in order. */
  readonly columns: readonly TableField[];
  /** The names of the columns whose values are in the `partitionValues` of all files. */
  readonly partitionColumns: readonly string[];
  /** The data files, sorted by path. */
  readonly files: readonly DataFile[] | PackedFiles;
  /**
   * If it is defined, `files` are only what the log says. It checks and looks up those that are not skipped, and only its
   * results can be read.
   */
  readonly open?: ((files: readonly DataFile[]) => Promise<readonly DataFile[]>) | undefined;
  /**
   * The statistics of the files that have any, by path, as JSON text in the form of Delta's log. It is empty unless they
   * were requested. For a field that is partitioned by its hash, `bucketCount` and `bucket` are nested like `minValues`.
   */
  readonly statistics: Pick<ReadonlyMap<string, string>, "get">;
  /** Whether the bounds of floats, booleans and long decimals can be trusted, as those in a Delta log cannot. */
  readonly hasExactBounds?: boolean | undefined;
  /** Returns the hash, between 0 and 2^31, whose remainder is the bucket of a value. Returns undefined if it is unknown. */
  readonly bucketHash?: ((type: TableType, text: string) => number | undefined) | undefined;
  /**
   * Yields the deleted rows of a file as ascending ranges of row indexes, each without its end. Call it in a task. It
   * throws FILE_DAMAGED if a bitmap or a delete file is damaged. With `rows`, it may leave out the rows outside that range.
   */
  readonly deletedRows: (file: DataFile, rows?: RowRange) => Iterable<RowRange>;
}

/** One version of a Delta table. */
export interface DeltaSnapshot extends TableSnapshot {
  /** The number of the last commit, or -1 if the table is being created. */
  readonly version: number;
  readonly open: NonNullable<TableSnapshot["open"]>;
  /**
   * A save to the same table learns from it which version to start from. It says that all of `files` are read, unless they
   * are packed: the scan must then record those that it reads.
   */
  readonly listing: InputListing;
}

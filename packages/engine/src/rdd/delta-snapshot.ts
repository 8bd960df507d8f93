/** One version of a Delta Lake table, as plain data. It is shared by `deltaTable` and `volley/sql`. */

import type { InputListing } from "../lineage/input-listings.js";
import type { InputFile } from "../runtime/stored-files.js";

/** The type of a column of a Delta table. A primitive type has the protocol's name, such as "long" or "timestamp_ntz". */
export type DeltaType =
  | { readonly kind: "primitive"; readonly name: string }
  | { readonly kind: "decimal"; readonly precision: number; readonly scale: number }
  | { readonly kind: "array"; readonly element: DeltaType; readonly forbidsNull?: boolean }
  | { readonly kind: "map"; readonly key: DeltaType; readonly value: DeltaType; readonly forbidsNull?: boolean }
  | { readonly kind: "struct"; readonly fields: readonly DeltaField[] };

/** A column of a Delta table, or a field of a struct in it. */
export interface DeltaField {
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
  /** The type of the values. */
  readonly type: DeltaType;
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

/** A data file. Its `partitionValues` come from the log, by the names that users see, and timestamps end in `Z`. */
export interface DeltaFile extends InputFile {
  /** Undefined if no row of the file is deleted. */
  readonly deletionVector?: DeletionVector | undefined;
  /** The number of rows that are not deleted, if the log has it. */
  readonly rowCount?: number | undefined;
}

/** The schema and the data files of one version of a Delta table. */
export interface DeltaSnapshot {
  /** The absolute path or the URL of the table. */
  readonly path: string;
  /** The number of the last commit. */
  readonly version: number;
  /** All columns, in order. */
  readonly columns: readonly DeltaField[];
  /** The names of the columns whose values are in `partitionValues`. */
  readonly partitionColumns: readonly string[];
  /** The data files, sorted by path. */
  readonly files: readonly DeltaFile[];
  /** The JSON text of the statistics of the files that have any, by path. It is empty unless they were requested. */
  readonly statistics: ReadonlyMap<string, string>;
  /** Says that all of `files` are read. A save to the same table learns from it which version to start from. */
  readonly listing: InputListing;
  /**
   * Yields the deleted rows of a file as ascending ranges of row indexes, each without its end. Call it in a task. It
   * throws FILE_DAMAGED if the bitmap fails its checksum or does not match the log.
   */
  readonly deletedRows: (file: DeltaFile) => Iterable<readonly [start: number, end: number]>;
}

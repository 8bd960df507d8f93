import type { InputFile } from "volley/extend";
import type { FileLayout, SplitPart } from "../task/file-scan.js";
import type { TableColumn } from "../types/sql-type.js";
import type { Action } from "./table.js";

export interface FileDescription {
  readonly layout: FileLayout;
  /** The columns that the files store. */
  readonly columns: readonly TableColumn[];
  /** The stored bytes per row, from which the number of rows is estimated. */
  readonly bytesPerRow: number;
  /** Whether the writer of the first file may use Spark's legacy calendar or two-level lists, which a scan rejects. */
  readonly mayBeLegacy?: boolean | undefined;
  /** The uncompressed bytes per row of each column, if the format records them. */
  readonly bytesPerValue?: ReadonlyMap<string, number>;
  /** Each column's share of the bytes of the first file, if the format can read one column without the others. */
  readonly columnShares?: ReadonlyMap<string, number> | undefined;
}

/** The parts of reading files that depend on their format. */
export interface FileFormat {
  readonly name: FileLayout["format"];
  /** The encoding of text files, unless it is UTF-8. */
  readonly encoding?: string;
  /** `declared` are the columns of the user's schema. Without a schema, `files` is not empty. */
  describe(
    files: readonly InputFile[],
    declared: readonly TableColumn[] | undefined,
    action: Action,
  ): Promise<FileDescription>;
  /** Warns of values at the start of a file that may not be read as the user expects. `columns` are the stored ones. */
  warnOfSample?(file: InputFile, columns: readonly TableColumn[], action: Action): Promise<void>;
  /** Says what has been found out about a text file, unless it is ordinary. */
  explain?(file: InputFile, description: FileDescription, action: Action): Promise<string | undefined>;
  /** Cuts files into parts of about `bytes`, in order. A part that is a whole file has the file's size as its length. */
  cut(files: readonly InputFile[], bytes: number, description: FileDescription, action: Action): Promise<SplitPart[]>;
}

/** The rule for a column that both a `key=value` directory and a file in it have: as in Spark, the directory wins. */

import type { InputFile } from "volley/extend";
import { showValue, warnOnce } from "volley/internal";

export function isDirectoryColumn({ partitionValues = [] }: InputFile, name: string): boolean {
  return partitionValues.some(([key]) => key === name);
}

/**
 * In a task, warns of each of a file's own columns that a directory replaces. DataFrames ignore the case of names.
 *
 * @internal
 */
export function warnOfReplacedColumns(file: InputFile, namesInFile: readonly string[], ignoresCase = false): void {
  const fold = (name: string) => (ignoresCase ? name.toLowerCase() : name);
  const keys = (file.partitionValues ?? []).map(([key]) => fold(key));
  for (const name of namesInFile.filter((each) => keys.includes(fold(each))))
    warnOnce(
      "COLUMN_NAME_REPEATED",
      `Both the files and their directories have a column ${showValue(name)}. Its values come from the directories. ` +
        "To read those of a file instead, pass the path of the file itself.",
    );
}

/** The rule for a column that both a `key=value` directory and a file in it have: as in Spark, the directory wins, but only if they agree. */

import type { InputFile } from "volley/extend";
import { keysEqual } from "volley/extend";
import { exactIsoText, parseIsoDate, showValue, warnOnce } from "volley/internal";
import { isValidDate } from "volley/schema";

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

/**
 * In a task, reports a file's own value of a column if that of its directory, which replaces it, is another one.
 *
 * @internal
 */
export function checkReplacedValue(file: InputFile, name: string, value: unknown, ignoresCase = false): void {
  const isKey = (key: string) => (ignoresCase ? key.toLowerCase() === name.toLowerCase() : key === name);
  const [key, text] = file.partitionValues?.findLast(([each]) => isKey(each)) ?? [];
  if (text === undefined || agrees(value, text)) return;
  warnOnce(
    "DIRECTORY_DIFFERS",
    `the directory ${key}=${text} replaces other values that its files have for ${showValue(name)}. To read those, pass the path ` +
      'of that directory itself. To replace them, give the context the option warnings: { DIRECTORY_DIFFERS: "ignore" }',
  );
}

/** Whether nothing is lost. A value has several spellings, as `month=03` and 3 do. */
function agrees(value: unknown, text: string | null): boolean {
  if (value === null || value === undefined || value === "" || value === text) return true;
  if (text === null) return false;
  const own = isValidDate(value) ? exactIsoText(value) : String(value);
  if (own === text || (/^(true|false)$/i.test(text) && own.toLowerCase() === text.toLowerCase())) return true;
  // Doubles cannot tell long integers apart.
  if (/^-?\d+$/.test(own) && /^-?\d+$/.test(text)) return BigInt(own) === BigInt(text);
  if (Number(own) === Number(text) || (typeof value === "number" && Math.fround(Number(text)) === value)) return true;
  const time = parseIsoDate(text);
  return time !== undefined && keysEqual(time, parseIsoDate(own));
}

import { showValue, warnOnce } from "volley/internal";

/**
 * Returns the names of the columns of a CSV file, for every reader. A file without a header passes empty fields.
 *
 * As in Spark's `makeSafeHeader`, a blank name becomes `_c` and its position, and a name that is repeated in any case
 * gets its position as a suffix.
 *
 * @example columnNames(["id", "", "note", "Note"]) // ["id", "_c1", "note2", "Note3"]
 * @internal
 */
export function columnNames(header: readonly string[]): string[] {
  const keyToCount = new Map<string, number>();
  for (const field of header) keyToCount.set(field.toLowerCase(), (keyToCount.get(field.toLowerCase()) ?? 0) + 1);
  const taken = new Set(keyToCount.keys());
  return header.map((field, position) => {
    const isBlank = field.trim() === "";
    if (!isBlank && keyToCount.get(field.toLowerCase()) === 1) return field;
    let name = `${isBlank ? "_c" : field}${position}`;
    while (taken.has(name.toLowerCase())) name += "_";
    taken.add(name.toLowerCase());
    return name;
  });
}

/**
 * In a task, warns of a repeated name. A row has no field of that name, which would otherwise read as undefined.
 *
 * @internal
 */
export function warnOfRepeatedName(header: readonly string[], names: readonly string[]): void {
  const repeated = header.find((field, position) => field.trim() !== "" && names[position] !== field);
  if (repeated === undefined) return;
  const renamed = names.filter((_, position) => header[position]?.toLowerCase() === repeated.toLowerCase());
  warnOnce(
    "COLUMN_NAME_REPEATED",
    `A CSV header repeats the name ${showValue(repeated)}, so its columns are named ${renamed.join(", ")}.`,
  );
}

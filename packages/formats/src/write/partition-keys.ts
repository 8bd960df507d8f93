/** The types of a table's partition keys. A directory name has no type, so they follow from the existing values. */

import { VolleyError } from "volley";
import { parseIsoDate, warnOnce } from "volley/internal";
import { CODE_TEXT, INTEGER_TEXT, NUMBER_TEXT } from "volley/schema";

/** A key of the `key=value` directories of a table. */
export interface PartitionKey {
  /** The name, as the table spells it. */
  readonly name: string;
  /** Undefined if the key can have any value. */
  readonly type: "date" | "timestamp" | "integer" | undefined;
  /** The existing values that are numbers in another form than JavaScript's, such as Spark's `2024.0`, by that form. */
  readonly spellings?: Readonly<Record<string, string>>;
}

/** In the order in which they are tried. The grammar is the one by which readers infer types. */
const TYPES = {
  date: {
    fits: (text: string) => !/[T ]/.test(text) && parseIsoDate(text) !== undefined,
    expected: "dates, such as 2026-01-05. A Date must be at midnight UTC",
  },
  timestamp: { fits: (text: string) => parseIsoDate(text) !== undefined, expected: "timestamps" },
  integer: { fits: (text: string) => INTEGER_TEXT.test(text) && !CODE_TEXT.test(text), expected: "integers" },
} as const;

/** Returns the key with the type that all of its values have. */
export function inferPartitionKey(name: string, values: readonly (string | null | undefined)[]): PartitionKey {
  // Other writers spell null as an empty value or as NULL.
  const strings = [...new Set(values)].filter((text): text is string => Boolean(text) && text !== "NULL");
  const types = strings.length === 0 ? [] : (Object.keys(TYPES) as (keyof typeof TYPES)[]);
  const decimals = strings.filter(
    (text) => NUMBER_TEXT.test(text) && !INTEGER_TEXT.test(text) && String(Number(text)) !== text,
  );
  return {
    name,
    type: types.find((type) => strings.every(TYPES[type].fits)),
    spellings: Object.fromEntries(decimals.map((text) => [Number(text), text])),
  };
}

/**
 * Throws INVALID_DATA unless the text of a partition value fits the key's type. `isText` means that the value was a
 * string. A string among integers causes only a warning, because the key may be a code that has had only digits so far.
 *
 * @example checkPartitionValue({ name: "day", type: "date" }, "2026-01-05", true)
 */
export function checkPartitionValue({ name, type, spellings }: PartitionKey, text: string, isText: boolean): void {
  // A second directory for the same number would split its rows, and an overwrite would keep the old ones.
  const existing = isText || text === "" ? undefined : spellings?.[Number(text)];
  if (existing !== undefined && existing !== text)
    throw new VolleyError(
      "INVALID_DATA",
      `cannot save the partition value ${text}: the table has this number as ${name}=${existing}. Convert the key to a string of that form`,
    );
  if (type === undefined || text === "" || TYPES[type].fits(text)) return;
  if (type !== "integer" || !isText)
    throw new VolleyError(
      "INVALID_DATA",
      `cannot save the partition value ${JSON.stringify(text)}: the values of the table's key "${name}" are ${TYPES[type].expected}`,
    );
  warnOnce(
    "SCHEMA_GUESSED",
    `the partition key "${name}" has had only integers, and now gets other text. Readers that infer its type will return strings`,
  );
}

/**
 * The options of each format, in one table that RDDs, DataFrames and streams all check against. A route that lacks an option
 * says so with `without`, and test/data/schema/options.test.ts has the reason.
 */

import {
  Accumulator,
  type PartitionSelection,
  type ReadColumnsOptions,
  type ReadCsvOptions,
  type ReadDeltaOptions,
  type ReadIcebergOptions,
  type ReadJsonOptions,
  type SaveCsvOptions,
  type SaveDeltaOptions,
  type SaveJsonOptions,
  type SaveParquetOptions,
  type SaveRecordsOptions,
  VolleyError,
} from "volley";
import { checkOptions, type OptionRule } from "volley/extend";
import { canonicalEncoding, oneOf } from "volley/internal";
import { isRecord, isZodSchema, ticksOfTime } from "volley/schema";

type Rules<Options> = Record<keyof Options, OptionRule>;

const isLocation = (value: unknown) => value instanceof URL || (typeof value === "string" && value !== "");

const isPartitionValue = (value: unknown) =>
  value === null || value instanceof Date || ["string", "number", "bigint", "boolean"].includes(typeof value);

function isSelection(value: unknown): value is PartitionSelection {
  if (!isRecord(value)) return false;
  return Object.values(value).flat().every(isPartitionValue);
}

const SELECTION = 'an object with the values of partition columns, such as { day: "2026-01-05" }';

function areNames(value: unknown): value is string[] {
  return (
    Array.isArray(value) && value.every((name) => typeof name === "string") && new Set(value).size === value.length
  );
}

const areKeys = (keys: readonly unknown[]) => keys.length > 0 && keys.every((key) => typeof key === "string");

function textOf(maxBytes: number, expected: string): OptionRule {
  return [
    (value) => typeof value === "string" && !/[\r\n]/.test(value) && Buffer.byteLength(value) <= maxBytes,
    expected,
  ];
}

const FLAG: OptionRule = [(value) => typeof value === "boolean", "true or false"];
const SCHEMA: OptionRule = [isZodSchema, "a schema of zod 4, such as z.object({ id: z.number() })"];
const ENCODING: OptionRule = [
  (value) => typeof value === "string" && canonicalEncoding(value) !== undefined,
  'the name of an encoding, such as "utf-16" or "windows-1252"',
];
const LINES: OptionRule = [
  (value) => Number.isSafeInteger(value) && (value as number) >= 0,
  "an integer of at least 0",
];
const STRPTIME: OptionRule = [
  (value) => typeof value === "string" && value.includes("%") && !value.includes("\0"),
  'a strptime format such as "%m/%d/%Y"',
];
const TIME_ZONE: OptionRule = [isTimeZone, 'a time zone such as "America/New_York"'];
const ROOTS: OptionRule = [(value) => Array.isArray(value) && value.every(isLocation), "an array of paths or URLs"];

const NULL_TEXT = textOf(Number.POSITIVE_INFINITY, "a string without separators, quotes and line breaks");
const NULL_TEXTS: OptionRule = [
  (value) => (Array.isArray(value) ? value.length > 0 && value.every(NULL_TEXT[0]) : NULL_TEXT[0](value)),
  `${NULL_TEXT[1]}, or an array of those`,
];

/** `csvCharacters` checks how these fit together. */
const CSV = {
  header: FLAG,
  sep: textOf(1, "one ASCII character other than the quote or a line break"),
  nullValue: NULL_TEXT,
};

const READ = {
  schema: SCHEMA,
  badRecords: [
    (value) =>
      value === "fail" || value === "skip" || (value instanceof Accumulator && Array.isArray(value.copy().value)),
    '"fail", "skip" or a collectionAccumulator',
  ],
  minPartitions: [(value) => Number.isSafeInteger(value) && (value as number) > 0, "a positive integer"],
} satisfies Record<string, OptionRule>;

const PATH_COLUMN: OptionRule = [(value) => typeof value === "string" && value !== "", "the name of a new column"];

/** The options of the readers that list files, which those of tables do not. */
const FILES = { pathColumn: PATH_COLUMN, includeHidden: FLAG };

const READ_COLUMNS = {
  ...READ,
  columns: [areNames, "an array of distinct names"],
} satisfies Record<string, OptionRule>;

const READ_COLUMN_FILES = { ...READ_COLUMNS, ...FILES } satisfies Rules<ReadColumnsOptions<unknown>>;

const SAVE = {
  schema: SCHEMA,
  partitionBy: [
    (value) => areNames([value].flat()) && ![value].flat().includes(""),
    "a name or an array of distinct names, none of them empty",
  ],
  mode: oneOf("errorIfExists", "overwrite", "overwritePartitions", "append", "ignore"),
  signal: [(value) => value instanceof AbortSignal, "an AbortSignal"],
} satisfies Record<string, OptionRule>;

const SAVE_FILES = { ...SAVE, compression: oneOf("gzip"), singleFile: FLAG } satisfies Rules<SaveRecordsOptions>;

const RULES = {
  read: {
    csv: {
      ...READ,
      ...CSV,
      nullValue: NULL_TEXTS,
      ...FILES,
      encoding: ENCODING,
      timeZone: TIME_ZONE,
      quote: textOf(1, 'one ASCII character, or "" for no quoting'),
      escape: textOf(1, "one ASCII character other than the separator"),
      multiLine: FLAG,
      skip: LINES,
      footer: LINES,
      decimal: oneOf(".", ","),
      dateFormat: STRPTIME,
      timestampFormat: STRPTIME,
    } satisfies Rules<ReadCsvOptions<unknown>>,
    json: {
      ...READ,
      ...FILES,
      encoding: ENCODING,
      timeZone: TIME_ZONE,
      multiLine: FLAG,
      rowsAt: [(value) => areKeys([value].flat()), "a key, or an array of keys from the outermost on"],
    } satisfies Rules<ReadJsonOptions<unknown>>,
    parquet: READ_COLUMN_FILES,
    arrow: READ_COLUMN_FILES,
    delta: {
      ...READ_COLUMNS,
      partitions: [isSelection, SELECTION],
      version: [(value) => Number.isSafeInteger(value) && (value as number) >= 0, "an integer of at least 0"],
      timestamp: [(value) => ticksOfTime(value, 1n) !== undefined, "a Date or text in ISO 8601"],
      allowedRoots: ROOTS,
    } satisfies Rules<ReadDeltaOptions<unknown>>,
    iceberg: {
      ...READ_COLUMNS,
      // `checkedIcebergOptions` checks it, and keeps its secrets out of messages.
      catalog: [() => true, "a catalog"],
      snapshotId: [
        (value) =>
          typeof value === "string" ? /^-?\d+$/.test(value) : typeof value === "bigint" || Number.isSafeInteger(value),
        "a bigint or a string of digits, because a number loses digits above 2^53",
      ],
      allowedRoots: ROOTS,
    } satisfies Rules<ReadIcebergOptions<unknown>>,
  },
  save: {
    csv: { ...SAVE_FILES, ...CSV, forSpreadsheet: FLAG } satisfies Rules<SaveCsvOptions>,
    json: { ...SAVE_FILES, array: FLAG } satisfies Rules<SaveJsonOptions>,
    parquet: {
      ...SAVE_FILES,
      compression: oneOf("snappy", "gzip", "zstd", "none"),
    } satisfies Rules<SaveParquetOptions>,
    arrow: SAVE_FILES,
    delta: {
      ...SAVE,
      // Without a column, it would select the whole table.
      replaceWhere: [(value) => isSelection(value) && Object.keys(value).length > 0, SELECTION],
      mergeSchema: FLAG,
      overwriteSchema: FLAG,
      idempotencyKey: [(value) => typeof value === "string" && value !== "", "a non-empty string"],
    } satisfies Rules<SaveDeltaOptions>,
  },
};

/** How the options of a route differ from those of the format. */
export interface RouteOptions {
  readonly without?: readonly string[];
  /** The route's own options. The route checks those that have no rule. */
  readonly own?: Readonly<Record<string, OptionRule | undefined>>;
}

/**
 * Throws INVALID_ARGUMENT unless `options` are valid for reading or saving a format.
 *
 * @param method the function that the user called
 * @example checkFormatOptions("save", "csv", options, "fileSink", { without: ["singleFile"] })
 */
export function checkFormatOptions<Direction extends keyof typeof RULES>(
  direction: Direction,
  format: keyof (typeof RULES)[Direction],
  options: object,
  method: string,
  { without = [], own }: RouteOptions = {},
): void {
  const shared = Object.entries(RULES[direction][format] as Record<string, OptionRule>);
  checkOptions(options, method, { ...Object.fromEntries(shared.filter(([name]) => !without.includes(name))), ...own });
  const { version, timestamp } = options as ReadDeltaOptions<unknown>;
  if (version !== undefined && timestamp !== undefined)
    throw new VolleyError("INVALID_ARGUMENT", `${method} takes either version or timestamp, not both`);
}

/** Returns the error for options that are valid one by one, but do not fit together or do not fit the data. */
export function invalidOptions(method: string, problem: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `${method}: ${problem}`);
}

function isTimeZone(timeZone: unknown): boolean {
  try {
    return typeof timeZone === "string" && Boolean(new Intl.DateTimeFormat("en-US", { timeZone }));
  } catch {
    // The constructor throws only for an unknown zone.
    return false;
  }
}

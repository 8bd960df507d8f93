/** The columns that the routes test draws, and the ways in which routes differ on purpose. */

import { z } from "zod";

export interface RouteColumn {
  /** The type as DuckDB names it. */
  readonly type: string;
  /** Values in SQL. Every column also has a null. */
  readonly values: readonly string[];
  readonly schema: z.ZodType;
  /** The warning after which the values may have changed. */
  readonly warning?: RegExp;
}

const column = (type: string, schema: z.ZodType, ...values: string[]): RouteColumn => ({ type, schema, values });
const decimal = (precision: number, scale: number) => z.string().meta({ decimal: { precision, scale } });
const int = (stored: string) => z.int32().meta({ stored });
const day = z.date().meta({ stored: "date" });
const localTime = z.date().meta({ stored: "local_timestamp_us" });

export const COLUMNS: readonly RouteColumn[] = [
  column("BOOLEAN", z.boolean(), "true", "false"),
  column("TINYINT", int("int8"), "-128", "127"),
  column("SMALLINT", int("int16"), "-32768", "7"),
  column("INTEGER", z.int32(), "-2147483648", "2147483647"),
  column("BIGINT", z.bigint(), "7", "-9007199254740991"),
  column("BIGINT", z.bigint(), "9007199254740993", "-9223372036854775808", "1"),
  column("UTINYINT", int("uint8"), "255", "0"),
  column("USMALLINT", int("uint16"), "65535"),
  column("UINTEGER", z.int().meta({ stored: "uint32" }), "4294967295"),
  column("UBIGINT", z.bigint().meta({ stored: "uint64" }), "18446744073709551615", "1"),
  column("FLOAT", z.number().meta({ stored: "float32" }), "0.5", "-1024.25"),
  column("DOUBLE", z.number(), "0.30000000000000004", "1e300", "5e-324", "3"),
  column("DOUBLE", z.number(), "'nan'", "'-inf'", "0.5"),
  column("DECIMAL(10,2)", decimal(10, 2), "19.99", "-0.5", "12"),
  { ...column("DECIMAL(38,18)", decimal(38, 18), "'1234567890.123456789012345678'", "1"), warning: /decimals/ },
  column("VARCHAR", z.string(), `'東京😀 "a",' || chr(10) || '\\'`, "'007'", "'a;b|c'", "' x '"),
  column("VARCHAR", z.string(), "''", "'NA'", "'x'"),
  column("BLOB", z.instanceof(Uint8Array), "'\\x00\\xFF'", "'abcd'"),
  column("UUID", z.string().meta({ stored: "uuid" }), "'00112233-4455-6677-8899-aabbccddeeff'"),
  column("DATE", day, "'2026-01-05'", "'1969-12-31'"),
  column("TIME", z.bigint().meta({ stored: "time_us" }), "'23:59:59.999999'"),
  column("TIMESTAMP", localTime, "'1969-12-31 23:59:59.999'", "'2026-01-05 10:30'"),
  column("TIMESTAMP", localTime, "'2026-01-05 10:30:00.123456'", "'1969-12-31 23:59:59.999999'"),
  column("TIMESTAMP", z.instanceof(Temporal.PlainDateTime), "'2026-01-05 10:30:00.123456'", "'1969-12-31'"),
  column("DATE", z.instanceof(Temporal.PlainDate), "'2026-01-05'", "'9999-12-31'"),
  column("TIMESTAMP WITH TIME ZONE", z.date(), "'2026-01-05 10:30:00.123456+02'", "'9999-12-31 23:59:59.999999+00'"),
  column("TIMESTAMP WITH TIME ZONE", z.instanceof(Temporal.Instant), "'2026-01-05 10:30:00.000001+02'"),
  column("BOOLEAN", z.stringbool(), "true", "false"),
  column("UBIGINT", z.uint64(), "18446744073709551615", "1"),
  column("TIMESTAMP WITH TIME ZONE", z.date().meta({ stored: "timestamp_us" }), "'2026-01-05 10:30:00.5+02'"),
  column("BIGINT[]", z.array(z.bigint().nullable()), "[1, NULL]", "[]"),
  column("DECIMAL(10,2)[]", z.array(decimal(10, 2)), "[19.99, 1]"),
  column(
    "STRUCT(id BIGINT, due DATE)",
    z.object({ id: z.bigint().nullable(), due: day.nullable() }),
    "{id: 5, due: '2026-01-05'}",
    "{id: NULL, due: NULL}",
  ),
  column("MAP(VARCHAR, INTEGER)", z.map(z.string(), z.int32().nullable()), "MAP {'a': 1, 'b': NULL}", "MAP {}"),
];

export type Route = "RDD" | "stream" | "DataFrame" | "df.rdd()" | "createDataFrame(rdd)";
export type Format = "csv" | "json" | "parquet" | "arrow" | "delta";

/** One step of a program: it reads the files of the previous step, and writes their rows again. */
export interface Hop {
  readonly route: Route;
  readonly from: Format;
  readonly to: Format;
  readonly hasSchema: boolean;
  readonly isCached: boolean;
  /** The option of `df.rdd()`. */
  readonly bigints: boolean;
  readonly options: Readonly<Record<string, unknown>>;
  /** For a stream, the names of its operators in `STREAM_STEPS`. */
  readonly steps?: readonly string[];
  readonly hasBadRecordSink?: boolean;
}

export const isText = (format: Format) => format === "csv" || format === "json";
export const readsWithSql = ({ route }: Hop) => route === "DataFrame" || route === "df.rdd()";
export const writesWithSql = ({ route }: Hop) => route === "DataFrame" || route === "createDataFrame(rdd)";

export interface Difference {
  readonly where: string;
  readonly what: string;
  /** With "type", the column keeps its values in another type. With "form", the test cannot compare the values either. */
  readonly changes: "type" | "form";
  applies(type: string, hop: Hop): boolean;
}

/** `npm run docs` copies this table to docs/guide/schemas.md. */
export const DIFFERENCES: readonly Difference[] = [
  {
    where: "CSV and JSON without a schema",
    what: "The files have no column types, so each reader returns what the table above shows.",
    changes: "type",
    applies: (_, hop) => isText(hop.from) && !hop.hasSchema,
  },
  {
    where: "SQL with a zod schema",
    what: "A column has the usual type for its JavaScript values, whatever `stored` says, except for `uint64`. A `Date` that is stored without a zone is a TIMESTAMP.",
    changes: "type",
    applies: (type, hop) =>
      hop.hasSchema && (readsWithSql(hop) || writesWithSql(hop)) && /TINYINT|SMALLINT|\bU|FLOAT|DATE/.test(type),
  },
  {
    where: "UUID in Arrow and Delta Lake",
    what: "It is stored as text.",
    changes: "type",
    applies: (type, hop) => ["arrow", "delta"].includes(hop.to) && type === "UUID",
  },
  {
    where: "TIME",
    what: "It is a count of microseconds in the RDD readers and text in SQL. It stays TIME only from Parquet or Arrow to one of them, within one API.",
    changes: "form",
    applies: (type, hop) =>
      type === "TIME" &&
      (hop.hasSchema || readsWithSql(hop) !== writesWithSql(hop) || !["parquet", "arrow"].includes(hop.to)),
  },
  {
    where: "Maps in CSV and JSON",
    what: "RDDs and zod schemas use arrays of pairs. SQL without a zod schema uses objects.",
    changes: "form",
    applies: (type, hop) => /MAP/.test(type) && isText(hop.to),
  },
];

/** Text whose shape changes after the rows from which types are inferred: the usual value, and a late one, as JSON. */
export const SHAPE_CHANGES: readonly (readonly [usual: string, late: string])[] = [
  ["null", "12.5"],
  ['{"a":1,"b":null}', '{"a":1,"b":"x"}'],
  ["[null]", "[7]"],
  ["94110", '"02134"'],
  ["94110", '"+4930123456"'],
  ["[1]", '["0x1F"]'],
  ["7", "7.5"],
  ["7", '"12E4"'],
  ['"2026-01-05"', '"epoch"'],
  ["1.5", '"007"'],
  ["1.5", "89445001021983048201"],
  ["1.5", "1234567890.123456789012345678"],
  ['{"a":[1.5]}', '{"a":[1234567890.123456789012345678]}'],
  ['"x"', "1234567890.123456789012345678"],
  ["true", "5"],
  ["1.5", "9007199254740993"],
  ["1.5", "900719925474099.37"],
  ["7", "9223372036854775808"],
  ["7", "true"],
  ["[1]", "2"],
  ['{"a":1}', "[2]"],
  ['"2026-01-05"', '"2026-01-05 10:30:00"'],
  ['"2026-01-05 10:30:00"', '"2026-01-05 10:30:00+02:00"'],
  ['"2026-01-05 10:30:00"', '"2026-01-05 10:30:00.123456789"'],
  ['"2026-01-05T10:30:00Z"', '"2026-01-05T10:30:00.123456789Z"'],
  ['"2026-01-05T10:30:00"', '"2026-01-05T10:30:00+02:00"'],
  ['"10:30:00"', '"10:30:00+02"'],
];

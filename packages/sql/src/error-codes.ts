import type { ErrorDefinition } from "volley/extend";

/** The error codes that `volley/sql` adds to those of the core. */
export const ERROR_CODES = {
  SQL_PARSE: { blame: "user", retry: false, doc: "A query has a syntax error." },
  SQL_ANALYSIS: {
    blame: "user",
    retry: false,
    doc: "A query refers to an unknown table, column, function or parameter, or its types do not fit.",
  },
  SQL_UNSUPPORTED: {
    blame: "user",
    retry: false,
    doc: "SQL text is not exactly one query, or it names a file. Read files with session.read and create a view.",
  },
  SQL_EXECUTION: {
    blame: "data",
    retry: false,
    doc: "An expression failed on a row, for example a cast, an overflow or a call of error().",
  },
  SQL_UNSAFE_INTEGER: {
    blame: "data",
    retry: false,
    doc: "A result has an integer that a number cannot hold exactly. Pass { bigints: true }, or cast the column.",
  },
  SQL_NEEDS_PARTITIONS: {
    blame: "environment",
    retry: false,
    doc: "A query that ran as one DuckDB query ran out of memory. Only that job fails; the action runs the query again in stages.",
  },
  SQL_KERNEL_MISSING: {
    blame: "environment",
    retry: false,
    doc: "volley/sql cannot load the required version of DuckDB. The message has the install command.",
  },
} as const satisfies Record<string, ErrorDefinition>;

declare global {
  interface VolleyLibraryErrorCodes extends Record<keyof typeof ERROR_CODES, true> {}
}

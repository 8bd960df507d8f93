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
    doc: "SQL text is not exactly one query, is outside the subset of sparkSql or execute, or names a file. Read files with session.read and create a view.",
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
} as const satisfies Record<string, ErrorDefinition>;

declare global {
  interface VolleyLibraryErrorCodes extends Record<keyof typeof ERROR_CODES, true> {}
}

/** Reads from and writes to PostgreSQL. It needs the packages `pg`, `pg-cursor` and `pg-copy-streams`. */

import { defineErrors } from "volley/extend";
import { ERROR_CODES } from "./error-codes.js";

export type { ERROR_CODES } from "./error-codes.js";
export type {
  PostgresQueryOptions,
  PostgresRow,
  PostgresTableOptions,
  SaveToPostgresOptions,
} from "./options.js";
export { postgresQuery, postgresTable } from "./read.js";
export { saveToPostgres } from "./save.js";
export { type PostgresSink, type PostgresSinkOptions, postgresSink } from "./sink.js";

defineErrors(ERROR_CODES);

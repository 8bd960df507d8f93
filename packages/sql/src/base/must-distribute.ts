import type { ErrorCode } from "volley";

/** The code of a job whose one DuckDB query ran out of memory. Users never get it, because the action then runs in stages. */
export const MUST_DISTRIBUTE = "SQL_NEEDS_PARTITIONS" as ErrorCode;

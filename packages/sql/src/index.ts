/** `volley/sql`: typed DataFrames and SQL, distributed by Volley and computed by DuckDB. See docs/libraries/sql.md. */

import { defineErrors } from "volley/extend";
import { ERROR_CODES } from "./error-codes.js";
// The declarations keep only this form of import, and need it for the library's members of `ErrorCode`.
import "./error-codes.js";

export {
  Column,
  type Comparable,
  type Condition,
  type ItemOf,
  type KeyOf,
  type Missing,
  type NullIn,
  type Numeric,
  type Operand,
  type Result,
  type SortKey,
  SortOrder,
  type Textual,
  type TypeOf,
  type Widen,
  WindowSpec,
} from "./api/column.js";
export {
  type Columns,
  DataFrame,
  GroupedData,
  PivotedData,
  type RowOptions,
  type RowWith,
  type SameColumns,
  type Selected,
  type Selection,
  type UnitedByName,
  type Unnested,
  type Widened,
} from "./api/data-frame.js";
export {
  addMonths,
  currentDate,
  currentTimestamp,
  type DateUnit,
  dateAdd,
  dateDiff,
  dateFormat,
  dateSub,
  dateTrunc,
  dayOfMonth,
  dayOfWeek,
  fromUnixtime,
  hour,
  minute,
  month,
  quarter,
  toDate,
  toTimestamp,
  tryToDate,
  tryToTimestamp,
  unixTimestamp,
  weekOfYear,
  year,
} from "./api/date-functions.js";
export {
  DeltaTable,
  type HistoryOptions,
  type RestoreOptions,
  type UpsertOptions,
  type VacuumOptions,
} from "./api/delta-table.js";
export {
  abs,
  avg,
  type CaseValue,
  CaseWhen,
  ceil,
  coalesce,
  collectList,
  collectSet,
  count,
  countDistinct,
  denseRank,
  expr,
  first,
  floor,
  greatest,
  lag,
  lead,
  least,
  lit,
  log,
  log10,
  max,
  median,
  min,
  monotonicallyIncreasingId,
  type NullInAll,
  type OneOf,
  pow,
  rank,
  round,
  rowNumber,
  sparkExpr,
  stddev,
  sum,
  tryDivide,
  Window,
  when,
} from "./api/functions.js";
export { Identifier, identifier } from "./api/identifier.js";
export type { DropnaOptions, FillValue } from "./api/missing-values.js";
export {
  array,
  arrayContains,
  arrayDistinct,
  elementAt,
  explode,
  explodeOuter,
  size,
  sortArray,
  struct,
} from "./api/nested-functions.js";
export {
  type CsvOptions,
  DataFrameReader,
  type JsonOptions,
  type Paths,
  type TextOptions,
  type ZodReadOptions,
} from "./api/reader.js";
export type {
  ColumnName,
  Joined,
  JoinType,
  Nullable,
  Row,
  RowOf,
  Schema,
  Simplify,
  StoredAs,
  ValueOf,
  WithBigints,
} from "./api/row-types.js";
export { type SqlOptions, SqlSession } from "./api/session.js";
export {
  concat,
  concatWs,
  length,
  lower,
  lpad,
  regexpExtract,
  regexpReplace,
  type Scalar,
  split,
  substring,
  translate,
  trim,
  upper,
} from "./api/string-functions.js";
export type { PivotValue } from "./api/summaries.js";
export { type Udf, type UdfResult, udf } from "./api/udf.js";
export {
  DataFrameWriter,
  type WriteCsvOptions,
  type WriteDeltaOptions,
  type WriteOptions,
  type WriteParquetOptions,
} from "./api/writer.js";

defineErrors(ERROR_CODES);

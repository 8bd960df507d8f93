/**
 * CSV, JSON, Parquet, Arrow, Avro, Delta Lake and Iceberg, for the core, `volley/sql` and `volley/streaming`. It is not
 * published as an entry point. The bundle is loaded when an export is first used, so do not use one at the top level.
 */

/** @internal */
export { tableBuilder } from "./arrow/from-rows.js";
/** @internal */
export { tableRows } from "./arrow/to-rows.js";
/** @internal */
export { avroDecoder, avroEncoder, signedInteger } from "./avro/avro.js";
/** @internal */
export { type AvroType, parseAvro } from "./avro/avro-schema.js";
/** @internal */
export { type CsvFindings, NO_FINDINGS, type NumberFormat, type ValueFormat } from "./base/csv-findings.js";
/** @internal */
export { jsonTextOf, parseJsonColumn, withoutJsonValues } from "./base/json-columns.js";
export { isChanged, mayHaveLongNumber, quoteLongNumbers } from "./base/long-numbers.js";
/** @internal */
export { checkFormatOptions, type RouteOptions } from "./base/options.js";
/** @internal */
export { type Finding, findFormats, formatHint, valueParser } from "./csv/column-formats.js";
/** @internal */
export { columnNames, warnOfRepeatedName } from "./csv/column-names.js";
/** @internal */
export { csvCharacters, type NullValue, nullTexts } from "./csv/csv-characters.js";
/** @internal */
export { scanCsvRange } from "./csv/csv-reader.js";
/** @internal */
export { type CsvRecord, csvRecords, hasFieldCount, isBlankLine, type Quoting } from "./csv/csv-records.js";
/** @internal */
export { csvStart, FORMULA_START } from "./csv/csv-writer.js";
/** @internal */
export { advisedFormatsOf, dateFormatsOf, hasTime } from "./csv/date-formats.js";
/** @internal */
export {
  type CsvDescription,
  type CsvStatement,
  type DeclaredColumn,
  describeCsv,
  normalName,
} from "./csv/describe-csv.js";
/** @internal */
export { keptLength, withoutFooter } from "./csv/footer.js";
/** @internal */
export { numberPatterns } from "./csv/number-formats.js";
/** @internal */
export { requireSameDecimal, sampleCsv, sampledBytes } from "./csv/sample-csv.js";
/** @internal */
export { LAYOUT_ADVICE, layoutAdvice } from "./csv/titles.js";
/** @internal */
export { type CheckChunks, refuseTotals, UNCHECKED } from "./csv/totals.js";
/** @internal */
export { addDeltaColumns, addDeltaConstraint, dropDeltaConstraint } from "./delta/alter-table.js";
/** @internal */
export { CHANGE_DIRECTORY } from "./delta/change-feed.js";
/** @internal */
export type { ChangedFiles } from "./delta/changed-files.js";
export { commitDelta, countedDeltaSave, type ReplacedFiles, writeDelta } from "./delta/commit.js";
/** @internal */
export { readsOfTable } from "./delta/conflicts.js";
/** @internal */
export { dropDelta } from "./delta/drop-table.js";
/** @internal */
export { deltaCommitInfos, deltaHistory } from "./delta/history.js";
/** @internal */
export { hasJson, similarColumn } from "./delta/new-columns.js";
/** @internal */
export { currentVersion, type DeltaTarget, existingState, openDelta } from "./delta/open-delta.js";
/** @internal */
export { partitionOfStrings } from "./delta/partition-values.js";
/** @internal */
export { type DeltaPlan, plannedSnapshot, planTable } from "./delta/plan-table.js";
/** @internal */
export {
  changeOfInput,
  hasCurrentFormat,
  hasDefinition,
  type InputChange,
  isModified,
  planRefresh,
  type RefreshInput,
  type RefreshRecord,
  wasRefreshed,
} from "./delta/refresh-record.js";
/** @internal */
export { restoreDelta, setDeltaProperties } from "./delta/repair.js";
export { refuseRoundedDeltaRows, refuseRoundedFiles } from "./delta/rounded-rows.js";
/** @internal */
export { SmallFiles } from "./delta/small-files.js";
/** @internal */
export { readDeltaSnapshot } from "./delta/snapshot.js";
/** @internal */
export { continuesOffset, type DeltaOffset, deltaOffsetAt, latestDeltaOffset } from "./delta/stream-batch.js";
/** @internal */
export { constraintsOf } from "./delta/table-properties.js";
/** @internal */
export { isDeltaTable } from "./delta/target-directory.js";
/** @internal */
export type {
  DeltaBatch,
  DeltaCall,
  DeltaFileLayout,
  DeltaOperation,
  FieldStatistics,
  TableDeclaration,
  WrittenDeltaFile,
} from "./delta/transaction-types.js";
/** @internal */
export { vacuumDelta } from "./delta/vacuum.js";
/** @internal */
export { checkedIcebergOptions } from "./iceberg/options.js";
/** @internal */
export { readIcebergSnapshot } from "./iceberg/snapshot.js";
export { arrayLines, MULTI_LINE_ADVICE } from "./json/array-lines.js";
/** @internal */
export { describeJson, type JsonShape } from "./json/describe-json.js";
/** @internal */
export { withExactNumbers } from "./json/exact-numbers.js";
/** @internal */
export { type DeclaredField, FieldSearch } from "./json/field-search.js";
/** @internal */
export { arrayWriter } from "./json/json-writer.js";
/** @internal */
export { legacyCalendarError, legacyCalendarLimit } from "./parquet/calendar-limit.js";
/** @internal */
export { variantInteger, variantNumber } from "./parquet/variant.js";
/** @internal */
export { BadRecords, Rejection } from "./read/bad-records.js";
/** @internal */
export { checkReplacedValue, warnOfReplacedColumns } from "./read/directory-columns.js";
/** @internal */
export { readFileStart, type SampleCall } from "./read/file-start.js";
/** @internal */
export { isPartFile, type OpenRange, openRange, restOfFile } from "./read/open-range.js";
/** @internal */
export { RECORD_BYTES_MAX, RECORD_TOO_LONG } from "./read/text-window.js";
/** @internal */
export { refuseWebPages } from "./read/web-pages.js";
/** @internal */
export {
  type CheckedRecords,
  readDelta,
  readDeltaBatch,
  readDeltaBatchOrBad,
  readIceberg,
  readRecordFiles,
  readRecords,
  readRecordsOrBad,
  sampleRecordFiles,
} from "./read-records.js";
/** @internal */
export { type ExistingTable, findExistingTable } from "./save/existing-table.js";
/** @internal */
export { planKeyedBatch } from "./save/keyed-batch.js";
/** @internal */
export { checkDeltaSave, planDeltaBatch, saveAsDeltaTable } from "./save/save-delta.js";
/** @internal */
export { saveRecords, saveSettings, trialSave } from "./save/save-records.js";
/** @internal */
export type { SaveSettings } from "./save/save-task.js";
/** @internal */
export type { TrialWrite } from "./save/trial-write.js";
export { type UpsertPart, upsertParts } from "./save/upsert-parts.js";
/** @internal */
export { type EncodedUpsert, encodeUpsert, upsertOperation } from "./save/upsert-rows.js";
export { findingsText } from "./scan/findings.js";
/** @internal */
export { fieldsOfFile, requireColumnMapping } from "./table/fields-of-file.js";
/** @internal */
export {
  type DataFile,
  type DeltaSnapshot,
  type FileBlock,
  type PackedFiles,
  type TableField,
  type TableSnapshot,
  type TableType,
  type TableValue,
  unpackFiles,
} from "./table/table-snapshot.js";
/** @internal */
export { checkPartitionValue, type PartitionKey } from "./write/partition-keys.js";

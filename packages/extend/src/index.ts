/** The extension API, on which libraries such as `volley/sql` are built. See docs/libraries/extending.md. */

export { CallSite } from "@volley/engine/lib/call-site.js";
export { withCallSite } from "@volley/engine/lib/call-site-errors.js";
export {
  type CheckOptionsSettings,
  checkOptions,
  type OptionRule,
  type OptionRules,
} from "@volley/engine/lib/check-options.js";
export type { ErrorRow as ErrorDefinition } from "@volley/engine/lib/errors.js";
export { withoutSecrets } from "@volley/engine/lib/locations.js";
export { requireActionOptions, requireInteger, requireRdd } from "@volley/engine/rdd/arguments.js";
export type {
  DeletionVector,
  DeltaField,
  DeltaFile,
  DeltaSnapshot,
  DeltaType,
} from "@volley/engine/rdd/delta-snapshot.js";
export { DELTA_LOG_OPTIONS, type DeltaLogOptions, FORMAT_OPTIONS } from "@volley/engine/rdd/file-formats.js";
export type { FileSystem, ListFilesOptions, StorageDirectory } from "@volley/engine/rdd/file-system.js";
export { type BatchesOf, type BatchOptions, mapBatches, mapBatchesAsync } from "@volley/engine/rdd/map-batches.js";
export type { LibraryEvent, QueryStage } from "@volley/engine/rdd/rdd-context.js";
export type { Batch } from "@volley/engine/runtime/batch-functions.js";
export type { DirectoryHandle, InputCodec, InputFile } from "@volley/engine/runtime/stored-files.js";
export type { ZodSchema } from "@volley/engine/schema/from-zod.js";
export type { InferenceOptions } from "@volley/engine/schema/infer.js";
export type { Destination } from "@volley/engine/schema/storable.js";
export type { StoredType } from "@volley/engine/schema/stored-type.js";
export type { DecimalType, Field, ScalarKind, StructType, ValueType } from "@volley/engine/schema/type.js";
export { claimDirectory, type DirectoryClaim, lastEntry } from "@volley/storage/claim-directory.js";
export { type ComputationOptions, runComputation } from "./computation.js";
export { type ExistingTable, findExistingTable } from "./existing-table.js";
export { alignCsvRanges, packRanges, splitFiles } from "./file-ranges.js";
export { fileSystem } from "./file-system.js";
export { type LinePosition, withLinePositions } from "./line-positions.js";
export { checkAsyncOptions, mapValuesAsync } from "./map-values-async.js";
export type { Planner } from "./planner.js";
export { postEvent } from "./post-event.js";
export { checkSaveOptions, readDeltaSnapshot, readRecordFiles, type SnapshotOptions } from "./record-files.js";
export { onBlockLost, refillCheckpoint } from "./recovery.js";
export { replicate } from "./replicate.js";
export { releaseRdd, retainRdd } from "./retain.js";
export { commonType, declareRowType, rowTypeOf } from "./row-types.js";
export { Run, type RunSettings } from "./run.js";
export { type SaveFilesOptions, saveFiles } from "./save-files.js";
export { type BlockShuffle, defaultHashPartitioner, shuffleBlocks } from "./shuffle-blocks.js";
export { slicePartitions } from "./slice-partitions.js";
export { createSource, createSourceAsync, type Splits } from "./source.js";
export {
  addTaskMetrics,
  bytesOf,
  CsvQuotes,
  canonicalEncoding,
  checkedPayload,
  childPath,
  combineTypes,
  compareKeys,
  completeType,
  containsKind,
  converterTo,
  decimalColumnType,
  decimalText,
  deferTermination,
  defineErrors,
  describeIssue,
  describeKind,
  describeValueAt,
  deserialize,
  discardAccumulatorUpdates,
  entriesOf,
  estimateSize,
  fieldOf,
  fieldSchema,
  formatRow,
  formatScalar,
  isNumeric,
  isRecord,
  isTemporal,
  isUnicode,
  isValidDate,
  isZodSchema,
  KeyMap,
  keysEqual,
  kindOf,
  legacyCalendarError,
  legacyCalendarLimit,
  localPathOf,
  mergeRanges,
  nullValueHint,
  onlyStatesTypes,
  parseJson,
  partitionDirectory,
  partitionOfKey,
  readFile,
  readFileRange,
  readObject,
  reorderedKeys,
  requirePeer,
  requireStorable,
  requireText,
  separatorHint,
  serialize,
  showValue,
  singleByteDecoder,
  TypeInference,
  textParser,
  tickOf,
  ticksOfTime,
  timeReader,
  toJsonValue,
  typeOfPart,
  typeOfSchema,
  typeOfStored,
  UNKNOWN_TYPE,
  unscaledDecimal,
  userFunctionError,
  warnOnce,
  withChecksum,
  withRetries,
  writeObject,
} from "./task/api.js";
export type { FileRange } from "./task/csv-boundaries.js";
export type { CsvDialect } from "./task/csv-quotes.js";
export type { ReadFileOptions } from "./task/files.js";
export type { ByteRange } from "./task/merged-ranges.js";
export type { OutputFileOptions, OutputWriter, TaskOutput } from "./task/output.js";
export { type RddLike, withRdd } from "./with-rdd.js";

/**
 * The extension API, on which libraries such as `volley/sql` are built. See docs/libraries/extending.md.
 *
 * @experimental
 * @module
 */

export type { UsedParts } from "@volley/engine/columnar/used-parts.js";
export {
  type CheckOptionsSettings,
  checkOptions,
  type OptionRule,
  type OptionRules,
} from "@volley/engine/lib/arguments/check-options.js";
export { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
export { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
export type { ErrorRow as ErrorDefinition } from "@volley/engine/lib/errors.js";
export type { FileSystem, ListFilesOptions, StorageDirectory } from "@volley/engine/rdd/file-system.js";
export { type BatchesOf, type BatchOptions, mapBatches, mapBatchesAsync } from "@volley/engine/rdd/map-batches.js";
export type { LibraryEvent, QueryOperator, QueryStage } from "@volley/engine/rdd/rdd-context.js";
export type { DirectoryHandle, InputCodec, InputFile } from "@volley/engine/runtime/files/stored-files.js";
export type { Batch } from "@volley/engine/runtime/partitions/batch-functions.js";
export { type ComputationOptions, runComputation } from "./computation.js";
export { alignCsvRanges, packRanges, splitFiles } from "./file-ranges.js";
export { fileSystem } from "./file-system.js";
export type { LinePosition } from "./line-positions.js";
export { mapWithNumPartitions } from "./map-with-num-partitions.js";
export type { Planner } from "./planner.js";
export { postEvent } from "./post-event.js";
export { replicate } from "./replicate.js";
export { Run, type RunSettings } from "./run.js";
export { type SaveFilesOptions, saveFiles } from "./save-files.js";
export { type BlockShuffle, defaultHashPartitioner, shuffleBlocks } from "./shuffle-blocks.js";
export { slicePartitions } from "./slice-partitions.js";
export { createSource, createSourceAsync, type Splits } from "./source.js";
export {
  compareKeys,
  defineErrors,
  deserialize,
  KeyMap,
  keysEqual,
  localPathOf,
  partitionDirectory,
  partitionOfKey,
  readFile,
  readFileRange,
  readObject,
  requirePeer,
  serialize,
  userFunctionError,
  writeObject,
} from "./task/api.js";
export type { FileRange } from "./task/csv-boundaries.js";
export type { CsvDialect } from "./task/csv-quotes.js";
export type { ReadFileOptions } from "./task/files.js";
export type { OutputFileOptions, OutputWriter, TaskOutput } from "./task/output.js";
export { type RddLike, withRdd } from "./with-rdd.js";

// The rest serves only Volley's own libraries. It is left out of the published types, and changes without notice.

/** @internal */
export { calledFunction } from "@volley/driver/capture/functions/called-function.js";
/** @internal */
export { onlyReadsArguments } from "@volley/engine/analysis/effects.js";
/** @internal */
export { calleeOf } from "@volley/engine/analysis/member-names.js";
/** @internal */
export { parseFunctionSource } from "@volley/engine/analysis/parse-function.js";
/** @internal */
export { childrenOf, isFunctionNode } from "@volley/engine/analysis/syntax.js";
/** @internal */
export { isCloudUrl } from "@volley/engine/lib/files/locations.js";
/** @internal */
export { formatTable } from "@volley/engine/lib/text/format-table.js";
/** @internal */
export { type TemporalType, temporalTypeOf } from "@volley/engine/lib/values/temporal.js";
/** @internal */
export type { DeltaRead, InputListing } from "@volley/engine/lineage/input-listings.js";
/** @internal */
export { requireActionOptions, requireAnyFunction, requireInteger, requireRdd } from "@volley/engine/rdd/arguments.js";
/** @internal */
export type { TableFile, VendedAccess } from "@volley/engine/rdd/file-system.js";
/** @internal */
export { claimDirectory, type DirectoryClaim, lastEntry } from "@volley/storage/claim-directory.js";
/** @internal */
export { outsideClient } from "@volley/storage/http/outside-client.js";
/** @internal */
export { requestText } from "@volley/storage/http/request-text.js";
/** @internal */
export { partitionValuesOf } from "@volley/storage/listing/partition-directories.js";
/** @internal */
export { tableRoot } from "@volley/storage/listing/table-logs.js";
/** @internal */
export { FULLY_HASHED_BYTES, hashContents } from "@volley/storage/local/contents-hash.js";
/** @internal */
export { collectStep } from "./collect-step.js";
/** @internal */
export { declaredUpstream } from "./declared-upstream.js";
/** @internal */
export { declareListings, listingsOfRdd } from "./input-listings.js";
/** @internal */
export { keepableRows } from "./keepable-rows.js";
/** @internal */
export { withLinePositions } from "./line-positions.js";
/** @internal */
export { loadScope } from "./load-scope.js";
/** @internal */
export { checkAsyncOptions, mapValuesAsync, parseRetryOptions } from "./map-values-async.js";
/** @internal */
export { mergeCachedPartitions, mergeSmallPartitions } from "./merge-small-partitions.js";
/** @internal */
export { isOptimized } from "./optimizations.js";
/** @internal */
export { onBlockLost, refillCheckpoint } from "./recovery.js";
/** @internal */
export { releaseRdd, retainRdd } from "./retain.js";
/** @internal */
export { copyOfValue, nodeOf } from "./services-of.js";
/** @internal */
export type { ShuffleSlice } from "./shuffle-blocks.js";
/** @internal */
export {
  addTaskMetrics,
  CsvQuotes,
  canonicalEncoding,
  checkedPayload,
  compiledSchema,
  copyRow,
  currentScan,
  deferTermination,
  describeRecord,
  describeValueAt,
  discardAccumulatorUpdates,
  estimateSize,
  formatRow,
  INT32_MAX,
  ISO_DATE,
  isDate,
  isPlainObject,
  isRemote,
  joinPath,
  nearestName,
  nullValueHint,
  parseDuration,
  parseIsoDate,
  partsOfField,
  partsOfItem,
  pathOfFileUrl,
  replaceThread,
  requireText,
  retryOutages,
  rowMapper,
  separatorHint,
  showValue,
  singleByteDecoder,
  typeOfKey,
  type Warn,
  type WarningCode,
  warnIfTasksAgree,
  warnInProcess,
  warnOnce,
  withArgumentCheck,
  withChecksum,
  withExactIntegers,
  withoutSecrets,
  withRetries,
} from "./task/api.js";
/** @internal */
export { withOwnRows } from "./with-own-rows.js";

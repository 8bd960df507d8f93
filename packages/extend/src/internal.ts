/**
 * `volley/internal`: what Volley's own libraries need beyond `volley/extend`. The package does not export it, so it may
 * change without notice. In a task, only the exports that `task/api.ts` also has are available.
 */

export { calledFunction, capturedValue } from "@volley/capture/functions/called-function.js";
export { testedCallAt } from "@volley/capture/source/tested-calls.js";
export { onlyReadsArguments } from "@volley/engine/analysis/effects.js";
export { calleeOf } from "@volley/engine/analysis/member-names.js";
export { parseFunctionSource } from "@volley/engine/analysis/parse-function.js";
export { childrenOf, isFunctionNode } from "@volley/engine/analysis/syntax.js";
export { driverOnlyNames } from "@volley/engine/closure/driver-only.js";
export { adviseMinPartitions, areRepeatableFiles } from "@volley/engine/compiler/operator-facts.js";
export { schemasOfReaders, setSchemasOfReaders } from "@volley/engine/compiler/reader-schemas.js";
export { BoundedMap } from "@volley/engine/lib/bounded-map.js";
export { systemPath } from "@volley/engine/lib/files/file-names.js";
export { isCloudUrl } from "@volley/engine/lib/files/locations.js";
export { requireKnownFormat } from "@volley/engine/lib/stored-format.js";
export { hideCredentials, isCredential } from "@volley/engine/lib/text/credentials.js";
export { escapeControls } from "@volley/engine/lib/text/terminal-text.js";
export { type TemporalType, temporalTypeOf } from "@volley/engine/lib/values/temporal.js";
export { isConditionError } from "@volley/engine/lib/warning-codes.js";
export type { DeltaRead, InputListing } from "@volley/engine/lineage/input-listings.js";
export {
  lineageOf,
  type RoundingReport,
  roundingReportsOf,
  savedDigitsOf,
} from "@volley/engine/lineage/rounding-reports.js";
export { requireActionOptions, requireAnyFunction, requireInteger, requireRdd } from "@volley/engine/rdd/arguments.js";
export type { MinPartitionsFor } from "@volley/engine/rdd/file-formats.js";
export type { TableFile, VendedAccess } from "@volley/engine/rdd/file-system.js";
export { refuseCountInField } from "@volley/engine/rdd/merge-checks.js";
export { formatRows } from "@volley/engine/runtime/text/format-rows.js";
export { formatTable } from "@volley/engine/runtime/text/format-table.js";
export { claimDirectory, type DirectoryClaim, lastEntry } from "@volley/storage/claim-directory.js";
export { outsideClient } from "@volley/storage/http/outside-client.js";
export { requestText } from "@volley/storage/http/request-text.js";
export { supportedCodecOf } from "@volley/storage/listing/codecs.js";
export { expandBraces, namePattern } from "@volley/storage/listing/glob.js";
export { absolutePath } from "@volley/storage/listing/input-paths.js";
export { partitionValuesOf } from "@volley/storage/listing/partition-directories.js";
export { tableRoot } from "@volley/storage/listing/table-logs.js";
export { FULLY_HASHED_BYTES, hashChunks, hashContents } from "@volley/storage/local/contents-hash.js";
export { collectStep } from "./collect-step.js";
export { declaredUpstream } from "./declared-upstream.js";
export { alignRanges } from "./file-ranges.js";
export { declareFindings, declareListings, listingsOfRdd } from "./input-listings.js";
export { keepableRows } from "./keepable-rows.js";
export { withLinePositions } from "./line-positions.js";
export { withListedFiles } from "./listed-files.js";
export { loadScope } from "./load-scope.js";
export { checkAsyncOptions, mapValuesAsync, parseRetryOptions } from "./map-values-async.js";
export { joinPartitions, mergeCachedPartitions, mergeSmallPartitions } from "./merge-small-partitions.js";
export { isOptimized } from "./optimizations.js";
export { queryScope } from "./query-scope.js";
export { onBlockLost, refillCheckpoint } from "./recovery.js";
export { releaseRdd, retainRdd } from "./retain.js";
export { copyOfValue, nodeOf, servicesOf } from "./services-of.js";
export type { ShuffleSlice } from "./shuffle-blocks.js";
export { splitsOfRdd } from "./source.js";
export {
  addTaskMetrics,
  CsvIndex,
  CsvQuotes,
  canonicalEncoding,
  checkedPayload,
  compiledSchema,
  copyOfDate,
  copyRow,
  currentScan,
  type DigitsReport,
  dateOfNanoseconds,
  dateOfTime,
  deferTermination,
  describePosition,
  describeRecord,
  describeValueAt,
  digitsReporter,
  discardAccumulatorUpdates,
  durationUnits,
  ENCODING_ADVICE,
  epochNanosecondsOf,
  estimateSize,
  exactDate,
  exactIsoText,
  formatRow,
  hasLocalLines,
  INT32_MAX,
  type InputPosition,
  ISO_DATE,
  isDate,
  isPlainObject,
  isRemote,
  type JsonPlan,
  JsonTape,
  joinPath,
  lineOfByte,
  nanosecondsOf,
  nearestName,
  nullValueHint,
  type OpenText,
  oneOf,
  openText,
  parseDuration,
  parseIsoDate,
  partsOfField,
  partsOfItem,
  pathOfFileUrl,
  preloadInSlot,
  readFileLines,
  replaceThread,
  requireFromPeer,
  retryOutages,
  roundedKeysEqual,
  rowMapper,
  rowsEqual,
  scanFileRange,
  showValue,
  singleByteDecoder,
  type TextDecoding,
  type TimeClass,
  timeOfDate,
  toUtf8,
  typeOfKey,
  type Warn,
  type WarningCode,
  warnIfTasksAgree,
  warnInProcess,
  warnOnce,
  withArgumentCheck,
  withChecksum,
  withoutSecrets,
  withRetries,
} from "./task/api.js";
export { withOwnRows } from "./with-own-rows.js";

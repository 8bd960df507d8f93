/**
 * The extension API, on which libraries such as `volley/sql` are built. See docs/libraries/extending.md.
 *
 * @experimental
 * @module
 */

export type { UsedParts } from "@volley/engine/columnar/used-parts.js";
export type { OperatorFacts } from "@volley/engine/compiler/operator-facts.js";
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
export { declareFacts, type StepFacts } from "./declare-facts.js";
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

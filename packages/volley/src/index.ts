/** Volley: a Spark-like dataflow engine for TypeScript. The whole public API is exported here by name. See `docs/`. */

export type { VolleyOptions } from "@volley/driver/config/volley-options.js";
export type { Advice } from "@volley/driver/observe/advice/advice.js";
export type { VolleyEvent } from "@volley/driver/observe/events.js";
export type { VolleyListener } from "@volley/driver/observe/listener-bus.js";
export type { LogLevel } from "@volley/driver/observe/observers.js";
export type { RunSummary } from "@volley/driver/observe/run-summary.js";
export type { ExecutorInfo, JobInfo, StageInfo, StatusTracker } from "@volley/driver/observe/status-tracker.js";
export type { ErrorCode, ErrorDetails } from "@volley/engine/lib/errors.js";
export { VolleyError } from "@volley/engine/lib/errors.js";
export type { WarningCode } from "@volley/engine/lib/warning-codes.js";
export {
  Accumulator,
  CollectionAccumulator,
  DoubleAccumulator,
  LongAccumulator,
} from "@volley/engine/lineage/accumulator.js";
export { Broadcast } from "@volley/engine/lineage/broadcast.js";
export { HashPartitioner, Partitioner, RangePartitioner } from "@volley/engine/lineage/partitioner.js";
export { StatCounter } from "@volley/engine/lineage/stat-counter.js";
export { StorageLevel } from "@volley/engine/lineage/storage-level.js";
export type { PartitionRows } from "@volley/engine/rdd/async.js";
export type { AsyncOptions, RateLimitOptions, RetryOptions } from "@volley/engine/rdd/async-options.js";
export type { BoundedDouble } from "@volley/engine/rdd/bounds.js";
export type { ForeachOptions, ToArrowOptions } from "@volley/engine/rdd/collecting.js";
export type { Partitioning } from "@volley/engine/rdd/default-partitioner.js";
export type { Dependency } from "@volley/engine/rdd/dependency.js";
export type {
  BadRecord,
  BadRecordsOption,
  CsvLayoutOptions,
  DeltaCommit,
  DeltaHistoryEntry,
  DeltaLogOptions,
  FileFormat,
  PartitionSelection,
  PartitionValue,
  ReadColumnsOptions,
  ReadCsvOptions,
  ReadDeltaOptions,
  ReadIcebergOptions,
  ReadJsonOptions,
  ReadRecordsOptions,
  ReadTextRecordsOptions,
  RowSchema,
  SaveCsvOptions,
  SaveDeltaOptions,
  SaveJsonOptions,
  SaveParquetOptions,
  SaveRecordsOptions,
} from "@volley/engine/rdd/file-formats.js";
export type { IcebergCatalog, IcebergOptions, SigV4Options } from "@volley/engine/rdd/iceberg-options.js";
export type { Partition } from "@volley/engine/rdd/introspection.js";
export { type BatchesOf, type BatchOptions, mapBatches } from "@volley/engine/rdd/map-batches.js";
export type { SortOptions } from "@volley/engine/rdd/ordering.js";
export { packVectors } from "@volley/engine/rdd/pack-vectors.js";
export { PartialResult } from "@volley/engine/rdd/partial-result.js";
export { RDD } from "@volley/engine/rdd/rdd.js";
export type { RDDBarrier } from "@volley/engine/rdd/rdd-barrier.js";
export type { ActionOptions, DurableOptions, SaveMode, SaveOptions } from "@volley/engine/rdd/rdd-context.js";
export type { SaveResult } from "@volley/engine/rdd/save-result.js";
export type { SaveTextOptions } from "@volley/engine/rdd/saving.js";
export type { Aggregate, Summarizer, Summary } from "@volley/engine/rdd/summarizer.js";
export type { Batch } from "@volley/engine/runtime/partitions/batch-functions.js";
export type { VectorBlock } from "@volley/engine/runtime/rows/vector-packer.js";
export type { Resource } from "@volley/engine/runtime/slot/resource.js";
export { TaskContext } from "@volley/engine/runtime/task/task-context.js";
export type { EncodingOptions, FileOptions, Paths, TextFileOptions } from "./context/source-arguments.js";
export { VolleyContext } from "./context/volley-context.js";

/**
 * The table of all conditions that Volley detects, with what each does by default. `docs/guide/WARNINGS.md` and a part of
 * `ERRORS.md` are generated from it. Sites that have the same outcome and the same remedy share a code. To add one, add a
 * line and run `npm run docs`. One of the kind `error` also needs a case in `test/operations/default-errors/`.
 */

import { VolleyError } from "./errors.js";

export interface WarningRow {
  /**
   * - `error`: the answer is wrong, or the program has two meanings. The action fails with this code, unless the option
   *   `warnings` lowers it. The message shows the line that states each meaning.
   * - `loss`: the result is what the program asked for, but lacks something. `warnings: "strict"` makes it an error.
   * - `advice`: it is an error only if the option names it.
   * - `background`: there is no action that it could fail, so reporting it never throws.
   */
  readonly kind: "error" | "loss" | "advice" | "background";
  /** What has happened, and what to do. */
  readonly doc: string;
}

// biome-ignore format: one line for each warning
export const WARNINGS = {
  CAPTURE_MODIFIED: { kind: "error", doc: "A task modifies its copy of a captured variable, a property of `globalThis`, `process.exitCode`, or in `foreach` a row of `parallelize`, so the change is lost. So does a function of `foreach` that only edits its row, wherever that comes from, and one of `foreachAsync` that ends with such an edit. Return the value, or use an accumulator, as [From a loop](from-a-loop.md) shows." },
  SHARED_DATA_MODIFIED: { kind: "error", doc: "A task modifies a broadcast or the data of `vc.setup`, which later tasks share. Copy the data before you change it." },
  ACCUMULATOR_READ: { kind: "error", doc: "A task reads the value of an accumulator, of which it has only its own part. Read it on the driver, or number rows with `zipWithIndex`." },
  PENDING_WORK_CUT_OFF: { kind: "error", doc: "Work that tasks left pending was ended, because `stopTimeoutMs` had passed or it piled up. Await it in the task, or remove that option." },
  DRIVER_ONLY_CHANGE: { kind: "error", doc: "A package, a built-in object or a result of `vc.setup` was changed only on the driver. Make the change in `vc.setup`." },
  STALE_VARIABLES: { kind: "error", doc: "A checkpoint or the class of a row mixes the variables of two actions. Keep them constant, checkpoint before the first action, or build the RDD again." },
  MERGE_DEPENDS_ON_PARTITIONS: { kind: "error", doc: "The function of a reduction or a fold cannot merge partial results. Use [`summarizeByKey`](summaries.md), `groupByKey`, `aggregate` or `aggregateByKey`." },
  STRING_FLATTENED: { kind: "error", doc: "A function of `flatMap` returned a string. Return `[text]` for one row, or `[...text]` for one row per character." },
  TYPES_DIFFER: { kind: "error", doc: "The keys of a join, or the ids of a model, have different types and never match, or a `UNION` would turn a column's numbers into text. Convert one side." },
  COLUMN_BECOMES_TEXT: { kind: "loss", doc: "A constant in a `UNION`, such as `'total'`, makes all values of its column text. Cast the other side to say so." },
  COLUMN_ORDER_DIFFERS: { kind: "error", doc: "The sides of `union`, `intersect` or `except` list the same columns in different orders. Use `unionByName` to match them by name, or `toDF` to match them by position." },
  MEMO_OF_OTHER_FUNCTION: { kind: "error", doc: "The directory of `memoize` has results of another function, or of an earlier version. Pass the `revision` that the message names to use them, or any other to start empty." },
  PRECISION_LOST: { kind: "loss", doc: "A decimal or a long number was rounded to a JavaScript number. Read it as text, or cast it explicitly." },
  ROUNDED_COLUMN_SAVED: { kind: "error", doc: "A column that has lost digits since it was read would replace its source, or is the key of an upsert. Pass Dates on as they are, and read decimals as text. To accept the rounding of a decimal that is not a key, declare it as `z.number()`. For times, ignore this code with the option `warnings`." },
  VALUE_OUT_OF_RANGE: { kind: "error", doc: "A whole decimal is above 2^53, or a day is beyond the range of a Date. Cast it to `VARCHAR`, or the decimal to `DOUBLE`." },
  TIME_ZONE_ASSUMED: { kind: "loss", doc: "A time without a zone is read as UTC. If it is a local time, convert it explicitly." },
  FORMAT_MISMATCH: { kind: "loss", doc: "`enforceSchema` reads the columns of a file in another order than its header, or all its records were skipped as bad. Correct the options of the reader." },
  FIELD_NOT_READ: { kind: "loss", doc: "A field of the schema or of a file gets no values. Check its name and case, or pass `mergeSchema`." },
  COLUMNS_LEFT_OUT: { kind: "error", doc: "A query returns all columns, or a whole struct, of Parquet files of which later ones have more. Pass `mergeSchema` or a `schema`." },
  TRANSFORM_REPEATED: { kind: "error", doc: "A writer's schema changes a value that the same transform has made in the reader. Describe the stored rows without the transform." },
  TRANSFORM_SHARED: { kind: "loss", doc: "A reader and a writer both have a transform of a schema, so rows that pass through both get it twice. Describe the stored rows without it." },
  VALUE_STORED_DIFFERENTLY: { kind: "loss", doc: "A value will be read back as text, or an empty object as null. Convert it, or declare its column in a schema." },
  VALUE_BECOMES_NULL: { kind: "error", doc: "An empty string as the value of a partition, or an empty list without a column, would be read back as null. Replace the string, or create the column with a schema." },
  UNDEFINED_IN_UPSERT: { kind: "loss", doc: "An undefined field leaves the old value of its column. Set it to null, or leave it out." },
  PARTITIONS_KEPT: { kind: "loss", doc: "`overwritePartitions` keeps the old rows of partitions that got no new ones. To empty them, use `overwrite` or `replaceWhere`." },
  PARTITIONS_EMPTIED: { kind: "loss", doc: "`INSERT OVERWRITE` or `insertInto` empties partitions that got no new rows. To keep them, set the session's `partitionOverwriteMode` to `dynamic`. To empty them, use the mode `overwrite` of `saveAsTable`." },
  TABLE_METADATA_DAMAGED: { kind: "error", doc: "A snapshot has fewer files than its summary says. Repair the table, or read an earlier snapshot." },
  SQL_FUNCTION_CALLS: { kind: "loss", doc: "Seeded draws in a SELECT with a join, a grouping or a window may differ between actions. Make them a column first." },
  DEFAULT_IGNORED: { kind: "error", doc: "A null would stay null despite a default. For `fillna`, whose error cannot be lowered, cast the column or pass a `subset`. For a `udf`, state `passNulls`." },
  OPERATOR_IGNORED: { kind: "loss", doc: "A helper applies an operator such as `??` to a column, where it has no effect. Use `coalesce`, `or` or `when`." },
  METRIC_UNDEFINED: { kind: "error", doc: "A metric lacks the rows of one class, is not finite for any candidate, or means another class in each fold. In `crossValidator`, set `stratifyCol`, or index the labels first." },
  LOW_RECALL: { kind: "error", doc: "A similarity join will miss many pairs. Change the options that the message names, or accept that with `bandSize`." },
  LATE_ROWS_DROPPED: { kind: "loss", doc: "A stream drops rows behind its watermark. Increase the delay, give each source a watermark, or pass `lateRowSink`." },
  EVENT_TIME_IMPLAUSIBLE: { kind: "loss", doc: "Event times are null, in 1970 or far in the future. Give them in milliseconds, or increase `maxAhead`." },
  STREAM_TABLE_INCOMPLETE: { kind: "loss", doc: "The table of a stream's join may lack rows or have old ones. Load it from its start, as the message describes." },
  STREAM_FILE_CHANGED: { kind: "loss", doc: "A file was replaced after a stream read it, so its earlier rows may be repeated. Deliver corrections as new files." },
  STATE_TYPE_CHANGED: { kind: "loss", doc: "The values of a stream's state differ in type from the stored ones. Handle both, and pass `allowChanges`." },
  BATCH_ALREADY_WRITTEN: { kind: "error", doc: "`postgresSink` got no `batchTimeMs`, so it could skip a new batch as a written one. Pass the whole third argument on to `addBatch`." },
  CHECKPOINT_REQUIRED: { kind: "error", doc: "Each run of a stream would append all of its input again. Pass `checkpointLocation`." },
  STREAM_FILE_GROWN: { kind: "error", doc: "A file has grown, and a stream cannot read only its new rows. Give `fileSource` the option `grownFiles`, or a pattern that matches the rotated log." },
  STATE_INCOMPATIBLE: { kind: "error", doc: "The keys of a stream differ in type from the stored ones, or a stored value has become NaN. Convert the keys, or handle the older values." },
  EVENT_TIME_INVALID: { kind: "error", doc: "The first event times of a stream are seconds, or are all null. Give them in milliseconds, from the right field." },
  WATERMARK_MIXES_PARTITIONS: { kind: "error", doc: "One watermark for several Kafka partitions would drop the rows of a slower one. Call `withWatermark` directly on the source's stream." },
  STREAM_TABLE_STARTS_LATE: { kind: "error", doc: "A join that was added to a query would lack the keys that its source has already passed. Give the table a source with a new name." },
  STREAM_TABLE_NOT_REFRESHED: { kind: "error", doc: "The function of `tableOf` returns the same RDD for a refresh. Create the RDD inside the function, or remove `refresh`." },
  STREAM_TABLE_KEY_REPEATED: { kind: "error", doc: "Different rows of `tableOf` have the same key. Choose a unique key, or pass `keep: \"last\"`." },
  REPLICA_STATE_DIFFERS: { kind: "error", doc: "New code reaches another state from a replica's log. Raise the `version` of the state machine, and keep the old rules for older commands." },
  LIBRARY_RESULT: { kind: "error", doc: "A library that is built on `volley/extend` has found that its result is wrong. See the documentation of that library." },
  RESULTS_REUSED: { kind: "advice", doc: "`durable` or `memoize` reuses results of an earlier run. If a file or a service has changed, pass a new revision or path." },
  COUNTS_NOT_RESTORED: { kind: "loss", doc: "An accumulator lacks what the partitions that `durable` reuses have added. To count them, pass a new revision or path." },
  RESULTS_NOT_REUSED: { kind: "advice", doc: "`durable` or `refresh` cannot use earlier results, and computes all rows. The message names the cause." },
  PACKAGE_NOT_CHECKED: { kind: "advice", doc: "Volley cannot see whether the driver configures a package. Use `vc.setup`, or list it in `unconfiguredPackages`." },
  SHARED_MEMORY_COPIED: { kind: "advice", doc: "Tasks get a copy of a `SharedArrayBuffer`. Use an accumulator, or return the results as rows." },
  COSTLY_CAPTURE: { kind: "advice", doc: "A captured package or client is slow to copy, is created by every task, or leaves connections open. Create it in `vc.setup`." },
  CALLS_REPEATED: { kind: "advice", doc: "An asynchronous function is called more often than the result needs. Cache its RDD, or limit its input." },
  CALLS_FAILED: { kind: "advice", doc: "`onError` has replaced the results of failed calls. With `memoize`, the next run repeats only those." },
  ALL_RECORDS_SET_ASIDE: { kind: "advice", doc: "All records of a file, or most of a batch, were set aside as bad. Check that the format and the schema fit the data." },
  SCHEMA_GUESSED: { kind: "advice", doc: "The rows do not settle the columns or their types. Pass a schema." },
  EMPTY_STRINGS_KEPT: { kind: "advice", doc: "A CSV file has empty strings, which Spark would read as nulls. Pass `emptyValue`." },
  COLUMN_NAME_REPEATED: { kind: "advice", doc: "A header, or a file and its directory, have the same name twice. Rename one, or use the column that the message names." },
  DIRECTORY_DIFFERS: { kind: "error", doc: "A `key=value` directory would replace other values that its files have for that column. Read the directory itself, or lower this error to take its value." },
  FILES_SKIPPED: { kind: "advice", doc: "Hidden files, subdirectories or copies of earlier files are not read. To read them, change the pattern or their names." },
  FILES_LEFT_OUT: { kind: "error", doc: "A pattern matches data whose name begins with `_`, or only subdirectories have files. State `includeHidden`, or end the path with `/**/*`." },
  COLUMN_MAPPING_ENABLED: { kind: "advice", doc: "A name such as `Order Date` gives a new Delta table column mapping, which Polars cannot read. Rename the column, or keep the name." },
  SAVE_SKIPPED: { kind: "advice", doc: "The table already has the `idempotencyKey` of a save. Give new rows another key." },
  PERMISSIONS_CHANGED: { kind: "advice", doc: "A save may not keep the group or the access control list of its target. Set them on the parent directory." },
  SEQUENCE_NOT_ADVANCED: { kind: "advice", doc: "Later inserts may repeat the saved values of a column. Grant SELECT and UPDATE on its sequence." },
  QUERY_OUT_OF_MEMORY: { kind: "advice", doc: "A query runs again with smaller tasks. To avoid that, increase `executorMemoryMiB`." },
  FEATURE_TREATMENT: { kind: "advice", doc: "A learner ignores a constant feature, or takes categories for numbers. Set `fitIntercept` or `categoricalFeatures`." },
  NOT_CONVERGED: { kind: "advice", doc: "A learner has stopped at `maxIter` while it was still improving. Raise `maxIter`, or `tol`." },
  STREAM_INPUT_SKIPPED: { kind: "advice", doc: "A stream skips input, as its options allow. If you need those rows, deliver them again." },
  STREAM_STARTS_EMPTY: { kind: "advice", doc: "A consumer group has no offset, or a table has no rows. If you expected some, check its name." },
  UNTESTED_VERSION: { kind: "advice", doc: "A package is newer than the versions that Volley was tested with. If it fails, install an earlier one." },
  LIBRARY_ADVICE: { kind: "advice", doc: "A library that is built on `volley/extend` gives advice. See the documentation of that library." },
  STREAM_OUTPUT_NEEDS_REVIEW: { kind: "background", doc: "A sink may have received a batch whose file has changed, or has refused rows whose corrections will be dropped. Check the output." },
  CHECKPOINT_PARTS: { kind: "background", doc: "A stream discards a part of its checkpoint, or tells parts apart only by their order. Name its sources and operators." },
  WAITING: { kind: "background", doc: "A row, a task, a lock, a commit or a step of a stream takes long. Check what the message names. To end such tasks, set `taskTimeoutMs`." },
  TOO_FEW_PARTITIONS: { kind: "background", doc: "A stage with slow rows leaves most slots idle, and they cannot take its rows. Make the change that the message names." },
  RETRYING: { kind: "background", doc: "A task, a request or a stolen row is repeated, with its side effects. The message names the cause." },
  CLUSTER_PROBLEM: { kind: "background", doc: "An executor or a host is lost or unsuitable, or the cluster manager does not answer. Check its logs." },
  CLEANUP_FAILED: { kind: "background", doc: "Files or resources could not be released or compacted. The rows are not affected. Check permissions and free space." },
  STORAGE_PROBLEM: { kind: "background", doc: "Cached rows, memoized results or logs could not be written or read. Check the disk or the store." },
  FILES_THROUGH_DRIVER: { kind: "background", doc: "Executors read or write large local files through the driver. Use an object store or a shared file system." },
  NO_ACTION: { kind: "background", doc: "The program has only called lazy transformations. Call an action, such as `collect`." },
  MANY_CONTEXTS: { kind: "background", doc: "One line has created several running contexts. Share one context." },
  BREAKPOINTS_IGNORED: { kind: "background", doc: "Breakpoints in tasks do not stop. Use a local master and the option `debug`." },
  INSECURE_NETWORK: { kind: "background", doc: "Volley listens on a network without TLS. Set the option `tls`." },
  REPLICA_CODE_DIFFERS: { kind: "background", doc: "Replicas run different code under one version. Give the state machine a new version." },
  REPLICA_STOPPED: { kind: "background", doc: "A replica has stopped after a failure. Remove the cause, and start it again." },
  COMMAND_INCOMPLETE: { kind: "background", doc: "A command of the CLI has skipped a step or a part of its input. The message says which." },
} as const satisfies Record<string, WarningRow>;

/**
 * One of the codes of docs/guide/WARNINGS.md. Any version may merge, rename or remove codes, whereas `warnings: "strict"` is stable.
 *
 * @experimental
 */
export type WarningCode = keyof typeof WARNINGS;

/** The conditions that are errors by default, and therefore also codes of errors. */
export type DefaultErrorCode = {
  [Code in WarningCode]: (typeof WARNINGS)[Code]["kind"] extends "error" ? Code : never;
}[WarningCode];

export const WARNING_CODES = Object.keys(WARNINGS) as WarningCode[];

/** Reports a condition. Throws if it is an error, by default or through the option `warnings`, so call it before committing output. */
export type Warn = (code: WarningCode, message: string) => void;

/** Checks the code that a library has passed, which may be written in JavaScript. */
export function checkWarningCode(code: WarningCode): void {
  if (!Object.hasOwn(WARNINGS, code))
    throw new VolleyError("INVALID_ARGUMENT", `a warning needs a code such as "LIBRARY_ADVICE", but got "${code}"`);
}

export function isDefaultError(code: WarningCode): code is DefaultErrorCode {
  return WARNINGS[code].kind === "error";
}

/** Returns the error for a condition: its own, or WARNING_AS_ERROR for a warning that the option `warnings` has raised. */
export function conditionError(code: WarningCode, message: string): VolleyError {
  const details = { warning: code };
  if (isDefaultError(code)) return new VolleyError(code, message, { details });
  return new VolleyError("WARNING_AS_ERROR", withCode(code, message), { details });
}

/** Whether an error stands for a condition of this table. The rows that its action has computed cannot be trusted. */
export function isConditionError(error: unknown): error is VolleyError {
  return VolleyError.is(error) && error.details.warning !== undefined;
}

/** Returns a warning as it is printed. */
export function withCode(code: string, message: string): string {
  return `${message} [${code}]`;
}

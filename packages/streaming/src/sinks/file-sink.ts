import { randomUUID } from "node:crypto";
import {
  type RDD,
  type SaveCsvOptions,
  type SaveMode,
  type SaveParquetOptions,
  type SaveRecordsOptions,
  VolleyError,
} from "volley";
import { fileSystem, type StorageDirectory } from "volley/extend";
import { saveSettings, trialSave } from "volley/formats";
import { formatRow, requireKnownFormat } from "volley/internal";
import { checkFileOptions, requireOneOf, requirePath } from "../core/arguments.js";
import { currentQuery } from "./current-query.js";
import { type AttachableSink, CHECK, DESTINATION, destinationOfPath, type Sink, WRITES_RECORD_FILES } from "./sink.js";
import { withWallClockText } from "./wall-clock-text.js";
import { writeGoodRows } from "./write-good-rows.js";
import { reportBatch } from "./written-batches.js";

type WriterOptions<O> = Omit<O, "schema" | "mode" | "signal" | "singleFile">;

/** The options of `fileSink`: a format, and the options of its writer, such as `saveAsCsvFile`. */
export type FileSinkOptions<T = unknown, Output = unknown> = {
  /** A zod schema that validates the rows and gives all batches the same columns. */
  readonly schema?: { readonly _zod: { readonly input: T; readonly output: Output } } | undefined;
  /** Allows totals in the output modes "update" and "complete", so that the directory has every version of each. */
  readonly changelog?: boolean | undefined;
} & (
  | ({ readonly format: "csv" } & WriterOptions<SaveCsvOptions>)
  | ({ readonly format: "parquet" } & WriterOptions<SaveParquetOptions>)
  | ({ readonly format: "json" | "arrow" } & WriterOptions<SaveRecordsOptions>)
);

type Save = (path: string, mode?: SaveMode) => Promise<void>;

/** The file in a sink's directory that holds the id of its query, and the id and time of the last batch that it began. */
const OWNER_FILE = "_QUERY";
/** The fourth word of that file, in any format. */
const OWNER_FORMAT = 1;
/** The object with which a save in a cloud store makes others wait. Removing it endangers no data. */
const CLAIM_FILE = "_temporary/volley/claim";

const SAVE_METHODS = {
  csv: "saveAsCsvFile",
  json: "saveAsJsonFile",
  parquet: "saveAsParquetFile",
  arrow: "saveAsArrowFile",
} as const;

/**
 * Creates a sink that saves each batch as the subdirectory `batch-00000000`, `batch-00000001` and so on: with
 * `saveAsTextFile`, or with the writer of `format`. Every row is written exactly once, because a batch that is already
 * there is skipped. The directory belongs to one checkpoint. Readers such as `parquetFile` read the committed batches of the
 * directory as one table.
 *
 * On a local disk, a batch is saved under a hidden name and then renamed, so a `batch-` directory is always complete.
 * S3 cannot rename, so there a batch is complete once its `_SUCCESS` object exists.
 *
 * @throws INVALID_ARGUMENT from `writeStream`, if the format cannot store a field of `schema`, or for totals without `changelog`
 * @throws OUTPUT_EXISTS from the query, if the directory has the batches of another checkpoint, or batches that a
 *   restored checkpoint lacks
 * @example fileSink("orders", { format: "parquet", schema: Order, partitionBy: ["day"] })
 */
export function fileSink<T = unknown, Output = T>(
  path: string | URL,
  options?: FileSinkOptions<T, Output> | { readonly format?: undefined; readonly changelog: boolean },
): Sink<T | Output> {
  requirePath(path, "fileSink: the directory");
  if (options !== undefined)
    checkFileOptions("save", options, "fileSink", {
      without: ["mode", "signal", "singleFile", "array"],
      own: { changelog: undefined },
    });
  const {
    format,
    changelog = false,
    ...writerOptions
  } = (options ?? {}) as Partial<FileSinkOptions> & SaveRecordsOptions;
  requireOneOf(changelog, "fileSink: changelog", [true, false]);

  // A schema validates the values as they are, and the other formats store the types.
  const writesText = format !== "parquet" && format !== "arrow" && writerOptions.schema === undefined;

  async function save(batch: RDD<unknown>, target: string, mode?: SaveMode): Promise<void> {
    const rdd = writesText ? await withWallClockText(batch) : batch;
    if (format === undefined) return void (await rdd.saveAsTextFile(target, { mode }));
    // An empty batch gets no files. Without a schema they would have no columns, which other engines cannot read.
    const rows = (await rdd.isEmpty()) ? rdd.context.emptyRDD() : rdd;
    await rows[SAVE_METHODS[format]](target, { ...writerOptions, mode });
  }

  const sink: Sink<T | Output> & AttachableSink = {
    storesExactValues: true,
    unkeyed: { name: "fileSink", isChangelog: changelog },
    [DESTINATION]: destinationOfPath(path),
    [WRITES_RECORD_FILES]: format !== undefined,
    [CHECK]() {
      if (format !== undefined) saveSettings(format, "fileSink", writerOptions, String(path));
    },
    async addBatch(rdd, batchId) {
      const directory = fileSystem(rdd.context).directory(path);
      const { queryId, batchTimeMs } = currentQuery(rdd.context, "fileSink");
      const [owner = "", lastId, lastTimeMs, version] = new TextDecoder()
        .decode(await directory.read(OWNER_FILE))
        .split(" ");
      requireKnownFormat(`${directory.path}/${OWNER_FILE}`, version, OWNER_FORMAT);
      if (owner !== queryId) await requireUnused(directory, owner);
      const name = batchName(batchId);
      const isSaved = await isComplete(directory, name);
      const isOtherBatch = isSaved && Number(lastId) >= batchId && Number(lastTimeMs) !== batchTimeMs;
      if (isOtherBatch || (await directory.list(batchName(batchId + 1))).length > 0) throw restored(directory, batchId);
      reportBatch(isSaved);
      if (isSaved) return directory.remove(stagingName(name));

      await directory.write(
        OWNER_FILE,
        new TextEncoder().encode(`${queryId} ${batchId} ${batchTimeMs} ${OWNER_FORMAT}`),
      );
      const saveBatch: Save = (target, mode) => save(rdd, target, mode);
      if (directory.rename === undefined) await saveInPlace(saveBatch, directory, name);
      else await saveAndRename(saveBatch, directory, name, directory.rename);
    },
  };
  return {
    ...sink,
    addBatch: (rdd, batchId, query) =>
      writeGoodRows(rdd, query, {
        destination: String(path),
        prepareTrial: () =>
          format === undefined ? { attempt: formatRows } : trialSave(rdd, format, "fileSink", writerOptions),
        write: async (rows) => sink.addBatch(rows as RDD<T>, batchId, query),
      }),
  };
}

async function formatRows(rows: readonly unknown[]): Promise<void> {
  for (const row of rows) formatRow(row);
}

/** Another checkpoint numbers its batches from 0 too, so its batches would be taken for repeated ones and skipped. */
async function requireUnused(directory: StorageDirectory, owner: string): Promise<void> {
  const batches = (await directory.list()).filter((name) => name.startsWith("batch-"));
  // In S3, an unfinished first batch that no query owns is replaced, not skipped.
  const isAbandoned = async (name: string) => owner === "" && !(await isComplete(directory, name));
  if (batches.length === 0 || (batches.length === 1 && (await isAbandoned(batches[0]!)))) return;
  throw new VolleyError(
    "OUTPUT_EXISTS",
    `${directory.path} has the batches of another streaming query. Continue that query with its checkpointLocation, ` +
      "or give fileSink an empty directory",
  );
}

function batchName(batchId: number): string {
  return `batch-${String(batchId).padStart(8, "0")}`;
}

function stagingName(name: string): string {
  return `.${name}`;
}

async function isComplete(directory: StorageDirectory, name: string): Promise<boolean> {
  const files = await directory.list(name);
  return directory.rename === undefined ? files.includes("_SUCCESS") : files.length > 0;
}

/** A restored checkpoint divides the input into other batches, so skipping those that exist would lose or repeat rows. */
function restored(directory: StorageDirectory, batchId: number): VolleyError {
  return new VolleyError(
    "OUTPUT_EXISTS",
    `${directory.path} has batches of this query that its checkpoint does not record, as after a restore from a ` +
      `backup. To write those rows again, remove ${batchName(batchId)} and all later batches`,
  );
}

async function saveAndRename(
  save: Save,
  directory: StorageDirectory,
  name: string,
  rename: (from: string, to: string) => Promise<void>,
): Promise<void> {
  const staging = stagingName(name);
  try {
    // The executors of a killed driver may still be writing their own attempt.
    const attempt = `${staging}/${randomUUID()}`;
    await save(`${directory.path}/${attempt}`);
    await rename(attempt, name);
  } finally {
    await directory.remove(staging);
  }
}

/** The sink deletes no files itself, because a query that has been replaced would delete those of its successor. */
async function saveInPlace(save: Save, directory: StorageDirectory, name: string): Promise<void> {
  const names = await directory.list(name);
  if (names.includes("_SUCCESS")) return;
  const isInterrupted = names.includes("_temporary");
  // This query has taken over the checkpoint, so it need not wait for the lease of its predecessor.
  if (isInterrupted) await directory.remove(`${name}/${CLAIM_FILE}`);
  try {
    await save(`${directory.path}/${name}`, names.length > 0 && !isInterrupted ? "overwrite" : "errorIfExists");
  } catch (error) {
    // The predecessor may have committed this batch.
    if (!VolleyError.is(error, "OUTPUT_EXISTS") || !(await isComplete(directory, name))) throw error;
  }
}

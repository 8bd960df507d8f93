/** Runs a save action: tasks write files, and the driver commits those of the accepted attempts. */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import { listingsOf } from "@volley/engine/lineage/input-listings.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { JobRequest, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { type SaveResult, saveResultOf } from "@volley/engine/rdd/save-result.js";
import { acceptedOutputName, committedName } from "@volley/engine/runtime/files/output-name.js";
import type { Output, PartFile } from "./output.js";
import { isModulePath } from "./output-names.js";
import { type ListAgain, Rewrite } from "./rewrite.js";
import { removesFiles } from "./table-change.js";

/** Runs a job and returns one array of rows per partition. */
export type RunJob = (request: JobRequest) => Promise<readonly (readonly unknown[])[]>;

interface SaveTools {
  /** Whether other hosts write the files. */
  readonly isOnCluster: boolean;
  readonly listAgain: ListAgain;
  readonly warn: Warn;
  /** Runs the commit of the files, together with its undoing if it fails. */
  readonly runCommit?: ((files: readonly PartFile[], commit: () => Promise<void>) => Promise<void>) | undefined;
}

/**
 * Resolves when the output is complete and durable. Rejects with OUTPUT_EXISTS (before any task runs), OUTPUT_FAILED,
 * TABLE_CONFLICT or the job's error, and then leaves nothing behind.
 */
export async function saveOutput(
  { node, path, mode, sink, filesOf, site, options, action, check: checkRows }: SaveRequest,
  runJob: RunJob,
  output: Output,
  { isOnCluster, listAgain, warn, runCommit = (_, commit) => commit() }: SaveTools,
): Promise<SaveResult> {
  if (mode === "overwritePartitions" && filesOf === undefined)
    throwInvalid(`${site.operator} writes no partition directories, so its mode cannot be "overwritePartitions"`);
  const begun = output.begin();
  let isUndone = false;
  const fail = async (error: unknown): Promise<never> => {
    if (isUndone) throw error;
    isUndone = true;
    const reason = await reasonOf(error, output);
    await undo(output, warn);
    throw reason;
  };
  try {
    // Submit the job synchronously, so that captured variables are read now. `after` makes it wait for the directory.
    const root = typeof node === "function" ? node(output.directory) : node;
    const results = await runJob({ node: root, sink: sink(output.directory), site, options, action, after: begun });
    await begun;
    const files = results.flatMap(filesOf ?? ((rows) => rows)).map((row) => partFile(row, output.directory));
    if (isOnCluster && !isRemote(output.directory)) rejectModules(files);
    const rewrite = new Rewrite(path, removesFiles(mode) ? listingsOf(root) : [], listAgain);
    const check = async (isReplaced: (name: string) => boolean) => {
      await rewrite.check(isReplaced);
      await checkRows?.(rewrite.replacedListings());
      const warning = mode === "overwritePartitions" ? rewrite.partitionsWarning(files) : undefined;
      if (warning !== undefined) warn("PARTITIONS_KEPT", warning);
    };
    await runCommit(files, async () => {
      const { leftover } = await output.commit(files, check).catch(fail);
      if (leftover !== undefined)
        warn(
          "CLEANUP_FAILED",
          `${path} is saved, but its ${output.directory} cannot be removed: ${messageOf(leftover)}`,
        );
    });
    rewrite.committed(files);
    return saveResultOf(files);
  } catch (error) {
    const [start] = await Promise.allSettled([begun]);
    if (start.status === "fulfilled") return fail(error);
    if (mode !== "ignore" || !VolleyError.is(error, "OUTPUT_EXISTS")) throw error;
    return saveResultOf([]);
  }
}

/** A save that has been fenced fails wherever it next touches its files, with an error that does not say why. */
async function reasonOf(error: unknown, output: Output): Promise<unknown> {
  if (VolleyError.is(error, "CANCELLED")) return error;
  const [lease] = await Promise.allSettled([output.confirmLease?.()]);
  return lease.status === "rejected" && VolleyError.is(lease.reason, "OUTPUT_FAILED") ? lease.reason : error;
}

/** Aborts the output. The caller already has an error to report, so a cleanup failure becomes a warning. */
async function undo(output: Output, warn: Warn): Promise<void> {
  try {
    await output.abort();
  } catch (error) {
    warn("CLEANUP_FAILED", `cannot remove the files left by a failed save: ${messageOf(error)}`);
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** A task chooses the final name of a file, which can differ from the name that it was permitted to write. */
function rejectModules(files: readonly PartFile[]): void {
  const module = files.find(({ name }) => isModulePath(name));
  if (module === undefined) return;
  throw new VolleyError(
    "OUTPUT_FAILED",
    `cannot save ${module.name}: the executors of a cluster may not create code on the driver. Use another file extension`,
  );
}

/** Checks the description of a file that a task has returned. */
export function partFile(row: unknown, directory: string): PartFile {
  assert(Array.isArray(row) && row.length >= 4, "an output task describes a file as [file, bytes, crc32, rows]");
  const [file, bytes, crc32, rows, given] = row as [string, number, number, number, string?];
  const name = given ?? committedName(directory, acceptedOutputName(file));
  // These names come from an executor, and the commit renames files with the driver's permissions.
  if (file.includes("/") || [file, name].some((path) => path.split(/[\\/]/).includes("..")))
    throw new VolleyError(
      "OUTPUT_FAILED",
      `a task reported the file ${file} as ${name}, which leaves the output directory`,
    );
  return { file, name, bytes, crc32, rows };
}

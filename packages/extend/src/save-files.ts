import type { PartitionOperator } from "@volley/engine/compiler/operator.js";
import { PARTITION_FUNCTION_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { InputListing } from "@volley/engine/lineage/input-listings.js";
import { collect } from "@volley/engine/operators/actions/collect.js";
import { requireAnyFunction, requireRdd, throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";
import type { SaveOptions, TableLog } from "@volley/engine/rdd/rdd-context.js";
import type { SaveResult } from "@volley/engine/rdd/save-result.js";
import type { Batch } from "@volley/engine/runtime/partitions/batch-functions.js";
import { type Planner, plannerOf } from "./planner.js";
import { type TaskOutput, type WrittenPartition, writePartition } from "./task/output.js";

/** The options of `saveFiles`. */
export interface SaveFilesOptions<P = undefined> extends SaveOptions {
  /**
   * Runs on the driver after the target has been checked and before the tasks start, for example to infer a schema. Its
   * result, which must be plain data, is the third argument of `write`.
   */
  readonly prepare?: ((planner: Planner) => P | PromiseLike<P>) | undefined;
  /** The name that errors and the web UI show for this action. Use the library method that the user called. */
  readonly name?: string | undefined;
  /** Whether `path` names one ordinary file instead of a directory. The tasks must then create exactly one file. */
  readonly singleFile?: boolean | undefined;
  /**
   * Saves to a table that has a log, instead of a plain directory. `commit` also receives the results of the tasks.
   *
   * @internal
   */
  readonly log?:
    | { begin(): Promise<void>; commit(files: Parameters<TableLog["commit"]>[0], results: unknown[]): Promise<void> }
    | undefined;
  /**
   * May refuse the commit to a plain directory. It receives the results of the tasks, and the listings whose files are replaced.
   *
   * @internal
   */
  readonly check?: ((results: unknown[], replaced: readonly InputListing[]) => Promise<void>) | undefined;
}

interface Params {
  readonly write: unknown;
  readonly directory: string;
  readonly prepare: SaveFilesOptions<unknown>["prepare"];
}

const writeOperator = defineOperator<Params, PartitionOperator<Params>>({
  kind: "extend.writeFiles",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, reads: "serializes" },
  async: true,
  bindings: ({ write, directory }) => [write, directory, writePartition],
  codeParams: () => undefined,
  prepare: async (node, tools) => node.params.prepare?.(plannerOf(tools)),
  lateBindings: (node, metadata) => [metadata.prepared(node)],
  emit(e, next) {
    e.mark();
    const args = ["t", e.binding(0), e.blockInput(0), e.binding(1), e.late(0)];
    next(e.assign(`await ${e.binding(2)}(${args.join(", ")})`));
  },
});

/**
 * Saves an RDD with the core's output commit protocol. Each task calls `write`, which creates any number of files. The
 * files of one accepted attempt per partition appear in the directory `path`, followed by `_SUCCESS`. If the job fails,
 * nothing is left.
 *
 * @returns for each partition, the value that `write` returned in the accepted attempt; nothing if the mode
 *   is "ignore" and `path` exists. The array also has `rows`, `files` and `bytes`, which are not enumerable.
 * @throws OUTPUT_EXISTS if `path` exists and the mode is "errorIfExists", the default
 * @throws OUTPUT_FAILED if a file cannot be written
 * @example
 * await saveFiles(blocks, "out", async (batches, output) => {
 *   const file = output.create({ extension: ".bin" });
 *   for await (const batch of batches) for (const bytes of batch.rows()) file.write(bytes, 1);
 * })
 */
export async function saveFiles<T, R, P = undefined>(
  rdd: RDD<T>,
  path: string | URL,
  write: (batches: AsyncIterable<Batch<T>>, output: TaskOutput, prepared: P) => R | PromiseLike<R>,
  { name = "saveFiles", mode, signal, prepare, singleFile, ...internal }: SaveFilesOptions<P> = {},
): Promise<R[] & SaveResult> {
  const { log, check } = internal;
  requireRdd(rdd, name);
  requireAnyFunction(write, name);
  const target: unknown = path instanceof URL ? path.href : path;
  if (typeof target !== "string" || target === "") throwInvalid(`${name} takes the path of a directory`);
  const { services, node } = baseOf(rdd);
  const site = new CallSite(name);
  const results: R[] = [];
  const { rows, files, bytes } = await services.files.saveOutput({
    node: (directory) =>
      services.lineage.nodeFactoryAt(site)(writeOperator.kind, [node], { write, directory, prepare }),
    path: target,
    mode,
    singleFile,
    log: log && { begin: log.begin, commit: (files) => log.commit(files, results) },
    check: check && ((replaced) => check(results, replaced)),
    sink: () => collect(),
    filesOf([row], partition) {
      const written = row as WrittenPartition<R>;
      results[partition] = written.result;
      return written.files;
    },
    site,
    options: { signal },
  });
  const totals = { rows: { value: rows }, files: { value: files }, bytes: { value: bytes } };
  return Object.defineProperties(results, totals) as R[] & SaveResult;
}

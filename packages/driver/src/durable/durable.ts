/**
 * Implements `RDD.durable`: compares the RDD with the directory's plan, and computes what the directory lacks.
 *
 * The risk is that a partition has other rows in the next run. Before changing when single partitions are kept
 * (durable-plan.ts), run the reruns of the program fuzzer.
 */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { bindingsOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { listingsOf, queryOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { saveObjects } from "@volley/engine/operators/actions/save-objects.js";
import { durableFile } from "@volley/engine/operators/sources/files.js";
import { baseOf, RddBase } from "@volley/engine/rdd/rdd-base.js";
import type { JobRequest, LineageServices } from "@volley/engine/rdd/rdd-context.js";
import { CLOUD_REQUESTS_MAX } from "@volley/storage/cloud/cloud-store.js";
import { type DurableContents, DurableDirectory } from "@volley/storage/commit/durable-directory.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { exactFingerprintOf } from "../capture/fingerprint.js";
import type { Actions } from "../job/actions.js";
import type { JobCapture } from "../job/job-capture.js";
import type { JobRunner } from "../job/job-runner.js";
import type { Driver } from "../runtime/driver.js";
import type { SourceStore } from "../sources/source-store.js";
import type { StoredResults } from "../stored/stored-results.js";
import {
  type DurablePlan,
  describeSources,
  findObstacle,
  firstDifference,
  inputsOfListing,
  isStableSource,
  lineageOf,
  PLAN_FORMAT,
  paramsFor,
  parentsOf,
  parsePlan,
  settingsOf,
  withRegrouping,
} from "./durable-plan.js";

export interface DurableParts {
  readonly driver: Driver;
  readonly lineage: LineageServices;
  readonly metadata: PlanMetadata;
  readonly stored: StoredResults<JobCapture>;
  readonly sources: SourceStore;
  readonly runner: JobRunner;
  readonly actions: Actions;
  readonly fileSystem: DriverFileSystem;
  readonly defaultParallelism: number;
}

type Request = Pick<JobRequest, "node" | "site" | "options">;

/** Captures the RDD's variables before it returns. Resolves with the node that reads the directory. */
export function makeDurable(parts: DurableParts, request: Request, path: string): Promise<RddNode> {
  return new DurableRun(parts, request, path).run();
}

class DurableRun {
  readonly #parts: DurableParts;
  readonly #metadata: PlanMetadata;
  readonly #directory: DurableDirectory;
  /** Its jobs share one capture. */
  readonly #request: JobRequest & { readonly action: object };
  readonly #nodes: readonly RddNode[];
  /** The node because of which the RDD is stored whole, if there is one. */
  readonly #obstacle: RddNode | undefined;

  constructor(parts: DurableParts, request: Request, path: string) {
    this.#parts = parts;
    const { metadata, stored } = parts;
    this.#metadata = metadata;
    this.#directory = new DurableDirectory(parts.fileSystem.directory(path).path, parts.driver.stores);
    this.#request = { ...request, sink: saveObjects(this.#directory.jobDirectory), action: {} };
    this.#nodes = lineageOf(request.node);
    // A copy of the lineage could not read a checkpoint, or convert rows between the classes of two captures.
    const originsOf = (node: RddNode) => [
      stored.records.of(node).origin,
      ...node.inputs.map((_, index) => stored.records.retiredOrigin(node, index)),
    ];
    const hasClasses = (node: RddNode) => originsOf(node).some((origin) => origin?.capture.classEnvelopeIds.length);
    const cannotBeCopied = (node: RddNode) => metadata.checkpoint(node) !== undefined || hasClasses(node);
    this.#obstacle = findObstacle(this.#nodes) ?? this.#nodes.find(cannotBeCopied);
  }

  async run(): Promise<RddNode> {
    const { site, node: origin, options } = this.#request;
    const directory = this.#directory;
    const [capture, fingerprint] = await Promise.all([this.#parts.runner.capture(this.#request), this.#fingerprint()]);
    const { root, contents } = await this.#plan(capture, fingerprint);
    const total = this.#obstacle === undefined ? this.#metadata.numPartitions(root) : undefined;
    const missingIn = ({ partitions }: DurableContents) =>
      Array.from({ length: total ?? 0 }, (_, index) => index).filter((index) => !partitions.has(index));
    const rowsIn = (found: DurableContents) => (missingIn(found).length === 0 ? found.completed : undefined);
    const missing = missingIn(contents);
    this.#report(contents, fingerprint, total, missing.length);

    let latest = contents;
    let failure: unknown;
    if (rowsIn(contents) === undefined) {
      await this.#compute(root, missing, fingerprint).catch((error: unknown) => {
        // A driver that completes the directory removes the temporary files of the others.
        if (!VolleyError.is(error, "OUTPUT_FAILED")) throw error;
        failure = error;
      });
      latest = await directory.read().catch((error: unknown) => Promise.reject(failure ?? error));
    }
    const rows = rowsIn(latest);
    if (rows === undefined) throw failure ?? directory.conflict("some of its files were removed while it was written");
    if (latest !== contents || latest.hasLeftovers) await this.#cleanUp(directory.removeLeftovers(rows));
    const stored = durableFile(this.#parts.lineage.nodeFactoryAt(site), rows, origin);
    const count = await this.#parts.actions.numPartitions({ node: stored, site, options });
    if (count !== (total ?? count)) throw directory.conflict(`it has ${count} partitions instead of ${total}`);
    return stored;
  }

  /** It runs synchronously, so that it sees the values that have just been captured. */
  async #fingerprint(): Promise<string> {
    // The numbers that sources and shuffles bind may be the default parallelism, which a rerun is free to change.
    const counts = (node: RddNode, value: unknown, index: number) =>
      typeof value !== "number" || (node.inputs.length > 0 && !(isExchange(node) && index === 0));
    const { sources } = this.#parts;
    // The rows of an array count as an input, unless they are hidden in a query.
    function* partsOf(nodes: readonly RddNode[], isInQuery: boolean): Generator<unknown> {
      for (const node of nodes) {
        const query = queryOf(node);
        if (query === undefined)
          yield [...settingsOf(node), ...bindingsOf(node).filter((value, index) => counts(node, value, index))];
        if (isInQuery) yield* sources.rowsOf(node.id);
        for (const part of [query ?? []].flat())
          yield* part instanceof RddBase ? partsOf(lineageOf(baseOf(part).node), true) : [part];
      }
    }
    return exactFingerprintOf(partsOf(this.#nodes, false));
  }

  /** Creates or checks `_plan`. Returns the node to compute, which has the partitions of the first run. */
  async #plan(capture: JobCapture, fingerprint: string): Promise<{ root: RddNode; contents: DurableContents }> {
    const directory = this.#directory;
    for (;;) {
      const contents = await directory.read();
      const stored = contents.plan === undefined ? undefined : parsePlan(contents.plan);
      if (contents.plan !== undefined && stored === undefined)
        throw directory.conflict("its _plan is damaged, or was written by another version of Volley");
      const parallelism = stored?.parallelism ?? this.#parts.defaultParallelism;
      const isResplit = this.#obstacle === undefined && parallelism !== this.#parts.defaultParallelism;
      const root = isResplit ? this.#copyLineage(parallelism, capture) : this.#request.node;
      const plan: DurablePlan = { format: PLAN_FORMAT, parallelism, fingerprint, ...(await this.#describe(root)) };
      const difference = stored && firstDifference(stored, plan);
      if (difference !== undefined) throw directory.conflict(difference);
      if (stored !== undefined || (await directory.createPlan(JSON.stringify(plan)))) return { root, contents };
    }
  }

  /** Returns the RDD as a program with this default parallelism would have built it. */
  #copyLineage(parallelism: number, capture: JobCapture): RddNode {
    const nodeToCopy = new Map<RddNode, RddNode>();
    for (const node of this.#nodes) {
      const inputs = node.inputs.map((input) => nodeToCopy.get(input)!);
      const params = paramsFor(node, parallelism) ?? node.params;
      nodeToCopy.set(node, this.#parts.lineage.nodeFactoryAt(node.site)(node.kind, inputs, params));
    }
    capture.includeCopy(this.#request.node, nodeToCopy);
    return nodeToCopy.get(this.#request.node)!;
  }

  /** Prepares only the sources of an RDD that is stored whole, because preparing a sort would already run its input. */
  async #describe(root: RddNode): Promise<Pick<DurablePlan, "inputs" | "splits">> {
    const parts = this.#parts;
    const nodes = lineageOf(root);
    const sources = nodes.filter((node) => parentsOf(node).length === 0);
    const stable = sources.filter(isStableSource);
    const isWhole = this.#obstacle !== undefined;
    for (const node of isWhole ? stable : [root]) await parts.runner.numPartitions({ ...this.#request, node });
    const { inputs, splits } = describeSources(stable, this.#metadata);
    if (!isWhole) return { inputs: [...inputs], splits: withRegrouping(splits, nodes, this.#metadata) };
    const arrays = sources.filter(({ kind }) => kind === "parallelize");
    for (const [index, { id }] of arrays.entries())
      inputs.set(`array ${index + 1} (parallelize)`, exactFingerprintOf(parts.sources.rowsOf(id)));
    const listed = stable.length + arrays.length < sources.length ? listingsOf(root).flatMap(inputsOfListing) : [];
    // The files of a checkpoint are in a directory that is named after the application.
    const lasting = listed.filter(([path]) => !path.includes(parts.driver.config.applicationId));
    return { inputs: [...new Map([...inputs, ...lasting])] };
  }

  #report(contents: DurableContents, fingerprint: string, total: number | undefined, missing: number): void {
    const { site } = this.#request;
    const { path } = this.#directory;
    const isReused = total === undefined ? contents.completed !== undefined : missing < total;
    if (isReused && contents.fingerprints.some((stored) => stored !== fingerprint))
      this.#log(
        "warn",
        `a function of the RDD of ${site}, or a value that it captures, has changed since rows were stored in ${path}. They are still used. If the function now returns other rows, choose a new path for durable`,
      );
    if (total !== undefined) this.#log("info", `${site} reuses ${total - missing} of ${total} partitions in ${path}`);
    else if (isReused) this.#log("info", `${site} reuses all partitions in ${path}`);
    else
      this.#log(
        "info",
        `${site} reuses nothing in ${path}. It stores the RDD whole, because of ${this.#obstacle?.site}`,
      );
  }

  async #compute(root: RddNode, missing: readonly number[], fingerprint: string): Promise<void> {
    const directory = this.#directory;
    const isWhole = this.#obstacle !== undefined;
    if (isWhole || missing.length > 0) await directory.recordFunctions(fingerprint);
    if (isWhole)
      await this.#parts.actions.saveOutput({ ...this.#request, path: directory.runDirectory, sink: saveObjects });
    else if (missing.length > 0) await this.#computePartitions(root, missing);
    await directory.complete(isWhole);
  }

  async #computePartitions(node: RddNode, partitions: readonly number[]): Promise<void> {
    const directory = this.#directory;
    const failed = new AbortController();
    const signal = AbortSignal.any([failed.signal, this.#request.options?.signal ?? []].flat());
    // Each of these chains publishes one file at a time.
    const chains = Array.from({ length: CLOUD_REQUESTS_MAX }, () => Promise.resolve());
    const publish = (partition: number, [row]: readonly unknown[]) => {
      const published = chains
        .shift()!
        .then(() => (failed.signal.aborted ? undefined : directory.publish(partition, row)));
      chains.push(published.catch((error: unknown) => failed.abort(error)));
    };
    await directory.openJob();
    const withdraw = this.#parts.driver.config.cluster?.files.allowOutput(directory.jobDirectory);
    const request = { ...this.#request, node, partitions, options: { signal } };
    const [job] = await Promise.allSettled([this.#parts.actions.runJobEach(request, publish)]);
    withdraw?.();
    // The partitions that were finished before a failure are kept too.
    await Promise.all(chains);
    const failure: unknown = failed.signal.reason ?? (job.status === "rejected" ? job.reason : undefined);
    if (failure === undefined) return;
    await this.#cleanUp(directory.closeJob());
    throw failure;
  }

  /** Temporary files do no harm, and the run that completes the directory removes them. */
  async #cleanUp(removal: Promise<void>): Promise<void> {
    await removal.catch((error: Error) =>
      this.#log("warn", `cannot remove the temporary files in ${this.#directory.path}: ${error.message}`),
    );
  }

  #log(level: "info" | "warn", message: string): void {
    this.#parts.driver.post({ kind: "log", level, message });
  }
}

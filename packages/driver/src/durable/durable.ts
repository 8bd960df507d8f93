/**
 * Implements `RDD.durable`: finds the directory for this code and these inputs, and computes what it lacks.
 *
 * The risk is that a partition has other rows in the next run. Before changing when single partitions are kept
 * (durable-lineage.ts), run the reruns of the program fuzzer, and durable-model.test.ts.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { durableFile } from "@volley/engine/operators/sources/files.js";
import type { DurableRequest, JobRequest, LineageServices } from "@volley/engine/rdd/rdd-context.js";
import { type DurableContents, DurableStore } from "@volley/storage/commit/durable-directory.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import type { FingerprintParts } from "../fingerprint/code-fingerprint.js";
import type { Actions } from "../job/actions.js";
import type { JobCapture } from "../job/job-capture.js";
import type { JobRunner } from "../job/job-runner.js";
import type { SourceStore } from "../sources/source-store.js";
import type { MetadataStore } from "../stored/metadata-store.js";
import type { StoredResults } from "../stored/stored-results.js";
import { type DurableCode, describeCode } from "./durable-code.js";
import { findObstacle, hidesFunctions, lineageOf } from "./durable-lineage.js";
import { type Target, TargetFinder } from "./durable-target.js";
import { cleanUp, DurableWriter } from "./durable-writer.js";
import { StoredCounts } from "./stored-counts.js";
import { type Location, StoredPartitions } from "./stored-partitions.js";

export interface DurableParts extends FingerprintParts {
  readonly lineage: LineageServices;
  readonly metadata: MetadataStore;
  readonly stored: StoredResults<JobCapture>;
  readonly sources: SourceStore;
  readonly runner: JobRunner;
  readonly actions: Actions;
  readonly fileSystem: DriverFileSystem;
  readonly parallelism: Parallelism;
}

/** Captures the RDD's variables before it returns. Resolves with the node that reads the directory. */
export function makeDurable(parts: DurableParts, request: DurableRequest): Promise<RddNode> {
  return new DurableRun(parts, request).run();
}

class DurableRun {
  readonly #parts: DurableParts;
  readonly #store: DurableStore;
  readonly #stored: StoredPartitions;
  readonly #revision: string | undefined;
  /** Its jobs share one capture. */
  readonly #request: JobRequest & { readonly action: object };
  readonly #nodes: readonly RddNode[];
  /** The node because of which the RDD is stored whole, if there is one. */
  readonly #obstacle: RddNode | undefined;
  readonly #opaqueCache: RddNode | undefined;

  constructor(parts: DurableParts, { node, site, options, path, revision }: DurableRequest) {
    const { metadata, stored } = parts;
    this.#parts = parts;
    this.#store = new DurableStore(parts.fileSystem.directory(path).path, parts.driver.stores);
    this.#stored = new StoredPartitions(this.#store);
    this.#revision = revision;
    // The sink is replaced when the directory is known.
    this.#request = { node, site, options, sink: count(), action: {} };
    this.#nodes = lineageOf(node);
    // A copy of the lineage could not read a checkpoint, or convert rows between the classes of two captures.
    const originsOf = (at: RddNode) => [
      stored.records.of(at).origin,
      ...at.inputs.map((_, index) => stored.records.retiredOrigin(at, index)),
    ];
    const hasClasses = (at: RddNode) => originsOf(at).some((origin) => origin?.capture.classEnvelopeIds.length);
    const cannotBeCopied = (at: RddNode) => metadata.checkpoint(at) !== undefined || hasClasses(at);
    this.#obstacle = findObstacle(this.#nodes) ?? this.#nodes.find(cannotBeCopied);
    const isOpaque = (at: RddNode) => stored.records.of(at).origin !== undefined && hidesFunctions(at);
    this.#opaqueCache = this.#obstacle === undefined ? this.#nodes.find(isOpaque) : undefined;
  }

  async run(): Promise<RddNode> {
    const parts = this.#parts;
    const request = this.#request;
    const { site, node: origin, options } = request;

    const { capture, code } = await parts.runner.capture(request, async (captured) => ({
      capture: captured,
      code: await describeCode(origin, captured, parts),
    }));
    const counts = new StoredCounts(code, parts.closures, [...capture.roots.classToRoot.keys()]);
    const target = await new TargetFinder(parts, {
      request,
      store: this.#store,
      stored: this.#stored,
      capture,
      code,
      accumulators: counts.accumulators,
      revision: this.#revision,
      isWhole: this.#obstacle !== undefined,
      opaqueCache: this.#opaqueCache,
    }).find();
    const { directory, total } = target;
    const { contents, locations } = await this.#computeMissing(target, counts, code);

    const problem = await counts.restore(locations);
    if (problem !== undefined)
      parts.driver.warn(
        "COUNTS_NOT_RESTORED",
        `an accumulator lacks what the partitions that ${site} reuses have added, because ${problem}. To compute the rows again, pass a new revision`,
      );
    const rows = contents.completed as string;
    if (contents !== target.contents || contents.hasLeftovers)
      await cleanUp(parts.driver, directory, directory.removeLeftovers(rows));
    const paths = [...locations.values()].map((at) => at.directory.pathOf(at.partition ?? 0));
    const isScattered = locations.values().some((at) => at.directory !== directory);
    const listed = isScattered ? await parts.fileSystem.describeFiles(paths, [this.#store.path]) : undefined;
    const stored = durableFile(parts.lineage.nodeFactoryAt(site), rows, listed, origin);
    const found = await parts.actions.numPartitions({ node: stored, site, options });
    if (found !== (total ?? found)) throw directory.damaged(`it has ${found} partitions instead of ${total}`);
    return stored;
  }

  /** Returns the contents of the complete directory, and where each partition is. */
  async #computeMissing(target: Target, counts: StoredCounts, code: DurableCode) {
    const { directory, total } = target;
    let { contents } = target;
    let locations = await this.#locate(target, contents);
    this.#report(target, [...locations.values()], code);
    const isComplete = () => contents.completed !== undefined && locations.size === (total ?? 1);
    if (isComplete()) return { contents, locations };

    const missing = Array.from({ length: total ?? 0 }, (_, index) => index).filter((index) => !locations.has(index));
    const request = { ...this.#request, continuesEarlierRun: locations.size > 0 };
    const writer = () => new DurableWriter(this.#parts, { ...request, node: target.root() }, directory, counts);
    let failure: unknown;
    try {
      if (total === undefined) await writer().writeWhole();
      else if (missing.length > 0) await writer().writePartitions(missing, this.#opaqueCache !== undefined);
      await directory.complete(total === undefined);
    } catch (error) {
      // A driver that completes the directory removes the temporary files of the others.
      if (!VolleyError.is(error, "OUTPUT_FAILED")) throw error;
      failure = error;
    }
    contents = await directory.read().catch((error: unknown) => Promise.reject(failure ?? error));
    locations = await this.#locate(target, contents);
    if (isComplete()) return { contents, locations };
    throw failure ?? directory.damaged("some of its files were removed while it was written");
  }

  /** An RDD that is stored whole has one location, under the key undefined. */
  async #locate(
    { plan, directory, total }: Target,
    parts: DurableContents,
  ): Promise<Map<number | undefined, Location>> {
    if (total !== undefined) return this.#stored.locate(plan, directory, parts, total);
    const whole = { directory, parts, partition: undefined, accumulators: plan.accumulators };
    return new Map(parts.completed === undefined ? [] : [[undefined, whole]]);
  }

  #report({ directory, total, why }: Target, reused: readonly Location[], code: DurableCode): void {
    const { site } = this.#request;
    const count = total === undefined ? "all" : `${reused.length} of ${total}`;
    const reuse = `${site} reuses ${count} partitions in ${directory.path}`;
    const cause = why ?? "no earlier run has finished them, or their rows have been removed";
    const others =
      reused.length > 0 && reused.length < (total ?? 0) ? `. It computes the others, because ${cause}` : "";
    const warn = (caveat: string) =>
      this.#parts.driver.warn(
        "RESULTS_REUSED",
        `${reuse} from an earlier run${others}. ${caveat}. To compute the rows again, pass a new revision`,
      );
    if (reused.length > 0 && this.#revision === undefined)
      warn("Files and services that your functions read are not compared");
    else if (reused.some((at) => at.directory !== directory && at.fingerprint !== code.hash))
      warn("The code or its values have changed since some of them were computed, but the revision has not");
    else if (reused.length > 0 || total !== undefined) this.#log(reuse + others);
    else
      this.#log(
        `${site} reuses nothing in ${directory.path}. It stores the RDD whole, because of ${this.#obstacle?.site}`,
      );
  }

  #log(message: string): void {
    this.#parts.driver.post({ kind: "log", level: "info", message });
  }
}

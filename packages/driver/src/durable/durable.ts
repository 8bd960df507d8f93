/**
 * Implements `RDD.durable`: finds the directory for this code and these inputs, and computes what it lacks.
 *
 * The risk is that a partition has other rows in the next run. Before changing when single partitions are kept
 * (durable-lineage.ts), run the reruns of the program fuzzer.
 */

import { randomBytes } from "node:crypto";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { durableFile } from "@volley/engine/operators/sources/files.js";
import type { ParallelizeParams } from "@volley/engine/operators/sources/parallelize.js";
import type { DurableRequest, JobRequest, LineageServices } from "@volley/engine/rdd/rdd-context.js";
import { type DurableContents, type DurableDirectory, DurableStore } from "@volley/storage/commit/durable-directory.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import type { FingerprintParts } from "../fingerprint/code-fingerprint.js";
import type { Actions } from "../job/actions.js";
import type { JobCapture } from "../job/job-capture.js";
import type { JobRunner } from "../job/job-runner.js";
import type { SourceStore } from "../sources/source-store.js";
import type { StoredResults } from "../stored/stored-results.js";
import { BadRecordCounts } from "./bad-record-counts.js";
import { type DurableCode, describeCode } from "./durable-code.js";
import { describeInputs, describeSplits } from "./durable-inputs.js";
import { findObstacle, isStableSource, lineageOf, paramsFor } from "./durable-lineage.js";
import { areEqualPlans, type DurablePlan, isNewerPlan, PLAN_FORMAT, parsePlan, QUERY_FORMAT } from "./durable-plan.js";
import { DurableWriter } from "./durable-writer.js";
import { explainRecomputation } from "./earlier-runs.js";

export interface DurableParts extends FingerprintParts {
  readonly lineage: LineageServices;
  readonly metadata: PlanMetadata;
  readonly stored: StoredResults<JobCapture>;
  readonly sources: SourceStore;
  readonly runner: JobRunner;
  readonly actions: Actions;
  readonly fileSystem: DriverFileSystem;
  readonly parallelism: Parallelism;
}

/** The directory for this run's rows, and the node to compute, which has the partitions of the first run. */
interface Target {
  readonly directory: DurableDirectory;
  readonly contents: DurableContents;
  readonly root: RddNode;
}

/** Captures the RDD's variables before it returns. Resolves with the node that reads the directory. */
export function makeDurable(parts: DurableParts, request: DurableRequest): Promise<RddNode> {
  return new DurableRun(parts, request).run();
}

class DurableRun {
  readonly #parts: DurableParts;
  readonly #store: DurableStore;
  readonly #revision: string | undefined;
  /** Its jobs share one capture. */
  readonly #request: JobRequest & { readonly action: object };
  readonly #nodes: readonly RddNode[];
  /** The node because of which the RDD is stored whole, if there is one. */
  readonly #obstacle: RddNode | undefined;

  constructor(parts: DurableParts, { node, site, options, path, revision }: DurableRequest) {
    const { metadata, stored } = parts;
    this.#parts = parts;
    this.#store = new DurableStore(parts.fileSystem.directory(path).path, parts.driver.stores);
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
  }

  async run(): Promise<RddNode> {
    const parts = this.#parts;
    const { site, node: origin, options } = this.#request;
    const { capture, code } = await parts.runner.capture(this.#request, async (captured) => ({
      capture: captured,
      code: await describeCode(origin, captured, parts),
    }));
    const { directory, contents, root } = await this.#findTarget(capture, code);
    const total = this.#obstacle === undefined ? parts.metadata.numPartitions(root) : undefined;
    const missingIn = ({ partitions }: DurableContents) =>
      Array.from({ length: total ?? 0 }, (_, index) => index).filter((index) => !partitions.has(index));
    const rowsIn = (found: DurableContents) => (missingIn(found).length === 0 ? found.completed : undefined);
    const missing = missingIn(contents);
    this.#report(directory, contents, total, missing.length);

    const counts = new BadRecordCounts(code.badRecordIds, parts.closures);
    const writer = new DurableWriter(parts, { ...this.#request, node: root }, directory, counts);
    let latest = contents;
    let failure: unknown;
    if (rowsIn(contents) === undefined) {
      await (total === undefined ? writer.writeWhole() : writer.writePartitions(missing)).catch((error: unknown) => {
        // A driver that completes the directory removes the temporary files of the others.
        if (!VolleyError.is(error, "OUTPUT_FAILED")) throw error;
        failure = error;
      });
      latest = await directory.read().catch((error: unknown) => Promise.reject(failure ?? error));
    }
    const rows = rowsIn(latest);
    if (rows === undefined) throw failure ?? directory.damaged("some of its files were removed while it was written");
    await writer.restoreBadRecords(latest);
    if (latest !== contents || latest.hasLeftovers) await writer.cleanUp(directory.removeLeftovers(rows));
    const stored = durableFile(parts.lineage.nodeFactoryAt(site), rows, directory.labelOf(rows), origin);
    const found = await parts.actions.numPartitions({ node: stored, site, options });
    if (found !== (total ?? found)) throw directory.damaged(`it has ${found} partitions instead of ${total}`);
    return stored;
  }

  /** Finds the directory whose plan equals this run's, or creates one. */
  async #findTarget(capture: JobCapture, code: DurableCode): Promise<Target> {
    const { slots, executors } = this.#parts.parallelism;
    const { node } = this.#request;
    const names = await this.#store.names();
    const unique = code.incomparable === undefined ? "" : `-${randomBytes(4).toString("hex")}`;
    const own: DurablePlan = {
      format: PLAN_FORMAT,
      createdAt: Date.now(),
      revision: this.#revision ?? code.hash + unique,
      code: code.parts.map(({ key, hint }) => [key, hint]),
      queryFormat: QUERY_FORMAT,
      parallelism: slots,
      executors,
      ...(await this.#describe(node)),
    };
    // Directories of the same revision and inputs differ in their splits.
    for (let index = 0; ;) {
      const directory = this.#store.directoryFor(own.revision, JSON.stringify(own.inputs), index);
      const contents = await directory.read();
      if (contents.plan === undefined) {
        await this.#explainNewDirectory(directory.mostSimilarFirst(names), own, code);
        if (!(await directory.createPlan(JSON.stringify(own)))) continue;
        return { directory, contents, root: node };
      }
      if (isNewerPlan(contents.plan)) throw directory.newer();
      const stored = parsePlan(contents.plan);
      if (stored === undefined) throw directory.damaged("its _plan is not valid");
      const first = { slots: stored.parallelism, executors: stored.executors };
      const isResplit = this.#obstacle === undefined && (first.slots !== slots || first.executors !== executors);
      const root = isResplit ? this.#copyLineage(first, capture) : node;
      const plan = isResplit ? { ...own, ...(await this.#describe(root)) } : own;
      if (areEqualPlans(stored, plan)) return { directory, contents, root };
      index++;
    }
  }

  /** Returns the RDD as a program with this default parallelism would have built it. */
  #copyLineage(parallelism: Parallelism, capture: JobCapture): RddNode {
    const { lineage, sources } = this.#parts;
    const nodeToCopy = new Map<RddNode, RddNode>();
    for (const node of this.#nodes) {
      const inputs = node.inputs.map((input) => nodeToCopy.get(input) as RddNode);
      const params = paramsFor(node, parallelism) ?? node.params;
      const copy = lineage.nodeFactoryAt(node.site)(node.kind, inputs, params);
      if (node.kind === "parallelize")
        sources.copy(copy.id, [...sources.rowsOf(node.id)], (params as ParallelizeParams).numSlices, node.site);
      nodeToCopy.set(node, copy);
    }
    capture.includeCopy(this.#request.node, nodeToCopy);
    return nodeToCopy.get(this.#request.node) as RddNode;
  }

  /** Prepares only the sources of an RDD that is stored whole, because preparing a sort would already run its input. */
  async #describe(root: RddNode): Promise<Pick<DurablePlan, "inputs" | "splits">> {
    const { runner, metadata, sources, closures, driver } = this.#parts;
    const nodes = lineageOf(root);
    const isWhole = this.#obstacle !== undefined;
    for (const node of isWhole ? nodes.filter(isStableSource) : [root])
      await runner.numPartitions({ ...this.#request, node });
    const { applicationId } = driver.config;
    const inputs = await describeInputs(nodes, { metadata, sources, classes: closures.classes, applicationId });
    return isWhole ? { inputs } : { inputs, splits: describeSplits(nodes, metadata) };
  }

  async #explainNewDirectory(others: readonly string[], plan: DurablePlan, code: DurableCode): Promise<void> {
    const { site } = this.#request;
    const reason = await explainRecomputation(this.#store, others, plan, code);
    if (reason !== undefined)
      this.#parts.driver.warn(
        "RESULTS_NOT_REUSED",
        `${site} computes all rows again instead of using those in ${this.#store.path}, because ${reason}`,
      );
    else if (code.incomparable !== undefined && this.#revision === undefined)
      this.#parts.driver.warn(
        "RESULTS_NOT_REUSED",
        `a rerun will not use the rows of ${site}, because Volley cannot compare ${code.incomparable}. Pass the option revision, and change it whenever the code or those rows change`,
      );
  }

  #report({ path }: DurableDirectory, contents: DurableContents, total: number | undefined, missing: number): void {
    const { site } = this.#request;
    const isReused = total === undefined ? contents.completed !== undefined : missing < total;
    const count = total === undefined ? "all" : `${total - missing} of ${total}`;
    const reuse = `${site} reuses ${count} partitions in ${path}`;
    if (isReused && this.#revision === undefined)
      this.#parts.driver.warn(
        "RESULTS_REUSED",
        `${reuse} from an earlier run. Files and services that your functions read are not compared. To compute the rows again, pass a new revision`,
      );
    else if (isReused || total !== undefined) this.#log(reuse);
    else this.#log(`${site} reuses nothing in ${path}. It stores the RDD whole, because of ${this.#obstacle?.site}`);
  }

  #log(message: string): void {
    this.#parts.driver.post({ kind: "log", level: "info", message });
  }
}

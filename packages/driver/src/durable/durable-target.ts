/** Finds the directory whose plan is for this code and these inputs, or creates one. */

import { randomBytes } from "node:crypto";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { ParallelizeParams } from "@volley/engine/operators/sources/parallelize.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import {
  type DurableContents,
  type DurableDirectory,
  type DurableStore,
  namePrefix,
  numberOf,
} from "@volley/storage/commit/durable-directory.js";
import { throwIfAborted } from "../job/action-call.js";
import type { JobCapture } from "../job/job-capture.js";
import { choosePartitions, type EarlierRun, type IdentifiedReader } from "./choose-partitions.js";
import type { DurableParts } from "./durable.js";
import type { DurableCode } from "./durable-code.js";
import { describeInputs, describeSplits, hashOfData } from "./durable-inputs.js";
import { findIndexedNode, isStableSource, lineageOf, paramsFor, sourcesInOrder } from "./durable-lineage.js";
import {
  areEqualPlans,
  type DurablePlan,
  isNewerPlan,
  PLAN_FORMAT,
  parsePlan,
  partitionCountOf,
  QUERY_FORMAT,
  type ReaderPlan,
} from "./durable-plan.js";
import { explainRecomputation } from "./earlier-runs.js";
import { ListedReader } from "./listed-reader.js";
import { hashFiles, inodeOf, stampFiles } from "./local-files.js";
import type { StoredPartitions } from "./stored-partitions.js";

/** Each plan lists all that its run has kept, so earlier ones only add files that have come back. A year has hundreds. */
const EARLIER_RUNS_MAX = 4;
/** Format 2 has no hashes of local files that are larger than this together. */
const FORMAT_2_HASHED_BYTES_MAX = 2 ** 28;

export interface Target {
  readonly directory: DurableDirectory;
  readonly contents: DurableContents;
  readonly plan: DurablePlan;
  /** The number of partitions, unless the RDD is stored whole. */
  readonly total: number | undefined;
  /** Why this run could not keep the other partitions, if it has chosen them. */
  readonly why?: string | undefined;
  /** Returns the node to compute, which has the partitions of the plan. */
  root(): RddNode;
}

export interface TargetRequest {
  readonly request: JobRequest;
  readonly store: DurableStore;
  readonly stored: StoredPartitions;
  readonly capture: JobCapture;
  readonly code: DurableCode;
  readonly accumulators: string[];
  readonly revision: string | undefined;
  readonly isWhole: boolean;
  /** A cache of an earlier action, because of which rows are neither taken from other inputs nor kept for them. */
  readonly opaqueCache: RddNode | undefined;
}

export class TargetFinder {
  readonly #parts: DurableParts;
  readonly #given: TargetRequest;
  readonly #nodes: readonly RddNode[];
  readonly #indexed: RddNode | undefined;

  constructor(parts: DurableParts, given: TargetRequest) {
    this.#parts = parts;
    this.#given = given;
    this.#nodes = lineageOf(given.request.node);
    this.#indexed = findIndexedNode(this.#nodes);
  }

  async find(): Promise<Target> {
    const { metadata, sources, closures, driver, parallelism } = this.#parts;
    const { store, code, accumulators, request, isWhole, opaqueCache } = this.#given;
    const names = await store.names();
    const unique = code.incomparable === undefined ? "" : `-${randomBytes(4).toString("hex")}`;
    const revision = this.#given.revision ?? code.hash + unique;
    const latest = await this.#latestRuns(names, revision);
    const runs = latest.filter(({ plan }) => plan.revision === revision && plan.readers && !opaqueCache);
    const listed = isWhole || this.#indexed ? undefined : await this.#listReaders(runs.length > 0);
    const splits = listed === undefined ? await this.#prepare(request.node) : undefined;
    const sourceToSplits = new Map(listed?.map((reader) => [reader.source, reader.splits]));
    const splitsOf = (source: RddNode) => sourceToSplits.get(source) ?? metadata.prepared(source);
    const { applicationId } = driver.config;
    const inputs = describeInputs(this.#nodes, {
      metadata,
      sources,
      classes: closures.classes,
      applicationId,
      splitsOf,
    });
    const common: DurablePlan = {
      format: PLAN_FORMAT,
      createdAt: Date.now(),
      revision,
      code: code.parts.map(({ key, hint }) => [key, hint]),
      fingerprint: code.hash,
      accumulators,
      queryFormat: QUERY_FORMAT,
      parallelism: parallelism.slots,
      executors: parallelism.executors,
      inputs: [],
      splits,
    };

    const stamped = await stampFiles([...inputs.localPathToSize.keys()]);
    if (inputs.localPathToSize.values().reduce((sum, size) => sum + size, 0) > FORMAT_2_HASHED_BYTES_MAX) {
      const pathToInode = new Map(stamped.map((file) => [file[0], inodeOf(file)]));
      const found = await this.#followAny(names, {
        ...common,
        inputs: inputs.list((path) => String(pathToInode.get(path))),
      });
      if (found !== undefined) return found;
    }
    const localFiles = await hashFiles(
      stamped,
      latest.map(({ plan }) => plan),
      () => throwIfAborted(request),
    );
    const pathToHash = new Map(localFiles.map(([path, , hash]) => [path, hash]));
    const readers = listed?.map((reader) => ({ reader, ...reader.identify(pathToHash) }));
    const own: DurablePlan = {
      ...common,
      inputs: inputs.list((path) => String(pathToHash.get(path))),
      localFiles,
      splits: readers
        ? hashOfData(readers.map(({ settled, files }) => [settled, files.map(({ key }) => key)]))
        : splits,
    };
    return (await this.#followAny(names, own, readers)) ?? this.#create(names, own, readers, runs);
  }

  /** Reads the newest plans of the revision. The newest of all is among them, for its hashes. */
  async #latestRuns(names: readonly string[], revision: string): Promise<EarlierRun[]> {
    const prefix = namePrefix(revision);
    const ofRevision = names.filter((name) => name.startsWith(prefix)).slice(0, EARLIER_RUNS_MAX);
    const runs = await Promise.all(
      Array.from(new Set([...names.slice(0, 1), ...ofRevision]), async (name) => {
        const directory = this.#given.store.directory(name);
        const plan = parsePlan((await directory.readPlan()) ?? "");
        return plan === undefined ? [] : [{ directory, plan }];
      }),
    );
    return runs.flat();
  }

  async #listReaders(mayKeep: boolean): Promise<ListedReader[]> {
    const { lineage, runner, metadata } = this.#parts;
    const { request } = this.#given;
    const prepare = async (source: RddNode, params?: unknown) => {
      const node = params === undefined ? source : lineage.nodeFactoryAt(source.site)(source.kind, [], params);
      await runner.numPartitions({ ...request, node });
      return metadata.prepared<readonly unknown[]>(node);
    };
    const readers: ListedReader[] = [];
    for (const source of sourcesInOrder(request.node))
      readers.push(await ListedReader.list(source, mayKeep && !metadata.isPrepared(source), prepare));
    return readers;
  }

  /**
   * Returns the hash of the splits. It prepares only the sources of an RDD that is stored whole, because preparing a sort would
   * already run its input.
   */
  async #prepare(root: RddNode): Promise<string | undefined> {
    const { runner, metadata } = this.#parts;
    const { request, isWhole } = this.#given;
    const nodes = lineageOf(root);
    for (const node of isWhole ? nodes.filter(isStableSource) : [root])
      await runner.numPartitions({ ...request, node });
    return isWhole ? undefined : describeSplits(nodes, metadata);
  }

  /** Directories of the same revision and inputs differ in their splits. */
  async #followAny(names: readonly string[], own: DurablePlan, readers?: readonly IdentifiedReader[]) {
    const prefix = namePrefix(own.revision, JSON.stringify(own.inputs));
    for (const name of names.filter((each) => each.startsWith(prefix))) {
      const target = await this.#follow(this.#given.store.directory(name), own, readers);
      if (target !== undefined) return target;
    }
    return undefined;
  }

  /** Returns undefined unless the directory has a plan that this run can follow. */
  async #follow(
    directory: DurableDirectory,
    own: DurablePlan,
    readers: readonly IdentifiedReader[] | undefined,
  ): Promise<Target | undefined> {
    const contents = await directory.read();
    if (contents.plan === undefined) return undefined;
    if (isNewerPlan(contents.plan)) throw directory.newer();
    const plan = parsePlan(contents.plan);
    if (plan === undefined) throw directory.damaged("its _plan is not valid");
    if (plan.readers !== undefined)
      return areEqualPlans(plan, own) ? this.#targetOf(directory, contents, plan, readers) : undefined;
    // The input is split as in the first run.
    const first = { slots: plan.parallelism, executors: plan.executors };
    const isResplit = !this.#given.isWhole && (first.slots !== own.parallelism || first.executors !== own.executors);
    const root = isResplit ? this.#copyLineage((node) => paramsFor(node, first)) : this.#given.request.node;
    let splits = await this.#prepare(root);
    // In 0.1.0, the columns of Parquet and Arrow files had no units.
    if (splits !== undefined && splits !== plan.splits)
      splits = describeSplits(lineageOf(root), this.#parts.metadata, "units");
    return areEqualPlans(plan, { ...own, splits })
      ? this.#targetOf(directory, contents, plan, undefined, root)
      : undefined;
  }

  async #create(
    names: readonly string[],
    own: DurablePlan,
    readers: readonly IdentifiedReader[] | undefined,
    runs: readonly EarlierRun[],
  ): Promise<Target> {
    const { store, stored } = this.#given;
    const choice = readers && (await choosePartitions(readers, runs, stored));
    const plan = { ...own, readers: choice?.readers };
    const keepsRows = plan.readers?.some(({ partitions }) => partitions.some(({ from }) => from !== undefined));
    const prefix = namePrefix(own.revision, JSON.stringify(own.inputs));
    // Another driver may have made the newest directory, and be about to create its plan.
    const isBegun = names[0]?.startsWith(prefix) === true && numberOf(names[1]) < numberOf(names[0]);
    for (let number = numberOf(names[0]) + (isBegun ? 0 : 1); ; number++) {
      const directory = store.directory(prefix + number);
      const contents = await directory.read();
      if (contents.plan === undefined) {
        if (!keepsRows) await this.#explainNewDirectory(directory.mostSimilarFirst(names), plan, choice?.why);
        if (await directory.createPlan(JSON.stringify(plan)))
          return { ...this.#targetOf(directory, contents, plan, readers), why: choice?.why };
      }
      const target = await this.#follow(directory, own, readers);
      if (target !== undefined) return target;
    }
  }

  #targetOf(
    directory: DurableDirectory,
    contents: DurableContents,
    plan: DurablePlan,
    readers: readonly IdentifiedReader[] | undefined,
    node = this.#given.request.node,
  ): Target {
    const total = this.#given.isWhole
      ? undefined
      : (partitionCountOf(plan) ?? this.#parts.metadata.numPartitions(node));
    const root = () => {
      const params = readers?.map(({ reader }, place) => reader.paramsFor(plan.readers?.[place] as ReaderPlan)) ?? [];
      if (params.every((each) => each === undefined)) return node;
      const sourceToParams = new Map(readers?.map(({ reader }, place) => [reader.source, params[place]]));
      return this.#copyLineage((at) => sourceToParams.get(at));
    };
    return { directory, contents, plan, total, root };
  }

  /** Returns the RDD as it would be if some of its sources had other parameters. The other sources keep their listings. */
  #copyLineage(paramsOf: (node: RddNode) => unknown): RddNode {
    const { lineage, sources } = this.#parts;
    const { request, capture } = this.#given;
    const nodeToCopy = new Map<RddNode, RddNode>();
    for (const node of this.#nodes) {
      const inputs = node.inputs.map((input) => nodeToCopy.get(input) as RddNode);
      const params = paramsOf(node);
      const isKept = inputs.length === 0 && params === undefined;
      const copy = isKept ? node : lineage.nodeFactoryAt(node.site)(node.kind, inputs, params ?? node.params);
      if (node.kind === "parallelize")
        sources.copy(copy.id, [...sources.rowsOf(node.id)], (params as ParallelizeParams).numSlices, node.site);
      nodeToCopy.set(node, copy);
    }
    capture.includeCopy(request.node, nodeToCopy);
    return nodeToCopy.get(request.node) as RddNode;
  }

  async #explainNewDirectory(others: readonly string[], plan: DurablePlan, why: string | undefined): Promise<void> {
    const { request, store, code, revision, opaqueCache } = this.#given;
    const reason = await explainRecomputation(store, others, plan, code, {
      why,
      obstacle: this.#indexed ?? opaqueCache,
    });
    if (reason !== undefined)
      this.#parts.driver.warn(
        "RESULTS_NOT_REUSED",
        `${request.site} computes all rows again instead of using those in ${store.path}, because ${reason}`,
      );
    else if (code.incomparable !== undefined && revision === undefined)
      this.#parts.driver.warn(
        "RESULTS_NOT_REUSED",
        `a rerun will not use the rows of ${request.site}, because Volley cannot compare ${code.incomparable}. Pass the option revision, and change it whenever the code or those rows change`,
      );
  }
}

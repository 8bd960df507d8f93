/**
 * Constructs the parts behind a context, each from those before it. RDDs hold these services, and `VolleyContext` has the
 * methods that users call. An action begins in job/actions.ts.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import { mixSeed } from "@volley/engine/lib/math/prng.js";
import { enabledOptimizations, type Optimizations, type OptimizeOption } from "@volley/engine/lib/optimizations.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { cursor } from "@volley/engine/operators/sources/cursor.js";
import { range } from "@volley/engine/operators/sources/range.js";
import type { ContextOfRdds, RddServices } from "@volley/engine/rdd/rdd-context.js";
import { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { volleyVersion } from "../cluster/program.js";
import { Actions, type LazyModules } from "../job/actions.js";
import type { JobCapture } from "../job/job-capture.js";
import { JobPlanner } from "../job/job-planner.js";
import { JobRunner } from "../job/job-runner.js";
import { CallTallies } from "../observe/jobs/call-tallies.js";
import { JobDescriptions } from "../observe/jobs/job-descriptions.js";
import { JobListeners } from "../observe/jobs/job-listeners.js";
import { JobWarnings } from "../observe/jobs/job-warnings.js";
import { JoinKeyTypes } from "../observe/jobs/join-key-types.js";
import { LineageAdvice } from "../observe/jobs/lineage-advice.js";
import { MissingAction } from "../observe/jobs/missing-action.js";
import { RepeatedCalls } from "../observe/jobs/repeated-calls.js";
import type { Driver, DriverOwner } from "../runtime/driver.js";
import { AddedCode } from "../shared/added-code.js";
import { Closures } from "../shared/closures.js";
import { CursorSource, type RowSource } from "../sources/cursor-source.js";
import { SourceStore } from "../sources/source-store.js";
import { broadcastBlocks } from "../stored/broadcast-blocks.js";
import { Checkpoints } from "../stored/checkpoints.js";
import { collectGarbage } from "../stored/collect-garbage.js";
import { GcScheduler } from "../stored/gc-scheduler.js";
import { MetadataStore } from "../stored/metadata-store.js";
import { Persistence } from "../stored/persistence.js";
import { RddSettingsTable } from "../stored/rdd-settings.js";
import { StoredResults } from "../stored/stored-results.js";
import { Files } from "./files.js";
import { JobScope } from "./job-scope.js";
import { LibraryEvents } from "./library-events.js";
import { Lineage } from "./lineage.js";
import { Plans } from "./plans.js";

export interface ContextOptions extends LazyModules {
  readonly driver: Driver;
  readonly parallelism: Parallelism;
  readonly optimize: OptimizeOption;
  readonly context: ContextOfRdds;
  /** Recognizes a public context object, which closures must not capture. */
  readonly isContext: (value: object) => boolean;
}

export class ContextServices implements RddServices, DriverOwner {
  readonly context: ContextOfRdds;
  readonly parallelism: Parallelism;
  readonly defaultParallelism: number;
  readonly optimizations: Optimizations;
  readonly addedCode = new AddedCode();
  readonly closures: Closures;
  readonly sources: SourceStore;
  readonly stored: StoredResults<JobCapture>;
  readonly lineage: Lineage;
  readonly persistence: Persistence;
  readonly events: LibraryEvents;
  readonly scope: JobScope;
  readonly runner: JobRunner;
  readonly jobs: Actions;
  readonly plans: Plans;
  readonly files: Files;
  readonly #driver: Driver;
  readonly #listeners: JobListeners;
  #seeds = 0;

  constructor({ driver, parallelism, optimize, context, isContext, formats, importArrow }: ContextOptions) {
    const optimizations = enabledOptimizations(optimize);
    const modules = { formats, importArrow };
    const fileSystem = new DriverFileSystem(
      driver.stores,
      driver.config.cluster?.files,
      {
        lockTimeoutMs: driver.config.lockTimeoutMs,
        warn: driver.warn,
      },
      driver.config.localDirectory,
    );

    // What functions and rows refer to.
    const gc = new GcScheduler(collectGarbage);
    driver.events.subscribe((event) => gc.onEvent(event));
    const closures = new Closures({ driver, broadcasts: broadcastBlocks(driver, gc), optimizations, isContext });
    const { classes } = closures;
    const sources = new SourceStore({ driver, classes, gc });

    // Lineages, and what they have stored.
    const settings = new RddSettingsTable();
    const metadata = new MetadataStore(settings);
    const stored = new StoredResults<JobCapture>({ driver, settings, metadata, sources, gc, shared: closures.shared });
    const listeners = jobListeners(driver, metadata);
    const lineage = new Lineage({ settings, metadata, stored, listeners });
    const checkpoints = new Checkpoints(driver.config.applicationId, lineage, stored);

    // The path of a job.
    const events = new LibraryEvents(driver, () => scope.labels().description);
    const scope: JobScope = new JobScope(events);
    const planner = new JobPlanner({
      isInStream: () => events.isInStream,
      metadata,
      stored,
      optimizations,
      listsOperators: driver.observers.recordsDetails,
    });
    const runner = new JobRunner({
      driver,
      closures,
      sources,
      metadata,
      stored,
      planner,
      fileSystem,
      scope,
      listeners,
      events,
    });
    const actions = new Actions({ driver, runner, checkpoints, classes, fileSystem, modules, events, stored });

    this.context = context;
    this.parallelism = parallelism;
    this.defaultParallelism = parallelism.slots;
    this.optimizations = optimizations;
    this.closures = closures;
    this.sources = sources;
    this.stored = stored;
    this.lineage = lineage;
    this.persistence = new Persistence({ driver, settings, stored, checkpoints });
    this.events = events;
    this.scope = scope;
    this.runner = runner;
    this.jobs = actions;
    this.plans = new Plans({ driver, runner, closures, settings, metadata, stored });
    const forDurable = { driver, lineage, metadata, stored, sources, runner, actions, fileSystem, parallelism };
    this.files = new Files({ ...forDurable, closures, addedCode: this.addedCode, volleyVersion, modules });
    this.#driver = driver;
    this.#listeners = listeners;
    driver.owner = this;
  }

  get defaultMinPartitions(): number {
    return Math.min(this.defaultParallelism, 2);
  }

  assertRunning(): void {
    this.#driver.assertRunning();
  }

  cloneValue<T>(value: T): T {
    const { classes } = this.closures;
    return decodeRows(encodeRows([value], classes), classes)[0] as T;
  }

  nextSeed(): number {
    return mixSeed(this.#driver.seed, this.#seeds++);
  }

  after(milliseconds: number, call: () => void): () => void {
    const timer = setTimeout(call, milliseconds);
    return () => clearTimeout(timer);
  }

  /** Implements `VolleyContext.setup`. The function is captured before it runs, so that slots start from the same state. */
  setup<T>(run: () => T, dispose: ((value: Awaited<T>) => unknown) | undefined, site: CallSite): Promise<Awaited<T>> {
    const code = { sources: [], packages: new Set<string>() };
    const bytes = this.closures.serialize([run, dispose, String(site)], site, code);
    const id = this.closures.shared.nextId();
    this.#driver.putBlock({ kind: "broadcast", broadcastId: id }, bytes);
    const runInSlot = (setups: readonly number[]) => {
      const node = range(this.lineage.nodeFactoryAt(site), { start: 0, step: 1, count: 0, numSlices: 1 });
      return this.runner.run({ node, sink: count(), site }, () => undefined, setups);
    };
    return this.closures.setups.add({ id, code, run, dispose, runInSlot });
  }

  /** Implements `VolleyContext.fromAsyncIterable`. */
  cursorNode(source: RowSource, numSlices: number | undefined, site: CallSite): RddNode {
    const { sources: store, defaultParallelism } = this;
    const rows = new CursorSource(source, { store, site, numSlices, defaultParallelism });
    const node = cursor(this.lineage.nodeFactoryAt(site), { numSlices, read: rows.read.bind(rows) });
    store.addCursor(node.id, rows);
    return node;
  }

  mayHaveBlocks(rddId: number): boolean {
    return this.stored.mayHaveBlocks(rddId);
  }

  onStopping(reason: string): void {
    this.#listeners.onStopping();
    // An action that was merely not awaited fails before this turn ends, with an error that says so.
    setImmediate(() => this.runner.cancel(() => true, reason));
    this.sources.closeUnreadCursors();
  }

  onStopped(): Promise<void> {
    this.sources.close();
    return this.closures.setups.dispose();
  }
}

function jobListeners(driver: Driver, metadata: MetadataStore): JobListeners {
  const { warnings, stageAdvisor } = driver.observers;
  return new JobListeners([
    new RepeatedCalls(metadata, driver, warnings),
    new LineageAdvice(stageAdvisor, metadata, driver),
    new JobDescriptions(driver.events),
    new JobWarnings(warnings),
    new JoinKeyTypes(warnings),
    new CallTallies(warnings),
    new MissingAction(warnings),
  ]);
}

/** Compiles a stage's pipelines once and runs its tasks. Every host runs tasks through this module. */

import { type Envelope, openEnvelope } from "../closure/deserialize.js";
import { SETUP_PREFIX } from "../closure/known-values.js";
import type { DeserializeHost } from "../closure/types.js";
import { originOf } from "../closure/value-origins.js";
import { encodeRows } from "../columnar/block-writer.js";
import { NumberGathers } from "../columnar/encode/number-copy-loops.js";
import { assert } from "../lib/assert.js";
import { BoundedMap } from "../lib/bounded-map.js";
import { warnOnce } from "../lib/task-warnings.js";
import { CapturedObjects } from "../lib/values/captured-objects.js";
import type { OpenPipeline } from "./modules/inputs.js";
import { mapChunk, type RowFunction, TaskRuns } from "./modules/runs.js";
import { seedCountedInput } from "./partitions/counted-rows.js";
import { openShared } from "./partitions/shared-inputs.js";
import type { MapOutput } from "./shuffle/map-output.js";
import { deserializeHostOf } from "./slot/slot-setups.js";
import type { CodeHost, StageRunner, TaskOutcome } from "./stage-runner.js";
import { computeChunkOfChain } from "./stealing/chain-parts.js";
import { ChunkWorker, type Rows, type StealingTask } from "./stealing/chunk-worker.js";
import type { Theft } from "./stealing/stealing-host.js";
import { EnumWatch } from "./task/enum-watch.js";
import { type PreparedTask, runAttempt } from "./task/run-attempt.js";
import { StateWatch } from "./task/state-watch.js";
import { DREW_RANDOM, READ_PARTITION_ID } from "./task/task-accumulators.js";
import { TaskBindings } from "./task/task-bindings.js";
import { TaskClasses } from "./task/task-classes.js";
import { TaskHandles } from "./task/task-handles.js";
import type { TaskIo } from "./task/task-io.js";
import { hasDrawnRandom, seedRandom } from "./task/task-random.js";
import type { PipelineSpec, StageSpec, TaskSpec } from "./task/task-spec.js";
import { type RunningPipeline, TaskRuntime } from "./task-runtime.js";

type Compiled = (t: TaskRuntime, bindings: readonly unknown[], pipeline: RunningPipeline) => ReturnType<OpenPipeline>;

/**
 * The cache's size limit. Programs are cached by source, so later iterations of an iterative job compile nothing. The
 * oldest entries, which belong to finished stages, are evicted first.
 */
const COMPILED_MAX = 2000;

export class ProgramCache {
  readonly #compiled = new BoundedMap<string, Compiled>(COMPILED_MAX);
  readonly #gathers = new BoundedMap<string, NumberGathers>(COMPILED_MAX);

  get(source: string, host: CodeHost): Compiled {
    return this.#compiled.getOrCreate(source, () => host.compile(source, "volley:stage", 0, 0) as Compiled);
  }

  /** Returns the instance shared by all stages that have these sources. */
  numberGathers(sources: readonly string[]): NumberGathers {
    return this.#gathers.getOrCreate(sources.join(""), () => new NumberGathers());
  }
}

/** `envelope(id)` returns an envelope's bytes. All stages that run in a slot share one `programs` cache. */
export function createStageRunner(
  spec: StageSpec,
  envelope: (envelopeId: number) => Uint8Array,
  host: CodeHost,
  programs: ProgramCache = new ProgramCache(),
): StageRunner {
  const sources = new Map<number, Compiled>();
  const compiledOf = (pipeline: PipelineSpec): Compiled => {
    let compiled = sources.get(pipeline.source);
    if (compiled === undefined) {
      compiled = programs.get(spec.sources[pipeline.source]!, host);
      sources.set(pipeline.source, compiled);
    }
    return compiled;
  };
  const envelopes = new Map<number, Envelope>();
  const envelopeOf = (id: number): Envelope => {
    let opened = envelopes.get(id);
    if (opened === undefined) {
      opened = openEnvelope(envelope(id));
      envelopes.set(id, opened);
    }
    return opened;
  };
  const numberGathers = programs.numberGathers(spec.sources);
  return {
    run: (task, io, theft) =>
      runAttempt(io, (setPartitionId) =>
        prepareTask(
          spec,
          task,
          io,
          host,
          compiledOf,
          (id) => isolated(envelopeOf(id), io),
          numberGathers,
          new StateWatch(io, spec.hasOnePartition === true),
          setPartitionId,
          theft,
        ),
      ),
  };
}

/**
 * The JavaScript bindings of a WebAssembly module serve one instance per thread. Each copy of a loader creates another
 * instance, after which the bindings read the wrong memory, also for the clients of `vc.setup`.
 */
function isolated(envelope: Envelope, io: TaskIo): Envelope {
  if (envelope.hasWasmLoader) {
    io.state.needsNewThread = true;
    warnOnce(
      "COSTLY_CAPTURE",
      "a function captures a client that loads WebAssembly, so each of its tasks needs a new thread. Create the client in `await vc.setup(() => ...)`",
    );
  }
  return envelope;
}

function prepareTask(
  spec: StageSpec,
  task: TaskSpec,
  io: TaskIo,
  host: CodeHost,
  compiledOf: (pipeline: PipelineSpec) => Compiled,
  envelopeOf: (id: number) => Envelope,
  numberGathers: NumberGathers,
  watch: StateWatch,
  setPartitionId: (partition: number) => void,
  theft: Theft | undefined,
): PreparedTask {
  io.state.hooks.checkConnection = watch.checkConnection;
  io.progress.onTick = () => io.checkCancelled();
  io.state.hooks.loweredErrors = spec.environment?.loweredErrors;
  if (spec.hasOpenCalls !== true) io.progress.onDoubledRows = watch.checkEarly;
  const enums = new EnumWatch();
  io.state.hooks.onEnumMember = enums.onMember;
  const captured = new CapturedObjects((value) => originOf(value) === "shared");
  const handles = new TaskHandles(io, (id, copy) => {
    captured.add([copy.value]);
    watch.onBroadcast(id, copy);
  });
  io.state.hooks.accumulators = handles.accumulators;
  const slotHost = deserializeHostOf(host, handles, (id, made) => classes.register(id, made));
  const known = (name: string) => {
    watch.usesSetups ||= name.startsWith(SETUP_PREFIX);
    return slotHost.known(name);
  };
  const deserializeHost: DeserializeHost = { ...slotHost, known, captured };
  const classes = new TaskClasses((classId) => {
    openEnvelope(io.readBlock({ kind: "class", classId })).deserialize([0], deserializeHost);
  }, numberGathers);
  // A pipeline that fills a cache deserializes its functions only if it runs.
  let bindings = new TaskBindings(spec, envelopeOf, deserializeHost, watch.onVariable);
  const enterPartition = (partition: number) => {
    setPartitionId(partition);
    watch.enterPartition();
    bindings = new TaskBindings(spec, envelopeOf, deserializeHost, watch.onVariable);
  };
  const pipelineAt = (index: number): PipelineSpec => {
    const pipeline = spec.pipelines[index];
    assert(pipeline !== undefined, `pipeline ${index} is in the stage`);
    return pipeline;
  };
  /** There is one runtime for each set of classes that rows are decoded with. */
  const runtimes = new Map<string, TaskRuntime>();
  const runtimeFor = (definitions: readonly number[]): TaskRuntime => {
    const known = runtimes.get(String(definitions));
    if (known !== undefined) return known;
    const registry = classes.overriddenBy((classId) => bindings.classOf(definitions, classId));
    const open = openShared(
      task,
      ({ pipeline, inputs, repeated }) => {
        const rows = start(pipeline, inputs, definitions);
        // The calls of an asynchronous operator overlap with its consumer. The driver warns if they are repeated.
        if (repeated === undefined || !(Symbol.iterator in rows)) return rows;
        return handles.accumulators.countForRepeated(repeated, rows);
      },
      registry,
      (pipeline) => pipelineAt(pipeline).bindings.length > 0,
    );
    const { accumulators } = handles;
    const owner = {
      io,
      classes: registry,
      captured,
      accumulators,
      compute,
      hasModifiedState: () => io.state.hasEarlierVariables || watch.hasChanges(),
    };
    const runs = new TaskRuns(owner, definitions);
    const runtime = new TaskRuntime(io, registry, task.inputs, open, deserializeHost, enterPartition, runs);
    runtimes.set(String(definitions), runtime);
    return runtime;
  };
  const start = (
    index: number,
    entries: readonly number[],
    outerClasses: readonly number[],
    chunk?: RunningPipeline["chunk"],
  ): ReturnType<Compiled> => {
    const pipeline = pipelineAt(index);
    const runtime = runtimeFor(pipeline.classes ?? outerClasses);
    const inputs = entries.map((entry) => runtime.inputs.entry(entry));
    return compiledOf(pipeline)(runtime, bindings.valuesOf(pipeline.bindings), {
      inputs,
      firstSite: pipeline.firstSite,
      stealing: pipeline.stealing,
      chain: pipeline.chain,
      chunk,
    });
  };
  const compute: StealingTask["compute"] = (work, rows, run) => {
    if (work.kind === "function")
      return mapChunk(bindings.valuesOf([work.index])[0] as RowFunction, rows as Iterable<unknown>, run);
    const { chain } = pipelineAt(work.index);
    if (chain !== undefined) return computeChunkOfChain({ compute }, chain, work, rows, run);
    return start(work.index, [], work.classes, { rows, run }) as Rows;
  };
  io.state.hooks.rowMapper = (f) =>
    runtimeFor([]).runs.mapper(f, spec.sharesRowFunctions ? bindings.indexOf(f) : undefined);
  const steal = ({ offerId, work }: Theft) => {
    assert(io.stealing !== undefined, "the host has several slots");
    setPartitionId(work.partition);
    bindings.valuesOf(work.kind === "pipeline" ? pipelineAt(work.index).bindings : [work.index]);
    return new ChunkWorker(runtimeFor(work.classes).runs.task, io.stealing, work).steal(offerId);
  };
  // Packages that the functions import are loaded before the random numbers are seeded, and outside any user function.
  for (const index of theft === undefined ? pipelinesThatRun(task) : []) bindings.valuesOf(pipelineAt(index).bindings);
  return {
    run: () => {
      if (theft !== undefined) return steal(theft);
      // Any job that recomputes a map output must produce the same rows, so map stages use the id of their shuffle.
      const kind = spec.shuffleId === undefined ? "stage" : "shuffle";
      seedRandom(task.seed, { kind, id: spec.shuffleId ?? task.stageId, partition: task.partition });
      if (spec.randomStream !== undefined) seedCountedInput(spec.randomStream, task.partition);
      return start(task.pipeline, task.roots, []);
    },
    closeInputs: () => {
      for (const runtime of runtimes.values()) runtime.rows.borrowed.closeAll();
    },
    checkState: () => {
      enums.checkAtEnd(io);
      watch.checkAtEnd();
    },
    outcome: (result) => {
      for (const runtime of runtimes.values()) runtime.inputs.commit();
      if (io.state.hasReadPartitionId) handles.accumulators.mark(READ_PARTITION_ID);
      if (hasDrawnRandom()) handles.accumulators.mark(DREW_RANDOM);
      const updates = handles.accumulators
        .updates()
        .filter(([, , block]) => !io.state.discardsAccumulators || block !== undefined);
      watch.releaseTables();
      return { ...outcomeOf(result), accumulators: updates.length === 0 ? undefined : encodeRows(updates, classes) };
    },
  };
}

function outcomeOf(result: unknown): TaskOutcome {
  if (result instanceof Uint8Array) return { result };
  return { mapOutput: result as MapOutput };
}

/** Returns the indices of the pipelines that a task runs if it finds its cached partitions. */
function pipelinesThatRun(task: TaskSpec): ReadonlySet<number> {
  const used = new Set([task.pipeline]);
  const entries = new Set(task.roots);
  for (const entry of entries) {
    const input = task.inputs[entry];
    if (input?.kind === "pipeline") used.add(input.pipeline);
    if (input?.kind === "pipeline") {
      for (const next of input.inputs) entries.add(next);
    }
    if (input?.kind === "cached" && input.kept !== undefined) entries.add(input.compute);
    if (input?.kind === "list") {
      for (const next of input.items) entries.add(next);
    }
  }
  return used;
}

/** Compiles a stage's pipelines once and runs its tasks. Every host runs tasks through this module. */

import { type Envelope, openEnvelope } from "../closure/deserialize.js";
import type { DeserializeHost } from "../closure/types.js";
import { NumberGathers } from "../columnar/encode/number-copy-loops.js";
import { assert } from "../lib/assert.js";
import type { OpenPipeline } from "./modules/inputs.js";
import { type PreparedTask, runAttempt } from "./run-attempt.js";
import { openShared } from "./shared-inputs.js";
import { deserializeHostOf } from "./slot-setups.js";
import type { CodeHost, StageRunner, TaskOutcome } from "./stage-runner.js";
import { TaskClasses } from "./task-classes.js";
import { TaskHandles } from "./task-handles.js";
import type { MapOutput, TaskIo } from "./task-io.js";
import { seedRandom } from "./task-random.js";
import { type RunningPipeline, TaskRuntime } from "./task-runtime.js";
import type { PipelineSpec, StageSpec, TaskInput, TaskSpec } from "./task-spec.js";

type Compiled = (t: TaskRuntime, bindings: readonly unknown[], pipeline: RunningPipeline) => unknown;

/**
 * The cache's size limit. Programs are cached by source, so later iterations of an iterative job compile nothing. The
 * oldest entries, which belong to finished stages, are evicted first.
 */
const COMPILED_MAX = 2000;

export class ProgramCache {
  readonly #compiled = new Map<string, Compiled>();
  readonly #gathers = new Map<string, NumberGathers>();

  get(source: string, host: CodeHost): Compiled {
    return memoizeBySource(this.#compiled, source, () => host.compile(source, "volley:stage", 0, 0) as Compiled);
  }

  /** Returns the instance shared by all stages that have these sources. */
  numberGathers(sources: readonly string[]): NumberGathers {
    return memoizeBySource(this.#gathers, sources.join(""), () => new NumberGathers());
  }
}

function memoizeBySource<T>(cache: Map<string, T>, source: string, create: () => T): T {
  let value = cache.get(source);
  if (value === undefined) {
    value = create();
    if (cache.size >= COMPILED_MAX) cache.delete(cache.keys().next().value as string);
    cache.set(source, value);
  }
  return value;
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
    run: (task, io) =>
      runAttempt(io, (setPartitionId) =>
        prepareTask(spec, task, io, host, compiledOf, envelopeOf, numberGathers, setPartitionId),
      ),
  };
}

function prepareTask(
  spec: StageSpec,
  task: TaskSpec,
  io: TaskIo,
  host: CodeHost,
  compiledOf: (pipeline: PipelineSpec) => Compiled,
  envelopeOf: (id: number) => Envelope,
  numberGathers: NumberGathers,
  setPartitionId: (partition: number) => void,
): PreparedTask {
  const handles = new TaskHandles(io);
  const deserializeHost: DeserializeHost = deserializeHostOf(host, handles, (id, made) => classes.register(id, made));
  const classes = new TaskClasses((classId) => {
    openEnvelope(io.readBlock({ kind: "class", classId })).deserialize([0], deserializeHost);
  }, numberGathers);
  const used = pipelinesOf(task);
  let bindings = deserializeBindings(spec, used, envelopeOf, deserializeHost);
  const start = (pipeline: number, inputs: readonly TaskInput[]): unknown => {
    const program = spec.pipelines[pipeline];
    assert(program !== undefined, `pipeline ${pipeline} is in the stage`);
    const own = program.bindings.map((index) => bindings.get(index));
    return compiledOf(program)(runtime, own, { inputs, firstSite: program.firstSite });
  };
  const entry = (index: number) => runtime.inputs.entry(index);
  const runtime = new TaskRuntime(
    io,
    classes,
    task.inputs,
    openShared(
      task.inputs,
      task.roots,
      (input) => start(input.pipeline, input.inputs.map(entry)) as ReturnType<OpenPipeline>,
    ),
    deserializeHost,
    (partition) => {
      setPartitionId(partition);
      bindings = deserializeBindings(spec, used, envelopeOf, deserializeHost);
    },
  );
  return {
    run: () => {
      // Any job that recomputes a map output must produce the same rows, so map stages use the id of their shuffle.
      const kind = spec.shuffleId === undefined ? "stage" : "shuffle";
      seedRandom(task.seed, { kind, id: spec.shuffleId ?? task.stageId, partition: task.partition });
      return start(task.pipeline, task.roots.map(entry));
    },
    closeInputs: () => runtime.rows.borrowed.closeAll(),
    outcome: (result) => ({
      ...outcomeOf(result),
      accumulators: io.discardsAccumulators === true ? undefined : handles.updates(classes),
    }),
  };
}

function outcomeOf(result: unknown): TaskOutcome {
  if (result instanceof Uint8Array) return { result };
  return { mapOutput: result as MapOutput };
}

/** Returns the indices of all pipelines that a task runs. */
function pipelinesOf(task: TaskSpec): ReadonlySet<number> {
  const used = new Set([task.pipeline]);
  for (const input of task.inputs) if (input.kind === "pipeline") used.add(input.pipeline);
  return used;
}

/** Deserializes a fresh copy of the pipelines' bindings for this task. Values shared by pipelines stay shared. */
function deserializeBindings(
  spec: StageSpec,
  used: ReadonlySet<number>,
  envelopeOf: (id: number) => Envelope,
  host: DeserializeHost,
): ReadonlyMap<number, unknown> {
  const wanted = new Map<number, { index: number; root: number }[]>();
  const seen = new Set<number>();
  for (const pipeline of used) {
    for (const index of spec.pipelines[pipeline]!.bindings) {
      if (seen.has(index)) continue;
      seen.add(index);
      const [envelopeId, root] = spec.bindings[index]!;
      const list = wanted.get(envelopeId);
      if (list === undefined) wanted.set(envelopeId, [{ index, root }]);
      else list.push({ index, root });
    }
  }
  const bindings = new Map<number, unknown>();
  for (const [envelopeId, list] of wanted) {
    const values = envelopeOf(envelopeId).deserialize(
      list.map(({ root }) => root),
      host,
    );
    for (const [at, { index }] of list.entries()) bindings.set(index, values[at]);
  }
  return bindings;
}

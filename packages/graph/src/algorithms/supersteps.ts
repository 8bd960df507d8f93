import { createHash } from "node:crypto";
import { type ActionOptions, type HashPartitioner, type RDD, VolleyError } from "volley";
import { type BlockShuffle, fileSystem, Run, serialize, shuffleBlocks } from "volley/extend";
import { onBlockLost, refillCheckpoint, showValue } from "volley/internal";
import type { GraphData } from "../operators/graph-data.js";
import { flatMapPartition } from "../operators/partition-rdds.js";
import { isVertexId, requireArgument } from "../partitions/checks.js";
import type { VertexPartition } from "../partitions/vertex-partition.js";

/** The progress of an algorithm. */
export interface SuperstepReport {
  /** The number of the superstep that has just ended, from 1. */
  readonly superstep: number;
  /** The number of vertices that received a message in it. */
  readonly activeVertices: number;
}

/** The options that every algorithm accepts. */
export interface AlgorithmOptions {
  /** Cancels the algorithm, which then rejects with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /** Is called on the driver after each superstep. If it returns a promise, the algorithm waits for it. */
  readonly onSuperstep?: ((report: SuperstepReport) => unknown) | undefined;
}

/** Planning a job takes longer as the lineage grows, so it is truncated at this interval of steps. */
const CHECKPOINT_INTERVAL = 10;
/** A shorter run keeps its whole lineage, so it survives the loss of an executor without a checkpoint directory. */
const FIRST_CHECKPOINT = 20;
/** A cluster that loses a local checkpoint more often than this in one run needs a checkpoint directory. */
const MAX_RESTARTS = 5;

/** The result of a long run without a checkpoint directory. */
interface StoredResult<P> {
  readonly result: BlockShuffle<P>;
  /** The local checkpoint that the map stage of `result` reads. It was unpersisted when the run ended. */
  readonly checkpoint: RDD<P>;
  /** Partitions of two runs may be mixed only if they are equal, but functions and inputs can change in between. */
  readonly digests: readonly (string | undefined)[];
}

/** Returns undefined if the attributes are instances of the user's classes, which `serialize` does not accept. */
function digestOf({ ids, attrs }: VertexPartition<unknown, unknown>): string | undefined {
  try {
    return createHash("sha256")
      .update(serialize([ids, attrs]))
      .digest("base64");
  } catch (error) {
    if (VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) return undefined;
    throw error;
  }
}

/**
 * The supersteps of one algorithm: a sequence of states that are each computed from the previous one. This class
 * persists the current state, checkpoints at intervals, and releases everything at the end.
 */
export class Supersteps {
  #run: Run<SuperstepReport>;
  #state: RDD<unknown> | undefined;
  /** A local checkpoint consists of its persisted partitions, so it is kept until the next one exists. */
  #checkpoint: RDD<unknown> | undefined;
  #steps = 0;
  #supersteps = 0;
  /** A run that has started again does not repeat its reports. */
  #reported = 0;

  /** `ownOptions` names the options that the algorithm has in addition to the common ones. */
  constructor(name: string, options: AlgorithmOptions, ownOptions: readonly string[] = []) {
    this.#run = new Run(name, options, { callback: "onSuperstep", otherOptions: ownOptions });
  }

  /** The method that the user called. */
  get name(): string {
    return this.#run.name;
  }

  /**
   * Runs `algorithm`, and returns `graph` with the vertices that it computed. If a local checkpoint is lost with its
   * executor, during the run or later, `algorithm` is called again.
   */
  async execute<Id, V, E, V2>(
    graph: GraphData<Id, V, E>,
    algorithm: () => Promise<RDD<VertexPartition<Id, V2>>>,
  ): Promise<GraphData<Id, V2, E>> {
    const compute = async () => {
      const computed = await algorithm();
      const result = await this.#storeResult(computed, graph.partitioner);
      if (this.#checkpoint !== undefined && computed.getCheckpointFile() === undefined) {
        const digests = await this.summarize(computed, digestOf);
        onBlockLost(result.rdd, (options) =>
          this.#recover({ result, checkpoint: computed, digests }, algorithm, options),
        );
      }
      return result.rdd;
    };
    const vertices = await this.#run.track(graph.vertices.context, "graph", () => this.#withRestarts(compute));
    return { ...graph, vertices };
  }

  /** Computes the lost partitions of a result by running the algorithm again. */
  async #recover<Id, V>(
    { result, checkpoint, digests }: StoredResult<VertexPartition<Id, V>>,
    algorithm: () => Promise<RDD<VertexPartition<Id, V>>>,
    options: ActionOptions,
  ): Promise<void> {
    try {
      // Another action may have recovered the result already.
      await result.runMapStage(options);
      return;
    } catch (error) {
      if (!VolleyError.is(error, "BLOCK_LOST")) throw error;
    }
    // The signal and the callback of the first run have ended with it.
    this.#run = new Run(this.name, options, { callback: "onSuperstep" });
    await this.#withRestarts(async () => {
      const computed = this.persist(await algorithm());
      const again = await this.summarize(computed, digestOf);
      if (again.some((digest, index) => digest === undefined || digest !== digests[index])) {
        const problem = `the result of ${this.name} was lost with an executor, and a second run could not be shown to have the same result`;
        throw new VolleyError("NONDETERMINISTIC_OUTPUT", `${problem}; call setCheckpointDir first`);
      }
      await refillCheckpoint(this.persist(checkpoint), computed, this.#run.action);
      await result.runMapStage(this.#run.action);
    });
  }

  async #withRestarts<T>(body: () => Promise<T>): Promise<T> {
    for (let restarts = 0; ; restarts++) {
      try {
        return await this.#run.execute(body);
      } catch (error) {
        // Before the first checkpoint, the lost block belongs to the input, which another attempt would miss too.
        if (!VolleyError.is(error, "BLOCK_LOST") || this.#checkpoint === undefined) throw error;
        if (restarts === MAX_RESTARTS) {
          const problem = `${this.name} lost its checkpoint with an executor ${restarts + 1} times`;
          throw new VolleyError("BLOCK_LOST", `${problem}; call setCheckpointDir first`, { cause: error });
        }
      } finally {
        this.#state = this.#checkpoint = undefined;
        this.#steps = this.#supersteps = 0;
      }
    }
  }

  /** Persists an RDD until the run ends. */
  persist<T>(rdd: RDD<T>): RDD<T> {
    return this.#run.persist(rdd);
  }

  /** Computes the next state, releases the previous one, and returns a summary of each partition. */
  async advance<P, S>(state: RDD<P>, summarize: (partition: P) => S): Promise<S[]> {
    if (state === this.#state) return this.summarize(state, summarize);
    const isCheckpoint = ++this.#steps >= FIRST_CHECKPOINT && this.#steps % CHECKPOINT_INTERVAL === 0;
    const summaries = await this.summarize(isCheckpoint ? this.#markCheckpoint(state) : this.persist(state), summarize);
    if (this.#state !== undefined && this.#state !== this.#checkpoint) await this.#run.unpersist(this.#state);
    this.#state = state as RDD<unknown>;
    if (isCheckpoint) await this.#replaceCheckpoint(this.#state);
    return summaries;
  }

  /** Runs a job that returns one value per partition. */
  summarize<P, S>(partitions: RDD<P>, summarize: (partition: P) => S): Promise<S[]> {
    return flatMapPartition(this.name, partitions, (partition) => [summarize(partition)]).collect(this.#run.action);
  }

  async report(activeVertices: number): Promise<void> {
    if (++this.#supersteps > this.#reported) await this.#run.report({ superstep: ++this.#reported, activeVertices });
  }

  /** Throws INVALID_ARGUMENT unless `source` is a vertex or the graph is empty. */
  async requireSource<Id, V>(vertices: RDD<VertexPartition<Id, V>>, source: Id): Promise<void> {
    requireArgument(isVertexId(source), `the source of ${this.name}`, "a safe integer, a bigint or a string", source);
    const parts = await this.summarize(vertices, ({ ids }) => ({
      sample: ids[0],
      hasSource: (ids as Id[]).includes(source),
    }));
    if (parts.some((part) => part.hasSource) || parts.every((part) => part.sample === undefined)) return;
    const { sample } = parts.find((part) => part.sample !== undefined)!;
    const hint =
      typeof sample === typeof source ? "" : `, whose ids are ${typeof sample}s such as ${showValue(sample)}`;
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `the source ${showValue(source)} of ${this.name} is not a vertex of the graph${hint}`,
    );
  }

  /**
   * Writes the result to a shuffle in which every partition stays where it is. Unlike a persisted RDD, it does not have
   * to be released by the caller, and cannot be lost by a call to `unpersist`.
   */
  async #storeResult<P>(vertices: RDD<P>, partitioner: HashPartitioner): Promise<BlockShuffle<P>> {
    const blocks = flatMapPartition(this.name, vertices, (partition, index) => [[index, partition] as const]);
    // After a long run, the result should not keep the last supersteps and their shuffles alive.
    if (this.#checkpoint !== undefined && vertices !== this.#checkpoint) {
      await this.summarize(this.#markCheckpoint(vertices), () => 0);
      await this.#replaceCheckpoint(vertices as RDD<unknown>);
    }
    const result = shuffleBlocks(blocks, partitioner, { name: this.name });
    await result.runMapStage(this.#run.action);
    return result;
  }

  /** Only a checkpoint in a directory survives the loss of an executor. */
  #markCheckpoint<T>(rdd: RDD<T>): RDD<T> {
    this.persist(rdd);
    if (rdd.context.getCheckpointDir() === undefined) rdd.localCheckpoint();
    else rdd.checkpoint();
    return rdd;
  }

  async #replaceCheckpoint(next: RDD<unknown>): Promise<void> {
    const previous = this.#checkpoint;
    this.#checkpoint = next;
    if (previous === undefined) return;
    await this.#run.unpersist(previous);
    const path = previous.getCheckpointFile();
    if (path !== undefined) await fileSystem(previous.context).directory(path).remove();
  }
}

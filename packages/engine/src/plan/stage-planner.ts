/**
 * Plans one stage. For a task, pipeline-path.ts finds the operators of each pipeline, stage-offers.ts decides what it offers to
 * idle slots, stage-program.ts compiles it, and task-inputs.ts lists what it reads. A pipeline is compiled for the first task
 * that needs it.
 */

import { ownerOfEnd } from "../compiler/compile-pipeline.js";
import type { Owner } from "../compiler/ir/pipeline.js";
import { stageNodes } from "../compiler/lineage-traversal.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { PipelineEnd } from "../compiler/pipeline-request.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { assert } from "../lib/assert.js";
import type { RddNode } from "../lineage/node.js";
import type { BindingScope } from "./binding-scope.js";
import { type Demand, type PipelinePath, pipelinePath } from "./pipeline-path.js";
import type { PlannedTask } from "./planned-job.js";
import { StageLineage } from "./stage-lineage.js";
import { StageOffers } from "./stage-offers.js";
import { type PlannedPipeline, type StageCompiler, type StageProgram, StageProgramBuilder } from "./stage-program.js";
import { type StagePipelines, TaskInputs } from "./task-inputs.js";

export interface StagePlan extends StageProgram {
  readonly allowsStealing: boolean;
  /** See `StageSpec`. */
  readonly randomStream: number | undefined;
  /** Knows the pipeline and inputs of each task. */
  readonly planner: StagePlanner;
}

export function planPipelines(
  root: RddNode,
  scope: BindingScope,
  end: PipelineEnd,
  metadata: PlanMetadata,
  partitions: readonly number[],
  compiler: StageCompiler,
): StagePlan {
  const nodes = stageNodes(root, (node) => metadata.checkpoint(node));
  const lineage = new StageLineage(nodes, scope, metadata);
  const offers = new StageOffers(nodes, lineage, end, compiler.stealing, compiler.optimizations.has("workStealing"));
  const builder = new StageProgramBuilder(lineage, offers, compiler);
  const keeping = lineage.keepingOf(ownerOfEnd(end) as Owner, root, scope);
  // If no row was kept, the functions fuse with the shuffle's writer, and draw the numbers that they drew in the extra job.
  const isFused = end.kind === "write" && keeping?.rows.isEmpty === true;
  const last = { node: root, scope, reader: offers.rootReader, keeping: isFused ? undefined : keeping };
  const planner = new StagePlanner(lineage, { ...last, end: "root" }, builder);
  // Without an alias, every partition takes the path of the first.
  const isUniform = nodes.every((node) => operatorOf(node).shape !== "alias");
  planner.compile(isUniform ? partitions.slice(0, 1) : partitions);
  const randomStream = isFused ? keeping.rows.randomStream : undefined;
  return { ...builder.program, allowsStealing: offers.allowsStealing, randomStream, planner };
}

export class StagePlanner implements StagePipelines {
  readonly lineage: StageLineage;
  readonly #last: Omit<Demand, "partition">;
  readonly #keyToPipeline = new Map<string, PlannedPipeline>();
  /** Cleared by `compile`, because it holds the stage's end. A map stage that held its exchange would never be freed. */
  #builder: StageProgramBuilder | undefined;

  constructor(lineage: StageLineage, last: Omit<Demand, "partition">, builder: StageProgramBuilder) {
    this.lineage = lineage;
    this.#last = last;
    this.#builder = builder;
  }

  /** Compiles the pipelines of these partitions. No other pipeline can be added afterwards. */
  compile(partitions: readonly number[]): void {
    for (const partition of partitions) this.task(partition);
    this.#builder = undefined;
    this.lineage.freeze();
  }

  task(partition: number): PlannedTask {
    return new TaskInputs(this).plan({ ...this.#last, partition });
  }

  pathOf(demand: Demand): PipelinePath {
    return pipelinePath(demand, this.lineage, (last, scope, feedsEnd) =>
      this.lineage.rowChainAt(last, scope, () => this.#builder?.findChain(last, scope, feedsEnd)),
    );
  }

  loopOf(path: PipelinePath, demand: Demand): PlannedPipeline {
    return this.#once(path.key, (builder) => builder.addLoop(path, demand));
  }

  chainOf(chain: NonNullable<Demand["rowChain"]>, demand: Demand): PlannedPipeline {
    const key = `chain ${demand.reader} ${chain.isLast}|${demand.node.id} in ${this.lineage.idOf(demand.scope)}`;
    return this.#once(key, (builder) => builder.addChain(chain, demand));
  }

  #once(key: string, add: (builder: StageProgramBuilder) => PlannedPipeline): PlannedPipeline {
    let pipeline = this.#keyToPipeline.get(key);
    if (pipeline === undefined) {
      assert(this.#builder !== undefined, "every pipeline is known once the stage is planned");
      pipeline = add(this.#builder);
      this.#keyToPipeline.set(key, pipeline);
    }
    return pipeline;
  }
}

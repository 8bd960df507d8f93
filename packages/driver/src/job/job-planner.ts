/** Gives the engine's planner what it needs to know of an action and of the stored results, and keeps the map stages. */

import type { Optimizations } from "@volley/engine/lib/optimizations.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import type { BindingScope } from "@volley/engine/plan/binding-scope.js";
import { type PlanRequest, planJob, planMapStage } from "@volley/engine/plan/plan-job.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import type { MetadataStore } from "../stored/metadata-store.js";
import type { StoredResults } from "../stored/stored-results.js";
import type { ActionCall } from "./action-call.js";
import type { JobCapture } from "./job-capture.js";
import { withEnvironment } from "./job-environment.js";

interface PlannerParts {
  readonly metadata: MetadataStore;
  readonly stored: StoredResults<JobCapture>;
  readonly optimizations: Optimizations;
  /** Whether stages list their operators, for the web UI. */
  readonly listsOperators: boolean;
  /** Whether the job belongs to a streaming query, whose functions see the rows of a partition in order. */
  readonly isInStream: () => boolean;
}

export class JobPlanner {
  readonly #parts: PlannerParts;
  #stageIds = 0;
  #stageKeys = 0;

  constructor(parts: PlannerParts) {
    this.#parts = parts;
  }

  /** Splits the lineage into stages. `scope` has the values that the request's node runs with. */
  plan(request: JobRequest, call: ActionCall, scope: BindingScope, partitions: readonly number[]): PlannedJob {
    const { stored } = this.#parts;
    const { capture, use } = call;
    const shuffleIdToExchange = new Map<number | undefined, RddNode>();
    const job = planJob({
      ...this.#planRequest(request, capture, partitions),
      scope,
      stageName: request.stageName,
      plannedStage(exchange) {
        shuffleIdToExchange.set(exchange.id, exchange);
        // A shuffle behind an earlier result has no origin if no job has needed it yet.
        use.add(exchange, capture.originOf(exchange) ?? { capture, version: undefined });
        return stored.records.of(exchange).mapStage?.stage;
      },
    });
    const stages = job.stages.map((stage) => withEnvironment(stage, capture.environment));
    for (const stage of stages) {
      const exchange = shuffleIdToExchange.get(stage.shuffleId);
      if (exchange !== undefined) this.#keepMapStage(exchange, stage, capture);
    }
    return { ...job, stages };
  }

  #keepMapStage(exchange: RddNode, stage: PlannedStage, capture: JobCapture): void {
    const { stored } = this.#parts;
    const { mapStage, origin } = stored.records.of(exchange);
    if (mapStage !== undefined) return;
    // The values that become known late, such as range bounds, are in the envelopes of the action that plans.
    if (origin?.capture !== capture) stored.keep(capture);
    stored.setMapStage(exchange, { stage, replan: () => this.#replan(exchange, capture) });
  }

  #replan(exchange: RddNode, capture: JobCapture): PlannedStage | undefined {
    const old = this.#parts.stored.records.of(exchange).mapStage?.stage;
    const request = this.#planRequest({ node: exchange, sink: count(), site: exchange.site }, capture, []);
    const stage = withEnvironment(planMapStage(request, exchange), capture.environment);
    const hasSameTasks = stage.partitions.length === old?.partitions.length;
    return hasSameTasks && stage.parentShuffleIds.every((id) => old.parentShuffleIds.includes(id)) ? stage : undefined;
  }

  #planRequest({ node, sink, site }: JobRequest, capture: JobCapture, partitions: readonly number[]): PlanRequest {
    const { metadata, stored, optimizations, listsOperators } = this.#parts;
    return {
      node,
      sink,
      site,
      partitions: [...new Set(partitions)],
      metadata,
      listsOperators,
      nextStageId: () => this.#stageIds++,
      nextStageKey: () => this.#stageKeys++,
      scope: capture,
      scopeOfShuffle: (exchange) => (stored.records.of(exchange).origin?.capture ?? capture).scopeOf(exchange),
      plannedStage: (exchange) => stored.records.of(exchange).mapStage?.stage,
      captureLate: (values) => capture.roots.addLate(values),
      compiler: {
        optimizations,
        stealing: this.#parts.isInStream() ? "never" : "allowed",
        capture: (owner, index) => capture.findOrCapture(owner, index),
      },
    };
  }
}

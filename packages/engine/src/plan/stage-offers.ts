/**
 * Decides what the pipelines of one stage offer to idle slots: where chains are, which rows may leave their task, and what the
 * owner must check about the outputs. The rules for single operators are in stealing-rules.ts and row-chain.ts.
 */

import { UNUSED } from "../analysis/uses.js";
import { inheritedFactsOf } from "../compiler/inherited-facts.js";
import type { Sink } from "../compiler/operator.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { CompilerOptions, PipelineEnd } from "../compiler/pipeline-request.js";
import type { Run } from "../compiler/row-run.js";
import type { RddNode } from "../lineage/node.js";
import type { StealingSpec } from "../runtime/task/task-spec.js";
import type { BindingScope } from "./binding-scope.js";
import type { Demand, PipelinePath } from "./pipeline-path.js";
import { type RowChain, rowChainOf } from "./row-chain.js";
import type { NodePosition, StageLineage } from "./stage-lineage.js";
import {
  type Obstacle,
  obstacleOfLazyReading,
  obstacleOfStage,
  offerableRowsOf,
  type Reader,
  type StealingMode,
} from "./stealing-rules.js";

/** Either the rows that a pipeline offers, or why it offers none. A pipeline without a run has neither. */
export interface Offer {
  readonly inputs?: StealingSpec["inputs"];
  readonly obstacle?: Obstacle;
}

type OutputChecks = Pick<StealingSpec, "isObserved" | "needsTrial">;

/** Ends a stage whose chain has already called the function of its sink. */
const NO_SINK: Sink = {
  operator: {
    kind: "noSink",
    shape: "sink",
    emit: () => ({ use: UNUSED, row: () => undefined, end: () => "t.block([])" }),
  },
  params: undefined,
};

export class StageOffers {
  /** How the stage's end reads its rows. */
  readonly rootReader: Reader;
  /** The sink of the stage, if other slots may call its function, as that of `foreach`. */
  readonly sharedSink: Sink | undefined;
  readonly #lineage: StageLineage;
  readonly #end: PipelineEnd;
  readonly #mode: StealingMode;
  readonly #obstacle: Obstacle | undefined;
  readonly #lazyReading: Obstacle;
  /** Those of the pipeline that ends the stage. It is compiled before the chain that feeds it, which then takes these. */
  #checksOfLastChain: OutputChecks = { isObserved: true, needsTrial: true };

  constructor(nodes: readonly RddNode[], lineage: StageLineage, end: PipelineEnd, mode: StealingMode, isOn: boolean) {
    const sink = end.kind === "sink" ? end.sink : undefined;
    const stopsEarly = sink?.operator.stopsEarly === true;
    this.rootReader = stopsEarly ? undefined : "observes";
    this.sharedSink = sink?.operator.dropsRows === true ? sink : undefined;
    this.#lineage = lineage;
    this.#end = end;
    this.#mode = mode;
    this.#obstacle = obstacleOfStage(nodes, mode, isOn);
    this.#lazyReading = obstacleOfLazyReading(nodes, stopsEarly);
  }

  get allowsStealing(): boolean {
    return this.#obstacle === undefined && this.rootReader !== undefined;
  }

  findChain(last: RddNode, scope: BindingScope, feedsEnd: boolean, options: CompilerOptions): RowChain | undefined {
    if (this.#mode === "never") return undefined;
    const lineage = this.#lineage;
    const endsAtInput = (step: RddNode) => {
      const input = step.inputs[0] as RddNode;
      return lineage.isBoundary(scope, input) || lineage.keepingOf(step, input, scope) !== undefined;
    };
    const mayBeShortList = (node: RddNode) => {
      const operator = operatorOf(node);
      if (operator.shape !== "source" || lineage.isStored(scope, node)) return false;
      return operator.hasManyRows?.(node, lineage.metadata) !== true;
    };
    const context = { endsAtInput, mayBeShortList, describe: options.describe };
    return rowChainOf(last, feedsEnd ? this.sharedSink : undefined, context);
  }

  /** Returns how a pipeline ends. In `flatMap(f).foreach(g)`, a chain calls `g`, so nothing is left for the last pipeline. */
  endOf(path: PipelinePath, demand: Demand): PipelineEnd {
    if (demand.end !== "root") return demand.end;
    const isCalledByChain = onlyEndsChain(path, demand) && this.sharedSink?.operator.callsEachRow === true;
    return isCalledByChain ? { kind: "sink", sink: NO_SINK } : this.#end;
  }

  offerOfRun(run: Run | undefined, path: PipelinePath, reader: Reader): Offer {
    if (run === undefined) return {};
    const { head, operators } = path;
    const { scope } = path.positions.get(head.node) as NodePosition;
    // A pipeline that fills a cache computes that node, although the node is stored.
    const isComputedHere = (node: RddNode) =>
      (node === head.node && head.kind !== "cached") || operators.includes(node);
    const isStored = (node: RddNode) => !isComputedHere(node) && this.#lineage.isStored(scope, node);
    const input = run.calls?.inputs[0] ?? operators.at(-run.operators.length - 1) ?? head.node;
    return this.#offerOf(input, path.checkpointed ?? head.node, reader, isStored);
  }

  offerOfChain({ input }: RowChain, { scope, reader }: Demand): Offer {
    return this.#offerOf(input, input, reader, (node) => this.#lineage.isStored(scope, node));
  }

  /** `serializesRows` says whether the compiled pipeline encodes its rows, so that no function sees them. */
  checksOfRun(run: Run | undefined, path: PipelinePath, demand: Demand, serializesRows: boolean): OutputChecks {
    const end = this.endOf(path, demand);
    const isObserved = demand.reader === "observes" && (!serializesRows || end.kind === "pairs");
    const savesRows = end.kind === "sink" && end.sink.operator.returnsRows !== true && run?.sink === undefined;
    const checks = { isObserved, needsTrial: isObserved || savesRows || end.kind === "rows" };
    if (onlyEndsChain(path, demand))
      this.#checksOfLastChain = this.sharedSink === undefined ? checks : { isObserved: false, needsTrial: false };
    return checks;
  }

  checksOfChain(isLast: boolean, reader: Reader): OutputChecks {
    return isLast ? this.#checksOfLastChain : { isObserved: reader === "observes", needsTrial: true };
  }

  /** Says which rows of `input` may be offered. `head` is the start of the pipeline. */
  #offerOf(input: RddNode, head: RddNode, reader: Reader, isStored: (node: RddNode) => boolean): Offer {
    if (this.#obstacle !== undefined) return { obstacle: this.#obstacle };
    if (reader === undefined) return { obstacle: this.#lazyReading };
    const { countChosenAt } = inheritedFactsOf(head);
    if (this.#mode !== "always" && countChosenAt !== undefined)
      return { obstacle: { kind: "chosenCount", site: countChosenAt } };
    const rows = offerableRowsOf(input, isStored);
    return typeof rows === "string" ? { inputs: rows } : { obstacle: rows };
  }
}

/** Whether a pipeline does nothing but pass the outputs of a chain to the stage's end. */
export function onlyEndsChain(path: PipelinePath, demand: Demand): boolean {
  return demand.end === "root" && path.rowChain !== undefined && path.operators.length === 0;
}

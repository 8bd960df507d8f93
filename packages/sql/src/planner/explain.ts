/** Describes a physical plan, as data for the event log and as text for `DataFrame.explain()`. */

import type { QueryStage } from "volley/extend";
import { isFallbackStep } from "./exchanges.js";
import { type Fragment, type Relation, type Stage, stagesOf, taskCount } from "./physical.js";

const MAX_STEP_LENGTH = 200;

/**
 * Returns the stages in order, and the result last. `metricsOf` receives the id of a stage, or nothing for the result.
 * `rewrite` is applied to each step before it is shortened.
 */
export function describePlan(
  root: Relation,
  metricsOf: (stageId?: string) => QueryStage["metrics"] = () => undefined,
  rewrite = (text: string) => text,
): QueryStage[] {
  const stages = stagesOf(root);
  const numbers = new Map(stages.map((stage, index) => [stage.id, index + 1]));
  const exchangesOf = ({ inputs }: Fragment) => inputs.filter((input) => input.kind === "exchange");
  const stepsOf = (fragment: Fragment, index: number) => [
    ...(index === 0 ? [] : ["UNION ALL"]),
    ...exchangesOf(fragment).map(({ all, stage }) => `Read ${all ? "all of " : ""}stage ${numbers.get(stage.id)}`),
    ...fragment.steps.map((step) => shorten(rewrite(step.replaceAll('"system".main.', "")))),
  ];
  return [...stages, root].map((source, index) => ({
    number: index + 1,
    tasks: taskCount(source),
    inputs: [...new Set(source.fragments.flatMap(exchangesOf).map(({ stage }) => numbers.get(stage.id)!))],
    steps: source.fragments.flatMap(stepsOf),
    output: "output" in source ? rewrite(describeOutput(source)) : "result",
    fallback: source.fragments.flatMap(({ steps }) => steps).find(isFallbackStep),
    metrics: metricsOf("id" in source ? source.id : undefined),
  }));
}

export function explainPlan(root: Relation, rewrite?: (text: string) => string): string {
  const sections = describePlan(root, undefined, rewrite).map(({ number, tasks, steps, output }) => {
    const size = `(${tasks} ${tasks === 1 ? "task" : "tasks"})`;
    const title = output === "result" ? `Result ${size}` : `Stage ${number} ${size} -> ${output}`;
    return [title, ...steps].join("\n  ");
  });
  return sections.join("\n");
}

function describeOutput({ output }: Stage): string {
  if (output.kind === "shuffle") return `shuffle by ${output.label} into ${output.count} partitions`;
  return output.kind === "sample" ? "driver" : output.kind;
}

function shorten(step: string): string {
  const line = step.replace(/\s+/g, " ");
  return line.length > MAX_STEP_LENGTH ? `${line.slice(0, MAX_STEP_LENGTH)}...` : line;
}

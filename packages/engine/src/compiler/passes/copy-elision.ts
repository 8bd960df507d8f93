import { leavesArgumentsUnchanged } from "../../analysis/effects.js";
import { ESCAPES, mergeUses, UNUSED, type Use, useOfArgument } from "../../analysis/uses.js";
import { type Expression, substitute, type Variable, variablesIn } from "../ir/expression.js";
import type { CopyStep, Pipeline, Step } from "../ir/pipeline.js";
import type { Pass } from "./pass.js";

/**
 * Removes the copy that follows an operator which can repeat an object, or limits it to the parts that escape.
 *
 * Precondition for removing it: the functions up to the sink have no side effects, and the sink lets
 * no part of the row escape. Otherwise a part is left out if the functions only read fixed paths of it. The objects
 * that those paths lead to are still copied.
 *
 * Gain: `npm run bench passes` measures it on joining orders with products of 100 objects each.
 */
export const copyElision: Pass = {
  name: "copyElision",
  run(pipeline) {
    let result = pipeline;
    for (let index = pipeline.steps.length - 1; index >= 0; index--) {
      const step = result.steps[index] as Step;
      if (step.kind === "copy") result = narrowed(result, index, step);
    }
    return result;
  },
};

function narrowed(pipeline: Pipeline, index: number, copy: CopyStep): Pipeline {
  const later = pipeline.steps.slice(index + 1);
  const useOf = usesAfterCopy(later, pipeline);
  const parts = copy.parts.map((part) => ({ ...part, use: useOf(part.result) }));
  if (parts.every(({ use }) => use.kind === "escapes")) return pipeline;
  const kept = parts.filter(({ use }) => !isUntouched(use));
  const originals = new Map(parts.filter((part) => !kept.includes(part)).map((part) => [part.result.name, part.value]));
  const rename = <E extends Expression>(value: E) => substitute(value, (name) => originals.get(name)) as E;
  const steps = pipeline.steps.slice(0, index);
  if (kept.length > 0) steps.push({ kind: "copy", parts: kept });
  steps.push(...later.map((step) => renamed(step, rename)));
  return { ...pipeline, steps, output: rename(pipeline.output) };
}

function isUntouched({ kind }: Use): boolean {
  return kind === "unused" || kind === "tested";
}

/** Returns the uses of variables through which a shared object could be modified, or such a change be seen. */
function usesAfterCopy(steps: readonly Step[], { output, outputUse }: Pipeline): (variable: Variable) => Use {
  const isPure = steps.every(
    (step) => step.kind !== "custom" && (step.kind !== "call" || leavesArgumentsUnchanged(step.callee)),
  );
  const uses = new Map<string, Use>();
  const useOf = ({ name }: Variable) => uses.get(name) ?? UNUSED;
  const add = (value: Expression, use: Use): void => {
    if (isUntouched(use)) return;
    if (value.kind === "variable") uses.set(value.name, mergeUses(useOf(value), use));
    else if (value.kind === "tuple" && use.kind === "array")
      for (const [at, item] of value.items.entries()) add(item, use.elements[at] ?? UNUSED);
    else for (const variable of variablesIn(value)) add(variable, ESCAPES);
  };
  // After a function with side effects, whatever is passed on must show its changes.
  add(output, isPure ? outputUse : ESCAPES);
  for (const step of steps.toReversed()) {
    for (const [value, use] of inputUses(step, useOf, isPure)) add(value, use);
  }
  return useOf;
}

/** Returns how a step uses its inputs, given how its results are used. */
function inputUses(step: Step, useOf: (result: Variable) => Use, isPure: boolean): [Expression, Use][] {
  const isUnobserved = (result: Variable) => isPure && isUntouched(useOf(result));
  switch (step.kind) {
    case "call":
      return isUnobserved(step.result)
        ? []
        : step.args.map((argument, at) => [argument, useOfArgument(step.callee, at)]);
    case "let":
      return [[step.value, useOf(step.result)]];
    case "prune":
      return [[step.row, useOf(step.result)]];
    case "unpair": {
      const elements = [useOf(step.key), useOf(step.value)];
      return elements.every(isUntouched) ? [] : [[step.row, { kind: "array", elements }]];
    }
    case "custom":
      return [[step.row, ESCAPES]];
    case "copy":
      // A later copy is not made if a function has added something that cannot be copied.
      return step.parts.map((part) => [part.value, useOf(part.result)]);
    case "unnest":
      return isUnobserved(step.result) ? [] : [[step.source, ESCAPES]];
    default:
      return [];
  }
}

function renamed(step: Step, rename: <E extends Expression>(value: E) => E): Step {
  switch (step.kind) {
    case "call":
      return { ...step, args: step.args.map(rename), record: rename(step.record) };
    case "let":
      return { ...step, value: rename(step.value) };
    case "filter":
      return { ...step, condition: rename(step.condition) };
    case "unnest":
      return { ...step, source: rename(step.source), record: rename(step.record) };
    case "copy":
      return { ...step, parts: step.parts.map((part) => ({ ...part, value: rename(part.value) })) };
    default:
      return { ...step, row: rename(step.row) };
  }
}

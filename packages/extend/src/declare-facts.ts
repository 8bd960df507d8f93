import type { OperatorFacts } from "@volley/engine/compiler/operator-facts.js";
import { declareFactsOf } from "@volley/engine/compiler/operator-registry.js";
import { checkOptions, type OptionRule, oneOf } from "@volley/engine/lib/arguments/check-options.js";
import { requireRdd } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";

/** What a library can say about one of its steps. */
export type StepFacts = Partial<
  Pick<OperatorFacts, "reads" | "yields" | "order" | "partitionCount" | "morePartitions">
>;

const RULES: Readonly<Record<keyof StepFacts, OptionRule>> = {
  reads: oneOf("serializes", "observes", "forwards", "lazily"),
  yields: oneOf("newRows", "inputRows", "sharedObjects", "borrowedRows"),
  order: oneOf("sorts", "sortsAll", "keeps", "loses"),
  partitionCount: oneOf("chosen", "default", "inherited", "ofFirstInput"),
  morePartitions: [(value) => typeof value === "function", "a function"],
};

/**
 * Declares what the function of a step does with its rows, and returns `rdd`. Call it on an RDD that the library has just
 * created with `mapBatches` or a similar operator. Without it, Volley assumes that the function may stop at any row and that a
 * row is valid only until the next, so idle slots cannot help with the slow functions before and after the step.
 *
 * @throws INVALID_ARGUMENT for an unknown fact or value
 * @example declareFacts(mapBatches(rows, countTerms), { reads: "observes", yields: "newRows" })
 */
export function declareFacts<T>(rdd: RDD<T>, facts: StepFacts): RDD<T> {
  requireRdd(rdd, "declareFacts");
  checkOptions(facts, "declareFacts", RULES);
  const given = Object.entries(facts).filter(([, value]) => value !== undefined);
  declareFactsOf(baseOf(rdd).node, Object.fromEntries(given));
  return rdd;
}

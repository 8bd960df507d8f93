/** The registry of operators by kind. Operator modules register on load, before the first job is planned. */

import { assert } from "../lib/assert.js";
import type { RddNode } from "../lineage/node.js";
import type { AnyOperator, Operator, Sink } from "./operator.js";
import type { OperatorFacts } from "./operator-facts.js";

const operators = new Map<string, AnyOperator>();
const nodeToDeclaredFacts = new WeakMap<RddNode, Partial<OperatorFacts>>();

/**
 * Registers an operator under its kind and returns it. The kind must be unique in the process. See
 * docs/internals/stage-compiler.md for a complete operator and the code generation API.
 *
 * @example
 * const keysOperator = defineOperator<object>({
 *   kind: "example.keys",
 *   label: "KeysRDD", // the name shown by toDebugString
 *   shape: "row", // processes its parent's rows one at a time
 *   facts: { ...ROW_FACTS, rowsFrom: "inputKeys" },
 *   lower: (ir, row) => ir.unpair(row)[0],
 * });
 */
export function defineOperator<P, O extends Operator<P> = Operator<P>>(operator: O & Operator<P>): O {
  assert(!operators.has(operator.kind), `operator ${operator.kind} is defined once`);
  const frozen = Object.freeze(operator);
  operators.set(operator.kind, frozen as unknown as AnyOperator);
  return frozen;
}

/** Returns the user functions and values that a node or a sink binds. */
export function bindingsOf(owner: RddNode | Sink): readonly unknown[] {
  return ("inputs" in owner ? operatorOf(owner) : owner.operator).bindings?.(owner.params) ?? [];
}

/** Returns the facts of a node's operator, with those that a library has declared for this node. */
export function factsOf(node: RddNode): OperatorFacts {
  const { facts } = operatorOf(node);
  const own = typeof facts === "function" ? facts(node) : facts;
  const declared = nodeToDeclaredFacts.get(node);
  return declared === undefined ? own : { ...own, ...declared };
}

/** Adds to the facts of a node that no action has planned yet. */
export function declareFactsOf(node: RddNode, facts: Partial<OperatorFacts>): void {
  nodeToDeclaredFacts.set(node, { ...nodeToDeclaredFacts.get(node), ...facts });
}

/** Whether one object can be part of two of the node's rows before they are copied. */
export function repeatedPartOf(node: RddNode): "row" | "key" | undefined {
  const operator = operatorOf(node);
  return operator.shape === "alias" ? undefined : operator.repeats;
}

/** Returns the node's name in toDebugString. */
export function labelOf(node: RddNode): string {
  const { label } = operatorOf(node);
  return typeof label === "string" ? label : label(node);
}

/** The operator of a node. */
export function operatorOf(node: RddNode): Operator<unknown> {
  const operator = operators.get(node.kind);
  assert(operator !== undefined, `operator ${node.kind} is defined`);
  return operator as unknown as Operator<unknown>;
}

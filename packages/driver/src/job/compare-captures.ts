/** Compares the values that two actions have read. Equal values may be reported as different, but never the reverse. */

import { EnvelopeReader } from "@volley/engine/closure/envelope-reader.js";
import { areEqualCaptures, type CapturedRoot } from "@volley/engine/closure/equal-captures.js";
import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { bindingsOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import type { JobEnvelope } from "../shared/closures.js";
import type { CaptureScope } from "./capture-scope.js";
import type { CapturedRoots, Root } from "./captured-roots.js";

/** What is compared of a capture. */
interface Compared {
  readonly roots: CapturedRoots;
  readonly environment: StageEnvironment;
  scopeOf(node: RddNode): CaptureScope<Compared>;
  rootOf(node: RddNode, index: number): Root | undefined;
}

type NodeInBoth = readonly [node: RddNode, earlier: CaptureScope<Compared>, now: CaptureScope<Compared>];

/** Whether `last` has the same rows in both captures, apart from random numbers. If so, its stored result can be reused. */
export function givesSameRows(earlier: Compared, now: Compared, last: RddNode): boolean {
  if (!hasSameClasses(earlier, now) || String(earlier.environment.setups) !== String(now.environment.setups))
    return false;
  const steps = new StepQueue([last, earlier.scopeOf(last), now.scopeOf(last)]);
  for (const [node, before, after] of steps) {
    if (!hasSameBindings(before.capture, after.capture, node)) return false;
    if (changedVariable(before.capture, now, node) !== undefined) return false;
    for (const input of node.inputs) {
      const origin = before.originOf(input);
      if (origin !== undefined && origin === after.originOf(input)) continue;
      // A shuffle that was written again may have its rows in another order.
      if (isExchange(input)) return false;
      steps.add([input, before.enter(input), after.enter(input)]);
    }
  }
  return true;
}

/**
 * Whether the functions that hand their rows directly to the consumers of `last` have the same values, and read the same
 * blocks, in both captures. If so, either capture can run them.
 */
export function runsAlike(earlier: Compared, now: Compared, last: RddNode, metadata: PlanMetadata): boolean {
  let hasFunctions = false;
  const steps = new StepQueue([last, earlier.scopeOf(last), now.scopeOf(last)]);
  for (const [node, before, after] of steps) {
    hasFunctions ||= bindingsOf(node).some((value) => typeof value === "function");
    if (!hasSameBindings(before.capture, now, node)) return false;
    for (const input of isExchange(node) ? [] : node.inputs) {
      if (metadata.checkpoint(input) !== undefined) continue;
      const isBlock = before.readsBlocks(input);
      if (isBlock !== after.readsBlocks(input)) return false;
      if (isBlock && before.originOf(input) !== after.originOf(input)) return false;
      if (!isBlock) steps.add([input, before.enter(input), now.scopeOf(input)]);
    }
  }
  return !hasFunctions || hasSameClasses(earlier, now);
}

export function hasSameBindings(first: Compared, second: Compared, node: RddNode): boolean {
  return bindingsOf(node).every((_, index) => areEqualRoots(first.rootOf(node, index), second.rootOf(node, index)));
}

function hasSameClasses(earlier: Compared, now: Compared): boolean {
  return [...earlier.roots.classToRoot].every(([type, root]) => areEqualRoots(root, now.roots.classToRoot.get(type)));
}

/** Returns an environment variable that has changed, and whose name is in the earlier envelope of the node. */
function changedVariable(earlier: Compared, now: Compared, node: RddNode): string | undefined {
  const before = earlier.environment.variables;
  const after = now.environment.variables;
  const bytes = earlier.roots.of(node, 0)?.envelope.bytes;
  if (before === after || bytes === undefined) return undefined;
  const code = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  return Object.keys({ ...before, ...after }).find((name) => before[name] !== after[name] && code.includes(name));
}

const envelopeToReader = new WeakMap<JobEnvelope, EnvelopeReader>();

export function areEqualRoots(first: Root | undefined, second: Root | undefined): boolean {
  if (first === undefined || second === undefined) return first === second;
  if (first.envelope === second.envelope && first.index === second.index) return true;
  return areEqualCaptures(opened(first), opened(second));
}

function opened({ envelope, index }: Root): CapturedRoot {
  const reader = envelopeToReader.get(envelope) ?? new EnvelopeReader(envelope.bytes);
  envelopeToReader.set(envelope, reader);
  return { envelope: reader, root: index };
}

/** Yields each step once, including those that are added meanwhile. A node can be reached in several scopes. */
class StepQueue implements Iterable<NodeInBoth> {
  readonly #steps: NodeInBoth[] = [];
  readonly #nodeToSteps = new Map<RddNode, NodeInBoth[]>();

  constructor(first: NodeInBoth) {
    this.add(first);
  }

  add(step: NodeInBoth): void {
    const [node, earlier, now] = step;
    const known = this.#nodeToSteps.get(node) ?? [];
    if (known.some(([, before, after]) => before === earlier && after === now)) return;
    this.#nodeToSteps.set(node, [...known, step]);
    this.#steps.push(step);
  }

  [Symbol.iterator](): Iterator<NodeInBoth> {
    return this.#steps.values();
  }
}

/**
 * The graph of values reached by a capture. A node is an object, function or symbol; primitives have no nodes. Each
 * node records how it was first reached, so that errors can report the path.
 */

import type { NodeDescription } from "@volley/engine/closure/envelope-writer.js";
import { assert } from "@volley/engine/lib/assert.js";
import type { FunctionCapture } from "./function-capture.js";

export type Referent = object | symbol;

/** How a value was reached from its parent. */
export type Link =
  | { readonly kind: "root"; readonly index: number }
  | { readonly kind: "variable"; readonly name: string }
  | { readonly kind: "property"; readonly key: PropertyKey }
  | { readonly kind: "element"; readonly index: number }
  | { readonly kind: "entry"; readonly key: unknown }
  /** Omitted from error paths, for example the step from an object to its class, or from a class to its prototype. */
  | { readonly kind: "silent" };

export interface GraphNode {
  readonly value: Referent;
  readonly from: GraphNode | undefined;
  readonly step: Link;
  /** The description to write, or a function that computes it once the graph is complete. */
  description: NodeDescription | (() => NodeDescription) | undefined;
  /** Dependencies that must exist before this node is created. */
  hard: readonly Referent[];
  /** Dependencies that should exist before this node is created. Otherwise they are bound late. */
  soft: readonly Referent[];
  fn: FunctionCapture | undefined;
  /** Called when the value is reached again, because a partially captured module may now be needed in full. */
  onReached: ((from: GraphNode | undefined, step: Link) => void) | undefined;
  /** The node's position in creation order. */
  number: number;
  state: "new" | "open" | "numbered";
}

const NOTHING: readonly Referent[] = [];

export function isReferent(value: unknown): value is Referent {
  return typeof value === "symbol" || typeof value === "function" || (typeof value === "object" && value !== null);
}

const placeholders = new WeakSet<object>();

/** Whether a node's value is a result of `addSynthetic`. */
export function isSynthetic(value: Referent): boolean {
  return typeof value === "object" && placeholders.has(value);
}

export class CaptureGraph {
  readonly #nodes = new Map<Referent, GraphNode>();
  readonly #pending: GraphNode[] = [];
  #nextPending = 0;

  /** Records that `value` is reachable. Primitives are ignored. */
  reach(value: unknown, from: GraphNode | undefined, step: Link): void {
    if (!isReferent(value)) return;
    const known = this.#nodes.get(value);
    if (known === undefined) this.add(value, from, step);
    else known.onReached?.(from, step);
  }

  add(value: Referent, from: GraphNode | undefined, step: Link): GraphNode {
    const node: GraphNode = {
      value,
      from,
      step,
      description: undefined,
      hard: NOTHING,
      soft: NOTHING,
      fn: undefined,
      onReached: undefined,
      number: -1,
      state: "new",
    };
    this.#nodes.set(value, node);
    this.#pending.push(node);
    return node;
  }

  /** Queues a node to be expanded again. */
  requeue(node: GraphNode): void {
    this.#pending.push(node);
  }

  /**
   * Adds a placeholder for something that has no value of its own on the driver, such as a cell or a file's `require`.
   */
  addSynthetic(description: NodeDescription, from: GraphNode | undefined, step: Link): object {
    const placeholder = Object.freeze({ madeBy: "capture" });
    placeholders.add(placeholder);
    this.add(placeholder, from, step).description = description;
    return placeholder;
  }

  get(value: Referent): GraphNode | undefined {
    return this.#nodes.get(value);
  }

  has(value: unknown): boolean {
    return isReferent(value) && this.#nodes.has(value);
  }

  node(value: Referent): GraphNode {
    const node = this.#nodes.get(value);
    assert(node !== undefined, "the value was reached");
    return node;
  }

  /** Returns the next node to expand. */
  next(): GraphNode | undefined {
    return this.hasPending ? this.#pending[this.#nextPending++] : undefined;
  }

  /** Yields the nodes that are still queued. */
  *ahead(): Iterable<GraphNode> {
    for (let at = this.#nextPending; at < this.#pending.length; at++) yield this.#pending[at]!;
  }

  get hasPending(): boolean {
    return this.#nextPending < this.#pending.length;
  }

  nodes(): Iterable<GraphNode> {
    return this.#nodes.values();
  }

  numberOf(value: Referent): number {
    return this.node(value).number;
  }

  /**
   * Sorts the nodes topologically: each comes after its hard dependencies and, where possible, after its soft ones.
   * Uses an iterative depth-first search. A hard dependency on an open node is resolved by dropping the soft edge that
   * led to it.
   */
  topologicalOrder(): GraphNode[] {
    const order: GraphNode[] = [];
    for (const start of this.#nodes.values()) {
      if (start.state !== "new") continue;
      if (start.hard.length + start.soft.length === 0) number(start, order);
      else this.#numberFrom(start, order);
    }
    return order;
  }

  #numberFrom(start: GraphNode, order: GraphNode[]): void {
    const stack: { node: GraphNode; at: number; viaSoft: boolean }[] = [{ node: start, at: 0, viaSoft: true }];
    start.state = "open";
    for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
      const { node } = frame;
      const index = frame.at++;
      const isHard = index < node.hard.length;
      const needed = isHard ? node.hard[index] : node.soft[index - node.hard.length];
      if (needed === undefined) {
        stack.pop();
        number(node, order);
        continue;
      }
      const target = this.node(needed);
      if (target.state === "new") {
        target.state = "open";
        stack.push({ node: target, at: 0, viaSoft: !isHard });
      } else if (target.state === "open" && isHard) {
        this.#backtrack(stack, target);
      }
    }
  }

  #backtrack(stack: { node: GraphNode; viaSoft: boolean }[], target: GraphNode): void {
    for (;;) {
      const frame = stack.pop();
      assert(frame !== undefined && frame.node !== target, "prototypes and parents form no cycle");
      frame.node.state = "new";
      if (frame.viaSoft) return;
    }
  }
}

function number(node: GraphNode, order: GraphNode[]): void {
  node.state = "numbered";
  node.number = order.push(node) - 1;
}

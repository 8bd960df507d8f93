/** A CPU profile as a tree of calls. Slots create trees, and executors, the driver and the web UI merge them. */

/** `waiting` is time in which the slot was blocked on input or output, or awaited a promise. */
export const FRAME_KINDS = ["user", "volley", "gc", "waiting"] as const;
export type FrameKind = (typeof FRAME_KINDS)[number];

/** The limits keep a profile small enough for one line of the event log. */
export const CALL_NODES_MAX = 1_500;
export const FRAME_TEXT_MAX = 256;

/** A function. `line` and `column` are those of its definition, from 1, or 0 if it has no source file. */
export interface CallFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly kind: FrameKind;
}

export interface CallNode extends CallFrame {
  /** The index of the caller, which is less than this node's, or -1. */
  readonly parent: number;
  /** The time in the function itself, without its callees. */
  selfMs: number;
}

/** A full tree shrinks to this size, so that it is not pruned again at once. */
const PRUNED_SIZE = 1_000;
/** Loading one module makes hundreds of small frames, which must not displace the user's functions. */
const USER_WEIGHT = 20;

export class CallTree {
  nodes: CallNode[] = [];
  #indexes = new Map<string, number>();

  /** Adds the nodes of another tree. The totals of the kinds stay exact, even if small frames have to be dropped. */
  merge(nodes: readonly CallNode[]): this {
    const indexes: number[] = [];
    // A parent that does not precede its child can only come from a damaged log.
    for (const node of nodes) indexes.push(this.#add(indexes[node.parent] ?? -1, node));
    if (this.nodes.length > CALL_NODES_MAX) this.#prune();
    return this;
  }

  #add(parent: number, { name, file, line, column, kind, selfMs }: Omit<CallNode, "parent">): number {
    const key = `${parent} ${line} ${column} ${kind} ${file}\n${name}`;
    const index = this.#indexes.get(key) ?? this.nodes.push({ parent, name, file, line, column, kind, selfMs: 0 }) - 1;
    this.#indexes.set(key, index);
    this.nodes[index]!.selfMs += selfMs;
    return index;
  }

  /** The time of a dropped frame goes to its nearest caller that is kept, or to the top if that is of another kind. */
  #prune(): void {
    const { nodes } = this;
    const weights = nodes.map(({ kind, selfMs }) => selfMs * (kind === "user" ? USER_WEIGHT : 1));
    for (let index = nodes.length - 1; index >= 0; index--) {
      if (nodes[index]!.parent >= 0) weights[nodes[index]!.parent]! += weights[index]!;
    }
    // The sort is stable, so a caller ranks before its callees.
    const kept = new Set([...nodes.keys()].sort((a, b) => weights[b]! - weights[a]!).slice(0, PRUNED_SIZE));

    this.nodes = [];
    this.#indexes = new Map();
    const indexes: number[] = [];
    for (const [index, node] of nodes.entries()) {
      const parent = indexes[node.parent] ?? -1;
      indexes.push(kept.has(index) ? this.#add(parent, node) : parent);
      if (kept.has(index) || node.selfMs === 0) continue;
      const caller = this.nodes[parent];
      if (caller?.kind === node.kind) caller.selfMs += node.selfMs;
      else this.#add(-1, { ...node, name: "(other functions)", file: "", line: 0, column: 0 });
    }
  }
}

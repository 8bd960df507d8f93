/** A CPU profile as a tree of calls. Slots create trees, and executors, the driver and the web UI merge them. */

/** `waiting` is time in which the slot was blocked on input or output, or awaited a promise. */
export const FRAME_KINDS = ["user", "volley", "gc", "waiting"] as const;
export type FrameKind = (typeof FRAME_KINDS)[number];

/** The limits keep a profile small enough for one line of the event log. */
export const CALL_NODES_MAX = 1_500;
export const FRAME_TEXT_MAX = 256;

/** A function. `line` and `column` are those of its definition, from 1, or 0 if it has no source file. */
export interface Frame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly kind: FrameKind;
}

export interface CallNode extends Frame {
  /** The index of the caller, which is less than this node's, or -1. */
  readonly parent: number;
  /** The time in the function itself, without its callees. */
  selfMs: number;
}

export class CallTree {
  readonly nodes: CallNode[] = [];
  readonly #indexes = new Map<string, number>();

  /**
   * Adds the nodes of another tree. Once this tree is full, time goes to one node per kind at the top, so that the totals
   * of the kinds stay right.
   */
  merge(nodes: readonly CallNode[]): this {
    const indexes: (number | undefined)[] = [];
    for (const node of nodes) {
      // A parent that does not precede its child can only come from a damaged log.
      const parent = node.parent >= 0 && node.parent < indexes.length ? indexes[node.parent] : -1;
      const index = parent === undefined ? undefined : this.#find(parent, node, CALL_NODES_MAX - FRAME_KINDS.length);
      indexes.push(index);
      if (node.selfMs === 0) continue;
      const other = { name: "(other functions)", file: "", line: 0, column: 0, kind: node.kind };
      this.nodes[index ?? this.#find(-1, other, Number.POSITIVE_INFINITY)!]!.selfMs += node.selfMs;
    }
    return this;
  }

  #find(parent: number, { name, file, line, column, kind }: Frame, sizeMax: number): number | undefined {
    const key = `${parent} ${line} ${column} ${kind} ${file}\n${name}`;
    if (!this.#indexes.has(key) && this.nodes.length < sizeMax)
      this.#indexes.set(key, this.nodes.push({ parent, name, file, line, column, kind, selfMs: 0 }) - 1);
    return this.#indexes.get(key);
  }
}

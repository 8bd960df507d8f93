/**
 * A plain subgraph contains only plain data. It is encoded in one piece, like rows. Its objects get no graph nodes
 * unless something outside also refers to one, which then becomes an additional root of the subgraph. A container that
 * shares an object with an existing subgraph also becomes a root. Each root is a node that extracts its value from the
 * encoded piece, which preserves object identity.
 */

import { NODE } from "@volley/engine/closure/envelope-format.js";
import { encodePlain } from "@volley/engine/closure/plain-data.js";
import { assert } from "@volley/engine/lib/assert.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { GraphNode } from "../graph/graph.js";
import { globalRoot } from "../modules/globals.js";
import { type NamedProperties, scanPlain } from "./plain-scan.js";

/** The minimum number of values for which a plain subgraph is worthwhile. */
const VALUES_MIN = 256;
/** The search for subgraphs stops after this many objects have been scanned without success. */
const WASTED_MAX = 4_000_000;
/** No more subgraphs are created after this many have been abandoned. */
const ABANDONED_MAX = 16;

/** An object whose children are being scanned. */
interface OpenObject {
  readonly value: object;
  readonly parts: readonly object[];
  at: number;
}

interface Found {
  readonly members: Set<object>;
  readonly isTree: boolean;
  /** Existing subgraphs that share objects with the value. */
  readonly overlapping: Set<PlainSubgraph>;
}

interface PlainSubgraph {
  /** The placeholder for the encoded piece in the graph. */
  readonly placeholder: object;
  readonly roots: GraphNode[];
  readonly members: Set<object>;
  /** No object is referenced twice. */
  isTree: boolean;
}

export class PlainSubgraphs {
  readonly #run: CaptureRun;
  readonly #named: NamedProperties;
  readonly #memberToSubgraph = new Map<object, PlainSubgraph>();
  readonly #subgraphs = new Set<PlainSubgraph>();
  /** Objects that are known not to form a plain subgraph, or to be too small for one. */
  readonly #excluded = new Set<object>();
  #wasted = 0;
  #abandoned = 0;
  #isDisabled = false;

  constructor(run: CaptureRun) {
    this.#run = run;
    this.#named = (value) => run.inspector.namedProperties(value);
  }

  /** Makes a node's value the root of a plain subgraph, if possible. */
  take(node: GraphNode): boolean {
    const value = node.value as object;
    const owner = this.#memberToSubgraph.get(value);
    if (owner !== undefined) {
      if (!(value instanceof ArrayBuffer)) return this.#addRoot(owner, node);
      // Decoding a view allocates a new buffer, so a buffer that is also referenced elsewhere needs regular nodes.
      this.#abandon(owner);
      return false;
    }
    if (this.#isDisabled || this.#excluded.has(value) || isNumbers(value)) return false;
    const found = this.#explore(value);
    if (found === undefined) return false;
    const [first, ...others] = found.overlapping;
    const subgraph = first ?? this.#createSubgraph(node);
    for (const other of others) this.#merge(other, subgraph);
    this.#addMembers(subgraph, found.members);
    subgraph.isTree &&= found.isTree;
    return this.#addRoot(subgraph, node);
  }

  /** Abandons all subgraphs and disables new ones, for when the capture must know exactly which objects it includes. */
  disable(): void {
    this.#isDisabled = true;
    for (const subgraph of [...this.#subgraphs]) this.#abandon(subgraph);
  }

  #createSubgraph(from: GraphNode): PlainSubgraph {
    const { graph } = this.#run;
    const placeholder = graph.addSynthetic({ kind: NODE.object }, from, { kind: "silent" });
    const subgraph: PlainSubgraph = { placeholder, roots: [], members: new Set(), isTree: true };
    graph.node(placeholder).description = () => {
      const { roots, isTree } = subgraph;
      const values = roots.map((root) => root.value as object);
      const bytes = values.length === 1 ? encodePlain(values[0]!, isTree) : encodePlain(values, false);
      return { kind: NODE.plain, bytes };
    };
    this.#subgraphs.add(subgraph);
    return subgraph;
  }

  #addMembers(subgraph: PlainSubgraph, members: Iterable<object>): void {
    for (const member of members) {
      subgraph.members.add(member);
      this.#memberToSubgraph.set(member, subgraph);
    }
  }

  #addRoot(subgraph: PlainSubgraph, node: GraphNode): true {
    const index = subgraph.roots.push(node) - 1;
    node.description = () => ({
      kind: NODE.part,
      numbers: [subgraph.roots.length === 1 ? -1 : index],
      slots: [subgraph.placeholder],
    });
    node.hard = [subgraph.placeholder];
    return true;
  }

  #merge(from: PlainSubgraph, into: PlainSubgraph): void {
    assert(from !== into, "only distinct subgraphs are merged");
    this.#addMembers(into, from.members);
    into.isTree = false;
    this.#drop(from);
    for (const root of from.roots) this.#addRoot(into, root);
  }

  #abandon(subgraph: PlainSubgraph): void {
    if (++this.#abandoned > ABANDONED_MAX) this.#isDisabled = true;
    for (const member of subgraph.members) this.#memberToSubgraph.delete(member);
    this.#drop(subgraph);
    for (const root of subgraph.roots) {
      this.#excluded.add(root.value as object);
      root.description = undefined;
      root.hard = [];
      this.#run.graph.requeue(root);
    }
  }

  /** The subgraph's placeholder remains in the graph as an unreferenced empty object. */
  #drop(subgraph: PlainSubgraph): void {
    this.#subgraphs.delete(subgraph);
    this.#run.graph.node(subgraph.placeholder).description = { kind: NODE.object };
  }

  /**
   * Iterative depth-first search. If a value is not plain, no object on the stack can be part of a plain subgraph
   * either.
   */
  #explore(root: object): Found | undefined {
    const members = new Set<object>([root]);
    const overlapping = new Set<PlainSubgraph>();
    let isTree = true;
    const counter = { values: 0 };
    const first = this.#frame(root, counter);
    if (first === undefined) {
      this.#excluded.add(root);
      return undefined;
    }
    const stack: OpenObject[] = [first];
    for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
      const part = frame.parts[frame.at++];
      if (part === undefined) {
        stack.pop();
        continue;
      }
      const isKnown = members.has(part);
      // The encoder preserves shared objects, but not buffers that are shared between views.
      if (isKnown && !(part instanceof ArrayBuffer)) {
        isTree = false;
        continue;
      }
      const owner = isKnown ? undefined : this.#memberToSubgraph.get(part);
      if (owner !== undefined && !(part instanceof ArrayBuffer)) {
        overlapping.add(owner);
        continue;
      }
      members.add(part);
      const next = isKnown || this.#isForeign(part) ? undefined : this.#frame(part, counter);
      if (next === undefined) {
        for (const { value } of stack) this.#excluded.add(value);
        this.#waste(members.size);
        return undefined;
      }
      if (next.parts.length > 0) stack.push(next);
    }
    if (counter.values >= VALUES_MIN) return { members, isTree: isTree && overlapping.size === 0, overlapping };
    for (const member of members) this.#excluded.add(member);
    return undefined;
  }

  #waste(count: number): void {
    this.#wasted += count;
    if (this.#wasted > WASTED_MAX) this.#isDisabled = true;
  }

  #isForeign(value: object): boolean {
    return (
      this.#excluded.has(value) ||
      this.#run.graph.has(value) ||
      this.#memberToSubgraph.has(value) ||
      globalRoot(value) !== undefined ||
      this.#run.options.known(value) !== undefined
    );
  }

  #frame(value: object, counter: { values: number }): OpenObject | undefined {
    const parts: object[] = [];
    const size = scanPlain(value, parts, this.#named);
    if (size === undefined) return undefined;
    counter.values += 1 + size;
    return { value, parts, at: 0 };
  }
}

/** An array that contains only numbers has its own node kind. */
function isNumbers(value: object): boolean {
  if (!Array.isArray(value)) return false;
  for (let index = 0; index < value.length; index++) {
    if (typeof value[index] !== "number") return false;
  }
  return true;
}

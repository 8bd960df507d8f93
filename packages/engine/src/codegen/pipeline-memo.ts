/**
 * Texts of pipelines, kept by what they were made of: loops bring the same operators and functions again, and to write a pipeline takes longer than a small task.
 *
 * When changing this: whatever an operator's `emit` can read must be in the key. That is its parameters, the number of its inputs, and of functions among its bindings the text and what their helpers read.
 */

import { assert } from "../lib/assert.js";
import { operatorOf } from "../operators/define-operator.js";
import type { Sink } from "../operators/operator.js";
import { LateHashPartitioner } from "../rdd/late-hash-partitioner.js";
import type { RddNode } from "../rdd/node.js";
import { HashPartitioner, RangePartitioner } from "../rdd/partitioner.js";
import { emitPipeline, type PipelineEnd, type PipelineHead, type PipelineText } from "./emit-pipeline.js";
import { helpersText } from "./helper-calls.js";
import { relayedText } from "./relays.js";

type Owner = RddNode | Sink;

/** A text with places in the list of nodes instead of nodes: it keeps no lineage alive. */
interface Kept extends Pick<PipelineText, "source" | "takesEachRow"> {
  readonly bindings: readonly { readonly at: number; readonly index: number; readonly late: boolean }[];
  readonly inputs: readonly { readonly at: number; readonly what: PipelineText["inputs"][number]["what"] }[];
  readonly sites: readonly number[];
}

/** A program that makes pipelines without end begins anew. */
const KEPT_MAX = 500;
/** Lists and objects of more entries, or that lie deeper, are told apart by identity. */
const ENTRIES_MAX = 20;
const DEPTH_MAX = 3;

const keyToPipeline = new Map<string, Kept>();
const functionTextToNumber = new Map<string, number>();
const objectToNumber = new WeakMap<object, number>();
let numbers = 0;

/** What `emitPipeline` gives. */
export function pipelineText(
  head: PipelineHead,
  chain: readonly RddNode[],
  end: PipelineEnd,
  isAsync: boolean,
): PipelineText {
  const owners: readonly Owner[] = [head.node, ...chain, ...ownerOf(end)];
  const reads = end.kind === "rows" ? JSON.stringify(end.reads) : "";
  const key = [head.kind, end.kind, isAsync, reads, ...owners.map(keyOfOwner)].join("\n");
  const kept = keyToPipeline.get(key);
  if (kept !== undefined) return withOwners(kept, owners);
  const text = emitPipeline(head, chain, end, isAsync);
  if (keyToPipeline.size >= KEPT_MAX) {
    keyToPipeline.clear();
    functionTextToNumber.clear();
  }
  keyToPipeline.set(key, withPlaces(text, owners));
  return text;
}

function ownerOf(end: PipelineEnd): readonly Owner[] {
  if (end.kind === "rows") return end.vectors === undefined ? [] : [end.vectors.consumer];
  if (end.kind === "pairs") return [end.consumer];
  return [end.kind === "sink" ? end.sink : end.node];
}

function withPlaces({ source, takesEachRow, bindings, inputs, sites }: PipelineText, owners: readonly Owner[]): Kept {
  const placeOf = (owner: Owner) => {
    const at = owners.indexOf(owner);
    assert(at >= 0, "a pipeline refers to its own operators");
    return at;
  };
  return {
    source,
    takesEachRow,
    bindings: bindings.map(({ owner, index, late }) => ({ at: placeOf(owner), index, late })),
    inputs: inputs.map(({ node, what }) => ({ at: placeOf(node), what })),
    sites: sites.map(({ owner }) => placeOf(owner)),
  };
}

function withOwners({ source, takesEachRow, bindings, inputs, sites }: Kept, owners: readonly Owner[]): PipelineText {
  const ownerAt = (at: number) => owners[at] as Owner;
  return {
    source,
    takesEachRow,
    bindings: bindings.map(({ at, index, late }) => ({ owner: ownerAt(at), index, late })),
    inputs: inputs.map(({ at, what }) => ({ node: ownerAt(at) as RddNode, what })),
    sites: sites.map((at) => ({ owner: ownerAt(at) })),
  };
}

function keyOfOwner(owner: Owner): string {
  const operator = "inputs" in owner ? operatorOf(owner) : owner.operator;
  const { params } = owner;
  const bound = new Set(operator.bindings?.(params));
  const read = operator.textParams === undefined ? params : operator.textParams(params);
  return `${operator.kind} ${"inputs" in owner ? owner.inputs.length : ""} ${keyOf(read, bound, 0)}`;
}

/** Equal for values of which the same text is made. */
function keyOf(value: unknown, bound: ReadonlySet<unknown>, depth: number): string {
  if (typeof value === "function" && bound.has(value)) return `f${numberOfText(value)}`;
  if (typeof value === "symbol") return `s${numbers++}`;
  if (typeof value === "string") return JSON.stringify(value);
  if (value === null || (typeof value !== "object" && typeof value !== "function")) return `${typeof value} ${value}`;
  const prototype = Object.getPrototypeOf(value) as unknown;
  if (prototype === LateHashPartitioner.prototype) return "late";
  if (prototype === HashPartitioner.prototype) return `hash ${(value as HashPartitioner).numPartitions}`;
  if (prototype === RangePartitioner.prototype) return `range ${(value as RangePartitioner).ascending}`;
  const isPlain = prototype === Object.prototype || prototype === Array.prototype;
  const entries = isPlain && depth < DEPTH_MAX ? Object.entries(value) : undefined;
  if (entries === undefined || entries.length > ENTRIES_MAX) return `o${numberOfObject(value)}`;
  return `{${entries.map(([name, part]) => `${name}:${keyOf(part, bound, depth + 1)}`).join()}}`;
}

function numberOfText(f: Function): number {
  const text = `${Function.prototype.toString.call(f)}\n${helpersText(f)}\n${relayedText(f)}`;
  const known = functionTextToNumber.get(text);
  if (known !== undefined) return known;
  functionTextToNumber.set(text, ++numbers);
  return numbers;
}

function numberOfObject(value: object): number {
  const known = objectToNumber.get(value);
  if (known !== undefined) return known;
  objectToNumber.set(value, ++numbers);
  return numbers;
}

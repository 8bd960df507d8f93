/**
 * Caches compiled pipelines. An iterative job repeats the same operators and functions, and compiling a pipeline takes
 * longer than running a small task.
 *
 * The key must cover everything that the compiler can read: each operator's parameters, the number of its inputs, the
 * descriptions of its bindings, and the enabled optimizations.
 */

import { signatureOf } from "../analysis/function-info.js";
import { BoundedMap } from "../lib/bounded-map.js";
import { LateHashPartitioner } from "../lineage/late-hash-partitioner.js";
import type { RddNode } from "../lineage/node.js";
import { HashPartitioner, RangePartitioner } from "../lineage/partitioner.js";
import { type CompiledPipeline, compilePipeline, ownerOfEnd } from "./compile-pipeline.js";
import type { Owner } from "./ir/pipeline.js";
import { bindingsOf, operatorOf } from "./operator-registry.js";
import type { CompilerOptions, PipelineRequest } from "./pipeline-request.js";

/** The cache is cleared at this size, because a program can create new pipelines without end. */
const CACHED_MAX = 500;
/** Larger or more deeply nested parameters are compared by identity. */
const ENTRIES_MAX = 20;
const DEPTH_MAX = 3;

/** Each entry is a function of the pipeline's operators, so that the cache keeps no lineage alive. */
const cache = new BoundedMap<string, (owners: readonly Owner[]) => CompiledPipeline>(CACHED_MAX);
const objectIds = new WeakMap<object, number>();
let nextId = 0;

/** Returns the same as `compilePipeline`. */
export function compileCached(request: PipelineRequest, options: CompilerOptions): CompiledPipeline {
  const { head, operators, end, isAsync, offersRows } = request;
  const owners = [head.node, ...operators, ownerOfEnd(end) ?? head.node];
  // The functions of a cached node are not part of the pipeline that reads its block.
  const ownerKeys = owners.map((owner) =>
    owner === head.node && head.kind !== "operator" ? "" : keyOfOwner(owner, options),
  );
  const use = "use" in end ? JSON.stringify(end.use) : undefined;
  const key = [head.kind, end.kind, use, isAsync, offersRows, [...options.optimizations], ...ownerKeys].join("\n");
  const entry = cache.getOrCreate(key, () => detach(compilePipeline(request, options), owners));
  return entry(owners);
}

/** Replaces each operator with its position in `owners`. */
function detach(compiled: CompiledPipeline, owners: readonly Owner[]): (owners: readonly Owner[]) => CompiledPipeline {
  return attach(
    { source: compiled.source, passes: compiled.passes, serializesRows: compiled.serializesRows },
    compiled.bindings.map(({ owner, ...ref }) => ({ ...ref, at: owners.indexOf(owner) })),
    compiled.inputs.map(({ node, what }) => ({ what, at: owners.indexOf(node) })),
    compiled.sites.map((owner) => owners.indexOf(owner)),
    owners.indexOf(compiled.allocates!),
  );
}

/** A separate function, so that the returned closure cannot capture the operators in `detach`. */
function attach(
  facts: Pick<CompiledPipeline, "source" | "passes" | "serializesRows">,
  bindings: readonly { at: number; index: number; late: boolean }[],
  inputs: readonly { at: number; what: CompiledPipeline["inputs"][number]["what"] }[],
  sites: readonly number[],
  allocates: number,
): (owners: readonly Owner[]) => CompiledPipeline {
  return (owners) => ({
    ...facts,
    bindings: bindings.map(({ at, index, late }) => ({ owner: owners[at]!, index, late })),
    inputs: inputs.map(({ at, what }) => ({ node: owners[at] as RddNode, what })),
    sites: sites.map((at) => owners[at]!),
    allocates: owners[allocates],
  });
}

function keyOfOwner(owner: Owner, { describe }: CompilerOptions): string {
  const operator = "inputs" in owner ? operatorOf(owner) : owner.operator;
  const bindings = bindingsOf(owner);
  const params = operator.codeParams === undefined ? owner.params : operator.codeParams(owner.params);
  const signatures = bindings.map((_, index) => signatureOf(describe(owner, index)));
  return `${operator.kind} ${"inputs" in owner ? owner.inputs.length : ""} ${signatures} ${keyOf(params, bindings, 0)}`;
}

/** Returns a string that is equal for parameters that produce the same code. */
function keyOf(value: unknown, bindings: readonly unknown[], depth: number): string {
  if (typeof value === "function" && bindings.includes(value)) return "function";
  if (typeof value === "symbol") return `symbol ${nextId++}`;
  if (typeof value === "string") return JSON.stringify(value);
  if (value === null || (typeof value !== "object" && typeof value !== "function")) return `${typeof value} ${value}`;
  const prototype = Object.getPrototypeOf(value) as unknown;
  if (prototype === LateHashPartitioner.prototype) return "late";
  if (prototype === HashPartitioner.prototype) return `hash ${(value as HashPartitioner).numPartitions}`;
  if (prototype === RangePartitioner.prototype) return `range ${(value as RangePartitioner).ascending}`;
  const isPlain = prototype === Object.prototype || prototype === Array.prototype;
  const entries = isPlain && depth < DEPTH_MAX ? Object.entries(value) : undefined;
  if (entries !== undefined && entries.length <= ENTRIES_MAX)
    return `{${entries.map(([name, part]) => `${name}:${keyOf(part, bindings, depth + 1)}`).join()}}`;
  if (!objectIds.has(value)) objectIds.set(value, nextId++);
  return `object ${objectIds.get(value)}`;
}

/** Describes an RDD so that another application can tell whether the partitions that `durable` has stored are its own. */

import { createHash } from "node:crypto";
import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { bindingsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import { type InputListing, queryOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { z } from "zod";
import { VOLATILE_FIELDS } from "../capture/fingerprint.js";

export const PLAN_FORMAT = "volley-durable/1";

const PlanSchema = z.object({
  format: z.literal(PLAN_FORMAT),
  /** The default parallelism that has split the inputs. */
  parallelism: z.number().int().min(1),
  /** The name and the version of each input. */
  inputs: z.array(z.tuple([z.string(), z.string()])),
  /** A hash of the splits and of how they form partitions. It is missing if the RDD is stored whole. */
  splits: z.string().optional(),
  fingerprint: z.string(),
});
export type DurablePlan = z.infer<typeof PlanSchema>;

/** The operators that regroup partitions, and still pass each of them to exactly one of their own. */
const REGROUPING_KINDS = ["union", "coalesce", "zip", "zipPartitions"];

/** The readers of records are built from these, which read the same partition of each parent. */
const BATCH_KINDS = ["mapBatches", "mapBatchesAsync"];

export function parsePlan(text: string): DurablePlan | undefined {
  try {
    return PlanSchema.parse(JSON.parse(text));
  } catch {
    // The caller reports that the directory is not one of this version's.
    return undefined;
  }
}

/** A query counts as a source, because its lineage is a plan that differs between runs. */
export function parentsOf(node: RddNode): readonly RddNode[] {
  return queryOf(node) === undefined ? node.inputs : [];
}

export function lineageOf(root: RddNode): RddNode[] {
  return parentsFirst([root], parentsOf);
}

/** Returns what tells apart two calls with the same functions, such as the type of a join or the direction of a sort. */
export function settingsOf({ kind, site, params, inputs }: RddNode): unknown[] {
  const given = inputs.length === 0 ? [] : Object.values(Object(params));
  const nested = given.flatMap((value) => (typeof value === "object" ? Object.values(value ?? {}) : value));
  return [kind, site.operator, ...nested.filter((value) => typeof value === "boolean" || typeof value === "string")];
}

/** Returns the parameters of a source under this default parallelism, or undefined if its partitions cannot be repeated. */
export function paramsFor(node: RddNode, parallelism: number): unknown {
  const operator = operatorOf(node);
  return operator.shape === "source" ? operator.withParallelism?.(node.params, parallelism) : undefined;
}

export function isStableSource(node: RddNode): boolean {
  return paramsFor(node, 1) !== undefined;
}

/**
 * Returns a node because of which partitions from two runs may not fit together. They fit if each split feeds only one
 * partition, because it then does not matter whether a function returns the same rows in both runs.
 */
export function findObstacle(nodes: readonly RddNode[]): RddNode | undefined {
  const consumed = new Set<RddNode>();
  for (const node of nodes) {
    if (!keepsPartitionsApart(node)) return node;
    for (const input of node.inputs) {
      if (consumed.has(input)) return node;
      consumed.add(input);
    }
  }
  return undefined;
}

function keepsPartitionsApart(node: RddNode): boolean {
  const operator = operatorOf(node);
  if (parentsOf(node).length === 0) return isStableSource(node);
  if (operator.prepare !== undefined) return false;
  if (operator.shape === "row" || [...REGROUPING_KINDS, ...BATCH_KINDS].includes(node.kind)) return true;
  return operator.shape === "partition" && operator.inputs === undefined && operator.barrier !== true;
}

/** Returns the inputs of prepared stable sources by name, with their versions, and a hash of their splits. */
export function describeSources(sources: readonly RddNode[], metadata: PlanMetadata) {
  const inputs = new Map<string, string>();
  const hash = createHash("sha256");
  const replacer = (key: string, value: unknown) => {
    // A presigned URL has another query in each run.
    if (VOLATILE_FIELDS.has(key) || key === "url" || key === "modifiedMs") return undefined;
    const { path, version, size, fileLength = size, deletionVector } = Object(value);
    if (typeof path === "string" && typeof fileLength === "number")
      inputs.set(path, JSON.stringify([version, fileLength, deletionVector], replacer));
    return typeof value === "bigint" ? String(value) : value;
  };
  for (const [index, node] of sources.entries()) {
    const isRange = operatorOf(node).prepare === undefined;
    // The last binding is the number of slices.
    if (isRange) inputs.set(`source ${index + 1} (${node.kind})`, String(bindingsOf(node).slice(0, -1)));
    for (const split of isRange ? [bindingsOf(node)] : metadata.prepared<readonly unknown[]>(node))
      hash.update(`${index} ${JSON.stringify(split, replacer)}\n`);
  }
  return { inputs, splits: hash.digest("hex") };
}

/** Adds how the splits form partitions. Operators that keep partitions as they are may be added or removed. */
export function withRegrouping(splits: string, nodes: readonly RddNode[], metadata: PlanMetadata): string {
  const regrouping = nodes.filter(({ kind }) => REGROUPING_KINDS.includes(kind));
  return [splits, ...regrouping.map((node) => `${node.kind}:${metadata.numPartitions(node)}`)].join(" ");
}

export function inputsOfListing({ files, delta }: InputListing): [string, string][] {
  if (delta !== undefined) return [[delta.path, `${delta.tableId} ${delta.version}`]];
  return files.map(({ path, version = "" }) => [path, version]);
}

/** Returns the first difference that makes the stored rows unusable. */
export function firstDifference(stored: DurablePlan, current: DurablePlan): string | undefined {
  const before = new Map(stored.inputs);
  const now = new Map(current.inputs);
  for (const [name, version] of now) {
    if (!before.has(name)) return `the input ${name} was added after the first run`;
    if (before.get(name) !== version) return `the input ${name} has changed since the first run`;
  }
  for (const name of before.keys()) {
    if (!now.has(name)) return `the first run had the input ${name}, but this one does not`;
  }
  return stored.splits === current.splits ? undefined : "the first run split its input into other partitions";
}

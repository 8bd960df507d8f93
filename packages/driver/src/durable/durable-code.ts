/** Takes the fingerprint of an RDD's code from the envelopes that its job runs with. */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { bindingsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import { queryOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { CodeFingerprint, type Fingerprint, type FingerprintParts } from "../fingerprint/code-fingerprint.js";
import type { CaptureScope } from "../job/capture-scope.js";
import type { JobCapture } from "../job/job-capture.js";
import { isSource, isStableSource, lineageOf, parentsOf } from "./durable-lineage.js";

export interface DurableCode extends Fingerprint {
  /** Names something that may differ in another run without a trace, such as the rows of a cursor. */
  readonly incomparable: string | undefined;
  /** Whether the rows come from a DataFrame. */
  readonly hasQuery: boolean;
  /** See `CodeFingerprint`. */
  readonly accumulatorIds: readonly number[];
  readonly badRecordIds: readonly number[];
}

/** Reads all variables before it returns. */
export async function describeCode(root: RddNode, capture: JobCapture, parts: FingerprintParts): Promise<DurableCode> {
  const fingerprint = new CodeFingerprint(parts, capture.environment.variables);
  const nodes = lineageOf(root);
  const nodeToIndex = new Map(nodes.map((node, index) => [node, index]));
  const nodeToCaptures = capturesOf(root, capture);
  for (const [node, index] of nodeToIndex) {
    const parents = parentsOf(node).map((parent) => nodeToIndex.get(parent));
    const query = queryOf(node);
    if (query === undefined) {
      const captures = [...(nodeToCaptures.get(node) ?? [capture])];
      const values = new Set(captures.map((each) => hashOfBindings(node, each, fingerprint)));
      const value = JSON.stringify([parents, settingsOf(node), [...values]]);
      fingerprint.add(`step ${index}`, `${node.site}, or a value that it uses,`, value);
    } else {
      const value = JSON.stringify([parents, fingerprint.hashOfValue(query.definition, node.site)]);
      fingerprint.add(`step ${index}`, `the query of ${node.site}, or one of its readers or functions,`, value);
    }
  }
  const classes = [...capture.roots.classToRoot.values()].map(
    (at) => at && fingerprint.hashOf(at.envelope.bytes, at.index),
  );
  fingerprint.add("classes", "a class of the rows", String(classes.sort()));
  const finished = await fingerprint.finish();
  const incomparable = incomparableRows(nodes) ?? fingerprint.lostCode;
  const hasQuery = nodes.some((node) => queryOf(node) !== undefined);
  const accumulators = { accumulatorIds: [...fingerprint.accumulatorIds], badRecordIds: [...fingerprint.badRecordIds] };
  return { ...finished, incomparable, hasQuery, ...accumulators };
}

function incomparableRows(nodes: readonly RddNode[]): string | undefined {
  for (const node of nodes) {
    if (isSource(node) && !isStableSource(node)) return `the rows of ${node.site}`;
    if (queryOf(node)?.variesBetweenRuns)
      return `the rows of ${node.site}, whose query reads the clock or draws random numbers`;
  }
  return undefined;
}

/** Finds the captures whose values compute each node. Behind a cache or a shuffle, that is an earlier action's. */
function capturesOf(root: RddNode, capture: JobCapture): Map<RddNode, Set<JobCapture>> {
  const nodeToCaptures = new Map<RddNode, Set<JobCapture>>();
  const nodeToScopes = new Map<RddNode, Set<CaptureScope<JobCapture>>>();
  const steps: [RddNode, CaptureScope<JobCapture>][] = [[root, capture]];
  for (const [node, outer] of steps) {
    const scope = outer.enter(node);
    const scopes = nodeToScopes.get(node) ?? new Set();
    if (scopes.has(scope)) continue;
    nodeToScopes.set(node, scopes.add(scope));
    nodeToCaptures.set(node, (nodeToCaptures.get(node) ?? new Set<JobCapture>()).add(scope.capture));
    // The map side of a shuffle keeps its first values, even if this action runs the side that reads it.
    const inner = isExchange(node) ? (outer.originOf(node)?.capture.scopeOf(node) ?? scope) : scope;
    for (const input of node.inputs) steps.push([input, inner]);
  }
  return nodeToCaptures;
}

function hashOfBindings(node: RddNode, capture: JobCapture, fingerprint: CodeFingerprint): string {
  // Their bindings are inputs.
  if (node.kind === "range" || node.kind === "durableFile") return "";
  const hashes = bindingsOf(node).map((value, index) => {
    if (isPartitionCount(node, value, index)) return "";
    const root = capture.rootOf(node, index);
    // A query may have read the node's rows while it was planned, so that this job does not.
    if (root === undefined) return fingerprint.hashOfValue(value, node.site);
    return fingerprint.hashOf(root.envelope.bytes, root.index, operatorOf(node).tuningFields);
  });
  return hashes.join();
}

/** The number of a shuffle's partitions may be the default parallelism, which a rerun is free to change. */
function isPartitionCount(node: RddNode, value: unknown, index: number): boolean {
  return isExchange(node) && index === 0 && typeof value === "number";
}

/** Returns what tells apart two calls with the same functions, such as the type of a join or the direction of a sort. */
function settingsOf(node: RddNode): unknown[] {
  const { kind, site, params } = node;
  const isTuning = (key: string) => operatorOf(node).tuningFields?.includes(key) === true;
  const fieldsOf = (object: unknown) => Object.entries(Object(object)).filter(([key]) => !isTuning(key));
  const given = isSource(node) ? [] : fieldsOf(params);
  const nested = given.flatMap((field) => (typeof field[1] === "object" ? fieldsOf(field[1]) : [field]));
  return [
    kind,
    site.operator,
    ...nested.filter(([, value]) => typeof value === "boolean" || typeof value === "string"),
  ];
}

/** Describes the files and the rows that an RDD reads, and how they are split. */

import { createHash, randomUUID } from "node:crypto";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { encodeValue } from "@volley/engine/columnar/values/value-codec.js";
import { bindingsOf, factsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import { isHttpUrl } from "@volley/engine/lib/files/locations.js";
import { listingsOf, queryOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { VOLATILE_FIELDS } from "../fingerprint/envelope-hash.js";
import type { SourceStore } from "../sources/source-store.js";
import { isSource, isStableSource } from "./durable-lineage.js";

/** A presigned URL has another query in each run. The separator of CSV follows from the files, and 0.2.0 has not hashed it. */
const IGNORED_FIELDS = [...VOLATILE_FIELDS, "url", "modifiedMs", "sampledSep"];

interface InputParts {
  readonly metadata: PlanMetadata;
  readonly sources: SourceStore;
  readonly classes: ClassRegistry;
  readonly applicationId: string;
  /** Returns the splits of a stable source. */
  splitsOf(source: RddNode): unknown;
}

/** Finds the name and the version of each input. They do not depend on the slots. */
export function describeInputs(nodes: readonly RddNode[], parts: InputParts): InputVersions {
  const inputs = new InputVersions(parts);
  const readers = nodes.filter((node) => isSource(node) || queryOf(node) !== undefined);
  for (const [index, node] of readers.entries()) inputs.addReader(node, index);
  for (const node of nodes) {
    if (parts.metadata.checkpoint(node) !== undefined) inputs.addCheckpointed(node);
  }
  for (const { files } of readers.flatMap(listingsOf)) inputs.addRepetitions(files);
  return inputs;
}

/** Collects what identifies each input. The version of an input is all of that, in the order in which it was added. */
export class InputVersions {
  readonly localPathToSize = new Map<string, number>();
  readonly #parts: InputParts;
  readonly #nameToVersions = new Map<string, Set<string>>();

  constructor(parts: InputParts) {
    this.#parts = parts;
  }

  addReader(node: RddNode, index: number): void {
    const name = `${index + 1} (${node.site.operator})`;
    const rows = describeRows(node, this.#parts);
    if (rows !== undefined) return this.#add(name, rows);
    const splits = isStableSource(node) ? this.#parts.splitsOf(node) : queryOf(node)?.files;
    for (const object of objectsIn(splits)) {
      const { path, version, size, fileLength = size, deletionVector, positionDeletes, equalityDeletes } = object;
      if (typeof path !== "string" || typeof fileLength !== "number") continue;
      // It matters which source reads a file, for example on which side of a join.
      this.#add(path, hashOfData([index, version, fileLength, deletionVector, positionDeletes, equalityDeletes]));
      if (typeof version === "string" && !path.includes("://")) this.localPathToSize.set(path, fileLength);
      if (hasAlwaysChanged({ path, version })) this.#add(path, randomUUID());
    }
    // Each split of a table has the table's columns.
    const columns: unknown = isStableSource(node) ? Object(splits)[0]?.columns : undefined;
    if (columns !== undefined) this.#add(name, hashOfData(columns));
  }

  /** Only the listings remain of the sources behind a checkpoint. Its own files are named after the application. */
  addCheckpointed(node: RddNode): void {
    for (const { files, delta } of listingsOf(node)) {
      if (delta !== undefined) this.#add(delta.path, `${delta.tableId} ${delta.version}`);
      for (const { path, version = "" } of files) {
        if (!path.includes(this.#parts.applicationId) && !this.#nameToVersions.has(path)) this.#add(path, version);
      }
    }
  }

  /** `textFile(["a.txt", "a.txt"])` has other rows than `textFile("a.txt")`. */
  addRepetitions(files: ReturnType<typeof listingsOf>[number]["files"]): void {
    const pathToCount = new Map<string, number>();
    for (const { path, start = 0 } of files) {
      if (start === 0) pathToCount.set(path, (pathToCount.get(path) ?? 0) + 1);
    }
    for (const [path, count] of pathToCount) {
      if (count > 1 && this.#nameToVersions.has(path)) this.#add(path, `listed ${count} times`);
    }
  }

  /** `identify` returns the last part of the version of a local file. */
  list(identify: (path: string) => string): [name: string, version: string][] {
    const inputs = Array.from(this.#nameToVersions, ([name, versions]): [string, string] => [
      name,
      [...versions, ...(this.localPathToSize.has(name) ? [identify(name)] : [])].join(),
    ]);
    return inputs.sort(([a], [b]) => (a < b ? -1 : 1));
  }

  #add(name: string, version: string): void {
    this.#nameToVersions.set(name, (this.#nameToVersions.get(name) ?? new Set<string>()).add(version));
  }
}

/** The files of a table in a cloud store have no version either, but they are never replaced. */
export function hasAlwaysChanged({ path, version }: { readonly path: string; readonly version?: unknown }): boolean {
  return version === undefined && isHttpUrl(path);
}

/** Describes the rows or the splits that the program has given to a source. Returns undefined for any other source. */
function describeRows(node: RddNode, { sources, classes }: InputParts): string | undefined {
  // The last binding is the number of slices.
  if (node.kind === "range") return String(bindingsOf(node).slice(0, -1));
  const operator = operatorOf(node);
  const splits = operator.shape === "source" ? operator.givenSplits?.(node.params) : undefined;
  const rows = node.kind === "parallelize" ? sources.rowsOf(node.id) : splits;
  if (rows === undefined) return undefined;
  const hash = createHash("sha256");
  for (const row of rows) hash.update(encodeValue(row, classes));
  return hash.digest("hex").slice(0, 16);
}

/** Returns a hash of the splits of a prepared RDD, and of how they form partitions, without the field `ignored`. */
export function describeSplits(nodes: readonly RddNode[], metadata: PlanMetadata, ignored?: string): string {
  const sources = nodes.filter(isSource).map((node) => {
    return operatorOf(node).prepare === undefined ? metadata.numPartitions(node) : metadata.prepared(node);
  });
  const regrouping = nodes.filter((node) => factsOf(node).partitionsFrom === "regrouped");
  return hashOfData([sources, regrouping.map((node) => [node.kind, metadata.numPartitions(node)])], ignored);
}

export function hashOfData(data: unknown, ignored?: string): string {
  const text = JSON.stringify(data, (key, value: unknown) => {
    if (IGNORED_FIELDS.includes(key) || key === ignored) return undefined;
    return typeof value === "bigint" ? String(value) : value;
  });
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

function* objectsIn(data: unknown): Iterable<Record<string, unknown>> {
  const found = new Set([data]);
  for (const value of found) {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) continue;
    yield value as Record<string, unknown>;
    for (const member of Object.values(value)) found.add(member);
  }
}

/**
 * Hashes the values in an envelope, without what differs between two runs of the same program: the paths and positions of
 * source files, and the ids that a context hands out.
 */

import { createHash, type Hash } from "node:crypto";
import { basename, isAbsolute } from "node:path";
import { NAME_HELPER, syntaxOf } from "@volley/capture/source/function-syntax.js";
import { hashedPart } from "@volley/capture/source/unhashed-code.js";
import { NODE, type Template } from "@volley/engine/closure/envelope-format.js";
import {
  type EnvelopeReader,
  type NodeRecord,
  NodeRef,
  type NodeValue,
} from "@volley/engine/closure/envelope-reader.js";
import { isPackageFile } from "@volley/engine/lib/call-sites/call-site.js";

/** These fields of listed files and directories are valid for one application, or differ in a restored directory. */
export const VOLATILE_FIELDS: readonly string[] = ["signature", "credentialsId", "inodeStamp"];

/** The variables that say where a module is, and the one that only some loaders add. */
const IGNORED_VARIABLES = ["__dirname", "__filename", NAME_HELPER];

/** What the ids and the paths in an envelope stand for. */
export interface HashContext {
  /** Returns a hash of the value of a broadcast. */
  broadcast(id: number): string;
  /** Returns the bytes of a large value that is stored beside its envelope. */
  block(id: number): Uint8Array;
  /** Called for each accumulator. */
  onAccumulator(id: number): void;
  /** Called for each accumulator that the option `badRecords` of a reader adds to. */
  onBadRecords(accumulatorId: number): void;
  /** Returns a text for a captured string, or for the name of a known value, that does not depend on the application. */
  portable(text: string): string;
}

const templateToHash = new WeakMap<Template, string>();

/** `ignoredFields` are left out if the root is an object. */
export function hashOfRoot(
  envelope: EnvelopeReader,
  root: number,
  context: HashContext,
  ignoredFields: readonly string[] = [],
): string {
  return new RootHash(envelope, context).digest(envelope.roots[root], ignoredFields);
}

class RootHash {
  readonly #envelope: EnvelopeReader;
  readonly #context: HashContext;
  readonly #hash: Hash = createHash("sha256");
  /** Numbers the nodes in the order in which the root reaches them, because their ids depend on the other roots. */
  readonly #idToOrdinal = new Map<number, number>();

  constructor(envelope: EnvelopeReader, context: HashContext) {
    this.#envelope = envelope;
    this.#context = context;
  }

  digest(root: NodeValue, ignoredFields: readonly string[]): string {
    this.#add([root]);
    // The iteration also visits the nodes that it adds.
    for (const [id, ordinal] of this.#idToOrdinal) {
      const record = this.#envelope.record(id);
      this.#add([record.kind, record.closed, record.prototype]);
      this.#add(this.#contentsOf(record));
      this.#addProperties(record, ordinal === 0 ? ignoredFields : []);
      this.#findAccumulators(record.values[record.keys.indexOf("badRecords")]);
      const bytes = record.block === undefined ? record.bytes : this.#context.block(record.block);
      if (bytes !== undefined) this.#hash.update(`${bytes.length}:`).update(bytes);
    }
    return this.#hash.digest("hex");
  }

  /** `NodeDescription` lists the strings, numbers and slots of each kind. */
  #contentsOf({ kind, strings, numbers, slots }: NodeRecord): readonly NodeValue[] {
    switch (kind) {
      case NODE.function:
      case NODE.class: {
        const [index = 0, , ...counts] = numbers;
        const template = this.#envelope.templates[index] as Template;
        const values = slots.filter((_, at) => !IGNORED_VARIABLES.includes(template.names[at] ?? ""));
        return [hashOfTemplate(template), ...counts, ...values];
      }
      case NODE.module:
        return [portableSpecifier(strings[0] ?? ""), ...strings.slice(2)];
      case NODE.handle:
        return this.#contentsOfHandle(strings, slots);
      case NODE.known:
      case NODE.refused:
        return strings.slice(0, 1);
      case NODE.require:
      case NODE.importer:
      case NODE.importMeta:
        return [];
      default:
        return [...strings, ...numbers, ...slots];
    }
  }

  #contentsOfHandle([type, ...keys]: readonly string[], slots: readonly NodeValue[]): readonly NodeValue[] {
    if (type === "broadcast") return [type, this.#context.broadcast(Number(slots[keys.indexOf("id")]))];
    if (type === "accumulator") this.#context.onAccumulator(Number(slots[keys.indexOf("id")]));
    return [type, ...slots.filter((_, index) => keys[index] !== "id")];
  }

  #addProperties({ kind, keys, values, special, privates }: NodeRecord, ignoredFields: readonly string[]): void {
    const ignored: NodeValue[] = [...ignoredFields];
    if (keys.includes("path")) ignored.push(...VOLATILE_FIELDS);
    if (kind === NODE.error) ignored.push("stack");
    this.#add(keys.flatMap((key, index) => (ignored.includes(key) ? [] : [key, values[index]])));
    this.#add(
      special.flatMap(({ key, attributes, value, set }) =>
        ignored.includes(key) ? [] : [key, attributes, value, set],
      ),
    );
    this.#add(privates.flatMap(({ classSlot, values: fields }) => [classSlot, ...fields]));
  }

  /** The option may be an accumulator, or an object whose method adds to some. */
  #findAccumulators(option: NodeValue): void {
    if (!(option instanceof NodeRef)) return;
    const ids = new Set([option.id]);
    for (const id of ids) {
      const { kind, strings, slots, refs } = this.#envelope.record(id);
      const [type, ...keys] = strings;
      if (kind === NODE.handle && type === "accumulator") this.#context.onBadRecords(Number(slots[keys.indexOf("id")]));
      for (const ref of refs) ids.add(ref);
    }
  }

  #add(slots: readonly NodeValue[]): void {
    this.#hash.update(`${slots.length}[`);
    for (const slot of slots) this.#hash.update(`${this.#textOf(slot)},`);
  }

  #textOf(slot: NodeValue): string {
    if (typeof slot === "string") return JSON.stringify(this.#context.portable(slot));
    if (!(slot instanceof NodeRef)) return Object.is(slot, -0) ? "-0" : `${typeof slot} ${String(slot)}`;
    if (!this.#idToOrdinal.has(slot.id)) this.#idToOrdinal.set(slot.id, this.#idToOrdinal.size);
    return `#${this.#idToOrdinal.get(slot.id)}`;
  }
}

function hashOfTemplate(template: Template): string {
  let hash = templateToHash.get(template);
  if (hash === undefined) {
    const factory = hashedPart(template.text);
    // No loader changes the layout of a package, and parsing its many functions would take long.
    const text = isPackageFile(template.file) ? factory : syntaxOf(factory);
    hash = createHash("sha256").update(text).digest("hex");
    templateToHash.set(template, hash);
  }
  return hash;
}

/** The contents of the module are compared separately (loaded-code.ts). */
function portableSpecifier(specifier: string): string {
  if (!isAbsolute(specifier) && !specifier.startsWith("file:")) return specifier;
  const parts = specifier.split(/node_modules[\\/]/);
  return parts.length > 1 ? String(parts.at(-1)) : basename(specifier);
}

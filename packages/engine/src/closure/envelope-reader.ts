/** Reads the records of an envelope. Each is parsed on first access and cached. */

import { ByteSource } from "../columnar/values/byte-source.js";
import { assert } from "../lib/assert.js";
import type { NodeKind, Template, WatchedVariable } from "./envelope-format.js";
import { ATTRIBUTE, BYTES, hasBytes, MAGIC, NODE, SECTION, SLOT } from "./envelope-format.js";

/** A slot that holds a node. */
export class NodeRef {
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }
}

/** An array's hole. */
export const HOLE: unique symbol = Symbol("hole");

/** A primitive, a NodeRef or HOLE. */
export type NodeValue = unknown;

export interface SpecialProperty {
  readonly key: NodeValue;
  readonly attributes: number;
  /** The value, or [get, set]. */
  readonly value: NodeValue;
  readonly set: NodeValue;
}

/** One node. `NodeDescription` documents the meaning of `strings`, `numbers` and `slots` for each kind. */
export interface NodeRecord {
  readonly kind: NodeKind;
  readonly strings: readonly string[];
  readonly numbers: readonly number[];
  readonly slots: readonly NodeValue[];
  readonly bytes: Uint8Array | undefined;
  /** The id of the block that holds the payload. Undefined if the payload is inline or absent. */
  readonly block: number | undefined;
  readonly prototype: NodeValue;
  readonly hasPrototype: boolean;
  readonly keys: readonly string[];
  readonly values: readonly NodeValue[];
  readonly special: readonly SpecialProperty[];
  readonly privates: readonly { readonly classSlot: NodeValue; readonly values: readonly NodeValue[] }[];
  /** One of CLOSED, or 0 for an extensible object. */
  readonly closed: number;
  /** All nodes that this one references. */
  readonly refs: readonly number[];
  /** No slot of `slots` or `values` is a node or a hole. */
  readonly isFlat: boolean;
}

let translateString = (text: string): string => text;

/** Makes this thread translate captured strings. Cluster executors use it for the paths that `addFile` returned. */
export function setStringTranslator(translate: (text: string) => string): void {
  translateString = translate;
}

const NONE: readonly never[] = [];

export class EnvelopeReader {
  readonly #bytes: Uint8Array;
  readonly #strings: string[] = [];
  readonly templates: Template[] = [];
  readonly nodeCount: number;
  readonly roots: readonly NodeValue[];
  readonly watched: readonly WatchedVariable[];
  readonly #offsetsAt: number;
  readonly #records: (NodeRecord | undefined)[];
  readonly #view: DataView;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const reader = new ByteSource(bytes);
    assert(reader.uint32() === MAGIC, "these bytes are an envelope of this version");
    this.nodeCount = reader.uint32();
    const headAt = reader.uint32();
    this.#offsetsAt = headAt;
    this.#records = new Array<NodeRecord | undefined>(this.nodeCount);
    reader.at = headAt + this.nodeCount * 4;
    const stringCount = reader.varint();
    for (let index = 0; index < stringCount; index++) this.#strings.push(reader.string());
    const templateCount = reader.varint();
    for (let index = 0; index < templateCount; index++) this.templates.push(this.#template(reader));
    const roots: NodeValue[] = [];
    const rootCount = reader.varint();
    for (let index = 0; index < rootCount; index++) roots.push(this.#slot(reader));
    this.roots = roots;
    this.watched = JSON.parse(reader.string()) as WatchedVariable[];
  }

  record(id: number): NodeRecord {
    let record = this.#records[id];
    if (record === undefined) {
      assert(id < this.nodeCount, `node ${id} is in the envelope`);
      record = this.#record(new ByteSource(this.#bytes, this.#view.getUint32(this.#offsetsAt + id * 4, true)));
      this.#records[id] = record;
    }
    return record;
  }

  #string(reader: ByteSource): string {
    return this.#strings[reader.varint()]!;
  }

  #template(reader: ByteSource): Template {
    const text = this.#string(reader);
    const file = this.#string(reader);
    const line = reader.varint();
    const column = reader.double();
    const flags = reader.byte();
    const kind = (flags & 1) !== 0 ? "class" : "function";
    const assignsNothing = (flags & 2) !== 0;
    const lateCount = reader.varint();
    const names = this.#names(reader);
    return { text, file, line, column, kind, lateCount, names, assignsNothing };
  }

  #names(reader: ByteSource): string[] {
    const names: string[] = [];
    for (let rest = reader.varint(); rest > 0; rest--) names.push(this.#string(reader));
    return names;
  }

  #slot(reader: ByteSource): NodeValue {
    switch (reader.byte()) {
      case SLOT.undefined:
        return undefined;
      case SLOT.null:
        return null;
      case SLOT.true:
        return true;
      case SLOT.false:
        return false;
      case SLOT.int:
        return reader.varint();
      case SLOT.negativeInt:
        return -reader.varint();
      case SLOT.double:
        return reader.double();
      case SLOT.string:
        return translateString(this.#string(reader));
      case SLOT.text:
        return translateString(reader.string());
      case SLOT.bigint:
        return BigInt(reader.string());
      case SLOT.node:
        return new NodeRef(reader.varint());
      default:
        return HOLE;
    }
  }

  #record(reader: ByteSource): NodeRecord {
    const kind = reader.byte() as NodeKind;
    const strings: string[] = [];
    for (let rest = reader.varint(); rest > 0; rest--) strings.push(this.#string(reader));
    const numbers: number[] = [];
    for (let rest = reader.varint(); rest > 0; rest--) numbers.push(reader.double());
    const refs: number[] = [];
    let isFlat = true;
    const slot = (): NodeValue => {
      const value = this.#slot(reader);
      if (value instanceof NodeRef) refs.push(value.id);
      return value;
    };
    const many = (count: number): NodeValue[] => {
      const found: NodeValue[] = new Array(count);
      for (let index = 0; index < count; index++) {
        const value = slot();
        if (value === HOLE || value instanceof NodeRef) isFlat = false;
        found[index] = value;
      }
      return found;
    };
    const written = many(reader.varint());
    const slots = kind === NODE.array ? unboxed(written) : written;
    const storage = hasBytes(kind) ? reader.byte() : undefined;
    const bytes = storage === BYTES.here ? reader.sized() : undefined;
    const block = storage === BYTES.block ? reader.varint() : undefined;
    const sections = reader.byte();
    const prototype = (sections & SECTION.prototype) === 0 ? undefined : slot();
    const keys: string[] = [];
    let values: readonly NodeValue[] = NONE;
    if ((sections & SECTION.plain) !== 0) {
      const count = reader.varint();
      for (let index = 0; index < count; index++) keys.push(this.#string(reader));
      values = many(count);
    }
    const special = (sections & SECTION.special) === 0 ? NONE : this.#special(reader, slot);
    const privates: { classSlot: NodeValue; values: NodeValue[] }[] = [];
    if ((sections & SECTION.privates) !== 0) {
      for (let rest = reader.varint(); rest > 0; rest--)
        privates.push({ classSlot: slot(), values: many(reader.varint()) });
    }
    return {
      kind,
      strings,
      numbers,
      slots,
      bytes,
      block,
      prototype,
      hasPrototype: (sections & SECTION.prototype) !== 0,
      keys,
      values,
      special,
      privates,
      closed: (sections & SECTION.closed) === 0 ? 0 : reader.byte(),
      refs,
      isFlat,
    };
  }

  #special(reader: ByteSource, slot: () => NodeValue): SpecialProperty[] {
    const found: SpecialProperty[] = [];
    for (let rest = reader.varint(); rest > 0; rest--) {
      const key = slot();
      const attributes = reader.byte();
      const value = slot();
      const set = (attributes & ATTRIBUTE.accessor) === 0 ? undefined : slot();
      found.push({ key, attributes, value, set });
    }
    return found;
  }
}

/**
 * Copies an array of numbers so that V8 stores them unboxed. `new Array(n)` remembers the element kinds seen at its
 * allocation site, and boxes every number once it has held strings. Adding to the elements of such an array would
 * allocate for each sum.
 */
function unboxed(values: readonly unknown[]): readonly unknown[] {
  return values.every((value) => typeof value === "number") ? Array.of(...values) : values;
}

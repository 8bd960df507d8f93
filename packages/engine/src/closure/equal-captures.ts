/** Compares the values that two envelopes hold, without deserializing them. */

import { NODE } from "./envelope-format.js";
import { type EnvelopeReader, NodeRef, type NodeValue } from "./envelope-reader.js";

/** A root of an envelope. */
export interface CapturedRoot {
  readonly envelope: EnvelopeReader;
  readonly root: number;
}

/** The first number of these nodes is the index of a template, which depends on the rest of the envelope. */
const TEMPLATE_KINDS: ReadonlySet<number> = new Set([NODE.function, NODE.class]);

/**
 * True only if the values are equal at every depth. Equal values may be reported as different, because the encoding of
 * an object depends on what else refers to it.
 */
export function areEqualCaptures(first: CapturedRoot, second: CapturedRoot): boolean {
  const left = first.envelope;
  const right = second.envelope;
  /** A Map's iteration also visits the entries that it adds. */
  const leftToRight = new Map<number, number>();
  const match = (a: unknown, b: unknown): boolean => {
    if (typeof a !== "object" || a === null || typeof b !== "object" || b === null) return Object.is(a, b);
    if (a instanceof NodeRef || b instanceof NodeRef) {
      if (!(a instanceof NodeRef && b instanceof NodeRef)) return false;
      if (!leftToRight.has(a.id)) leftToRight.set(a.id, b.id);
      return leftToRight.get(a.id) === b.id;
    }
    if (a instanceof Uint8Array && b instanceof Uint8Array) return Buffer.compare(a, b) === 0;
    const parts = Object.values(a);
    const others = Object.values(b);
    return parts.length === others.length && parts.every((part, index) => match(part, others[index]));
  };
  if (!match(left.roots[first.root], right.roots[second.root])) return false;
  for (const [a, b] of leftToRight) {
    if (!match(contentsOf(left, a), contentsOf(right, b))) return false;
  }
  return true;
}

function contentsOf(envelope: EnvelopeReader, id: number): Record<string, NodeValue> {
  const { refs: _, numbers, ...record } = envelope.record(id);
  const [template = 0, ...rest] = numbers;
  return { ...record, numbers: TEMPLATE_KINDS.has(record.kind) ? [envelope.templates[template], ...rest] : numbers };
}

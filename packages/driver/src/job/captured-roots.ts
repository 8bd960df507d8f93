/** The envelopes of one action, and where in them each function of its lineage is. */

import { hasSideEffects } from "@volley/engine/analysis/effects.js";
import type { Owner } from "@volley/engine/compiler/ir/pipeline.js";
import { bindingsOf } from "@volley/engine/compiler/operator-registry.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { BindingLocation } from "@volley/engine/plan/binding-scope.js";
import type { Closures, JobEnvelope } from "../shared/closures.js";

/** One captured value. */
export interface Root {
  readonly envelope: JobEnvelope;
  readonly index: number;
}

const NO_ENVELOPE: JobEnvelope = { id: 0, bytes: new Uint8Array(0), roots: [], classes: [], hasAccumulator: false };

export class CapturedRoots {
  readonly envelopeIds = new Set<number>();
  /** The envelopes that define the classes of rows. */
  readonly classEnvelopeIds: number[] = [];
  /** The program's own classes. One that could not be captured has no root. */
  readonly classToRoot = new Map<Function, Root | undefined>();
  readonly #closures: Closures;
  readonly #actionSite: CallSite;
  readonly #ownerToFirstRoot = new WeakMap<Owner, Root>();
  readonly #sourceClasses = new Set<ReadonlySet<Function>>();

  constructor(closures: Closures, actionSite: CallSite) {
    this.#closures = closures;
    this.#actionSite = actionSite;
  }

  has(owner: Owner): boolean {
    return this.#ownerToFirstRoot.has(owner);
  }

  /** Returns the binding with this index of a node or a sink. */
  of(owner: Owner, index: number): Root | undefined {
    const first = this.#ownerToFirstRoot.get(owner);
    return first && { envelope: first.envelope, index: first.index + index };
  }

  mayAddToAccumulator(owner: Owner): boolean {
    const first = this.#ownerToFirstRoot.get(owner);
    if (first?.envelope.hasAccumulator !== true) return false;
    return first.envelope.roots.slice(first.index, first.index + bindingsOf(owner).length).some(hasSideEffects);
  }

  /** Lets `owner` run with the bindings that begin at `first`. */
  alias(owner: Owner, first: Root): void {
    this.#ownerToFirstRoot.set(owner, first);
  }

  /** Notes the classes among the rows of a source. The set grows while a cursor is read, and each `add` looks at it again. */
  addSourceClasses(classes: ReadonlySet<Function>): void {
    this.#sourceClasses.add(classes);
  }

  /** Reads the variables of the owners and the classes that have not been captured yet, into one envelope. */
  add(owners: readonly Owner[], rowClasses: ReadonlySet<Function> = new Set()): void {
    const roots: unknown[] = [];
    const sites: CallSite[] = [];
    const starts: [Owner, number][] = [];
    for (const owner of owners) {
      if (this.has(owner)) continue;
      starts.push([owner, roots.length]);
      for (const value of bindingsOf(owner)) {
        roots.push(value);
        sites.push("inputs" in owner ? owner.site : this.#actionSite);
      }
    }
    const wanted = [rowClasses, ...this.#sourceClasses].flatMap((classes) => [...classes]);
    const classes = wanted.filter((type) => !this.classToRoot.has(type));
    const siteOf = (root: number) => sites[root] ?? this.#actionSite;
    const envelope = this.#envelopeWithClasses(roots, classes, siteOf);
    for (const [owner, index] of starts) this.#ownerToFirstRoot.set(owner, { envelope, index });
    if (envelope.classes.length > 0) this.classEnvelopeIds.push(envelope.id);
    for (const [at, type] of envelope.classes.entries()) {
      if (!this.classToRoot.has(type)) this.classToRoot.set(type, { envelope, index: envelope.roots.length + at });
    }
    for (const type of classes) {
      if (!this.classToRoot.has(type)) this.classToRoot.set(type, undefined);
    }
  }

  /** Captures plain data that was computed after the action was called, such as range bounds. */
  addLate(values: readonly unknown[]): readonly BindingLocation[] {
    const { id } = this.#envelope(values, () => this.#actionSite);
    return values.map((_, root) => [id, root] as const);
  }

  /** A class that can no longer be captured may have no instance among the rows, and so must not fail the action. */
  #envelopeWithClasses(roots: unknown[], classes: Function[], siteOf: (root: number) => CallSite): JobEnvelope {
    if (classes.length === 0) return roots.length === 0 ? NO_ENVELOPE : this.#envelope(roots, siteOf);
    try {
      return this.#envelope([...roots, classes], siteOf);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      const envelope = this.#envelopeWithClasses(roots, [], siteOf);
      this.#closures.warnOfEarlierClasses(error);
      return envelope;
    }
  }

  #envelope(roots: readonly unknown[], siteOf: (root: number) => CallSite): JobEnvelope {
    const envelope = this.#closures.addEnvelope(roots, siteOf);
    this.envelopeIds.add(envelope.id);
    return envelope;
  }
}

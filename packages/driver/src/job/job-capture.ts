/**
 * A snapshot of the values that a job's functions capture, taken when the action is called. As in Spark, later changes
 * have no effect. The whole job uses one envelope, so functions that share a variable also share it on the executors.
 */

import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { Sink } from "@volley/engine/compiler/operator.js";
import { bindingsOf } from "@volley/engine/compiler/operator-registry.js";
import type { CallSite } from "@volley/engine/lib/call-site.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { StageEnvironment } from "@volley/engine/runtime/task-spec.js";

type Owner = RddNode | Sink;

/** Serializes values into an envelope. `siteOf` returns the call site that each root value belongs to. */
export type CaptureValues = (
  roots: readonly unknown[],
  siteOf: (root: number) => CallSite,
) => { readonly id: number; readonly roots: readonly ValueInfo[] };

export class JobCapture {
  readonly #capture: CaptureValues;
  readonly #actionSite: CallSite;
  /** The envelope id and first root index of each owner's bindings. */
  readonly #locations = new WeakMap<Owner, readonly [number, number]>();
  readonly #rootInfos = new Map<number, readonly ValueInfo[]>();
  readonly envelopeIds = new Set<number>();
  readonly environment: StageEnvironment;

  /**
   * `parentsToCapture` returns the parents of a node that must also be captured. It returns none if the node's shuffle is already
   * written.
   */
  constructor(
    root: RddNode,
    sink: Sink,
    site: CallSite,
    parentsToCapture: (node: RddNode) => readonly RddNode[],
    capture: CaptureValues,
    currentEnvironment: () => StageEnvironment,
  ) {
    this.#capture = capture;
    this.#actionSite = site;
    this.#captureOwners([...parentsFirst([root], parentsToCapture), sink]);
    // After the capture, which finds the variables that the functions name.
    this.environment = currentEnvironment();
  }

  /**
   * Returns the [envelope, root] location of a binding. Bindings not captured with the job, such as those of a sampling
   * sink, are captured now.
   */
  locate(owner: Owner, index: number): readonly [number, number] {
    let bindingLocation = this.#locations.get(owner);
    if (bindingLocation === undefined) {
      this.#captureOwners([owner]);
      bindingLocation = this.#locations.get(owner) as readonly [number, number];
    }
    return [bindingLocation[0], bindingLocation[1] + index];
  }

  /** Describes a binding to the stage compiler, as it was when it was captured. */
  describe(owner: Owner, index: number): ValueInfo {
    const [envelopeId, root] = this.locate(owner, index);
    return this.#rootInfos.get(envelopeId)?.[root] as ValueInfo;
  }

  /** Captures plain data that was computed after the action was called. */
  captureLate(values: readonly unknown[]): readonly (readonly [number, number])[] {
    const id = this.#envelope(values, () => this.#actionSite);
    return values.map((_, root) => [id, root] as const);
  }

  #captureOwners(owners: readonly Owner[]): void {
    const roots: unknown[] = [];
    const sites: CallSite[] = [];
    const starts: [Owner, number][] = [];
    for (const owner of owners) {
      if (this.#locations.has(owner)) continue;
      starts.push([owner, roots.length]);
      const isNode = "inputs" in owner;
      for (const value of bindingsOf(owner)) {
        roots.push(value);
        sites.push(isNode ? owner.site : this.#actionSite);
      }
    }
    const id = roots.length === 0 ? 0 : this.#envelope(roots, (root) => sites[root]!);
    for (const [owner, start] of starts) this.#locations.set(owner, [id, start]);
  }

  #envelope(roots: readonly unknown[], siteOf: (root: number) => CallSite): number {
    const { id, roots: infos } = this.#capture(roots, siteOf);
    this.#rootInfos.set(id, infos);
    this.envelopeIds.add(id);
    return id;
  }
}

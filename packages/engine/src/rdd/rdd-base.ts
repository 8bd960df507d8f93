/** The base of all RDD method groups: the lineage node, the services, and helpers for creating derived RDDs. */

import type { CallSite } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import type { NodeFactory, RddNode } from "../lineage/node.js";
import type { RDD } from "./rdd.js";
import type { ContextOfRdds, RddServices } from "./rdd-context.js";

export abstract class RddBase {
  /** @internal The services of the context, through which the RDD does everything. */
  readonly services: RddServices;
  /** @internal The immutable lineage node of this RDD. */
  readonly node: RddNode;

  /** @internal RDDs are created by a context's source methods and by transformations. */
  constructor(services: RddServices, node: RddNode) {
    this.services = services;
    this.node = node;
  }

  /**
   * The VolleyContext that created this RDD and runs its actions.
   *
   * @example const weights = rdd.context.broadcast(new Map([["a", 2]]))
   * @see Spark's RDD.context
   */
  get context(): ContextOfRdds {
    return this.services.context;
  }
}

type RddConstructor = new (services: RddServices, node: RddNode) => unknown;

/**
 * Creates an RDD for a node derived from `from`'s node. The constructor is taken from `from`, so the method groups do
 * not have to import the RDD class, which would be a circular import.
 */
export function derive<U>(
  from: unknown,
  site: CallSite,
  make: (make: NodeFactory, parent: RddNode) => RddNode,
): RDD<U> {
  const { services, node } = from as RddBase;
  services.assertRunning();
  return new ((from as RddBase).constructor as RddConstructor)(
    services,
    make(services.lineage.nodeFactoryAt(site), node),
  ) as RDD<U>;
}

/** Casts `this` to RddBase in methods that declare it as a conditional type. */
export function baseOf(rdd: unknown): RddBase {
  return rdd as RddBase;
}

/**
 * Copies the methods of `groups` onto a class. Their types come from declaration merging with an interface of the same
 * name.
 */
export function mixIn(target: { readonly prototype: object }, groups: readonly { readonly prototype: object }[]): void {
  for (const group of groups) {
    const { constructor: _, ...members } = Object.getOwnPropertyDescriptors(group.prototype) as Record<
      string | symbol,
      PropertyDescriptor
    >;
    Object.defineProperties(target.prototype, members);
  }
}

/**
 * Copies data that a method receives, so that the caller may change it afterwards. A value that cannot be a row is returned
 * as it is: the action either captures it like a variable, or reports it.
 */
export function copyOfArgument<T>(services: Pick<RddServices, "cloneValue">, value: T): T {
  if (typeof value !== "object" || value === null) return value;
  try {
    return services.cloneValue(value);
  } catch (error) {
    if (VolleyError.is(error)) return value;
    throw error;
  }
}

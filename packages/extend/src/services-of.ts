import { showValue } from "@volley/engine/lib/text/show-value.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, copyOfArgument } from "@volley/engine/rdd/rdd-base.js";
import type { ContextOfRdds, RddServices } from "@volley/engine/rdd/rdd-context.js";

/** Returns the services behind a VolleyContext, which its published type does not show. */
export function servicesOf(context: ContextOfRdds, method: string): RddServices {
  const services: RddServices | undefined = Object(context).services;
  if (services?.context !== context || services === undefined)
    throwInvalid(`${method} takes a VolleyContext, not ${showValue(context)}`);
  return services;
}

/** Returns the last node of the lineage of an RDD. */
export function nodeOf(rdd: RDD<unknown>): RddNode {
  return baseOf(rdd).node;
}

/** Copies a value as `parallelize` copies a row. One that cannot be a row is returned as it is. */
export function copyOfValue<T>(context: ContextOfRdds, value: T): T {
  return copyOfArgument(servicesOf(context, "copyOfValue"), value);
}

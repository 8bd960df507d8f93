import type { OptimizationName } from "@volley/engine/lib/optimizations.js";
import type { ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import { servicesOf } from "./services-of.js";

/** Whether the context's option `optimize` leaves an optimization switched on. */
export function isOptimized(context: ContextOfRdds, name: OptimizationName): boolean {
  return servicesOf(context, "isOptimized").optimizations.has(name);
}

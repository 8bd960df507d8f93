import { CallSite, optionsToCallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf } from "@volley/engine/rdd/rdd-base.js";

/**
 * Collects an RDD that is a step of a library's own work. Logs and the web UI name the job after the RDD, as in
 * `readDeltaLog at main.js:3`, and not after an action that the user never called.
 *
 * @example await collectStep(createSource(context, files, inspect, { name: "inspectFiles" }), signal)
 */
export function collectStep<T>(rdd: RDD<T>, signal: AbortSignal | undefined): Promise<T[]> {
  const options = { signal };
  optionsToCallSite.set(options, new CallSite(baseOf(rdd).node.site.operator));
  return rdd.collect(options);
}

import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { hasRddMethod, isRdd, requireRdd } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import type { ActionOptions } from "@volley/engine/rdd/rdd-context.js";

/** An RDD, or an object that can be converted to one, such as a DataFrame. */
export type RddLike<T> = RDD<T> | { rdd(options: ActionOptions): RDD<T> | PromiseLike<RDD<T>> };

/**
 * Calls `use` with the RDD of an argument. If the argument is an RDD, `use` is called before this function returns, so
 * that an action reads its captured variables at the time of the user's call.
 *
 * @param method the function that the user called
 * @throws INVALID_ARGUMENT if the argument is not an RDD and has no method `rdd` that returns one
 * @example const size = (rows: RddLike<unknown>) => withRdd(rows, "size", {}, (rdd) => rdd.count())
 */
export async function withRdd<T, R>(
  input: RddLike<T>,
  method: string,
  options: ActionOptions | undefined,
  use: (rdd: RDD<T>) => R | PromiseLike<R>,
): Promise<R> {
  if (isRdd(input) || !hasRddMethod(input)) {
    requireRdd(input, method);
    return use(input as RDD<T>);
  }
  const site = new CallSite(method);
  const signal = options?.signal;
  const rdd = await (input as Exclude<RddLike<T>, RDD<T>>).rdd(signal === undefined ? {} : { signal });
  requireRdd(rdd, method);
  return site.attribute(() => use(rdd));
}

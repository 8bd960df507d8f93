import { RDD } from "volley";
import { type RddLike, withRdd } from "volley/extend";
import { showValue } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";

/** Returns the RDD of what a user's function has returned for a batch, which may be a DataFrame. */
export async function returnedRdd<T>(result: RddLike<T>, functionName: string): Promise<RDD<T>> {
  if (result instanceof RDD || typeof Object(result).rdd === "function")
    return withRdd(result, functionName, undefined, (rdd) => rdd);
  throw invalidArgument(`${functionName} must return an RDD or a DataFrame, not ${showValue(result)}`);
}

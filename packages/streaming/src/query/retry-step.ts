import { setTimeout } from "node:timers/promises";
import { type RetryOptions, VolleyError } from "volley";
import { isConditionError, parseRetryOptions, withRetries } from "volley/internal";

/** Another attempt cannot fix these, and after some of them the query must not write again. */
const FINAL_CODES = /^(CHECKPOINT_|OUTPUT_EXISTS$|CONTEXT_STOPPED$|INVALID_ARGUMENT$)/;

interface RetriedWork {
  readonly retry: RetryOptions | undefined;
  readonly signal: AbortSignal;
  /** Called for each failure that is retried. */
  readonly onRetry: (error: unknown) => void;
}

/** Applies the option `retry` of `writeStream` to one step of a batch: polling, computing or writing. */
export function retryStep<T>({ retry, signal, onRetry }: RetriedWork, attempt: () => Promise<T>): Promise<T> {
  if (retry === undefined) return attempt();
  const policy = parseRetryOptions(retry, "writeStream");
  const when = async (error: unknown) => {
    if (signal.aborted || isConditionError(error)) return false;
    if (VolleyError.is(error) && FINAL_CODES.test(error.code)) return false;
    if (policy.when !== undefined && !(await policy.when(thrownBy(error)))) return false;
    onRetry(error);
    return true;
  };
  return withRetries(
    attempt,
    { ...policy, when },
    {
      sleep: (ms) => setTimeout(ms, undefined, { signal }),
      random: Math.random,
      retryAfterMs: (error) => Object(thrownBy(error)).retryAfterMs,
    },
  );
}

/** As in `mapAsync`, `when` gets what the user's function threw. */
function thrownBy(error: unknown): unknown {
  return VolleyError.is(error, "USER_FUNCTION_FAILED") ? (error.cause ?? error) : error;
}

import { isOwnFile, isPackageFile, locationOfFrame } from "@volley/engine/lib/call-sites/call-site.js";
import { type UserPlace, VolleyError } from "@volley/engine/lib/errors.js";
import { describeThrown } from "@volley/engine/lineage/describe-thrown.js";
import { TaskContext } from "@volley/engine/runtime/task/task-context.js";

/**
 * Converts a value that a user's function threw to USER_FUNCTION_FAILED, with that value as `cause` and the user's
 * line. A VolleyError is returned unchanged. Tasks do this conversion by themselves, so a task needs this function only
 * to put the name that the user knows in the message.
 *
 * @param operator the name of the method or option that received the function, such as "sendMsg"
 * @example try { await sink(rdd, batchId); } catch (error) { throw userFunctionError("foreachBatch", error); }
 */
export function userFunctionError(operator: string, thrown: unknown): VolleyError {
  if (VolleyError.is(thrown)) return thrown;
  // For a task, the driver finds the line, because it has the source maps.
  const place = TaskContext.get() === undefined ? firstUserFrame(thrown) : undefined;
  const at = place === undefined ? "" : `\n  at ${place.file}:${place.line}:${place.column}`;
  return new VolleyError(
    "USER_FUNCTION_FAILED",
    `the function given to ${operator} threw ${describeThrown(thrown)}${at}`,
    {
      cause: thrown,
      details: { operator, place },
    },
  );
}

function firstUserFrame(thrown: unknown): UserPlace | undefined {
  const lines = thrown instanceof Error ? String(thrown.stack).split("\n") : [];
  return lines
    .filter((line) => /^\s+at /.test(line))
    .map(locationOfFrame)
    .find(
      (place) =>
        place !== undefined && !place.file.startsWith("node:") && !isPackageFile(place.file) && !isOwnFile(place.file),
    );
}

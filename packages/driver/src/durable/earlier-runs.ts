/** Explains why `durable` does not use the rows that earlier runs have stored under its path. */

import type { DurableStore } from "@volley/storage/commit/durable-directory.js";
import type { DurableCode } from "./durable-code.js";
import { changedCodeIndex, changedInput, type DurablePlan, parsePlan } from "./durable-plan.js";

/** A path that is used every night has many directories, and a plan may list many files. */
const PLANS_MAX = 32;

/**
 * Returns the first difference from the most similar run that has stored rows, and what to do about it. `names` are the
 * other directories of the store, the most similar first.
 */
export async function explainRecomputation(
  store: DurableStore,
  names: readonly string[],
  current: DurablePlan,
  code: DurableCode,
): Promise<string | undefined> {
  const plans: DurablePlan[] = [];
  for (const name of names.slice(0, PLANS_MAX)) {
    const { plan, partitions, completed } = await store.directory(name).read();
    const parsed = plan === undefined ? undefined : parsePlan(plan);
    if (parsed !== undefined && (partitions.size > 0 || completed !== undefined)) plans.push(parsed);
  }
  plans.sort((a, b) => b.createdAt - a.createdAt);
  const earlier = plans.find((plan) => changedInput(plan, current) === undefined) ?? plans[0];
  if (earlier === undefined)
    return (await store.hasFirstFormat())
      ? "an earlier version of Volley stored them in a format that cannot be compared. They stay where they are"
      : undefined;
  const input = changedInput(earlier, current);
  const revision = JSON.stringify(earlier.revision);
  if (earlier.revision === current.revision)
    return `${input ?? "the input is split into other partitions"}. The earlier rows, of the revision ${revision}, stay where they are`;
  const difference = changedCode(earlier, current, code);
  if (input !== undefined)
    return `${difference}, and ${input}. The earlier rows, of the revision ${revision}, stay where they are`;
  return `${difference}. If the earlier rows are still right, pass { revision: ${revision} } to use them`;
}

function changedCode(earlier: DurablePlan, current: DurablePlan, code: DurableCode): string {
  const part = code.parts[changedCodeIndex(earlier, current)];
  const hasOwnRevision = !current.revision.startsWith(code.hash);
  if (hasOwnRevision) return `the revision is now ${JSON.stringify(current.revision)}`;
  if (code.hasQuery && earlier.queryFormat !== current.queryFormat)
    return "another version of Volley stored them, whose record of the query cannot be compared";
  if (part !== undefined) return `${part.name} has changed`;
  return code.incomparable === undefined ? "the code has changed" : `Volley cannot compare ${code.incomparable}`;
}

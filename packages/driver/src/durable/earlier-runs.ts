/** Explains why `durable` does not use the rows that earlier runs have stored under its path. */

import type { RddNode } from "@volley/engine/lineage/node.js";
import type { DurableStore } from "@volley/storage/commit/durable-directory.js";
import type { DurableCode } from "./durable-code.js";
import { changedCodeIndex, changedInput, type DurablePlan, parsePlan } from "./durable-plan.js";

/** A path that is used every night has many directories, and a plan may list many files. */
const PLANS_MAX = 32;

/**
 * Returns the first difference from the most similar run that has stored rows, and what to do about it. `names` are the
 * other directories of the store, the most similar first. If files have changed, `why` or `obstacle` says why no rows are kept.
 */
export async function explainRecomputation(
  store: DurableStore,
  names: readonly string[],
  current: DurablePlan,
  code: DurableCode,
  { why, obstacle }: { readonly why: string | undefined; readonly obstacle: RddNode | undefined },
): Promise<string | undefined> {
  const plans: DurablePlan[] = [];
  for (const name of names.slice(0, PLANS_MAX)) {
    const directory = store.directory(name);
    // A lifecycle rule removes the plan of a directory before its rows.
    const plan = parsePlan((await directory.readPlan()) ?? "");
    if (plan === undefined) continue;
    const { partitions, completed } = await directory.read();
    if (partitions.size > 0 || completed !== undefined) plans.push(plan);
  }
  plans.sort((a, b) => b.createdAt - a.createdAt);
  const earlier = plans.find((plan) => changedInput(plan, current) === undefined) ?? plans[0];
  if (earlier === undefined)
    return (await store.hasFirstFormat())
      ? "an earlier version of Volley stored them in a format that cannot be compared. They stay where they are"
      : undefined;
  const input = changedInput(earlier, current);
  const revision = JSON.stringify(earlier.revision);
  const ofAll = input && obstacle && `${input}, and the rows of ${obstacle.site} serve only identical inputs`;
  if (earlier.revision === current.revision)
    return `${why ?? ofAll ?? input ?? "the input is split into other partitions"}. The earlier rows, of the revision ${revision}, stay where they are`;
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

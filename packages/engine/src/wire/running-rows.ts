import type { ThreadStack } from "./messages.js";

const TEXT_LENGTH_MAX = 1_000;

/** Names the rows at which the threads of tasks are, for `ErrorDetails.cutOffRows`. */
export function describeRunningRows(stacks: readonly Pick<ThreadStack, "record">[]): string {
  const rows = stacks.flatMap(({ record }) => record ?? []);
  const hasOthers = rows.length === 0 || rows.length < stacks.length;
  return [...rows, ...(hasOthers ? ["rows that could not be identified"] : [])].join(", ").slice(0, TEXT_LENGTH_MAX);
}

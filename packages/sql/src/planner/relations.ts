/** Adds operators to relations, without an exchange. */

import { selectList } from "../base/sql-text.js";
import type { LogicalPlan, NamedExpression, SortKey } from "../logical/nodes.js";
import type { PlanContext } from "./context.js";
import { type Fragment, type Relation, taskCount } from "./physical.js";

export function isSingle(relation: Relation): boolean {
  return taskCount(relation) === 1;
}

/** Whether rows with equal `keys` are known to be in the same partition. */
export function isGroupedBy(relation: Relation, keys: readonly string[]): boolean {
  return (
    isSingle(relation) || (relation.hashedBy?.every((equal) => equal.some((name) => keys.includes(name))) ?? false)
  );
}

/** Whether the rows are hash partitioned by exactly these columns, in this order. */
export function isHashedBy({ hashedBy }: Relation, columns: readonly string[]): boolean {
  return hashedBy?.length === columns.length && columns.every((column, index) => hashedBy[index]?.includes(column));
}

/** Wraps each fragment in another query. `step` names the operator for `explain()`, unless it is not worth a line. */
export function wrap(
  relation: Relation,
  step: string | undefined,
  query: (from: string) => string,
  changes: Partial<Relation> = {},
): Relation {
  const fragments = relation.fragments.map((fragment) => ({
    ...fragment,
    sql: query(`(${fragment.sql})`),
    steps: step === undefined ? fragment.steps : [...fragment.steps, step],
  }));
  return { ...relation, repeatable: false, ...changes, fragments };
}

/** Returns the estimates for a relation of which only a share of the rows is left. */
export function reducedSize(
  { estimatedBytes, table }: Relation,
  share: number,
): Pick<Relation, "estimatedBytes" | "table"> {
  return { estimatedBytes: estimatedBytes * share, table: table && { rows: table.rows, share: table.share * share } };
}

/** Combines fragments whose tasks correspond. A fragment that only reads whole inputs fits any number of tasks. */
export function combine(fragments: readonly Fragment[], step: string | undefined, sql: string): Fragment {
  const inputs = new Map(fragments.flatMap((fragment) => fragment.inputs).map((input) => [input.name, input]));
  return {
    sql,
    inputs: [...inputs.values()],
    tasks: Math.max(1, ...fragments.map(({ tasks }) => tasks)),
    steps: [...fragments.flatMap(({ steps }) => steps), ...(step === undefined ? [] : [step])],
  };
}

/** Returns the fragment of a relation that is known to have one, such as a single or a hash partitioned relation. */
export function onlyFragment(relation: Relation): Fragment {
  return relation.fragments[0]!;
}

/** Returns a `repeatable` relation as one task, which reads all partitions of its inputs. */
export function inOneTask(relation: Relation): Relation {
  const fragment = onlyFragment(relation);
  const inputs = fragment.inputs.map((input) => ({ ...input, all: true }));
  return { ...relation, fragments: [{ ...fragment, inputs, tasks: 1 }], hashedBy: undefined };
}

/** Plans a subplan and renames its outputs, by position, to `names`. */
export function planAs({ node, outputs }: LogicalPlan, names: readonly string[], context: PlanContext): Relation {
  const input = context.plan(node);
  const items = selectList(outputs.map((output, index) => `${output} AS ${names[index]}`));
  const hashedBy = input.hashedBy?.map((equal) => names.filter((_, index) => equal.includes(outputs[index]!)));
  return wrap(input, undefined, (from) => `SELECT ${items} FROM ${from}`, {
    columns: names,
    hashedBy,
    repeatable: input.repeatable,
  });
}

/** Returns `c0`, `c1` and so on: names for the outputs of a subplan that is read by position. */
export function positionalNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `c${index}`);
}

export function aliased(items: readonly NamedExpression[]): string[] {
  return items.map(({ name, expression }) => `${expression.sql} AS ${name}`);
}

/** Returns an ORDER BY clause with a leading space, or nothing without keys. */
export function orderByClause(order: readonly SortKey[]): string {
  return order.length === 0 ? "" : ` ORDER BY ${order.map((key) => `${key.column} ${key.direction}`).join(", ")}`;
}

/** Aggregates in place if the groups are not spread over tasks, else in two phases if possible, else after a shuffle. */

import { selectList } from "../../base/sql-text.js";
import { aggregateNamed } from "../../logical/aggregates.js";
import { type AggregateCall, type AggregateNode, columnsOf, namesOf } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { gatherForFallback, gatherStage, groupBy, readStage, shuffleToFit } from "../exchanges.js";
import type { AggregateStates, Relation } from "../physical.js";
import { aliased, isGroupedBy, isSingle, onlyFragment, wrap } from "../relations.js";

/** The assumed ratio of groups to rows. */
const REDUCTION = 0.25;

export function planAggregate(node: AggregateNode, context: PlanContext): Relation {
  const input = context.plan(node.input);
  // Rows of different partitions can only be in the same group if they agree in the keys that every set has.
  const sharedKeys = node.keys.filter((key) => node.sets?.every((set) => set.includes(key)) ?? true);
  if (isSingle(input) || (sharedKeys.length > 0 && isGroupedBy(input, sharedKeys))) return aggregate(node, input);
  const blocking = node.calls.find((call) => !isCombinable(call) || context.withoutState?.has(call.name));
  if (blocking === undefined) return aggregateInTwoPhases(node, input, sharedKeys, context);
  if (sharedKeys.length > 0) return aggregate(node, groupBy(input, sharedKeys, context));
  return aggregate(node, gatherForFallback(input, `${blocking.function}() over all rows`, context));
}

function isCombinable(call: AggregateCall): boolean {
  // DuckDB also exports the state of a call such as `count(DISTINCT x)`, but those states combine to a wrong result.
  if (call.modified) return false;
  const { tasks } = aggregateNamed(call.function);
  // `min(x, n)` and `max(x, n)` return lists.
  return tasks === "itself" ? call.arguments.length === 1 : tasks !== undefined;
}

/** Returns the expression that combines the partial results of a call. */
function combined({ function: name, name: column }: AggregateCall, hasState: boolean): string {
  const partials = `states.${column}`;
  if (hasState) return `finalize(combine_aggr(${partials}))`;
  if (name === "sum" || aggregateNamed(name).tasks === "itself") return `${name}(${partials})`;
  // A grouping set without keys has a row even if there are no partial counts.
  return `CAST(coalesce(sum(${partials}), 0) AS BIGINT)`;
}

function aggregateInTwoPhases(
  node: AggregateNode,
  input: Relation,
  sharedKeys: readonly string[],
  context: PlanContext,
): Relation {
  const { keys, calls } = node;
  const hasState = (call: AggregateCall) =>
    aggregateNamed(call.function).tasks === "state" || context.wideSums?.has(call.name) === true;
  const exported = calls.map(
    (call) => `${call.expression.sql}${hasState(call) ? " EXPORT_STATE" : ""} AS ${call.name}`,
  );
  const partial = wrap(
    input,
    `PartialAggregate ${describe(node)}`,
    (from) => `SELECT ${selectList([...keys, ...exported])} FROM ${from} GROUP BY ${keys.join(", ") || "()"}`,
    { columns: [...keys, ...namesOf(calls)], estimatedBytes: estimate(node, input), table: undefined },
  );
  const sums = calls.filter((call) => call.function === "sum" && !hasState(call));
  const states = statesOf(calls.filter(hasState), sums, input);
  const exchanged =
    sharedKeys.length === 0
      ? readStage(gatherStage(partial, states), context, { all: true })
      : shuffleToFit([{ relation: partial, keys: sharedKeys }], context, { states })[0]!;
  const finalized = calls.map((call) => `${combined(call, hasState(call))} AS ${call.name}`);
  const items = selectList([...keys, ...finalized, ...aliased(node.groupings)]);
  const query = (from: string) => `SELECT ${items} FROM ${from} AS states GROUP BY ${groupByClause(node)}`;
  return wrap(exchanged, "FinalAggregate", query, { columns: columnsOf(node), repeatable: exchanged.repeatable });
}

function statesOf(calls: readonly AggregateCall[], sums: readonly AggregateCall[], input: Relation): AggregateStates {
  const argumentsOf = (some: readonly AggregateCall[]) => {
    const items = selectList(some.flatMap((call) => call.arguments.map(({ sql }) => sql)));
    return onlyFragment(wrap(input, undefined, (from) => `SELECT ${items} FROM ${from}`));
  };
  return {
    calls: calls.map((call) => ({
      column: call.name,
      function: call.function,
      constants: call.arguments.map(({ sql, columns, volatile }) =>
        columns.length === 0 && !volatile ? sql : undefined,
      ),
    })),
    arguments: argumentsOf(calls),
    sums: { columns: namesOf(sums), arguments: argumentsOf(sums) },
  };
}

function aggregate(node: AggregateNode, input: Relation): Relation {
  const items = selectList([...node.keys, ...aliased(node.calls), ...aliased(node.groupings)]);
  const query = (from: string) => `SELECT ${items} FROM ${from} GROUP BY ${groupByClause(node)}`;
  return wrap(input, `Aggregate ${describe(node)}`, query, {
    columns: columnsOf(node),
    hashedBy: input.hashedBy?.map((equal) =>
      equal.filter((name) => node.sets?.every((set) => set.includes(name)) ?? true),
    ),
    estimatedBytes: estimate(node, input),
    table: undefined,
  });
}

function groupByClause({ keys, sets }: AggregateNode): string {
  if (sets === undefined) return keys.join(", ") || "()";
  return `GROUPING SETS (${sets.map((set) => `(${set.join(", ")})`).join(", ")})`;
}

function estimate({ keys }: AggregateNode, input: Relation): number {
  return keys.length === 0 ? 0 : input.estimatedBytes * REDUCTION;
}

function describe(node: AggregateNode): string {
  return `${aliased(node.calls).join(", ")} by ${groupByClause(node)}`.trim();
}

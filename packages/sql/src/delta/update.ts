/** Updates the rows of a Delta table. It is a merge without a source, whose condition can skip files. */

import type { DeltaCommit } from "volley";
import { quoteName } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryNode } from "../execution/query-builder.js";
import { type Change, FILE, filesNode, findFiles, numberedFiles, queryNode, ROWS, rewrite } from "./changes.js";
import { applyClauses, changeFeedOf, MATCHED, type MergeClause } from "./merge-clauses.js";
import {
  type ChangeContext,
  conditionSql,
  type Qualifiers,
  sideColumn,
  sideItems,
  targetSide,
} from "./row-expressions.js";

const APPLIES = "_volley_applies";

/** It calls `onFunctions` if a value calls a function of the user, which another attempt would call again. */
export async function updateRows(
  change: Change,
  qualifiers: Qualifiers,
  clause: MergeClause,
  onFunctions: () => void,
): Promise<DeltaCommit> {
  const { action, snapshot } = change;
  const { condition } = clause;
  const target = targetSide(snapshot.columns, qualifiers);
  const scope = { sides: [target], nowMs: Date.now() };
  const numbered = numberedFiles(change);
  const search = queryNode(action, { existing: numbered.node }, async (builder) => {
    const filter = condition === undefined ? "TRUE" : await conditionSql(condition, { ...scope, builder });
    const matching = `SELECT ${FILE} FROM (SELECT ${sideItems(target)}, ${FILE} FROM existing) WHERE ${filter}`;
    return `SELECT ${FILE}, count(*) FROM (${matching}) GROUP BY 1`;
  });
  const { matches, listings } = await findFiles(action, numbered, search);
  const files = [...matches.keys()];
  const { rows, effect } = withSubqueries(change, filesNode(change, files), clause, scope, qualifiers[0]?.at(-1));
  const updated = queryNode(action, { rows }, async (builder) => {
    const side = { ...target, columns: await builder.describe(await builder.resolve(rows)) };
    const named = `SELECT ${sideItems(side)}, FALSE AS ${MATCHED} FROM rows`;
    return applyClauses(
      [{ ...clause, effect }],
      named,
      target,
      { ...scope, sides: [side], builder },
      changeFeedOf(change.plan),
    );
  });
  const query = await BoundQuery.of(updated, action);
  if (query.callsFunctions) onFunctions();
  return rewrite(change, { files, listings }, query);
}

/** Computes each value that has a subquery as a further column of the rows, and assigns that column instead. */
function withSubqueries(
  { action, snapshot }: Change,
  stored: QueryNode,
  { condition, effect }: MergeClause,
  scope: Omit<ChangeContext, "builder">,
  alias = ROWS,
): { rows: QueryNode; effect: MergeClause["effect"] } {
  if (typeof effect === "string" || effect.every(([, { query }]) => query === undefined))
    return { rows: stored, effect };
  let rows = queryNode(action, { stored }, async (builder) => {
    const applies = condition === undefined ? "TRUE" : await conditionSql(condition, { ...scope, builder });
    const columns = snapshot.columns.map(({ name }) => `${sideColumn("target", name)} AS ${quoteName(name)}`);
    const named = `SELECT ${scope.sides.map(sideItems).join(", ")} FROM stored`;
    return `SELECT ${columns.join(", ")}, ${applies} AS ${APPLIES} FROM (${named})`;
  });
  const assignments = effect.map(([column, value], index) => {
    if (value.query === undefined) return [column, value] as const;
    const name = `_volley_value${index}`;
    const item = `CASE WHEN ${APPLIES} THEN (${value.query.sql}) END AS ${name}`;
    rows = value.query.queryOf(`SELECT *, ${item} FROM ${ROWS} AS ${quoteName(alias)}`, ROWS, rows);
    return [column, { expression: { kind: "name", name } }] as const;
  });
  return { rows, effect: assignments };
}

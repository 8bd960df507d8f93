/** Updates the rows of a Delta table. It is a merge without a source, whose condition can skip files. */

import type { DeltaCommit } from "volley";
import { BoundQuery } from "../bound-query.js";
import { type Change, FILE, filesNode, findFiles, numberedFiles, queryNode, rewrite } from "./changes.js";
import { applyClauses, MATCHED, type MergeClause } from "./merge-clauses.js";
import { conditionSql, type Qualifiers, sideItems, targetSide } from "./row-expressions.js";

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
  const updated = queryNode(action, { changed: filesNode(change, files) }, (builder) =>
    applyClauses([clause], `SELECT ${sideItems(target)}, FALSE AS ${MATCHED} FROM changed`, target, {
      ...scope,
      builder,
    }),
  );
  const query = await BoundQuery.of(updated, action);
  if (query.callsFunctions) onFunctions();
  return rewrite(change, { files, listings }, query);
}

/** Writes the join of two relations whose matching rows are in the same task. */

import { selectList } from "../../base/sql-text.js";
import { MARKER } from "../../logical/builder.js";
import type { JoinNode, JoinType } from "../../logical/nodes.js";
import type { Fragment, Relation } from "../physical.js";
import { combine, reducedSize } from "../relations.js";

export type Side = "left" | "right";

export interface Sides {
  readonly left: Relation;
  readonly right: Relation;
}

const KEYWORDS: Readonly<Record<JoinType, string>> = {
  inner: "INNER JOIN",
  left: "LEFT JOIN",
  right: "RIGHT JOIN",
  full: "FULL JOIN",
  semi: "SEMI JOIN",
  anti: "ANTI JOIN",
  single: "JOIN BY (TYPE SINGLE)",
  mark: "JOIN BY (TYPE MARK)",
};

export function opposite(side: Side): Side {
  return side === "left" ? "right" : "left";
}

export function keyEqualities(node: JoinNode): string[] {
  return node.keys.map(({ left, right, nullSafe }) => `${left} ${nullSafe ? "IS NOT DISTINCT FROM" : "="} ${right}`);
}

/**
 * Estimates what is left of `large` without the rows that have no match in `small`. For a foreign key, that is the share
 * of its table that `small` has kept. The root allows for keys that are used unevenly, such as the days of a calendar.
 */
export function keptByMatching(large: Relation, small: Relation): Relation {
  return { ...large, ...reducedSize(large, Math.sqrt(small.table?.share ?? 1)) };
}

export interface JoinStrategy {
  readonly name: "Join" | "BroadcastJoin" | "ShuffleJoin";
  /** The side of which each task has all rows. */
  readonly broadcast?: Side;
  /** Says in `explain()` why the strategy was chosen. */
  readonly reason?: string | undefined;
}

/** Joins corresponding partitions, or each partition with the whole of the side that is broadcast. */
export function joinRelations(node: JoinNode, inputs: Sides, { name, broadcast, reason }: JoinStrategy): Relation {
  const sides = { left: withValidHash(node, inputs.left), right: withValidHash(node, inputs.right) };
  const { left, right } = sides;
  const conditions = [...keyEqualities(node), ...node.conditions.map(({ sql }) => sql)];
  const condition = conditions.map((sql) => `(${sql})`).join(" AND ") || "TRUE";
  const items = selectList(node.columns.map((column) => (column === node.marker ? `${MARKER} AS ${column}` : column)));
  const keyword = `${node.asOf ? "ASOF " : ""}${KEYWORDS[node.type]}`;
  const join = (first: Fragment, second: Fragment) => {
    const fragment = combine(
      [first, second],
      `${name} ${node.type} on ${condition}`,
      `SELECT ${items} FROM (${first.sql}) AS l ${keyword} (${second.sql}) AS r ON ${condition}`,
    );
    return reason === undefined ? fragment : { ...fragment, steps: [...fragment.steps, reason] };
  };
  const streamed = broadcast === undefined ? undefined : sides[opposite(broadcast)];
  const inputColumns = Math.max(1, streamed?.columns.length ?? left.columns.length + right.columns.length);
  const inputBytes = streamed?.estimatedBytes ?? left.estimatedBytes + right.estimatedBytes;
  return {
    // At most one side has several fragments.
    fragments: left.fragments.flatMap((first) => right.fragments.map((second) => join(first, second))),
    columns: node.columns,
    hashedBy: streamed === undefined ? hashedAfterJoin(node, sides) : streamed.hashedBy,
    estimatedBytes: (inputBytes * Math.max(1, node.columns.length)) / inputColumns,
    table: (streamed ?? sides[opposite(node.buildSide)]).table,
    repeatable: false,
    measuredStages: [...new Set([...left.measuredStages, ...right.measuredStages])],
  };
}

/** Rows with a null key that were spread are not where their hash says. Only inner and semi joins drop them all. */
function withValidHash({ type }: JoinNode, side: Relation): Relation {
  return side.hasSpreadRows === true && type !== "inner" && type !== "semi" ? { ...side, hashedBy: undefined } : side;
}

/** The keys of a side that an outer join fills with NULL no longer say in which partition a row is. */
function hashedAfterJoin({ type }: JoinNode, { left, right }: Sides): Relation["hashedBy"] {
  if (type === "full") return undefined;
  if (type === "right") return right.hashedBy;
  if (type !== "inner") return left.hashedBy;
  return left.hashedBy?.map((equal, index) => [...equal, ...(right.hashedBy?.[index] ?? [])]);
}

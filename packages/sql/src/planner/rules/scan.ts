/** A scan has one task per split. The scan of a repartitioned DataFrame reads a shuffle of its query. */

import { TASK_INDEX } from "../../base/sql-text.js";
import { namesOf, type ScanNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { createStage, hashStage, readStage } from "../exchanges.js";
import { type Relation, type ScanSource, taskCount } from "../physical.js";
import { planAs, positionalNames, wrap } from "../relations.js";

export function planScan(node: ScanNode, context: PlanContext): Relation {
  const source = context.sources.get(node.id) as ScanSource;
  // The user has asked for the tasks of a repartition, so they are never merged.
  const relation =
    source.kind === "repartition"
      ? { ...planRepartition(node, source, context), repeatable: false }
      : planSplits(node, source);
  const { replaced = [] } = source;
  if (replaced.length === 0) return relation;
  return wrap(relation, undefined, (from) => `SELECT * REPLACE (${replaced.join(", ")}) FROM ${from}`, {
    hashedBy: undefined,
  });
}

function planSplits(node: ScanNode, source: ScanSource & { kind: "partitions" }): Relation {
  const { id, bindings } = node;
  const inputs = [{ kind: "scan", name: id, scan: id, bindings, all: false } as const];
  return {
    fragments: [{ sql: `SELECT * FROM ${id}`, inputs, tasks: source.count, steps: [`Scan ${source.label}`] }],
    columns: namesOf(bindings),
    hashedBy: undefined,
    estimatedBytes: source.bytes,
    table: source.rows === undefined ? undefined : { rows: source.rows, share: 1 },
    repeatable: source.cheap && source.count === 1,
    measuredStages: [],
  };
}

function planRepartition(node: ScanNode, source: ScanSource & { kind: "repartition" }, context: PlanContext): Relation {
  const { plan, count, keys } = source;
  const names = positionalNames(plan.outputs.length);
  const input = planAs(plan, names, context);
  const renamed = { name: node.id, bindings: node.bindings };
  if (keys.length > 0) {
    const stage = hashStage(
      input,
      keys.map((index) => names[index]!),
      count,
    );
    const hashedBy = keys.map((key) => namesOf(node.bindings.filter(({ index }) => index === key)));
    return readStage(stage, context, { renamed, hashedBy });
  }
  if (source.coalesces) {
    const tasks = Math.max(1, taskCount(input));
    const fewer = Math.min(count, tasks);
    const partition = `getvariable('${TASK_INDEX}') * ${fewer} // ${tasks}`;
    return readStage(createStage(input, { kind: "shuffle", partition, count: fewer, label: "coalesce" }), context, {
      renamed,
    });
  }
  // Each task starts at its own partition, so that many small tasks do not all fill the first one. A random start would
  // give `rand(seed)` other rows in each action.
  const position = `row_number() OVER () + getvariable('${TASK_INDEX}')`;
  const numbered = wrap(input, undefined, (from) => `SELECT *, ${position} AS position FROM ${from}`);
  const output = { kind: "shuffle", partition: `position % ${count}`, count, label: "round robin" } as const;
  return readStage(createStage(numbered, output), context, { renamed });
}

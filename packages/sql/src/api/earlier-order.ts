/**
 * `dropDuplicates` keeps the first row in the order of an earlier sort. A grouping, a `repartition` and another
 * `dropDuplicates` lose that order, so the sort's key is carried through them as a column, and the rows are sorted again.
 */

import { GENERATED_PREFIX, quoteString } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { footprintOf, hasTrait } from "../expression/footprint.js";
import { type Bound, type TemplateNode, template } from "../expression/node.js";
import { columnNode } from "../frame/columns.js";
import type { Frame, FrameColumn } from "../frame/node.js";
import { partitioned, shuffleOf } from "./partitioning.js";

const ORDER: FrameColumn = { name: `${GENERATED_PREFIX}order`, id: `${GENERATED_PREFIX}order`, isHidden: true };

/** Returns the same rows. If a step has lost the order of a sort, they have it again. A group is where its first row was. */
export async function inEarlierOrder(rows: Frame, builder: QueryBuilder): Promise<Frame> {
  const steps = stepsFromSort(rows, builder);
  if (steps === undefined || steps.every(({ kind }) => ["sort", "select", "limit"].includes(kind))) return rows;
  let input = steps[0] as Frame;
  for (const step of steps) input = await withOrder(step, input, builder);
  const keys = [template([columnNode(ORDER)], (sql) => `${sql} ASC NULLS FIRST`)];
  const values = rows.columns.map((column) => columnNode(column));
  const sorted = { kind: "sort", input, keys, columns: input.columns } as const;
  return { kind: "select", input: sorted, columns: rows.columns, values, conditions: [] };
}

/** Returns the nearest sort and the steps after it, if a column can pass through all of them. */
function stepsFromSort(last: Frame, builder: QueryBuilder): Frame[] | undefined {
  const steps: Frame[] = [];
  for (let frame: Frame | undefined = last; frame !== undefined; frame = inputOf(frame, builder)) {
    steps.push(frame);
    if (frame.kind === "sort") return steps.reverse();
  }
  return undefined;
}

function inputOf(frame: Frame, builder: QueryBuilder): Frame | undefined {
  if (frame.kind === "scan") return shuffleOf(frame, builder)?.input;
  if (frame.kind === "select")
    return frame.values.some((value) => hasTrait(footprintOf(value), "aggregate", "star")) ? undefined : frame.input;
  return frame.kind === "aggregate" || frame.kind === "distinct" || frame.kind === "limit" ? frame.input : undefined;
}

/** Returns a step with the further column ORDER, which `input` has unless the step is the sort. */
async function withOrder(step: Frame, input: Frame, builder: QueryBuilder): Promise<Frame> {
  if (step.columns.some(({ id }) => id === ORDER.id)) return step;
  const columns = [...step.columns, ORDER];
  const order = columnNode(ORDER);
  switch (step.kind) {
    case "sort": {
      // Each key is its operand, followed by its direction.
      const parts = (step.keys as TemplateNode<Bound>[]).map(({ operands, write }) =>
        template(operands, (sql) => `${sql}, ${quoteString(write("").trim())}`),
      );
      const key = template(parts, (...sql) => `create_sort_key(${sql.join(", ")})`);
      return {
        kind: "select",
        input,
        columns,
        values: [...step.columns.map((column) => columnNode(column)), key],
        conditions: [],
      };
    }
    case "select":
      return { ...step, input, columns, values: [...step.values, order] };
    case "aggregate":
      return {
        ...step,
        input,
        columns,
        values: [...step.values, template([order], (sql) => `min(${sql})`, ["aggregate"])],
      };
    case "scan":
      return { ...(await partitioned(input, shuffleOf(step, builder)!, builder)), columns };
    default:
      return { ...step, input, columns } as Frame;
  }
}

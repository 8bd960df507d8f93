/** `UNION ALL` concatenates the tasks of its inputs. `INTERSECT` and `EXCEPT` shuffle their inputs by all columns. */

import type { SetOperationNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { shuffleToFit } from "../exchanges.js";
import type { Relation } from "../physical.js";
import { combine, isSingle, onlyFragment, planAs } from "../relations.js";

export function planSetOperation(node: SetOperationNode, context: PlanContext): Relation {
  const { operator, columns } = node;
  const inputs = node.inputs.map((input) => planAs(input, columns, context));
  const estimatedBytes = inputs.reduce((sum, input) => sum + input.estimatedBytes, 0);
  const result = {
    columns,
    estimatedBytes,
    repeatable: false,
    measuredStages: inputs.flatMap((input) => input.measuredStages),
  };
  const inOneQuery = (relations: readonly Relation[]) => {
    const fragments = relations.map(onlyFragment);
    return [combine(fragments, operator, fragments.map(({ sql }) => `(${sql})`).join(` ${operator} `))];
  };

  if (inputs.every(isSingle)) return { ...result, fragments: inOneQuery(inputs), hashedBy: undefined };
  if (operator === "UNION ALL") {
    return { ...result, fragments: inputs.flatMap(({ fragments }) => fragments), hashedBy: undefined };
  }
  const shuffled = shuffleToFit(
    inputs.map((relation) => ({ relation, keys: columns })),
    context,
  );
  return { ...result, fragments: inOneQuery(shuffled), hashedBy: columns.map((column) => [column]) };
}

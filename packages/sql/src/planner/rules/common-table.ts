/** A common table is computed once and stored for the query. Its references read the same stage. */

import { type CommonTableNode, namesOf } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { readStage, store } from "../exchanges.js";
import type { Relation } from "../physical.js";
import { planAs, positionalNames } from "../relations.js";

export function planCommonTable({ id, plan, bindings }: CommonTableNode, context: PlanContext): Relation {
  const names = positionalNames(plan.outputs.length);
  const table = planAs(plan, names, context);
  const hashedBy = table.hashedBy?.map((equal) =>
    namesOf(bindings.filter(({ index }) => equal.includes(names[index]!))),
  );
  return readStage(store(table), context, { renamed: { name: id, bindings }, hashedBy });
}

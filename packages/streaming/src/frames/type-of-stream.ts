import type { RDD, VolleyContext } from "volley";
import type { CallSite } from "volley/extend";
import { plannerOfAction, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { typeOfOrigins } from "../operators/row-types.js";
import { returnsInputRows, type StreamNode } from "../query/stream-plan.js";

/** Returns the type that the sources of a stream declare for its rows, before any batch has been read. */
export async function typeOfStream(context: VolleyContext, node: StreamNode, site: CallSite): Promise<ValueType> {
  const origins: RDD<unknown>[] = [];
  const nodes = new Set([node]);
  for (const each of nodes) {
    if (returnsInputRows(each)) {
      for (const parent of each.parents) nodes.add(parent);
      continue;
    }
    const rows = each.kind === "source" ? await each.source.typedRows(context) : undefined;
    if (rows === undefined) return UNKNOWN_TYPE;
    origins.push(rows);
  }
  return typeOfOrigins(origins, plannerOfAction({ site, signal: undefined }));
}

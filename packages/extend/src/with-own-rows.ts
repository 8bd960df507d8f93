import { ROW_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";

const operator = defineOperator<object>({
  kind: "extend.ownRows",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  repeats: "row",
  lower: (_, row) => row,
});

/** For a library that repeats the user's values: each row gets its own copy, unless nothing can modify it. */
export function withOwnRows<T>(rdd: RDD<T>): RDD<T> {
  return derive(rdd, new CallSite("withOwnRows"), (make, parent) => make(operator.kind, [parent], {}));
}

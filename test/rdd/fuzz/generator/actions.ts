/** Generates the action that ends a chain of steps. */

import { cache, chain, computedOnce, type Dataset, filter, map, mapTo, prepared, pure } from "./dataset.ts";
import type { Functions } from "./functions.ts";
import { mergeFunction, zeroOf } from "./merges.ts";
import { aggregateShape, keyShape, NUMBER, type Shape, STRING, termsIn, tuple } from "./shapes.ts";
import { aggregation, combine, distinct, group, maxBy, sortIntoOne, summary } from "./shuffle-steps.ts";

/** Any function of two aggregates. It need not be associative, so it is only used on sequential rows. */
function arbitraryMerge(f: Functions, shape: Shape): string {
  return f.withRow(pure(shape), (row, e) => {
    e.terms.push(...termsIn("a", shape));
    return `(a, ${row}) => (${e.of(shape)})`;
  });
}

function orderDependent(f: Functions, rdd: Dataset): string {
  const { choices } = f;
  const aggregate = choices.group(() => aggregateShape(choices));
  const isKeyed = choices.oneIn(2);
  const { code } = prepared(f, rdd, isKeyed ? tuple(keyShape(choices), aggregate) : aggregate);
  const merge = choices.oneIn(2) ? mergeFunction(choices, aggregate, f.areRowsDistinct) : arbitraryMerge(f, aggregate);
  return isKeyed ? chain(code, `reduceByKey(${merge})`, "collect()") : chain(code, `reduce(${merge})`);
}

function orderIndependent(f: Functions, rdd: Dataset): string {
  const { choices } = f;
  const aggregate = choices.group(() => aggregateShape(choices));
  const of = (shape: Shape) => prepared(f, rdd, shape).code;
  return choices.oneOf(
    () => chain(of(NUMBER), choices.pick("sum()", "max()")),
    () => chain(rdd.shape.kind === "string" ? rdd.code : of(choices.pick(NUMBER, STRING)), "countByValue()"),
    () => chain(of(tuple(choices.pick(NUMBER, STRING), NUMBER)), "countByKey()"),
    () =>
      chain(
        of(aggregate),
        `${choices.pick("reduce", "treeReduce")}(${mergeFunction(choices, aggregate, f.areRowsDistinct)})`,
      ),
    () => chain(of(aggregate), `fold(${zeroOf(aggregate)}, ${mergeFunction(choices, aggregate, true)})`),
    () => chain(rdd.code, `${choices.pick("aggregate", "treeAggregate")}(${aggregation(f, rdd.shape, aggregate)})`),
    () => {
      const rows = choices.oneIn(2) ? cache(f, rdd) : rdd;
      f.boundary();
      const { describe, digest } = summary(f, rows);
      return chain(rows.code, `summarize(${describe})`, `then(${digest})`);
    },
    () => {
      const { rank } = maxBy(f, rdd.shape);
      const key = `(row) => ${rank("row")}`;
      return chain(computedOnce(f, rdd).code, `sortBy(${key})`, "take(3)", `then((rows) => rows.map(${key}))`);
    },
    () => {
      const { keep, rank } = maxBy(f, rdd.shape);
      const [compare, rankOf] = [`(a, b) => ${rank("a")} - ${rank("b")}`, `(row) => ${rank("row")}`];
      return choices.oneIn(2)
        ? chain(rdd.code, `top(3, ${compare})`, `then((rows) => rows.map(${rankOf}))`)
        : chain(rdd.code, `reduce(${keep})`, `then(${rankOf})`);
    },
  );
}

/** The start of the tags of the calls that must keep their order, even if slots steal the rows. */
export const SORTED_TAG = "sorted";

function foreachAfterSort(f: Functions, rdd: Dataset): string {
  let sorted = sortIntoOne(f, rdd);
  f.boundary();
  f.choices.list(f.choices.pick(0, 1, 2), () => {
    sorted = f.choices.pick(map, filter, cache)(f, sorted);
  });
  return chain(mapTo(f, sorted, NUMBER).code, `foreach((row) => trace("${SORTED_TAG}${f.names.unique()}", row))`);
}

export function action(f: Functions, rdd: Dataset): string {
  const { choices } = f;
  if (!choices.has("irregularRows") && choices.oneIn(8)) return foreachAfterSort(f, rdd);
  if (choices.below(5) < 2) return chain(rdd.code, "collect()");
  if (choices.oneIn(5))
    return chain(rdd.code, choices.has("traces") && choices.oneIn(2) ? `foreach(${f.unary(rdd, NUMBER)})` : "count()");
  if (rdd.isSequential && choices.oneIn(2)) return orderDependent(f, rdd);
  if (!choices.has("irregularRows")) return orderIndependent(f, rdd);
  // Merging values of the wrong type is not associative.
  return chain((rdd.isSequential ? choices.pick(combine, group, distinct)(f, rdd) : rdd).code, "collect()");
}

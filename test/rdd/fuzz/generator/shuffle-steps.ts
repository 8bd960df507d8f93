/** Steps with a shuffle, and the aggregation functions that actions also use. */

import {
  computedOnce,
  type Dataset,
  derivedShape,
  map,
  mapTo,
  named,
  narrow,
  prepared,
  pure,
  type Step,
  shuffled,
} from "./dataset.ts";
import type { Functions } from "./functions.ts";
import { mergeBody, merged, mergeFunction, zeroOf } from "./merges.ts";
import { aggregateShape, keyShape, NUMBER, type Shape, STRING, tuple } from "./shapes.ts";

/** The arguments of `aggregate` and `aggregateByKey`. */
export function aggregation(f: Functions, from: Shape, aggregate: Shape): string {
  const add = f.withRow(
    pure(from),
    (row, e) =>
      aggregate.kind === "number" || (aggregate.kind === "vector" && f.choices.oneIn(2))
        ? `(a, ${row}) => ${merged(f.choices, aggregate, "a", `(${e.of(aggregate)})`)}`
        : `(a, ${row}) => { const b = ${e.of(aggregate)}; ${mergeBody(f.choices, aggregate, true)} }`,
    "b",
  );
  return `${zeroOf(aggregate)}, ${add}, ${mergeFunction(f.choices, aggregate, true)}`;
}

/** A function that keeps the row with the higher rank. Ties are unspecified, so only the rank may be used later. */
export function maxBy(f: Functions, shape: Shape): { keep: string; rank: (row: string) => string } {
  const code = f.withRow(pure(NUMBER), (_, e) => e.numberOf(["ROW", shape]), "b");
  const rank = (row: string) => code.replaceAll("ROW", row);
  return { keep: `(a, b) => (${rank("a")} ${f.choices.pick(">", ">=")} ${rank("b")} ? a : b)`, rank };
}

/** The argument of `summarize` and `summarizeByKey`, and a function that turns its result into a tuple of two numbers. */
export function summary(f: Functions, { shape, isSequential }: Dataset): { describe: string; digest: string } {
  const { choices } = f;
  const select = (to: Shape) => f.unary(pure(shape), to);
  const number = () => select(choices.oneIn(3) ? { kind: "nullable", of: NUMBER } : NUMBER);
  // Each field comes with code for a multiple of 0.5 that does not depend on the order of the rows, unless that is specified.
  const field = () =>
    choices.oneOf<[string, string]>(
      () => ["count()", "$"],
      () => [`${choices.pick("count", "sum", "min", "max")}(${number()})`, "($ ?? -1)"],
      () => [`${choices.pick("mean(", "quantile(0.5, ")}${number()})`, "Math.floor(($ ?? -1) * 4)"],
      () => [`countDistinct(${select(choices.pick(NUMBER, STRING, tuple(NUMBER, STRING)))})`, "$"],
      () => [`list(${number()})`, `$.reduce((a, b) => ${isSequential ? "b - a" : "a + b"}, 0)`],
      () => [`${choices.pick("first", "last")}(${number()})`, isSequential ? "($ ?? -1)" : "+($ === null)"],
      () => {
        const rank = maxBy(f, shape).rank("row");
        return [`top(2, (row) => ${rank})`, `$.reduce((sum, row) => sum + (${rank}), 0)`];
      },
    );
  const fields = [choices.group(field), choices.group(field)];
  return {
    describe: `(s) => ({ ${fields.map(([call], at) => `f${at}: s.${call}`).join(", ")} })`,
    digest: `(summary) => [${fields.map(([, code], at) => code.replace("$", `summary.f${at}`)).join(", ")}]`,
  };
}

const summarize: Step = (f, rdd) => {
  const key = keyShape(f.choices);
  const value = derivedShape(f, rdd.shape);
  const pairs = prepared(f, rdd, tuple(key, value));
  const { describe, digest } = summary(f, { ...pairs, shape: value });
  return shuffled(pairs, tuple(key, tuple(NUMBER, NUMBER)), `summarizeByKey(${describe})`, `mapValues(${digest})`);
};

function combinedBy(f: Functions, rdd: Dataset, key: Shape): [pairs: Dataset, value: Shape] {
  const { choices } = f;
  const aggregate = choices.group(() => aggregateShape(choices));
  const result = tuple(key, aggregate);
  if (!choices.oneIn(2)) {
    const pairs = prepared(f, rdd, result);
    const start = choices.oneIn(4) ? `foldByKey(${zeroOf(aggregate)}, ` : "reduceByKey(";
    return [shuffled(pairs, result, `${start}${mergeFunction(choices, aggregate, f.areRowsDistinct)})`), aggregate];
  }
  const value = derivedShape(f, rdd.shape);
  const pairs = prepared(f, rdd, tuple(key, value));
  if (!choices.oneIn(3))
    return [shuffled(pairs, result, `aggregateByKey(${aggregation(f, value, aggregate)})`), aggregate];
  const { keep, rank } = maxBy(f, value);
  return [shuffled(pairs, tuple(key, NUMBER), `reduceByKey(${keep})`, `mapValues((row) => ${rank("row")})`), NUMBER];
}

export const combine: Step = (f, rdd) => combinedBy(f, rdd, keyShape(f.choices))[0];

export const distinct: Step = (f, input) => {
  const rdd = mapTo(f, input, keyShape(f.choices));
  f.boundary();
  return shuffled(rdd, rdd.shape, "distinct()");
};

export const group: Step = (f, rdd) => {
  const [key, isBy] = [keyShape(f.choices), f.choices.oneIn(3)];
  const value = isBy ? rdd.shape : derivedShape(f, rdd.shape);
  const values: Shape = { kind: "group", of: value };
  const groups = isBy
    ? shuffled(rdd, tuple(key, values), `groupBy(${f.unary(pure(rdd.shape), key)})`)
    : shuffled(prepared(f, rdd, tuple(key, value)), tuple(key, values), "groupByKey()");
  f.boundary({ shares: isBy });
  if (f.choices.oneIn(4)) return narrow(groups, value, "flatMap(([, rows]) => rows)");
  if (f.choices.oneIn(2)) return map(f, groups);
  const to = derivedShape(f, values);
  return narrow(groups, tuple(key, to), `mapValues(${f.unary({ ...groups, shape: values }, to)})`);
};

const reorder: Step = (f, rdd) => {
  f.boundary();
  if (!f.choices.oneIn(2)) return shuffled(rdd, rdd.shape, "repartition(2)");
  const key = f.unary(pure(rdd.shape), f.choices.pick(NUMBER, STRING, tuple(STRING, NUMBER)));
  f.boundary();
  return shuffled(computedOnce(f, rdd), rdd.shape, `sortBy(${key})`);
};

/** Restores a specified order, so that stateful functions can follow a shuffle. */
export const sortIntoOne: Step = (f, input) => {
  const rdd = computedOnce(f, mapTo(f, input, f.choices.pick(NUMBER, STRING)));
  return { ...narrow(rdd, rdd.shape, "sortBy(same, { numPartitions: 1 })"), effects: "state", isSequential: true };
};

const join: Step = (f, input) => {
  const [rdd, key, left] = [named(f, input), keyShape(f.choices), derivedShape(f, input.shape)];
  const pairs = prepared(f, rdd, tuple(key, left));
  const [others, right] = combinedBy(f, rdd, key);
  f.boundary({ shares: true });
  const joined = (from: Dataset, method: string, other: Dataset, ...values: Shape[]) =>
    shuffled(from, tuple(key, tuple(...values)), `${method}(${other.code})`);
  const nullable = (of: Shape): Shape => ({ kind: "nullable", of });
  return f.choices.oneOf(
    () => joined(pairs, "join", others, left, right),
    () => joined(others, "join", pairs, right, left),
    () => joined(pairs, "leftOuterJoin", others, left, nullable(right)),
    () => joined(pairs, "fullOuterJoin", others, nullable(left), nullable(right)),
    () => map(f, joined(pairs, "cogroup", others, { kind: "group", of: left }, { kind: "group", of: right })),
  );
};

/**
 * A join followed by state per key. All rows of a key meet in one task and share the value of the other side, so the
 * result does not depend on their order.
 */
export const statefulJoin: Step = (f, rdd) => {
  const { choices, names } = f;
  if (!choices.has("state") && !choices.has("mutation")) return join(f, rdd);
  const many = narrow(rdd, rdd.shape, `map(${f.unary(rdd, (e) => `[${e.number()} & 3, 1]`)})`);
  const one = `vc.${choices.pick("range(0, 3, 1, 2)", "parallelize([0, 1, 2], 2)")}.map((k) => [k, { uses: 0 }])`;
  const isSwapped = choices.oneIn(2);
  const joined = isSwapped ? `${one}.join(${many.code})` : `${many.code}.join(${one})`;
  const value = isSwapped ? "[shared]" : "[, shared]";
  const use = choices.oneOf(
    () => `map(([k, ${value}]) => [k, ++shared.uses])`,
    () => `map(([k, ${value}]) => [k, ${names.declare("(o) => ++o.uses")}(shared)])`,
    () => {
      const counts = names.declare("new Map()");
      const count = names.declare(`(k) => ${counts}.set(k, (${counts}.get(k) ?? 0) + 1).get(k)`);
      return `map(([k]) => [k, ${count}(k)])`;
    },
  );
  f.hasEffects = true;
  return shuffled({ ...rdd, code: joined }, tuple(NUMBER, NUMBER), use);
};

export const SHUFFLE_STEPS: readonly Step[] = [
  ...[combine, combine, combine, combine, group, group, group, distinct, summarize, summarize],
  ...[reorder, reorder, sortIntoOne, join, join, statefulJoin],
];

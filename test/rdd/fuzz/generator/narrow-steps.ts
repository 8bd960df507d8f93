/** Steps without a shuffle. */

import { cache, computedOnce, derivedShape, filter, map, mapTo, named, narrow, type Step } from "./dataset.ts";
import type { Functions, Input } from "./functions.ts";
import { BOOLEAN, NUMBER, type Shape, STRING, tuple } from "./shapes.ts";

function flattening(f: Functions, input: Input, to: Shape): string {
  if (!f.choices.oneIn(2)) return f.unary(input, { kind: "list", of: to });
  return f.withRow(input, (row, e) => {
    const [before, last] = [f.statements(e, input), `yield ${e.of(to)};`];
    const body = f.choices.oneOf(
      () => `if (${e.boolean()}) ${last}`,
      () => `for (let i = 0; i < 2; i++) ${last}`,
      () => `yield ${e.of(to)}; ${last}`,
      () => `try { ${last} } finally { ${e.number()}; }`,
      () => `yield* [${e.of(to)}]; if (${e.boolean()}) return; ${last}`,
    );
    e.scope.escapes.push(...e.scope.escapes);
    return `function* (${row}) { ${before}${body} }`;
  });
}

const flatMap: Step = (f, rdd) => {
  const to = f.choices.favors("strings") ? STRING : derivedShape(f, rdd.shape);
  const result = narrow(rdd, to, `flatMap(${flattening(f, rdd, to)})`);
  f.boundary();
  return result;
};

const pairOperator: Step = (f, rdd) => {
  const [key, value, more] = rdd.shape.kind === "tuple" ? rdd.shape.fields : [];
  if (key === undefined || value === undefined || more !== undefined) {
    const pairs = mapTo(f, rdd, tuple(derivedShape(f, rdd.shape), derivedShape(f, rdd.shape)));
    return pairOperator(f, pairs);
  }
  if (f.choices.oneIn(3)) return f.choices.pick(narrow(rdd, key, "keys()"), narrow(rdd, value, "values()"));
  const [values, to] = [{ ...rdd, shape: value }, derivedShape(f, value)];
  if (!f.choices.oneIn(4)) return narrow(rdd, tuple(key, to), `mapValues(${f.unary(values, to)})`);
  const result = narrow(rdd, tuple(key, to), `flatMapValues(${flattening(f, values, to)})`);
  f.boundary({ shares: true });
  return result;
};

const mapPartitions: Step = (f, rdd) => {
  const to = derivedShape(f, rdd.shape);
  f.boundary();
  const loop = (emit: string) =>
    f.withRow(rdd, (row, e) => `for (const ${row} of rows) { ${f.statements(e, rdd)}${emit}(${e.of(to)}); }`);
  const code = f.choices.oneOf(
    () => `function* (rows) { ${loop("yield ")} }`,
    () => `(rows) => { const out = []; ${loop("out.push")} return out; }`,
    () =>
      `(rows) => [...rows].filter((row) => (${f.unary(rdd, BOOLEAN)})(row)).map((row) => (${f.unary(rdd, to)})(row))`,
    () => `(rows) => [...rows].map((row) => (${f.unary(rdd, to)})(row))`,
  );
  f.boundary();
  return narrow(rdd, to, `mapPartitions(${code})`);
};

const regroup: Step = (f, rdd) => {
  f.boundary();
  if (!f.choices.oneIn(2)) return narrow(rdd, rdd.shape, "glom()", "flatMap(same)");
  return { ...narrow(rdd, rdd.shape, "coalesce(1)"), isSequential: rdd.effects === "state" };
};

/** Selects rows by their position or at random, so that no filter or split may be moved across these operators. */
export const selectByPosition: Step = (f, input) => {
  if (input.effects !== "state") return filter(f, input);
  const rdd = computedOnce(f, input);
  const condition = f.choices.pick("> 0", "% 3 !== 1", "< 7");
  const indexed = f.choices.pick("zipWithIndex()", "zipWithUniqueId()");
  const keys = f.choices.pick("keys()", "map(([row]) => row)");
  const byIndex = () => narrow(rdd, rdd.shape, indexed, `filter(([, i]) => i ${condition})`, keys);
  f.boundary();
  return f.choices.oneOf(
    byIndex,
    byIndex,
    () => narrow(rdd, rdd.shape, "mapPartitionsWithIndex((index, rows) => [...rows].slice(index === 0 ? 1 : 0))"),
    () => narrow(rdd, rdd.shape, `sample(false, 0.5, ${f.choices.below(9)})`),
    () => narrow(rdd, rdd.shape, `randomSplit([1, 1], ${f.choices.below(9)})[1]`),
    // A random number must be drawn once, however often it is read.
    () => narrow(rdd, rdd.shape, "map((row) => [row, Math.random()])", "filter(([, r]) => r === r)", keys),
  );
};

const numbered: Step = (f, input) => {
  if (input.effects !== "state") return map(f, input);
  f.boundary();
  return narrow(computedOnce(f, input), tuple(input.shape, NUMBER), "zipWithIndex()");
};

/** Rows whose field is a getter, which must run exactly when the next function reads it. */
const getterRows: Step = (f, rdd) => {
  const shape: Shape = { kind: "object", fields: [NUMBER, NUMBER] };
  const create = f.unary(rdd, (e) => `{ get x() { return ${e.scope.effects.around(e.number())}; }, y: ${e.number()} }`);
  f.boundary({ shares: true });
  const rows = narrow(rdd, shape, `map(${create})`);
  // Only numbers are read, so the object itself goes no further.
  return narrow(
    rows,
    NUMBER,
    `map(${f.choices.pick("(row) => row.y", "({ x }) => x + x", "({ x, y }) => y", "(row) => row.x + row.x * 2", "(row) => ({ ...row, y: 1 }).y")})`,
  );
};

const union: Step = (f, input) => {
  const rdd = named(f, computedOnce(f, input));
  const other = mapTo(f, rdd, rdd.shape);
  f.boundary();
  return { ...narrow(rdd, rdd.shape, `union(${other.code})`), isSequential: false };
};

export const NARROW_STEPS: readonly Step[] = [
  ...[map, map, map, map, filter, filter, flatMap, flatMap, pairOperator, pairOperator],
  ...[mapPartitions, cache, cache, selectByPosition, numbered, regroup, getterRows, union],
];

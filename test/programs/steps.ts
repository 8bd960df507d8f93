/** Operators and actions with random functions. Each takes an RDD's text with the shape of its rows. */

import type { Expressions } from "./expressions.ts";
import type { Functions } from "./functions.ts";
import { mergeBody, merged, mergeFunction, zeroOf } from "./merges.ts";
import {
  BOOLEAN,
  keyShape,
  NUMBER,
  rowShape,
  type Shape,
  TEXT,
  type Term,
  termsIn,
  totalShape,
  tuple,
} from "./shapes.ts";

type Step = (f: Functions, rdd: Term) => Term;

const then = (rdd: string, ...calls: string[]) => [rdd, ...calls].join("\n  .");
const next = (f: Functions, from: Shape) => rowShape(f.dice, termsIn("", from));
const PURE = { pure: true };

function mapTo(f: Functions, [rdd, from]: Term, to: Shape): Term {
  return [then(rdd, `map(${f.unary(from, to)})`), to];
}

const map: Step = (f, rdd) => mapTo(f, rdd, next(f, rdd[1]));
const filter: Step = (f, [rdd, shape]) => [then(rdd, `filter(${f.unary(shape, BOOLEAN)})`), shape];

function flattening(f: Functions, from: Shape, to: Shape): string {
  if (f.dice.oneIn(2)) return f.unary(from, { kind: "list", of: to });
  return f.within(from, (param, e) => {
    const [before, given] = [f.statements(e), `yield ${e.of(to)};`];
    e.handedOn.push(...e.handedOn);
    return `function* (${param}) { ${before} ${f.dice.pick(`if (${e.boolean()})`, "for (let i = 0; i < 2; i++)", `yield ${e.of(to)};`)} ${given} }`;
  });
}

const flatMap: Step = (f, [rdd, from]) => {
  const to = f.dice.likes("texts") ? TEXT : next(f, from);
  const text = then(rdd, `flatMap(${flattening(f, from, to)})`);
  f.boundary();
  return [text, to];
};

const ofPairs: Step = (f, [rdd, from]) => {
  const [key, value, more] = from.kind === "tuple" ? from.parts : [];
  if (key === undefined || value === undefined || more !== undefined) return map(f, [rdd, from]);
  const to = next(f, value);
  if (f.dice.oneIn(5)) return f.dice.pick<Term>([then(rdd, "keys()"), key], [then(rdd, "values()"), value]);
  if (!f.dice.oneIn(4)) return [then(rdd, `mapValues(${f.unary(value, to)})`), tuple(key, to)];
  const text = then(rdd, `flatMapValues(${flattening(f, value, to)})`);
  f.boundary({ shares: true });
  return [text, tuple(key, to)];
};

const mapPartitions: Step = (f, [rdd, from]) => {
  const to = next(f, from);
  const loop = (give: string) =>
    f.within(from, (row, e) => `for (const ${row} of rows) { ${f.statements(e)} ${give}(${e.of(to)}); }`);
  const text = f.dice.make(
    () => `function* (rows) { ${loop("yield ")} }`,
    () => `(rows) => { const out = []; ${loop("out.push")} return out; }`,
    () => `(rows) => [...rows].filter(${f.unary(from, BOOLEAN)}).map(${f.unary(from, to)})`,
    () => `(rows) => Array.from(rows, ${f.unary(from, to)})`,
  );
  return [then(rdd, `mapPartitions(${text})`), to];
};

const cache: Step = (f, [rdd, shape]) => {
  f.boundary();
  return [then(rdd, "cache()"), shape];
};

const move: Step = (f, [rdd, shape]) => {
  const sort = () => `sortBy(${f.unary(shape, f.dice.pick(NUMBER, TEXT, tuple(TEXT, NUMBER)), PURE)})`;
  f.boundary();
  return [
    then(
      rdd,
      f.dice.oneIn(2)
        ? sort()
        : f.dice.pick("repartition(2)", "coalesce(1)", "zipWithIndex().keys()", "glom().flatMap(same)"),
    ),
    shape,
  ];
};

const distinct: Step = (f, rdd) => {
  const [text, shape] = mapTo(f, rdd, keyShape(f.dice));
  f.boundary();
  return [then(text, "distinct()"), shape];
};

/** Rows of a shape, straight from their function or from columns. */
function prepared(f: Functions, rdd: Term, to: Shape): string {
  const mapped = mapTo(f, rdd, to);
  const [text] = f.dice.likes("caches") ? f.dice.pick(cache, cache, filter)(f, mapped) : mapped;
  f.boundary();
  return text;
}

/** The arguments of `aggregate`. */
function aggregation(f: Functions, from: Shape, total: Shape): string {
  const add = f.within(from, (row, e) =>
    total.kind === "number" || (total.kind === "vector" && f.dice.oneIn(2))
      ? `(a, ${row}) => ${merged(f.dice, total, "a", `(${e.of(total)})`)}`
      : `(a, ${row}) => { const b = ${e.of(total)}; ${mergeBody(f.dice, total, true)} }`,
  );
  return `${zeroOf(total)}, ${add}, ${mergeFunction(f.dice, total, true)}`;
}

/** Keeps the row with the larger number; of rows that are level only that number is defined. */
function picking(f: Functions, shape: Shape): { pick: string; rank: (row: string) => string } {
  const text = f.within(shape, (_, e: Expressions) => e.numberOf(["ROW", shape]));
  const rank = (row: string) => text.replaceAll("ROW", row);
  return { pick: `(a, b) => (${rank("a")} ${f.dice.pick(">", ">=")} ${rank("b")} ? a : b)`, rank };
}

function combinedBy(f: Functions, rdd: Term, key: Shape): [text: string, value: Shape] {
  const total = totalShape(f.dice);
  if (f.dice.oneIn(2)) {
    const pairs = prepared(f, rdd, tuple(key, total));
    const start = f.dice.oneIn(4) ? `foldByKey(${zeroOf(total)}, ` : "reduceByKey(";
    return [then(pairs, `${start}${mergeFunction(f.dice, total, f.areRowsApart)})`), total];
  }
  const value = next(f, rdd[1]);
  const pairs = prepared(f, rdd, tuple(key, value));
  if (!f.dice.oneIn(3)) return [then(pairs, `aggregateByKey(${aggregation(f, value, total)})`), total];
  const { pick, rank } = picking(f, value);
  return [then(pairs, `reduceByKey(${pick})`, `mapValues((row) => ${rank("row")})`), NUMBER];
}

const combine: Step = (f, rdd) => {
  const key = keyShape(f.dice);
  const [text, value] = combinedBy(f, rdd, key);
  return [text, tuple(key, value)];
};

const group: Step = (f, [rdd, from]) => {
  const [key, isBy] = [keyShape(f.dice), f.dice.oneIn(3)];
  const value = isBy ? from : next(f, from);
  const text = isBy
    ? then(rdd, `groupBy(${f.unary(from, key, PURE)})`)
    : then(prepared(f, [rdd, from], tuple(key, value)), "groupByKey()");
  f.boundary({ shares: isBy });
  const groups: Shape = { kind: "group", of: value };
  if (f.dice.oneIn(4)) return [then(text, "flatMap(([, rows]) => rows)"), value];
  if (f.dice.oneIn(2)) return map(f, [text, tuple(key, groups)]);
  const to = next(f, groups);
  return [then(text, `mapValues(${f.unary(groups, to)})`), tuple(key, to)];
};

const join: Step = (f, [text, from]) => {
  const [rdd, key, left] = [[f.declare(text), from] as const, keyShape(f.dice), next(f, from)];
  const pairs = prepared(f, rdd, tuple(key, left));
  const [others, right] = combinedBy(f, rdd, key);
  f.boundary({ shares: true });
  const both = (kind: "nullable" | "group") => tuple(key, tuple({ kind, of: left }, { kind, of: right }));
  return f.dice.make<Term>(
    () => [then(pairs, `join(${others})`), tuple(key, tuple(left, right))],
    () => [then(others, `join(${pairs})`), tuple(key, tuple(right, left))],
    () => [then(pairs, `leftOuterJoin(${others})`), tuple(key, tuple(left, { kind: "nullable", of: right }))],
    () => [then(pairs, `fullOuterJoin(${others})`), both("nullable")],
    () => map(f, [then(pairs, `cogroup(${others})`), both("group")]),
  );
};

const union: Step = (f, [text, shape]) => {
  const rdd = f.declare(text);
  return [then(rdd, `union(${mapTo(f, [rdd, shape], shape)[0]})`), shape];
};

const NARROW = [map, map, map, filter, filter, flatMap, ofPairs, mapPartitions, cache];
const STEPS: readonly Step[] = [...NARROW, move, move, distinct, combine, combine, combine, group, group, join, union];

export const step: Step = (f, rdd) => {
  const made =
    rdd[1].kind === "number" && !f.dice.oneIn(4)
      ? map(f, rdd)
      : f.dice.pick(...(f.dice.isDirty || f.dice.likes("narrow") ? NARROW : STEPS))(f, rdd);
  return f.dice.likes("caches") && f.dice.oneIn(2) ? cache(f, made) : made;
};

/** The text of a promise of rows, in any order. */
export function action(f: Functions, rdd: Term): string {
  const { dice } = f;
  const [[text, shape], total] = [rdd, totalShape(dice)];
  const { pick, rank } = picking(f, shape);
  const one = (rows: string, call: string) => then(rows, call, "then((answer) => [answer])");
  if (dice.oneIn(2)) return then(text, "collect()");
  // Only what one partition gives in a defined order.
  if (dice.isDirty && dice.oneIn(3))
    return one(prepared(f, rdd, total), `reduce(${mergeFunction(dice, total, f.areRowsApart)})`);
  if (dice.isDirty) return then(dice.pick(combine, combine, group, distinct)(f, rdd)[0], "collect()");
  return dice.make(
    () =>
      one(
        prepared(f, rdd, total),
        `${dice.pick("reduce", "treeReduce")}(${mergeFunction(dice, total, f.areRowsApart)})`,
      ),
    () => one(prepared(f, rdd, total), `fold(${zeroOf(total)}, ${mergeFunction(dice, total, true)})`),
    () => one(text, `${dice.pick("aggregate", "treeAggregate")}(${aggregation(f, shape, total)})`),
    () => one(prepared(f, rdd, NUMBER), dice.pick("sum()", "count()", "max()")),
    () => then(text, `reduce(${pick})`, `then((row) => [${rank("row")}])`),
    () =>
      then(text, `top(3, (a, b) => ${rank("a")} - ${rank("b")})`, `then((rows) => rows.map((row) => ${rank("row")}))`),
    () => then(prepared(f, rdd, dice.pick(NUMBER, TEXT)), "countByValue()", "then((counts) => [...counts])"),
  );
}

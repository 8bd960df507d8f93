/**
 * Programs whose functions modify their rows in place, after every kind of operator. A row is
 * `[[key], { n, tags, at: { x } }]`. No answer depends on the order of rows or of tags.
 */

import type { Choices } from "./choices.ts";
import { chain } from "./dataset.ts";

export type DrawStep = (choices: Choices) => string;

/** These handle one row at a time. */
const ROW_MODIFIERS = [
  "mapValues((v) => { v.n++; return v; })",
  "map(([k, v]) => [k, Object.assign(v, { n: v.n + k[0] + 1 })])",
  "filter(([, v]) => ++v.at.x > 0)",
  "map((row) => { row[0][0] = (row[0][0] + 1) % 3; return row; })",
  "mapValues(({ n, tags, at }) => ({ n: n + tags.push(1), tags: [tags.length], at: { x: at.x } }))",
  "mapValues((v) => { const { at } = v; at.x += 2; return { n: v.n + v.at.x, tags: v.tags.map((t) => t + 1), at }; })",
  "mapValues((v) => ({ ...v, n: v.n + 1 })).mapValues((v) => (v.tags.push(v.n), v))",
  "filter(([, v]) => v.n % 5 > 0)",
];

const MODIFIERS = [
  ...ROW_MODIFIERS,
  "mapPartitions((rows) => [...rows].map(([k, v]) => (v.at.x++, [k, v])))",
  "glom().flatMap((rows) => { for (const [, v] of rows) v.n++; return rows; })",
  "mapAsync(async (row) => row).mapValues((v) => (v.n++, v))",
  "flatMap((row) => [row]).mapValues((v) => (v.n++, v))",
  // Two fields of one row are the same object, and stay so in a copy.
  "mapValues((v) => ({ v, at: v.at })).cartesian(vc.range(0, 2, 1, 1)).keys().mapValues((w) => { w.at.x++; return { n: w.v.at.x, tags: [], at: { x: 1 } }; })",
];

const REDUCERS = [
  "(a, b) => { a.n += b.n; a.at.x += b.at.x; a.tags.push(...b.tags); return a; }",
  "(a, b) => { b.n += a.n; b.at.x += a.at.x; b.tags.push(...a.tags); return b; }",
  "(a, b) => ({ n: a.n + b.n, tags: a.tags.concat(b.tags), at: { x: a.at.x + b.at.x } })",
];

const ZERO = "{ n: 0, tags: [], at: { x: 0 } }";
const SUMMARY = "map(([k, v]) => [k[0], v.n, v.tags.length, total(v.tags), v.at.x].join())";
const TWICE = "function* (rows) { for (const row of rows) { yield row; yield row; } }";

/** Functions from two values to one. */
const COMBINERS = [
  "{ a.n += b.n; return a; }",
  "{ b.tags.push(a.n); return b; }",
  "({ n: a.n + b.n, tags: a.tags, at: b.at })",
  "({ n: ++a.at.x + ++b.at.x, tags: [], at: { x: b.n } })",
];

function source(choices: Choices): string {
  const rows = `vc.range(0, ${choices.pick(4, 6, 9)}, 1, ${choices.pick(1, 2, 3)})`;
  return `${rows}.map((i) => [[i % ${choices.pick(2, 3)}], { n: i, tags: [i], at: { x: 1 } }])`;
}

/** A sample with so large a fraction has every row, so it is known once its duplicates are removed. */
function sampled(choices: Choices, sample: string): string {
  const texts = "map(([k, v]) => JSON.stringify([k, { ...v, tags: v.tags.toSorted() }]))";
  return chain(sample, choices.pick(...MODIFIERS), texts, "distinct()", "map((row) => JSON.parse(row))");
}

/** The operators that repeat an object themselves, and copy it, by their kinds. */
export const REPEATING: Readonly<Record<string, DrawStep>> = {
  flatMapValues: () =>
    "flatMapValues((v) => [v, structuredClone(v)]).map((row) => (row[0][0] = (row[0][0] + 1) % 3, row))",
  join: (c) =>
    `${c.pick("join", "leftOuterJoin", "rightOuterJoin", "fullOuterJoin")}(${source(c)}).mapValues(([a = ${ZERO}, b = ${ZERO}]) => ${c.pick(...COMBINERS)})`,
  broadcastJoin: (c) => `broadcastJoin(${source(c)}).mapValues(([a, b]) => ${c.pick(...COMBINERS)})`,
  cartesian: (c) =>
    `cartesian(${source(c)}).map(([[k, a], [, b]]) => [k, [a, b]]).mapValues(([a, b]) => ${c.pick(...COMBINERS)})`,
  sliding: (c) =>
    `union(${source(c)}.sliding(2).map(([[k, a], [, b]]) => [k, [a, b]]).mapValues(([a, b]) => ${c.pick(...COMBINERS)}))`,
  poissonSample: (c) => sampled(c, "sample(true, 30, 1)"),
  sampleByKey: (c) => sampled(c, "sampleByKey(true, new Map([0, 1, 2].map((k) => [[k], 30])), 1)"),
  sampleByKeyExact: (c) => sampled(c, "sampleByKeyExact(true, new Map([0, 1, 2].map((k) => [[k], 30])), 1)"),
};

/** Each of the rows that share an object sees the changes for those before it. The last step records what it has seen. */
function shared(choices: Choices, operator: string): string {
  const modifiers = choices.list(choices.pick(1, 2), () => choices.pick(...ROW_MODIFIERS));
  return chain(operator, ...modifiers, "map((row) => structuredClone(row))");
}

/** The operators whose functions can emit an object twice, which then stays one object. */
export const SHARING: typeof REPEATING = {
  flatMap: (c) => shared(c, c.pick("flatMap((row) => [row, row])", "flatMap(([k, v]) => [[k, v], [[2], v]])")),
  flatMapValues: (c) => shared(c, c.pick("flatMapValues((v) => [v, v])", "flatMapValues((v) => [v, { ...v }])")),
  mapPartitions: (c) => shared(c, `mapPartitions(${TWICE})`),
  mapPartitionsWithIndex: (c) => shared(c, `mapPartitionsWithIndex((_, rows) => (${TWICE})(rows))`),
  zipPartitions: (c) =>
    shared(c, `coalesce(1).zipPartitions(${source(c)}.coalesce(1), (a, b) => (${TWICE})([...a, ...b]))`),
  // The shuffle ends the barrier's stage, which cannot be coalesced or be part of a union.
  barrierMapPartitions: (c) =>
    chain("repartition(2)", shared(c, `barrier().mapPartitions(${TWICE})`), "repartition(2)"),
  mapAsync: (c) => shared(c, "flatMapAsync(async (row) => [row, row])"),
  mapPartitionsAsync: (c) => shared(c, "mapPartitionsAsync(async (rows) => [...rows].flatMap((row) => [row, row]))"),
};

/** This needs a real context, so a program has it only if it asks for it. */
export const memoizedStep: DrawStep = (c) =>
  shared(c, 'flatMapAsync(async (row) => [row, row], { memoize: { path: file(0, String, "") + ".memo" } })');

function otherStep(choices: Choices): string {
  const reducer = choices.pick(...REDUCERS);
  return choices.oneOf(
    () => `reduceByKey(${reducer})`,
    () => `foldByKey(${ZERO}, ${reducer})`,
    () => `combineByKey((v) => v, ${reducer}, ${reducer})`,
    () => `partitionBy(2).flatMapValues((v) => [v, structuredClone(v)]).reduceByKey(${reducer})`,
    () => `groupByKey().mapValues((all) => all.reduce(${reducer}))`,
    () => `cogroup(${source(choices)}).mapValues(([a, b]) => [...a, ...b].reduce(${reducer}))`,
    // The state holds the values themselves, and a later function modifies each.
    () =>
      "aggregateByKey([], (all, v) => [...all, v], (a, b) => [...a, ...b]).flatMapValues((all) => all.map((v) => (v.n++, v)))",
    () => choices.pick("cache()", "coalesce(1)", "repartition(2)", `union(${source(choices)})`),
  );
}

/** Returns an action, which starts with `firstStep` if that is given. */
export function modifyingAction(choices: Choices, firstStep?: DrawStep): string {
  const repeating = (draw = choices.pick(...Object.values(REPEATING), ...Object.values(SHARING))) => draw(choices);
  const modifiers = () => choices.list(choices.pick(1, 1, 0, 2), () => choices.pick(...MODIFIERS));
  const first = choices.group(() => chain(source(choices), repeating(firstStep), ...modifiers()));
  const step = () => chain(choices.oneIn(2) ? otherStep(choices) : repeating(), ...modifiers());
  const rdd = chain(first, ...choices.list(choices.pick(0, 1, 2), step));
  return choices.oneOf(
    () => chain(rdd, SUMMARY, "collect()"),
    () => chain(rdd, SUMMARY, "collect()"),
    () =>
      chain(
        rdd,
        "values()",
        `${choices.pick("aggregate", "treeAggregate")}(${ZERO}, ${REDUCERS[0]}, ${REDUCERS[0]})`,
        "then((v) => [v.n, total(v.tags), v.at.x])",
      ),
  );
}

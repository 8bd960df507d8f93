/**
 * Short pipelines that invite one optimization and contain one reason why it may be wrong. In freely generated programs
 * such a pair is rare, because some other construct usually disables the optimization first.
 */

import type { Choices } from "./choices.ts";
import { cache, chain, type Dataset, map, narrow, type Step, shuffled } from "./dataset.ts";
import { ODD_OBJECTS, ODD_PRIMITIVES } from "./expressions.ts";
import type { Functions } from "./functions.ts";
import { NUMBER, type Shape, STRING, tuple } from "./shapes.ts";
import { statefulJoin } from "./shuffle-steps.ts";

/** Takes the numbers from 0 to `count`. */
type Focused = (f: Functions, numbers: Dataset, count: number) => Dataset;

const record = (...fields: Shape[]): Shape => ({ kind: "object", fields });

/** Sends rows through columns, or leaves them in the fused loop. */
const maybeStored: Step = (f, rdd) =>
  f.choices.oneOf(
    () => rdd,
    () => cache(f, rdd),
    () => shuffled(rdd, rdd.shape, "repartition(2)"),
  );

/** An effect, if the program has that feature. */
const effect = (f: Functions, rdd: Dataset, write: (number: string) => string) =>
  f.withRow({ ...rdd, shape: NUMBER }, (_, e) => write(e.scope.effects.around("1")));

/** A value that is computed and then discarded, though computing it can throw or has an effect. */
const unusedValue: Focused = (f, numbers, count) => {
  const { choices } = f;
  const odd = choices.pick("null", "void 0", "{}", "{ x: 7n }", "{ x: null }");
  const create = `map((i) => ({ x: i, y: i === ${count - 2} ? ${odd} : { x: i }, z: "a" }))`;
  const rows = maybeStored(f, narrow(numbers, NUMBER, create));
  const value = choices.pick("o.y.x", "o.y.x + 1", "+o.y.x", "o.y.x.toFixed()", "o.y.x.length", "o.z.missing()");
  const unused = effect(f, rows, (number) => (number === "1" ? value : number));
  const calls = choices.pick(
    [`map((o) => [o.x, ${unused}])`, "keys()"],
    [`map((o) => [${unused}, o.x])`, "map(([, x]) => x)"],
    [`map((o) => ({ x: o.x, y: ${unused} }))`, "map((o) => o.x)"],
    [`map((o) => ({ x: o.x, y: ${unused} }))`, "filter((o) => o.x < 1)", "map((o) => Object.keys(o).length)"],
    [`map((o) => { const unused = ${unused}; return o.x; })`],
    ["map(({ x, y: { x: unused } }) => x)"],
    // These reads must not be moved above their guards.
    [`filter((o) => o.x !== ${count - 2})`, "map((o) => o.y.x)"],
    [`map((o) => (o.x === ${count - 2} ? 0 : o.y.x))`],
  );
  return narrow(rows, NUMBER, ...calls);
};

/** One late row differs from all others, as a whole or in one field. */
const lateOddRow: Focused = (f, numbers, count) => {
  const { choices } = f;
  const usual = choices.pick("[i, i]", "{ x: i, y: 1 }", "new Point(i, 1, 2)", "new Date(i)", "i", '"k" + i');
  const row = `(i === ${count - 2} ? ${choices.pick(...ODD_OBJECTS, ...ODD_PRIMITIVES)} : ${usual})`;
  const [wrapped, read] = choices.pick([row, "o"], [`[i, ${row}]`, "o[1]"], [`({ x: i, y: ${row} })`, "o.y"]);
  const rows = maybeStored(f, narrow(numbers, NUMBER, `map((i) => ${wrapped})`));
  const value = read + choices.pick("", "", ".x", "[0]", ".length", "?.x");
  return narrow(rows, STRING, `map((o) => ${value})`);
};

/** A function of a group that reads few fields of its rows in a loop, and another one somewhere else. */
const groupLoop: Focused = (f, numbers) => {
  const loop = (kind: string) => `let sum = 0; for (${kind} o of rows) sum += o.x;`;
  const body = f.choices.pick(
    `${loop("const")} return sum;`,
    `${loop("var")} return sum + o.y;`,
    `let o; ${loop("")} return sum + o.y;`,
    "let last; for (const o of rows) last = o; return last.y + rows.length;",
    "const all = rows; return rows.reduce((sum, o) => sum + o.x, 0) + all[0].y;",
    "return rows.reduce((sum, o, i, all) => sum + o.x + all[i].y, 0);",
    `rows.push({ x: 5 }); ${loop("const")} return sum + rows.length;`,
    "return rows.filter((o) => o.x > 0).map((o) => Object.keys(o).length).length + Object.keys(rows[0]).length;",
  );
  const head = f.choices.pick("(rows) =>", "function (rows)");
  const pairs = narrow(numbers, NUMBER, 'map((i) => [i % 3, { x: i, y: 7, z: "a" }])');
  return shuffled(pairs, tuple(NUMBER, NUMBER), "groupByKey()", `mapValues(${head} { ${body} })`);
};

/** A loop over a cached vector whose bound, index or elements change while it runs. */
const vectorLoop: Focused = (f, numbers) => {
  const { choices } = f;
  const type = choices.pick("Array", "Float64Array");
  const vectors = cache(f, narrow(numbers, NUMBER, `map((i) => ${type}.from({ length: D }, (_, d) => i + d))`));
  const loop = (bound: string, term: string) => `let sum = 0; for (let d = 0; d < ${bound}; d++) sum += ${term};`;
  const queue =
    "const q = { left: [...v], get length() { return this.left.length; }, get next() { return this.left.pop(); } };";
  const body = effect(f, vectors, (number) =>
    choices.pick(
      loop("v.length", `v[d] * ${number}`),
      loop("v.length", "v[d++]"),
      loop("v.length", "(v[D - 1] += 1)"),
      `${queue} ${loop("q.length", "q.next")}`,
      `const q = new ${f.names.declare("class { constructor(n) { this.n = n; } get length() { return this.n; } get next() { return this.n--; } }")}(D + 4); ${loop("q.length", "q.next")}`,
    ),
  );
  return narrow(vectors, NUMBER, `map((v) => { ${body} return sum; })`);
};

/** A function keeps or passes on the vector that it receives, so its buffer must not be reused for the next row. */
const escapingVector: Focused = (f, numbers) => {
  const { choices, names } = f;
  const type = choices.pick("Array", "Float64Array");
  const vector: Shape = { kind: "vector", type };
  const vectors = cache(f, narrow(numbers, NUMBER, `map((i) => ${type}.from({ length: D }, (_, d) => i + d))`));
  const escape = choices.oneOf(
    () => choices.pick("v", "same(v)", "[v][0]", "v.valueOf()", "v.reverse()", "(v[0] > 1 ? v : v.slice())"),
    () => "v.reduce((found, x, d, all) => all, null)",
    () => "(() => v)()",
    () => (type === "Array" ? "v.concat()" : choices.pick("v.subarray(0)", "new Float64Array(v.buffer)")),
    () => `${names.declare("{ slice: (a) => a }")}.slice(v)`,
    () => "larger(v.map((x) => x + 1), v)",
  );
  const escaped = narrow(vectors, vector, `map((v) => ${escape})`);
  return choices.oneOf(
    () => narrow(escaped, vector, "glom()", "flatMap(same)"),
    () => shuffled(escaped, tuple(NUMBER, vector), "map((v) => [1, v])", "reduceByKey((a, b) => larger(a, b))"),
    () => shuffled(escaped, tuple(NUMBER, vector), "map((v) => [v[0] % 2, v])", "reduceByKey((a, b) => add(a, b))"),
    () => escaped,
  );
};

/** An aggregation whose first value is shared between keys, so it must not be updated in place. */
const sharedAggregate: Focused = (f, numbers) => {
  const [value, merge, shape] = f.choices.pick<[string, string, Shape]>(
    ["[1, 2]", "(a, b) => [a[0] + b[0], a[1] + b[1]]", tuple(NUMBER, NUMBER)],
    ["{ x: 1, y: 2 }", "(a, b) => ({ x: a.x + b.x, y: a.y + b.y })", record(NUMBER, NUMBER)],
    ["{ x: 1, y: 2 }", "(a, b) => ({ ...a, x: a.x + b.x })", record(NUMBER, NUMBER)],
    ["new Float64Array(D).fill(1)", "(a, b) => a.map((v, d) => v + b[d])", { kind: "vector", type: "Float64Array" }],
  );
  const pairs = f.choices.oneOf(
    () => `map((i) => [i % 3, ${f.names.declare(value)}])`,
    () => `flatMap((i) => { const v = ${value}; return [[i % 3, v], [3, v]]; })`,
  );
  return shuffled(numbers, tuple(NUMBER, shape), pairs, `reduceByKey(${merge})`);
};

/** A filter keeps a way to read its row, and a later function changes the row before it uses that. */
const readAfterFilter: Focused = (f, numbers) => {
  const { choices } = f;
  choices.enable("state");
  const rows = cache(f, narrow(numbers, NUMBER, 'map((i) => ({ x: i, y: 7, z: "a" }))'));
  const box = f.names.declare("{ read: null }");
  const reader = choices.pick(
    "() => o.x",
    `() => () => o.x, ${box}.read = ${box}.read()`,
    "function () { return o.x + o.y; }",
    "((view) => () => view.x)({ get x() { return o.x; } })",
    "((values) => () => values.next().value)((function* () { yield o.x; })())",
    "((View) => () => new View().x)(class { x = o.x; })",
  );
  const keep = `filter((o) => { ${box}.read = ${reader}; return o.y > 0; })`;
  const change = choices.pick("o.x = -o.x - 1", "o.x++", "delete o.x", "Object.assign(o, { x: 0.5 })");
  return narrow(rows, NUMBER, keep, `map((o) => { ${change}; return ${box}.read(); })`);
};

/** Functions read a few paths of nested rows, and one of them may see, keep or change more. */
const nestedPaths: Focused = (f, numbers, count) => {
  const { choices } = f;
  const odd = (usual: string, ...others: string[]) => {
    const condition = choices.pick(`i === ${count - 2}`, "i % 3 === 1", "i >= 0");
    return choices.oneIn(3) ? `(${condition} ? ${choices.pick(...others)} : ${usual})` : usual;
  };
  const others = ["null", "void 0", "0", '""', '"ab"', "{}", "new Point(1, 2, 3)", "new Date(5)", "new Map([[1, 2]])"];
  const object = (x: string) =>
    odd(`{ x: ${x}, y: { x: 1, y: "b" }, z: "a" }`, ...others, "{ y: null, x: 2, w: 1 }", "{ length: 2, x: 1 }", "[1]");
  const length = choices.pick("i % 4", "i % 4", "2", "0");
  const list = odd(
    `Array.from({ length: ${length} }, (_, d) => (${object("i + d")}))`,
    ...others,
    "[{ x: 1, y: null, z: 1 }, , { x: 2, y: null, z: 1 }]",
    "((o) => [o, o])({ x: i, y: { x: 1 } })",
    "{ length: 1, 0: { x: 4 } }",
  );
  const [wrapped, row] = choices.pick(["#", "o"], ["#", "o"], ["[i, #]", "o[1]"]);
  const create = wrapped.replace("#", () => `{ x: i, y: ${object("i")}, z: ${list} }`);
  const rows = cache(f, narrow(numbers, NUMBER, `map((i) => (${create}))`));
  const item = () =>
    choices.oneIn(3)
      ? choices.pick("e", "e?.y", "Object.keys(e ?? {})", "e && (e.x = 9)", "e?.y && e.y.x++", "e?.length", "e?.[0]")
      : choices.pick(
          "e.x",
          "e?.x",
          "e?.y?.x",
          "!e",
          "e == null",
          "e && e.z",
          "(e ?? { x: 7 }).x",
          "(e?.y ? 1 : 0)",
          "1",
        );
  const items = () => choices.pick(`${row}.z`, `(${row}.z ?? [])`, `(${row}.z || []).slice(1)`);
  const read = () =>
    choices.oneOf(
      () => `(() => { const e = ${row}.y; return ${item()}; })()`,
      () => `${row}.y${choices.pick(".x", "?.y?.y", "?.length", " === null", " ? 1 : 2")}`,
      () => `${items()}.${choices.pick("map", "some", "every", "findIndex", "flatMap", "filter")}((e) => ${item()})`,
      () => `${items()}.filter((e) => ${item()})${choices.pick(".length", `.map((e) => ${item()})`, "[0]?.z")}`,
      () => `${items()}.find((e) => ${item()})${choices.pick("", "?.z", "?.y")}`,
      () => `${items()}.reduce((s, e) => [s, ${item()}]${choices.pick("", ", 0", ", ...[]")})`,
      () => `${items()}${choices.pick(".length", "[0]?.x", ".at(-1)?.y", ".join()", ".map((e, d, all) => all)")}`,
      () => `(() => { let s; for (${choices.pick("const", "var")} e of ${items()}) s = [s, ${item()}]; return s; })()`,
      () =>
        `(() => { const all = []; ${items()}.forEach((e) => all.push(() => ${item()})); return all.map((g) => g()); })()`,
    );
  const calls = choices.pick(
    [`map((o) => [${read()}])`],
    [`map((o) => [${read()}, ${read()}])`],
    [`filter((o) => ${read()})`],
    [`filter((o) => ${read()})`, `map((o) => [${read()}])`],
    [`filter((o) => ${read()})`, "map((o) => [o])"],
  );
  return narrow(rows, NUMBER, ...calls);
};

const joinWithState: Focused = (f, numbers) => {
  f.choices.enable("state");
  return statefulJoin(f, f.choices.oneIn(2) ? map(f, numbers) : numbers);
};

/** The rows that these return may be irregular, so they are only collected or counted. */
export const FOCUSED: readonly Focused[] = [
  ...[unusedValue, unusedValue, lateOddRow, lateOddRow, groupLoop],
  ...[vectorLoop, escapingVector, sharedAggregate, readAfterFilter, joinWithState],
  ...[nestedPaths, nestedPaths, nestedPaths, nestedPaths],
];

/** Returns an action whose functions allocate a typed array for each row, and may keep some of them in the result. */
export function allocatingAction(f: Functions, numbers: Dataset): string {
  const { choices, names } = f;
  const type = choices.pick("Float64Array", "Float64Array", "Float32Array", "Int32Array");
  const length = choices.pick("20", "20", "18 + (i % 3)");
  const source = narrow(
    numbers,
    NUMBER,
    `map((i) => ${type}.from(Array.from({ length: ${length} }, (_, d) => i + d)))`,
  );
  const fresh = (body: string) => `{ const out = new ${type}(v.length); ${body}; return out; }`;
  const allocate = choices.oneOf(
    () =>
      choices.pick("v.map((x) => x * 2)", "v.slice()", `new ${type}(v)`, "times(v, 3)", "filled(v[0])", "doubled(v)"),
    () => fresh("out[v[0] % 18] = v[1]"),
    () =>
      fresh(
        choices.pick(
          "out[1] = out.odd ?? 1; if (v[0] === 5) out.odd = 9",
          "out[2] = out.true ?? 1; out[v[0] === 5] = 9",
        ),
      ),
    () => `new ${type}(v.map((x) => x + 1).buffer)`,
    () => "v.map((x, d) => v.map((y) => y + d)[d])",
    () => `{ const kept = ${names.declare("[]")}; kept[0] ??= v.slice(); return v.map((x, d) => x + kept[0][d]); }`,
    () => "v.map((x) => (x === 150 ? v.missing.x : x))",
  );
  const { code } = narrow(choices.oneIn(3) ? source : cache(f, source), NUMBER, `map((v) => ${allocate})`);
  const keep = (zero: string, add: string) => `aggregate(${zero}, (s, v) => ${add}, (a, b) => b)`;
  const action = choices.pick(
    "cache().collect()",
    "reduce((a, b) => a.map((x, d) => x + (b[d] ?? 0)))",
    "reduce((a, b) => { for (let d = 0; d < 18; d++) a[d] += b[d]; return a; })",
    "reduce((a, b) => a)",
    keep("null", "({ first: s?.first ?? v, last: v })"),
    keep("[]", "(v[1] % 16 === 2 ? [...s, v] : s)"),
    keep("[]", "[...s, v]"),
    keep("null", 's ?? new Map([["first", v]])'),
    keep("[]", "{ s[0] ??= v; return s; }"),
  );
  return chain(code, choices.oneIn(2) ? action : reducingByKey(choices));
}

/** Few keys keep the pool open, and many close it. Some keys are arrays, and some reducers keep an argument. */
function reducingByKey(choices: Choices): string {
  const key = choices.pick(
    "v[1] % 3",
    "v[1] % 50",
    "v[1]",
    "[v[1] % 3]",
    "(v[1] > 400 ? [v[1] % 3] : 0)",
    "v.map((x) => x % 2)",
  );
  const [value, reducer] = choices.pick(
    ["v", "(a, b) => a.map((x, d) => x + (b[d] ?? 0))"],
    ["v", "(a, b) => a"],
    ["v", "(a, b) => b"],
    ["v", "(a, b) => { for (let d = 0; d < 18; d++) a[d] += b[d]; return a; }"],
    ["[v, 1]", "([a, m], [b, n]) => [a.map((x, d) => x + (b[d] ?? 0)), m + n]"],
    ["[v, v]", "([first], [, last]) => [first, last]"],
    ["[v]", "(a, b) => (b[0][1] % 16 === 2 ? [...a, ...b] : a)"],
  );
  return chain(`map((v) => [${key}, ${value}])`, `reduceByKey(${reducer}, 1)`, "values()", "collect()");
}

/** A few inputs become many rows, which go through slow functions and calls. Some must stay in their task. */
export function fanOutAction(f: Functions, numbers: Dataset): string {
  const { choices } = f;
  const list = (element: string) => `Array.from({ length: 20 + (n % 3) * 20 }, (_, i) => ${element})`;
  const fanOut = choices.pick(
    `flatMap((n) => ${list("({ n, i, tags: [i] })")})`,
    "map((n) => ({ n, i: 0, tags: [n] })).flatMapAsync(async (row) => [row, row])",
    `flatMap((n) => ${list("({ n, i, tags: [i] })")}.flatMap((row) => [row, row]))`,
    `flatMap((n) => { const tags = [n]; return ${list("({ n, i, tags })")}; })`,
    `flatMap((n) => ${list("({ n, i, get tags() { return [i]; } })")})`,
    "flatMap(function* (n) { const tags = []; for (let i = 0; i < 40; i++) { tags[0] = i; yield { n, i, tags }; } })",
    `keyBy((n) => n).flatMapValues((n) => ${list("[i]")}).map(([n, tags]) => ({ n, i: tags[0], tags }))`,
  );
  const slow = "for (let k = 0; k < 2; k++) row.tags[0]++;";
  const step = () =>
    choices.pick(
      `map((row) => { ${slow} return { ...row, tags: [...row.tags] }; })`,
      "filter((row) => { for (const tag of row.tags) if (tag % 3 === 0) return false; return true; })",
      "flatMap((row) => row.tags.flatMap((tag) => [0, 1].map((i) => ({ n: row.n, i, tags: [tag] }))))",
      "mapAsync(async (row) => row)",
    );
  const first = `map((row) => { ${slow} return { n: row.n, i: row.i, tags: [row.tags[0]] }; })`;
  const action = choices.pick("collect()", "count()", "cache().collect()", "map((row) => row.tags[0]).sum()");
  return chain(numbers.code, fanOut, first, step(), step(), action);
}

/** Returns a fold over plain arrays, long enough for `map` to become a loop. Some arrays have holes or a subclass. */
export function mappingAction({ choices }: Functions, numbers: Dataset): string {
  const odd = choices.pick(
    "[i, , 2]",
    "[]",
    "[i, void 0]",
    "Float64Array.of(i)",
    '"ab"',
    "[0.5, 1, 2]",
    "new Array(2)",
  );
  const rows = narrow(numbers, NUMBER, `map((i) => (i % 100 === 99 && i > 1100 ? ${odd} : [i, 1, 2]))`);
  const callback = choices.pick(
    "(x) => x / 2",
    "(x, d) => [x, d]",
    "(x, d, all) => all.length",
    "(x, d, all) => (all[2] = d + 1)",
  );
  const source = choices.oneIn(2) ? rows.code : chain(rows.code, "cache()");
  const action = choices.pick(
    "reduce((a, b) => b)",
    "cache().collect()",
    "reduce((a, b) => b.map((x, d) => a[d] ?? x))",
  );
  return chain(source, `map((v) => v.map(${callback}))`, action);
}

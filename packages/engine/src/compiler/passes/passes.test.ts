import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { describe, expect, it, onTestFinished } from "vitest";
import type { OptimizationName, OptimizeOption } from "../../lib/optimizations.js";
import type { RDD } from "../../rdd/rdd.js";

interface Order {
  id: number;
  price: number;
  tags: string[];
  x: number[];
  typed: Float64Array;
}

const orders = (): Order[] =>
  Array.from({ length: 300 }, (_, id) => ({
    id,
    price: id % 7,
    tags: [`t${id % 3}`],
    x: Array.from({ length: 10 + (id % 2) }, (_, d) => id + d),
    typed: Float64Array.of(id, 0.5),
  }));

type Program = (rdd: RDD<Order>) => RDD<unknown>;

async function run(program: Program, optimize: OptimizeOption) {
  const rdd = program(new LocalContext(2, optimize).parallelize(orders(), 2));
  const passes = [...(await rdd.explain()).matchAll(/passes: ([^)]*)/g)].flatMap((match) => match[1]?.split(", "));
  return { rows: await rdd.collect(), passes };
}

const CASES: readonly (readonly [OptimizationName, applies: Program[], doesNotApply: Program[]])[] = [
  [
    "columnPruning",
    [
      (rdd) => rdd.map((o) => o.id * o.price),
      (rdd) => rdd.filter(({ tags }) => tags.push("new") > 1).map((o) => o.tags),
    ],
    [(rdd) => rdd.map((o) => Object.keys(o)), (rdd) => rdd.map((o) => o.id++ + o.id)],
  ],
  [
    "lateMaterialization",
    [
      (rdd) => rdd.filter((o) => o.price > 1),
      (rdd) => rdd.filter((o) => o.price > 1).map((o) => Object.keys(o)),
      (rdd) => rdd.sortBy((o) => o.price),
      (rdd) => rdd.filter((o) => [1, 3].some((price) => price === o.price)),
      // The pass fires, but its guard sends batches to the original loop because the filter reads a mutable column.
      (rdd) => rdd.filter((o) => o.tags.push("new") > 1),
    ],
    [(rdd) => rdd.filter((o) => ++o.price > 1)],
  ],
  [
    "bufferReuse",
    [(rdd) => rdd.map(({ x }) => x.map((v) => v * 2)), (rdd) => rdd.map(({ typed, x }) => [typed.slice(), x.length])],
    [
      (rdd) => rdd.map(({ x }) => x),
      (rdd) => rdd.map(({ typed }) => typed.subarray(1)),
      (rdd) =>
        rdd
          .map(
            ({ x }) =>
              () =>
                x.length,
          )
          .mapPartitions((all) => [...all].map((length) => length())),
    ],
  ],
  [
    "scalarReplacement",
    [(rdd) => rdd.map((o) => ({ id: o.id, at: [o.x, o.x] })), (rdd) => rdd.map((o) => [o.price, { o }]).groupByKey()],
    [(rdd) => rdd.map((o) => (o.id > 1 ? { a: 1 } : { b: 2 })), (rdd) => rdd.map((o) => ({ 2: o.id, 1: o.price }))],
  ],
];

describe.each(CASES)("%s", (name, applies, doesNotApply) => {
  it.each(applies)("applies to %s without changing the result, and can be disabled", async (program) => {
    const optimized = await run(program, true);
    const unoptimized = await run(program, false);
    expect(optimized.passes).toContain(name);
    expect(new Set(unoptimized.passes)).toEqual(new Set(["none"]));
    expect(optimized.rows).toEqual(unoptimized.rows);
    expect((await run(program, { disable: [name] })).passes).not.toContain(name);
  });

  it.each(doesNotApply)("does not apply to %s", async (program) => {
    expect((await run(program, true)).passes).not.toContain(name);
  });
});

it.each([
  ["a closure", "() => o.price"],
  ["a getter", "((view) => () => view.price)({ get price() { return o.price; } })"],
  ["a generator", "((prices) => () => prices.next().value)((function* () { yield o.price; })())"],
  ["a class field", "((View) => () => new View().price)(class { price = o.price; })"],
])("lets %s that a filter keeps see a later change to the row", async (_, reader) => {
  const keep = new Function("o", `globalThis.readPrice = ${reader}; return true;`) as (o: Order) => boolean;
  const change = new Function("o", "o.price = -o.id - 1; return globalThis.readPrice();") as (o: Order) => number;
  onTestFinished(() => void Reflect.deleteProperty(globalThis, "readPrice"));
  const { rows } = await run((rdd) => rdd.filter(keep).map(change), true);
  expect(rows).toEqual(orders().map(({ id }) => -id - 1));
});

it.each([
  ["deep", `${"{ children: [".repeat(40)}o.id${"] }".repeat(40)}`],
  ["wide", `{ ${Array.from({ length: 3000 }, (_, at) => `field${at}: o.id`)} }`],
])("stores and shuffles a literal that is too %s for columns", async (_, literal) => {
  const make = new Function("o", `return ${literal};`) as (o: Order) => object;
  const pair = new Function("o", `return [o.id, ${literal}];`) as (o: Order) => [number, object];
  const few = (rdd: RDD<Order>) => rdd.filter((o) => o.id < 3);
  const expected = orders().slice(0, 3).map(make);
  expect((await run((rdd) => few(rdd).map(make), true)).rows).toEqual(expected);
  expect((await run((rdd) => few(rdd).map(pair).partitionBy(1).values(), true)).rows).toEqual(expected);
});

it("shuffles rows that are nested in one more pair by each of 70 stages", async () => {
  let rdd: RDD<unknown> = new LocalContext(1).range(0, 100, 1, 1);
  let expected: unknown[] = Array.from({ length: 100 }, (_, id) => id);
  for (let stage = 0; stage < 70; stage++) {
    rdd = rdd.keyBy(() => 0).partitionBy(1);
    expected = expected.map((row) => [0, row]);
  }
  expect(await rdd.collect()).toEqual(expected);
});

it("shows the complete record when a function throws on a projected row", async () => {
  const rows = new LocalContext(1).parallelize(
    [
      [1, { id: 7, user: { name: "a" } }],
      [2, { id: 8, user: null }],
    ] as [number, { id: number; user: { name: string } | null }][],
    1,
  );
  const names = rows.values().map((value) => (value.user as { name: string }).name);
  expect(await names.explain()).toContain("columnPruning");
  await expect(names.collect()).rejects.toMatchObject({ details: { record: "{ id: 8, user: null }" } });
});

it("rejects a promise that a function returns for any row, not only the last", async () => {
  const rows = new LocalContext(1).range(0, 3, 1, 1).map((x) => (x === 1 ? Promise.resolve(x) : x) as number);
  await expect(rows.count()).rejects.toMatchObject({ code: "PROMISE_IN_SYNC_FUNCTION" });
});

/** No function or method of a library ignores an argument. */

import { expect, it } from "vitest";
import * as cluster from "volley/cluster";
import * as consensus from "volley/consensus";
import * as graph from "volley/graph";
import * as mapreduce from "volley/mapreduce";
import * as ml from "volley/ml";
import * as postgres from "volley/postgres";
import * as sql from "volley/sql";
import * as streaming from "volley/streaming";
import * as testing from "volley/testing";
import { LIBRARIES } from "../../../scripts/workspace.mjs";
import { startFixture } from "../../data/formats/kit.ts";
import { errorOf } from "./kit.ts";

const { vc } = await startFixture();
const session = await sql.SqlSession.create(vc);
const ENTRIES = { cluster, consensus, graph, mapreduce, ml, postgres, sql, streaming, testing };

/** These take any number of arguments. */
const VARIADIC = new Set(
  `coalesce createMap concat countDistinct expr identifier isin partitionBy orderBy select drop describe dropDuplicates repartition
  groupBy rollup cube union sql sparkSql sparkExpr concatWs greatest least array
  dropFields selectExpr toDF summary arraysZip formatString mapConcat struct agg sort sortWithinPartitions repartitionByRange Column.alias CaseWhen.alias
  GroupedData.sum GroupedData.avg GroupedData.min GroupedData.max PivotedData.sum PivotedData.avg PivotedData.min PivotedData.max`.split(
    /\s+/,
  ),
);

type Callable = readonly [name: string, owner: object, call: Function];

/** Returns the functions of an object and its prototypes. A class contributes its static and its instance methods. */
function callablesOf(owner: object, target: object | null = owner): Callable[] {
  if (target === null || [Object.prototype, Function.prototype, Array.prototype].includes(target)) return [];
  const own = Object.getOwnPropertyNames(target).flatMap((name): Callable[] => {
    const { value } = Object.getOwnPropertyDescriptor(target, name)!;
    if (typeof value !== "function" || name === "constructor" || name === "toJSON") return [];
    return /^class\b/.test(String(value))
      ? [...callablesOf(value), ...callablesOf(value.prototype)]
      : [[name, owner, value]];
  });
  return [...own, ...callablesOf(owner, Object.getPrototypeOf(target))];
}

async function expectChecks(target: object): Promise<void> {
  const callables = callablesOf(target).filter(
    ([name, owner]) => !VARIADIC.has(name) && !VARIADIC.has(`${owner.constructor.name}.${name}`),
  );
  expect(callables).not.toEqual([]);
  for (const [name, owner, call] of callables) {
    const outcome = await (async () => call.apply(owner, new Array(12).fill("surplus")))().catch((error) => error);
    expect.soft(outcome, name).toMatchObject({
      code: "INVALID_ARGUMENT",
      message: expect.stringMatching(/takes (no arguments|at most \d+ argument)/),
    });
  }
}

it("covers every library whose exports are for programs", () => {
  expect([...Object.keys(ENTRIES), "extend", "formats", "schema"].sort()).toEqual([...LIBRARIES].sort());
});

it.each(Object.entries(ENTRIES))("every export of %s rejects a surplus argument", (_, entry) =>
  expectChecks({ ...entry }),
);

it("so do the objects that the exports return", async () => {
  const stream = streaming.readStream(vc, streaming.memorySource<number>());
  const query = await stream.writeStream({ sink: streaming.memorySink() });
  const stage = ml.standardScaler({ inputCol: "x", outputCol: "y" });
  const objects = [
    ...[session.udf, session.catalog, stream, stream.groupByKey((x) => x), streaming.memorySource(), query],
    ...[stage, await stage.fit(vc.parallelize([{ x: [1] }, { x: [2] }], 1)), ml.regressionEvaluator()],
    mapreduce.mapReduce({ mapper: () => [] }),
  ];
  for (const object of objects) await expectChecks(object);
  await query.stop();
});

it("a function can still be the callback of an array method", async () => {
  const [one, two] = [1, 2].map(sql.lit);
  expect(
    await session
      .range(1)
      .select(() => ({ one: one!, two: two! }))
      .collect(),
  ).toEqual([{ one: 1, two: 2 }]);
});

it("union and range use all their arguments", async () => {
  const ids = async (frame: sql.DataFrame<{ id: number }>) => (await frame.collect()).map(({ id }) => id).sort();
  expect(await ids(session.range(1).union(session.range(1, 6, 4), session.range(9, 6, -2)))).toEqual([0, 1, 5, 7, 9]);
  expect(() => session.range(0, 5, 0)).toThrow(/step/);
});

it.each<[string, object, unknown[]]>([
  ["select", session.range(1), [() => ({}), "id"]],
  ["orderBy", session.range(1), ["id", { ascending: false }]],
  ["union", session.range(1), [session.range(1), "all"]],
  ["show", session.range(1), [{}, { truncate: false }]],
  ["sql", session, ["select $a", { a: 1 }, { b: 2 }]],
])("%s rejects an argument that its overload does not use", async (name, target, args) => {
  const error = await errorOf(() => Reflect.apply(Reflect.get(target, name), target, args));
  expect(error).toMatchObject({ code: "INVALID_ARGUMENT", message: expect.stringContaining(name) });
});

/** Golden plans. DuckDB optimizes each query over declared tables, and the rules plan it without running anything. */

import { describe, expect, it } from "vitest";
import { Analyzer } from "../analysis/analyzer.js";
import { optimize } from "../analysis/optimize.js";
import { withTables } from "../base/sql-text.js";
import { NameGenerator, TABLE_FUNCTION } from "../logical/builder.js";
import { inputsOf, type LogicalNode } from "../logical/nodes.js";
import { scalarType } from "../types/sql-type.js";
import type { PlannerSettings } from "./context.js";
import { explainPlan } from "./explain.js";
import {
  type Measurement,
  partitionCount,
  type Relation,
  type ScanSource,
  type Stage,
  stagesOf,
  taskCount,
} from "./physical.js";
import { planQuery } from "./plan-query.js";

const MIB = 2 ** 20;
const TABLES = {
  big: { count: 8, bytes: 1000 * MIB },
  medium: { count: 4, bytes: 200 * MIB },
  small: { count: 2, bytes: 8 * MIB },
  tiny: { count: 1, bytes: 1000 },
};
const SETTINGS = {
  autoBroadcastJoinThreshold: undefined,
  broadcastShare: 1 / 2,
  maxPartitionBytes: undefined,
  shufflePartitions: undefined,
  slots: 4,
};

type Plan = (measurements?: ReadonlyMap<string, Measurement>, settings?: Partial<PlannerSettings>) => Relation;

/** Returns a function that plans the query for given measurements. Each table has the integer columns k, v and w. */
function planner(query: string, tables: Record<string, { count: number; bytes: number }> = TABLES): Promise<Plan> {
  return Analyzer.using("UTC", async (analyzer) => {
    const columns = ["k", "v", "w"].map((name) => ({ name, type: scalarType("INTEGER") }));
    const sourceOfTable = new Map<number, ScanSource>();
    const views = [];
    for (const [name, size] of Object.entries(tables)) {
      const id = await analyzer.declareTable(columns, size.bytes / 12);
      sourceOfTable.set(id, {
        kind: "partitions",
        label: name,
        cheap: name === "tiny",
        rows: size.bytes / 12,
        ...size,
      });
      views.push({ name, sql: `FROM ${TABLE_FUNCTION}(${id})` });
    }
    const sql = withTables(views, query);
    const width = (await analyzer.columnsOf(sql)).length;
    const parameters = { values: {}, types: {} };
    const plan = await optimize(analyzer, {
      sql,
      width,
      parameters,
      names: new NameGenerator(),
      columnsOfTable: () => ["k", "v", "w"],
    });
    const scansOf = (node: LogicalNode): [string, ScanSource][] =>
      node.kind === "scan" ? [[node.id, sourceOfTable.get(node.table) as ScanSource]] : inputsOf(node).flatMap(scansOf);
    const sources = new Map(scansOf(plan.node));
    return (measurements = new Map(), settings = {}) =>
      planQuery(plan, { settings: { ...SETTINGS, ...settings }, sources, measurements });
  });
}

const runnable = (root: Relation) => stagesOf(root).filter(({ dependencies }) => dependencies.length === 0);

it("plans each kind of operator as in the golden file", async () => {
  const queries = [
    "select k + 1 from big where v > 0 union all select k from small",
    "select k, sum(v), avg(w) from big group by k",
    "select k, median(v) from big group by k",
    "select k, v, count(*) from big group by rollup (k, v)",
    "select big.v, tiny.v from big join tiny using (k)",
    "select big.v, small.v from big join small using (k)",
    "select k, sum(big.v), sum(medium.v) from big join medium using (k) group by k",
    "select big.k, count(*) from medium left join big using (k) group by big.k",
    "select small.v, big.v from small left join big using (k)",
    "select v from big where k not in (select k from medium)",
    "with t as materialized (select k, sum(v) s from big group by k) select a.s, b.s from t a join t b using (k)",
    "select rank() over (partition by k order by v), sum(v) over (partition by k, w), max(v) over (partition by w) from big",
    "select distinct v from big",
    "select k from big intersect all select v from medium",
    "select k from big order by v desc limit 10 offset 5",
    "select k from big order by v",
    "select k, row_number() over (order by v) from big where w = 1",
  ];
  const sections = [];
  for (const query of queries) sections.push(`-- ${query}\n${explainPlan((await planner(query))())}\n`);
  await expect(sections.join("\n")).toMatchFileSnapshot("plans.golden.txt");
});

it("plans joins of a terabyte on 200 slots as in the golden file", async () => {
  const tables = {
    events: { count: 8000, bytes: 2 ** 40 },
    // Many small files, so that each task has little to shuffle.
    logs: { count: 8000, bytes: 10_000 * MIB },
    users: { count: 200, bytes: 20_000 * MIB },
    products: { count: 25, bytes: 100 * MIB },
    shops: { count: 2, bytes: 8 * MIB },
  };
  const queries = [
    "select logs.v, products.v from logs join products using (k)",
    "select logs.v, shops.v from logs join shops using (k)",
    "select events.v, shops.v from events join shops using (k)",
    "select events.v, products.v from events join products using (k)",
    "select events.v, users.v from events join users using (k)",
    "select events.v, products.v, products.w from events join products using (k) where products.v = 1",
    "select shops.v from shops where not exists (from events where events.k = shops.k and events.v > shops.v)",
    "select v, count(*) from events group by v order by 2 desc limit 10",
  ];
  const settings = { slots: 200, slotMemory: 1600 * MIB };
  const sections = [];
  for (const query of queries)
    sections.push(`-- ${query}\n${explainPlan((await planner(query, tables))(undefined, settings))}\n`);
  await expect(sections.join("\n")).toMatchFileSnapshot("large-plans.golden.txt");
});

it("finishes a small aggregate in the task that sorts it, but not one that a later operator may need to be spread", async () => {
  const stagesAfter = async (query: string, bytes: number) => {
    const plan = await planner(query);
    const result = plan(new Map([[runnable(plan())[0]!.id, { bytes }]]));
    return [...stagesOf(result), result].map(taskCount);
  };
  const sorted = "select k, sum(v) from big group by k order by 2";
  expect(await stagesAfter(sorted, 1000)).toEqual([8, 1]);
  expect(await stagesAfter(sorted, 5 * MIB)).toEqual([8, 4, 1]);
  expect(await stagesAfter("select k, sum(v) + random() from big group by k order by 2", 1000)).toEqual([8, 4, 1]);
  expect(await stagesAfter("select k, sum(v) from big group by k", 1000)).toEqual([8, 4]);
});

describe("a join is chosen by the measured size of the smaller side", () => {
  const strategyAfter = (plan: Plan, bytes: number, settings: Partial<PlannerSettings> = {}) => {
    const [first, ...others] = runnable(plan(undefined, settings));
    expect(others).toEqual([]);
    return /\w+Join/.exec(explainPlan(plan(new Map([[(first as Stage).id, { bytes }]]), settings)))?.[0];
  };

  it("shuffles a side whose copies for all tasks turn out to cost more than a shuffle", async () => {
    const plan = await planner("select big.v, small.v from big join small using (k)");
    expect([strategyAfter(plan, 40 * MIB), strategyAfter(plan, 100 * MIB)]).toEqual(["BroadcastJoin", "ShuffleJoin"]);
  });

  it("keeps to a threshold that the user has set", async () => {
    const plan = await planner("select big.v, small.v from big join small using (k)");
    const settings = { autoBroadcastJoinThreshold: 150 * MIB, slotMemory: MIB };
    expect([150 * MIB, 150 * MIB + 1].map((bytes) => strategyAfter(plan, bytes, settings))).toEqual([
      "BroadcastJoin",
      "ShuffleJoin",
    ]);
  });

  it("shuffles a side whose hash table does not fit in its share of a slot's memory", async () => {
    const plan = await planner("select big.v, small.v from big join small using (k)");
    const strategies = [200 * MIB, 100 * MIB].map((slotMemory) => strategyAfter(plan, 30 * MIB, { slotMemory }));
    expect(strategies).toEqual(["BroadcastJoin", "ShuffleJoin"]);
  });

  it("adds up the hash tables that one task holds", async () => {
    const plan = await planner("select a.w, b.w from big join small a on big.k = a.k join small b on big.v = b.v");
    const joins = (slotMemory: number) => explainPlan(plan(undefined, { slotMemory })).match(/\w+Join/g);
    expect(joins(100 * MIB)).toEqual(["BroadcastJoin", "BroadcastJoin"]);
    expect(joins(60 * MIB)).toEqual(["BroadcastJoin", "ShuffleJoin"]);
  });

  it("broadcasts a side that turns out smaller than its estimate", async () => {
    const plan = await planner("select big.v, medium.v from big join medium using (k)");
    expect([strategyAfter(plan, MIB), strategyAfter(plan, 200 * MIB)]).toEqual(["BroadcastJoin", "ShuffleJoin"]);
  });

  it("shuffles both sides at once if broadcasts are off", async () => {
    const plan = await planner("select big.v, tiny.v from big join tiny using (k)");
    expect(runnable(plan(undefined, { autoBroadcastJoinThreshold: -1 }))).toHaveLength(2);
  });

  it("never lets each task evaluate a side that is random", async () => {
    const plan = await planner("select big.v, r from big join (select k, random() r from tiny) using (k)");
    expect(explainPlan(plan())).toContain("Read all of stage 1");
  });
});

it("sizes a shuffle by the slot's memory, and shuffles again if it turns out much larger", async () => {
  const plan = await planner("select k, sum(v) from medium group by k");
  const counts = (root: Relation) => stagesOf(root).map(partitionCount);
  const settings = { slotMemory: 40 * MIB };
  expect([counts(plan()), counts(plan(undefined, settings))]).toEqual([[4], [10]]);
  const { id } = runnable(plan(undefined, settings))[0]!;
  const after = (bytes: number) => counts(plan(new Map([[id, { bytes }]]), settings));
  expect([after(90 * MIB), after(500 * MIB)]).toEqual([[10], [10, 100]]);
});

it("runs more tasks of a limit only while it lacks rows", async () => {
  const plan = await planner("select k from big where v > 0 limit 10");
  const after = (rows: number) =>
    stagesOf(plan(new Map([[runnable(plan())[0]!.id, { bytes: 1, rows }]]))).map(taskCount);
  expect([after(10), after(9)]).toEqual([[1], [1, 4]]);
});

it("divides a sort into ranges by the weights of the samples", async () => {
  const plan = await planner("select k from big order by v");
  const settings = { shufflePartitions: 2 };
  const sample = stagesOf(plan(undefined, settings)).find(({ output }) => output.kind === "sample") as Stage;
  const samples = [
    { key: "03", weight: 2 },
    { key: "01", weight: 10 },
    { key: "02", weight: 2 },
  ];
  const ranges = stagesOf(plan(new Map([[sample.id, { bytes: 0, samples }]]), settings)).at(-1);
  expect(ranges?.output).toMatchObject({ partition: "CASE WHEN sort_key <= unhex('01') THEN 0 ELSE 1 END" });
});

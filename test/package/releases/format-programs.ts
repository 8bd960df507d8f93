/** Like programs.ts, for the formats that the recording 0.1.0.json.gz lacks. Do not change them. */

import { join } from "node:path";
import type { VolleyContext } from "volley";
import { startReplica } from "volley/consensus";
import * as F from "volley/sql";
import { iterableSource, memorySink, readStream } from "volley/streaming";
import { SECRET } from "./programs.ts";

/** Each list is one block. Together they have every type of column, and rows that have none. */
export const BLOCKS: unknown[][] = [
  Array.from({ length: 300 }, (_, id) => ({
    id,
    half: id / 2,
    big: BigInt(id),
    name: `n${id % 3}`,
    isOdd: id % 2 > 0,
  })),
  [
    [new Date(7), new Uint8Array([1, 2]), Buffer.from("é"), new Float32Array([0.5]), [1, null], { a: undefined }],
    [null, new Uint8Array(0), Buffer.alloc(0), new Float32Array([2]), [], { a: "x" }],
  ],
  [1, "𝄞", null, undefined, -0, Number.NaN, 2n ** 70n, new Map([[1, new Set(["a"])]]), /a/g],
];

export const STORED_KEYS = [-1, 0.5, "é𝄞", true, 2n ** 70n, new Date(7), new Uint8Array([7]), [7, "a"], { id: null }];

/** Returns the positions of the keys that the stream has not seen in an earlier run. */
export async function newKeys(vc: VolleyContext, directory: string, keys: readonly unknown[]) {
  const sink = memorySink<number>();
  const query = await readStream(vc, iterableSource([...keys.entries()]))
    .dropDuplicates(([, key]) => key as never)
    .map(([position]) => position)
    .writeStream({ sink, checkpointLocation: join(directory, "keys"), trigger: { availableNow: true } });
  await query.awaitTermination();
  return sink.batches.flatMap(({ rows }) => rows);
}

/** Adds to the total of a cluster with one member, and returns the new total. Its directory has a snapshot and a log. */
export async function addOnReplica(directory: string, protocol: "raft" | "paxos", amounts: readonly number[]) {
  const replica = await startReplica({
    id: "a",
    peers: { a: "http://127.0.0.1:7101" },
    listen: false,
    dir: join(directory, protocol),
    secret: SECRET,
    protocol,
    snapshotEvery: 3,
    electionTimeoutMs: 50,
    stateMachine: { initial: () => 0, apply: (total, amount: number) => ({ state: total + amount, result: null }) },
  });
  try {
    for (const amount of amounts) await replica.propose(amount);
    return await replica.read((total) => total);
  } finally {
    await replica.close();
  }
}

export function durableSquares(vc: VolleyContext, directory: string) {
  return vc
    .range(0, 4, 1, 2)
    .map((n) => n * n)
    .durable(join(directory, "durable-rdd"));
}

type Sale = { day: string; total: number };

/** A query with most kinds of steps and of columns. It returns the total of each day. */
function dailyTotals(session: F.SqlSession, sales: F.DataFrame<Sale>) {
  sales
    .where((c) => c.total.gt(0).and(c.day.like("%day").or(c.day.isin("a", "b"))))
    .withColumn("rank", (c) => F.rowNumber().over(F.Window.partitionBy(c.day).orderBy(c.total.desc())))
    .withColumn("sizes", (c) => F.transform(F.array(c.total), (total) => total.plus(1)))
    .withColumn("both", (c) => F.struct({ rank: c.rank, size: F.size(c.sizes) }))
    .select((c) => ({
      day: F.sparkExpr<string>`lower(${c.day})`,
      total: F.when(c.both.getField("size").eq(1), F.expr<number>`${c.total} * ${1}`).otherwise(0),
    }))
    .fillna(0)
    .createOrReplaceTempView("checked");
  const checked = session.sparkSql<Sale>("select day, total from checked where total / 2 > :least", { least: 0 });
  const days = session.sql<{ day: string }>`select distinct day from ${sales}`;
  return checked
    .join(days, "day", "semi")
    .groupBy("day")
    .agg((c) => ({ total: F.sum(c.total).cast("double") }));
}

export async function durableTotals(session: F.SqlSession, directory: string) {
  const sales = session.range(1, 3).select((c) => ({ day: F.lit("monday"), total: c.id }));
  return (await dailyTotals(session, sales).rdd()).durable(join(directory, "durable-query"));
}

export function sell(session: F.SqlSession, directory: string, day: string) {
  return session.createDataFrame([{ day, total: 5 }]).write.delta(join(directory, "sales"), { mode: "append" });
}

export function refreshTotals(session: F.SqlSession, directory: string) {
  const totals = dailyTotals(session, session.read.delta<Sale>(join(directory, "sales")));
  return F.DeltaTable.forPath(session, join(directory, "totals")).refresh(totals, { by: "day" });
}

export async function writeFormats(vc: VolleyContext, directory: string): Promise<void> {
  await vc.union(BLOCKS.map((rows) => vc.parallelize(rows, 1))).saveAsObjectFile(join(directory, "objects"));
  await newKeys(vc, directory, STORED_KEYS);
  for (const protocol of ["raft", "paxos"] as const) await addOnReplica(directory, protocol, [1, 2, 3, 4]);
  await durableSquares(vc, directory);
  const session = await F.SqlSession.create(vc);
  await durableTotals(session, directory);
  await sell(session, directory, "monday");
  await refreshTotals(session, directory);
}

/**
 * Stores the rows of each operator with `durable`, in a directory of its own below the one that the argument names.
 * stored-operators.gz has what bd6317e3 stored for this program, so do not change these calls.
 */

import { join } from "node:path";
import { HashPartitioner, VolleyContext } from "volley";

const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
const pairs = () => vc.range(0, 8, 1, 2).map((n) => [n % 2, n]);
const add = (a, b) => a + b;
const memoizeIn = (name) => ({ memoize: { path: join(process.argv[2], "memos", name) } });

const OPERATORS = {
  aggregateByKey: () => pairs().aggregateByKey(0, add, add),
  broadcastJoin: () => pairs().broadcastJoin(pairs()),
  broadcastLeftOuterJoin: () => pairs().broadcastLeftOuterJoin(pairs()),
  cache: () => pairs().cache(),
  cartesian: () => pairs().cartesian(pairs()),
  coalesce: () => pairs().coalesce(1),
  cogroup: () => pairs().cogroup(pairs()),
  combineByKey: () => pairs().combineByKey((n) => n, add, add),
  countApproxDistinctByKey: () => pairs().countApproxDistinctByKey(0.1),
  distinct: () => pairs().distinct(),
  filter: () => pairs().filter(([key]) => key > 0),
  filterAsync: () => pairs().filterAsync(async ([key]) => key > 0),
  filterByRange: () => pairs().filterByRange(0, 1),
  flatMap: () => pairs().flatMap(([key, n]) => [key, n + 1]),
  flatMapAsync: () => pairs().flatMapAsync(async (pair) => pair),
  flatMapValues: () => pairs().flatMapValues((n) => [n, n]),
  foldByKey: () => pairs().foldByKey(0, add),
  fullOuterJoin: () => pairs().fullOuterJoin(pairs()),
  glom: () => pairs().glom(),
  groupBy: () => pairs().groupBy(([key]) => key),
  groupByKey: () => pairs().groupByKey(),
  intersection: () => pairs().intersection(pairs()),
  join: () => pairs().join(pairs()),
  keyBy: () => pairs().keyBy(([, n]) => n),
  keys: () => pairs().keys(),
  leftOuterJoin: () => pairs().leftOuterJoin(pairs()),
  limit: () => pairs().limit(3),
  mapAsync: () => pairs().mapAsync(async (pair) => pair),
  mapChunksAsync: () => pairs().mapChunksAsync(2, async (rows) => rows),
  mapPartitions: () => pairs().mapPartitions((rows) => rows),
  mapPartitionsAsync: () => pairs().mapPartitionsAsync(async (rows) => rows),
  mapPartitionsWithIndex: () => pairs().mapPartitionsWithIndex((index) => [index]),
  mapValues: () => pairs().mapValues((n) => n + 1),
  memoize: () => pairs().mapAsync(async (pair) => pair, memoizeIn("all")),
  memoizeFilter: () => pairs().filterAsync(async ([key]) => key > 0, memoizeIn("filtered")),
  memoizeSorted: () =>
    pairs()
      .sortByKey()
      .mapAsync(async (pair) => pair, memoizeIn("sorted")),
  parallelize: () => vc.parallelize([{ id: 1 }, { id: 2 }], 2),
  partitionBy: () => pairs().partitionBy(new HashPartitioner(2)),
  randomSplit: () => pairs().randomSplit([1, 1], 7)[0],
  reduceByKey: () => pairs().reduceByKey(add),
  repartition: () => pairs().repartition(3),
  repartitionAndSort: () => pairs().repartitionAndSortWithinPartitions(new HashPartitioner(2)),
  rightOuterJoin: () => pairs().rightOuterJoin(pairs()),
  sample: () => pairs().sample(false, 0.5, 7),
  sliding: () => pairs().sliding(2),
  sortBy: () => pairs().sortBy(([, n]) => n),
  sortByDescending: () => pairs().sortBy(([, n]) => n, { ascending: false }),
  sortByKey: () => pairs().sortByKey(),
  subtract: () => pairs().subtract(pairs()),
  subtractByKey: () => pairs().subtractByKey(pairs()),
  union: () => pairs().union(pairs()),
  values: () => pairs().values(),
  zip: () => pairs().zip(pairs()),
  zipPartitions: () => pairs().zipPartitions(pairs(), (left, right) => [...left, ...right]),
  zipWithIndex: () => pairs().zipWithIndex(),
  zipWithUniqueId: () => pairs().zipWithUniqueId(),
};

for (const [name, create] of Object.entries(OPERATORS)) await (await create()).durable(join(process.argv[2], name));
await vc.stop();

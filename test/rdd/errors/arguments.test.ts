/** Invalid arguments are rejected at the call, before anything runs. */

import { fileURLToPath } from "node:url";
import { HashPartitioner, RangePartitioner, type RDD, StorageLevel, VolleyContext } from "volley";
import { errorSuite } from "./kit.ts";

const FILE = fileURLToPath(import.meta.url);

/** Bypasses the type checker, as a plain JavaScript caller would. */
const wrong = (value: unknown) => value as never;

errorSuite(
  "arguments",
  FILE,
  (rejects) => {
    for (const bad of [0, -1, 1.5, Number.NaN, 2 ** 53, wrong("4")]) {
      const expected = {
        code: "INVALID_ARGUMENT",
        says: /numPartitions must be an integer from 1 to \d+, not /,
      } as const;
      rejects(`parallelize into ${bad} partitions`, expected, (vc) => vc.parallelize([1], bad));
      rejects(`range in ${bad} partitions`, expected, (vc) => vc.range(0, 1, 1, bad));
      rejects(`repartition(${bad})`, expected, (vc) => vc.range(0, 1).repartition(bad));
      rejects(`coalesce(${bad})`, expected, (vc) => vc.range(0, 1).coalesce(bad));
      rejects(`distinct(${bad})`, expected, (vc) => vc.range(0, 1).distinct(bad));
      rejects(`sortBy into ${bad} partitions`, expected, (vc) =>
        vc.range(0, 1).sortBy((x) => x, { numPartitions: bad }),
      );
    }
    rejects(
      "new VolleyContext",
      { code: "INVALID_ARGUMENT", says: /create a context with `await VolleyContext.create/ },
      () => Reflect.construct(VolleyContext, [{ master: "local" }]),
    );
    rejects("reduceByKey into 0 partitions", { code: "INVALID_ARGUMENT", says: /numPartitions/ }, (vc) =>
      pairs(vc).reduceByKey((a, b) => a + b, 0),
    );
    rejects("join into 1.5 partitions", { code: "INVALID_ARGUMENT", says: /numPartitions/ }, (vc) =>
      pairs(vc).join(pairs(vc), 1.5),
    );
    rejects(
      "groupByKey with a string",
      { code: "INVALID_ARGUMENT", says: /number of partitions or a Partitioner/ },
      (vc) => pairs(vc).groupByKey(wrong("x")),
    );
    rejects("join by the name of a field", { code: "INVALID_ARGUMENT", says: /call keyBy on both sides/ }, (vc) =>
      pairs(vc).join(pairs(vc), wrong("id")),
    );
    rejects("minPartitions 0", { code: "INVALID_ARGUMENT", says: /minPartitions/ }, (vc) => vc.textFile("x", 0));
    rejects(
      "a HashPartitioner of 1.5",
      { code: "INVALID_ARGUMENT", says: /numPartitions must be an integer/ },
      () => new HashPartitioner(1.5),
    );
    rejects(
      "a HashPartitioner of -1",
      { code: "INVALID_ARGUMENT", says: /numPartitions must be an integer/ },
      () => new HashPartitioner(-1),
    );
    rejects(
      "partitionBy a HashPartitioner of 0",
      { code: "INVALID_ARGUMENT", says: /0 partitions cannot hold any rows/ },
      (vc) => pairs(vc).partitionBy(new HashPartitioner(0)),
    );
    rejects(
      "a RangePartitioner with a getPartition",
      { code: "INVALID_ARGUMENT", says: /extend Partitioner/ },
      (vc) => {
        class Odd extends RangePartitioner {
          override getPartition = () => 1;
        }
        return pairs(vc).partitionBy(new Odd(2, pairs(vc)));
      },
    );
    rejects(
      "partitionBy without an argument",
      { code: "INVALID_ARGUMENT", says: /partitionBy takes a number of partitions or a Partitioner/ },
      (vc) => pairs(vc).partitionBy(wrong(undefined)),
    );
    rejects(
      "a RangePartitioner used before an action",
      { code: "INVALID_ARGUMENT", says: /not known before an action/ },
      (vc) => new RangePartitioner(2, pairs(vc)).getPartition("a"),
    );

    rejects(
      "sample with a negative fraction",
      { code: "INVALID_ARGUMENT", says: /fraction must be a number from 0 to 1, not -0.1/ },
      (vc) => vc.range(0, 9).sample(false, -0.1),
    );
    rejects(
      "sample with a fraction above 1, without replacement",
      { code: "INVALID_ARGUMENT", says: /fraction must be a number from 0 to 1, not 1.5/ },
      (vc) => vc.range(0, 9).sample(false, 1.5),
    );
    rejects(
      "sample with a negative fraction, with replacement",
      { code: "INVALID_ARGUMENT", says: /fraction must be/ },
      (vc) => vc.range(0, 9).sample(true, -1),
    );
    rejects(
      "sample without the withReplacement argument",
      { code: "INVALID_ARGUMENT", says: /withReplacement must be true or false/ },
      (vc) => vc.range(0, 9).sample(wrong(0.5), wrong(1)),
    );
    rejects("sampleByKey with a negative fraction", { code: "INVALID_ARGUMENT", says: /fraction/ }, (vc) =>
      pairs(vc).sampleByKey(false, new Map([["a", -1]])),
    );
    rejects("sampleByKey with an object", { code: "INVALID_ARGUMENT", says: /Map/ }, (vc) =>
      pairs(vc).sampleByKey(false, wrong({ a: 1 })),
    );
    rejects("sampleByKeyExact with a negative fraction", { code: "INVALID_ARGUMENT", says: /fraction/ }, (vc) =>
      pairs(vc).sampleByKeyExact(false, new Map([["a", -1]])),
    );
    rejects(
      "randomSplit with a negative weight",
      { code: "INVALID_ARGUMENT", says: /a weight must be a number/ },
      (vc) => vc.range(0, 9).randomSplit([1, -1]),
    );
    rejects("randomSplit with weights of sum 0", { code: "INVALID_ARGUMENT", says: /positive sum/ }, (vc) =>
      vc.range(0, 9).randomSplit([0, 0]),
    );
    rejects("randomSplit without weights", { code: "INVALID_ARGUMENT", says: /array of weights/ }, (vc) =>
      vc.range(0, 9).randomSplit([]),
    );
    rejects(
      "takeSample of -1",
      { code: "INVALID_ARGUMENT", says: /n must be an integer of at least 0, not -1/ },
      (vc) => vc.range(0, 9).takeSample(false, -1),
    );

    rejects("take of 1.5", { code: "INVALID_ARGUMENT", says: /n must be an integer/ }, (vc) =>
      vc.range(0, 9).take(1.5),
    );
    rejects("takeOrdered of -1", { code: "INVALID_ARGUMENT", says: /n must be an integer of at least 0/ }, (vc) =>
      vc.range(0, 9).takeOrdered(-1),
    );
    rejects("top of -1", { code: "INVALID_ARGUMENT", says: /n must be an integer of at least 0/ }, (vc) =>
      vc.range(0, 9).top(-1),
    );
    rejects("sliding(0)", { code: "INVALID_ARGUMENT", says: /sliding: size must be an integer from 1/ }, (vc) =>
      vc.range(0, 9).sliding(0),
    );
    rejects(
      "sliding(2, 0)",
      { code: "INVALID_ARGUMENT", says: /sliding: step must be an integer of at least 1/ },
      (vc) => vc.range(0, 9).sliding(2, 0),
    );
    rejects("treeReduce of depth 0", { code: "INVALID_ARGUMENT", says: /depth must be an integer from 1/ }, (vc) =>
      vc.range(0, 9).treeReduce((a, b) => a + b, 0),
    );
    rejects("range with step 0", { code: "INVALID_ARGUMENT", says: /step must not be 0/ }, (vc) => vc.range(0, 9, 0));
    rejects("range to NaN", { code: "INVALID_ARGUMENT", says: /end must be a number/ }, (vc) =>
      vc.range(0, Number.NaN),
    );
    rejects(
      "range of more rows than numbers can count",
      { code: "INVALID_ARGUMENT", says: /rows are more than numbers can count/ },
      (vc) => vc.range(0, Number.MAX_SAFE_INTEGER, 2 ** -30),
    );
    rejects("countApproxDistinct(0)", { code: "INVALID_ARGUMENT", says: /relativeSD must be a number of at/ }, (vc) =>
      vc.range(0, 9).countApproxDistinct(0),
    );
    rejects("countApprox with a negative time", { code: "INVALID_ARGUMENT", says: /timeoutMs/ }, (vc) =>
      vc.range(0, 9).countApprox(-1),
    );
    rejects(
      "meanApprox with confidence 2",
      { code: "INVALID_ARGUMENT", says: /confidence must be a number from 0 to 1/ },
      (vc) => vc.range(0, 9).meanApprox(10, 2),
    );
    rejects(
      "mapAsync with concurrency 0",
      { code: "INVALID_ARGUMENT", says: /concurrency must be an integer from 1/ },
      (vc) => vc.range(0, 9).mapAsync(async (x) => x, { concurrency: 0 }),
    );
    rejects("binaryRecords of length 0", { code: "INVALID_ARGUMENT", says: /recordLength/ }, (vc) =>
      vc.binaryRecords("x", 0),
    );

    rejects(
      "histogram of 0 buckets",
      { code: "INVALID_ARGUMENT", says: /number of buckets must be an integer from 1/ },
      (vc) => vc.range(0, 9).histogram(0),
    );
    rejects("histogram with one boundary", { code: "INVALID_ARGUMENT", says: /at least two boundaries/ }, (vc) =>
      vc.range(0, 9).histogram([1]),
    );
    rejects(
      "histogram with boundaries out of order",
      { code: "INVALID_ARGUMENT", says: /must be strictly ascending/ },
      (vc) => vc.range(0, 9).histogram([0, 5, 3]),
    );
    rejects("histogram with equal boundaries", { code: "INVALID_ARGUMENT", says: /must be strictly ascending/ }, (vc) =>
      vc.range(0, 9).histogram([0, 5, 5]),
    );
    rejects("histogram with NaN among the boundaries", { code: "INVALID_ARGUMENT", says: /must be numbers/ }, (vc) =>
      vc.range(0, 9).histogram([0, Number.NaN]),
    );

    rejects("map without a function", { code: "INVALID_ARGUMENT", says: /map takes a function, not undefined/ }, (vc) =>
      vc.range(0, 9).map(wrong(undefined)),
    );
    rejects("aggregate with one function", { code: "INVALID_ARGUMENT", says: /aggregate takes two functions/ }, (vc) =>
      vc.range(0, 9).aggregate(0, (a, b) => a + b, wrong(undefined)),
    );
    rejects(
      "combineByKey with two functions",
      { code: "INVALID_ARGUMENT", says: /combineByKey takes three functions/ },
      (vc) =>
        pairs(vc).combineByKey(
          (v) => v,
          (a, b) => a + b,
          wrong(undefined),
        ),
    );
    rejects(
      "zipPartitions without a function",
      { code: "INVALID_ARGUMENT", says: /other RDDs and then a function/ },
      (vc) => vc.range(0, 9).zipPartitions(vc.range(0, 9), wrong(undefined)),
    );
    rejects("sortBy with a compare that is not a function", { code: "INVALID_ARGUMENT", says: /comparator/ }, (vc) =>
      vc.range(0, 9).sortBy((x) => x, { compare: wrong("up") }),
    );
    rejects(
      "map with an index parameter, as for arrays",
      { code: "INVALID_ARGUMENT", says: /`i` would be undefined; use zipWithIndex\(\)/ },
      (vc) => vc.range(0, 9).map(wrong((x: number, i: number) => x * i)),
    );
    rejects("reduce with an initial value", { code: "INVALID_ARGUMENT", says: /use aggregate\(zero/ }, (vc) =>
      vc.range(0, 9).reduce((a, b) => a + b, wrong(0)),
    );
    rejects(
      "reduce with an object as the initial value",
      { code: "INVALID_ARGUMENT", says: /use aggregate\(zero/ },
      (vc) => vc.range(0, 9).reduce((a, b) => a + b, {}),
    );
    rejects("top by a key", { code: "INVALID_ARGUMENT", says: /\(a, b\) => key\(a\) - key\(b\)/ }, (vc) =>
      vc.range(0, 9).top(2, ((a: number) => -a) as never),
    );
    rejects("sortBy with a comparator for a key", { code: "INVALID_ARGUMENT", says: /as an option: sortBy\(/ }, (vc) =>
      vc.range(0, 9).sortBy(wrong((a: number, b: number) => b - a)),
    );
    rejects(
      "sortBy with a string for ascending",
      { code: "INVALID_ARGUMENT", says: /ascending must be true or false/ },
      (vc) => vc.range(0, 9).sortBy((x) => x, { ascending: wrong("no") }),
    );
    rejects(
      "sortBy with an unknown option",
      {
        code: "INVALID_ARGUMENT",
        says: /no option "descending"; the valid options are ascending, numPartitions, compare/,
      },
      (vc) => vc.range(0, 9).sortBy((x) => x, wrong({ descending: true })),
    );
    rejects(
      "count with an unknown option",
      { code: "INVALID_ARGUMENT", says: /no option "timeout"; the valid options are signal/ },
      (vc) => vc.range(0, 9).count(wrong({ timeout: 1 })),
    );
    rejects("count with an invalid signal", { code: "INVALID_ARGUMENT", says: /AbortSignal/ }, (vc) =>
      vc.range(0, 9).count({ signal: wrong(1) }),
    );
    rejects(
      "join with an array",
      { code: "INVALID_ARGUMENT", says: /join takes an RDD, not an array; create one with parallelize/ },
      (vc) => pairs(vc).join(wrong([1])),
    );
    rejects("union with undefined", { code: "INVALID_ARGUMENT", says: /union takes an RDD/ }, (vc) =>
      pairs(vc).union(wrong(undefined)),
    );
    rejects("vc.union of one RDD", { code: "INVALID_ARGUMENT", says: /array of RDDs/ }, (vc) =>
      vc.union(wrong(pairs(vc))),
    );
    rejects("cogroup of four others", { code: "INVALID_ARGUMENT", says: /one to 3 other RDDs/ }, (vc) =>
      (pairs(vc).cogroup as (...others: unknown[]) => unknown).call(pairs(vc), ...[1, 2, 3, 4].map(() => pairs(vc))),
    );
    rejects("parallelize of a string", { code: "INVALID_ARGUMENT", says: /a string; split it first/ }, (vc) =>
      vc.parallelize(wrong("abc")),
    );
    rejects("parallelize of a number", { code: "INVALID_ARGUMENT", says: /an array or another iterable/ }, (vc) =>
      vc.parallelize(wrong(3)),
    );
    rejects("fromAsyncIterable of a number", { code: "INVALID_ARGUMENT", says: /async iterable/ }, (vc) =>
      vc.fromAsyncIterable(wrong(3)),
    );
    rejects("textFile of no path", { code: "INVALID_ARGUMENT", says: /textFile takes a path/ }, (vc) =>
      vc.textFile([]),
    );
    rejects("textFile of a number", { code: "INVALID_ARGUMENT", says: /textFile takes a path/ }, (vc) =>
      vc.textFile(wrong(3)),
    );
    rejects("pipe to no command", { code: "INVALID_ARGUMENT", says: /pipe takes a command/ }, (vc) =>
      vc.range(0, 9).pipe("  "),
    );
    rejects("pipe with an invalid env", { code: "INVALID_ARGUMENT", says: /env must be an object of strings/ }, (vc) =>
      vc.range(0, 9).pipe("cat", wrong({ A: 1 })),
    );
    rejects("persist with an invalid level", { code: "INVALID_ARGUMENT", says: /StorageLevel.MEMORY_ONLY, / }, (vc) =>
      vc.range(0, 9).persist(wrong("MEMORY")),
    );
    rejects("setName of a number", { code: "INVALID_ARGUMENT", says: /setName takes a string/ }, (vc) =>
      vc.range(0, 9).setName(wrong(3)),
    );
    rejects(
      "saveAsTextFile with an unknown compression",
      { code: "INVALID_ARGUMENT", says: /compression must be "gzip" or omitted, not zip/ },
      (vc) => vc.range(0, 9).saveAsTextFile("x", { compression: wrong("zip") }),
    );
    rejects("saveAsTextFile without a path", { code: "INVALID_ARGUMENT", says: /path of a directory/ }, (vc) =>
      vc.range(0, 9).saveAsTextFile(""),
    );
    rejects(
      "runJob over a partition that does not exist",
      { code: "INVALID_ARGUMENT", says: /there is no partition 7; the RDD has 3/ },
      (vc) => vc.runJob(vc.range(0, 9, 1, 3), (rows) => [...rows].length, [7]),
    );
    rejects("runJob over partition 0.5", { code: "INVALID_ARGUMENT", says: /there is no partition 0.5/ }, (vc) =>
      vc.runJob(vc.range(0, 9, 1, 3), (rows) => [...rows].length, [0.5]),
    );
    rejects("runJob without a function", { code: "INVALID_ARGUMENT", says: /runJob takes a function/ }, (vc) =>
      vc.runJob(vc.range(0, 9), wrong(3)),
    );
    rejects("runJob over an array", { code: "INVALID_ARGUMENT", says: /runJob takes an RDD, not an array/ }, (vc) =>
      vc.runJob(wrong([1]), (rows) => [...rows].length),
    );
    rejects(
      "collectPartitions of a partition that does not exist",
      { code: "INVALID_ARGUMENT", says: /partition's index must be an integer from 0 to 2, not 3/ },
      (vc) => vc.range(0, 9, 1, 3).collectPartitions([3]),
    );
    rejects(
      "preferredLocations of a partition that does not exist",
      { code: "INVALID_ARGUMENT", says: /partition must be an integer from 0 to 2, not 3/ },
      (vc) => vc.range(0, 9, 1, 3).preferredLocations(3),
    );
    rejects(
      "setLogLevel with an unknown level",
      { code: "INVALID_ARGUMENT", says: /setLogLevel takes one of silent, error/ },
      (vc) => vc.setLogLevel(wrong("loud")),
    );
    rejects("setJobGroup without a name", { code: "INVALID_ARGUMENT", says: /group's name/ }, (vc) =>
      vc.setJobGroup(wrong(undefined)),
    );
    rejects("setLocalProperty to a number", { code: "INVALID_ARGUMENT", says: /property/ }, (vc) =>
      vc.setLocalProperty("a", wrong(3)),
    );
    rejects("addJobTag with an empty string", { code: "INVALID_ARGUMENT", says: /tag/ }, (vc) => vc.addJobTag(""));
    rejects("addJobTag with a comma", { code: "INVALID_ARGUMENT", says: /tag/ }, (vc) => vc.addJobTag("a,b"));
    rejects("setCheckpointDir with an empty path", { code: "INVALID_ARGUMENT", says: /directory's path/ }, (vc) =>
      vc.setCheckpointDir(""),
    );
    rejects("addListener of a function", { code: "INVALID_ARGUMENT", says: /object with methods/ }, (vc) =>
      vc.addListener(wrong(() => 1)),
    );
    rejects(
      "addPackage of a package that is not installed",
      { code: "INVALID_ARGUMENT", says: /no-such-package/ },
      (vc) => vc.addPackage("no-such-package"),
    );
    rejects("addFile that does not exist", { code: "FILE_NOT_FOUND", says: /no-such-file/ }, (vc) =>
      vc.addFile("/no-such-file"),
    );
    rejects(
      "another storage level while one is set",
      { code: "STORAGE_LEVEL_SET", says: /storage level MEMORY_ONLY; await unpersist\(\) before setting DISK_ONLY/ },
      (vc) => vc.range(0, 9).cache().persist(StorageLevel.DISK_ONLY),
    );
    rejects("checkpoint without a directory", { code: "CHECKPOINT_DIR_UNSET", says: /setCheckpointDir/ }, (vc) =>
      vc.range(0, 9).checkpoint(),
    );
  },
  ["local[2]"],
);

function pairs(vc: {
  parallelize(rows: [string, number][], n?: number): RDD<[string, number]>;
}): RDD<[string, number]> {
  return vc.parallelize(
    [
      ["a", 1],
      ["b", 2],
    ],
    2,
  );
}

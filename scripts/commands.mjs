/**
 * The commands of the npm scripts that take a name, as in `npm run bench sql`. Each has a tool of run-tool.mjs with its
 * arguments, and may set environment variables. This is the only list of them: a script without a name prints its part.
 * The options of a benchmark are at the top of its file.
 */

const command = (about, line, env = {}) => ({ about, argv: line.split(" "), env });

/**
 * A stress suite that takes its seeds from test/kit/seeds.ts. A full run has `numSeeds` of them, and the nightly workflow
 * divides those into `numShards` jobs of about 20 minutes or less.
 */
const generated = (about, line, numSeeds, numShards = 1) => ({
  ...command(about, line, { SEEDS: `1-${numSeeds}` }),
  numSeeds,
  numShards,
});

/** A command whose first argument may select one of its parts. The default is the first part. */
const withParts = (parts) => ({ ...Object.values(parts)[0], parts });

export const COMMANDS = {
  lint: {
    biome: command("lint rules and formatting", "biome check ."),
    tidy: command("the project's own rules, such as the direction of imports", "run-source scripts/tidy.ts"),
    knip: command("unused files, exports and dependencies", "knip"),
    api: command("the public API, compared with its reports", "run-source scripts/api-reference/reports.ts"),
    tarball: command("the files and the exports of the packed package", "run scripts/release/check-tarball.ts"),
  },
  docs: {
    pages: command("the generated pages and the VolleyOptions type", "run-source scripts/gen-docs.ts"),
    reports: command("the reports of the public API", "run-source scripts/api-reference/reports.ts --write"),
    site: command("the documentation site", "run-source scripts/site/build.ts"),
  },
  bench: {
    compare: command("all RDD workloads next to the other engines", "run bench/rdd/compare.ts"),
    scripts: command("whole scripts next to loops, piscina, DuckDB and Spark", "run bench/scripts/run.ts"),
    files: command("whole scripts over large files, next to loops, piscina and DuckDB", "run bench/files/run.ts"),
    geojson: command("the features of a large GeoJSON file, next to stream-json", "run bench/files/geojson.ts"),
    loop: withParts({
      programs: command("ordinary programs next to plain loops and a pool of threads", "run bench/loop/compare.ts"),
      "slow-rows": command(
        "a slow function over 13 inputs, next to a pool of 16 threads",
        "run bench/loop/slow-rows.ts",
      ),
      "cheap-rows": command("cheap rows on busy cores, with and without work stealing", "run bench/loop/cheap-rows.ts"),
      "whole-scripts": command("nested loops and chains of steps on 16 slots", "run bench/loop/whole-scripts.ts"),
      cursor: command("a cursor of 1 GB, and a streamed result next to collect", "run bench/loop/cursor.ts"),
      "first-request": command(
        "the stall of a server's event loop in its first job",
        "run bench/loop/first-request.ts",
      ),
    }),
    width: command("every operator, reader, writer and learner, beside a loop or DuckDB", "run bench/width/run.ts"),
    passes: withParts({
      gains: command("the gain of each optimization", "run bench/rdd/passes.ts"),
      "row-copies": command("the cost of modifying the rows of a join", "run bench/rdd/row-copies.ts"),
    }),
    scaling: command(
      "the RDD workloads on one slot and on all cores, and at ten times the size",
      "run bench/rdd/scaling.ts",
    ),
    machines: command("CPU time by thread and peak memory, with 2, 8 and 16 slots", "run bench/rdd/machines.ts"),
    scale: command("wide shuffles, checked schemas, skew, and jobs on 4 GB", "run bench/rdd/scale.ts"),
    calls: command("resuming, rate limits and memoized results of mapAsync", "run bench/rdd/calls.ts"),
    trees: command("cached syntax trees next to their JSON and to structured clones", "run bench/rdd/trees.ts"),
    times: command("sorts by exact Dates and Temporal values next to whole Dates", "run bench/rdd/times.ts"),
    summaries: command(
      "summarizeByKey next to a reducer by hand, a loop and Spark, and the check of reducers",
      "run bench/rdd/summaries.ts",
    ),
    durable: command("durable next to saveAsObjectFile, and its reruns", "run bench/rdd/durable.ts"),
    consensus: command("commits per second and failover, next to etcd", "run bench/libraries/consensus.ts"),
    formats: command("CSV and Parquet next to Spark and DuckDB", "run bench/rdd/formats.ts"),
    graph: command("volley/graph next to GraphX", "run bench/libraries/graph.ts"),
    mapreduce: command("volley/mapreduce next to reduceByKey", "run bench/libraries/mapreduce.ts"),
    startup: withParts({
      imports: command("imports and a small script", "node bench/startup/imports.mjs"),
      "first-answer": command("the time from the tarball to a first answer", "run bench/startup/first-answer.ts"),
      "fixed-costs": command("small scripts, and rounds over a cache", "run bench/startup/fixed-costs.ts"),
    }),
    cluster: withParts({
      external: command("external executors and encryption", "run bench/cluster/external.ts"),
      shipping: command("sending the AWS SDK to a cluster host", "run bench/cluster/shipping.ts"),
      driver: command("the driver with 1,000 stand-in executors", "run bench/cluster/driver.ts"),
    }),
    delta: withParts({
      writes: command("appends, upserts and lookups in Delta tables", "run bench/delta/writes.ts"),
      age: command("queries and batches in a Delta table of many commits", "run bench/delta/age.ts"),
      merge: command("a merge into a Delta table, and the equivalent upsert", "run bench/delta/merge.ts"),
      refresh: command("incremental refreshes of Delta tables, and a rebuild", "run bench/delta/refresh.ts"),
    }),
    ml: withParts({
      learners: command("volley/ml next to Spark", "run bench/ml/learners.ts"),
      boosting: command("boosted trees next to scikit-learn and LightGBM", "run bench/ml/boosting.ts"),
      neighbors: command("the nearest-neighbor join next to faiss", "run bench/ml/neighbors.ts"),
      recommend: command("the cost of leaving out what users already have", "run bench/ml/recommend.ts"),
      "near-duplicates": command("the recall and the scaling of MinHash", "run bench/ml/near-duplicates.ts"),
    }),
    sql: withParts({
      tpch: command("TPC-H or TPC-DS next to DuckDB", "run bench/sql/tpch.ts"),
      "text-scans": command("checked scans of CSV and JSON in SQL", "run bench/sql/text-scans.ts"),
      "ported-job": command("the planning of a long DataFrame job on the driver", "run bench/sql/ported-job.ts"),
      loops: command("the growth of DataFrames that a loop builds", "run bench/sql/loops.ts"),
      "insert-casts": command(
        "an INSERT whose values are cast, next to one without casts",
        "run bench/sql/insert-casts.ts",
      ),
      deduplication: command("the cost of keeping the same rows among ties", "run bench/sql/deduplication.ts"),
      "wide-files": command("CSV with thousands of columns, against DuckDB", "run bench/sql/wide-files.ts"),
      "spark-functions": command("typed SQL functions against DuckDB's", "run bench/sql/spark-functions.ts"),
    }),
    streaming: withParts({
      batch: command("a streaming batch next to Spark", "run bench/streaming/batch.ts"),
      state: command("a small batch with little and with much state", "run bench/streaming/state.ts"),
      frames: command("streaming DataFrames next to typed operators and Spark", "run bench/streaming/frames.ts"),
      kafka: command("connections, recovery, CPU time and latency with Kafka", "run bench/streaming/kafka.ts"),
    }),
    ui: withParts({
      pages: command("the cost of the web UI", "run bench/ui/pages.ts"),
      "time-left": command("the error of the estimated time left", "run bench/ui/time-left.ts"),
      profiler: command("the cost of the option profile", "run bench/ui/profiler.ts"),
    }),
    peers: command("installs the other engines", "node bench/peers/setup.mjs"),
  },
  stress: {
    all: command(
      "Runs every suite that needs no checkout of another project, continues after a failure, and prints one line per suite. For any generated suite, `SEEDS=7` or `SEEDS=1-300` selects the seeds. A missing server or tool is a failure.",
      "node scripts/stress-all.mjs",
    ),
    limits: command(
      "Checks the promised times and memory peaks (`*.limits.test.ts`), one file at a time. Run nothing else on the machine meanwhile. A path selects files.",
      "vitest run --project=limits-*",
    ),
    sim: generated(
      "Simulates the scheduler under faults. Options: `-- --large`, and `--log` for the events of a run.",
      "run-source test/runtime/sim/run.ts",
      10_000,
    ),
    chaos: generated(
      "Kills and pauses real processes during 200 jobs. Options: `-- --suite=` with `saves`, `ends`, `places`, `leaves` or `mixed`.",
      "run-source test/runtime/chaos/run.ts",
      200,
    ),
    network: generated(
      "Runs 40 jobs through a proxy that delays, duplicates, truncates and drops messages.",
      "run-source test/runtime/network/run.ts",
      40,
    ),
    programs: generated(
      "Runs the differential fuzzer: 2,000 random programs on Volley, with and without optimizations, and on plain arrays.",
      "run test/rdd/fuzz/run.ts",
      2000,
      2,
    ),
    kernel: generated(
      "Compares the SIMD kernel with `JSON.parse` and zod on ten million valid and damaged lines, and with csv-parse on as many.",
      "vitest run test/data/formats/kernel",
      2500,
    ),
    corpus: generated(
      "Passes about a thousand functions from `node_modules` to operators and compares with arrays. Directories after `--` replace `node_modules`.",
      "run-source test/functions/corpus/run.ts",
      10,
    ),
    coverage: command(
      "Lists the functions of `sql`, `streaming`, `formats` and `storage/src/commit` that no test runs, on the driver or in a task. For other code: `-- --source=packages/ml/src test/libraries/ml`. A callback that a library passes to an RDD operator runs from its source text, which V8 does not map to a file. Such a callback is marked if one of the same length ran, and is listed as never run if the stage compiler inlined it. No percentage is a gate.",
      "run test/kit/coverage/run.ts",
    ),
    backends: command(
      "Tests and measures the cluster backends on a real Kubernetes, Spark and Slurm, which it installs. Needs Debian, Java 25 and root, and is not part of CI. Select with `-- kubernetes`, `spark`, `slurm` or `standalone`.",
      "run test/cluster/backends/run.ts",
    ),
    platforms: command(
      "Installs the tarball and runs its smoke test. Select with `-- native`, `wine`, `exfat` or `unknown-user`, and `--name=<pattern>`. All but `native` need Debian and root.",
      "run test/package/platforms/run.ts",
    ),
    "consensus-sim": generated(
      "Simulates Raft and Multi-Paxos under faults, with 10,000 seeds each. Options: `-- --protocol=raft`.",
      "run-source test/libraries/consensus/sim/run.ts",
      10_000,
    ),
    "consensus-histories": generated(
      "Checks the histories of killed, suspended and partitioned replicas for linearizability. Needs Go. Options: `-- --seconds=10`.",
      "run test/libraries/consensus/histories/run.ts",
      5,
    ),
    "consensus-tables": command(
      "Compares quorums and membership changes with etcd's test tables. Pass `-- <checkout of etcd-io/raft>`, or set `ETCD_RAFT_DIR`.",
      "run-source test/libraries/consensus/etcd-tables.ts",
    ),
    "file-corpus": command(
      "Compares the Parquet and Arrow readers with pyarrow on valid and damaged files. Pass `-- <checkout of apache/parquet-testing> <checkout of apache/arrow-testing>`, and `--verbose` to list the files that either rejects. Needs Python.",
      "run test/data/formats/corpus/run.ts",
    ),
    "iceberg-corpus": command(
      "Reads every version of the test tables of duckdb/duckdb-iceberg as an RDD and with SQL, and compares with pyiceberg and with the results in its tests. Pass `-- <its checkout>`, and `--verbose` to list what is rejected. Needs Python.",
      "run test/data/iceberg/corpus.ts",
    ),
    graphalytics: command(
      "Runs the 24 validation cases of LDBC Graphalytics on `volley/graph`. Pass `-- <its validation-graphs directory>`.",
      "run test/libraries/graph/graphalytics.ts",
    ),
    sql: generated(
      "Compares 1,000 random queries on `volley/sql` with plain DuckDB.",
      "vitest run test/sql/random-queries test/sql/drawn-sizes",
      1000,
      4,
    ),
    routes: generated(
      "Passes 500 tables of typed rows through RDDs, DataFrames, streams and formats, and has DuckDB and Python judge them.",
      "vitest run test/data/schema/routes.test test/data/schema/routes-in-parts.test",
      500,
      2,
    ),
    commits: generated(
      "Pauses or kills a writer before each request of each kind of save, in every store, while another writer commits, and injects status 409, an expired token, an outage and a stop at each request. Each of 20 seeds selects one part of these tests, and `-- -t disk` selects tests by name.",
      "vitest run test/data/commits/commits.long test/data/commits/faults.long",
      20,
      5,
    ),
    machines: generated(
      "Runs every example on simulated machines with 16 and with 64 cores.",
      "vitest run test/runtime/machines/examples",
      2,
    ),
    nightly: command(
      'Runs the job of the recipe "A nightly job" on MinIO through six killed executors, an outage of 20 s, rotated credentials and two killed drivers. Then runs a job on two hosts through a full disk, a corrected schema and a late file.',
      "vitest run test/operations/nightly.long",
      {
        NIGHTLY_OUTAGE_MS: "20000",
      },
    ),
    tpcds: command(
      "Compares the 99 TPC-DS queries with plain DuckDB, under both values of `distribute`. Options: `-- --scale=0.1`, `--queries=1,14`. Needs Python.",
      "run test/sql/tpcds.ts",
    ),
    "streaming-model": generated(
      "Compares 2,000 random streaming programs and 2,000 with DataFrames, with random limits, partitions, sinks and crashes, with their answers on arrays.",
      "vitest run test/streaming/model.test",
      2000,
      12,
    ),
    "streaming-kills": generated(
      "Kills a streaming query's driver or executors 100 times per sink: local files, S3 and Kafka. Needs Maven and Java 25.",
      "vitest run test/streaming/kills.long test/streaming/kafka.long test/streaming/s3.long -t kills",
      25,
      2,
    ),
    "streaming-kafka": command(
      "Runs queries against two Kafka brokers with SCRAM over TLS, through a leader election, a rolling restart, a frozen and a killed broker, an outage, a restart of PostgreSQL and retention, and reads the four codecs of Java's producer. Needs Maven and Java 25.",
      "vitest run test/streaming/kafka-cluster",
    ),
    "streaming-endurance": command(
      "Checks that memory, lineage and the checkpoint level off over 10,000 batches.",
      "vitest run test/streaming/endurance",
      {
        STREAMING_BATCHES: "10000",
      },
    ),
  },
  release: {
    version: command(
      "sets the version of every workspace, as in `-- 0.2.0-rc.1`",
      "node scripts/release/set-version.mjs",
    ),
    pack: command("the tarball to publish", "node scripts/release/pack.mjs"),
    rehearse: command(
      "publishes on loopback, installs and runs the README. Select with `-- --managers=npm`",
      "run test/package/releases/rehearse.ts",
    ),
    verify: command(
      "runs the README's commands, CI, the long tests, the limits and the rehearsal on the last commit",
      "node scripts/release/verify.mjs",
    ),
    audit: command("known vulnerabilities of the bundled packages", "node scripts/release/audit.mjs"),
  },
  record: {
    release: command(
      "Records the files of this version that later ones must read, in `test/package/releases/`. Between versions, name the new format: `-- query-format-2`",
      "run test/package/releases/record.ts",
    ),
    spark: command(
      "Records Spark's results for `test/rdd/spark/cases/`, which `npm test -- test/rdd/spark` compares Volley with. Needs the peers. Select areas with `-- join sort`.",
      "run-source test/rdd/spark/ask-spark.ts",
    ),
    delta: command(
      "Writes the Delta tables of `test/data/delta` with Spark. Needs Python, Maven and a JDK 25.",
      "run-source test/data/delta/record.ts",
    ),
    dataframes: command("Spark's answers to DataFrame functions", "run-source test/sql/spark/record.ts"),
    functions: command(
      "Spark's answers to the generated calls of every function. Name some to record them again: `-- repeat lpad`",
      "run-source test/sql/spark/record-samples.ts",
    ),
    hadoop: command(
      "Records the files and counters of Hadoop's local runner for `test/libraries/mapreduce/hadoop.test.ts`. Needs Python and a JDK 25.",
      "run-source test/libraries/mapreduce/hadoop/record.ts",
    ),
    ml: command(
      "Records the answers of Spark and scikit-learn for `test/libraries/ml/cases.ts`. Needs Python and Java 25.",
      "run-source test/libraries/ml/oracle/record.ts",
    ),
    boosting: command(
      "Records the answers of scikit-learn and LightGBM for `test/libraries/ml/boosting-cases.ts`. Needs Python.",
      "run test/libraries/ml/oracle/record-boosting.ts",
    ),
    checkpoint: command(
      "Records streaming checkpoints in `test/streaming/recorded/`. Run it once for each new format.",
      "run test/streaming/recorded/record.ts",
    ),
    streaming: command(
      "Records Spark's batches for the scripts in `test/streaming/spark/`. Needs Python and Java 25.",
      "run-source test/streaming/spark/record.ts",
    ),
  },
};

/** The commands that a script runs when it is given no name. The other scripts list their commands. */
export const DEFAULTS = { lint: ["biome", "tidy", "knip", "api"], docs: ["pages", "reports"] };

/**
 * The commands of the npm scripts that take a name, as in `npm run bench sql`. Each has a tool of run-tool.mjs with its
 * arguments, and may set environment variables. docs/internals/HACKING.md describes their options.
 */

const command = (about, line, env = {}) => ({ about, argv: line.split(" "), env });

export const COMMANDS = {
  lint: {
    biome: command("lint rules and formatting", "biome check ."),
    tidy: command("the project's own rules, such as the direction of imports", "run-source scripts/tidy.ts"),
    knip: command("unused files, exports and dependencies", "knip"),
    api: command("the public API, compared with its reports", "run-source scripts/api-reference/reports.ts"),
  },
  docs: {
    pages: command("the generated pages and the VolleyOptions type", "run-source scripts/gen-docs.ts"),
    api: command("the list of methods", "run-source scripts/api-reference/generate.ts"),
    reports: command("the reports of the public API", "run-source scripts/api-reference/reports.ts --write"),
    site: command("the documentation site", "run-source scripts/site/build.ts"),
  },
  bench: {
    core: command("the RDD workloads", "run bench/run.ts"),
    compare: command("all RDD workloads next to the other engines", "run bench/compare.ts"),
    loop: command("ordinary programs next to plain loops and a pool of threads", "run bench/loop.ts"),
    "spark-functions": command("typed SQL functions against DuckDB's", "run bench/spark-functions.ts"),
    "text-scans": command("checked scans of CSV and JSON in SQL", "run bench/text-scans.ts"),
    scale: command("wide shuffles, checked schemas, skew, and jobs on 4 GB", "run bench/scale.ts"),
    passes: command("the gain of each optimization", "run bench/passes.ts"),
    startup: command("imports and a small script", "node bench/startup.mjs"),
    "first-answer": command("the time from the tarball to a first answer", "run bench/first-answer.ts"),
    calls: command("resuming, rate limits and memoized results of mapAsync", "run bench/calls.ts"),
    shipping: command("sending the AWS SDK to a cluster host", "run bench/shipping.ts"),
    cluster: command("external executors and encryption", "run bench/cluster.ts"),
    driver: command("the driver with 1,000 stand-in executors", "run bench/driver.ts"),
    consensus: command("commits per second and failover, next to etcd", "run bench/consensus.ts"),
    formats: command("CSV and Parquet next to Spark and DuckDB", "run bench/formats.ts"),
    delta: command("appends, upserts and lookups in Delta tables", "run bench/delta.ts"),
    "delta-age": command("queries and batches in a Delta table of many commits", "run bench/delta-age.ts"),
    graph: command("volley/graph next to GraphX", "run bench/graph.ts"),
    mapreduce: command("volley/mapreduce next to reduceByKey", "run bench/mapreduce.ts"),
    ml: command("volley/ml next to Spark", "run bench/ml.ts"),
    boosting: command("boosted trees next to scikit-learn and LightGBM", "run bench/boosting.ts"),
    neighbors: command("the nearest-neighbor join next to faiss", "run bench/neighbors.ts"),
    "near-duplicates": command("the recall and the scaling of MinHash", "run bench/near-duplicates.ts"),
    sql: command("TPC-H next to DuckDB", "run bench/sql.ts"),
    streaming: command("a streaming batch next to Spark", "run bench/streaming.ts"),
    "streaming-state": command("a small batch with little and with much state", "run bench/streaming-state.ts"),
    "streaming-kafka": command(
      "connections, recovery, CPU time and latency with Kafka",
      "run bench/streaming-kafka.ts",
    ),
    profiler: command("the cost of the option profile", "run bench/profiler.ts"),
    ui: command("the cost of the web UI", "run bench/ui.ts"),
    peers: command("installs the other engines", "node bench/peers/setup.mjs"),
  },
  stress: {
    all: command("every suite that needs no checkout of another project", "node scripts/stress-all.mjs"),
    sim: command("the scheduler simulator", "run-source test/sim/run.ts"),
    chaos: command("jobs whose processes are killed and paused", "run-source test/chaos/run.ts"),
    network: command("jobs on a faulty network", "run-source test/network/run.ts"),
    programs: command("the differential fuzzer", "run test/programs/run.ts"),
    corpus: command("third-party functions passed to operators", "run-source test/corpus/run.ts"),
    coverage: command("the library functions that no test runs, also in tasks", "run test/coverage/run.ts"),
    backends: command("a real Kubernetes, Spark and Slurm", "run test/cluster/backends/run.ts"),
    platforms: command("the packed package under Wine, on exFAT and as an unknown user", "run test/platforms/run.ts"),
    "consensus-sim": command("the Raft and Paxos simulator", "run-source test/consensus/sim/run.ts"),
    "consensus-histories": command("linearizability of real replicas", "run test/consensus/histories/run.ts"),
    "consensus-tables": command("etcd's test tables", "run-source test/consensus/etcd-tables.ts"),
    "file-corpus": command(
      "the test files of Parquet and Arrow, compared with pyarrow",
      "run test/formats/corpus/run.ts",
    ),
    "iceberg-corpus": command("the test tables of duckdb-iceberg", "run test/iceberg/corpus.ts"),
    graphalytics: command("the validation cases of LDBC Graphalytics", "run test/graph/graphalytics.ts"),
    sql: command("random queries compared with DuckDB", "vitest run test/sql/random-queries", { SQL_SEEDS: "1-1000" }),
    routes: command("typed rows through RDDs, DataFrames and streams", "vitest run test/schema/routes", {
      ROUTES_SEEDS: "1-500",
    }),
    commits: command("writers that are paused or killed before each request", "vitest run test/commits/commits.long", {
      COMMITS: "all",
    }),
    tpcds: command("the 99 TPC-DS queries compared with DuckDB", "run test/sql/tpcds.ts"),
    "streaming-model": command("random streaming programs compared with arrays", "vitest run test/streaming/model", {
      STREAMING_SEEDS: "1-2000",
    }),
    "streaming-kills": command("streaming queries that are killed", "vitest run test/streaming -t kills", {
      STREAMING_KILLS: "100",
    }),
    "streaming-kafka": command(
      "two secured Kafka brokers that restart and freeze",
      "vitest run test/streaming/kafka-cluster",
    ),
    "streaming-endurance": command("10,000 streaming batches", "vitest run test/streaming/endurance", {
      STREAMING_BATCHES: "10000",
    }),
  },
  release: {
    version: command("sets the version of every workspace", "node scripts/release/set-version.mjs"),
    pack: command("the tarball to publish", "node scripts/release/pack.mjs"),
    rehearse: command("publishes on loopback, installs and runs the README", "run test/releases/rehearse.ts"),
    audit: command("known vulnerabilities of the bundled packages", "node scripts/release/audit.mjs"),
  },
  record: {
    release: command("the files of this version that later ones must read", "run test/releases/record.ts"),
    spark: command("Spark's answers for RDD programs", "run-source test/spark/ask-spark.ts"),
    delta: command("Delta tables that Spark writes", "run-source test/delta/record.ts"),
    dataframes: command("Spark's answers to DataFrame functions", "run-source test/sql/spark/record.ts"),
    hadoop: command("Hadoop's files and counters", "run-source test/mapreduce/hadoop/record.ts"),
    ml: command("the answers of spark.ml and scikit-learn", "run-source test/ml/oracle/record.ts"),
    boosting: command("the answers of scikit-learn and LightGBM", "run test/ml/oracle/record-boosting.ts"),
    checkpoint: command("streaming checkpoints in the current format", "run test/streaming/recorded/record.ts"),
    streaming: command("the batches of Structured Streaming", "run-source test/streaming/spark/record.ts"),
  },
};

/** The commands that a script runs when it is given no name. The other scripts list their commands. */
export const DEFAULTS = { lint: ["biome", "tidy", "knip", "api"], docs: ["pages"] };

/**
 * Runs the workloads in bench/workloads/ that SQL can express on DuckDB with two threads, with the same names and
 * results. Arguments: name, runs, scale, then the input paths. Prints each run's times (in ms, by part) and the result
 * as one line of JSON. DuckDB is a column store and runs no user code, so this shows the cost of processing the data
 * without closures.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE_PEERS } from "./setup.mjs";
import { printTimedRuns } from "./timed-runs.mjs";

const { DuckDBInstance } = createRequire(join(NODE_PEERS, "package.json"))("@duckdb/node-api");
const [name, runs, scaleText, ...files] = process.argv.slice(2);
const scale = Number(scaleText);
const sized = (size) => Math.max(1, Math.round((size * scale) / 1000)) * 1000;
const rounded = (value) => value.toPrecision(9);
const literal = (path) => `'${path.replaceAll("'", "''")}'`;
/** The path of an input as an SQL literal. */
const file = (index = 0) => literal(files[index]);

const db = await (await DuckDBInstance.create(":memory:", { threads: "2" })).connect();

async function rows(sql) {
  return (await db.runAndReadAll(sql)).getRows();
}

/** Returns the first row as a string of space-separated values. */
async function row(sql) {
  return (await rows(sql))[0].map(String).join(" ");
}

/**
 * Returns the row count and the first and last keys of a sort. The result is stored in a table, which preserves row
 * order.
 */
async function ends(sql, key) {
  await db.run(`CREATE OR REPLACE TEMP TABLE sorted AS ${sql}`);
  const [[count]] = await rows("SELECT count(*) FROM sorted");
  const at = async (index) => (await rows(`SELECT ${key} FROM sorted LIMIT 1 OFFSET ${index}`))[0][0];
  return { count, first: await at(0), last: await at(Number(count) - 1) };
}

const EVENT_COLUMNS = `{id: 'INTEGER', time: 'TIMESTAMPTZ', userId: 'INTEGER', sessionId: 'VARCHAR', country: 'VARCHAR',
  device: 'VARCHAR', url: 'VARCHAR', sku: 'VARCHAR', quantity: 'INTEGER', price: 'DOUBLE', coupon: 'VARCHAR'}`;

/** Calls `job` with the path of a temporary file, as an SQL literal. */
function withOutput(name, job) {
  const directory = mkdtempSync(join(tmpdir(), "duckdb-bench-"));
  return job(literal(join(directory, name))).finally(() => rmSync(directory, { recursive: true }));
}

const WORKLOADS = {
  etl: (time) =>
    withOutput("enriched.parquet", async (output) => {
      const enriched = `SELECT e.id, time, userId, country, device, split_part(url, '?', 1) AS page, sku,
        quantity * price AS revenue, email, plan
        FROM read_json(${file(0)}, columns = ${EVENT_COLUMNS}) e JOIN read_json(${file(1)}) u ON e.userId = u.id`;
      await time("map, join, save Parquet", () => db.run(`COPY (${enriched}) TO ${output}`));
      return row(`SELECT count(*), sum(revenue * (length(page) + length(email))) FROM ${output}`);
    }),
  "first-program": async (time) => {
    const sources = {
      Parquet: `read_parquet(${file(0)})`,
      JSON: `read_json(${file(1)}, columns = ${EVENT_COLUMNS})`,
      CSV: `read_csv(${file(2)}, columns = ${EVENT_COLUMNS}, header = true)`,
    };
    const answers = [];
    for (const [format, events] of Object.entries(sources)) {
      const totals = `SELECT country, sku, sum(quantity * price) AS revenue FROM ${events}
        WHERE quantity > 0 AND device <> 'tablet' GROUP BY ALL`;
      await withOutput("totals.csv", async (output) => {
        await time(format, () => db.run(`COPY (${totals}) TO ${output}`));
        answers.push(await row(`SELECT count(*), sum(revenue * length(sku)) FROM ${output}`));
      });
    }
    return answers.join(" ");
  },
  nested: (time) =>
    withOutput("events.parquet", async (output) => {
      const sum = "sum(actor.id + coalesce(list_sum(list_transform(payload.commits, lambda c: c.additions)), 0))";
      const sumOf = async (path) => rounded(Number(await row(`SELECT ${sum} FROM ${path}`)));
      const given = await time("sum a field of Parquet", () => sumOf(file(0)));
      await time("JSON to Parquet", () => db.run(`COPY (FROM read_json(${file(1)})) TO ${output}`));
      return `${given} ${await sumOf(output)}`;
    }),
  closures: async () =>
    rounded(
      Number(
        (
          await rows(
            `SELECT sum(((x * 2) - 7) * 0.5::DOUBLE) FROM (SELECT range + 1 AS x FROM range(${sized(20_000_000)})) WHERE x % 3 <> 0 AND (x * 2 - 7) % 5 <> 0`,
          )
        )[0][0],
      ),
    ),
  "word-count": () =>
    row(
      `SELECT count(*), sum(n * length(word))::BIGINT FROM (SELECT word, count(*) AS n FROM (SELECT unnest(string_split(line, ' ')) AS word
       FROM read_csv(${file()}, columns = {line: 'VARCHAR'}, delim = '\\0', quote = '', escape = '', header = false)) GROUP BY word)`,
    ),
  "reduce-by-key": () =>
    row(
      `SELECT count(*), sum(s)::BIGINT FROM (SELECT (range * 7919) % ${sized(1_000_000)} AS k, sum(range % 100) AS s FROM range(${sized(3_000_000)}) GROUP BY k)`,
    ),
  "group-by-key": () =>
    row(
      `SELECT count(*), sum(len(vs) * (k % 10))::BIGINT FROM (SELECT (range * 7919) % ${sized(100_000)} AS k, list(range) AS vs FROM range(${sized(4_000_000)}) GROUP BY k)`,
    ),
  "sort-by": async () => {
    const sorted = `SELECT ((range * 7919) % 2000003) / 7::DOUBLE AS x FROM range(${sized(2_000_000)}) ORDER BY x`;
    const { count, first, last } = await ends(sorted, "x");
    return `${count} 0 ${rounded(first)} ${rounded(last)}`;
  },
  "sort-lines": async () => {
    const lines = `read_csv(${file()}, columns = {line: 'VARCHAR'}, delim = '\\0', quote = '', escape = '', header = false)`;
    const { count, first, last } = await ends(`SELECT line[1:10] AS k, line FROM ${lines} ORDER BY k`, "k");
    return `${count} 0 ${first} ${last}`;
  },
  join: () => {
    const size = sized(600_000);
    return row(
      `SELECT count(*), sum((a + b) % 1000)::BIGINT FROM (SELECT (range * 31) % ${size} AS k, range AS a FROM range(${size}))
       JOIN (SELECT (range * 17) % ${size} AS k, range * 2 AS b FROM range(${size})) USING (k)`,
    );
  },
  "csv-scan": async (time) => {
    await db.run("DROP TABLE IF EXISTS orders");
    const columns =
      "{id: 'BIGINT', day: 'VARCHAR', customer: 'VARCHAR', country: 'VARCHAR', quantity: 'INTEGER', price: 'DOUBLE', note: 'VARCHAR'}";
    await time("load", () =>
      db.run(`CREATE TABLE orders AS FROM read_csv(${file()}, columns = ${columns}, header = false)`),
    );
    const [[count]] = await rows("SELECT count(*) FROM orders");
    let total = 0;
    for (let scan = 0; scan < 5; scan++) {
      total = await time(
        "scan",
        async () => (await rows("SELECT sum(quantity * price) FROM orders WHERE country = 'CH'"))[0][0],
      );
    }
    return `${count} ${rounded(total)}`;
  },
  collect: async () => {
    const all = await rows(`SELECT concat('key-', range), range * 0.5::DOUBLE FROM range(${sized(1_000_000)})`);
    return `${all.length} ${all.at(-1).join(" ")}`;
  },
  distinct: () => {
    const keys = sized(1_000_000);
    return row(`SELECT count(DISTINCT concat('user-', (range * 7919) % ${keys})) FROM range(${keys * 2})`);
  },
};

await printTimedRuns(WORKLOADS[name], Number(runs));

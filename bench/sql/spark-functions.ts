/**
 * `npm run bench sql spark-functions` measures what Spark's meaning costs: the CPU time of a typed function, relative to
 * DuckDB's nearest one in `expr`. `--scale` (2) is in millions of rows. `--only` selects the lines whose names contain a text.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { VolleyContext } from "volley";
import * as F from "volley/sql";
import { warmCpuSeconds } from "../kit/cpu-seconds.ts";
import { FIGURE_HEADINGS, figureRow } from "../kit/figure.ts";

interface Row {
  x: number;
  price: number;
  rate: number;
  amount: number;
  units: number;
  y: number;
  digits: string;
  words: string;
  day: string;
  time: string;
  instant: Date;
}
type Compute = (c: F.Columns<Row>) => F.Column;

const PAIRS: Record<string, [typed: Compute, nearest: F.Column]> = {
  "exact rounding of a double": [(c) => F.round(c.x, 2), F.expr`round(x, 2)`],
  "cast of a double to a decimal": [(c) => c.x.cast("decimal(18, 2)"), F.expr`x::decimal(18, 2)`],
  "exact rounding of a decimal": [(c) => F.round(c.rate, 2), F.expr`round(rate, 2)`],
  "division of decimals": [(c) => c.price.div(c.rate), F.expr`price / rate`],
  "division of two decimal(12, 2), against doubles": [(c) => c.amount.div(c.units), F.expr`x / y`],
  "division of a decimal by an integer": [(c) => c.price.div(3), F.expr`price / 3`],
  "cast of a double to int": [(c) => c.x.cast("int"), F.expr`x::int`],
  "cast of text to int": [(c) => c.digits.cast("int"), F.expr`digits::int`],
  "cast of text to timestamp": [(c) => c.time.cast("timestamp"), F.expr`time::timestamptz`],
  toDate: [(c) => F.toDate(c.day, "dd/MM/yyyy"), F.expr`strptime(day, '%d/%m/%Y')::date`],
  dateFormat: [(c) => F.dateFormat(c.instant, "yyyy-MM"), F.expr`strftime(instant, '%Y-%m')`],
  split: [(c) => F.split(c.words, ","), F.expr`string_split(words, ',')`],
  regexpReplace: [(c) => F.regexpReplace(c.words, /(\d),/, "$1;"), F.expr`regexp_replace(words, '(\d),', '\1;', 'g')`],
  concatWs: [(c) => F.concatWs("-", c.digits, c.day), F.expr`concat_ws('-', digits, day)`],
};

const { values: options } = parseArgs({
  options: { scale: { type: "string", default: "2" }, only: { type: "string", default: "" } },
});
const directory = mkdtempSync(join(tmpdir(), "volley-bench-"));
await using vc = await VolleyContext.create({ master: "local[1]", progress: false });
const session = await F.SqlSession.create(vc);
try {
  await session.sql`select i / 7 as x, i::varchar as digits, concat(i, ',a,', i % 97) as words,
      (i % 1000000 * 0.01)::decimal(10, 2) as price, (1 + i % 9973 * 0.0001)::decimal(8, 4) as rate,
      (i * 7919 % 100000000 * 0.01)::decimal(12, 2) as amount, (1 + i % 99973 * 0.01)::decimal(12, 2) as units, 1 + i % 99973 / 100 as y,
      strftime(t, '%d/%m/%Y') as day, t::varchar as time, t::timestamptz as instant
    from (select i, make_timestamp(i * 997000000) as t from range(${Math.ceil(Number(options.scale) * 1e6)}) r(i))`.write.parquet(
    join(directory, "rows"),
  );
  const rows = session.read.parquet<Row>(join(directory, "rows"));
  const cost = (compute: Compute) =>
    warmCpuSeconds(() => rows.agg((c) => ({ v: F.expr`bit_xor(hash(${compute(c)})) % 2` })).collect());
  console.log(FIGURE_HEADINGS.join("\n"));
  for (const [name, [typed, nearest]] of Object.entries(PAIRS)) {
    if (!name.includes(options.only)) continue;
    const [seconds, baseline] = [await cost(typed), await cost(() => nearest)];
    const note = `${seconds.toFixed(2)} and ${baseline.toFixed(2)} CPU s`;
    console.log(
      figureRow({
        name: `${name}, relative to DuckDB's`,
        value: seconds / baseline,
        unit: "times",
        goal: name.endsWith("doubles") ? 5 : 2,
        note,
      }),
    );
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}

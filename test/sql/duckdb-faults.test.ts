/**
 * Each test asserts a fault of DuckDB itself, so it fails once that fault is fixed. Its name ends with the files in
 * packages/sql/src that work around it. See docs/internals/duckdb.md.
 */

import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DuckDBConnection, DuckDBInstance } from "@duckdb/node-api";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

let directory: string;
let instance: DuckDBInstance;
let connection: DuckDBConnection;

// An internal error invalidates an instance.
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "duckdb-faults-"));
  const settings = { threads: "1", async_threads: "0", autoinstall_known_extensions: "false" };
  instance = await DuckDBInstance.create(":memory:", settings);
  connection = await instance.connect();
});

afterEach(() => {
  connection.closeSync();
  instance.closeSync();
  rmSync(directory, { recursive: true });
});

/** Returns the first row of the last statement. `~` stands for the test's directory. */
async function row(sql: string) {
  return (await connection.runAndReadAll(sql.replaceAll("~", directory))).getRowsJson()[0] ?? [];
}

function put(name: string, content: string | Uint8Array): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

describe("the optimizer", () => {
  it("keeps a row whose sort key is null as the first, with several threads (base/duckdb.ts)", async () => {
    for (const [file, key] of ["i", "null::bigint"].entries())
      await row(
        `copy (select i, ${key} k, ${file} f from range(200000) t(i)) to '~/${file}.parquet' (row_group_size 50000)`,
      );
    await row("set threads = 4");
    const query = `select max(f) from (from read_parquet(['~/1.parquet', '~/0.parquet'])
      qualify row_number() over (partition by i order by k nulls last) = 1)`;
    // It depends on which threads get the row groups.
    await expect.poll(() => row(query)).toEqual([1]);
  });

  it("compares date_trunc of a date with the wrong range (base/duckdb.ts)", async () => {
    await row("create table t as select date '2020-01-01' d");
    expect(await row("select count(*) from t where date_trunc('hour', d) = timestamp '2020-01-01'")).toEqual(["0"]);
  });

  it("computes a repeated operand of coalesce that no row needs (spark/parse-text.ts)", async () => {
    const query =
      "select coalesce(a, (b || 'x')::int), coalesce(a + 1, (b || 'x')::int) from (values (1, 'b')) t(a, b)";
    await expect(row(query)).rejects.toThrow("Could not convert");
  });
});

describe("functions", () => {
  it("serialize a plan with Infinity, which is not JSON (analysis/bound-plan.ts)", async () => {
    expect(String(await row("select json_serialize_plan('select 1e999', optimize := false)"))).toContain(":Infinity");
  });

  it("lose digits of a number when they split JSON (spark/json.ts)", async () => {
    const query = `select json_transform('[0.12345678901234567890123]', '["JSON"]')`;
    expect(await row(query)).toEqual([["0.12345678901234568"]]);
  });

  it("lose digits of the kurtosis of large values (spark/functions/aggregate.ts)", async () => {
    const query =
      "select abs(kurtosis_pop(x + 1e9) - kurtosis_pop(x)) > 1e-12 from (values (1::double), (2), (10), (4)) t(x)";
    expect(await row(query)).toEqual([true]);
  });

  it("do not always apply the days of a RANGE offset first (spark/intervals.ts)", async () => {
    const query = `set timezone = 'America/New_York';
      select bool_or(t > '2026-03-07 12:00' and first <> t - interval '1 day' - interval '1 hour') from (
        select t, min(t) over (order by t range interval '1 day 1 hour' preceding) as first
        from range(timestamptz '2026-03-06', timestamptz '2026-03-11', interval '30 minutes') r(t))`;
    expect(await row(query)).toEqual([true]);
  });
});

describe("the readers of text", () => {
  const csv = (options = "") =>
    row(
      `select count(*) from read_csv('~/a.csv', auto_detect = false, columns = {a: 'varchar', b: 'varchar'} ${options})`,
    );

  it("drop a last record that is longer than the buffer (task/stage-csv.ts)", async () => {
    put("a.csv", `1,x\n2,${"y".repeat(5000)}\n`);
    expect(await csv(", max_line_size = 1000, buffer_size = 2000")).toEqual(["1"]);
  });

  it.each([
    ["take a line break in quotes for the line end", '"a\nb",1\r\nc,2\r\n'],
    ["fail on two kinds of line ends", "a,1\nb,2\r\nc,3\n"],
  ])("%s (task/stage-csv.ts)", async (_, text) => {
    put("a.csv", text);
    await expect(csv()).rejects.toThrow("invalid state");
  });

  it("round a value to fit its column (task/text-conversions.ts)", async () => {
    put("a.csv", "1.5\n");
    expect(await row("from read_csv('~/a.csv', auto_detect = false, columns = {a: 'int'})")).toEqual([2]);
  });

  it("lose digits of a JSON number that is read as text (task/long-numbers.ts)", async () => {
    put("a.json", '{"a":0.12345678901234567890123}\n');
    expect(await row("from read_json('~/a.json', columns = {a: 'varchar'})")).toEqual(["0.12345678901234568"]);
  });
});

describe("the Parquet reader", () => {
  it("unwraps the structs of a two-level list (task/legacy-lists.ts)", async () => {
    const bytes = parquetWriteBuffer({
      columnData: [{ name: "items", data: [[1, 2]] }],
      schema: [
        { name: "root", num_children: 1 },
        { name: "items", repetition_type: "OPTIONAL", converted_type: "LIST", num_children: 1 },
        { name: "array", repetition_type: "REPEATED", num_children: 1 },
        { name: "sku", repetition_type: "REQUIRED", type: "INT32" },
      ],
    });
    put("a.parquet", new Uint8Array(bytes));
    expect(await row("from '~/a.parquet'")).toEqual([[1, 2]]);
  });

  it("ignores Spark's mark of the legacy calendar (task/legacy-calendar.ts)", async () => {
    await row("copy (select date '1000-01-01') to '~/a.parquet' (kv_metadata {'org.apache.spark.legacyDateTime': ''})");
    expect(await row("from '~/a.parquet'")).toEqual(["1000-01-01"]);
  });

  it("keeps the footer of a file that is rewritten with the same time (task/run-fragment.ts)", async () => {
    await row("set parquet_metadata_cache = true; set enable_external_file_cache = false");
    const names = [];
    for (const name of ["a", "b"]) {
      await row(`copy (select 1 as ${name}) to '~/new.parquet'`);
      utimesSync(put("a.parquet", readFileSync(join(directory, "new.parquet"))), 1e9, 1e9);
      names.push((await row("describe from '~/a.parquet'"))[0]);
    }
    expect(names).toEqual(["a", "a"]);
  });
});

describe("the Parquet writer", () => {
  it("changes HUGEINT, INTERVAL and TIMETZ (types/exchange-encoding.ts, execution/saved-columns.ts)", async () => {
    await row("copy (select 1::hugeint h, interval '1 microsecond' i, timetz '10:00:00+02' z) to '~/a.parquet'");
    const query = "select typeof(h), i::varchar, z::varchar from '~/a.parquet'";
    expect(await row(query)).toEqual(["DOUBLE", "00:00:00", "08:00:00+00"]);
  });

  it("refuses a nested VARIANT (types/exchange-encoding.ts)", async () => {
    await expect(row("copy (select [1::variant]) to '~/a.parquet'")).rejects.toThrow("not a root column");
  });

  it("reports no bounds of a column that has long text without ASCII (task/delta-statistics.ts)", async () => {
    const written = await row(
      "copy (select repeat('中', 200) from range(5000)) to '~/a.parquet' (row_group_size 2048, return_stats)",
    );
    const statistics = JSON.stringify(written[4]);
    expect(statistics).toContain('"null_count"');
    expect(statistics).not.toContain('"max"');
  });

  it("takes the quoted name * for all columns (task/outputs.ts)", async () => {
    const copy = `copy (select 1 "*", 2 b) to '~/out' (format parquet, partition_by ("*"))`;
    await expect(row(copy)).rejects.toThrow("all columns are specified");
  });

  it("escapes neither an empty partition value nor a final dot (task/outputs.ts)", async () => {
    const copy = "copy (select '' a, 'x.' b, 1 c) to '~/out' (format parquet, partition_by (a, b), return_files)";
    expect((await row(copy))[1]).toEqual([join(directory, "out/a=/b=x./data_0.parquet")]);
  });
});

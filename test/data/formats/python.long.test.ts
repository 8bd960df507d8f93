/** Parquet and Arrow files of pyarrow and Polars, which use encodings that DuckDB and apache-arrow do not write. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { z } from "zod";
import { INSTALL_TIMEOUT_MS, installPython } from "../../kit/install.ts";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const directory = newPath();
let python: string;

beforeAll(() => {
  python = join(installPython("formats", "pyarrow", "polars", "duckdb"), "python");
  mkdirSync(directory);
  execFileSync(python, [join(import.meta.dirname, "write-python-files.py"), directory]);
}, INSTALL_TIMEOUT_MS);

it.each([
  ...["checksums.parquet", "v2.parquet", "int96.parquet.gzip", "polars.parquet"],
  ...["lz4.arrow", "zstd.arrow", "stream.arrow", "polars.arrow"],
])("reads %s", async (name) => {
  const rdd = vc[name.endsWith(".arrow") ? "arrowFile" : "parquetFile"](join(directory, name), { minPartitions: 3 });
  const json = JSON.stringify(await rdd.collect(), (_, value) => (typeof value === "bigint" ? Number(value) : value));
  expect(json).toBe(JSON.stringify(JSON.parse(readFileSync(join(directory, "expected.json"), "utf8"))));
});

it("detects a damaged page by its checksum", async () => {
  const bytes = readFileSync(join(directory, "checksums.parquet"));
  bytes.fill(0, 2000, 2004);
  const error = await failureOf(vc.parquetFile(put("damaged.parquet", bytes)).collect());
  expect([error.code, error.message]).toEqual(["FILE_DAMAGED", expect.stringContaining('"id" fails a page checksum')]);
});

it.each(["Parquet", "Arrow"] as const)("writes %s files that pyarrow reads", async (name) => {
  const [source, out] = [join(directory, "v2.parquet"), newPath()];
  await vc.parquetFile(source, { columns: ["text", "list", "struct", "flag"] })[`saveAs${name}File`](out);
  const compare = `
import sys, pyarrow.dataset as ds
saved = ds.dataset(sys.argv[2], format="${name.toLowerCase()}").to_table()
saved.validate(full=True)
print(saved.to_pylist() == ds.dataset(sys.argv[1]).to_table(columns=saved.column_names).to_pylist())`;
  expect(execFileSync(python, ["-c", compare, source, out], { encoding: "utf8" })).toBe("True\n");
});

/** DuckDB exchanges Arrow data through the C data interface, and pyarrow only adds and removes the file's framing. */
it("reads DuckDB's Arrow data, and writes a file in which DuckDB finds the same rows", async () => {
  const [source, out] = [newPath(".arrow"), newPath()];
  const run = (code: string) => {
    const prelude = `
import sys, duckdb, pyarrow as pa
duckdb.sql("""set timezone = 'UTC'; create table samples as from (values
  (9007199254740993, -12345678901234567890.123::decimal(30, 3), date '1969-07-20', from_hex('00ff'), [{'s': 'é'}, null]),
  (null, null, null, null, null)) t(big, price, day, bytes, nested)""")`;
    return execFileSync(python, ["-c", `${prelude}${code}`, source, out], { encoding: "utf8" });
  };
  run(`
table = pa.table(duckdb.table("samples"))
with pa.ipc.new_file(sys.argv[1], table.schema) as file: file.write(table)`);
  const rows = vc.arrowFile(source, { minPartitions: 1 });
  expect(await rows.collect()).toEqual([
    {
      big: 9007199254740993n,
      price: "-12345678901234567890.123",
      day: new Date("1969-07-20"),
      bytes: Uint8Array.of(0, 255),
      nested: [{ s: "é" }, null],
    },
    { big: null, price: null, day: null, bytes: null, nested: null },
  ]);

  const price = z.string().meta({ decimal: { precision: 30, scale: 3 } });
  await rows.saveAsArrowFile(out, { schema: z.looseObject({ price: price.nullable() }) });
  const result = run(`
saved = pa.ipc.open_file(sys.argv[2] + "/part-00000.arrow").read_all()
print(duckdb.sql("""select count(*), any_value(typeof(price)) from
  (select big, price, day, bytes, nested from saved intersect all from samples)""").fetchall()[0], saved.num_rows)`);
  expect(result).toBe("(2, 'DECIMAL(30,3)') 2\n");
}, 120_000);

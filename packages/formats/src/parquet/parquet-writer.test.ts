import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { wasmMemory } from "parquet-wasm/node";
import { afterAll, describe, expect, it } from "vitest";
import { type Field, typeOfStored, type ValueType } from "volley/schema";
import { parquetWriter } from "./parquet-writer.js";

const directory = mkdtempSync(join(tmpdir(), "volley-parquet-"));
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
  rmSync(directory, { recursive: true });
});

let fileCount = 0;

/** Writes one row group per element of `groups`. In a query, `$file` is the file's path. */
async function write(columns: readonly Field[], groups: readonly object[][]) {
  const format = await parquetWriter({ columns, partitionBy: [], compression: "snappy" });
  const pieces: Buffer[] = [];
  const writer = format.open({ name: "", write: (bytes) => void pieces.push(Buffer.from(bytes)), close() {} });
  const buffer = format.createBuffer();
  for (const rows of groups) {
    for (const row of rows) buffer.add(row);
    writer.write(buffer.stored());
    buffer.clear();
  }
  const footer = writer.finish();
  const path = join(directory, `${fileCount++}.parquet`);
  writeFileSync(path, Buffer.concat(pieces));
  const query = async (sql: string) => (await connection.runAndReadAll(sql.replace("$file", `'${path}'`))).getRowsJS();
  return { footer, query };
}

const decimal = (precision: number): ValueType => ({ kind: "decimal", precision, scale: 1 });

describe("the Parquet writer", () => {
  it.each<[string, ValueType, unknown, unknown]>([
    ["BIGINT", { kind: "bigint" }, -(2n ** 63n), 2n ** 63n - 1n],
    ["UINTEGER", typeOfStored("uint32"), 1, 2 ** 32 - 1],
    ["UBIGINT", typeOfStored("uint64"), 1n, 2n ** 64n - 1n],
    ["TINYINT", typeOfStored("int8"), -128, 127],
    ["FLOAT", typeOfStored("float32"), -1.5, 2.5],
    ["BOOLEAN", { kind: "boolean" }, false, true],
    ["VARCHAR", { kind: "string" }, "z", "é😀"],
    ["UUID", typeOfStored("uuid"), "00000000-0000-0000-0000-000000000001", "ffffffff-0000-0000-0000-000000000000"],
    ["DECIMAL(18,1)", decimal(18), "-12345678901234567.8", "12345678901234567.8"],
    ["DECIMAL(38,1)", decimal(38), `-${"1".repeat(37)}.1`, `${"9".repeat(37)}.9`],
  ])("stores exact bounds of %s", async (name, type, min, max) => {
    const { query } = await write([{ name: "x", type }], [[{ x: max }, { x: null }, { x: min }], [{ x: null }]]);
    expect(await query("select distinct typeof(x) from $file")).toEqual([[name]]);
    expect(await query("select x::text from $file")).toEqual([[String(max)], [null], [String(min)], [null]]);
    expect(
      await query("select stats_min_value, stats_max_value, stats_null_count from parquet_metadata($file)"),
    ).toEqual([
      [String(min), String(max), 1n],
      [null, null, 1n],
    ]);
  });

  it("truncates long bounds outwards", async () => {
    const x = `a${"é".repeat(5000)}`;
    const { query } = await write([{ name: "x", type: { kind: "string" } }], [[{ x }]]);
    const [[min, max]] = (await query("select stats_min_value, stats_max_value from parquet_metadata($file)")) as [
      [string, string],
    ];
    expect([min < x, x < max, max.length < 100]).toEqual([true, true, true]);
  });

  it("stores no bounds for a chunk that holds NaN, at any depth", async () => {
    const columns: Field[] = [
      { name: "x", type: { kind: "number" } },
      { name: "list", type: { kind: "list", item: typeOfStored("float32") } },
    ];
    const groups = [
      [{ x: 1, list: [1, Number.NaN] }],
      [
        { x: 2, list: [2] },
        { x: Number.NaN, list: null },
      ],
    ];
    const { footer, query } = await write(columns, groups);
    const maxima = footer.row_groups.map((group) => group.columns.map((one) => one.meta_data?.statistics?.max_value));
    expect(maxima).toEqual([
      [1, undefined],
      [undefined, 2],
    ]);
    expect(await query("select x from $file where x > 1000")).toEqual([[Number.NaN]]);
  });

  it("stores field ids", async () => {
    const inner: Field = { name: "b.c", type: { kind: "int32" }, fieldId: 9 };
    const { query } = await write([{ name: "a", type: { kind: "struct", fields: [inner] }, fieldId: 4 }], [[{}]]);
    expect(await query("select name, field_id from parquet_schema($file) offset 1")).toEqual([
      ["a", 4n],
      ["b.c", 9n],
    ]);
  });

  it("frees the WebAssembly memory of each row group", async () => {
    const columns: Field[] = [{ name: "x", type: { kind: "string" } }];
    const rows = Array.from({ length: 100 }, (_, at) => ({ x: String(at).padEnd(10_000) }));
    await write(columns, [rows, rows]);
    const before = wasmMemory().buffer.byteLength;
    await write(columns, new Array(30).fill(rows));
    expect(wasmMemory().buffer.byteLength - before).toBeLessThan(4 << 20);
  });
});

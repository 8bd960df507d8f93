/** The habits of other writers, and damaged files. The RDD readers and SQL read each exactly or reject it by name. */

import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { DuckDBInstance } from "@duckdb/node-api";
import { tableFromArrays, tableToIPC } from "apache-arrow";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, describe, expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture();
const session = await SqlSession.create(vc);
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
});

async function copy(select: string, options: string, path = newPath(".parquet")): Promise<string> {
  await connection.run(`copy (${select}) to '${path}' (${options})`);
  return path;
}

describe("text", () => {
  const rows = [{ name: "Müller €", city: "東京" }];
  const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, "utf16le");

  it.each([
    ["little.csv", "utf-16", utf16("name,city\r\nMüller €,東京\r\n")],
    ["big.csv.gz", "utf-16", gzipSync(utf16("name,city\nMüller €,東京").swap16())],
    ["lines.json", "utf16le", utf16(JSON.stringify(rows[0]))],
  ])("in %s is read as %s", async (name, encoding, bytes) => {
    const [path, format] = [put(name, bytes), name.includes("csv") ? "csv" : "json"] as const;
    const schema = z.object({ name: z.string(), city: z.string() });
    expect(await vc[`${format}File`](path, { encoding, minPartitions: 4 }).collect()).toEqual(rows);
    expect(await session.read[format as "csv"](path, { encoding }).collect()).toEqual(rows);
    expect(await session.read[format as "csv"](path, { encoding, schema }).collect()).toEqual(rows);
    expect(await vc[`${format}File`](path).collect()).toEqual(rows);
    expect(await session.read[format as "csv"](path).collect()).toEqual(rows);
  });

  it("in a single-byte encoding is read by SQL, and invalid bytes are rejected", async () => {
    const path = put("windows.csv", Buffer.from("name\nM\xfcller \x80\n", "latin1"));
    expect(await session.read.csv(path, { encoding: "windows-1252" }).collect()).toEqual([{ name: "Müller €" }]);
    const cut = put("cut.csv", utf16("name\nx").subarray(0, -1));
    await expect(vc.csvFile(cut, { encoding: "utf-16" }).count()).rejects.toThrow("not valid UTF-16");
  });

  it("with Spark's escapes is split between records", async () => {
    const texts = ['5" disk', "a,\\", '\\"\n"', '""', "c:\\dir"];
    const expected = Array.from({ length: 200 }, (_, id) => ({ id, text: texts[id % texts.length]! }));
    const quoted = (text: string) => (/[",\n]/.test(text) ? `"${text.replace(/["\\]/g, "\\$&")}"` : text);
    const path = put("spark.csv", `id,text\n${expected.map(({ id, text }) => `${id},${quoted(text)}\n`).join("")}`);
    const options = { escape: "\\", schema: z.object({ id: z.number(), text: z.string() }) };
    expect(await vc.csvFile(path, { ...options, minPartitions: 13 }).collect()).toEqual(expected);
    expect(await session.read.csv(path, options).collect()).toEqual(expected);
    await expect(vc.csvFile(path, { minPartitions: 1 }).count()).rejects.toThrow("pass escape");
  });

  it("has pandas' booleans and quoted missing values", async () => {
    const path = put("pandas.csv", '"ok","n","text"\n"True","",""\n"","1.5","x"\nFalse,2,y\n');
    const schema = z.object({ ok: z.boolean().nullable(), n: z.number().nullable(), text: z.string().nullable() });
    expect((await vc.csvFile(path, { schema }).collect()).map(Object.values)).toEqual([
      [true, null, ""],
      [null, 1.5, "x"],
      [false, 2, "y"],
    ]);
  });

  it("is read from a .zst file of many blocks", async () => {
    const path = await copy("select range n from range(100000)", "compression zstd", newPath(".csv.zst"));
    expect(
      await vc
        .csvFile(path)
        .map(({ n }) => Number(n))
        .sum(),
    ).toBe(4_999_950_000);
  });
});

describe("Parquet", () => {
  it.each([
    ["array", [{ sku: 1 }, { sku: 2 }]],
    ["items_tuple", [{ sku: 1 }, { sku: 2 }]],
    ["bag", [1, 2]],
  ])("has a list whose repeated group is named %s", async (name, items) => {
    const bytes = parquetWriteBuffer({
      columnData: [{ name: "items", data: [[1, 2], [], null] }],
      schema: [
        { name: "root", num_children: 1 },
        { name: "items", repetition_type: "OPTIONAL", converted_type: "LIST", num_children: 1 },
        { name, repetition_type: "REPEATED", num_children: 1 },
        { name: "sku", repetition_type: "REQUIRED", type: "INT32" },
      ],
    });
    const path = put(`${name}.parquet`, new Uint8Array(bytes));
    const expected = [{ items }, { items: [] }, { items: null }];
    expect(await vc.parquetFile(path).collect()).toEqual(expected);
    if (name === "bag") return expect(await session.read.parquet(path).collect()).toEqual(expected);
    await expect(session.read.parquet(path).collect()).rejects.toThrow("two-level");
    expect(await session.read.parquet(path).count()).toBe(3);
    const schema = z.object({ items: z.array(z.object({ sku: z.number() })).nullable() });
    expect(await session.read.parquet(path, { schema }).collect()).toEqual(expected);
  });

  it.each(["'org.apache.spark.legacyDateTime': ''", "'org.apache.spark.version': '2.4.8'"])(
    "with %s is rejected only if it has old dates",
    async (entry) => {
      const write = (value: string) => copy(`select ${value} v`, `kv_metadata {${entry}}`);
      const recent = await write("date '1582-10-15'");
      const expected = [{ v: new Date("1582-10-15") }];
      expect([await vc.parquetFile(recent).collect(), await session.read.parquet(recent).collect()]).toEqual([
        expected,
        expected,
      ]);
      for (const value of ["date '0001-01-01'", "[{'at': map {1: timestamptz '1899-06-01'}}]"]) {
        const path = await write(value);
        for (const rows of [vc.parquetFile(path), session.read.parquet(path)])
          await expect(rows.collect()).rejects.toMatchObject({
            code: "FILE_UNSUPPORTED",
            message: expect.stringContaining("legacy calendar"),
          });
        expect(await session.read.parquet(path).count()).toBe(1);
      }
    },
  );

  it("is rejected if a run is longer than its page", async () => {
    const bytes = readFileSync(await copy("select range n from range(1000)", "compression uncompressed"));
    // After their length, the levels are one run of 1,000 ones. It becomes a run of a billion.
    const run = bytes.indexOf(Buffer.from("000000d00f01", "hex"));
    expect(run).toBeGreaterThan(0);
    bytes.write("06000000feffffff0701", run - 1, "hex");
    await expect(vc.parquetFile(put("run.parquet", bytes)).collect()).rejects.toThrow("longer than the page");
  });
});

it("big-endian Arrow data is rejected", async () => {
  // A schema message without fields. Its last two bytes are the byte order.
  const metadata = "100000000a000c0004000600080000000c000000040001000c00000006000800060000000800000000000100";
  const stream = Buffer.from(`ffffffff30000000${metadata}00000000`, "hex");
  const error = await failureOf(vc.arrowFile(put("big.arrow", stream)).count());
  expect([error.code, error.message]).toEqual(["FILE_UNSUPPORTED", expect.stringContaining("big-endian")]);
});

it.each(["parquet", "arrow"] as const)(
  "a %s file with a damaged length is read or clearly rejected",
  async (format) => {
    const select = "select range n, 'x' || range % 3 s, [range, null] l from range(40)";
    const original =
      format === "parquet"
        ? readFileSync(await copy(select, "compression uncompressed"))
        : tableToIPC(tableFromArrays({ n: Int32Array.of(1, 2), s: ["a", "b"], l: [[1], [2, 3]] }), "file");
    const codes = new Set<string>();
    for (let at = 4; at < original.length - 8; at += 29) {
      const path = put(
        `damaged-${at}.${format}`,
        Buffer.from(original).fill(Buffer.from("feffff7f", "hex"), at, at + 4),
      );
      await vc[`${format}File`](path, { minPartitions: 1 })
        .collect()
        .catch((error) => codes.add(error.code));
    }
    expect(["FILE_DAMAGED", "FILE_UNSUPPORTED", "INVALID_DATA"]).toEqual(expect.arrayContaining([...codes]));
    expect(codes).toContain("FILE_DAMAGED");
  },
);

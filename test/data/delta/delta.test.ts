/** Delta tables that Spark wrote, compared with the rows that Spark reads from them. */

import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { globSync } from "tinyglobby";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { failureOf, startFixture } from "../formats/kit.ts";
import { expectedRows, plainRows, unpackSparkTables, versionsOf } from "./kit.ts";

const { vc, newPath } = await startFixture();
const root = unpackSparkTables(newPath());
const commit = (table: string, version: number) =>
  join(table, "_delta_log", `${String(version).padStart(20, "0")}.json`);

function copyOf(name: string): string {
  const copy = newPath();
  cpSync(join(root, name), copy, { recursive: true });
  return copy;
}

describe("deltaTable", () => {
  it.each(["types", "partitions", "mapping-by-name", "mapping-by-id", "history"])(
    "reads the versions of the table %s",
    async (name) => {
      const table = join(root, name);
      for (const version of versionsOf(table))
        expect(plainRows(await vc.deltaTable(table, { version }).collect())).toEqual(expectedRows(table, version));
      expect(plainRows(await vc.deltaTable(pathToFileURL(table)).collect())).toEqual(expectedRows(table));
    },
  );

  it("applies deletion vectors to files that are split", async () => {
    const table = join(root, "deletion-vectors");
    const schema = z.object({ id: z.number(), note: z.string().nullable() });
    for (const version of versionsOf(table)) {
      const rows = vc.deltaTable(table, { version, schema, minPartitions: 3 });
      const [count, squares, notes] = await rows
        .map(({ id, note }): number[] => [1, id * id, note === null ? 0 : 1])
        .reduce((a, b) => a.map((value, at) => value + b[at]!));
      expect(plainRows([{ count, squares, notes }])).toEqual(expectedRows(table, version));
      expect(await rows.getNumPartitions()).toBeGreaterThanOrEqual(3);
      expect(await vc.deltaTable(table, { version, columns: [] }).count()).toBe(count);
    }
  });

  it("selects and converts renamed, added and partition columns", async () => {
    const table = join(root, "mapping-by-name");
    const schema = z.object({ region: z.enum(["x", "y"]), s: z.object({ x: z.number().nullable() }).nullable() });
    expect(plainRows(await vc.deltaTable(table, { schema }).collect())).toEqual(
      plainRows([
        { region: "x", s: { x: null } },
        { region: "y", s: null },
        { region: "x", s: { x: 30 } },
      ]),
    );
    await expect(vc.deltaTable(table, { columns: ["b"] }).count()).rejects.toThrow('has no column "b"');
  });

  it("reads the files of another table, as a shallow clone does", async () => {
    const [source, clone] = [join(root, "types"), copyOf("types")];
    for (const name of globSync("*.parquet", { cwd: clone })) rmSync(join(clone, name));
    const text = readFileSync(commit(clone, 1), "utf8");
    writeFileSync(commit(clone, 1), text.replaceAll('"path":"', `"path":"file:${source}/`));
    expect(plainRows(await vc.deltaTable(clone, { allowedRoots: [source] }).collect())).toEqual(expectedRows(source));
    writeFileSync(commit(clone, 1), text.replaceAll('"path":"', '"path":"http://127.0.0.1:1/'));
    await expect(vc.deltaTable(clone).count()).rejects.toThrow("another kind of storage");
  });

  it("ignores a checkpoint that lacks a part", async () => {
    const table = copyOf("deletion-vectors");
    const name = `${"5".padStart(20, "0")}.checkpoint.0000000001.0000000002.parquet`;
    writeFileSync(join(table, "_delta_log", name), "half");
    const { count } = JSON.parse(expectedRows(join(root, "deletion-vectors"), 5)[0]!);
    expect(await vc.deltaTable(table, { version: 5 }).count()).toBe(count);
  });

  it("reads a v2 checkpoint, whose sidecars must be in the table", async () => {
    const table = copyOf("v2-checkpoint");
    for (const version of [0, 1]) rmSync(commit(table, version));
    expect(await vc.deltaTable(table).collect()).toEqual([{ id: 1 }]);
    const [checkpoint] = globSync("_delta_log/*.checkpoint.*.json", { cwd: table, absolute: true });
    const [path] = globSync("*.parquet", { cwd: table });
    writeFileSync(commit(table, 2), JSON.stringify({ remove: { path } }));
    expect(await vc.deltaTable(table).count()).toBe(0);
    const outside = `"sidecar":{"path":"${root}/v2-checkpoint/_delta_log/_sidecars/`;
    writeFileSync(checkpoint!, readFileSync(checkpoint!, "utf8").replace('"sidecar":{"path":"', outside));
    expect((await failureOf(vc.deltaTable(table).count())).code).toBe("PATH_NOT_ALLOWED");
  });
});

describe("errors", () => {
  const errorOf = async (table: string, version?: number) => {
    const { code, message } = await failureOf(vc.deltaTable(table, { version, badRecords: "skip" }).collect());
    return `${code}: ${message}`;
  };

  it("name a reader feature that is not supported", async () => {
    const table = copyOf("type-widening");
    writeFileSync(
      commit(table, 2),
      JSON.stringify({ protocol: { minReaderVersion: 3, readerFeatures: ["catalogManaged"] } }),
    );
    expect(await errorOf(table)).toMatch(/^FILE_UNSUPPORTED.*feature catalogManaged/);
  });

  it("explain which versions exist", async () => {
    expect(await errorOf(join(root, "history"), 2)).toMatch(/^FILE_NOT_FOUND.*next readable version is 4/);
    expect(await errorOf(join(root, "types"), 2)).toMatch(/^FILE_NOT_FOUND.*latest is 1/);
    expect(await errorOf(root)).toMatch(/^FILE_NOT_FOUND.*not a Delta table/);
    const table = copyOf("mapping-by-id");
    rmSync(commit(table, 3));
    expect(await errorOf(table, 5)).toMatch(/^FILE_NOT_FOUND.*commit 3 is missing/);
  });

  it("report a vacuumed file, a truncated commit and a damaged deletion vector", async () => {
    const table = copyOf("deletion-vectors");
    const vectors = globSync("**/deletion_vector_*", { cwd: table, absolute: true });
    for (const path of vectors) writeFileSync(path, readFileSync(path).fill(1, 30, 34));
    expect(await errorOf(table)).toMatch(/^FILE_DAMAGED.*checksum/);
    for (const path of vectors) rmSync(path);
    expect(await errorOf(table)).toMatch(/^FILE_NOT_FOUND.*VACUUM/);
    for (const length of [100, 0]) {
      writeFileSync(commit(table, 5), readFileSync(commit(table, 5)).subarray(0, length));
      expect(await errorOf(table, 5)).toMatch(/^FILE_DAMAGED.*5\.json/);
    }
  });
});

describe("the plain readers and writers", () => {
  it.each(["history", "history/day=0", "history/day=0/*.parquet", "history/*/*.parquet", "hist*/**/*.parquet"])(
    "do not read %s",
    async (path) => {
      await expect(vc.parquetFile(join(root, path)).count()).rejects.toThrow("vc.deltaTable(path)");
    },
  );

  it("read a file that is named exactly, and the neighbours of a table", async () => {
    const [file] = globSync("types/*.parquet", { cwd: root, absolute: true });
    expect(await vc.parquetFile(file!).count()).toBe(3);
    mkdirSync(join(root, "logs"));
    writeFileSync(join(root, "logs/a.log"), "one\n");
    expect(await vc.textFile(join(root, "*/*.log")).collect()).toEqual(["one"]);
  });

  it.each(["errorIfExists", "append", "overwrite"] as const)(
    "do not save a partition with the mode %s",
    async (mode) => {
      const [table, rows] = [join(root, "history"), vc.parallelize([{ id: 1 }], 1)];
      await expect(rows.saveAsParquetFile(join(table, "day=9"), { mode })).rejects.toThrow("Delta Lake");
      expect(readdirSync(table)).not.toContain("day=9");
    },
  );
});

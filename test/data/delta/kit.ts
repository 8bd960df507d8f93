/** The tables in spark-tables.tar.gz, which `npm run record delta` writes, and the rows that are recorded beside tables. */

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { globSync } from "tinyglobby";

export function unpackSparkTables(directory: string): string {
  mkdirSync(directory, { recursive: true });
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "spark-tables.tar.gz"), "-C", directory]);
  return directory;
}

/** Writes the log of a table with one string column `name` and one `add` action, and returns the table's path. */
export function writeDeltaLog(table: string, add: object): string {
  const fields = [{ name: "name", type: "string", nullable: true, metadata: {} }];
  const actions = [
    { protocol: { minReaderVersion: 1, minWriterVersion: 2 } },
    { metaData: { schemaString: JSON.stringify({ type: "struct", fields }), partitionColumns: [] } },
    { add },
  ];
  mkdirSync(join(table, "_delta_log"), { recursive: true });
  const commit = join(table, "_delta_log", `${"0".repeat(20)}.json`);
  writeFileSync(commit, actions.map((action) => JSON.stringify(action)).join("\n"));
  return table;
}

export function versionsOf(table: string): number[] {
  const names = globSync(`${basename(table)}.*.json`, { cwd: dirname(table) });
  return names.map((name) => Number(name.split(".").at(-2))).sort((a, b) => a - b);
}

export function expectedRows(table: string, version = versionsOf(table).at(-1)): string[] {
  return plainRows(JSON.parse(readFileSync(`${table}.${version}.json`, "utf8")) as unknown[]);
}

/** Returns sorted JSON strings, which also show the order of the fields. */
export function plainRows(rows: readonly unknown[]): string[] {
  return rows.map((row) => JSON.stringify(row, plainValue)).sort();
}

/** Mirrors table_rows.py. */
function plainValue(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  return value instanceof Map ? [...value] : value;
}

export function commitPath(table: string, version: number): string {
  return join(table, "_delta_log", `${String(version).padStart(20, "0")}.json`);
}

export function actionsOf(table: string, version: number): Record<string, Record<string, unknown> | undefined>[] {
  const lines = readFileSync(commitPath(table, version), "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line));
}

export function writeCommit(table: string, version: number, actions: readonly object[]): void {
  writeFileSync(commitPath(table, version), actions.map((action) => JSON.stringify(action)).join("\n"));
}

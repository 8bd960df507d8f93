/** Builds a small Delta Lake table from a real data set, for the example to read. Real tables come from other engines. */
import { mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { VolleyContext } from "volley";
import { datasetFile } from "./vega.ts";

const COLUMNS = ["iata", "name", "city", "state"];

/** Version 0 has all airports, and version 1 is the result of `DELETE FROM airports WHERE state = 'RI'`. */
export async function writeAirportsTable(vc: VolleyContext, table: string): Promise<void> {
  const airports = vc.csvFile(datasetFile("airports.csv"), { minPartitions: 1 });
  const write = async (directory: string, rows: typeof airports) => {
    await rows.saveAsParquetFile(join(table, directory));
    const names = readdirSync(join(table, directory)).filter((name) => name.endsWith(".parquet"));
    const paths = names.map((name) => `${directory}/${name}`);
    return paths.map((path) => ({
      path,
      size: statSync(join(table, path)).size,
      partitionValues: {},
      dataChange: true,
    }));
  };
  const before = await write("0", airports);
  const after = await write(
    "1",
    airports.filter(({ state }) => state !== "RI"),
  );

  const fields = COLUMNS.map((name) => ({ name, type: "string", nullable: true, metadata: {} }));
  const schemaString = JSON.stringify({ type: "struct", fields });
  const commits = [
    [
      { protocol: { minReaderVersion: 1, minWriterVersion: 2 } },
      { metaData: { id: "airports", format: { provider: "parquet" }, schemaString, partitionColumns: [] } },
      ...before.map((add) => ({ add })),
    ],
    [...before.map((remove) => ({ remove })), ...after.map((add) => ({ add }))],
  ];
  mkdirSync(join(table, "_delta_log"));
  for (const [version, actions] of commits.entries()) {
    const lines = actions.map((action) => `${JSON.stringify(action)}\n`);
    writeFileSync(join(table, "_delta_log", `${String(version).padStart(20, "0")}.json`), lines.join(""));
  }
}

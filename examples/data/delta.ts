/** Builds a small Delta Lake table from a real data set, for the example to read. */
import type { VolleyContext } from "volley";
import { datasetFile } from "./vega.ts";

/** Version 0 has all airports, and version 1 lacks those of Rhode Island. */
export async function writeAirportsTable(vc: VolleyContext, table: string): Promise<void> {
  const airports = vc
    .csvFile(datasetFile("airports.csv"), { minPartitions: 1 })
    .map(({ iata, name, city, state }) => ({ iata, name, city, state }));
  await airports.saveAsDeltaTable(table);
  await airports.filter(({ state }) => state !== "RI").saveAsDeltaTable(table, { mode: "overwrite" });
}

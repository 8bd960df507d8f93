/** The inputs of stored-readers.mjs. */

import { mkdirSync, writeFileSync } from "node:fs";
import { VolleyContext } from "volley";
import { writeAirportsTable } from "../../../examples/data/iceberg.ts";

export async function writeReaderInputs(directory: string): Promise<void> {
  await using vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
  const formatToText = { text: "Ada,Bo\nCy\n", csv: "name,id\nAda,1\n", json: '{"name":"Ada"}\n' };
  for (const [format, text] of Object.entries(formatToText)) {
    mkdirSync(`${directory}/${format}`, { recursive: true });
    for (const name of ["a", "b"]) writeFileSync(`${directory}/${format}/${name}.txt`, text);
  }
  const rows = vc.parallelize([{ name: "Ada" }, { name: "Bo" }], 2);
  await rows.saveAsObjectFile(`${directory}/objects`);
  await rows.saveAsParquetFile(`${directory}/parquet`);
  await rows.saveAsArrowFile(`${directory}/arrow`);
  await rows.saveAsDeltaTable(`${directory}/delta`);
  await writeAirportsTable(vc, `${directory}/iceberg`);
}

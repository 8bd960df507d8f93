/**
 * Stores the rows of each reader with `durable`. It reads the directory that the first argument names, and gives each reader a
 * path of its own below the second. What 45e32fad derived for these calls is recorded, so do not change them.
 */

import { VolleyContext } from "volley";
import { z } from "zod";

const [input, output] = process.argv.slice(2);
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "silent" });
const schema = z.object({ name: z.string() });

const READERS = {
  text: () => vc.textFile(`${input}/text`),
  delimitedText: () => vc.textFile(`${input}/text`, { lineSep: ",", encoding: "latin1" }),
  wholeText: () => vc.wholeTextFiles(`${input}/text`),
  binary: () => vc.binaryFiles(`${input}/text`),
  binaryRecords: () => vc.binaryRecords(`${input}/text`, 1),
  objects: () => vc.objectFile(`${input}/objects`),
  csvWithOptions: () => vc.csvFile(`${input}/csv`, { sep: ",", header: false, skip: 1, pathColumn: "file" }),
  csvInLatin1: () => vc.csvFile(`${input}/csv`, { encoding: "latin1" }),
  jsonLines: () => vc.jsonFile(`${input}/json`, { multiLine: false }),
  parquetWithColumns: () => vc.parquetFile(`${input}/parquet`, { columns: ["name"] }),
};
for (const method of ["csvFile", "jsonFile", "parquetFile", "arrowFile", "deltaTable", "icebergTable"]) {
  const format = method.replace(/File|Table/, "");
  const path = `${input}/${format}${format === "iceberg" ? "/metadata/v1.metadata.json" : ""}`;
  const read = (options) => () => vc[method](path, options);
  READERS[format] = read({});
  READERS[`${format}WithSchema`] = read({ schema });
  READERS[`${format}WithBadRecords`] = read({ schema, badRecords: vc.collectionAccumulator() });
}

for (const [name, read] of Object.entries(READERS)) await read().durable(`${output}/${name}`);
await vc.stop();

/**
 * Stores records with `durable`, counts them, and prints what it has found. Its arguments are those of stored-readers.mjs, and
 * optionally the revision of each format as JSON. What a8bf69ec and 45e32fad stored is recorded, so do not change these calls.
 */

import { VolleyContext } from "volley";
import { z } from "zod";

const [input, output, revisions = "{}"] = process.argv.slice(2);
const vc = await VolleyContext.create({ master: "local[1]", logLevel: "error" });
const schema = z.object({ name: z.string().min(3) });
const warnings = [];
vc.addListener({
  onEvent: ({ kind, level, code, message }) =>
    kind === "log" && level === "warn" && warnings.push(`${message} [${code}]`),
});

const results = {};
for (const method of ["csvFile", "jsonFile", "parquetFile", "arrowFile", "deltaTable"]) {
  const format = method.replace(/File|Table/, "");
  const [seen, badRecords] = [vc.longAccumulator("seen"), vc.collectionAccumulator()];
  const names = vc[method](`${input}/${format}`, { schema, badRecords }).map(({ name }) => {
    seen.add(1);
    return name;
  });
  const stored = await names.durable(`${output}/${format}`, { revision: JSON.parse(revisions)[format] });
  const rows = await (await stored.map((name) => name.length).durable(`${output}/${format}-lengths`)).collect();
  results[format] = { rows, seen: Number(seen.value), bad: badRecords.value.length, warnings: warnings.splice(0) };
}
console.log(JSON.stringify(results));
await vc.stop();

/**
 * Finds the rows that were removed and added between two versions of a Delta Lake table.
 *
 * Usage: `npm start -- delta-versions [table] [from] [to]`. Without arguments, it builds a table of airports first.
 * In Spark, a version is read with `option("versionAsOf", n)`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { VolleyContext } from "volley";
import { writeAirportsTable } from "./data/delta.ts";

/** Returns the RDDs of the rows that only the earlier version has, and of those that only the later one has. */
export function changesBetween(vc: VolleyContext, table: string, from: number, to: number | undefined) {
  const before = vc.deltaTable(table, { version: from });
  const after = vc.deltaTable(table, { version: to });
  return { removed: before.subtract(after), added: after.subtract(before) };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const vc = await VolleyContext.create({ appName: "Delta versions" });
  const temporary = mkdtempSync(join(tmpdir(), "delta-"));
  const [table = temporary, from = "0", to] = process.argv.slice(2);
  if (table === temporary) await writeAirportsTable(vc, table);
  const changes = changesBetween(vc, table, Number(from), to === undefined ? undefined : Number(to));
  for (const [kind, rows] of Object.entries(changes)) {
    console.log(`${await rows.count()} rows ${kind}`);
    for (const row of await rows.take(10)) console.log(row);
  }
  await vc.stop();
  rmSync(temporary, { recursive: true });
}

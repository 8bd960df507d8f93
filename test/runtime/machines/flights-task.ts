/** Prepares the input of flights-report.ts, runs it on a simulated machine, and compares its files with DuckDB's answers. */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DuckDBConnection } from "@duckdb/node-api";
import { afterAll, expect } from "vitest";
import { datasetFile } from "../../../examples/data/vega.ts";
import { type Machine, runOnMachine } from "../../kit/run-on-machine.ts";

const TOTALS = "state, count(*) as flights, sum(delay)::bigint as delay";
const DIGEST = `${TOTALS}, sum(hash(origin, delay::int, distance::int)) as rows`;

export async function flightsTask(csvRows: number, jsonRows: number) {
  const input = mkdtempSync(join(tmpdir(), "machines-"));
  const duckdb = await DuckDBConnection.create();
  afterAll(() => {
    duckdb.closeSync();
    rmSync(input, { recursive: true });
  });
  const query = async (sql: string) => (await duckdb.runAndReadAll(sql)).getRowObjectsJS();
  await duckdb.run(`
    create view source as from '${datasetFile("flights-3m.parquet")}';
    copy (from source limit ${csvRows}) to '${input}/flights.csv';
    copy (from source limit ${jsonRows}) to '${input}/flights.jsonl' (format json);
    create view joined as from ((from source limit ${csvRows}) union all (from source limit ${jsonRows}))
      join '${datasetFile("airports.csv")}' on origin = iata`);
  const report = await query(`select ${TOTALS} from joined group by all order by all`);
  const digest = await query(`select ${DIGEST} from joined group by all order by all`);

  /** Returns the number of slots that the job had. `watch` gets the process id of its driver. */
  return async (machine: Machine, watch?: (pid: number) => void): Promise<number> => {
    const output = mkdtempSync(join(input, "output-"));
    const running = runOnMachine(machine, join(import.meta.dirname, "flights-report.ts"), [input, output]);
    watch?.(running.child.pid!);
    const { stdout } = await running;
    for (const route of ["rdd", "auto", "always"]) {
      const parts = readdirSync(`${output}/${route}/report`).filter((name) => name.endsWith(".csv"));
      expect(parts, route).toHaveLength(1);
      expect(await query(`from '${output}/${route}/report/*.csv' order by all`), route).toEqual(report);
      const saved = `'${output}/${route}/flights/*/*.parquet'`;
      expect(await query(`select ${DIGEST} from ${saved} group by all order by all`), route).toEqual(digest);
    }
    rmSync(output, { recursive: true });
    return Number(stdout);
  };
}

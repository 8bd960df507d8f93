/** Generates a CSV file with the 19 columns of the nycflights13 data set, for the memory test and the benchmark. */

import { appendFileSync, writeFileSync } from "node:fs";
import { z } from "zod";
import { seededRandom } from "../../../examples/data/seeded-random.ts";

const count = z.number();
const minutes = z.number().nullable();

export const Flight = z.object({
  ...{ year: count, month: count, day: count, dep_time: minutes, sched_dep_time: count, dep_delay: minutes },
  ...{ arr_time: minutes, sched_arr_time: count, arr_delay: minutes, carrier: z.string(), flight: count },
  ...{ tailnum: z.string(), origin: z.string(), dest: z.string(), air_time: minutes, distance: count },
  ...{ hour: count, minute: count, time_hour: z.date() },
});

/** A larger file repeats one block of this many rows. */
const BLOCK_ROWS = 50_000;

/** Writes at least `mebibytes` of CSV, in which null is NA. Returns the number of rows and their total distance. */
export function writeFlights(path: string, mebibytes: number): { rows: number; distance: number } {
  const random = seededRandom(1);
  const below = (limit: number) => Math.floor(random() * limit);
  const orNull = (value: number) => (random() < 0.03 ? "NA" : value);
  let blockDistance = 0;
  const lines = Array.from({ length: BLOCK_ROWS }, () => {
    const time = new Date(Date.UTC(2013, 0, 1, below(365 * 24)));
    const distance = below(5000);
    blockDistance += distance;
    return [
      ...[2013, time.getUTCMonth() + 1, time.getUTCDate(), orNull(below(2400)), below(2400), orNull(below(200) - 20)],
      ...[orNull(below(2400)), below(2400), orNull(below(200) - 40), `C${below(16)}`, below(8500), `N${below(4000)}UA`],
      ...[["EWR", "JFK", "LGA"][below(3)], `D${below(100)}`, orNull(below(700)), distance, time.getUTCHours()],
      ...[below(60), time.toISOString().replace(".000", "")],
    ].join(",");
  });
  const block = Buffer.from(`${lines.join("\n")}\n`);
  const blocks = Math.ceil((mebibytes * 2 ** 20) / block.length);
  writeFileSync(path, `${Object.keys(Flight.shape).join(",")}\n`);
  for (let i = 0; i < blocks; i++) appendFileSync(path, block);
  return { rows: blocks * BLOCK_ROWS, distance: blocks * blockDistance };
}

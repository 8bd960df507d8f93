/** Files that are larger than the whole process that reads or writes them. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { z } from "zod";
import { takePeakMiB } from "../../kit/peak-memory.ts";
import { failureOf, startFixture } from "./kit.ts";

const { vc, newPath, put } = await startFixture({ master: "local[1]", executorMemoryMiB: 48 });

const ROWS = 30_000;
const FILE_MIB = 286;
const Row = z.object({ id: z.number(), group: z.string(), text: z.string() });
/** One partition of FILE_MIB. */
const rows = vc.range(0, ROWS, 1, 1).map((id) => ({
  id,
  group: `g${id % 50}`,
  text: Buffer.alloc(10_000, `${id} of the rows in this large file,\n`).toString(),
}));

it.each(["Csv", "Json", "Parquet", "Arrow"] as const)(
  "one task writes and reads a large %s file",
  async (name) => {
    const out = newPath();
    await rows[`saveAs${name}File`](out);
    const read = vc[`${name.toLowerCase() as Lowercase<typeof name>}File`](out, { schema: Row }).coalesce(1);
    const intact = read.filter(
      ({ id, text }) => text === Buffer.alloc(10_000, `${id} of the rows in this large file,\n`).toString(),
    );
    expect(await intact.map(({ id }) => id).sum()).toBe((ROWS * (ROWS - 1)) / 2);

    expect(takePeakMiB(vc)).toBeLessThan(FILE_MIB);
  },
  300_000,
);

it("partitionBy spills, and still writes one file per directory with its rows in order", async () => {
  const out = newPath();
  await rows.saveAsParquetFile(out, { partitionBy: ["group"] });
  expect(readdirSync(join(out, "group=g7"))).toEqual(["part-00000.parquet"]);
  const read = vc.parquetFile(out, { schema: Row.omit({ text: true }) });
  expect(await read.count()).toBe(ROWS);
  const ids = await read.flatMap(({ id, group }) => (group === "g7" ? [id] : [])).collect();
  expect(ids).toEqual(Array.from({ length: ROWS / 50 }, (_, i) => 7 + 50 * i));

  expect(takePeakMiB(vc)).toBeLessThan(FILE_MIB);
}, 300_000);

it("an unclosed quote fails before the rest of the file is in memory", async () => {
  const path = put("unclosed.csv", Buffer.concat([Buffer.from('a\n"'), Buffer.alloc(80 << 20, "row\n")]));
  const error = await failureOf(vc.csvFile(path).count());
  expect([error.code, error.message]).toEqual([
    "INVALID_DATA",
    expect.stringContaining("line 2: the record is longer"),
  ]);
}, 300_000);

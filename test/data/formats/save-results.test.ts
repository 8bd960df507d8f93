/** Every kind of save resolves with the rows that it wrote, and with the files and bytes that are then on disk. */

import { globSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { temporaryDirectory } from "../../kit/marker-files.ts";
import { onEveryMaster } from "../../kit/masters.ts";

onEveryMaster("the result of a save", (context) => {
  const rows = () =>
    context()
      .range(0, 40, 1, 2)
      .map((id) => ({ id, day: `d${id % 3}`, note: "two\nlines" }));
  const writer = async () => (await SqlSession.create(context())).createDataFrame(await rows().collect()).write;

  it.each(
    [
      ["text", (path, mode) => rows().saveAsTextFile(path, { mode, compression: "gzip" })],
      ["objects", (path, mode) => rows().saveAsObjectFile(path, { mode })],
      ["CSV", (path, mode) => rows().saveAsCsvFile(path, { mode, partitionBy: ["day"] })],
      ["Parquet", (path, mode) => rows().saveAsParquetFile(path, { mode })],
      ["Arrow", (path, mode) => rows().saveAsArrowFile(path, { mode })],
      ["Delta", (path, mode) => rows().saveAsDeltaTable(path, { mode }), { version: 0 }],
      ["CSV of a DataFrame", async (path, mode) => (await writer()).csv(path, { mode, partitionBy: ["day"] })],
      ["JSON of a DataFrame", async (path, mode) => (await writer()).json(path, { mode })],
      ["Parquet of a DataFrame", async (path, mode) => (await writer()).parquet(path, { mode, partitionBy: ["day"] })],
      ["Delta of a DataFrame", async (path, mode) => (await writer()).delta(path, { mode }), { version: 0 }],
    ].map(([name, save, others = {}]) => ({ name, save, others })),
  )("describes $name, and is zero if the save is skipped", async ({ save, others }) => {
    const path = join(temporaryDirectory(), "out");
    const saved = await save(path, "errorIfExists");
    const sizes = globSync(`${path}/**/part-*`).map((file) => statSync(file).size);
    expect(saved).toEqual({ ...others, rows: 40, files: sizes.length, bytes: sizes.reduce((a, b) => a + b) });
    expect(await save(path, "ignore")).toEqual({ ...others, rows: 0, files: 0, bytes: 0 });
  });
});

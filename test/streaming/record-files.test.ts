/** The file source and sink with formats. test/data/schema/ sends every kind of value through them. */

import { cpSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, expectTypeOf, it } from "vitest";
import type { BadRecord } from "volley";
import { SqlSession } from "volley/sql";
import {
  type DataStream,
  fileSink,
  fileSource,
  memorySink,
  memorySource,
  readStream,
  type Sink,
} from "volley/streaming";
import { z } from "zod";
import { AVAILABLE_NOW, addFile, allRows, feed, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext();
const newDirectory = temporaryDirectories();

const Order = z.object({ id: z.int(), city: z.string().nullable(), at: z.date() });
type Order = z.output<typeof Order>;
const orders = ["a/b", "Zürich", null, "a/b", "x"].map((city, id): Order => ({ id, city, at: new Date(id * 1000) }));
const byId = <T extends { id: number }>(rows: readonly T[]) => rows.toSorted((a, b) => a.id - b.id);

async function run<T>(stream: DataStream<T>, sink: Sink<T>, checkpointLocation?: string): Promise<void> {
  await (await stream.writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW })).awaitTermination();
}

/** Writes three batches, of which the second is empty. */
async function writeBatches(sink: Sink<Order>): Promise<void> {
  const source = memorySource<Order>();
  const query = await readStream(context(), source)
    .filter(({ id }) => id >= 0)
    .writeStream({ sink });
  await feed(query, source, orders.slice(0, 3), [{ ...orders[0]!, id: -1 }], orders.slice(3));
  await query.stop();
}

describe.each(["csv", "json", "parquet", "arrow"] as const)("the batches of a %s sink", (format) => {
  it("are one table with partition columns, without the batch that is not committed", async () => {
    const output = newDirectory();
    await writeBatches(fileSink(output, { format, schema: Order, partitionBy: ["city"] }));
    expect(readdirSync(output)).toEqual(["_QUERY", "batch-00000000", "batch-00000001", "batch-00000002"]);
    expect(readdirSync(join(output, "batch-00000002")).sort()).toEqual(["_SUCCESS", "city=a%2Fb", "city=x"]);
    // What a killed driver leaves: on a local disk a hidden attempt, and in S3 a batch without _SUCCESS.
    for (const name of [".batch-00000003/attempt", "batch-00000003"])
      cpSync(join(output, "batch-00000000"), join(output, name), { recursive: true });
    rmSync(join(output, "batch-00000003/_SUCCESS"));

    expect(byId(await context()[`${format}File`](output, { schema: Order }).collect())).toEqual(orders);
    const sink = memorySink<Order>();
    await run(readStream(context(), fileSource(output, { format, schema: Order, maxFilesPerTrigger: 3 })), sink);
    expect(byId(allRows(sink))).toEqual(orders);
    if (format === "arrow") return;
    const { read } = await SqlSession.create(context());
    expect(byId(await read[format as "json"](output, { schema: Order }).collect())).toEqual(orders);
    expect(await read[format as "json"](output).count()).toBe(orders.length);
  });
});

it("an empty batch without a schema leaves the table readable by SQL", async () => {
  const output = newDirectory();
  await writeBatches(fileSink(output, { format: "parquet", compression: "gzip" }));
  expect(readdirSync(join(output, "batch-00000001"))).toEqual(["_SUCCESS"]);
  const { read } = await SqlSession.create(context());
  expect(byId(await read.parquet<Order>(output).collect())).toEqual(orders);
});

it("a batch that is repeated after a crash has the same files and partition columns, and is written once", async () => {
  const [input, output, checkpoint] = [newDirectory(), newDirectory(), newDirectory()];
  for (const name of ["year=2026", "drafts"]) mkdirSync(join(input, name));
  addFile(join(input, "year=2026"), "a.csv", ["qty;price", "2;NA"]);
  addFile(join(input, "drafts"), "b.csv", ["qty;price", "0;0"]);
  const schema = z.object({ price: z.number().nullable(), qty: z.number(), year: z.number() });
  const stream = readStream(context(), fileSource(input, { format: "csv", schema, sep: ";", nullValue: "NA" }));
  expectTypeOf(stream).toEqualTypeOf<DataStream<z.output<typeof schema>>>();

  const sink = fileSink(output, { format: "parquet", schema });
  for (const savesFirst of [false, true]) {
    const crashing: typeof sink = {
      async addBatch(...batch) {
        if (savesFirst) await sink.addBatch(...batch);
        throw new Error("crash");
      },
    };
    await expect(run(stream, crashing, checkpoint)).rejects.toThrow("crash");
  }
  addFile(join(input, "year=2026"), "c.csv", ["price;qty", "1.5;3"]);
  await run(stream, sink, checkpoint);
  expect(await context().parquetFile(output).collect()).toEqual([
    { price: null, qty: 2, year: 2026 },
    { price: 1.5, qty: 3, year: 2026 },
  ]);
});

it("a bad record fails the query, or is collected once", async () => {
  const input = newDirectory();
  addFile(input, "a.json", ['{"id":1}', '{"id":"x"}', '{"id":2}']);
  const options = { format: "json", schema: z.object({ id: z.number() }) } as const;
  await expect(run(readStream(context(), fileSource(input, options)), memorySink())).rejects.toMatchObject({
    code: "INVALID_DATA",
    message: expect.stringContaining('a.json, line 2: field "id" has the value "x"'),
  });
  const [output, badRecords] = [newDirectory(), context().collectionAccumulator<BadRecord>()];
  await run(
    readStream(context(), fileSource(input, { ...options, badRecords })),
    fileSink(output, { format: "csv" }),
    newDirectory(),
  );
  expect(sorted(await context().csvFile(output).collect())).toEqual([{ id: "1" }, { id: "2" }]);
  expect(badRecords.value).toHaveLength(1);
});

it.each<[string, object, object | undefined]>([
  ["format must be one of", { format: "avro" }, undefined],
  ['without a format has no option "schema"', { schema: Order }, undefined],
  ['fileSource has no option "sep"', { format: "json", sep: ";" }, undefined],
  ["fileSource: sep must be", { format: "csv", sep: ";;" }, undefined],
  ['fileSink has no option "mode"', {}, { format: "csv", mode: "overwrite" }],
  ["fileSink: compression must be", {}, { format: "csv", compression: "snappy" }],
  ['fileSink: partitionBy names "town"', {}, { format: "csv", schema: Order, partitionBy: ["town"] }],
])("invalid options are rejected before any file arrives: %s", async (message, source, sink) => {
  const start = async () =>
    readStream(context(), fileSource(newDirectory(), source)).writeStream({
      sink: fileSink(newDirectory(), sink as never),
    });
  await expect(start()).rejects.toMatchObject({ code: "INVALID_ARGUMENT", message: expect.stringContaining(message) });
});

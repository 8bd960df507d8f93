/** A writer checks only the output side of a codec that the reader of its rows has run. */

import { dirname } from "node:path";
import { expect, it } from "vitest";
import { SqlSession } from "volley/sql";
import { deltaSink, fileSink, fileSource, memorySink, readStream } from "volley/streaming";
import { z } from "zod";
import * as mini from "zod/mini";
import { startFixture } from "../formats/kit.ts";

const { vc, newPath, put } = await startFixture();
const AT = new Date("2026-03-01T08:30:00Z");
const codec = (from, to, decode) => z.codec(from, to, { decode, encode: String });
const isoDate = codec(z.iso.datetime(), z.date(), (text) => new Date(text));
const euros = codec(z.int(), z.number(), (cents) => cents / 100);
const read = (schema, v) => vc.jsonFile(put("rows.jsonl", `${JSON.stringify({ v })}\n`), { schema });

it.each([
  ["a time as text", isoDate, AT, AT],
  ["seconds", codec(z.int(), z.date(), (seconds) => new Date(seconds * 1000)), AT.getTime() / 1000, AT],
  ["cents", euros, 1200, 12],
  ["a number as text", codec(z.string(), z.number(), Number), "12", 12],
  ["a bigint as text", codec(z.string(), z.bigint(), BigInt), "9007199254740993", 9007199254740993n],
  ["escapes", codec(z.string(), z.string(), decodeURIComponent), "%2541", "%41"],
  ["JSON with a codec inside", codec(z.string(), z.object({ euros }), JSON.parse), '{"euros":50}', { euros: 0.5 }],
  ["a flag", z.stringbool(), "yes", true],
  ["a pipe into one", z.string().trim().pipe(isoDate), ` ${AT.toISOString()}`, AT],
  ["a default input", euros.prefault(100), undefined, 1],
  ["a list", z.array(z.object({ at: isoDate.nullable() })), [{ at: AT }, { at: null }], [{ at: AT }, { at: null }]],
  ["zod/mini", mini.codec(mini.int(), mini.number(), { decode: (n) => n / 100, encode: Number }), 1200, 12],
])("a codec of %s saves what it has read", async (_, part, written, value) => {
  const schema = z.object({ v: part });
  const path = newPath();
  await read(schema, written).saveAsParquetFile(path, { schema });
  expect(await vc.parquetFile(path).collect()).toEqual([{ v: value }]);
});

it("every writer of an RDD does so, also after other steps and a table", async () => {
  const schema = z.object({ v: euros });
  const rows = read(schema, 1200).map(({ v }) => ({ v: v + 1 }));
  const table = newPath();
  await rows.saveAsDeltaTable(table, { schema });
  expect(await vc.deltaTable(table).collect()).toEqual([{ v: 13 }]);
  expect((await rows.toArrow({ schema })).get(0).v).toBe(13);
  const session = await SqlSession.create(vc);
  expect(await session.createDataFrame(rows, schema).collect()).toEqual([{ v: 13 }]);
  expect((await vc.deltaTable(table, { schema }).toArrow({ schema })).get(0).v).toBe(0.13);
});

it("it does so after durable and after a checkpoint, which cut the lineage", async () => {
  const schema = z.object({ v: euros });
  const cut = read(schema, 1200).map((row) => row);
  cut.localCheckpoint();
  await cut.count();
  for (const rows of [cut, await read(schema, 1200).durable(newPath())])
    expect((await rows.toArrow({ schema })).get(0).v).toBe(12);
});

it("the saved files are read with the output side of the schema", async () => {
  const schema = z.object({ v: euros });
  const [parquet, csv] = [newPath(), newPath()];
  await read(schema, 250).saveAsParquetFile(parquet, { schema });
  await read(schema, 250).saveAsCsvFile(csv, { schema });
  const options = { schema: z.output(schema) };
  expect(await vc.parquetFile(parquet, options).collect()).toEqual([{ v: 2.5 }]);
  expect(await vc.csvFile(csv, options).collect()).toEqual([{ v: 2.5 }]);
});

it("the checks and the stored type of the output still apply", async () => {
  const schema = z.object({ v: euros.refine((amount) => amount > 0, "not positive").meta({ stored: "float32" }) });
  const rows = read(schema, 1200);
  expect(String((await rows.toArrow({ schema })).schema.fields[0].type)).toBe("Float32");
  await expect(rows.map(() => ({ v: -1 })).saveAsJsonFile(newPath(), { schema })).rejects.toThrow("not positive");
});

it("a codec that no reader of the rows has run decodes", async () => {
  const schema = z.object({ v: euros, at: isoDate });
  const rows = read(schema.pick({ v: true }), 1200).map(({ v }) => ({ v, at: AT.toISOString() }));
  const path = newPath();
  await rows.saveAsParquetFile(path, { schema });
  expect(await vc.parquetFile(path).collect()).toEqual([{ v: 12, at: AT }]);
});

it.each([false, true])("the sinks of a stream save what its source has read (badRecordSink: %s)", async (setsAside) => {
  const schema = z.object({ id: z.number(), v: euros, at: isoDate });
  const input = put(`stream-${setsAside}/rows.jsonl`, `${JSON.stringify({ id: 1, v: 1200, at: AT })}\n`);
  for (const [sinkAt, method] of [
    [(path) => fileSink(path, { format: "parquet", schema }), "parquetFile"],
    [(path) => deltaSink(path, { schema }), "deltaTable"],
    [(path) => deltaSink(path, { schema, key: "id" }), "deltaTable"],
  ]) {
    const path = newPath();
    const query = await readStream(vc, fileSource(dirname(input), { format: "json", schema })).writeStream({
      sink: sinkAt(path),
      checkpointLocation: newPath(),
      trigger: { availableNow: true },
      badRecordSink: setsAside ? memorySink() : undefined,
    });
    await query.awaitTermination();
    expect(await vc[method](path).collect()).toEqual([{ id: 1, v: 12, at: AT }]);
  }
});

it("a batch without input, which emits a closed window, does not decode either", async () => {
  const schema = z.object({ v: euros, at: isoDate });
  const lines = [AT, new Date("2026-03-05")].map((at) => `${JSON.stringify({ v: 120_000, at })}\n`);
  const input = dirname(put("windows/rows.jsonl", lines.join("")));
  const path = newPath();
  const query = await readStream(vc, fileSource(input, { format: "json", schema }))
    .withWatermark((row) => row.at, "1 hour")
    .groupByKey(() => "all")
    .window("1 day")
    .reduce((a) => a)
    .map(({ value }) => value)
    .writeStream({
      sink: fileSink(path, { format: "parquet", schema }),
      checkpointLocation: newPath(),
      trigger: { availableNow: true },
    });
  await query.awaitTermination();
  expect(await vc.parquetFile(path).collect()).toEqual([{ v: 1200, at: AT }]);
});

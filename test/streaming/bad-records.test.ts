/** The bad records of files and of the file and Delta sinks. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import {
  type BadStreamRecord,
  type DataStream,
  deltaSink,
  fileSink,
  fileSource,
  foreachBatch,
  memorySink,
  memorySource,
  readStream,
  type Sink,
  type WriteStreamOptions,
} from "volley/streaming";
import { z } from "zod";
import { AVAILABLE_NOW, addFile, allRows, sharedContext, sorted, temporaryDirectories } from "./kit.ts";

const context = sharedContext({ master: "local[1]", maxTaskAttempts: 1 });
const newDirectory = temporaryDirectories();
const schema = z.object({ id: z.number(), text: z.string() });
const textOf = ({ value }: BadStreamRecord) => new TextDecoder().decode(value!);

async function run<T>(stream: DataStream<T>, options: WriteStreamOptions<T>) {
  const query = await stream.writeStream({ trigger: AVAILABLE_NOW, ...options });
  await query.awaitTermination();
  return query;
}

it.each<[string, (path: string) => Sink<never>, (path: string) => { collect(): Promise<unknown[]> }]>([
  ["Delta", (path) => deltaSink(path, { schema }), (path) => context().deltaTable(path, { schema })],
  ["Delta without a schema", (path) => deltaSink(path), (path) => context().deltaTable(path, { schema })],
  ["Parquet", (path) => fileSink(path, { format: "parquet" }), (path) => context().parquetFile(path, { schema })],
  ["CSV", (path) => fileSink(path, { format: "csv", schema }), (path) => context().csvFile(path, { schema })],
])("the rows that %s cannot store are set aside once, also after a crash", async (_name, sinkAt, read) => {
  const good = [1, 2, 3, 4].map((id) => ({ id, text: "fine" }));
  const bad = [{ id: 5, text: "half \ud83d" }, { id: [6], text: "list" }, "no object"];
  const source = memorySource<unknown>();
  source.addData([good[0], bad[0], good[1], bad[1], good[2], good[3], bad[2]]);
  const [rows, path] = [readStream(context(), source), join(newDirectory(), "output")];
  const options = { sink: sinkAt(path) as Sink<unknown>, checkpointLocation: newDirectory() };
  await expect(run(rows, options)).rejects.toThrow(/field "text".*The row is \{"id":5,.*badRecordSink/s);
  const crashing = foreachBatch(() => Promise.reject(new Error("crash")));
  await expect(run(rows, { ...options, badRecordSink: crashing })).rejects.toThrow("crash");
  const badRecordSink = memorySink<BadStreamRecord>();
  const query = await run(rows, { ...options, badRecordSink });
  expect(sorted(await read(path).collect())).toEqual(good);
  expect(allRows(badRecordSink).map(textOf)).toEqual([JSON.stringify(bad[0]), JSON.stringify(bad[1]), bad[2]]);
  expect(query.lastProgress?.numBadRecords).toBe(3);
});

it("every bad record of a file reaches a table whole, whatever its text", async () => {
  const [input, table] = [newDirectory(), newDirectory()];
  const bad = ["\0", '{"id":"\\ud83d"}', "x".repeat(5000), ...Array<string>(1200).fill("{")];
  addFile(input, "a.json", ['{"id":1,"error":"a field"}', ...bad]);
  const sink = memorySink<unknown>();
  const source = fileSource(input, { format: "json", schema: z.object({ id: z.int(), error: z.string() }) });
  await run<unknown>(readStream(context(), source), { sink, badRecordSink: deltaSink(table), numPartitions: 1 });
  expect(allRows(sink)).toEqual([{ id: 1, error: "a field" }]);
  const records = await context().deltaTable<BadStreamRecord>(table).collect();
  expect(records.map(textOf)).toEqual(bad);
  expect(records[0]).toMatchObject({ topic: join(input, "a.json"), offset: 27, key: null, headers: [] });
  expect(records.filter(({ error }) => error.includes("\0"))).toEqual([]);
});

it.each([
  ["json", '{"a":"1"}', ['{"a":"\xff"}'], '{"a":"2"}'],
  ["csv", "a\n1", ["\xff", `x,${"y".repeat(20_000)}`, '"open'], "2"],
] as const)(
  "a record of %s with a wrong byte or an open quote does not stop the query",
  async (format, top, bad, last) => {
    const [input, sink, badRecordSink] = [newDirectory(), memorySink<unknown>(), memorySink<BadStreamRecord>()];
    writeFileSync(join(input, "rows"), [top, ...bad, last].join("\n"), "latin1");
    await run<unknown>(readStream(context(), fileSource(input, { format })), { sink, badRecordSink });
    expect(allRows(sink)).toEqual([{ a: "1" }, { a: "2" }]);
    expect(allRows(badRecordSink).map(textOf)).toEqual(bad.map((text) => text.replace("\xff", "\ufffd")));
  },
);

it("a value that is too long for the name of a directory is a bad record", async () => {
  const [source, path, badRecordSink] = [memorySource<object>(), newDirectory(), memorySink<BadStreamRecord>()];
  const [good, bad] = [
    { id: 1, text: "é".repeat(125) },
    { id: 2, text: "é".repeat(126) },
  ];
  source.addData([good, bad]);
  await run(readStream(context(), source), { sink: deltaSink(path, { partitionBy: ["text"] }), badRecordSink });
  expect(await context().deltaTable(path).collect()).toEqual([good]);
  expect(allRows(badRecordSink).map(textOf)).toEqual([JSON.stringify(bad)]);
});

it.each([
  ["id,txet", schema],
  ['id,"text"x', schema],
  ["id,txet", undefined],
  ['id,"text"x', undefined],
])("a CSV file with the header %s is set aside whole", async (header, given) => {
  const [input, sink, badRecordSink] = [newDirectory(), memorySink<{ text: string }>(), memorySink<BadStreamRecord>()];
  const bad = [header, ...Array.from({ length: 20 }, (_, id) => `${id},bad`)];
  addFile(input, "a.csv", bad);
  for (const name of ["b", "c"]) addFile(input, `${name}.csv`, ["id,text", `1,${name}`]);
  const source = fileSource<{ text: string }>(input, { format: "csv", schema: given });
  await run(readStream(context(), source), { sink, badRecordSink, numPartitions: 3 });
  expect(allRows(sink).map(({ text }) => text)).toEqual(["b", "c"]);
  expect(allRows(badRecordSink).map(textOf)).toEqual(bad);
});

it("a table with a key gets the source's column types from a batch with a bad row", async () => {
  const [input, table] = [newDirectory(), newDirectory()];
  addFile(input, "a.json", ['{"id":1,"text":"fine"}', '{"id":2,"text":"\\ud83d"}']);
  const source = fileSource(input, { format: "json", schema: schema.extend({ id: z.int() }) });
  await run(readStream(context(), source), { sink: deltaSink(table, { key: "id" }), badRecordSink: memorySink() });
  expect(await context().deltaTable(table).collect()).toEqual([{ id: 1n, text: "fine" }]);
});

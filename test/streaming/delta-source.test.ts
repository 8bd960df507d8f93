/** `deltaSource`, and what `deltaSink` and `fileSource` report instead of losing rows. model.test.ts has restarts. */

import { cpSync, mkdirSync, rmSync } from "node:fs";
import { expect, it } from "vitest";
import { DeltaTable, SqlSession } from "volley/sql";
import {
  type BadStreamRecord,
  deltaSink,
  deltaSource,
  fileSource,
  memorySink,
  readStream,
  type Sink,
  type Source,
} from "volley/streaming";
import { z } from "zod";
import { commitPath } from "../data/delta/kit.ts";
import { failureOf, startFixture } from "../data/formats/kit.ts";
import { warningsOf } from "../kit/warnings.ts";
import { AVAILABLE_NOW, addFile, allRows } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const save = (path: string, sql: string, options = {}) =>
  session.sql(sql).write.delta(path, { mode: "append", ...options });

async function run<T>(source: Source<T>, sink: Sink<T>, checkpointLocation = newPath()): Promise<void> {
  const query = await readStream(vc, source).writeStream({ sink, checkpointLocation, trigger: AVAILABLE_NOW });
  await query.awaitTermination();
}

async function read<T>(source: Source<T>, checkpoint?: string): Promise<T[]> {
  const sink = memorySink<T>();
  await run(source, sink, checkpoint);
  return allRows(sink);
}

it("reads the snapshot and then the appends, and fails for a commit that removes rows", async () => {
  const [path, checkpoint] = [newPath(), newPath()];
  const table = DeltaTable.forPath(session, path);
  await save(path, "select unnest([1, 2]) as id");
  await table.delete("id = 1");
  expect(await read(deltaSource(path), checkpoint)).toEqual([{ id: 2 }]);
  await save(path, "select 3 as id");
  await table.optimize();
  await save(path, "select 4 as id, 'x' as note", { mergeSchema: true });
  expect(await read(deltaSource(path), checkpoint)).toEqual([
    { id: 3, note: null },
    { id: 4, note: "x" },
  ]);
  await table.delete("id = 4");
  expect(await failureOf(read(deltaSource(path), checkpoint))).toMatchObject({
    code: "FILE_UNSUPPORTED",
    message: expect.stringMatching(/version 5 .*changes: true/),
  });
  const changes = deltaSource(path, { changes: true });
  expect(await read(changes, checkpoint)).toEqual([{ id: 4, note: "x", _change_type: "delete", _commit_version: 5 }]);
  await save(path, "select 'text' as id", { mode: "overwrite", overwriteSchema: true });
  expect((await failureOf(read(changes, checkpoint))).message).toMatch(/version 6 .*changes the schema/);
});

it("gives only the new rows of a rebuild, and no row of a batch in which one has left", async () => {
  const [path, checkpoint] = [newPath(), newPath()];
  const rebuild = (ids: string) => save(path, `select unnest([${ids}]) as id`, { mode: "overwrite" });
  await rebuild("1, 1, 2");
  await read(deltaSource(path), checkpoint);
  await rebuild("2, 1, 1");
  await rebuild("1, 2, 1, 3, 1");
  await save(path, "select 4 as id");
  const appended = await read(deltaSource<{ id: number }>(path), checkpoint);
  expect(appended.toSorted((a, b) => a.id - b.id)).toEqual([{ id: 1 }, { id: 3 }, { id: 4 }]);

  await rebuild("1, 1, 2, 3, 4, 5");
  const sink = memorySink();
  expect(await failureOf(run(deltaSource(path), sink, checkpoint))).toMatchObject({
    code: "FILE_UNSUPPORTED",
    message: expect.stringMatching(/version 4 .*removes rows.*skipBatch: 2, which loses all rows/s),
  });
  expect(sink.batches).toEqual([]);

  await DeltaTable.forPath(session, path).vacuum({ retainHours: 0, force: true });
  expect(await failureOf(read(deltaSource(path), checkpoint))).toMatchObject({
    code: "FILE_UNSUPPORTED",
    message: expect.stringContaining("cannot be compared"),
  });
});

it.each([1, 1000])(
  "returns the net changes of each commit, with %i commits in a batch",
  async (maxCommitsPerTrigger) => {
    const path = newPath();
    const rows = (values: string) =>
      `select id, ('2026-01-01 00:00:00.00000' || micros)::timestamp as time from (values ${values}) t(id, micros)`;
    await save(path, rows("(1, 0), (1, 0), (2, 0), (3, 0)"));
    await save(path, rows("(4, 0), (1, 0), (2, 1), (3, 0)"), { mode: "overwrite" });
    const schema = z.object({ id: z.number() });
    const changes = await read(deltaSource(path, { schema, changes: true, startingVersion: 0, maxCommitsPerTrigger }));
    expect(changes.map((row) => Object.values(row).join(" "))).toEqual([
      ...[1, 1, 2, 3].map((id) => `${id} insert 0`),
      ...["1 delete 1", "2 delete 1", "4 insert 1", "2 insert 1"],
    ]);
  },
);

it("never skips an expired commit, a vacuumed file or a replaced table", async () => {
  const [path, checkpoint] = [newPath(), newPath()];
  const table = DeltaTable.forPath(session, path);
  const codeFrom = async (startingVersion: number) =>
    (await failureOf(read(deltaSource(path, { startingVersion })))).code;
  for (const id of [1, 2]) await save(path, `select ${id} as id`);
  await read(deltaSource(path), checkpoint);
  await table.optimize();
  await table.vacuum({ retainHours: 0, force: true });
  expect(await codeFrom(1)).toBe("FILE_NOT_FOUND");
  await table.setProperties({ "delta.checkpointInterval": "1" });
  rmSync(commitPath(path, 2));
  expect([await codeFrom(2), await codeFrom(9)]).toEqual(["FILE_NOT_FOUND", "FILE_NOT_FOUND"]);
  rmSync(path, { recursive: true });
  for (const id of [1, 2, 3]) await save(path, `select ${id} as id`);
  expect((await failureOf(read(deltaSource(path), checkpoint))).code).toBe("CHECKPOINT_MISMATCH");
});

it("fails if the table of a sink has lost a batch, or gets one twice", async () => {
  const [table, checkpoint] = [newPath(), newPath()];
  const upTo = (end: number): Source<{ id: number }> => ({
    latestOffset: () => end,
    getBatch: (context) => context.parallelize([{ id: end }], 1),
  });
  await run(upTo(1), deltaSink(table), checkpoint);
  rmSync(table, { recursive: true });
  const { code, message } = await failureOf(run(upTo(2), deltaSink(table), checkpoint));
  expect([code, message]).toEqual(["CHECKPOINT_MISMATCH", expect.stringContaining(`${table} lacks batch 0`)]);
  const twice: Sink<object> = {
    async addBatch(...batch) {
      for (const _ of [1, 2]) await deltaSink(table).addBatch(...batch);
    },
  };
  expect((await failureOf(run(upTo(1), twice))).message).toMatch(/only once/);
});

it("names a subdirectory that it does not read, and a pattern that does", async () => {
  const [warnings, landing] = [warningsOf(vc), newPath()];
  mkdirSync(`${landing}/2026/01`, { recursive: true });
  addFile(`${landing}/2026/01`, "a.json", ['{"id":1}']);
  addFile(landing, "b.json", ['{"id":2}']);
  expect(await read(fileSource(landing, { format: "json" }))).toEqual([{ id: 2 }]);
  expect(warnings).toEqual([expect.stringMatching(/subdirectory .*2026\..*\/\*\*\/\*/)]);
  const schema = z.object({ id: z.number(), file: z.string() });
  expect(new Set(await read(fileSource(`${landing}/**/*`, { format: "json", schema, pathColumn: "file" })))).toEqual(
    new Set([
      { id: 1, file: `${landing}/2026/01/a.json` },
      { id: 2, file: `${landing}/b.json` },
    ]),
  );
  expect(warnings).toHaveLength(1);
});

it.each([1, 2])("fails for a table that was put back from a backup, and has had %i commits since", async (commits) => {
  const [path, backup, checkpoint] = [newPath(), newPath(), newPath()];
  await save(path, "select 1 as id");
  cpSync(path, backup, { recursive: true });
  await save(path, "select 2 as id");
  await read(deltaSource(path), checkpoint);
  rmSync(path, { recursive: true });
  cpSync(backup, path, { recursive: true });
  for (let count = 0; count < commits; count++) await save(path, "select 3 as id");
  expect(await failureOf(read(deltaSource(path), checkpoint))).toMatchObject({
    code: "CHECKPOINT_MISMATCH",
    message: expect.stringContaining("restore from a backup"),
  });
});

it("tells the copies in a large commit from rows that differ in one part of one value", async () => {
  const path = newPath();
  const rows = (changes: number) => {
    const pick = (id: number, other: string, usual: string) =>
      `if(${changes} = 1 and range = ${id}, ${other}, ${usual})`;
    return `select range::int as id, ${pick(1, "'-0'::double", "0::double")} as zero, 'nan'::double as nan,
      ${pick(2000, "9007199254740993", "9007199254740992")} as long, ${pick(3000, "null", "''")} as text,
      ${pick(125_000, "['a', 'bc']", "['ab', 'c']")} as list, {'b': ${pick(129_999, "'x'::blob", "'y'::blob")}} as nested
      from range(130000)`;
  };
  for (const changes of [0, 1]) await save(path, rows(changes), { mode: "overwrite" });
  const changes = await read(deltaSource<{ id: number }>(path, { changes: true, startingVersion: 1, columns: ["id"] }));
  const ids = [1, 2000, 3000, 125_000, 129_999];
  expect(changes.map((row) => `${row._change_type} ${row.id}`).sort()).toEqual(
    ["delete", "insert"].flatMap((type) => ids.map((id) => `${type} ${id}`)).sort(),
  );
});

it.each([false, true])("sets a row aside that its schema rejects, with changes: %s", async (changes) => {
  const [path, sink, badRecordSink] = [newPath(), memorySink<{ id: number }>(), memorySink<BadStreamRecord>()];
  await save(path, "select unnest([1, -2, 3]) as id");
  const source = deltaSource(path, { changes, schema: z.object({ id: z.int().positive() }) });
  expect((await failureOf(read(source))).code).toBe("INVALID_DATA");
  await (await readStream(vc, source).writeStream({ sink, badRecordSink, trigger: AVAILABLE_NOW })).awaitTermination();
  expect(allRows(sink).map(({ id }) => id)).toEqual([1, 3]);
  expect(allRows(badRecordSink)).toMatchObject([{ topic: expect.stringContaining(path), offset: 1 }]);
});

/** Each check that protects a table has a test that fails without it. The other writer's commit is placed, and not raced for. */

import { appendFileSync, cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import type { SaveDeltaOptions } from "volley";
import { fileSystem } from "volley/extend";
import { DeltaTable, SqlSession } from "volley/sql";
import { deltaSink, memorySource, readStream } from "volley/streaming";
import { failureOf, startFixture } from "../formats/kit.ts";
import { actionsOf, commitPath, writeCommit } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const tableAt = (path: string) => DeltaTable.forPath(session, path);
const rowsOf = (...ids: number[]) =>
  vc.parallelize(
    ids.map((id) => ({ id, n: 0 })),
    1,
  );
const append = (path: string, ...ids: number[]) => rowsOf(...ids).saveAsDeltaTable(path, { mode: "append" });
const idsIn = async (path: string) => (await vc.deltaTable<{ id: number }>(path).collect()).map(({ id }) => id).sort();

afterEach(() => void vi.restoreAllMocks());

/** Versions 0 and 1 have one file each. */
async function newTable(): Promise<string> {
  const path = newPath();
  await append(path, 1, 2);
  await append(path, 3);
  return path;
}

/** Calls `intercept` in place of the next request that creates a commit. */
function onNextCommit(intercept: (create: () => Promise<boolean>, text: string) => Promise<boolean>): void {
  const files = fileSystem(vc);
  const original = files.directory.bind(files);
  let isDone = false;
  const spy = vi.spyOn(files, "directory").mockImplementation((path) => {
    const directory = original(path);
    const create = (name: string, bytes: Uint8Array) => {
      if (isDone || !name.startsWith("_delta_log/")) return directory.create(name, bytes);
      isDone = true;
      spy.mockRestore();
      return intercept(() => directory.create(name, bytes), Buffer.from(bytes).toString());
    };
    return { ...directory, create };
  });
}

function beforeNextCommit(other: () => unknown): void {
  onNextCommit(async (create) => {
    await other();
    return create();
  });
}

async function expectConflict(action: Promise<unknown>, problem: string): Promise<void> {
  const { code, message } = await failureOf(action);
  expect([code, message]).toEqual(["TABLE_CONFLICT", expect.stringContaining(problem)]);
}

it("two compactions do not both merge the same files", async () => {
  const path = await newTable();
  beforeNextCommit(() => tableAt(path).optimize());
  await expectConflict(tableAt(path).optimize(), "removed a file that this job replaces");
  expect(await idsIn(path)).toEqual([1, 2, 3]);
});

it("a writer recognizes its own commit, of which it was told that it had failed", async () => {
  const path = await newTable();
  onNextCommit(async (create) => !(await create()));
  expect(await append(path, 4)).toMatchObject({ version: 2, rows: 1 });
  expect(await idsIn(path)).toEqual([1, 2, 3, 4]);
});

it("a batch conflicts with a batch of the same query", async () => {
  const path = await newTable();
  const source = memorySource<object>();
  const query = await readStream(vc, source).writeStream({ sink: deltaSink(path) });
  onNextCommit(async (create, text) => {
    const actions = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    writeCommit(
      path,
      2,
      actions.filter(({ txn }) => txn),
    );
    return create();
  });
  source.addData([{ id: 4 }]);
  await expect(query.processAllAvailable()).rejects.toThrow("running twice");
  expect(await idsIn(path)).toEqual([1, 2, 3]);
});

it("a save conflicts with a change of the schema that is committed while it runs", async () => {
  const path = await newTable();
  const options: SaveDeltaOptions = { mode: "overwrite", overwriteSchema: true };
  beforeNextCommit(() => vc.parallelize([{ id: "a" }]).saveAsDeltaTable(path, options));
  await expectConflict(append(path, 4), "changed the table's schema");
  expect(await idsIn(path)).toEqual(["a"]);
});

it("a save conflicts with a new table that has replaced the one that it read", async () => {
  const path = await newTable();
  const read = vc.deltaTable(path);
  await read.cache().count();
  rmSync(path, { recursive: true });
  await append(path, 7);
  await append(path, 8);
  await expectConflict(read.saveAsDeltaTable(path, { mode: "overwrite" }), "belongs to a new table");
  expect(await idsIn(path)).toEqual([7, 8]);
});

it("a writer does not take a version whose commit has expired", async () => {
  const [path, later] = [await newTable(), newPath()];
  await tableAt(path).setProperties({
    "delta.checkpointInterval": "1",
    "delta.logRetentionDuration": "interval 0 days",
  });
  cpSync(path, later, { recursive: true });
  for (const id of [4, 5, 6]) await append(later, id);
  const overtaken = rowsOf(9).map((row) => {
    rmSync(join(path, "_delta_log"), { recursive: true });
    cpSync(later, path, { recursive: true });
    return row;
  });
  await expectConflict(overtaken.saveAsDeltaTable(path, { mode: "append" }), "has expired");

  beforeNextCommit(async () => {
    for (const id of [7, 8, 9]) await append(path, id);
  });
  await expect(append(path, 0)).rejects.toThrow("may or may not have been committed");
  expect(await idsIn(path)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

it("a delete follows a blind append, and searches again if the table is serializable", async () => {
  const path = await newTable();
  beforeNextCommit(() => append(path, 1));
  await tableAt(path).delete("id = 1");
  expect(await idsIn(path)).toEqual([1, 2, 3]);
  await tableAt(path).setProperties({ "delta.isolationLevel": "Serializable" });
  beforeNextCommit(() => append(path, 1));
  await tableAt(path).delete("id = 1");
  expect(await idsIn(path)).toEqual([2, 3]);
});

it("an upsert searches again without computing its rows again, unless they come from the table", async () => {
  const [path, calls] = [await newTable(), newPath()];
  const counted = rowsOf(4).map((row) => {
    appendFileSync(calls, "x");
    return { ...row, n: 1 };
  });
  beforeNextCommit(() => append(path, 4));
  await tableAt(path).upsert(counted, { key: "id" });
  expect([await idsIn(path), readFileSync(calls, "utf8")]).toEqual([[1, 2, 3, 4], "x"]);
  const fromRdd = vc.deltaTable<{ id: number; n: number }>(path).map(({ id, n }) => ({ id, n: n + 10 }));
  for (const rows of [fromRdd, session.sql`select id, n + 10 as n from ${session.read.delta(path)}`]) {
    beforeNextCommit(() => tableAt(path).upsert(vc.parallelize([{ id: 1, n: Math.random() }]), { key: "id" }));
    await expectConflict(tableAt(path).upsert(rows as typeof fromRdd, { key: "id" }), "MERGE");
  }
});

it("two upserts that create a table do not both insert a key", async () => {
  const path = newPath();
  const upsert = () => tableAt(path).upsert(rowsOf(1), { key: "id" });
  beforeNextCommit(upsert);
  await upsert();
  expect(await idsIn(path)).toEqual([1]);
});

it("a restore follows no change of rows, and setProperties no change of the metadata", async () => {
  const path = await newTable();
  beforeNextCommit(() => append(path, 4));
  await expectConflict(tableAt(path).restore({ version: 0 }), "added rows");
  beforeNextCommit(() => tableAt(path).delete("id < 3"));
  await expectConflict(tableAt(path).restore({ version: 0 }), "removed a file");
  beforeNextCommit(() => tableAt(path).setProperties({ a: "1" }));
  await expectConflict(tableAt(path).setProperties({ b: "2" }), "properties");
  expect(actionsOf(path, 4).at(-1)!.metaData!.configuration).toEqual({ a: "1" });
});

it("a save that must create its table does not append to one that has appeared", async () => {
  const path = newPath();
  beforeNextCommit(() => append(path, 1));
  expect((await failureOf(rowsOf(2).saveAsDeltaTable(path))).code).toBe("OUTPUT_EXISTS");
  expect(await idsIn(path)).toEqual([1]);
});

it("a first save does not follow a first commit that it cannot read", async () => {
  const model = newPath();
  await append(model, 1);
  const metadata = actionsOf(model, 0).filter(({ metaData }) => metaData);
  const protocol = { minReaderVersion: 99, minWriterVersion: 2 };
  for (const [actions, code] of [
    [metadata, "TABLE_CONFLICT"],
    [[{ protocol }, ...metadata], "FILE_UNSUPPORTED"],
  ] as const) {
    const path = newPath();
    beforeNextCommit(() => {
      mkdirSync(join(path, "_delta_log"), { recursive: true });
      writeCommit(path, 0, actions);
    });
    expect((await failureOf(append(path, 2))).code).toBe(code);
  }
});

it("an overwrite does not follow a commit that makes the table append-only", async () => {
  const path = await newTable();
  beforeNextCommit(() => tableAt(path).setProperties({ "delta.appendOnly": "true" }));
  await expect(rowsOf(4).saveAsDeltaTable(path, { mode: "overwrite" })).rejects.toThrow("appendOnly");
});

it("an overwrite does not undo commits that came after its read and have expired", async () => {
  const path = await newTable();
  await tableAt(path).setProperties({ "delta.checkpointInterval": "3" });
  const read = vc.deltaTable(path);
  await read.cache().count();
  await append(path, 4);
  rmSync(commitPath(path, 3));
  await expectConflict(read.saveAsDeltaTable(path, { mode: "overwrite" }), "no longer in the log");
});

it("a compaction does not commit another number of rows than the log has", async () => {
  const path = await newTable();
  writeCommit(path, 2, [{ add: { ...actionsOf(path, 1).at(-1)!.add, stats: '{"numRecords":5}' } }]);
  await expect(tableAt(path).optimize()).rejects.toThrow("have 3 rows");
});

it("a writer does not report a conflict if its attempt may have been committed and has expired", async () => {
  const path = await newTable();
  onNextCommit(async () => {
    rmSync(commitPath(path, 1));
    return false;
  });
  await expect(append(path, 4)).rejects.toThrow("may or may not have been committed");
});

it("a writer that is cancelled after losing a version does not take the next one", async () => {
  const path = await newTable();
  const controller = new AbortController();
  beforeNextCommit(() => append(path, 4).then(() => controller.abort()));
  const saving = rowsOf(5).saveAsDeltaTable(path, { mode: "append", signal: controller.signal });
  expect((await failureOf(saving)).code).toBe("CANCELLED");
  expect(await idsIn(path)).toEqual([1, 2, 3, 4]);
});

it("a restore does not bring back an invariant, or another column mapping", async () => {
  const path = await newTable();
  const { metaData } = actionsOf(path, 0).find((action) => action.metaData)!;
  const withMetadata = (of: (name: string, index: number) => object, configuration = {}) => {
    const schema: { fields: { name: string }[] } = JSON.parse(String(metaData!.schemaString));
    const fields = schema.fields.map((field, index) => ({ ...field, metadata: of(field.name, index) }));
    return { metaData: { ...metaData, configuration, schemaString: JSON.stringify({ ...schema, fields }) } };
  };
  writeCommit(path, 2, [withMetadata(() => ({ "delta.invariants": '{"expression":{"expression":"id > 0"}}' }))]);
  writeCommit(path, 3, [{ metaData }]);
  await expect(tableAt(path).restore({ version: 2 })).rejects.toThrow("invariant");
  const mapped = withMetadata(
    (name, index) => ({ "delta.columnMapping.id": index + 1, "delta.columnMapping.physicalName": name }),
    { "delta.columnMapping.mode": "name" },
  );
  writeCommit(path, 4, [{ protocol: { minReaderVersion: 2, minWriterVersion: 5 } }, mapped]);
  await expect(tableAt(path).restore({ version: 0 })).rejects.toThrow("column mapping has changed");
});

it("a restore does not bring back the files of a feature that has been dropped", async () => {
  const path = await newTable();
  const features = ["deletionVectors"];
  writeCommit(path, 2, [
    { protocol: { minReaderVersion: 3, minWriterVersion: 7, readerFeatures: features, writerFeatures: features } },
  ]);
  writeCommit(path, 3, [{ protocol: { minReaderVersion: 1, minWriterVersion: 2 } }]);
  await expect(tableAt(path).restore({ version: 2 })).rejects.toThrow("the feature deletionVectors");
  expect(await tableAt(path).restore({ version: 0 })).toEqual({ version: 4 });
});

it("a merge searches again after a conflict, unless its source reads the table", async () => {
  const path = await newTable();
  const named = await SqlSession.create(vc, { tables: { t: path } });
  const merge = (source: string) =>
    named.execute(`merge into t using (${source}) s on t.id = s.id when not matched then insert (id) values (id)`);
  beforeNextCommit(() => append(path, 4));
  expect(await merge("select id from range(4, 6)")).toMatchObject({ inserted: 1 });
  beforeNextCommit(() => append(path, 9));
  await expectConflict(merge("select max(id) + 1 as id from t"), "would have read");
  expect(await idsIn(path)).toEqual([1, 2, 3, 4, 5, 9]);
});

it("a new constraint and a row that violates it are not both committed", async () => {
  const path = await newTable();
  const named = await SqlSession.create(vc, { tables: { t: path } });
  const limit = (id: number) => named.execute(`alter table t add constraint below_${id} check (id < ${id})`);
  beforeNextCommit(() => append(path, 4));
  await expect(limit(4)).rejects.toThrow("cannot add the constraint");
  await limit(9);
  beforeNextCommit(() => limit(5));
  await expectConflict(named.execute("insert into t values (5, 0)"), "added a constraint");
});

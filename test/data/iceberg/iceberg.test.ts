/** Deletes, defaults, name mapping, damage and hostile paths. Every table is read as an RDD and with SQL. */

import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { DuckDBInstance } from "@duckdb/node-api";
import { afterAll, describe, expect, it } from "vitest";
import type { IcebergOptions } from "volley";
import { SqlSession } from "volley/sql";
import { z } from "zod";
import { writeAirportsTable } from "../../../examples/data/iceberg.ts";
import { failureOf, startFixture } from "../formats/kit.ts";
import { field, plainRows, TestTable } from "./kit.ts";

const { vc, newPath } = await startFixture();
const session = await SqlSession.create(vc);
const duckdb = await DuckDBInstance.create(":memory:", { threads: "1" });
const connection = await duckdb.connect();
afterAll(() => {
  connection.closeSync();
  duckdb.closeSync();
});

const newTable = () => new TestTable(newPath(), connection);
const N = [field(1, "n", "long")];

async function expectRows(path: string, rows: readonly object[], options: IcebergOptions = {}): Promise<void> {
  for (const table of [vc.icebergTable(path, { ...options, minPartitions: 3 }), session.read.iceberg(path, options)]) {
    expect(plainRows(await table.collect())).toEqual(plainRows(rows));
    expect(await table.count()).toBe(rows.length);
  }
}

async function expectFailure(path: string, code: string, text: string): Promise<void> {
  for (const table of [vc.icebergTable(path), session.read.iceberg(path)])
    expect(await failureOf(table.collect())).toMatchObject({ code, message: expect.stringContaining(text) });
}

async function tableOfOneRow() {
  const table = newTable();
  const file = await table.parquet("select 1::bigint n", "n: 1");
  const [manifest] = await table.commit(file);
  return { table, file, manifest: manifest!, path: await table.metadata([N]) };
}

describe("deletes", () => {
  it("by position, by vector and by value apply to all parts of a split file", async () => {
    const table = newTable();
    const first = await table.parquet("select range n from range(7000)", "n: 1");
    const second = await table.parquet("select range n from range(7000, 7005)", "n: 1");
    await table.commit(first, second, await table.positionDeletes(first, [0, 2047, 2048, 6999]));
    await table.commit(await table.positionDeletes(first, [0, 5]), await table.positionDeletes(second, [1]));
    const byValue = await table.parquet("select unnest([5, 4100, 7004]) n", "n: 1", { content: 2, equality_ids: [1] });
    await table.commit(table.deletionVector(second, [1, 3]), byValue);
    const deleted = [0, 5, 2047, 2048, 4100, 6999, 7001, 7003, 7004];
    const rows = Array.from({ length: 7005 }, (_, n) => ({ n })).filter(({ n }) => !deleted.includes(n));
    await expectRows(await table.metadata([N]), rows);
  });

  it("by position apply to their file, whether the bounds of its path are whole or cut", async () => {
    const table = newTable();
    const file = await table.parquet("select range n from range(3)", "n: 1");
    const deletes = async (row: number, path: string) => {
      const bounds = [{ key: 2147483546, value: Buffer.from(path) }];
      return { ...(await table.positionDeletes(file, [row])), lower_bounds: bounds, upper_bounds: bounds };
    };
    await table.commit(file, await deletes(0, file.file_path), await deletes(2, file.file_path.slice(0, 16)));
    await expectRows(await table.metadata([N]), [{ n: 1 }]);
  });

  it("by two values compare the default of a struct that a file lacks", async () => {
    const table = newTable();
    await table.commit(await table.parquet("select range n from range(3)", "n: 1"));
    const query = "from (values (0::bigint, {a: 7}), (1, {a: 8})) t(n, s)";
    await table.commit(
      await table.parquet(query, "n: 1, s: {__duckdb_field_id: 2, a: 3}", { content: 2, equality_ids: [3, 1] }),
    );
    const schema = [...N, field(2, "s", { type: "struct", fields: [field(3, "a", "int", 7)] }, {})];
    await expectRows(
      await table.metadata([schema]),
      [1, 2].map((n) => ({ n, s: { a: 7 } })),
    );
  });

  it("by value apply only to older rows of their partition, or of all if they have none", async () => {
    const table = newTable();
    const data = (part: number, keys: string) => table.parquet(`select unnest([${keys}]) k`, "k: 2", { part });
    const deletes = (key: string, more = {}) =>
      table.parquet(`select ${key}::text k`, "k: 2", { content: 2, equality_ids: [2], ...more });
    await table.commit(await data(0, "'a', 'b', null, ''"), await data(1, "'a', 'b', 'c'"));
    await table.commit(
      await deletes("'a'", { part: 0 }),
      await deletes("'b'"),
      await deletes("null"),
      await data(1, "'b'"),
    );
    const rows = [{ part: 0, k: "" }, ...["a", "b", "c"].map((k) => ({ part: 1, k }))];
    await expectRows(await table.metadata([[field(1, "part", "int"), field(2, "k", "string")]]), rows);
  });

  it("by value compare microseconds, in a nested field that has since been dropped", async () => {
    const table = newTable();
    const ids = "s: {__duckdb_field_id: 2, t: 3}";
    const value = (micros: string) => `{t: make_timestamp(${micros})} s`;
    await table.commit(await table.parquet(`select range n, ${value("range")} from range(3)`, `n: 1, ${ids}`));
    await table.commit(await table.parquet(`select ${value("1")}`, ids, { content: 2, equality_ids: [3] }));
    const old = [...N, field(2, "s", { type: "struct", fields: [field(3, "t", "timestamp")] })];
    await expectRows(await table.metadata([old, N]), [{ n: 0 }, { n: 2 }]);
  });
});

describe("columns", () => {
  it("that a file lacks have their defaults, also in structs and with a schema", async () => {
    const table = newTable();
    await table.commit(
      await table.parquet(
        "select [{a: 1}, null] l",
        "l: {__duckdb_field_id: 1, element: {__duckdb_field_id: 2, a: 3}}",
      ),
    );
    const item = { type: "struct", fields: [field(3, "b", "long"), field(4, "a", "date", "2020-01-02")] };
    const path = await table.metadata([
      [
        field(1, "l", { type: "list", element: item }),
        field(5, "bytes", "fixed[2]", "00ff"),
        field(6, "m", { type: "map", key: "int", value: "decimal(4, 2)" }, { keys: [1], values: ["1.25"] }),
        field(7, "s", { type: "struct", fields: [field(8, "t", "time", "00:00:01.000002")] }, {}),
      ],
    ]);
    const l = [{ b: 1, a: new Date("2020-01-02") }, null];
    await expectRows(path, [{ l, bytes: Uint8Array.of(0, 255), m: new Map([[1, "1.25"]]), s: { t: 1_000_002 } }]);
    const schema = z.object({ l: z.array(z.object({ a: z.iso.date().nullable() }).nullable()) });
    expect(await vc.icebergTable(path, { schema }).collect()).toEqual([{ l: [{ a: "2020-01-02" }, null] }]);
  });

  it("that a file lacks can have a list as their default", async () => {
    const { table } = await tableOfOneRow();
    const path = await table.metadata([[...N, field(2, "l", { type: "list", element: "int" }, [1, 2])]]);
    await expectRows(path, [{ n: 1, l: [1, 2] }]);
  });

  it("whose names differ only in case are not confused", async () => {
    const table = newTable();
    const file = await table.parquet('select 1 "n", 2 "x"', undefined);
    // DuckDB cannot write such names. Thrift stores a name as its length and its bytes.
    writeFileSync(
      file.file_path,
      readFileSync(file.file_path, "latin1").replaceAll("\x18\x01x", "\x18\x01N"),
      "latin1",
    );
    await table.commit(file);
    const properties = { "schema.name-mapping.default": '[{"field-id":2,"names":["N"]}]' };
    const path = await table.metadata([[field(2, "upper", "int")]], { properties });
    expect(await vc.icebergTable(path).collect()).toEqual([{ upper: 2 }]);
    await expect(session.read.iceberg(path).collect()).rejects.toThrow("differs only in case");
  });

  it("of files without field ids follow the name mapping", async () => {
    const table = newTable();
    await table.commit(await table.parquet("select 1 old, 2 n", undefined));
    const schema = [field(2, "renamed", "int"), field(3, "n", "int")];
    const properties = {
      "schema.name-mapping.default": '[{"field-id":2,"names":["old"]},{"field-id":9,"names":["n"]}]',
    };
    await expectRows(await table.metadata([schema], { properties }), [{ renamed: 1, n: null }]);
    await expectFailure(await table.metadata([schema]), "FILE_DAMAGED", "no name mapping");
  });

  it("keep their nanoseconds", async () => {
    const table = newTable();
    await table.commit(await table.parquet("select make_timestamp_ns(1) a, make_timestamp_ns(2) b", "a: 1, b: 2"));
    const path = await table.metadata([[field(1, "a", "timestamp_ns"), field(2, "b", "timestamptz_ns")]]);
    const rows = await vc.icebergTable(path, { schema: z.object({ a: z.string(), b: z.string() }) }).collect();
    expect(rows).toEqual([{ a: "1970-01-01T00:00:00.000000001Z", b: "1970-01-01T00:00:00.000000002Z" }]);
    session.read.iceberg(path).createOrReplaceTempView("times");
    expect(await session.sql("select epoch_ns(a) a, epoch_ns(b) b from times").collect()).toEqual([{ a: 1, b: 2 }]);
  });
});

it("reads the table of the example", async () => {
  expect(await vc.icebergTable(await writeAirportsTable(vc, newPath()), { columns: ["state"] }).count()).toBe(3376);
});

it("reads a table without a snapshot, and a copy of a table by its version hint", async () => {
  await expectRows(await newTable().metadata([N], { "current-snapshot-id": -1 }), []);
  const { table, path } = await tableOfOneRow();
  const copy = newPath();
  cpSync(table.location, copy, { recursive: true });
  rmSync(table.location, { recursive: true });
  await expectFailure(copy, "INVALID_ARGUMENT", basename(path));
  writeFileSync(join(copy, "metadata/version-hint.text"), /\d+/.exec(basename(path))![0]);
  await expectRows(copy, [{ n: 1 }]);
});

it("suggests the metadata file with the highest number if there is no version hint", async () => {
  const table = newTable();
  for (const version of [9, 10]) writeFileSync(join(table.location, `metadata/v${version}.metadata.json`), "{}");
  await expectFailure(table.location, "INVALID_ARGUMENT", "v10.metadata.json");
});

it("reads files outside the table only under allowedRoots", async () => {
  const { table: other, file } = await tableOfOneRow();
  for (const kind of ["path", "dots", "link"]) {
    const table = newTable();
    const link = join(table.location, "data/link.parquet");
    symlinkSync(file.file_path, link);
    const dots = `${table.location}/../${basename(other.location)}/data/${basename(file.file_path)}`;
    await table.commit({ ...file, file_path: { path: file.file_path, dots, link }[kind]! });
    const path = await table.metadata([N]);
    await expectFailure(path, "PATH_NOT_ALLOWED", "allowedRoots");
    if (kind !== "path") continue;
    await expectRows(path, [{ n: 1 }], { allowedRoots: [other.location] });
    await expectFailure(await table.metadata([N], { location: "/" }), "PATH_NOT_ALLOWED", "allowedRoots");
  }
});

it("names what it does not support", async () => {
  const { table, file } = await tableOfOneRow();
  await expectFailure(await table.metadata([N], { "format-version": 4 }), "FILE_UNSUPPORTED", "version 4");
  await expectFailure(await table.metadata([[field(1, "g", "geometry")]]), "FILE_UNSUPPORTED", "geometry");
  await table.commit({ ...file, file_path: "hdfs://host/a.parquet" });
  await expectFailure(await table.metadata([N]), "FILE_UNSUPPORTED", "hdfs://");
  await table.commit({ ...file, file_format: "ORC" });
  await expectFailure(await table.metadata([N]), "FILE_UNSUPPORTED", "ORC");
});

it("reports damaged metadata, manifests and delete files", async () => {
  const { table, path, manifest } = await tableOfOneRow();
  const bytes = readFileSync(manifest);
  const headerLength = bytes.indexOf(bytes.subarray(-16)) + 16;
  for (const length of [0, 30, headerLength, bytes.length - 1]) {
    writeFileSync(manifest, bytes.subarray(0, length));
    await expectFailure(path, "FILE_DAMAGED", manifest);
  }
  writeFileSync(manifest, bytes);
  for (const damage of [{ schemas: 1 }, { "current-snapshot-id": 2 }, { snapshots: [{ "snapshot-id": 1 }] }])
    await expectFailure(await table.metadata([N], damage), "FILE_DAMAGED", "metadata.json");
  writeFileSync(path, "{");
  await expectFailure(path, "FILE_DAMAGED", path);
  await table.commit(await table.parquet("select 1 x", "x: 7", { content: 2, equality_ids: [1] }));
  await expectFailure(await table.metadata([N]), "FILE_DAMAGED", "lacks the column");
});

it.each(["data", "delete"])("fails if a snapshot has fewer %s files than its summary says", async (kind) => {
  const { table, path } = await tableOfOneRow();
  const [snapshot] = JSON.parse(readFileSync(path, "utf8")).snapshots;
  const snapshots = [{ ...snapshot, summary: { [`total-${kind}-files`]: "2" } }];
  const damaged = await table.metadata([N], { snapshots });
  await expectFailure(damaged, "TABLE_METADATA_DAMAGED", `${kind} files, but its summary says 2`);
});

it("rejects a rounded snapshot id, and does not show the options of a catalog", () => {
  expect(() => vc.icebergTable("a.b", { snapshotId: 2 ** 60 })).toThrow("bigint");
  expect(() => session.read.iceberg("a.b", { catalog: { uri: "https://user:secret@host" } })).toThrow(
    /without a user or a query$/m,
  );
});

describe("roots and links", () => {
  it("reads nothing next to a metadata file that is not in a table's metadata directory", async () => {
    const { path } = await tableOfOneRow();
    const [directory, loose] = [join(path, "../.."), join(path, "../../loose.metadata.json")];
    cpSync(path, loose);
    await expectFailure(loose, "PATH_NOT_ALLOWED", "allowedRoots");
    await expectRows(loose, [{ n: 1 }], { allowedRoots: [directory] });
  });

  it.each(["version-hint.text", "v9.metadata.json"])(
    "does not follow a link from %s out of the table",
    async (name) => {
      const { path } = await tableOfOneRow();
      const [file, outside] = [join(path, "..", name), newPath()];
      cpSync(path, join(path, "../v9.metadata.json"));
      writeFileSync(join(path, "../version-hint.text"), "9");
      cpSync(file, outside);
      rmSync(file);
      symlinkSync(outside, file);
      await expectFailure(join(path, "../.."), "PATH_NOT_ALLOWED", "symbolic link");
    },
  );
});
